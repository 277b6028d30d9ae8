"""Cuts a range of the packed bytes out of a layout, without visiting its runs."""
from __future__ import annotations

from ..layouts import Block, Layout


def section(layout: Layout, start: int, end: int, shift: int = 0) -> Layout:
    """The layout of the packed bytes from `start` to `end`, with `shift` added to its offsets."""
    if start == end:
        return Layout()
    blocks = tuple(
        Block(offset + shift, position - start, length, axes)
        for block in layout.blocks
        for offset, position, length, axes in block.cut(start, end)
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
