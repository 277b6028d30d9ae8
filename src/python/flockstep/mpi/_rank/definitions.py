"""The state behind the handles of a predefined or derived datatype."""
from __future__ import annotations

import functools
import itertools
import struct
from collections.abc import Sequence
from typing import Any

from .layouts import Layout, contiguous, joined

_LONG_DOUBLE_BYTES = 16
# By NumPy's characters, for which `struct` has none.
_BYTES = {"g": _LONG_DOUBLE_BYTES, "F": 8, "D": 16, "G": 2 * _LONG_DOUBLE_BYTES}
_serials = itertools.count()


class Definition:
    """What all handles of one datatype share."""

    # The name in the module `MPI`, and NumPy's characters. A derived datatype has neither.
    symbol = code = ""
    size: int
    extent: int
    # Whether consecutive elements are one run of bytes from the start of the buffer.
    is_dense: bool
    # The one predefined datatype that it consists of, if there is one.
    basic: Definition | None
    is_committed = True

    def __init__(self, name: str) -> None:
        self.name, self.serial = name, next(_serials)
        self.attributes: dict[int, Any] = {}

    def layout(self) -> Layout:
        raise NotImplementedError

    def elements_in(self, size: int) -> int | None:
        """The predefined elements in so many packed bytes. None if these end within one."""
        return None if size % self.size else size // self.size

    def size_of(self, elements: int) -> int:
        return elements * self.size


class Predefined(Definition):
    def __init__(self, symbol: str, code: str) -> None:
        super().__init__(f"MPI_{symbol}")
        self.symbol, self.code, self.basic = symbol, code, self
        self._sizes = [_BYTES.get(each) or struct.calcsize(each) for each in code]
        self.size, self.extent = sum(self._sizes), len(code) * max(self._sizes)
        self.is_dense = self.size == self.extent

    @functools.cache
    def layout(self) -> Layout:
        widest = max(self._sizes)
        alignment = widest // 2 if self.code in "FDG" else widest
        fields = (contiguous(size, alignment) for size in self._sizes)
        return joined(zip((0, widest), fields)).padded()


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
