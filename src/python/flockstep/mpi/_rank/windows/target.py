"""One rank's memory in a window, and the calls that origins make on it."""
from __future__ import annotations

import bisect
import threading
from collections.abc import Sequence
from typing import Any, NamedTuple

from ..._frames import Bytes
from ..constants import ERR_BASE, ERR_RMA_RANGE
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


class Region(NamedTuple):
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
        self._attached = {0: memory}
        self._starts = [0]
        self._engine = world.engine()
        self._locks = LockQueue()
        # The program's threads execute the rank's calls on itself, beside the server's thread.
        self._executing = threading.RLock()

    def attach(self, start: int, memory: memoryview) -> None:
        with self._executing:
            if start not in self._attached:
                bisect.insort(self._starts, start)
            self._attached[start] = memory

    def detach(self, start: int) -> None:
        with self._executing:
            if self._attached.pop(start, None) is None:
                raise MpiError(ERR_BASE, "this memory is not attached to the window")
            del self._starts[bisect.bisect_left(self._starts, start)]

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

    def put(self, call: Call, region: Region) -> None:
        self._write(region, call.data)

    def get(self, call: Call, region: Region) -> None:
        self._reply(call, self._read(region))

    def accumulate(self, call: Call, region: Region, op: Op, datatype: Datatype) -> None:
        old = bytes(self._read(region))
        if op == REPLACE:
            self._write(region, call.data)
        else:
            self._write(region, op.fold_for(datatype)([old[:len(call.data)], call.data]))
        self._reply(call, old)

    def compare_and_swap(self, call: Call, region: Region, expected: bytes) -> None:
        old = bytes(self._read(region))
        if old == expected:
            self._write(region, call.data)
        self._reply(call, old)

    def _read(self, region: Region) -> Bytes:
        return region.layout.pack(*self._locate(region))

    def _write(self, region: Region, data: Bytes) -> None:
        memory, offset = self._locate(region)
        region.layout.unpack(memory, data, offset)

    def _locate(self, region: Region) -> tuple[memoryview, int]:
        """The nearest start is the right one, unless attached regions overlap."""
        below = bisect.bisect(self._starts, region.offset + region.layout.true_lb)
        for index in reversed(range(below)):
            start = self._starts[index]
            memory = self._attached[start]
            if region.lies_within(start, len(memory)):
                return memory, region.offset - start
        text = (
            f"the {region.layout.size} bytes at address {region.offset:#x} "
            "are not attached to the window"
        )
        raise MpiError(ERR_RMA_RANGE, text)

    def _reply(self, call: Call, data: Bytes = b"") -> None:
        if call.tag != NO_REPLY:
            context = self.context
            receivers = [context.members[call.origin]]
            self._engine.send(receivers, context.number, context.rank, call.tag, data)
