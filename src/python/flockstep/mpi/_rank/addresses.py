"""Addresses, and the memory that a message reaches outside of the object that names its start."""
from __future__ import annotations

import bisect
import contextlib
import ctypes
from collections.abc import Iterable, Iterator
from typing import Any

from .exporters import bytes_of
from .layouts import Layout

# Room for a `Py_buffer` of Python's C interface, whose first field is the address.
_Export = ctypes.c_size_t * 11
_get_buffer = ctypes.PYFUNCTYPE(ctypes.c_int, ctypes.py_object, ctypes.c_void_p, ctypes.c_int)(
    ("PyObject_GetBuffer", ctypes.pythonapi)
)
_release_buffer = ctypes.PYFUNCTYPE(None, ctypes.c_void_p)(("PyBuffer_Release", ctypes.pythonapi))

# The start and the end of each allocation in which the program has asked for an address.
_addressed: dict[int, int] = {}


def Get_address(location: object) -> int:
    if not bytes_of(location):
        return int(getattr(location, "address", 0))
    whole = _allocation_of(location)
    start = address_of(whole)
    _addressed[start] = start + len(whole)
    return address_of(bytes_of(location))


def Aint_add(base: int, disp: int) -> int:
    return base + disp


def Aint_diff(addr1: int, addr2: int) -> int:
    return addr1 - addr2


def address_of(memory: memoryview) -> int:
    export = _Export()
    _get_buffer(memory, export, 0)
    address = int(export[0])
    _release_buffer(export)
    return address


def memory_at(address: int, size: int) -> memoryview:
    return bytes_of((ctypes.c_char * size).from_address(address))


def locate(exporter: object, origin: int, layout: Layout) -> tuple[memoryview, int] | None:
    """Memory that holds all of a layout which starts at `origin` of an object, and its new origin.

    For MPI, a buffer is only an address. So a program names a column by a slice of its first row,
    and builds a struct from the addresses of separate arrays. None for any other memory.
    """
    if not bytes_of(exporter):
        origin += Get_address(exporter)
    else:
        origin += address_of(bytes_of(exporter))
        whole = _allocation_of(exporter)
        start = origin - address_of(whole)
        if start + layout.true_lb >= 0 and start + layout.true_ub <= len(whole):
            return whole, start
    bounds = (block.bounds() for block in layout.blocks)
    is_unbounded = any(getattr(each, "_is_unbounded", False) for each in _owners_of(exporter))
    if not (is_unbounded or _are_addressed((origin + low, origin + high) for low, high in bounds)):
        return None
    return memory_at(origin + layout.true_lb, layout.true_ub - layout.true_lb), -layout.true_lb


def _are_addressed(ranges: Iterable[tuple[int, int]]) -> bool:
    """A range may start within an allocation, and span several that happen to be adjacent."""
    others = [(low, high) for low, high in ranges if _addressed.get(low, 0) < high]
    if not others:
        return True
    starts, ends = [0], [0]
    for start, end in sorted(_addressed.items()):
        if start <= ends[-1]:
            ends[-1] = max(ends[-1], end)
        else:
            starts.append(start)
            ends.append(end)
    return all(low > 0 and high <= ends[bisect.bisect(starts, low) - 1] for low, high in others)


def _allocation_of(exporter: Any) -> memoryview:
    """All of the array of which this object is a view."""
    whole = bytes_of(exporter)
    for owner in _owners_of(exporter):
        # A view in between may have gaps, be no buffer, or be a tensor that refuses its export.
        with contextlib.suppress(BufferError, RuntimeError, TypeError, ValueError):
            whole = bytes_of(owner)
    return whole


def _owners_of(exporter: Any) -> Iterator[Any]:
    """The object, the one of which it is a view, and so on."""
    while exporter is not None:
        yield exporter
        # PyTorch names the parent of a view `_base`.
        parent = "_base" if hasattr(exporter, "__dlpack__") else "obj"
        exporter = getattr(exporter, "base", getattr(exporter, parent, None))
