"""One rank's memory in a window, and the calls that origins make on it."""
from __future__ import annotations

import threading
from collections.abc import Sequence
from typing import Any, NamedTuple

from ..._frames import Bytes
from ..constants import ERR_RMA_RANGE
from ..context import Context
from ..datatypes import Datatype
from ..errors import MpiError
from ..layouts import Layout
from ..operations import OPERATIONS, Op
from ..world import world
from .locks import LockQueue

REPLACE, NO_OP = OPERATIONS["REPLACE"], OPERATIONS["NO_OP"]
# The tag of a call whose origin expects no reply.
NO_REPLY = 0


class Place(NamedTuple):
    # In bytes from the start of the window. In a dynamic window it is an address.
    offset: int
    layout: Layout

    def lies_within(self, start: int, size: int) -> bool:
        offset = self.offset - start
        return 0 <= offset + self.layout.true_lb and offset + self.layout.true_ub <= size


class Call(NamedTuple):
    origin: int
    tag: int
    data: Bytes


class Target:
    def __init__(self, context: Context, memory: memoryview) -> None:
        self.context = context
        # By their offsets. Only a dynamic window has more than one.
        self.regions = {0: memory}
        self._engine = world.engine()
        self._locks = LockQueue()
        # The program's threads execute the rank's calls on itself, beside the server's thread.
        self._executing = threading.RLock()

    def execute(self, method: str, call: Call, arguments: Sequence[Any]) -> None:
        with self._executing:
            getattr(self, method)(call, *arguments)

    def lock(self, call: Call, is_exclusive: bool) -> None:
        self._locks.acquire(call.origin, is_exclusive, lambda: self._reply(call))

    def admit_readers(self, _call: Call) -> None:
        self._locks.admit_readers()

    def unlock(self, call: Call) -> None:
        self._locks.release(call.origin)

    def flush(self, call: Call) -> None:
        """The calls of one origin are executed in order, so the reply confirms the earlier ones."""
        self._reply(call)

    def put(self, call: Call, place: Place) -> None:
        self._write(place, call.data)

    def get(self, call: Call, place: Place) -> None:
        self._reply(call, self._read(place))

    def accumulate(self, call: Call, place: Place, op: Op, datatype: Datatype) -> None:
        old = bytes(self._read(place))
        if op == REPLACE:
            self._write(place, call.data)
        else:
            self._write(place, op.fold_for(datatype)([old[:len(call.data)], call.data]))
        self._reply(call, old)

    def compare_and_swap(self, call: Call, place: Place, expected: bytes) -> None:
        old = bytes(self._read(place))
        if old == expected:
            self._write(place, call.data)
        self._reply(call, old)

    def _read(self, place: Place) -> Bytes:
        return place.layout.pack(*self._locate(place))

    def _write(self, place: Place, data: Bytes) -> None:
        memory, offset = self._locate(place)
        place.layout.unpack(memory, data, offset)

    def _locate(self, place: Place) -> tuple[memoryview, int]:
        for start, memory in list(self.regions.items()):
            if place.lies_within(start, len(memory)):
                return memory, place.offset - start
        text = f"the {place.layout.size} bytes at {place.offset:#x} are not attached to the window"
        raise MpiError(ERR_RMA_RANGE, text)

    def _reply(self, call: Call, data: Bytes = b"") -> None:
        if call.tag != NO_REPLY:
            context = self.context
            receivers = [context.members[call.origin]]
            self._engine.send(receivers, context.number, context.rank, call.tag, data)
