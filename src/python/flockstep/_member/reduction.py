"""Says when rank 0 may reduce the values of a large allreduce for all members."""
from __future__ import annotations

import array
import builtins
import dis
import hashlib
import sys
import types
from typing import Any

from .._inference.byte_code import codes_in

_CONSTANT_TYPES = (type(None), bool, int, float, str, bytes)
_EXACT_TYPES = (*_CONSTANT_TYPES, bytearray, array.array)
_STANDARD_MODULES = ("_operator", "array", "heapq", "itertools", "math", "numpy", "operator")
_STANDARD_BUILTINS = frozenset(
    "abs all any bool bytearray bytes dict divmod enumerate filter float int isinstance len list "
    "map max min pow range reversed round set sorted str sum tuple zip".split()
)
# NumPy's ways to random numbers and to files.
_REFUSED_NAMES = frozenset(
    "dump fromfile fromregex genfromtxt load loadtxt memmap open_memmap rand randn random save "
    "savetxt savez savez_compressed tofile".split()
)
_REFUSED_INSTRUCTIONS = ("STORE_GLOBAL", "DELETE_GLOBAL", "IMPORT_NAME", "LOAD_NAME")


class _UsesProgram(Exception):
    """The reducer may read or change something that differs between members."""


def reducer_digest(reducer: object) -> str | None:
    """Equal for reducers that give equal results. None if that cannot be told from the code."""
    # Without NumPy, a member gets arrays as another class. Its settings decide what raises.
    numpy = sys.modules.get("numpy")
    try:
        text = f"python {numpy and numpy.geterr()} {_describe(reducer)}"
    except (_UsesProgram, RecursionError, ValueError):
        return None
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


def _describe(value: Any) -> str:
    if type(value) in _CONSTANT_TYPES:
        return repr(value)
    if isinstance(value, types.FunctionType):
        return _describe_function(value)
    if isinstance(value, types.ModuleType) and value.__name__ in _STANDARD_MODULES:
        return value.__name__
    name = getattr(value, "__name__", "")
    if name in _STANDARD_BUILTINS and getattr(builtins, name) is value:
        return name
    for module in _STANDARD_MODULES:
        members = vars(sys.modules[module]) if module in sys.modules else {}
        if callable(value) and members.get(name) is value and name not in _REFUSED_NAMES:
            return f"{module}.{name}"
    raise _UsesProgram


def _describe_function(function: types.FunctionType) -> str:
    """Its code, and all that the code takes from outside."""
    codes = list(codes_in(function.__code__))
    if any(_REFUSED_NAMES.intersection(code.co_names) for code in codes):
        raise _UsesProgram
    outside = [cell.cell_contents for cell in function.__closure__ or ()]
    outside += [*(function.__defaults__ or ()), *(function.__kwdefaults__ or {}).values()]
    for instruction in (each for code in codes for each in dis.get_instructions(code)):
        kind, name = instruction.opname, instruction.argval
        sets_cell = kind in ("STORE_DEREF", "DELETE_DEREF") and name in codes[0].co_freevars
        if kind in _REFUSED_INSTRUCTIONS or sets_cell:
            raise _UsesProgram
        if kind == "LOAD_GLOBAL":
            outside.append(function.__globals__.get(name, getattr(builtins, name, _UsesProgram)))
    parts = [
        (code.co_code, code.co_names, [each for each in code.co_consts if each not in codes])
        for code in codes
    ]
    return repr((parts, [_describe(each) for each in outside]))
