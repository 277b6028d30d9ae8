"""The raw bytes of an object that exports the buffer protocol."""
from __future__ import annotations

import pickle
from typing import Any

from .constants import ERR_BUFFER
from .errors import MpiError, Unsupported


class _Marker:
    def __init__(self, name: str, address: int) -> None:
        self._name, self._address = name, address

    def __index__(self) -> int:
        return self._address

    def __repr__(self) -> str:
        return f"MPI.{self._name}"


IN_PLACE, BOTTOM = _Marker("IN_PLACE", 1), _Marker("BOTTOM", 0)


class LayoutError(ValueError, BufferError):
    """In mpi4py, the class of this error depends on the object that exports the buffer."""


def bytes_of(exporter: Any, is_written: bool = False) -> memoryview:
    return flattened(exporter, view_of(exporter), is_written)


def flattened(exporter: Any, view: memoryview, is_written: bool) -> memoryview:
    if is_written and view.readonly:
        raise LayoutError("the buffer is read-only")
    if not view.contiguous:
        raise LayoutError("the buffer is not contiguous")
    # `cast` refuses empty arrays and Fortran's order. The other way is not for a view: Python may
    # crash when it collects one that is still exported.
    if view.nbytes == 0:
        return memoryview(bytearray())
    if view.c_contiguous:
        return view.cast("B")
    owner: Any = exporter if isinstance(exporter, memoryview) else view.obj
    return pickle.PickleBuffer(owner).raw()


def view_of(exporter: Any) -> memoryview:
    if exporter is None or exporter is BOTTOM:
        return memoryview(bytearray())
    if exporter is IN_PLACE:
        raise MpiError(ERR_BUFFER, "IN_PLACE is not allowed here")
    try:
        view = memoryview(exporter)
    except TypeError:
        if hasattr(exporter, "__cuda_array_interface__") or hasattr(exporter, "__dlpack__"):
            raise Unsupported("GPU and DLPack buffers", "pass a NumPy array") from None
        raise TypeError(
            f"message: expecting buffer or list/tuple, got {type(exporter).__name__}"
        ) from None
    except ValueError:
        # NumPy has no buffer format for dates and durations, nor for a record with such a field.
        dtype = getattr(exporter, "dtype", None)
        if dtype is None or dtype.kind not in "mMV":
            raise
        plain = f"V{dtype.itemsize}" if dtype.kind == "V" else f"{dtype.byteorder}i8"
        view = memoryview(exporter.view(plain))
    if view.format == "O":
        raise LayoutError("an array of Python objects is not a buffer; use the lowercase methods")
    return view
