"""Reads mpi4py's forms of a buffer: an object, or a list with counts, displacements and a type."""
from __future__ import annotations

import itertools
import sys
from typing import Any

from .._frames import Bytes
from .constants import ERR_TRUNCATE
from .datatypes import BY_CODE, BYTE, Datatype, code_of, definition_of
from .errors import MpiError
from .exporters import BOTTOM, IN_PLACE, bytes_of, description_of, flattened, view_of
from .integers import index_of, integers_of
from .layouts import Layout, contiguous
from .packing import located

_NATIVE_ORDER = "@=" + ("<" if sys.byteorder == "little" else ">!")


class Buffer:
    """Some elements of a datatype in the program's memory. A message holds them without gaps."""

    def __init__(
        self, exporter: object, memory: memoryview, origin: int, count: int, datatype: Datatype,
        is_written: bool = False,
    ) -> None:
        """`origin` is the byte of the first element. An empty buffer may lie anywhere."""
        if count < 0:
            raise ValueError(f"message: negative count {count}")
        self._definition = definition = definition_of(datatype)
        self._start, self.is_written = (exporter, memory, origin), is_written
        self.count, self.size = count, count * definition.size
        # The program's own memory, if the elements are contiguous.
        self.view: memoryview | None = None
        if self.size == 0 or (definition.is_dense and 0 <= origin <= len(memory) - self.size):
            self.view = memory[origin:origin + self.size]
            return
        self._layout = layout = definition.layout().repeated(count)
        self._memory, self._origin = located(exporter, memory, origin, layout)
        if layout.is_contiguous:
            self.view = self._memory[self._origin + layout.true_lb:self._origin + layout.true_ub]

    @property
    def datatype(self) -> Datatype:
        return Datatype._for(self._definition)

    def location(self) -> tuple[memoryview, Layout, int]:
        """Where the elements lie: the memory, their layout and its origin."""
        if self.view is None:
            return self._memory, self._layout, self._origin
        return self.view, contiguous(self.size), 0

    def repeated(self, times: int) -> Buffer:
        return Buffer(*self._start, self.count * times, self.datatype)

    def read(self) -> Bytes:
        return self._layout.pack(self._memory, self._origin) if self.view is None else self.view

    def write(self, data: Bytes) -> None:
        """Short data leave the rest untouched."""
        fitting = memoryview(data)[:self.size]
        if self.view is not None:
            self.view[:len(fitting)] = fitting
        else:
            self._layout.unpack(self._memory, fitting, self._origin)
        if len(data) > self.size:
            text = f"received {len(data)} bytes, but the buffer holds only {self.size}"
            raise MpiError(ERR_TRUNCATE, text)


class _Form:
    def __init__(self, given: object, is_written: bool, pairs: tuple[type, ...]) -> None:
        """A count of one of the classes `pairs` is a count with its displacement."""
        items: list[Any] = list(given) if isinstance(given, (list, tuple)) else [given]
        if not 1 <= len(items) <= 4:
            raise ValueError("message: expecting 1 to 4 items")
        self.exporter, *numbers = items
        has_type = len(numbers) > 1 or (numbers and isinstance(numbers[-1], (Datatype, str)))
        named = numbers.pop() if has_type else None
        if len(numbers) == 1 and isinstance(numbers[0], pairs):
            self.counts, self.displacements = numbers[0]
        else:
            self.counts, self.displacements = [*numbers, None, None][:2]
        view = view_of(self.exporter)
        self.memory = flattened(self.exporter, view, is_written)
        self.datatype = _inferred(self.exporter, view) if named is None else _datatype_of(named)
        self.extent, self._is_written = self.datatype.extent, is_written

    def part(self, displacement: int, count: int) -> Buffer:
        """Both are in units of the datatype's extent."""
        if displacement < 0:
            raise ValueError(f"message: negative displacement {displacement}")
        origin = displacement * self.extent
        return Buffer(self.exporter, self.memory, origin, count, self.datatype, self._is_written)

    def first_of(self, blocks: int) -> tuple[int, int]:
        """The displacement and the count of the first of so many equal parts."""
        start = 0 if self.displacements is None else index_of(self.displacements)
        if start * self.extent > len(self.memory):
            raise ValueError(f"message: displacement {start} out of bounds")
        if self.counts is not None:
            return start, index_of(self.counts)
        count, rest = divmod(self.values_from(start), blocks or 1)
        if rest != 0:
            raise ValueError(
                f"message: cannot infer count, number of entries {self.values_from(start)} is not "
                f"a multiple of required number of blocks {blocks}"
            )
        return start, count

    def values_from(self, displacement: int) -> int:
        if self.exporter is BOTTOM and not self.datatype.is_predefined:
            raise ValueError("an explicit count is required when the buffer is MPI.BOTTOM")
        if not self.memory:
            return 0
        if self.extent <= 0 or len(self.memory) % self.extent != 0:
            raise ValueError(
                f"message: cannot infer count, buffer length {len(self.memory)} is not a multiple "
                f"of datatype extent {self.extent}"
            )
        return len(self.memory) // self.extent - displacement


def is_in_place(given: object) -> bool:
    first = given[0] if isinstance(given, (list, tuple)) and given else given
    return given is None or first is IN_PLACE


def buffer_of(given: object, is_written: bool = False) -> Buffer:
    form = _Form(given, is_written, (list, tuple))
    return form.part(*form.first_of(1))


def blocks_of(given: object, blocks: int, is_written: bool = False) -> list[Buffer]:
    """Equal parts, one for each rank. A count is that of one part."""
    form = _Form(given, is_written, (list, tuple))
    start, count = form.first_of(blocks)
    return [form.part(start + block * count, count) for block in range(blocks)]


def vector_of(given: object, blocks: int, is_written: bool = False) -> list[Buffer]:
    """The parts for a collective whose name ends in v."""
    form = _Form(given, is_written, (tuple,))
    counts, displacements = form.counts, form.displacements
    if counts is None:
        share, rest = divmod(form.values_from(0), blocks or 1)
        counts = [share + (block < rest) for block in range(blocks)]
    elif not _is_sequence(counts):
        counts = [counts] * blocks
    if displacements is None:
        displacements = [0, *itertools.accumulate(map(index_of, counts))][:-1]
    elif not _is_sequence(displacements):
        displacements = [block * index_of(displacements) for block in range(blocks)]
    return list(map(form.part, integers_of(displacements, blocks), integers_of(counts, blocks)))


def typed_vector_of(given: Any, blocks: int, is_written: bool = False) -> list[Buffer]:
    """The parts for `Alltoallw`. Each has its own datatype, and a displacement in bytes."""
    if not isinstance(given, (list, tuple)):
        raise TypeError(
            "each buffer argument must be a list or tuple of the form "
            f"[buffer, counts, displacements, datatypes], not {type(given).__name__}"
        )
    if not 2 <= len(given) <= 4:
        raise ValueError("message: expecting 2 to 4 items")
    exporter, *numbers, datatypes = given
    counts, displacements = numbers[0] if len(numbers) == 1 else numbers or (None, None)
    counts = integers_of([1] * blocks if counts is None else counts, blocks)
    origins = integers_of([0] * blocks if displacements is None else displacements, blocks)
    if len(datatypes) != blocks:
        raise ValueError(f"expecting {blocks} items, got {len(datatypes)}")
    memory = bytes_of(exporter, is_written)
    return [
        Buffer(exporter, memory, origin, count, _datatype_of(named) if count else BYTE, is_written)
        for origin, count, named in zip(origins, counts, datatypes)
    ]


def operands_of(sendbuf: object, recvbuf: object) -> tuple[Buffer, Buffer]:
    """The rank's contribution to a reduction, and the buffer for the result."""
    result = buffer_of(recvbuf, is_written=True)
    own = result if is_in_place(sendbuf) else buffer_of(sendbuf)
    check_same_datatype(own, result)
    if own.count != result.count:
        raise ValueError(f"mismatch in send count {own.count} and receive count {result.count}")
    return own, result


def check_same_datatype(own: Buffer, result: Buffer) -> None:
    if own._definition is result._definition:
        return
    sent, received = own.datatype, result.datatype
    if (code_of(sent), sent.size) != (code_of(received), received.size):
        raise ValueError("mismatch in send and receive MPI datatypes")


def _is_sequence(value: object) -> bool:
    return hasattr(value, "__len__") and getattr(value, "ndim", 1) > 0


def _inferred(exporter: object, exported: memoryview) -> Datatype:
    view = description_of(exporter, exported)
    datatype = BY_CODE.get(view.format.lstrip(_NATIVE_ORDER))
    if datatype is None or datatype.extent != view.itemsize:
        raise ValueError(
            f"no MPI datatype matches the buffer's element format {view.format!r}; convert the "
            "array to a numeric type in native byte order, or pass [buffer, datatype]"
        )
    return datatype


def _datatype_of(named: object) -> Datatype:
    if isinstance(named, Datatype):
        if not named:
            raise ValueError("the datatype in a buffer specification cannot be MPI.DATATYPE_NULL")
        return named
    if not isinstance(named, str):
        raise TypeError(
            "the datatype in a buffer specification must be an MPI datatype such as MPI.DOUBLE, "
            f"but got {named!r:.80}"
        )
    return BY_CODE[named]
