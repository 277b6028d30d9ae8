"""Finds the variables of the user's modules that a function can reach, and digests their parts.

A *place* is a module's name, a variable's name, and the keys or attributes that lead to a part of
it. Small dictionaries and plain objects are split into parts, so that one part can be assigned in
a worker while the others, such as a lock or the worker's own device, stay.
"""
from __future__ import annotations

import contextlib
import enum
import hashlib
import importlib
import io
import os
import sys
import types
from collections.abc import Iterable, Mapping
from typing import Any, NamedTuple

from .._pickling import DEFINITIONS, CachedFunction, has_identity, module_of, replaces_namesake
from .._user_code import is_own_module, variables_of
from .fingerprint import Fingerprint, captured, combine, is_copied, mentioned_in

Place = tuple[Any, ...]

KEYS_MAX = 200
PARTS_MAX = 500
# The weight of a value is the number of its objects and kilobytes.
LARGE_WEIGHT = 16_000
# Code that mentions one of these can reach a variable without naming it.
INDIRECT = frozenset({"getattr", "vars", "globals", "eval", "exec", "__dict__", "__subclasses__"})
UNSET = object()


class State(NamedTuple):
    # None if the value cannot be pickled.
    digest: bytes | None
    keys: tuple[object, ...] = ()
    # An earlier place of the same object.
    original: Place | None = None


class PartFingerprint(Fingerprint):
    """Digests a module's functions without its globals, which have places of their own."""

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
            raise TypeError("an open file belongs to its process")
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
        if replaces_namesake(value):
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


def is_at_home(place: Place, value: Any) -> bool:
    """Whether the value is a function or class where its module's source defines it."""
    if not isinstance(value, DEFINITIONS) or replaces_namesake(value):
        return False
    return place == (value.__module__, *value.__qualname__.split("."))


def parts_of(place: Place, value: Any) -> Mapping[Any, object] | None:
    """None for a value that is compared and assigned as a whole."""
    kind = type(value)
    if kind is dict:
        is_small = len(value) <= KEYS_MAX and all(type(key) in (str, int) for key in value)
        return dict(value) if is_small else None
    if issubclass(kind, DEFINITIONS):
        if kind is CachedFunction or kind is enum.EnumMeta or not is_at_home(place, value):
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


class ModuleVariables:
    def __init__(self, large: dict[Place, PartFingerprint]) -> None:
        """`large` keeps the digests of large values, which are not read again while it has them."""
        self._large = large
        self.values: dict[Place, Any] = {}
        self.states: dict[Place, State] = {}
        self.places: dict[int, Place] = {}
        self.definitions: list[Any] = []
        self.names: set[str] = set()
        self.modules: set[str] = set()

    @property
    def variables(self) -> tuple[Place, ...]:
        return tuple(place for place in self.values if len(place) == 2)

    def states_within(self, place: Place) -> list[State]:
        state = self.states[place]
        if state.original is not None:
            return [state, self.states[state.original]]
        return [state, *(it for key in state.keys for it in self.states_within((*place, key)))]

    def reach(self, modules: Iterable[str], names: Iterable[str]) -> None:
        """Adds the variables with these names, and those that their code mentions."""
        self.names.update(names)
        scopes = {module: variables_of(sys.modules.get(module)) for module in sorted(modules)}
        while True:
            # A module that only the calls import may use any variable.
            takes_all = not all(scopes.values()) or not INDIRECT.isdisjoint(self.names)
            found = [
                ((module, name), value)
                for module, scope in scopes.items()
                for name, value in list(scope.items())
                if (takes_all or name in self.names) and not name.startswith("__")
                if (module, name) not in self.values and not is_submodule(module, name, value)
            ]
            if not found:
                return
            for place, value in found:
                self.add(place, value)

    def add(self, variable: Place, whole: object) -> None:
        waiting: list[tuple[Place, Any]] = [(variable, whole)]
        for place, value in waiting:
            self.values[place] = value
            if has_identity(value) and self.places.setdefault(id(value), place) != place:
                self.states[place] = State(b"alias", original=self.places[id(value)])
            elif len(waiting) > PARTS_MAX or (parts := parts_of(place, value)) is None:
                self.states[place] = State(self._digest(place, value))
            else:
                head = value if isinstance(value, DEFINITIONS) else type(value)
                digest = self._digest(place, (head, getattr(head, "__bases__", None)))
                self.states[place] = State(digest, tuple(parts))
                waiting.extend(((*place, key), part) for key, part in parts.items())

    def _digest(self, place: Place, value: object) -> bytes | None:
        part = self._large.get(place)
        if part is None or part.value is not value:
            part = PartFingerprint(value)
            if part.weight > LARGE_WEIGHT:
                self._large[place] = part
        else:
            part.is_reused = True
        self.definitions += part.definitions.values()
        self.names |= part.names
        self.modules |= part.modules
        return part.digest


def is_submodule(module: str, name: str, value: object) -> bool:
    return sys.modules.get(f"{module}.{name}", UNSET) is value


def label_of(place: Place) -> str:
    return ".".join(map(str, place))


def value_at(place: Place) -> Any:
    value: Any = importlib.import_module(place[0])
    for key in place[1:]:
        value = value[key] if type(value) is dict else getattr(value, key)
    return value


def exchange(owner: Any, key: Any, value: object) -> object:
    """Sets a part, or removes it if the value is UNSET. Returns what was there."""
    parts = owner if type(owner) is dict or owner is os.environ else vars(owner)
    is_function = isinstance(owner, types.FunctionType)
    before = getattr(owner, key, UNSET) if is_function else parts.get(key, UNSET)
    if isinstance(owner, DEFINITIONS):
        if value is UNSET:
            delattr(owner, key)
        else:
            setattr(owner, key, value)
    elif value is UNSET:
        parts.pop(key, None)
    else:
        parts[key] = value
    return before
