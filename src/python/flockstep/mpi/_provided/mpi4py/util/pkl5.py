"""mpi4py needs these wrappers for objects above 2 GB. Here every communicator passes those."""
import importlib
from pickle import PickleBuffer
from typing import Any

from flockstep.mpi._rank import communicators
from flockstep.mpi._rank.errors import refuse_name
from flockstep.mpi._rank.messages import Message
from flockstep.mpi._rank.pickling import Pickle, pickle
from flockstep.mpi._rank.requests import Request

__all__ = ["Comm", "Intercomm", "Intracomm", "Message", "Pickle", "Request", "pickle"]

# That import also initializes MPI.
Intercomm = importlib.import_module("mpi4py.MPI").Intercomm
_DEFAULT_THRESHOLD = 256 * 1024


class Comm(communicators.Comm):
    def _out_of_band(self, obj: object) -> list[memoryview]:
        """For `--check`: the memory within an object that mpi4py sends without copying it."""
        buffers: list[PickleBuffer] = []
        pickle._dumps(obj, 5, buffer_callback=buffers.append)
        threshold = _DEFAULT_THRESHOLD if pickle.THRESHOLD is None else pickle.THRESHOLD
        return [each.raw() for each in buffers if each.raw().nbytes >= threshold]


class Intracomm(Comm, communicators.Intracomm):
    pass


def __getattr__(name: str) -> Any:
    raise refuse_name(__name__, name)
