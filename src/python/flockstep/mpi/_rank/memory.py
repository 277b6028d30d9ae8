"""`MPI.buffer`: the bytes of another object, with their address."""
from __future__ import annotations

import ctypes
from ctypes import c_char_p, c_int, c_ssize_t, c_uint, c_void_p, py_object
from typing import Any

from .addresses import address_of, memory_at
from .exporters import bytes_of
from .integers import integer_of

# From Python's stable C interface.
_SLOT_GET_BUFFER = 1
_FLAG_BASE_TYPE = 1 << 10


class _Slot(ctypes.Structure):
    _fields_ = [("slot", c_int), ("function", c_void_p)]


class _TypeSpec(ctypes.Structure):
    _fields_ = [
        ("name", c_char_p), ("basicsize", c_int), ("itemsize", c_int), ("flags", c_uint),
        ("slots", ctypes.POINTER(_Slot)),
    ]


def _exporting_class() -> Any:
    """A base class whose instances export what their `tomemory` returns.

    Before Python 3.12, a class can get the buffer protocol only through the C interface.
    """
    fill_info = ctypes.PYFUNCTYPE(c_int, c_void_p, py_object, c_void_p, c_ssize_t, c_int, c_int)(
        ("PyBuffer_FillInfo", ctypes.pythonapi)
    )

    def export(exporter: Any, view: int, flags: int) -> int:
        try:
            memory = exporter.tomemory()
            return int(fill_info(view, memory, memory.address, len(memory), memory.readonly, flags))
        except BaseException:
            # An exception cannot pass through ctypes, and would leave the result undefined.
            return -1

    callback = ctypes.PYFUNCTYPE(c_int, py_object, c_void_p, c_int)(export)
    slots = (_Slot * 2)(_Slot(_SLOT_GET_BUFFER, ctypes.cast(callback, c_void_p)))
    spec = _TypeSpec(b"mpi4py.MPI.Exporter", 0, 0, _FLAG_BASE_TYPE, slots)
    from_spec = ctypes.PYFUNCTYPE(py_object, c_void_p)(("PyType_FromSpec", ctypes.pythonapi))
    exporting = from_spec(ctypes.byref(spec))
    exporting._kept_alive = callback, spec
    return exporting


Exporter: Any = _exporting_class()


class buffer(Exporter):  # type: ignore[misc]
    """It also has the methods and properties of a memoryview of bytes."""

    # With `fromaddress`, the program vouches for the memory that its datatypes reach.
    _is_unbounded = False

    def __init__(self, *buf: object) -> None:
        (self.obj,) = buf or (None,)
        if buf and self.obj is None:
            raise TypeError("expecting a buffer, got None")
        # An array that was made from this buffer needs the memory even after `release`.
        self._view = self._kept_alive = bytes_of(self.obj)
        self.address = address_of(self._view) if buf else 0

    @staticmethod
    def allocate(nbytes: int, clear: bool = False) -> buffer:
        return buffer(bytearray(integer_of(nbytes)))

    @staticmethod
    def frombuffer(obj: object, readonly: bool = False) -> buffer:
        return buffer(obj).toreadonly() if readonly else buffer(obj)

    @staticmethod
    def fromaddress(address: int, nbytes: int, readonly: bool = False) -> buffer:
        address, nbytes = integer_of(address), integer_of(nbytes)
        if nbytes < 0 or (nbytes > 0 and address == 0):
            raise ValueError(
                f"a buffer cannot have a negative size ({nbytes} bytes)" if nbytes < 0
                else f"a non-empty buffer ({nbytes} bytes) cannot start at address 0"
            )
        made = buffer.frombuffer(memory_at(address, nbytes), readonly)
        made.obj, made.address, made._is_unbounded = None, address, address != 0
        return made

    def tomemory(self) -> buffer:
        return self

    def toreadonly(self) -> buffer:
        made = buffer(self._view.toreadonly())
        made.obj, made.address, made._view = self.obj, self.address, made._view.toreadonly()
        made._is_unbounded = self._is_unbounded
        return made

    def release(self) -> None:
        self.obj, self.address, self._view, self._is_unbounded = None, 0, bytes_of(None), False

    def __getattr__(self, name: str) -> Any:
        if name.startswith("_"):
            raise AttributeError(name)
        return getattr(self._view, name)

    def __len__(self) -> int:
        return len(self._view)

    def __eq__(self, other: object) -> bool:
        return self._view == other

    def __getitem__(self, item: Any) -> Any:
        part: Any = self._view[item]
        if isinstance(part, memoryview) and part.contiguous:
            part = buffer(part)
            part._is_unbounded = self._is_unbounded and len(part) > 0
        return part

    def __setitem__(self, item: Any, value: Any) -> None:
        """A number fills a whole slice."""
        if isinstance(item, slice):
            is_number = isinstance(value, int)
            value = bytes([value]) * len(self._view[item]) if is_number else bytes_of(value)
        self._view[item] = value


# The name in mpi4py 3.
memory = buffer


def Alloc_mem(size: int, info: object = None) -> buffer:
    return buffer.allocate(size)


def Free_mem(mem: buffer) -> None:
    mem.release()
