"""A fingerprint that is the same with and without cloudpickle, and ignores docstrings."""
from __future__ import annotations

import contextlib
import copyreg
import functools
import logging
import sys
import types
from typing import Any

from .._pickling import CachedFunction, module_of
from .._user_code import is_library, is_own_module
from .byte_code import without_docstring
from .fingerprint import captured
from .value_parts import PartFingerprint

_VIEW_TYPES: tuple[type, ...] = (type({}.keys()), type({}.values()), type({}.items()))


def is_users(definition: Any) -> bool:
    """Whether the user has written the function or class."""
    if isinstance(definition, types.FunctionType):
        path = definition.__code__.co_filename
        # A name such as <string> is that of typed code, or of code that a library has generated.
        return is_own_module(definition.__module__) if path[:1] == "<" else not is_library(path)
    return isinstance(definition, type) and is_own_module(definition.__module__)


def contents_of(cell: Any) -> object:
    with contextlib.suppress(ValueError):  # The variable has no value yet.
        return cell.cell_contents
    return None


class PortableFingerprint(PartFingerprint):
    """The user's functions and classes count by their names, and are collected in `definitions`."""

    def __init__(self, value: object, arrays: dict[int, Any] | None = None) -> None:
        """Fingerprints that share `arrays` read each NumPy array once."""
        self._arrays = {} if arrays is None else arrays
        super().__init__(value)

    def version(self) -> bytes:
        return b""

    def _name(self, value: Any) -> tuple[object, ...]:
        name = (value.__module__, value.__qualname__)
        if is_users(value):
            self.definitions[id(value)] = value
            return name
        if isinstance(value, type):
            return name
        # A library's decorator leads to a function of the user.
        if type(value) is CachedFunction or hasattr(value, "__wrapped__"):
            return (*name, value.__wrapped__)
        return name if module_of(value) else (*name, captured(value))

    def _parts(self, value: Any) -> tuple[object, ...]:
        kind = type(value)
        # These belong to their process, like a `Master`.
        if issubclass(kind, logging.Logger) or kind.__module__.partition(".")[0] == "flockstep":
            return (kind.__name__,)
        if isinstance(value, types.CodeType):
            return without_docstring(value)
        if isinstance(value, types.CellType):
            return (contents_of(value),)
        if kind is property:
            return value.fget, value.fset, value.fdel
        if kind in (classmethod, staticmethod):
            return (value.__func__,)
        if kind is functools.partial:
            return value.func, value.args, value.keywords
        if isinstance(value, types.MappingProxyType):
            return (dict(value),)
        if kind in _VIEW_TYPES:
            return tuple(value)
        if kind is memoryview:
            return (value.tobytes(),)
        if kind is not getattr(sys.modules.get("numpy"), "ndarray", None):
            return super()._parts(value)
        if id(value) not in self._arrays:
            # Holds the array too, because the id of a freed object is used again.
            self._arrays[id(value)] = super()._parts(value), value
        return tuple(self._arrays[id(value)][0])

    def _reducers(self) -> Any:
        return copyreg.dispatch_table
