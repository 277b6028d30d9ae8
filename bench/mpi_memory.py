"""Prints the peak memory of a run of flockstep.mpi in MB. The first argument names the traffic."""
import contextlib
import glob
import json
import os
import sys
from pathlib import Path

from mpi4py import MPI

comm = MPI.COMM_WORLD
rank, last = comm.rank, comm.size - 1


def peak(pid: int) -> int:
    kibibytes = Path(f"/proc/{pid}/status").read_text().partition("VmHWM:")[2].split()[0]
    return round(int(kibibytes) * 1024 / 1e6)


def peak_of_agent() -> int:
    for path in glob.glob(f"/proc/{os.getppid()}/task/*/children"):
        with contextlib.suppress(OSError):
            for pid in Path(path).read_text().split():
                if b"\0agent\0" in Path(f"/proc/{pid}/cmdline").read_bytes():
                    return peak(int(pid))
    return 0


def flood(megabytes: int, message_bytes: int) -> None:
    """The receiver waits in a barrier until all is sent."""
    block, count = bytearray(b"x") * message_bytes, megabytes * 10**6 // message_bytes
    for _ in range(count if rank == 0 else 0):
        comm.Send(block, last)
    comm.Barrier()
    for _ in range(count if rank == last else 0):
        comm.Recv(block, 0)


def broadcast(megabytes: int) -> None:
    comm.Bcast(bytearray(b"x") * (megabytes * 10**6))


def gather(megabytes: int) -> None:
    part = bytearray(b"x") * (megabytes * 10**6 // comm.size)
    comm.Gather(part, part * comm.size if rank == last else None, last)


globals()[sys.argv[1]](*map(int, sys.argv[2:]))
comm.Barrier()
peaks = comm.gather((peak(os.getpid()), peak(os.getppid()), peak_of_agent()))
if rank == 0:
    ranks, masters, agents = zip(*peaks)
    print(json.dumps({"receiver": ranks[last], "master": max(masters), "agent": max(agents)}))
