"""mpi4py needs these wrappers for objects above 2 GB. Here every communicator passes those."""
import importlib
from typing import Any

from flockstep.mpi._rank import communicators
from flockstep.mpi._rank.errors import refuse_name
from flockstep.mpi._rank.messages import Message
from flockstep.mpi._rank.pickling import Pickle, pickle
from flockstep.mpi._rank.requests import Request

__all__ = ["Comm", "Intercomm", "Intracomm", "Message", "Pickle", "Request", "pickle"]

# That import also initializes MPI.
Intercomm = importlib.import_module("mpi4py.MPI").Intercomm


class Comm(communicators.Comm):
    pass


class Intracomm(Comm, communicators.Intracomm):
    pass


def __getattr__(name: str) -> Any:
    raise refuse_name(__name__, name)
