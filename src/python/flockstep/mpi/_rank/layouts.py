"""Where the bytes of a datatype lie in memory, and how they are packed into a message.

A regular pattern is described by its strides, so a subarray of any size is one block.
"""
from __future__ import annotations

import heapq
import math
from collections.abc import Iterable, Iterator, Sequence
from typing import NamedTuple

from .._frames import Bytes

_WORD_FORMATS = {1: "B", 2: "H", 4: "I", 8: "Q"}
# One slice assignment in Python costs about as much as this many words of a strided copy in C.
_WORDS_PER_SLICE = 16


class Axis(NamedTuple):
    repeats: int
    # The distance between two repetitions in memory, and in the packed data.
    stride: int
    step: int


class Block(NamedTuple):
    """A run of bytes that is repeated along some axes, the outermost first."""

    # Where the first run starts in memory, and in the packed data.
    offset: int
    position: int
    length: int
    axes: tuple[Axis, ...] = ()

    def packed_end(self) -> int:
        end = self.position + self.length
        for axis in self.axes:
            end += (axis.repeats - 1) * axis.step
        return end

    def bounds(self) -> tuple[int, int]:
        if not self.axes:
            return self.offset, self.offset + self.length
        spans = [(axis.repeats - 1) * axis.stride for axis in self.axes]
        return (
            self.offset + sum(span for span in spans if span < 0),
            self.offset + sum(span for span in spans if span > 0) + self.length,
        )

    def along(self, axis: Axis) -> Block:
        offset, position, length, axes = self
        if not axes and length == axis.stride == axis.step:
            return Block(offset, position, length * axis.repeats)
        if axes:
            repeats, stride, step = axes[0]
            if (repeats * stride, repeats * step) == (axis.stride, axis.step):
                axis, axes = Axis(repeats * axis.repeats, stride, step), axes[1:]
        return Block(offset, position, length, (axis, *axes))

    def cut(self, start: int, end: int) -> Iterator[Block]:
        """The parts that lie in this range of the packed data."""
        offset, position, length, axes = self
        own_end = self.packed_end()
        if end <= position or own_end <= start:
            return
        if start <= position and own_end <= end:
            yield self
            return
        start, end = max(start, position), min(end, own_end)
        if not axes:
            yield Block(offset + start - position, start, end - start)
            return
        _, stride, step = axes[0]

        def repetition(index: int) -> Block:
            return Block(offset + index * stride, position + index * step, length, axes[1:])

        first, last = (start - position) // step, (end - 1 - position) // step
        yield from repetition(first).cut(start, end)
        if last > first + 1:
            yield repetition(first + 1).along(Axis(last - first - 1, stride, step))
        if last > first:
            yield from repetition(last).cut(start, end)


class Layout(NamedTuple):
    """MPI's type map, without the types. The bounds have the names of the standard."""

    blocks: tuple[Block, ...] = ()
    size: int = 0
    lb: int = 0
    ub: int = 0
    true_lb: int = 0
    true_ub: int = 0
    alignment: int = 1
    # Explicit bounds get no padding, and override those of the other members of a struct.
    is_resized: bool = False

    @property
    def extent(self) -> int:
        return self.ub - self.lb

    @property
    def is_contiguous(self) -> bool:
        return not self.blocks or (len(self.blocks) == 1 and not self.blocks[0].axes)

    def repeated(self, count: int, stride: int | None = None) -> Layout:
        if count <= 1 or not (self.size or self.is_resized):
            return self if count else Layout()
        axis = Axis(count, self.extent if stride is None else stride, self.size)
        below, above = sorted((0, (count - 1) * axis.stride))
        true_lb, true_ub = (self.true_lb + below, self.true_ub + above) if self.size else (0, 0)
        return Layout(
            tuple(block.along(axis) for block in self.blocks), count * self.size,
            self.lb + below, self.ub + above, true_lb, true_ub, self.alignment, self.is_resized,
        )

    def resized(self, lb: int, extent: int) -> Layout:
        return self._replace(lb=lb, ub=lb + extent, is_resized=True)

    def padded(self) -> Layout:
        """Rounds the extent up, as a C compiler does with a struct."""
        padding = 0 if self.is_resized else -self.extent % self.alignment
        return self._replace(ub=self.ub + padding) if padding else self

    def runs(self) -> Iterator[tuple[int, int]]:
        """The offset and length of each run of bytes, in the order of the packed data."""
        start = end = 0
        for _, offset, length in heapq.merge(*(_runs_of(*block) for block in self.blocks)):
            if offset != end:
                if end > start:
                    yield start, end - start
                start = offset
            end = offset + length
        if end > start:
            yield start, end - start

    def pack(self, memory: memoryview, origin: int = 0) -> Bytes:
        """The caller checks the bounds. Contiguous data are not copied."""
        if self.is_contiguous:
            return memory[origin + self.true_lb:origin + self.true_ub]
        packed = memoryview(bytearray(self.size))
        for source, target in _slices(self.blocks, memory, origin, packed):
            target[:] = source
        return packed

    def unpack(self, memory: memoryview, data: Bytes, origin: int = 0) -> None:
        """The caller checks the bounds. Short data leave the rest untouched."""
        packed, blocks = memoryview(data), self.blocks
        if len(packed) < self.size:
            blocks = tuple(part for block in blocks for part in block.cut(0, len(packed)))
        for target, source in _slices(blocks, memory, origin, packed):
            target[:] = source


def contiguous(size: int, alignment: int = 1) -> Layout:
    return Layout((Block(0, 0, size),), size, 0, size, 0, size, alignment) if size else Layout()


def joined(members: Iterable[tuple[int, Layout]]) -> Layout:
    """Each member is a displacement in bytes and a layout."""
    members = list(members)
    filled = [(shift, layout) for shift, layout in members if layout.size]
    resized = [(shift, layout) for shift, layout in members if layout.is_resized]
    blocks: list[Block] = []
    size = 0
    for shift, layout in filled:
        for offset, position, length, axes in layout.blocks:
            _append(blocks, Block(offset + shift, position + size, length, axes))
        size += layout.size
    return Layout(
        tuple(blocks),
        size,
        min((shift + layout.lb for shift, layout in resized or filled), default=0),
        max((shift + layout.ub for shift, layout in resized or filled), default=0),
        min((shift + layout.true_lb for shift, layout in filled), default=0),
        max((shift + layout.true_ub for shift, layout in filled), default=0),
        max((layout.alignment for _, layout in filled), default=1),
        bool(resized),
    )


def _append(blocks: list[Block], block: Block) -> None:
    if blocks and not block.axes:
        offset, position, length, axes = blocks[-1]
        if not axes and offset + length == block.offset:
            blocks[-1] = Block(offset, position, length + block.length)
            return
    blocks.append(block)


def _runs_of(
    offset: int, position: int, length: int, axes: Sequence[Axis]
) -> Iterator[tuple[int, int, int]]:
    """The position, offset and length of each run of a block."""
    if not axes:
        yield position, offset, length
        return
    repeats, stride, step = axes[-1]
    for at, start, _ in _runs_of(offset, position, length, axes[:-1]):
        for index in range(repeats):
            yield at + index * step, start + index * stride, length


def _slices(
    blocks: Iterable[Block], memory: memoryview, origin: int, packed: memoryview
) -> Iterator[tuple[memoryview, memoryview]]:
    """Corresponding slices of the memory and of the packed data, in any order."""
    for offset, position, length, axes in blocks:
        offset += origin
        if not axes:
            yield memory[offset:offset + length], packed[position:position + length]
            continue
        *others, (repeats, stride, step) = sorted(axes)
        word = math.gcd(length, stride, step, max(_WORD_FORMATS))
        if stride == 0 or length // word >= min(repeats, _WORDS_PER_SLICE):
            for at, start, _ in _runs_of(offset, position, length, axes):
                yield memory[start:start + length], packed[at:at + length]
            continue
        # Short runs, as in a column, take one strided copy for each word of the run.
        others.append(Axis(length // word, word, word))
        for at, start, _ in _runs_of(offset, position, word, others):
            yield (
                _strided(memory, start, repeats, stride, word),
                _strided(packed, at, repeats, step, word),
            )


def _strided(memory: memoryview, first: int, count: int, stride: int, word: int) -> memoryview:
    low, high = sorted((first, first + (count - 1) * stride))
    return memory[low:high + word].cast(_WORD_FORMATS[word])[::stride // word]
