"""Converts between NumPy's dtypes and MPI's datatypes."""
from __future__ import annotations

import contextlib
import importlib
from typing import Any

__all__ = ["from_numpy_dtype", "to_numpy_dtype"]

MPI: Any = importlib.import_module("mpi4py.MPI")

# NumPy's code for the value of each datatype that pairs a value with an `int`.
_PAIRS = {
    "SHORT_INT": "h",
    "INT_INT": "i",
    "LONG_INT": "l",
    "FLOAT_INT": "f",
    "DOUBLE_INT": "d",
    "LONG_DOUBLE_INT": "g",
}


def from_numpy_dtype(dtype: Any) -> Any:
    """Returns a new datatype, which the caller commits and frees."""
    dtype = _dtype(dtype)
    if dtype.hasobject:
        raise ValueError(f"the dtype '{dtype}' holds Python objects, so it has no MPI datatype")
    if not dtype.isnative:
        raise ValueError(
            f"the dtype '{dtype}' has no MPI datatype, because its byte order is not native; "
            "convert the array with astype(dtype.newbyteorder('='))"
        )
    if dtype.names is not None:
        fields = [dtype.fields[name] for name in dtype.names]
        types = [from_numpy_dtype(field[0]) for field in fields]
        struct = MPI.Datatype.Create_struct([1] * len(types), [field[1] for field in fields], types)
        return struct.Create_resized(0, dtype.itemsize)
    if dtype.ndim == 1:
        return from_numpy_dtype(dtype.base).Create_contiguous(dtype.shape[0])
    if dtype.ndim > 1:
        starts = [0] * dtype.ndim
        return from_numpy_dtype(dtype.base).Create_subarray(dtype.shape, dtype.shape, starts)
    if dtype.kind == "V":
        raise ValueError(f"the dtype {dtype} has no MPI datatype")
    by_kind = {"S": MPI.CHAR, "U": MPI.WCHAR, "M": MPI.INT64_T, "m": MPI.INT64_T}
    element = by_kind.get(dtype.kind) or MPI.Datatype.fromcode(dtype.char)
    count = dtype.itemsize // element.extent
    return element.Create_contiguous(count) if count > 1 else element.Dup()


def to_numpy_dtype(datatype: Any) -> Any:
    if datatype == MPI.DATATYPE_NULL:
        raise ValueError("DATATYPE_NULL has no dtype")
    # A dtype begins at offset 0, so data beyond the extent makes it larger than that.
    itemsize = datatype.extent if datatype.true_ub <= datatype.extent else datatype.ub
    dtype = _converted(datatype, itemsize)
    if dtype.itemsize != itemsize:
        raise ValueError(
            f"this datatype has no NumPy dtype, because its extent ({itemsize} bytes) differs from "
            f"the size of its contents ({dtype}, {dtype.itemsize} bytes)"
        )
    return dtype


def _converted(datatype: Any, itemsize: int) -> Any:
    """Only a record can be padded to `itemsize`."""
    if datatype.is_predefined:
        for name, code in _PAIRS.items():
            if datatype == getattr(MPI, name, None):
                return _dtype(f"{code},i", align=True)
        return _dtype(datatype.typestr)
    base, combiner, given = datatype.decode()
    if combiner == "STRUCT":
        blocks = zip(map(to_numpy_dtype, given["datatypes"]), given["blocklengths"])
        formats = [dtype if length == 1 else (dtype, (length,)) for dtype, length in blocks]
        return _record(formats, given["displacements"], itemsize)
    if combiner == "DUP" or (combiner == "RESIZED" and given["lb"] == 0):
        return _converted(base, itemsize)
    element = to_numpy_dtype(base)
    if combiner == "CONTIGUOUS":
        return _dtype((element, (given["count"],)))
    if combiner == "SUBARRAY" and list(given["sizes"]) == list(given["subsizes"]):
        shape = tuple(given["sizes"])
        return _dtype((element, shape if given["order"] == MPI.ORDER_C else shape[::-1]))
    if "VECTOR" in combiner:
        starts = [index * given["stride"] for index in range(given["count"])]
    elif "INDEXED" in combiner:
        starts = given["displacements"]
    else:
        raise ValueError(f"cannot convert this {combiner} datatype to a NumPy dtype")
    unit = 1 if combiner.startswith("H") else base.extent
    lengths = given.get("blocklengths") or [given["blocklength"] for _ in starts]
    formats = [(element, (length,)) for length in lengths]
    return _record(formats, [start * unit for start in starts], itemsize)


def _record(formats: list[Any], offsets: list[int], itemsize: int) -> Any:
    names = [f"f{index}" for index in range(len(formats))]
    layout = {"names": names, "formats": formats, "offsets": list(offsets), "itemsize": itemsize}
    # NumPy refuses this flag unless the fields are aligned as in C.
    with contextlib.suppress(ValueError):
        return _dtype(layout, align=True)
    return _dtype(layout)


def _dtype(description: Any, align: bool = False) -> Any:
    """As in mpi4py, this module can be imported without NumPy."""
    return importlib.import_module("numpy").dtype(description, align=align)
