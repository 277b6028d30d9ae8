"""Integer handles for MPI objects, which programs use as dictionary keys and labels.

The numbers mean nothing to compiled code. They are assigned on first use, and never reused.
"""
from __future__ import annotations

import itertools
import os
import threading
from collections.abc import Hashable, Iterable
from typing import Any, NamedTuple

from .errors import Refusing

_NULL = 0
_FAMILIES = "Comm Datatype Errhandler File Group Info Message Op Request Win".split()
_ENTRIES_BEFORE_PRUNING_MIN = 256


class Numbered(Refusing):
    """The base of the classes that have `handle`, `py2f` and their inverses."""

    def _identity(self) -> Hashable:
        """Returns a key that all copies of this object share. The object must not be null."""
        raise NotImplementedError

    def _copy(self) -> Any:
        own_classes = (each for each in type(self).__mro__ if _is_own(each))
        return next(own_classes)(self)

    def toint(self) -> int:
        return _registry.number_of(self) if self else _NULL

    @classmethod
    def fromint(cls, arg: int) -> Any:
        return cls() if arg == _NULL else _registry.object_of(_family_of(cls), arg)

    @classmethod
    def fromhandle(cls, handle: int) -> Any:
        return cls.fromint(handle)

    py2f, f2py, handle = toint, fromint, property(toint)


def _is_own(kind: type) -> bool:
    return kind.__module__.startswith(f"{__package__}.")


def _family_of(kind: type) -> type:
    """Returns the most general public class, such as `Comm` for `Cartcomm`."""
    return next(each for each in reversed(kind.__mro__) if each.__name__ in _FAMILIES)


class _Entry(NamedTuple):
    key: Hashable
    # The program's object, which becomes null when it is freed.
    original: Numbered
    # It keeps the shared state alive, so that no other object gets the same identity.
    copy: Numbered


class _Registry:
    def __init__(self) -> None:
        self._counter = itertools.count(_NULL + 1)
        self._numbers: dict[Hashable, int] = {}
        self._entries: dict[int, _Entry] = {}
        self._prune_at = _ENTRIES_BEFORE_PRUNING_MIN
        self.reset_lock()

    def reset_lock(self) -> None:
        self._lock = threading.RLock()

    def number_of(self, target: Numbered) -> int:
        key = _family_of(type(target)), target._identity()
        with self._lock:
            if key not in self._numbers:
                self._prune()
                self._numbers[key] = number = next(self._counter)
                self._entries[number] = _Entry(key, target, target._copy())
            return self._numbers[key]

    def object_of(self, family: type, number: int) -> Any:
        entry = self._entries.get(number)
        if entry is None or not isinstance(entry.copy, family):
            raise ValueError(f"{number} is not the handle of an MPI.{family.__name__}")
        return entry.copy._copy()

    def _prune(self) -> None:
        """Forgets the objects that have been freed, each time the registry has doubled."""
        if len(self._entries) < self._prune_at:
            return
        for number, entry in list(self._entries.items()):
            if not entry.original:
                del self._entries[number], self._numbers[entry.key]
        self._prune_at = max(_ENTRIES_BEFORE_PRUNING_MIN, 2 * len(self._entries))


_registry = _Registry()
os.register_at_fork(after_in_child=_registry.reset_lock)


def number_predefined(objects: Iterable[Numbered]) -> None:
    """Assigns their numbers at import, so that they are the same on all ranks."""
    for each in objects:
        each.toint()
