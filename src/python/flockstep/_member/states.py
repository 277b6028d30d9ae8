"""Turns a state of `iterate` into a value that can be packed, and back.

A state that the packed form would change is pickled. Its arrays stay outside the pickle, so that
they are written from their own memory and read into it, like those of any other value.
"""
from __future__ import annotations

import array
import io
import pickle
import sys
from typing import Any

from .._flockstep_error import FlockstepError
from .pack import ELEMENTS, Parts, element_type_of

# The only key of a pickled state. Its value is a list of the pickle and the arrays.
_PICKLE_KEY = "flockstep-pickle-v1"
_SCALAR_TYPES = frozenset({type(None), bool, int, float, str, bytes})
# Shorter bytes cost less inside the pickle than their mark in the packed form.
_SEPARATE_BYTES_MIN = 1024


def _is_plain_array(value: Any) -> bool:
    kind = type(value)
    if kind is array.array:
        return element_type_of(value.typecode) is not None
    if kind is not getattr(sys.modules.get("numpy"), "ndarray", None):
        return kind is bytearray
    dtype = value.dtype
    is_plain = dtype.name in ELEMENTS and dtype.isnative and not (dtype.names or dtype.metadata)
    # pickle keeps Fortran order, and that of NumPy 2.4 keeps any order of three or more axes.
    return bool(is_plain and (value.flags.c_contiguous or value.ndim < 3 and not value.flags.fnc))


def _is_plain_numpy_scalar(value: Any) -> bool:
    """A state with a `float64` is pickled, because the digests of stored states depend on that."""
    is_numpy = isinstance(value, getattr(sys.modules.get("numpy"), "generic", ()))
    return is_numpy and type(value).__name__.rstrip("_") in ELEMENTS.keys() - {"float64"}


def _is_pickled(value: object) -> bool:
    return type(value) is dict and value.keys() == {_PICKLE_KEY}


def _is_plain(state: object) -> bool:
    """Whether the state has only the types of the packed form, and each mutable object once."""
    seen: set[int] = set()
    waiting: list[Any] = [state]
    while waiting:
        value = waiting.pop()
        kind = type(value)
        if kind in _SCALAR_TYPES:
            continue
        if kind is list or kind is tuple:
            waiting.extend(value)
        elif kind is dict and _SCALAR_TYPES.issuperset(map(type, value)):
            waiting.extend(value.values())
        elif _is_plain_numpy_scalar(value):
            continue
        elif not _is_plain_array(value):
            return False
        if kind is not tuple and id(value) in seen:
            return False
        seen.add(id(value))
    return not _is_pickled(state)


class _StatePickler(pickle.Pickler):
    def __init__(self, file: io.BytesIO) -> None:
        super().__init__(file, protocol=5)
        self.arrays: list[object] = []
        self._indexes: dict[int, int] = {}

    def persistent_id(self, value: Any) -> int | None:
        is_long = type(value) is bytes and len(value) >= _SEPARATE_BYTES_MIN
        if not (is_long or type(value) is pickle.PickleBuffer or _is_plain_array(value)):
            return None
        if id(value) not in self._indexes:
            self._indexes[id(value)] = len(self.arrays)
            self.arrays.append(value)
        return self._indexes[id(value)]


class _StateUnpickler(pickle.Unpickler):
    def __init__(self, content: bytes, *arrays: object) -> None:
        super().__init__(io.BytesIO(content))
        self._arrays = arrays

    def persistent_load(self, index: int) -> object:
        return self._arrays[index]


def parts_unless_refused(value: object, for_digest: bool = False) -> Parts | None:
    try:
        return Parts(value, for_digest=for_digest)
    except FlockstepError as error:
        if error.code != "E_USAGE":
            raise
        return None


def exact_parts(state: object) -> Parts | None:
    """None for a state that must be pickled."""
    return parts_unless_refused(state) if _is_plain(state) else None


def _can_pickle(value: object) -> bool:
    try:
        _StatePickler(io.BytesIO()).dump(value)
    except Exception:  # Pickling runs the user's code, which may raise anything.
        return False
    return True


def _unpicklable_place(value: Any) -> str:
    """The path to the innermost part that cannot be pickled."""
    place, seen = "state", set()
    while id(value) not in seen:
        seen.add(id(value))
        parts = {f".{name}": part for name, part in getattr(value, "__dict__", {}).items()}
        if isinstance(value, (dict, list, tuple)):
            items = value.items() if isinstance(value, dict) else enumerate(value)
            parts.update({f"[{key!r}]": part for key, part in items})
        for step, part in parts.items():
            if id(part) not in seen and not _can_pickle(part):
                place, value = place + step, part
                break
    return place


def encode_state(state: object) -> Parts:
    if (parts := exact_parts(state)) is not None:
        return parts
    file = io.BytesIO()
    pickler = _StatePickler(file)
    try:
        pickler.dump(state)
    except Exception as error:  # Pickling runs the user's code, which may raise anything.
        raise FlockstepError(
            "E_USAGE",
            f"{_unpicklable_place(state)} cannot be pickled ({type(error).__name__}: {error}). "
            "Remove it, or define its classes and functions at the top level of a module",
        ) from error
    return Parts({_PICKLE_KEY: [file.getvalue(), *pickler.arrays]})


def decode_state(value: Any) -> Any:
    """The error is not E_RECORD, because a state that counts as damaged is given up."""
    if not _is_pickled(value):
        return value
    try:
        return _StateUnpickler(*value[_PICKLE_KEY]).load()
    except Exception as error:
        raise FlockstepError(
            "E_USAGE",
            f"the state cannot be loaded ({type(error).__name__}: {error}). It is still stored; "
            "make its classes importable again, or pass a different `version` to restart "
            "from scratch",
        ) from error
