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
import contextlib
import gc
import importlib
import signal
import sys
import types
from collections.abc import Callable
from typing import Any

from .finalizers import finalizers_of, objects_with_finalizers

# The packages that this one imports within functions, or names in its pickles.
_NEEDED_PACKAGES = ("array", "builtins", "copyreg", "ctypes", "flockstep", "mpi4py", "numpy")
# The modules that are otherwise imported on first use.
_DEFERRED = ("files.file", "info", "windows.win")


def after_exit_handlers(action: Callable[[], None]) -> None:
    """Also those that were registered earlier, such as `logging.shutdown`."""
    triggers: list[object] = []
    atexit.register(lambda: triggers.append(_trigger_for(action)))


def after_finalizers(action: Callable[[], None]) -> None:
    """Until then, this package stays usable. Call it just before step 2."""
    actions = [action]
    if finalizers_of(gc.get_objects()) or f"{__package__}.windows.server" in sys.modules:
        # Python may be built without ctypes.
        with contextlib.suppress(ImportError):
            for name in _DEFERRED:
                importlib.import_module(f".{name}", __package__)
            actions = [_finalize_survivors, action]
    modules: dict[str, Any] = sys.modules
    last = modules[f"{__name__}.last"] = types.ModuleType(f"{__name__}.last")
    vars(last).update({f"step{index}": _trigger_for(each) for index, each in enumerate(actions)})
    held = dict(modules)

    def restore() -> None:
        modules.update((key, held[key]) for key in held if key.split(".")[0] in _NEEDED_PACKAGES)
        held.clear()

    # Step 3 releases this entry after all modules. Until then, `held` delays their finalizers.
    modules[f"{__name__}.restorer"] = _trigger_for(restore)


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


def _trigger_for(action: Callable[[], None]) -> object:
    """An object that calls `action` when it is released."""
    return type("Trigger", (), {"__del__": staticmethod(action)})()
