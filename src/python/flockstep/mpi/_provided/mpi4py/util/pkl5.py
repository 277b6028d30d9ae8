"""mpi4py needs these wrappers for objects above 2 GB. Here every communicator passes those."""
import importlib
from typing import Any

from flockstep.mpi._rank import communicators
from flockstep.mpi._rank.datatypes import BYTE, Datatype
from flockstep.mpi._rank.errors import refuse_name
from flockstep.mpi._rank.messages import Message
from flockstep.mpi._rank.pickling import Pickle, pickle
from flockstep.mpi._rank.requests import Request

__all__ = ["Comm", "Intercomm", "Intracomm", "Message", "Pickle", "Request", "pickle"]

# That import also initializes MPI.
importlib.import_module("mpi4py.MPI")


class Comm(communicators.Comm):
    def _out_of_band(self, obj: object) -> list[memoryview]:
        """For `--check`: the memory within an object that mpi4py sends without copying it."""
        return pickle.dumps_oob(obj)[1]


class Intracomm(Comm, communicators.Intracomm):
    pass


class Intercomm(Comm, communicators.Intercomm):
    pass


class _BigMPI:
    """Describes a buffer of any size with a count that fits an `int`. unidist relies on it."""

    blocksize = 2**31 - 1

    def __init__(self) -> None:
        self.cache: dict[int, Datatype] = {}

    def __enter__(self) -> "_BigMPI":
        return self

    def __exit__(self, *_: object) -> None:
        while self.cache:
            self.cache.popitem()[1].Free()

    def __call__(self, buf: Any) -> tuple[memoryview, int, Datatype]:
        view = memoryview(buf)
        if view.nbytes <= self.blocksize:
            return view, view.nbytes, BYTE
        if view.nbytes not in self.cache:
            self.cache[view.nbytes] = BYTE.Create_contiguous(view.nbytes).Commit()
        return view, 1, self.cache[view.nbytes]


_bigmpi = _BigMPI()


def __getattr__(name: str) -> Any:
    raise refuse_name(__name__, name)
