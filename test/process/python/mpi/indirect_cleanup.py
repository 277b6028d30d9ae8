"""Saves a result when a module is released, with parts of MPI that it has not used before."""
import sys
import types

import numpy as np
from mpi4py import MPI

LIBRARY = """
class Run:
    def __init__(self, save):
        self.save = save

    def __del__(self):
        self.save()
"""


def save():
    comm, total = MPI.COMM_WORLD, np.array([1j])
    comm.Allreduce(MPI.IN_PLACE, total)
    MPI.File.Open(comm, "result", MPI.MODE_WRONLY | MPI.MODE_CREATE).Close()
    if comm.rank == 0:
        print(total[0])


library = {}
exec(LIBRARY, library)
sys.modules["state"] = types.ModuleType("state")
sys.modules["state"].run = library["Run"](save)
