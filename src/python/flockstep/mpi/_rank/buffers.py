"""Reads mpi4py's forms of a buffer: an object, or a list with counts, displacements and a type."""
from __future__ import annotations

import itertools
import pickle
import sys
from typing import Any, NamedTuple

from .constants import ERR_BUFFER
from .datatypes import BY_CODE, BYTE, Datatype
from .errors import MpiError, Unsupported
from .integers import integer_of

_NATIVE_ORDER = "@=" + ("<" if sys.byteorder == "little" else ">!")


class _InPlace:
    def __repr__(self) -> str:
        return "MPI.IN_PLACE"


IN_PLACE = _InPlace()


class LayoutError(ValueError, BufferError):
    """In mpi4py, the class of this error depends on the object that exports the buffer."""


class Buffer(NamedTuple):
    # The program's own memory, as bytes.
    memory: memoryview
    datatype: Datatype


class _Form(NamedTuple):
    memory: memoryview
    counts: Any
    displacements: Any
    datatype: Datatype

    def part(self, displacement: int, count: int) -> memoryview:
        """Both are in units of the datatype. An empty part may lie anywhere."""
        extent = self.datatype.extent
        start, length = integer_of(displacement) * extent, integer_of(count) * extent
        if start < 0 or length < 0:
            raise ValueError(f"message: negative count {count} or displacement {displacement}")
        if length > 0 and start + length > len(self.memory):
            values = f"{count} values from {displacement} on"
            raise ValueError(f"message: {values} exceed a buffer of {len(self.memory)} bytes")
        return self.memory[start:start + length]

    def values_from(self, displacement: int) -> int:
        count, rest = divmod(len(self.memory), self.datatype.extent)
        if rest != 0:
            raise ValueError(
                f"message: cannot infer count, buffer length {len(self.memory)} is not a multiple "
                f"of datatype extent {self.datatype.extent}"
            )
        return count - displacement


def is_in_place(given: object) -> bool:
    first = given[0] if isinstance(given, (list, tuple)) and given else given
    return given is None or first is IN_PLACE


def buffer_of(given: object, is_written: bool = False) -> Buffer:
    (memory,), datatype = blocks_of(given, 1, is_written)
    return Buffer(memory, datatype)


def blocks_of(
    given: object, blocks: int, is_written: bool = False
) -> tuple[list[memoryview], Datatype]:
    """Equal parts, one for each rank. A count is that of one part."""
    form = _form_of(given, is_written, (list, tuple))
    start, count = integer_of(form.displacements or 0), form.counts
    if start != 0 and start * form.datatype.extent > len(form.memory):
        raise ValueError(f"message: displacement {start} out of bounds")
    if count is None:
        count, rest = divmod(form.values_from(start), blocks)
        if rest != 0:
            raise ValueError(
                f"message: cannot infer count, number of entries {form.values_from(start)} is not "
                f"a multiple of required number of blocks {blocks}"
            )
    count = integer_of(count)
    return [form.part(start + block * count, count) for block in range(blocks)], form.datatype


def vector_of(
    given: object, blocks: int, is_written: bool = False
) -> tuple[list[memoryview], Datatype]:
    """The parts for a collective whose name ends in v."""
    form = _form_of(given, is_written, (tuple,))
    counts, displacements = form.counts, form.displacements
    if counts is None:
        share, rest = divmod(form.values_from(0), blocks)
        counts = [share + (block < rest) for block in range(blocks)]
    elif not _is_sequence(counts):
        counts = [counts] * blocks
    if displacements is None:
        displacements = [0, *itertools.accumulate(map(integer_of, counts))][:-1]
    elif not _is_sequence(displacements):
        displacements = [block * integer_of(displacements) for block in range(blocks)]
    for each in (counts, displacements):
        if len(each) != blocks:
            raise ValueError(f"expecting {blocks} items, got {len(each)}")
    return list(map(form.part, displacements, counts)), form.datatype


def operands_of(sendbuf: object, recvbuf: object) -> tuple[Buffer, memoryview]:
    """The rank's contribution, and the memory for the result."""
    result = buffer_of(recvbuf, is_written=True)
    own = result if is_in_place(sendbuf) else buffer_of(sendbuf)
    if own.datatype.layout != result.datatype.layout:
        raise ValueError("mismatch in send and receive MPI datatypes")
    if len(own.memory) != len(result.memory):
        counts = [len(each.memory) // own.datatype.extent for each in (own, result)]
        raise ValueError("mismatch in send count {} and receive count {}".format(*counts))
    return own, result.memory


def _is_sequence(value: object) -> bool:
    return hasattr(value, "__len__") and getattr(value, "ndim", 1) > 0


def _form_of(given: object, is_written: bool, pairs: tuple[type, ...]) -> _Form:
    """A count of one of the classes `pairs` is a count with its displacement."""
    items: list[Any] = list(given) if isinstance(given, (list, tuple)) else [given]
    if not 1 <= len(items) <= 4:
        raise ValueError("message: expecting 1 to 4 items")
    exporter, *numbers = items
    has_type = len(numbers) > 1 or (numbers and isinstance(numbers[-1], (Datatype, str)))
    named = numbers.pop() if has_type else None
    if len(numbers) == 1 and isinstance(numbers[0], pairs):
        counts, displacements = numbers[0]
    else:
        counts, displacements = [*numbers, None, None][:2]
    if exporter is None:
        return _Form(memoryview(bytearray()), counts, displacements, _datatype_of(named or BYTE))
    view = _view_of(exporter)
    if is_written and view.readonly:
        raise LayoutError("the buffer is read-only")
    if not view.contiguous:
        raise LayoutError("the buffer is not contiguous")
    datatype = _inferred(view) if named is None else _datatype_of(named)
    return _Form(_bytes_of(exporter, view), counts, displacements, datatype)


def _bytes_of(exporter: Any, view: memoryview) -> memoryview:
    """`cast` refuses empty arrays and Fortran's order.

    The other way is not for a view: Python may crash when it collects one that is still exported.
    """
    if view.nbytes == 0:
        return memoryview(bytearray())
    return view.cast("B") if view.c_contiguous else pickle.PickleBuffer(exporter).raw()


def _view_of(exporter: Any) -> memoryview:
    if exporter is IN_PLACE:
        raise MpiError(ERR_BUFFER, "IN_PLACE is not allowed here")
    try:
        view = memoryview(exporter)
    except TypeError:
        if hasattr(exporter, "__cuda_array_interface__") or hasattr(exporter, "__dlpack__"):
            raise Unsupported("GPU and DLPack buffers", "give a NumPy array") from None
        raise TypeError(
            f"message: expecting buffer or list/tuple, got {type(exporter).__name__}"
        ) from None
    if view.format == "O":
        raise LayoutError("an array of Python objects is no buffer; use the lowercase methods")
    return view


def _inferred(view: memoryview) -> Datatype:
    datatype = BY_CODE.get(view.format.lstrip(_NATIVE_ORDER))
    if datatype is None or datatype.extent != view.itemsize:
        raise ValueError(f"message: cannot infer a datatype from the format {view.format!r}")
    return datatype


def _datatype_of(named: object) -> Datatype:
    if isinstance(named, Datatype):
        if not named:
            raise ValueError("message: the datatype is DATATYPE_NULL")
        return named
    if not isinstance(named, str):
        raise TypeError(f"message: expecting a datatype, got {type(named).__name__}")
    return BY_CODE[named]
