"""Hooks into the interpreter's exit, during which a program may still communicate.

mpi4py finalizes MPI after all Python code has run. Python has no hook that late, so these functions
rely on the order in which CPython exits:

1. It runs the exit handlers, and then releases them.
2. It freezes the daemon threads.
3. It empties `sys.modules` and collects garbage, which calls the program's `__del__` methods.
4. It clears the modules that are still alive, beginning with the last in `sys.modules`.
"""
from __future__ import annotations

import atexit
import importlib
import signal
import sys
import types
from collections.abc import Callable, Sequence
from typing import Any

from .finalizers import objects_with_finalizers

# The packages that this one imports within functions, or names in its pickles.
_NEEDED_PACKAGES = ("array", "builtins", "copyreg", "ctypes", "flockstep", "mpi4py")
# The modules that are otherwise imported on first use.
_DEFERRED = (
    "cartesian datatype_decoding derived_datatypes files.file packing persistent windows.win"
)


def after_exit_handlers(action: Callable[[], None]) -> None:
    """Also those that were registered earlier, such as `logging.shutdown`."""
    triggers: list[object] = []
    atexit.register(lambda: triggers.append(_trigger_for(action)))


def after_finalizers(action: Callable[[], None]) -> None:
    """Until then, this package stays usable. Call it just before step 2."""
    has_finalizers = bool(objects_with_finalizers())
    if has_finalizers or f"{__package__}.windows.server" in sys.modules:
        for name in _DEFERRED.split():
            importlib.import_module(f".{name}", __package__)
    _before_clearing([_finalize_survivors, action] if has_finalizers else [action])


def ignore_handled_signals() -> None:
    """Step 2 also removes signal handlers, so these signals would kill a rank that still waits."""
    for number in (signal.SIGHUP, signal.SIGTERM, signal.SIGUSR1, signal.SIGUSR2):
        if callable(signal.getsignal(number)):
            signal.signal(number, signal.SIG_IGN)


def _finalize_survivors() -> None:
    """The globals of a program outlive step 3 if a logging handler, say, refers to them.

    As in a garbage collection, each `__del__` is called once, while all objects are still intact.
    """
    import ctypes

    finalize = ctypes.PYFUNCTYPE(None, ctypes.py_object)(
        ("PyObject_CallFinalizer", ctypes.pythonapi)
    )
    for each in objects_with_finalizers():
        finalize(each)


def _before_clearing(actions: Sequence[Callable[[], None]]) -> None:
    modules: dict[str, Any] = sys.modules
    names = [name for name in list(modules) if name.partition(".")[0] in _NEEDED_PACKAGES]
    kept = {name: modules.pop(name) for name in names}
    last = kept[f"{__name__}.last"] = types.ModuleType(f"{__name__}.last")
    vars(last).update({f"step{index}": _trigger_for(each) for index, each in enumerate(actions)})
    # Step 3 releases the modules in this order, and then the entries that are not modules.
    modules.update(kept)
    modules[f"{__name__}.restorer"] = _trigger_for(lambda: modules.update(kept))


def _trigger_for(action: Callable[[], None]) -> object:
    """An object that calls `action` when it is released."""
    return type("Trigger", (), {"__del__": staticmethod(action)})()
