"""The memory of a DLPack tensor, such as one of PyTorch. The structures are those of dlpack.h."""
from __future__ import annotations

import ctypes
import math
from collections.abc import Sequence
from ctypes import (
    POINTER, c_char_p, c_int, c_int32, c_int64, c_uint8, c_uint16, c_uint32, c_uint64, c_void_p,
    py_object,
)
from typing import Any, NamedTuple

# kDLCPU, and the pinned main memory of kDLCUDAHost and kDLROCMHost.
_HOST_DEVICES = (1, 3, 11)
_MAJOR_VERSION = 1
_FLAG_READ_ONLY = 1
_COMPLEX_FORMATS = {8: "Zf", 16: "Zd", 32: "Zg"}
# The format in the buffer protocol, by the type code and lanes, and then by the size in bytes.
_FORMATS = {
    (0, 1): {8: "q", ctypes.sizeof(ctypes.c_long): "l", 4: "i", 2: "h", 1: "b"},
    (1, 1): {8: "Q", ctypes.sizeof(ctypes.c_ulong): "L", 4: "I", 2: "H", 1: "B"},
    (2, 1): {2: "e", 4: "f", 8: "d", 16: "g"},
    (2, 2): _COMPLEX_FORMATS,
    (5, 1): _COMPLEX_FORMATS,
    (6, 1): {1: "?"},
}

_is_capsule = ctypes.PYFUNCTYPE(c_int, py_object, c_char_p)(("PyCapsule_IsValid", ctypes.pythonapi))
_pointer_in = ctypes.PYFUNCTYPE(c_void_p, py_object, c_char_p)(
    ("PyCapsule_GetPointer", ctypes.pythonapi)
)


class _Tensor(ctypes.Structure):
    _fields_ = [
        ("data", c_void_p), ("device_type", c_int32), ("device_id", c_int32), ("ndim", c_int32),
        ("code", c_uint8), ("bits", c_uint8), ("lanes", c_uint16), ("shape", POINTER(c_int64)),
        ("strides", POINTER(c_int64)), ("byte_offset", c_uint64),
    ]


class _VersionedTensor(ctypes.Structure):
    _fields_ = [
        ("major", c_uint32), ("minor", c_uint32), ("manager_ctx", c_void_p), ("deleter", c_void_p),
        ("flags", c_uint64), ("tensor", _Tensor),
    ]


class _Description(NamedTuple):
    """The attributes that a memoryview of the tensor would have."""

    format: str
    itemsize: int
    shape: Sequence[int]
    c_contiguous: bool
    # Whether the format stands for the bytes of a type that MPI lacks.
    is_opaque: bool = False


def is_in_main_memory(exporter: Any) -> bool:
    return exporter.__dlpack_device__()[0] in _HOST_DEVICES


def view_of_tensor(exporter: Any) -> memoryview:
    """A view of the tensor's own bytes, whose `obj` has the attribute `_dlpack_description`."""
    try:
        capsule = exporter.__dlpack__(max_version=(_MAJOR_VERSION, 0), copy=False)
    except TypeError:
        # DLPack 0.x has neither argument.
        capsule = exporter.__dlpack__()
    tensor, is_read_only = _tensor_in(capsule)
    description = _describe(tensor)
    size = math.prod(description.shape) * description.itemsize
    if size > 0 and tensor.data is None:
        raise BufferError("the DLPack tensor has a null data pointer")
    array = c_uint8 * size
    memory: Any = array.from_address(tensor.data + tensor.byte_offset) if size else array()
    # The capsule stays unconsumed, so its destructor releases the tensor after the last view.
    memory._owners, memory._dlpack_description = (exporter, capsule), description
    return memoryview(memory).toreadonly() if is_read_only else memoryview(memory)


def _tensor_in(capsule: object) -> tuple[_Tensor, bool]:
    """Also returns whether the tensor is read-only."""
    if _is_capsule(capsule, b"dltensor"):
        return _Tensor.from_address(_pointer_in(capsule, b"dltensor")), False
    if not _is_capsule(capsule, b"dltensor_versioned"):
        raise BufferError("__dlpack__ did not return a DLPack capsule")
    managed = _VersionedTensor.from_address(_pointer_in(capsule, b"dltensor_versioned"))
    if managed.major != _MAJOR_VERSION:
        raise BufferError(f"DLPack version {managed.major} is not supported")
    return managed.tensor, bool(managed.flags & _FLAG_READ_ONLY)


def _describe(tensor: _Tensor) -> _Description:
    shape = tensor.shape[:tensor.ndim] if tensor.shape else []
    if len(shape) != tensor.ndim or any(length < 0 for length in shape):
        raise BufferError("the DLPack tensor has an invalid shape")
    # Without strides, the tensor is in C order.
    axes = list(zip(shape, tensor.strides[:tensor.ndim])) if tensor.strides else []
    is_c_order = 0 in shape or _is_dense(axes[::-1])
    if not (is_c_order or _is_dense(axes)):
        raise BufferError("the tensor is not contiguous")
    itemsize = (tensor.bits * tensor.lanes + 7) // 8
    known = _FORMATS.get((tensor.code, tensor.lanes), {}).get(itemsize)
    if known is None:
        # As in mpi4py, a type without an MPI equivalent, such as bfloat16, travels as bytes.
        return _Description("B", 1, [math.prod(shape) * itemsize], True, is_opaque=True)
    return _Description(known, itemsize, shape, is_c_order)


def _is_dense(axes: Sequence[tuple[int, int]]) -> bool:
    """`axes` are the lengths and strides, from the fastest axis to the slowest."""
    expected = 1
    for length, stride in axes:
        if length > 1 and stride != expected:
            return False
        expected *= length
    return True
