"""Finds the variables of the user's modules that a function can reach, and digests their parts.

A *place* is a module's name, a variable's name, and the keys or attributes that lead to a part of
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

Place = tuple[Any, ...]

# The weight of a value is the number of its objects and kilobytes.
LARGE_WEIGHT = 16_000
UNSET = object()


class State(NamedTuple):
    # None if the value cannot be pickled.
    digest: bytes | None
    keys: tuple[object, ...] = ()
    # An earlier place of the same object.
    original: Place | None = None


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
