"""A collective write in which rank 0 joins the short runs of all ranks, and writes them.

It replaces data sieving where a lock may not exclude other hosts. It never rewrites a gap.
"""
from __future__ import annotations

import pickle
import re
from collections.abc import Iterator, Sequence

from ..._frames import Bytes
from ..agreement import on_all
from ..context import Context
from ..layouts import Layout
from ..rounds import Round, run
from .copying import PIECE_BYTES_MAX, Piece
from .sections import section, size_below
from .storage import Storage


class _Unwritten:
    """One rank's pieces, in the order of the file."""

    def __init__(self, pieces: Iterator[Piece]) -> None:
        self._pieces, self._next = pieces, next(pieces, None)

    def first_offset(self) -> int | None:
        return None if self._next is None else section(self._next[0], 0, 1).lb

    def take_below(self, limit: int) -> list[tuple[Layout, bytes]]:
        taken = []
        while self._next is not None:
            layout, data = self._next
            size = size_below(layout, limit)
            if size > 0:
                taken.append((section(layout, 0, size), bytes(data[:size])))
            if size < layout.size:
                self._next = section(layout, size, layout.size), data[size:]
                break
            self._next = next(self._pieces, None)
        return taken


def write_merged(context: Context, storage: Storage, pieces: Iterator[Piece]) -> None:
    """All ranks call it. Each round covers a bounded range of the file."""
    unwritten = _Unwritten(pieces)
    gathered: Sequence[Bytes] | None = None

    def write_gathered() -> int | None:
        if gathered is not None:
            _write(storage, [piece for each in gathered for piece in pickle.loads(each)])
        return unwritten.first_offset()

    while offsets := set(on_all(context, "merge", write_gathered)) - {None}:
        own = unwritten.take_below(min(offsets) + PIECE_BYTES_MAX)
        gathered = run(Round(context, "merge").gather(pickle.dumps(own)))


def _write(storage: Storage, pieces: Sequence[tuple[Layout, bytes]]) -> None:
    start, end = min(layout.lb for layout, _ in pieces), max(layout.ub for layout, _ in pieces)
    merged, mask = memoryview(bytearray(end - start)), memoryview(bytearray(end - start))
    for layout, data in pieces:
        layout.unpack(merged, data, -start)
        layout.unpack(mask, b"\1" * len(data), -start)
    with storage.locked(start, end, is_written=True):
        for given in re.finditer(b"\1+", mask):
            storage.write(merged[given.start():given.end()], start + given.start())
