"""Notices that a call has kept what it read, so that later calls use a file without opening it.

When a file is opened, the variables that the user's running functions name are outlined. One that
has another outline at the end of the call may hold the file's content.
"""
from __future__ import annotations

import collections
import contextlib
import inspect
import itertools
import types
from collections.abc import Iterable, Iterator
from typing import Any

from .._pickling import DEFINITIONS, CachedFunction
from .._user_code import is_library, is_own_module, variables_of

DEPTH_MAX = 3
MEMBERS_MAX = 64
CONTAINERS = (dict, list, tuple, set, collections.deque)


def members_of(value: Any) -> Iterable[object]:
    kind = type(value)
    if issubclass(kind, CONTAINERS):
        return dict.values(value) if issubclass(kind, dict) else value  # type: ignore
    if issubclass(kind, types.FunctionType):
        return [*(value.__closure__ or ()), value.__defaults__, value.__kwdefaults__, vars(value)]
    if issubclass(kind, types.CellType):
        with contextlib.suppress(ValueError):
            return [value.cell_contents]
    if kind in (staticmethod, classmethod, property):
        return [value.fget if kind is property else value.__func__]
    owner = value if issubclass(kind, type) else kind
    if is_own_module(owner.__module__) or owner.__name__ in ("SimpleNamespace", "_local"):
        attributes = getattr(value, "__dict__", {})
        return [each for name, each in attributes.items() if not name.startswith("__")]
    return ()


def objects_in(value: object, depth: int = 0) -> Iterator[Any]:
    yield value
    if depth < DEPTH_MAX:
        for member in list(itertools.islice(members_of(value), MEMBERS_MAX >> 2 * depth)):
            yield from objects_in(member, depth + 1)


def outline_of(objects: Iterable[Any]) -> list[tuple[int, int]]:
    return [(id(it), len(it) if issubclass(type(it), CONTAINERS) else 0) for it in objects]


class Holder:
    """A variable as it was when its function first opened a file."""

    def __init__(self, scope: dict[str, Any], name: str) -> None:
        self.name = name
        self._scope = scope
        # Holds the objects, because the id of a freed object is used again.
        self._objects = list(objects_in(scope.get(name)))
        self._outline = outline_of(self._objects)
        cached = [inspect.unwrap(it) for it in self._objects if type(it) is CachedFunction]
        self.cached_code = {getattr(function, "__code__", None) for function in cached}

    def has_changed(self) -> bool:
        try:
            return outline_of(objects_in(self._scope.get(self.name))) != self._outline
        except Exception:
            return True  # The user's objects may raise anything, and True only adds a dependency.


def holders_of(frame: types.FrameType) -> list[Holder]:
    """The globals that a function names, also in other modules, itself and its class."""
    code, scope = frame.f_code, frame.f_globals
    classes = [
        name for name, value in list(scope.items())
        if issubclass(type(value), type) and code.co_name in vars(value)
    ]
    holders = [Holder(scope, name) for name in {*code.co_names, code.co_name, *classes}]
    for module in map(variables_of, map(scope.get, code.co_names)):
        if is_own_module(str(module.get("__name__"))):
            holders += [Holder(module, name) for name in code.co_names]
    return holders


class Caches:
    def __init__(self, function: object) -> None:
        self._function = function
        self._holders: dict[types.CodeType, list[Holder]] = {}
        self._readers: dict[types.CodeType, set[str]] = collections.defaultdict(set)
        self._keepers: dict[str, set[str]] = collections.defaultdict(set)

    def note_read(self, path: str, frames: list[types.FrameType]) -> None:
        running = {frame.f_code for frame in frames}
        own = [frame for frame in frames if not is_library(frame.f_code.co_filename)]
        importing = [frame for frame in own if frame.f_code.co_name == "<module>"]
        if importing:
            self._keepers[path].update(str(it.f_globals.get("__name__")) for it in importing)
            return
        for frame in own:
            if frame.f_code not in self._holders:
                self._holders[frame.f_code] = holders_of(frame)
                if frame is own[-1] and isinstance(self._function, DEFINITIONS):
                    # No global need name the function of the call, which may be a closure.
                    name = self._function.__name__
                    self._holders[frame.f_code].append(Holder({name: self._function}, name))
            self._readers[frame.f_code].add(path)
            for holder in self._holders[frame.f_code]:
                if not running.isdisjoint(holder.cached_code):
                    self._keepers[path].add(holder.name)

    def note_module(self, path: str, name: str) -> None:
        self._keepers[path].add(name)

    def keepers(self) -> dict[str, set[str]]:
        """By path: the names of the variables and modules that may hold the file's content."""
        for code, paths in list(self._readers.items()):
            if changed := [holder.name for holder in self._holders[code] if holder.has_changed()]:
                for path in paths:
                    self._keepers[path].update(changed)
        return self._keepers
