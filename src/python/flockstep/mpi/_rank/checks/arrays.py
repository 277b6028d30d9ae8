"""What an array holds according to its own dtype and shape, which MPI never sees."""
from __future__ import annotations

import functools
import sys
from collections.abc import Sequence
from typing import Any, NamedTuple

from ..buffers import Buffer
from ..datatypes import BY_CODE, Datatype, definition_of
from ..exporters import description_of, view_of

_FOREIGN_ORDER = ">!" if sys.byteorder == "little" else "<"
_CODES = {"bool": "?", "int": "hilq", "uint": "HILQ", "float": "efdg", "complex": "FDG"}
_KINDS = {code: kind for kind, codes in _CODES.items() for code in codes}


class Element(NamedTuple):
    """A numeric type. Single bytes are none, because programs use them as raw memory."""

    code: str
    is_swapped: bool = False

    @property
    def size(self) -> int:
        return BY_CODE[self.code].extent

    @property
    def is_complex(self) -> bool:
        return _KINDS[self.code] == "complex"

    @property
    def is_float(self) -> bool:
        return _KINDS[self.code] in ("float", "complex") and not self.is_swapped

    @property
    def is_integer(self) -> bool:
        return _KINDS[self.code] in ("int", "uint") and not self.is_swapped

    @property
    def component(self) -> Element:
        """The real type of a complex one, and the signed type of an unsigned one."""
        return Element(self.code.lower(), self.is_swapped)

    def is_like(self, other: Element) -> bool:
        """Whether the numbers survive a copy from one type to the other."""
        return self == other or self.component._encoding() == other.component._encoding()

    def _encoding(self) -> tuple[str, int, bool]:
        return _KINDS[self.code], self.size, self.is_swapped

    def __str__(self) -> str:
        name = "bool" if self.code == "?" else f"{_KINDS[self.code]}{8 * self.size}"
        return f"byte-swapped {name}" if self.is_swapped else name


class Array(NamedTuple):
    """It travels as JSON."""

    # None for raw memory, text and records.
    element: Element | None
    # Without the axes of length 1, which do not affect the order of the elements.
    shape: Sequence[int]
    is_fortran: bool

    @staticmethod
    def from_json(fields: Sequence[Any]) -> Array:
        element, shape, is_fortran = fields
        return Array(element and Element(*element), shape, is_fortran)


def array_of(exporter: object) -> Array:
    return _array_for(description_of(exporter, view_of(exporter)))


def array_in(buffer: Buffer) -> Array:
    return _array_for(_description_in(buffer))


def _description_in(buffer: Buffer) -> Any:
    """A tensor is not exported again, because it refuses once it requires gradients."""
    exporter, memory, _ = buffer._start
    described = description_of(exporter, memory)
    return description_of(exporter, view_of(exporter)) if described is memory else described


def _array_for(described: Any) -> Array:
    shape = [length for length in described.shape if length != 1]
    element = _element_for(described.format, described.itemsize)
    return Array(element, shape, not described.c_contiguous)


def is_opaque(buffer: Buffer) -> bool:
    """Whether it is a tensor with a dtype that MPI lacks, such as bfloat16."""
    return getattr(_description_in(buffer), "is_opaque", False)


def element_of(datatype: Datatype) -> Element | None:
    """None unless the datatype consists of one numeric type."""
    basic = definition_of(datatype).basic
    return Element(basic.code) if basic is not None and basic.code in _KINDS else None


@functools.cache
def _element_for(buffer_format: str, size: int) -> Element | None:
    datatype = BY_CODE.get(buffer_format.lstrip("@=<>!"))
    element = None if datatype is None else element_of(datatype)
    if element is None or element.size != size:
        return None
    return Element(element.code, buffer_format[0] in _FOREIGN_ORDER)


def is_reordered(one: Array, other: Array) -> bool:
    """Whether a transfer between the arrays shuffles elements, other than by a clear transpose."""
    if one.is_fortran == other.is_fortran:
        return False
    fortran, c = (one.shape, other.shape) if one.is_fortran else (other.shape, one.shape)
    if len(c) < 2:
        # A flat array has no order, but one with the length of a row is meant to be a row.
        return list(c) == [fortran[-1]] and fortran[0] != fortran[-1]
    return c[-1] == fortran[-1] or c[-1] != fortran[0]
