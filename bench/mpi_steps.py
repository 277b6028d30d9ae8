"""Times the steps of an mpi4py program, and prints their milliseconds as JSON.

    mpi_steps.py SECONDS

Each step is repeated for about that long. Every result is checked.
"""
from __future__ import annotations

import json
import sys
from collections.abc import Callable

from mpi4py import MPI

comm = MPI.COMM_WORLD
rank, last = comm.rank, comm.size - 1
block = bytearray(8_000_000)


def round_trip(number: int) -> None:
    if rank == 0:
        comm.send(number, last)
        assert comm.recv(source=last) == number + 1
    elif rank == last:
        comm.send(comm.recv(source=0) + 1, 0)


def allreduce(number: int) -> None:
    assert comm.allreduce(number) == number * comm.size


def halo(number: int) -> None:
    neighbours = [each for each in (rank - 1, rank + 1) if 0 <= each <= last]
    row = bytes([number % 256]) * 2048
    received = [bytearray(len(row)) for _ in neighbours]
    requests = [comm.Irecv(buffer, each) for buffer, each in zip(received, neighbours)]
    MPI.Request.Waitall(requests + [comm.Isend(row, each) for each in neighbours])
    assert all(buffer == row for buffer in received)
    allreduce(number)


def broadcast(number: int) -> None:
    block[-1] = number % 256 if rank == 0 else 0
    comm.Bcast(block)
    assert block[-1] == number % 256
    comm.Barrier()


def seconds_of(step: Callable[[int], None], count: int) -> float:
    comm.Barrier()
    began = MPI.Wtime()
    for number in range(count):
        step(number)
    return float(comm.bcast((MPI.Wtime() - began) / count))


figures = {}
for each in (round_trip, allreduce, halo, broadcast):
    repetitions = min(5000, max(2, round(float(sys.argv[1]) / seconds_of(each, 5))))
    figures[each.__name__] = 1000 * seconds_of(each, repetitions)
if rank == 0:
    print(json.dumps(figures))
