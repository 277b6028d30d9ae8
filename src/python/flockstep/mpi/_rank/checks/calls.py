"""The program's calls, and the buffers that belong to MPI until each of them completes."""
from __future__ import annotations

import contextlib
import copy
import enum
import threading
import weakref
from collections.abc import Iterator, Sequence

from ..buffers import Buffer
from ..constants import PROC_NULL
from ..matching import Operation
from ..world import world
from .regions import Pending, Region
from .reports import Mistake, fail, program_lines, with_rank

_CHANGED = Mistake(
    "a buffer changes while a nonblocking operation uses it",
    "MPI may read or write the buffer at any time until the operation completes",
    "complete the operation first (Wait, or Flush for a window), or use a separate buffer",
)
_OVERLAP = Mistake(
    "pending receives overlap in memory",
    "MPI may write them in any order, so the result is undefined",
    "give each receive its own part of the array, or wait for the first one",
)
_PARTS_OVERLAP = _OVERLAP._replace(
    what="parts of a collective's receive buffer overlap",
    fix="choose displacements that leave room for each count",
)
_ALIASED = Mistake(
    "the send buffer and the receive buffer of a call overlap",
    "MPI may reject the call, or overwrite values before it has sent them",
    "use separate buffers, MPI.IN_PLACE in a collective, or Sendrecv_replace",
)

# What nonblocking operations read and write, until the program completes them.
_being_read, _being_written = Pending(), Pending()


class Kind(enum.Enum):
    MESSAGE = enum.auto()
    COLLECTIVE = enum.auto()
    ONE_SIDED = enum.auto()
    # A one-sided call that both updates and fetches.
    ATOMIC = enum.auto()
    FILE = enum.auto()
    OTHER = enum.auto()


class Call:
    """One call of the program, or one start of a persistent request."""

    def __init__(
        self, name: str, site: str, kind: Kind, peers: Sequence[int], is_in_package: bool
    ) -> None:
        """`peers` are the neighbors, in a collective among neighbors."""
        self.name, self.site, self.kind, self.peers = name, site, kind, peers
        self.is_in_package = is_in_package
        self.is_collective = kind is Kind.COLLECTIVE
        self.is_nonblocking = name[0] in "Ii" or name.endswith(("_init", "_begin"))
        self.has_objects = name.islower()
        self.is_pkl5 = False
        # Whether incoming data go to a private copy of the buffer until `release`.
        self.defers_data = self.is_nonblocking and not self.has_objects
        self.sources: list[Region] = []
        self.targets: list[Region] = []
        # The bytes that mpi4py would reserve for an object.
        self.room: int | None = None
        self.pickled_bytes = self.unpickled_bytes = 0
        # The size of a message that MPI may read from the program's memory after the call.
        self.unbuffered_bytes = 0
        # Whether its send counts as complete at once, so that its buffer and request are ignored.
        self.is_eager = False
        # The predefined operation of a reduction of objects.
        self.op: str | None = None
        # What the call must also wait for: the match of its send, or the ranks of its collective.
        self.held: Operation | None = None
        self.is_in_place = False
        # Whether its request has data for a buffer, and whether a wait or a test has included it.
        self.has_data = self.is_awaited = False
        self._is_watched = False
        self._checksums: dict[Region, int] = {}
        self._staged: list[tuple[Buffer, bytearray, Buffer]] = []

    def add(self, buffer: Buffer) -> None:
        # Once the operation has begun, a buffer is no argument of the call, but one of an `Op`.
        if not self._is_watched and not (self.is_collective and self.held is not None):
            (self._add_target if buffer.is_written else self._add_source)(buffer)

    def _add_source(self, buffer: Buffer) -> None:
        region = Region(buffer, self.site)
        if writer := _being_written.overlap_with(region):
            uses = f"{writer.site} writes to the buffer", f"{self.site} reads the buffer"
            fail(_CHANGED, *map(with_rank, uses))
        self.sources.append(region)

    def _add_target(self, buffer: Buffer) -> None:
        is_used = not self.peers or self.peers[len(self.targets)] != PROC_NULL
        region = Region(copy.copy(buffer), self.site, is_used)
        if part := region.first_overlap(self.targets):
            senders = "neighbors" if self.peers else "ranks"
            parts = f"the data from {senders} {self.targets.index(part)} and {len(self.targets)}"
            fail(_PARTS_OVERLAP, with_rank(f"{self.site} receives {parts} into the same memory"))
        if writer := _being_written.overlap_with(region):
            fail(_OVERLAP, with_rank(writer.site), with_rank(self.site))
        if reader := _being_read.overlap_with(region):
            uses = f"{reader.site} reads the buffer", f"{self.site} writes to the buffer"
            fail(_CHANGED, *map(with_rank, uses))
        self.targets.append(region)
        if self.defers_data and region.high:
            private = bytearray(buffer.read())
            buffer.view = memoryview(private)
            self._staged.append((buffer, private, region.buffer))

    @property
    def has_deferred_data(self) -> bool:
        return bool(self._staged)

    def refuse_aliasing(self) -> None:
        if not self.is_in_place and any(each.first_overlap(self.targets) for each in self.sources):
            fail(_ALIASED, with_rank(self.site))

    def watch(self) -> None:
        """From now until `release`, the buffers belong to MPI."""
        if self._is_watched:
            return
        self._is_watched = True
        is_filled_early = not (self.defers_data or self.has_objects)
        watched = self.sources if is_filled_early else self.sources + self.targets
        self._checksums = {region: region.checksum() for region in watched}
        _being_read.add(self.sources)
        _being_written.add(self.targets)

    def note_arrival(self, size: int) -> None:
        """A real MPI may fill the buffer now, so clearing it from here on loses the message."""
        self.verify()
        for region in self.targets if self._staged else ():
            region.negate_zeros(size)
            self._checksums[region] = region.checksum()

    def release(self) -> None:
        """Returns the buffers to the program, with the data that have arrived."""
        self.verify()
        sources, targets, staged = self.sources, self.targets, self._staged
        self.sources, self.targets, self._staged, self._checksums = [], [], [], {}
        if self._is_watched:
            _being_read.remove(sources)
            _being_written.remove(targets)
        for redirected, private, original in staged:
            # A receive that got no message must not write to memory that may have been freed.
            if private != original.read():
                original.write(private)
            # A persistent request uses the buffer again.
            redirected.view = original.view

    def verify(self) -> None:
        if not world.is_rank or world.has_failed:
            return
        if any(region.checksum() != checksum for region, checksum in self._checksums.items()):
            now = next((line for _, line in program_lines()), "the end of the program")
            fail(
                _CHANGED,
                with_rank(f"{self.site} uses the buffer"),
                with_rank(f"the buffer was modified at some point before {now}"),
            )


class _Current(threading.local):
    call: Call | None = None


current = _Current()
# The call that started each receive and each nonblocking operation.
call_of: weakref.WeakKeyDictionary[Operation, Call] = weakref.WeakKeyDictionary()


@contextlib.contextmanager
def within(call: Call | None) -> Iterator[None]:
    outer, current.call = current.call, call
    try:
        yield
    finally:
        current.call = outer
