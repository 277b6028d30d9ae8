"""Cuts a range of the packed bytes out of a layout, without visiting its runs."""
from __future__ import annotations

from collections.abc import Iterator

from ..layouts import Axis, Block, Layout


def section(layout: Layout, start: int, end: int, shift: int = 0) -> Layout:
    """The layout of the packed bytes from `start` to `end`, with `shift` added to its offsets."""
    if start == end:
        return Layout()
    blocks = tuple(
        Block(offset + shift, position - start, length, axes)
        for block in layout.blocks
        for offset, position, length, axes in _cut(block, start, end)
    )
    lows, highs = zip(*(block.bounds() for block in blocks))
    return Layout(blocks, end - start, min(lows), max(highs), min(lows), max(highs))


def halves(layout: Layout) -> tuple[Layout, Layout]:
    middle = layout.size // 2
    return section(layout, 0, middle), section(layout, middle, layout.size)


def size_below(layout: Layout, limit: int) -> int:
    """The number of packed bytes before the first one whose offset is at least `limit`."""
    if layout.true_ub <= limit:
        return layout.size
    if layout.is_contiguous or layout.true_lb >= limit:
        return max(0, limit - layout.true_lb)
    first, second = halves(layout)
    size = size_below(first, limit)
    return size if size < first.size else size + size_below(second, limit)


def _cut(block: Block, start: int, end: int) -> Iterator[Block]:
    offset, position, length, axes = block
    block_end = position + sum((axis.repeats - 1) * axis.step for axis in axes) + length
    start, end = max(start, position), min(end, block_end)
    if start >= end:
        return
    if (start, end) == (position, block_end):
        yield block
    elif not axes:
        yield Block(offset + start - position, start, end - start)
    else:
        _, stride, step = axes[0]

        def repetition(index: int) -> Block:
            return Block(offset + index * stride, position + index * step, length, axes[1:])

        first, last = (start - position) // step, (end - 1 - position) // step
        yield from _cut(repetition(first), start, end)
        if last > first + 1:
            yield repetition(first + 1).along(Axis(last - first - 1, stride, step))
        if last > first:
            yield from _cut(repetition(last), start, end)
