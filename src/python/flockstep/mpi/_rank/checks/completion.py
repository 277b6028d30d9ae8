"""Follows each request until the program completes, cancels, frees or drops it."""
from __future__ import annotations

import os
import weakref
from collections.abc import Sequence
from typing import Any

from .. import requests
from ..engine import Engine, Task
from ..files import transfers as file_transfers
from ..matching import Operation, Receive
from ..requests import Request
from ..world import World, world
from . import dropped_sends
from .calls import Call, Kind, call_of
from .hooks import hook
from .reports import LINES_SHOWN, Mistake, call_site, fail, warn, with_rank

_NEVER_COMPLETED = Mistake(
    "a request that receives data is never completed",
    "MPI need not fill the buffer before Wait, so the program may see the old values",
    "keep the request, and call Wait before you use the buffer",
)
_ABANDONED = Mistake(
    "is never completed",
    "mpi4py may free the buffer while MPI is still using it",
    "keep the request, and call Wait on it",
)
_FREED_UNSEEN = Mistake(
    "creates a request that is freed without a Wait after Start",
    _NEVER_COMPLETED.why,
    "call Wait or Waitall after each Start",
)
_COLLECTIVE_DROPPED = Mistake(
    "the request of an active collective is cancelled or freed",
    "MPI rejects the call with MPI_ERR_REQUEST",
    "call the collective on all ranks, and complete it with Wait",
)

# The sends whose requests were freed since the last arrival.
_freed: list[Call] = []
# The calls whose requests the program has not completed, cancelled or freed, in their order.
_incomplete: dict[Call, None] = {}
os.register_at_fork(after_in_child=_incomplete.clear)


def track(call: Call, operation: Operation) -> None:
    """If the program drops the request, the buffers are released when the operation ends."""
    if call.kind is not Kind.ATOMIC:
        # Another thread may match the receive meanwhile.
        with world.engine()._lock:
            call.watch()
    call_of[operation] = call
    # An exit handler may still complete a receive, whose data must stay deferred until then.
    weakref.finalize(operation, call.release).atexit = not call.has_deferred_data


def track_request(call: Call, operation: Operation) -> None:
    if call.is_eager:
        return
    track(call, operation)
    _incomplete[call] = None
    if call.is_collective:
        call.has_data = any(each.high for each in call.targets)


@hook(requests, "_operations_of")
def _note_awaited(operations_of: Any, given: Sequence[Request]) -> Any:
    operations = operations_of(given)
    for call in filter(None, map(call_of.get, operations)):
        call.is_awaited = True
    return operations


@hook(requests, "describe")
def _complete(describe: Any, status: object, operation: Operation | None) -> None:
    """Each call that reports a request as complete fills in its status."""
    _release(operation)
    describe(status, operation)


@hook(file_transfers, "describe")
def _complete_split_collective(describe: Any, status: object, operation: Operation) -> None:
    _release(operation)
    describe(status, operation)


@hook(Request, "Cancel", "cancel")
def _cancel(cancel: Any, request: Request) -> None:
    """A wait for a cancelled send must return, so that send counts as buffered."""
    operation = request._operation
    _refuse_if_collective(operation)
    cancel(request)
    if operation is not None and not isinstance(operation, Task):
        operation.is_done |= operation.held_for is not None
        if operation.is_done:
            _release(operation)


@hook(Request, "Free")
def _free_explicitly(free: Any, request: Request) -> None:
    _refuse_if_collective(request._operation)
    free(request)


def _refuse_if_collective(operation: Operation | None) -> None:
    """Windows use tasks too, but their calls are no collectives."""
    if not isinstance(operation, Task):
        return
    call = call_of.get(operation)
    if call is None or call.is_collective:
        sites = [] if call is None else [f"{call.site} starts the collective"]
        fail(_COLLECTIVE_DROPPED, *map(with_rank, [*sites, call_site()]))


@hook(Request, "free")
def _free(free: Any, request: Request) -> None:
    operation = request._operation
    if operation is not None and (call := call_of.get(operation)):
        _incomplete.pop(call, None)
        if not isinstance(operation, (Receive, Task)):
            _freed.append(call)
        elif request._start is not None and call.has_data and not call.is_awaited:
            warn(call.site, _FREED_UNSEEN)
    free(request)


@hook(Engine, "_take")
def _take_frames(take: Any, engine: Engine, frames: object) -> None:
    """The program may learn from any message that a freed send is complete."""
    dropped_sends.before_read()
    while _freed:
        _freed.pop().release()
    take(engine, frames)


def _release(operation: Operation | None) -> None:
    """One thread may cancel a request while another waits for it."""
    if operation is not None and (call := call_of.pop(operation, None)):
        _incomplete.pop(call, None)
        call.release()


@hook(World, "end")
def _report_incomplete(end: Any, this: World) -> None:
    """Real MPIs usually tolerate a dropped send, or a receive that the program has given up on."""
    for call in _incomplete:
        with world.engine()._lock:
            call.verify()
        if call.has_data and not call.is_awaited:
            fail(_NEVER_COMPLETED, with_rank(call.site))
    for site in list(dict.fromkeys(call.site for call in _incomplete))[:LINES_SHOWN]:
        warn(site, _ABANDONED)
    end(this)
