"""Finds the variables of the user's modules that a function can reach, and digests their parts.

A *path* is a module's name, a variable's name, and the keys or attributes that lead to a part of
it. Small dictionaries and plain objects are split into parts, so that one part can be assigned in
a worker while the others, such as a lock or the worker's own device, stay.
"""
from __future__ import annotations

import importlib
import os
import sys
import types
from collections.abc import Iterable
from typing import Any, NamedTuple

from .._pickling import DEFINITIONS, has_identity
from .._user_code import variables_of
from .value_parts import INDIRECT, PARTS_MAX, PartFingerprint, parts_of

KeyPath = tuple[Any, ...]

# The weight of a value is the number of its objects and kilobytes.
LARGE_WEIGHT = 16_000
UNSET = object()


class State(NamedTuple):
    # None if the value cannot be pickled.
    digest: bytes | None
    keys: tuple[object, ...] = ()
    # An earlier path of the same object.
    original: KeyPath | None = None


class ModuleVariables:
    def __init__(self, large: dict[KeyPath, PartFingerprint]) -> None:
        """`large` keeps the digests of large values, which are not read again while it has them."""
        self._large = large
        self.values: dict[KeyPath, Any] = {}
        self.states: dict[KeyPath, State] = {}
        self.paths: dict[int, KeyPath] = {}
        self.definitions: list[Any] = []
        self.names: set[str] = set()
        self.modules: set[str] = set()

    @property
    def variables(self) -> tuple[KeyPath, ...]:
        return tuple(path for path in self.values if len(path) == 2)

    def states_within(self, path: KeyPath) -> list[State]:
        state = self.states[path]
        if state.original is not None:
            return [state, self.states[state.original]]
        return [state, *(it for key in state.keys for it in self.states_within((*path, key)))]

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
            for path, value in found:
                self.add(path, value)

    def add(self, variable: KeyPath, whole: object) -> None:
        waiting: list[tuple[KeyPath, Any]] = [(variable, whole)]
        for path, value in waiting:
            self.values[path] = value
            if has_identity(value) and self.paths.setdefault(id(value), path) != path:
                self.states[path] = State(b"alias", original=self.paths[id(value)])
            elif len(waiting) > PARTS_MAX or (parts := parts_of(path, value)) is None:
                self.states[path] = State(self._digest(path, value))
            else:
                head = value if isinstance(value, DEFINITIONS) else type(value)
                digest = self._digest(path, (head, getattr(head, "__bases__", None)))
                self.states[path] = State(digest, tuple(parts))
                waiting.extend(((*path, key), part) for key, part in parts.items())

    def _digest(self, path: KeyPath, value: object) -> bytes | None:
        part = self._large.get(path)
        if part is None or part.value is not value:
            part = PartFingerprint(value)
            if part.weight > LARGE_WEIGHT:
                self._large[path] = part
        else:
            part.is_reused = True
        self.definitions += part.definitions.values()
        self.names |= part.names
        self.modules |= part.modules
        return part.digest


def is_submodule(module: str, name: str, value: object) -> bool:
    return sys.modules.get(f"{module}.{name}", UNSET) is value


def label_of(path: KeyPath) -> str:
    return ".".join(map(str, path))


def value_at(path: KeyPath) -> Any:
    value: Any = importlib.import_module(path[0])
    for key in path[1:]:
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
