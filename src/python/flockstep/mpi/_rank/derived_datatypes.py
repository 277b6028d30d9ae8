"""The methods of `MPI.Datatype` that make a new datatype."""
from __future__ import annotations

import functools
import math
from collections.abc import Iterable, Sequence
from typing import Any

from .constants import (
    DISTRIBUTE_BLOCK, DISTRIBUTE_CYCLIC, DISTRIBUTE_DFLT_DARG, DISTRIBUTE_NONE, ERR_ARG, ERR_COUNT,
    ORDER_C, ORDER_FORTRAN,
)
from .datatypes import Datatype, Definition, definition_of, handle_of, layout_of
from .errors import MpiError
from .integers import integer_of, integers_of
from .layouts import Layout, joined


class Derived(Definition):
    def __init__(
        self, combiner: str, arguments: dict[str, Any], layout: Layout,
        members: Sequence[tuple[int, Definition]],
    ) -> None:
        """`members` are the datatypes that it is made of, in order and each with its count."""
        super().__init__("")
        self.combiner, self.arguments, self.members = combiner, arguments, members
        self._layout = layout = layout.padded()
        self.size, self.extent = layout.size, layout.extent
        self.is_dense = layout.is_contiguous and layout.true_lb == 0 and self.size == self.extent
        self.is_committed = combiner == "DUP" and members[0][1].is_committed
        basics = {member.basic for _, member in members}
        self.basic = basics.pop() if len(basics) == 1 else None

    def layout(self) -> Layout:
        return self._layout

    def elements_in(self, size: int) -> int | None:
        if self.size == 0:
            return 0
        whole, rest = divmod(size, self.size)
        total = whole * sum(self._elements)
        for (count, member), elements in zip(self.members, self._elements):
            if rest < count * member.size:
                last = member.elements_in(rest)
                return None if last is None else total + last
            total, rest = total + elements, rest - count * member.size
        return total

    def size_of(self, elements: int) -> int:
        if self.size == 0:
            return 0
        whole, rest = divmod(elements, sum(self._elements))
        total = whole * self.size
        for (_, member), available in zip(self.members, self._elements):
            taken = min(rest, available)
            total, rest = total + member.size_of(taken), rest - taken
        return total

    @functools.cached_property
    def _elements(self) -> list[int]:
        return [count * (member.elements_in(member.size) or 0) for count, member in self.members]


def Dup(self: Datatype) -> Datatype:
    duplicate = _derive(self, "DUP", layout_of(self))
    self._copy_attributes(duplicate)
    return duplicate


def Create_contiguous(self: Datatype, count: int) -> Datatype:
    count = _count_of(count)
    return _derive(self, "CONTIGUOUS", layout_of(self).repeated(count), count=count)


def Create_vector(self: Datatype, count: int, blocklength: int, stride: int) -> Datatype:
    return _vector(self, "VECTOR", self.extent, count, blocklength, stride)


def Create_hvector(self: Datatype, count: int, blocklength: int, stride: int) -> Datatype:
    return _vector(self, "HVECTOR", 1, count, blocklength, stride)


def Create_indexed(
    self: Datatype, blocklengths: Iterable[int], displacements: Iterable[int]
) -> Datatype:
    return _indexed(self, "INDEXED", self.extent, blocklengths, displacements)


def Create_hindexed(
    self: Datatype, blocklengths: Iterable[int], displacements: Iterable[int]
) -> Datatype:
    return _indexed(self, "HINDEXED", 1, blocklengths, displacements)


def Create_indexed_block(
    self: Datatype, blocklength: int, displacements: Iterable[int]
) -> Datatype:
    return _indexed_block(self, "INDEXED_BLOCK", self.extent, blocklength, displacements)


def Create_hindexed_block(
    self: Datatype, blocklength: int, displacements: Iterable[int]
) -> Datatype:
    return _indexed_block(self, "HINDEXED_BLOCK", 1, blocklength, displacements)


@classmethod  # type: ignore[misc]
def Create_struct(
    cls: type[Datatype], blocklengths: Iterable[int], displacements: Iterable[int],
    datatypes: Iterable[Datatype],
) -> Datatype:
    definitions = list(map(definition_of, datatypes))
    counts = list(map(_count_of, integers_of(blocklengths, len(definitions))))
    shifts = integers_of(displacements, len(definitions))
    members = list(zip(counts, definitions))
    layout = joined(zip(shifts, (member.layout().repeated(count) for count, member in members)))
    arguments = {"blocklengths": counts, "displacements": shifts}
    return handle_of(Derived("STRUCT", arguments, layout, members), cls)


def Create_resized(self: Datatype, lb: int, extent: int) -> Datatype:
    lb, extent = integer_of(lb), integer_of(extent)
    return _derive(self, "RESIZED", layout_of(self).resized(lb, extent), lb=lb, extent=extent)


def Create_subarray(
    self: Datatype, sizes: Iterable[int], subsizes: Iterable[int], starts: Iterable[int],
    order: int = ORDER_C,
) -> Datatype:
    sizes = integers_of(sizes)
    subsizes, starts = integers_of(subsizes, len(sizes)), integers_of(starts, len(sizes))
    layout = layout_of(self)
    for axis in _fastest_first(len(sizes), order):
        if not 0 <= starts[axis] <= starts[axis] + subsizes[axis] <= sizes[axis]:
            raise MpiError(ERR_ARG, f"a subarray {subsizes} at {starts} does not fit into {sizes}")
        part = joined([(starts[axis] * layout.extent, layout.repeated(subsizes[axis]))])
        layout = part.resized(0, sizes[axis] * layout.extent)
    return _derive(
        self, "SUBARRAY", layout, sizes=sizes, subsizes=subsizes, starts=starts, order=order
    )


def Create_darray(
    self: Datatype, size: int, rank: int, gsizes: Iterable[int], distribs: Iterable[int],
    dargs: Iterable[int], psizes: Iterable[int], order: int = ORDER_C,
) -> Datatype:
    size, rank, gsizes = integer_of(size), integer_of(rank), list(map(_count_of, gsizes))
    distribs, dargs = integers_of(distribs, len(gsizes)), integers_of(dargs, len(gsizes))
    psizes = list(map(_count_of, integers_of(psizes, len(gsizes))))
    if math.prod(psizes) != size or not 0 <= rank < size:
        raise MpiError(ERR_ARG, f"rank {rank} of {size} does not fit a grid {psizes}")
    layout = layout_of(self)
    for axis in _fastest_first(len(gsizes), order):
        ranks = 1 if distribs[axis] == DISTRIBUTE_NONE else psizes[axis]
        # The grid of the ranks has the order of C, whatever the order of the array.
        coordinate = rank // math.prod(psizes[axis + 1:]) % ranks
        block = _block_length(distribs[axis], dargs[axis], gsizes[axis], ranks)
        layout = _block_cyclic(layout, gsizes[axis], block, coordinate, ranks)
    return _derive(
        self, "DARRAY", layout, size=size, rank=rank, gsizes=gsizes, distribs=distribs, dargs=dargs,
        psizes=psizes, order=order,
    )


Create_dup, Resized = Dup, Create_resized


def _derive(old: Datatype, combiner: str, layout: Layout, **arguments: Any) -> Datatype:
    member = definition_of(old)
    count = layout.size // member.size if member.size else 0
    return handle_of(Derived(combiner, arguments, layout, [(count, member)]), type(old))


def _vector(
    old: Datatype, combiner: str, unit: int, count: int, blocklength: int, stride: int
) -> Datatype:
    count, blocklength, stride = _count_of(count), _count_of(blocklength), integer_of(stride)
    layout = layout_of(old).repeated(blocklength).repeated(count, stride * unit)
    return _derive(old, combiner, layout, count=count, blocklength=blocklength, stride=stride)


def _indexed(
    old: Datatype, combiner: str, unit: int, blocklengths: Iterable[int], shifts: Iterable[int]
) -> Datatype:
    counts = list(map(_count_of, blocklengths))
    shifts, block_of = integers_of(shifts, len(counts)), functools.cache(layout_of(old).repeated)
    layout = joined((shift * unit, block_of(count)) for shift, count in zip(shifts, counts))
    return _derive(old, combiner, layout, blocklengths=counts, displacements=shifts)


def _indexed_block(
    old: Datatype, combiner: str, unit: int, blocklength: int, shifts: Iterable[int]
) -> Datatype:
    blocklength, shifts = _count_of(blocklength), integers_of(shifts)
    block = layout_of(old).repeated(blocklength)
    layout = joined((shift * unit, block) for shift in shifts)
    return _derive(old, combiner, layout, blocklength=blocklength, displacements=shifts)


def _block_length(distribution: int, argument: int, length: int, ranks: int) -> int:
    if distribution not in (DISTRIBUTE_BLOCK, DISTRIBUTE_CYCLIC, DISTRIBUTE_NONE):
        raise MpiError(ERR_ARG, f"there is no distribution {distribution}")
    least = 1 if distribution == DISTRIBUTE_CYCLIC else max(1, -(-length // ranks))
    if argument == DISTRIBUTE_DFLT_DARG or distribution == DISTRIBUTE_NONE:
        return least
    if argument < least:
        raise MpiError(ERR_ARG, f"a block needs at least {least} elements, not {argument}")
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
        raise MpiError(ERR_ARG, f"the order is ORDER_C or ORDER_FORTRAN, not {order!r}")
    return range(dimensions)[::-1] if order == ORDER_C else range(dimensions)


def _count_of(given: int) -> int:
    count = integer_of(given)
    if count < 0:
        raise MpiError(ERR_COUNT, f"a count is a number from 0, not {count}")
    return count
