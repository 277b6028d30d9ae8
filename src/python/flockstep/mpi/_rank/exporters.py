"""The raw bytes of an object that exports the buffer protocol or DLPack."""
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


class BottomType(_Marker):
    pass


class InPlaceType(_Marker):
    pass


class BufferAutomaticType(_Marker):
    pass


IN_PLACE, BOTTOM = InPlaceType("IN_PLACE", 1), BottomType("BOTTOM", 0)
BUFFER_AUTOMATIC = BufferAutomaticType("BUFFER_AUTOMATIC", 2)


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
        raise MpiError(ERR_BUFFER, "IN_PLACE is not allowed for this argument")
    view: memoryview | None
    try:
        view = memoryview(exporter)
    except TypeError:
        view = None
    except ValueError:
        # NumPy has no buffer format for dates and durations, nor for a record with such a field.
        dtype = getattr(exporter, "dtype", None)
        if dtype is None or dtype.kind not in "mMV":
            raise
        plain = f"V{dtype.itemsize}" if dtype.kind == "V" else f"{dtype.byteorder}i8"
        view = memoryview(exporter.view(plain))
    if view is None:
        return _view_of_foreign(exporter)
    if view.format == "O":
        raise LayoutError(
            "an array of Python objects is not a buffer; use a lowercase method, such as send()"
        )
    return view


def description_of(exporter: object, view: memoryview) -> Any:
    """An object with the `format`, `itemsize`, `shape` and `c_contiguous` of the exporter."""
    if view.obj is exporter or isinstance(exporter, memoryview):
        return view
    return getattr(view.obj, "_dlpack_description", view)


def _view_of_foreign(exporter: object) -> memoryview:
    if hasattr(exporter, "__dlpack__") and hasattr(exporter, "__dlpack_device__"):
        from .dlpack import is_in_main_memory, view_of_tensor

        if is_in_main_memory(exporter):
            return view_of_tensor(exporter)
    elif not hasattr(exporter, "__cuda_array_interface__"):
        raise TypeError(f"message: expecting buffer or list/tuple, got {type(exporter).__name__}")
    raise Unsupported("GPU buffers", "copy the data to main memory first, as with tensor.cpu()")
