"""Coordinates programs on hosts that share only a directory, and runs a command on every input.

- `Master` makes your program a member of a group, whose members compute together or share items.
- `Executor` calls a function with many arguments, on one host or many, and stores the results.
- `open` reads the status and the results of any job.
- `python -m flockstep.mpi` runs an unchanged mpi4py program without MPI.
"""
from . import _standard_first, _stored_names  # noqa: F401

from importlib.util import find_spec
from typing import TYPE_CHECKING

from ._errors import BrokenExecutor, CallFailed, ResumeWarning
from ._flockstep_error import FlockstepError
from ._inference.reads import reads
from ._member.iteration import IterationError
from ._member.locks import HeldLock
from ._member.master import Communicator, Group, Item, Journal, Marked, Master, Message

if TYPE_CHECKING:
    from ._executor import Executor
    from ._executor.job import Job, open
else:

    def __getattr__(name: str) -> object:
        """Loads the executor at its first use, because only it needs cloudpickle."""
        if name not in __all__:
            raise AttributeError(f"module {__name__!r} has no attribute {name!r}")
        try:
            from ._executor import Executor, job
        except ModuleNotFoundError as error:
            if error.name == "cloudpickle":
                text = f"flockstep.{name} needs cloudpickle"
                raise ModuleNotFoundError(text, name="cloudpickle") from None
            raise
        globals().update(Executor=Executor, Job=job.Job, open=job.open)
        return globals()[name]

    def __dir__() -> list[str]:
        return sorted({*globals(), *(__all__ if find_spec("cloudpickle") else ())})


__all__ = [
    "BrokenExecutor",
    "CallFailed",
    "Communicator",
    "Executor",
    "FlockstepError",
    "Group",
    "HeldLock",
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
