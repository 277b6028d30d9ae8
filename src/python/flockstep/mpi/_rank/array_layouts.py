"""The layouts of a subarray and of a distributed array."""
from __future__ import annotations

import math

from .constants import (
    DISTRIBUTE_BLOCK, DISTRIBUTE_CYCLIC, DISTRIBUTE_DFLT_DARG, DISTRIBUTE_NONE, ERR_ARG, ORDER_C,
    ORDER_FORTRAN,
)
from .errors import MpiError
from .layouts import Layout, joined


def subarray(
    layout: Layout, sizes: list[int], subsizes: list[int], starts: list[int], order: int
) -> Layout:
    for axis in _fastest_first(len(sizes), order):
        if not 0 <= starts[axis] <= starts[axis] + subsizes[axis] <= sizes[axis]:
            raise MpiError(
                ERR_ARG,
                f"a subarray of shape {subsizes} starting at {starts} does not fit in an array of "
                f"shape {sizes}",
            )
        part = joined([(starts[axis] * layout.extent, layout.repeated(subsizes[axis]))])
        layout = part.resized(0, sizes[axis] * layout.extent)
    return layout


def darray(
    layout: Layout, size: int, rank: int, gsizes: list[int], distribs: list[int], dargs: list[int],
    psizes: list[int], order: int,
) -> Layout:
    if math.prod(psizes) != size or not 0 <= rank < size:
        raise MpiError(
            ERR_ARG,
            f"size is {size}, but the product of psizes {psizes} is {math.prod(psizes)}"
            if math.prod(psizes) != size else f"rank must be from 0 to {size - 1}, not {rank}",
        )
    for axis in _fastest_first(len(gsizes), order):
        ranks = 1 if distribs[axis] == DISTRIBUTE_NONE else psizes[axis]
        # The grid of the ranks has the order of C, whatever the order of the array.
        coordinate = rank // math.prod(psizes[axis + 1:]) % ranks
        block = _block_length(distribs[axis], dargs[axis], gsizes[axis], ranks)
        layout = _block_cyclic(layout, gsizes[axis], block, coordinate, ranks)
    return layout


def _block_length(distribution: int, argument: int, length: int, ranks: int) -> int:
    if distribution not in (DISTRIBUTE_BLOCK, DISTRIBUTE_CYCLIC, DISTRIBUTE_NONE):
        raise MpiError(ERR_ARG, f"invalid distribution {distribution}")
    least = 1 if distribution == DISTRIBUTE_CYCLIC else max(1, -(-length // ranks))
    if argument == DISTRIBUTE_DFLT_DARG or distribution == DISTRIBUTE_NONE:
        return least
    if argument < least:
        raise MpiError(ERR_ARG, f"the block size in dargs must be at least {least}, not {argument}")
    return argument


def _block_cyclic(element: Layout, length: int, block: int, coordinate: int, ranks: int) -> Layout:
    """One rank's share of an axis. Its last block may be short."""
    first, period, extent = coordinate * block, ranks * block, element.extent
    cycles, rest = divmod(max(0, length - first), period)
    whole = element.repeated(block).repeated(cycles, period * extent)
    last = element.repeated(min(rest, block))
    share = joined([(first * extent, whole), ((first + cycles * period) * extent, last)])
    return share.resized(0, length * extent)


def _fastest_first(dimensions: int, order: int) -> range:
    if order not in (ORDER_C, ORDER_FORTRAN):
        raise MpiError(ERR_ARG, f"the order must be ORDER_C or ORDER_FORTRAN, not {order!r}")
    return range(dimensions)[::-1] if order == ORDER_C else range(dimensions)
