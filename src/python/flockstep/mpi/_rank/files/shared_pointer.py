"""The shared file pointer, which is a counter in a window of rank 0."""
from __future__ import annotations

import struct

from ..context import Context
from ..datatypes import DATATYPES
from ..layouts import contiguous
from ..operations import SUM, Op
from ..windows.origin import Origin, wait_for
from ..windows.server import server
from ..windows.target import REPLACE, Region, Target

_COUNTER = struct.Struct("q")


class SharedPointer:
    def __init__(self, context: Context, position: int) -> None:
        self._target = Target(context, memoryview(bytearray(_COUNTER.pack(position))))
        self._origin = Origin(self._target)
        if context.rank == 0 and context.size > 1:
            server.add(self._target)

    def position(self) -> int:
        return self.advance(0)

    def advance(self, distance: int) -> int:
        """Returns the position before."""
        return self._apply(SUM, distance)

    def move_to(self, position: int) -> None:
        self._apply(REPLACE, position)

    def free(self) -> None:
        server.remove(self._target)

    def _apply(self, op: Op, value: int) -> int:
        old = bytearray()
        arguments = Region(0, contiguous(_COUNTER.size)), op, DATATYPES["INT64_T"]
        data = _COUNTER.pack(value)
        wait_for([self._origin.fetch(0, "accumulate", *arguments, data=data, store=old.extend)])
        return int(_COUNTER.unpack(old)[0])
