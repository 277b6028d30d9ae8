"""Large sends whose memory Python frees while MPI may still read it.

In mpi4py, a request keeps its pickle or array alive. A program may drop the request if it holds
the array itself, or if a reply has shown that the message was received.
"""
from __future__ import annotations

import atexit
import os
import weakref
from typing import Any, NamedTuple

from ..matching import Operation
from ..requests import Request
from ..world import world
from .calls import Call
from .hooks import hook
from .limits import EAGER_BYTES
from .reports import Mistake, fail, with_rank

_FREED = Mistake(
    "a send request is dropped, and its buffer is freed before the message is received",
    "MPI reads a large buffer only when the message is received, so it may crash or send garbage",
    "keep the request, and call Wait on it",
)


class _Send(NamedTuple):
    call: Call
    operation: weakref.ref[Operation]
    # The value of `_reads` when the send began.
    reads: int

    @property
    def is_unconfirmed(self) -> bool:
        """Whether the program cannot know yet that the message was received."""
        operation = self.operation()
        if operation is None or operation.is_done:
            return False
        # News that travels through a third master may overtake the receiver's confirmation.
        return world.blocks.masters <= 2 or self.reads == _reads

    @property
    def is_freed(self) -> bool:
        if not self.call.sources:
            return self.call.has_objects
        return any(each.allocation and each.allocation.is_abandoned for each in self.call.sources)


# How often the rank has taken in frames from its master.
_reads = 0
_dropped: list[_Send] = []
os.register_at_fork(after_in_child=_dropped.clear)


class Claim:
    """The references of an mpi4py request to its buffers. It lives as long as the request."""

    def __init__(self, request: Request) -> None:
        self._exporters: list[object] = []
        self._sends: list[_Send] = []
        vars(request)["_claim"] = self
        weakref.finalize(self, _dropped.extend, self._sends).atexit = False

    def begin(self, call: Call, operation: Operation) -> None:
        if call.unbuffered_bytes <= EAGER_BYTES:
            return
        self._exporters = [region.buffer._start[0] for region in call.sources]
        self._sends[:] = [_Send(call, weakref.ref(operation), _reads)]
        for region in call.sources:
            region.detach()

    def end(self) -> None:
        self._exporters.clear()
        self._sends.clear()


@hook(Request, "_finish")
def _end_claim(finish: Any, request: Request, status: object) -> Any:
    if claim := vars(request).get("_claim"):
        claim.end()
    return finish(request, status)


def before_read() -> None:
    """Checks before the rank takes in confirmations, so that their timing does not matter."""
    global _reads
    _check_dropped()
    _reads += 1


@atexit.register
def _check_dropped() -> None:
    if not _dropped or not world.is_rank:
        return
    if world.has_failed or world.is_finalized or world.is_exiting:
        return
    with world.engine()._lock:
        # A finalizer may append to the list meanwhile.
        count = len(_dropped)
        _dropped[:count] = sends = [each for each in _dropped[:count] if each.is_unconfirmed]
        for send in sends:
            if send.is_freed:
                size = send.call.unbuffered_bytes
                fail(_FREED, with_rank(f"{send.call.site} sends {size} bytes"))
