"""Coordinates programs on hosts that share only a directory, and runs a command on every input.

- `Lock` excludes other programs, on any host that shares a directory.
- `Master` makes your program a member of a group, whose members compute together or share items.
- `Executor` calls a function with many arguments, on one host or many, and stores the results.
- `open` reads the status and the results of any job.
- `python -m flockstep.mpi` runs an unchanged mpi4py program without MPI.
"""
from . import _standard_first  # noqa: F401

from typing import TYPE_CHECKING

from ._flockstep_error import FlockstepError

if TYPE_CHECKING:
    from ._errors import BrokenExecutor, CallFailed, ResumeWarning
    from ._executor import Executor
    from ._executor.job import Job, open
    from ._held_lock import HeldLock
    from ._inference.reads import reads
    from ._lock.lock import Lock
    from ._member.iteration import IterationError
    from ._member.master import Communicator, Group, Item, Journal, Marked, Master, Message
else:
    _NAMES_BY_MODULE = {
        "_errors": "BrokenExecutor CallFailed ResumeWarning",
        "_executor": "Executor",
        "_executor.job": "Job open",
        "_held_lock": "HeldLock",
        "_inference.reads": "reads",
        "_lock.lock": "Lock",
        "_member.iteration": "IterationError",
        "_member.master": "Communicator Group Item Journal Marked Master Message",
    }
    _MODULES = {name: home for home, names in _NAMES_BY_MODULE.items() for name in names.split()}

    def __getattr__(name: str) -> object:
        """Loads a name at its first use. A lock needs little, and only the executor cloudpickle."""
        if name not in _MODULES:
            raise AttributeError(f"module {__name__!r} has no attribute {name!r}")
        if name not in ("HeldLock", "Lock"):
            __import__(f"{__name__}._stored_names")
        try:
            module = __import__(f"{__name__}.{_MODULES[name]}", fromlist=[name])
        except ModuleNotFoundError as error:
            if error.name == "cloudpickle":
                text = f"flockstep.{name} needs cloudpickle"
                raise ModuleNotFoundError(text, name="cloudpickle") from None
            raise
        return globals().setdefault(name, getattr(module, name))

    def __dir__() -> list[str]:
        from importlib.util import find_spec

        missing = () if find_spec("cloudpickle") else ("Executor", "Job", "open")
        return sorted({*globals(), *__all__}.difference(missing))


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
    "Lock",
    "Marked",
    "Master",
    "Message",
    "ResumeWarning",
    "open",
    "reads",
]
