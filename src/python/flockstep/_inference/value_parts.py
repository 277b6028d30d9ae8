"""Splits small dictionaries and plain objects into parts, and digests one part."""
from __future__ import annotations

import contextlib
import enum
import hashlib
import io
import os
import sys
import types
from typing import Any, Mapping

from .._pickling import DEFINITIONS, CachedFunction, module_of, replaces_same_name
from .._user_code import is_own_module
from .fingerprint import Fingerprint, captured, combine, is_copied, mentioned_in

KEYS_MAX = 200
PARTS_MAX = 500
# Code that mentions one of these can reach a variable without naming it.
INDIRECT = frozenset({"getattr", "vars", "globals", "eval", "exec", "__dict__", "__subclasses__"})


class PartFingerprint(Fingerprint):
    """Digests a module's functions without its globals, which have paths of their own."""

    def __init__(self, value: object) -> None:
        super().__init__()
        self.value = value
        self.weight = 0
        self.is_reused = False
        self.digest: bytes | None = None
        # Pickling runs the user's code, which may raise anything.
        with contextlib.suppress(Exception):
            self.digest = combine("part", [self.of(value), self.version()])
        self._known.clear()

    def of(self, value: Any) -> bytes:
        self.weight += 1 + (len(value) // 1000 if type(value) in (bytes, bytearray, str) else 0)
        return super().of(value)

    def _parts(self, value: Any) -> tuple[object, ...]:
        numpy = sys.modules.get("numpy")
        if isinstance(value, io.IOBase):
            raise TypeError("an open file cannot be compared across processes")
        if value is os.environ:
            return "os", "environ"
        if numpy and isinstance(value, numpy.memmap) and value.filename:
            return value.filename, value.offset, value.shape, value.dtype
        if numpy and type(value) is numpy.ndarray and value.dtype.kind in "biufc":
            # Unlike pickling, this makes no copy of a contiguous array.
            self.weight += value.nbytes // 1000
            return value.shape, value.dtype, hashlib.sha256(value.ravel()).digest()
        return super()._parts(value)

    def _name(self, value: Any) -> tuple[object, ...]:
        if isinstance(value, enum.EnumMeta):
            for part in vars(value).values():
                if isinstance(part, (types.FunctionType, property, classmethod, staticmethod)):
                    self.of(part)
        if type(value) is CachedFunction:
            self.of(value.__wrapped__)
        if not isinstance(value, types.FunctionType):
            return super()._name(value)
        if replaces_same_name(value):
            return "replacement", self._body(value)
        module = value.__globals__.get("__name__")
        if module not in sys.modules or is_copied(module):
            return super()._name(value)
        if is_own_module(module):
            self.modules.add(module)
            self.names |= mentioned_in(value.__code__)
        if module_of(value) is None:
            return module, value.__code__, captured(value)
        self.of(getattr(value, "__wrapped__", None))
        return super()._name(value)


def is_at_home(path: tuple[Any, ...], value: Any) -> bool:
    """Whether the value is a function or class where its module's source defines it."""
    if not isinstance(value, DEFINITIONS) or replaces_same_name(value):
        return False
    return path == (value.__module__, *value.__qualname__.split("."))


def parts_of(path: tuple[Any, ...], value: Any) -> Mapping[Any, object] | None:
    """None for a value that is compared and assigned as a whole."""
    kind = type(value)
    if kind is dict:
        is_small = len(value) <= KEYS_MAX and all(type(key) in (str, int) for key in value)
        return dict(value) if is_small else None
    if issubclass(kind, DEFINITIONS):
        if kind is CachedFunction or kind is enum.EnumMeta or not is_at_home(path, value):
            return None
        parts = {
            name: part for name, part in vars(value).items()
            if not name.startswith(("__", "_abc_")) or isinstance(part, types.FunctionType)
        }
        for name in ("__defaults__", "__kwdefaults__"):
            if getattr(value, name, None):
                parts[name] = getattr(value, name)
        return parts
    is_plain = kind.__name__ in ("Namespace", "SimpleNamespace") or all(
        is_own_module(base.__module__) and "__slots__" not in vars(base)
        for base in kind.__mro__[:-1]
    )
    return dict(vars(value)) if is_plain and hasattr(value, "__dict__") else None
