"""Loads the arguments and results of calls in a program that is not their script."""
from __future__ import annotations

import contextlib
import functools
import pickle
import sys
from collections.abc import Callable
from typing import Any

from .._pickling import look_up, main_variables
from .._store import Store
from .._user_code import is_library
from .inputs import InputUnpickler


class ReplacingUnpickler(InputUnpickler):
    """Gives the pickle `replacement` where it names the function `original`."""

    def __init__(
        self, content: bytes, store: Store, original: object, replacement: Callable[..., object]
    ) -> None:
        super().__init__(content, store)
        self._original = original
        self._replacement = replacement

    def find_class(self, module: str, name: str) -> Any:
        found = super().find_class(module, name)
        return self._replacement if found is self._original else found


class StoredValues:
    """A class of the script that this program lacks comes from the record of the function."""

    def __init__(self, store: Store) -> None:
        self._store = store
        self._definitions = functools.cache(self._load_definitions)

    def load(self, record: str, packed: str) -> Any:
        """A module that this program does not find is looked for where the script found its own."""
        with contextlib.suppress(ModuleNotFoundError):
            return self._load(record, packed)
        # The project may have moved together with its job.
        folders = [*pickle.loads(self._store.read(record))["path"], self._store.project]
        before = list(sys.path)
        sys.path += [folder for folder in folders if not is_library(f"{folder}/")]
        try:
            return self._load(record, packed)
        finally:
            sys.path[:] = before

    def _load(self, record: str, packed: str) -> Any:
        find = functools.partial(self._find, record)
        return ReplacingUnpickler(self._store.content_of(packed), self._store, look_up, find).load()

    def _find(self, record: str, module: str, name: str) -> Any:
        if module != "__main__":
            return look_up(module, name)
        with contextlib.suppress(AttributeError):
            return look_up(module, name)
        outermost, *inner = name.split(".")
        return functools.reduce(getattr, inner, self._definitions(record)[outermost])

    def _load_definitions(self, name: str) -> dict[str, Any]:
        """The script's globals get a scope of their own, and replace none of this program's."""
        record = pickle.loads(self._store.read(name))
        scope = dict(self._definitions(record["initializer"])) if record["initializer"] else {}
        unpickler = ReplacingUnpickler(record["pickle"], self._store, main_variables, lambda: scope)
        scope.update(unpickler.load()[1])
        return scope
