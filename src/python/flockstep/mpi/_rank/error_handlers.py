"""The predefined error handlers, which decide whether an MPI error raises or ends the run.

Each handler applies to a scope: the context number of a communicator, window or file. The methods
are wrapped only once a program selects a fatal handler.
"""
from __future__ import annotations

import functools
import importlib
import os
import sys
import traceback
import types
from collections.abc import Iterator
from typing import Any

from .constants import ERR_ERRHANDLER
from .context import WORLD_CONTEXT
from .errors import MpiError, Refusing, Unsupported, expect
from .handle import Handle
from .messages import Message
from .requests import Request
from .waits import is_own
from .world import world
from .wrappers import Function, replace_method

# The scope of `File.Open` and `File.Delete`, and that of WIN_NULL. No context has these numbers.
FILE_NULL_SCOPE, WIN_NULL_SCOPE = -1, -2


class Errhandler(Handle):
    """Its shared state is the name of a predefined handler."""

    _NULL_ERROR = ERR_ERRHANDLER, "the error handler is ERRHANDLER_NULL, or was freed"

    def __new__(cls, errhandler: Errhandler | None = None) -> Errhandler:
        return cls._for(None if errhandler is None else expect(Errhandler, errhandler)._shared)

    def __reduce__(self) -> tuple[Any, ...]:
        name = self._shared or "ERRHANDLER_NULL"
        return (_named, (name,)) if self is HANDLERS[name] else (Errhandler, (HANDLERS[name],))

    def Free(self) -> None:
        if self is not HANDLERS[self._require()]:
            self._shared = None

    def free(self) -> None:
        if self:
            self.Free()


def _named(name: str) -> Errhandler:
    return HANDLERS[name]


_NAMES = ("ERRORS_RETURN", "ERRORS_ARE_FATAL", "ERRORS_ABORT")
HANDLERS = {"ERRHANDLER_NULL": Errhandler(), **{name: Errhandler._for(name) for name in _NAMES}}
_RETURN = HANDLERS["ERRORS_RETURN"]
_FATAL_SETTINGS = {"fatal": HANDLERS["ERRORS_ARE_FATAL"], "abort": HANDLERS["ERRORS_ABORT"]}

# As in mpi4py, a new object gets the handler of `rc.errors`, and not that of its parent.
_default = _RETURN
_selected = {FILE_NULL_SCOPE: _RETURN}


class ErrorHandling(Handle):
    """The base of the classes whose objects have an error handler."""

    def Get_errhandler(self) -> Errhandler:
        """Returns the constant itself, so that `is` works and Free has no effect."""
        return _selected.get(self._error_scope(), _default)

    def Set_errhandler(self, errhandler: Errhandler) -> None:
        scope = self._error_scope()
        _selected[scope] = HANDLERS[expect(Errhandler, errhandler)._require()]
        if errhandler != _RETURN:
            _intercept_errors()

    def Call_errhandler(self, errorcode: int) -> None:
        _handle(self._error_scope(), MpiError(errorcode))

    def _error_scope(self) -> int:
        raise NotImplementedError


def set_default(setting: str) -> None:
    """`setting` is the value of `mpi4py.rc.errors`."""
    global _default
    if setting in _FATAL_SETTINGS:
        _default = _FATAL_SETTINGS[setting]
        _intercept_errors()


def caller_of(frame: types.FrameType) -> types.FrameType | None:
    """The caller of a method, also if this module has wrapped the method."""
    caller = frame.f_back
    return caller.f_back if caller is not None and caller.f_globals is globals() else caller


def _handle(scope: int, error: MpiError) -> None:
    handler = _selected.get(scope, _default)
    # mpi4py reports a missing feature itself, without calling the handler.
    if handler == _RETURN or isinstance(error, Unsupported) or not world.is_rank:
        return
    frames = (each for each in traceback.walk_stack(sys._getframe()) if not is_own(each[0]))
    stack = "".join(reversed(traceback.StackSummary.extract(frames).format()))
    status = error.error_class or 1
    details = f"Traceback (most recent call last):\n{stack}"
    world.report_failure(status, f"failed under MPI.{handler._shared}: {error}", details)
    os._exit(status)


@functools.cache
def _intercept_errors() -> None:
    for module in ("files.file", "info", "windows.win"):
        importlib.import_module(f".{module}", __package__)
    for owner in set(own_subclasses(Refusing)):
        for name, member in list(vars(owner).items()):
            is_method = isinstance(member, (types.FunctionType, classmethod, staticmethod))
            # Waitall and its relatives have no scope; each of their requests has its own.
            is_for_many = issubclass(owner, Request) and isinstance(member, staticmethod)
            if is_method and not is_for_many and not name.startswith("_"):
                replace_method(owner, name, functools.partial(_intercepted, name))
    replace_method(Request, "_finish", _intercepted_completion)


def own_subclasses(base: type) -> Iterator[type]:
    for subclass in base.__subclasses__():
        if subclass.__module__.startswith(f"{__package__}."):
            yield subclass
            yield from own_subclasses(subclass)


def _intercepted(name: str, method: Function) -> Function:
    def intercepted(*arguments: Any, **named: Any) -> Any:
        caller = sys._getframe().f_back
        if caller is not None and is_own(caller):
            return method(*arguments, **named)
        scope = _scope_of(name, [*arguments, *named.values()])
        try:
            result = method(*arguments, **named)
        except MpiError as error:
            _handle(scope, error)
            raise
        if isinstance(result, (Request, Message)):
            vars(result)["_scope"] = scope
        return result

    return intercepted


def _intercepted_completion(finish: Function) -> Function:
    def intercepted(request: Request, status: object) -> Any:
        try:
            return finish(request, status)
        except MpiError as error:
            if "_scope" in vars(request):
                _handle(request._scope, error)
            raise

    return intercepted


def _scope_of(name: str, arguments: list[Any]) -> int:
    """In MPI 3, an error that concerns no communicator, window or file belongs to COMM_WORLD."""
    if name in ("Open", "Delete") and not any(isinstance(each, Handle) for each in arguments[:1]):
        return FILE_NULL_SCOPE
    for argument in arguments:
        if isinstance(argument, (Request, Message)):
            return int(vars(argument).get("_scope", WORLD_CONTEXT))
        if isinstance(argument, ErrorHandling) and argument:
            return argument._error_scope()
    return WORLD_CONTEXT
