"""The algorithms of the collectives, on bytes.

The first rank of each segment speaks for it, so what crosses the directory does not depend on the
number of ranks of a master. A step yields each receive that it must wait for.
"""
from __future__ import annotations

import struct
import zlib
from collections.abc import Callable, Generator, Iterable, Sequence
from typing import Any, TypeVar

from .._frames import Bytes
from .context import WORLD_CONTEXT, Context
from .matching import Receive
from .world import world

_T = TypeVar("_T")
Steps = Generator[Receive, None, _T]
# Combines values in the order of their ranks. It must be associative.
Fold = Callable[[Sequence[Bytes]], Bytes]


def run(steps: Steps[_T]) -> _T:
    engine = world.engine()
    while True:
        try:
            receive = next(steps)
        except StopIteration as end:
            result: Any = end.value
            return result  # type: ignore[no-any-return]
        engine.wait(receive)


def _pack(pieces: Sequence[Bytes]) -> bytes:
    lengths = struct.pack(f"<{len(pieces) + 1}Q", len(pieces), *map(len, pieces))
    return b"".join([lengths, *pieces])


def _unpack(data: Bytes) -> list[Bytes]:
    (count,) = struct.unpack_from("<Q", data)
    view, at = memoryview(data), 8 * (count + 1)
    pieces: list[Bytes] = []
    for length in struct.unpack_from(f"<{count}Q", data, 8):
        pieces.append(view[at:at + length])
        at += length
    return pieces


class Round:
    """One collective. Messages of one sender keep their order, so one tag serves all its steps."""

    def __init__(self, context: Context, kind: str, root: int = 0, terms: str = "") -> None:
        """Ranks that differ in the kind, the root or other terms never match each other."""
        self._context, self._engine = context, world.engine()
        self._root = context.checked_root(root)
        self._number = context.number + 1
        self._rank = context.rank
        self._leaders = [segment[0] for segment in context.segments]
        self._segment = next(each for each in context.segments if self._rank in each)
        self._leader = self._segment[0]
        self._terms = ", ".join(filter(None, (terms, f"root {self._root}" if self._root else "")))
        purpose = f"{kind} {self._terms}".encode()
        self._tag = (next(context.rounds) % 2**31) << 32 | zlib.crc32(purpose)
        if context.number == WORLD_CONTEXT:
            world.collectives = zlib.crc32(purpose, world.collectives)

    def broadcast(self, data: Bytes | None) -> Steps[Bytes]:
        """The master copies the message for its ranks."""
        if self._rank != self._root:
            return (yield from self._receive(self._root))
        assert data is not None
        self._send((rank for rank in range(self._context.size) if rank != self._rank), data)
        return data

    def reduce(self, data: Bytes, fold: Fold) -> Steps[Bytes | None]:
        partials = yield from self._to_root(data, fold)
        return None if partials is None else fold(partials)

    def allreduce(self, data: Bytes, fold: Fold) -> Steps[Bytes]:
        return (yield from self.broadcast((yield from self.reduce(data, fold))))

    def barrier(self) -> Steps[None]:
        yield from self.allreduce(b"", lambda _: b"")

    def gather(self, data: Bytes) -> Steps[list[Bytes] | None]:
        bundles = yield from self._to_root(data, _pack)
        return None if bundles is None else [each for bundle in bundles for each in _unpack(bundle)]

    def allgather(self, data: Bytes) -> Steps[list[Bytes]]:
        pieces = yield from self.gather(data)
        return _unpack((yield from self.broadcast(None if pieces is None else _pack(pieces))))

    def scatter(self, pieces: Sequence[Bytes] | None) -> Steps[Bytes]:
        if self._rank == self._root:
            assert pieces is not None
            for segment in self._context.segments:
                self._send([segment[0]], _pack(pieces[segment.start:segment.stop]))
        if self._rank != self._leader:
            return (yield from self._receive(self._leader))
        return self._hand_out(_unpack((yield from self._receive(self._root))))

    def alltoall(self, pieces: Sequence[Bytes]) -> Steps[list[Bytes]]:
        given = yield from self._to_leader(_pack(pieces))
        if given is None:
            return _unpack((yield from self._receive(self._leader)))
        rows = list(map(_unpack, given))
        for segment in self._context.segments:
            self._send([segment[0]], _pack([row[rank] for row in rows for rank in segment]))
        # For each sender in turn, its pieces for the ranks of this segment.
        arrived: list[Bytes] = []
        for leader in self._leaders:
            arrived += _unpack((yield from self._receive(leader)))
        width = len(self._segment)
        return _unpack(self._hand_out([_pack(arrived[at::width]) for at in range(width)]))

    def scan(self, data: Bytes, fold: Fold, is_exclusive: bool) -> Steps[Bytes | None]:
        """None on rank 0 if the scan is exclusive."""
        given = yield from self._to_leader(data)
        if given is None:
            return (yield from self._receive(self._leader))
        index = self._leaders.index(self._rank)
        before = None if index == 0 else (yield from self._receive(self._leaders[index - 1]))
        totals = [given[0] if before is None else fold([before, given[0]])]
        for each in given[1:]:
            totals.append(fold([totals[-1], each]))
        self._send(self._leaders[index + 1:index + 2], totals[-1])
        if not is_exclusive:
            return self._hand_out(totals)
        self._hand_out([b"", *totals[:-1]])
        return before

    def _to_leader(self, data: Bytes) -> Steps[list[Bytes] | None]:
        if self._rank != self._leader:
            self._send([self._leader], data)
            return None
        given = [data]
        for rank in self._segment[1:]:
            given.append((yield from self._receive(rank)))
        return given

    def _to_root(self, data: Bytes, combine: Fold) -> Steps[list[Bytes] | None]:
        """On the root, one combined value for each segment."""
        given = yield from self._to_leader(data)
        own = None if given is None else combine(given)
        if self._rank != self._root:
            if own is not None:
                self._send([self._root], own)
            return None
        combined = []
        for leader in self._leaders:
            is_own = leader == self._rank and own is not None
            combined.append(own if is_own else (yield from self._receive(leader)))
        return [each for each in combined if each is not None]

    def _hand_out(self, pieces: Sequence[Bytes]) -> Bytes:
        """On a leader. Returns its own piece."""
        for rank, piece in zip(self._segment[1:], pieces[1:]):
            self._send([rank], piece)
        return pieces[0]

    def _send(self, ranks: Iterable[int], data: Bytes) -> None:
        members = [self._context.members[rank] for rank in ranks]
        self._engine.send(members, self._number, self._rank, self._tag, data)

    def _receive(self, source: int) -> Steps[Bytes]:
        receive = Receive(self._number, source, self._tag, self._context.members[source])
        receive.terms = self._terms
        yield self._engine.post(receive)
        assert receive.message is not None
        return receive.message.data
