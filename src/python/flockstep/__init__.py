"""Runs Python functions on one host, or on many that share only a directory.

    with flockstep.Executor("sweep", workers=8, rerun="changed") as pool:
        for result in pool.map(simulate, parameters):
            ...

`reads` names a file that a call opens through a C library. `open` reads any job, and `Master` lets
a program take the items of a job itself.
"""
from . import _standard_first, _stored_names  # noqa: F401
from ._errors import BrokenExecutor, CallFailed, ResumeWarning
from ._flockstep_error import FlockstepError
from ._inference.reads import reads
from ._member.iteration import IterationError
from ._member.master import Communicator, Group, Item, Journal, Marked, Master, Message

try:
    from ._executor import Executor
    from ._executor.job import Job, open
except ModuleNotFoundError as error:
    # Only these need cloudpickle, so `flockstep.mpi` runs with the standard library alone.
    if error.name != "cloudpickle":
        raise

    def __getattr__(name: str) -> object:
        if name in __all__:
            raise ModuleNotFoundError(f"flockstep.{name} needs cloudpickle", name="cloudpickle")
        raise AttributeError(f"module {__name__!r} has no attribute {name!r}")


__all__ = [
    "BrokenExecutor",
    "CallFailed",
    "Communicator",
    "Executor",
    "FlockstepError",
    "Group",
    "Item",
    "IterationError",
    "Job",
    "Journal",
    "Marked",
    "Master",
    "Message",
    "ResumeWarning",
    "open",
    "reads",
]
