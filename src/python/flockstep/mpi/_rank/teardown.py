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
from collections.abc import Callable, Iterable
from typing import Any

from .errors import Refusing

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
    if _finalizers_of(gc.get_objects()) or f"{__package__}.windows.server" in sys.modules:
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
    for each in _objects_with_finalizers():
        finalize(each)


def _trigger_for(action: Callable[[], None]) -> object:
    """An object that calls `action` when it is released."""
    return type("Trigger", (), {"__del__": staticmethod(action)})()


def _objects_with_finalizers() -> list[object]:
    """Those that hold an object of MPI, or whose `__del__` has one among its globals.

    It runs no code of the program, such as the `__getattr__` of a proxy.
    """
    objects = gc.get_objects()
    sees_mpi = {key: _has_mpi([each.__globals__]) for key, each in _finalizers_of(objects).items()}
    found = (each for each in objects if id(type(each)) in sees_mpi)
    return [each for each in found if sees_mpi[id(type(each))] or _has_mpi(gc.get_referents(each))]


def _finalizers_of(objects: Iterable[object]) -> dict[int, types.FunctionType]:
    kinds = {id(type(each)): type(each) for each in objects}
    return {key: found for key, kind in kinds.items() if (found := _finalizer_of(kind))}


def _finalizer_of(kind: type) -> types.FunctionType | None:
    methods = (vars(base).get("__del__") for base in kind.__mro__)
    return next((each for each in methods if _is_a(each, types.FunctionType)), None)


def _has_mpi(referents: Iterable[Any]) -> bool:
    """An object refers to its attributes either directly or through a dictionary."""
    modules = [sys.modules[name] for name in ("mpi4py", "mpi4py.MPI") if name in sys.modules]
    for referent in referents:
        for value in list(dict.values(referent)) if _is_a(referent, dict) else [referent]:
            if _is_a(value, Refusing) or any(value is module for module in modules):
                return True
    return False


def _is_a(value: object, kind: type) -> bool:
    """`isinstance` would ask a proxy for its `__class__`."""
    return issubclass(type(value), kind)
