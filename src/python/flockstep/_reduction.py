"""Says when rank 0 may reduce the values of a large allreduce for all members."""
from __future__ import annotations

import array
import hashlib
import sys
import types
from typing import Any

_EXACT_TYPES = (type(None), bool, int, float, str, bytes, bytearray, array.array)


def reducer_digest(reducer: object) -> str:
    """Differs between members whose reducers have other code, or that get arrays as other classes."""
    code = getattr(reducer, "__code__", None)
    name = _describe(code) if isinstance(code, types.CodeType) else repr(reducer)
    text = f"python {'numpy' in sys.modules} {name}"
    return hashlib.sha256(text.encode(errors="backslashreplace")).hexdigest()


def arrives_unchanged(value: Any) -> bool:
    """Whether a value that can be packed keeps its classes, and the order of its arrays."""
    kind = type(value)
    if kind in (list, tuple):
        return all(map(arrives_unchanged, value))
    if kind is dict:
        has_plain_keys = all(type(key) in _EXACT_TYPES for key in value)
        return has_plain_keys and all(map(arrives_unchanged, value.values()))
    numpy = sys.modules.get("numpy")
    if numpy is not None and kind is numpy.ndarray:
        return bool(value.dtype.isnative and value.flags.c_contiguous)
    if numpy is not None and isinstance(value, numpy.generic):
        return not isinstance(value, (float, str, bytes))
    return kind in _EXACT_TYPES


def _describe(code: types.CodeType) -> str:
    constants = [
        _describe(each) if isinstance(each, types.CodeType) else each for each in code.co_consts
    ]
    return repr((code.co_name, code.co_code, code.co_names, constants))
