"""The memory that a call reads or writes."""
from __future__ import annotations

import array
import bisect
import functools
import sys
import weakref
import zlib
from collections.abc import Iterable
from typing import Any

from ..addresses import address_of
from ..buffers import Buffer
from ..exporters import bytes_of
from .arrays import array_in, element_of


class Allocation:
    """The checks' only reference to an object that owns memory."""

    def __init__(self, owner: object) -> None:
        self.memory = bytes_of(owner)

    @property
    def is_abandoned(self) -> bool:
        """Whether Python would have freed the object without `--check`."""
        # One reference is that of the view, and the other is the argument.
        return sys.getrefcount(self.memory.obj) == 2


_allocations: weakref.WeakValueDictionary[int, Allocation] = weakref.WeakValueDictionary()


def _allocation_of(exporter: Any) -> Allocation | None:
    """None for memory with an unknown lifetime, such as that of a tensor or a raw address."""
    if isinstance(exporter, memoryview):
        return _allocation_of(exporter.obj)
    if isinstance(exporter, getattr(sys.modules.get("numpy"), "ndarray", ())):
        if not (exporter.flags.owndata and exporter.flags.forc):
            return _allocation_of(exporter.base)
    elif not isinstance(exporter, (bytes, bytearray, array.array)):
        return None
    allocation = Allocation(exporter)
    if allocation.memory.obj is not exporter:
        return None
    return _allocations.setdefault(id(exporter), allocation)


class Region:
    """The memory of one buffer of a call."""

    def __init__(self, buffer: Buffer, site: str, is_used: bool = True) -> None:
        self.buffer, self.site = buffer, site
        self.low = self.high = 0
        self.allocation: Allocation | None = None
        if is_used and buffer.size > 0:
            self._memory, self._layout, self._origin = buffer.location()
            self._base = base = address_of(self._memory) + self._origin
            self.low, self.high = base + self._layout.true_lb, base + self._layout.true_ub

    @functools.cached_property
    def _runs(self) -> list[tuple[int, int]]:
        return sorted((self._base + at, self._base + at + size) for at, size in self._layout.runs())

    def first_overlap(self, others: Iterable[Region]) -> Region | None:
        near = (other for other in others if other.low < self.high and self.low < other.high)
        return next((other for other in near if self._shares_bytes_with(other)), None)

    def _shares_bytes_with(self, other: Region) -> bool:
        runs, index = other._runs, 0
        for start, end in self._runs:
            while index < len(runs) and runs[index][1] <= start:
                index += 1
            if index < len(runs) and runs[index][0] < end:
                return True
        return False

    def checksum(self) -> int:
        return zlib.crc32(self._layout.pack(self._memory, self._origin)) if self.high else 0

    def negate_zeros(self, size: int) -> None:
        """Replaces 0.0 with -0.0 in the first `size` bytes.

        The values stay equal, but the checksum then shows if the program clears the buffer.
        """
        numpy, element = sys.modules.get("numpy"), element_of(self.buffer.datatype)
        if numpy is None or element is None or not element.is_float:
            return
        if element != array_in(self.buffer).element:
            return
        real = element.component
        count = min(size, self.buffer.size) // real.size
        values = numpy.frombuffer(self.buffer.read(), real.code, count).copy()
        # Uninitialized memory may hold signaling NaNs.
        with numpy.errstate(invalid="ignore"):
            values[values == 0] = -0.0
        self.buffer.write(values.tobytes())

    def detach(self) -> None:
        """Replaces `buffer` with `allocation` if possible, to notice when the program frees it."""
        allocation = _allocation_of(self.buffer._start[0])
        if allocation is None:
            return
        start = address_of(allocation.memory)
        if start <= self.low and self.high <= start + len(allocation.memory):
            self.allocation = allocation
            self._memory, self._origin = allocation.memory, self._base - start
            del self.buffer


class Pending:
    """Regions sorted by address, because a program may have thousands of requests."""

    def __init__(self) -> None:
        self._entries: list[tuple[int, int, Region]] = []
        self._longest = 0

    def add(self, regions: Iterable[Region]) -> None:
        for region in regions:
            self._longest = max(self._longest, region.high - region.low)
            bisect.insort(self._entries, (region.low, id(region), region))

    def remove(self, regions: Iterable[Region]) -> None:
        for region in regions:
            self._entries.remove((region.low, id(region), region))

    def overlap_with(self, region: Region) -> Region | None:
        start = bisect.bisect(self._entries, (region.low - self._longest,))
        end = bisect.bisect(self._entries, (region.high,))
        return region.first_overlap(other for _, _, other in self._entries[start:end])
