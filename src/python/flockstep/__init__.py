"""Runs Python functions on one host, or on many that share only a directory.

    with flockstep.Executor("sweep", workers=8, rerun="changed") as pool:
        for result in pool.map(simulate, parameters):
            ...

`reads` names a file that a call opens through a C library. `open` reads any job, and `Master` lets
a program take the items of a job itself.
"""
from . import _standard_first, _stored_names  # noqa: F401

from importlib.util import find_spec
from typing import TYPE_CHECKING

from ._errors import BrokenExecutor, CallFailed, ResumeWarning
from ._flockstep_error import FlockstepError
from ._inference.reads import reads
from ._member.iteration import IterationError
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
