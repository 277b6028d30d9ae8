"""mpi_program.py COMMAND: each of two ranks runs `COMMAND NAME` before each collective."""

import subprocess
import sys

from mpi4py import MPI

ROUNDS: int = 4

for step in range(ROUNDS):
    subprocess.check_call([sys.argv[1], f"{step}-{MPI.COMM_WORLD.rank}"])
    assert MPI.COMM_WORLD.allgather(step) == [step, step]
