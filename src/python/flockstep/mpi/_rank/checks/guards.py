"""Checks that MPI allows a call at all: after `Finalize`, and from the calling thread."""
from __future__ import annotations

import functools
import inspect
import re
import sys
import threading
import types
from typing import Any

from .. import environment, status
from ..constants import THREAD_MULTIPLE, THREAD_SERIALIZED
from ..error_handlers import own_subclasses
from ..errors import Refusing
from ..info import Info
from ..waits import is_own
from ..world import world
from ..wrappers import Function, replace_method
from . import wildcards
from .reports import Mistake, call_site, fail, warn, with_rank

_AFTER_FINALIZE = Mistake(
    "MPI is called after Finalize",
    "MPI aborts the program, even if the call only asks for the rank or the time",
    "save the value earlier, or omit Finalize, which mpi4py calls after all exit handlers",
)
_OTHER_THREAD = Mistake(
    "is called from a thread other than the one that initialized MPI",
    "the requested thread level forbids this, and MPICH can crash",
    "request THREAD_MULTIPLE, which is the default of mpi4py and of Init_thread, but not of Init",
)
_CONCURRENT = _OTHER_THREAD._replace(what="is called while another thread is in an MPI call")

# The functions of the module that need an initialized MPI.
_FUNCTIONS = """
    Aint_add Aint_diff Alloc_mem Attach_buffer Compute_dims Detach_buffer Finalize Free_mem
    Get_address Get_processor_name Init Init_thread Is_thread_main Query_thread Wtick Wtime
""".split()
# The members for which mpi4py does not call MPI after Finalize.
_ALWAYS_ALLOWED = re.compile(
    r".*\.(free|handle|fromhandle|py2f|toint)|Datatype\.(typechar|typestr|tocode|fromcode)"
    r"|Op\.(is_predefined|fold_for)|Status\.[GS]et_(source|tag|error)"
)
# Queries that change nothing, and are harmless from any thread in practice.
_QUERIES = re.compile(r"Get_(?!accumulate|status).*|Is_.*|Query_thread|Wti.*|Aint_.*")

_finalized_at = ""
# The threads that are in a call, under THREAD_SERIALIZED.
_calling_threads: list[int] = []


def guard_calls(module: types.ModuleType) -> None:
    """Wraps the functions of the module `MPI`, and the public members of its classes."""
    for name in _FUNCTIONS:
        # This loads the functions that the module imports on first use.
        getattr(module, name)
        replace_method(module, name, functools.partial(_guarded, name))
    for owner in set(own_subclasses(Refusing)) - {Info}:
        for name, member in list(vars(owner).items()):
            if name.startswith("_") or _ALWAYS_ALLOWED.fullmatch(f"{owner.__name__}.{name}"):
                continue
            if isinstance(member, property):
                setattr(owner, name, _guarded_property(name, member))
            elif inspect.isfunction(getattr(member, "__func__", member)):
                replace_method(owner, name, functools.partial(_guarded, name))
    setattr(module, "ANY_SOURCE", wildcards.ANY_SOURCE)
    # An empty status has this source, which a program may pass to a receive.
    setattr(status, "ANY_SOURCE", wildcards.ANY_SOURCE)


def _guarded_property(name: str, member: property) -> property:
    def get(target: object) -> Any:
        if world.is_finalized:
            _refuse_after_finalize(name)
        return member.__get__(target)

    get.__code__ = get.__code__.replace(co_name=name)
    return member.getter(get)


def _guarded(name: str, method: Function) -> Function:
    is_query, inspector = _QUERIES.fullmatch(name), wildcards.inspector_for(name, method)

    def guarded(*arguments: Any, **named: Any) -> Any:
        global _finalized_at
        if world.is_finalized:
            _refuse_after_finalize(name)
        if name == "Finalize":
            _finalized_at = call_site()
        for mistake in inspector(arguments, named) if inspector else ():
            if _is_called_by_program(name):
                warn(call_site(), mistake)
        level = environment.Query_thread()
        if level == THREAD_MULTIPLE or is_query or not _is_called_by_program(name):
            return method(*arguments, **named)
        _check_thread(level)
        _calling_threads.append(threading.get_ident())
        try:
            return method(*arguments, **named)
        finally:
            _calling_threads.remove(threading.get_ident())

    return guarded


def _refuse_after_finalize(name: str) -> None:
    if _is_called_by_program(name):
        fail(_AFTER_FINALIZE, with_rank(_finalized_at), with_rank(call_site()))


def _check_thread(level: int) -> None:
    if not world.is_initialized:
        return
    if level < THREAD_SERIALIZED and not environment.Is_thread_main():
        warn(call_site(), _OTHER_THREAD)
    elif level == THREAD_SERIALIZED and set(_calling_threads) - {threading.get_ident()}:
        warn(call_site(), _CONCURRENT)


def _is_called_by_program(name: str) -> bool:
    """Looks past this module and the other wrappers, whose code has the name of the method."""
    frame: types.FrameType | None = sys._getframe()
    while frame is not None and is_own(frame):
        if frame.f_globals is not globals() and frame.f_code.co_name != name:
            return False
        frame = frame.f_back
    return world.is_rank
