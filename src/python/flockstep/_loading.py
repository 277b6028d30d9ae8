"""Loads functions into a worker process.

Each function gets a `__main__` of its own, with the globals that it had when it was submitted.
What the initializer has assigned or filled in replaces those.
"""
from __future__ import annotations

import contextlib
import functools
import importlib
import os
import pickle
import sys
import types
from collections.abc import Callable, Iterable, Iterator
from typing import Any, Optional

from ._fingerprint import Fingerprint
from ._named_files import FileWatch, NamedFile, bound_arguments
from ._pickling import DEFINITIONS
from ._sources import drop_stale_bytecode, source_digests
from ._store import Store

FUNCTIONS_KEPT = 8

Variable = tuple[Optional[type], str, object]


class Outdated(Exception):
    """This process has run another initializer, or imported a module that was edited since."""


class InitializerFailed(Exception):
    """Its `__cause__` is what the initializer has raised."""


class Loaded:
    def __init__(self, record: dict[str, Any], is_edited: bool = False) -> None:
        self.is_edited = is_edited
        self.directory: str = record["directory"]
        self.main = sys.modules["__main__"] = types.ModuleType("__main__")
        self.function, definitions = pickle.loads(record["pickle"])
        vars(self.main).update(definitions)
        self.classes = [each for each in definitions.values() if isinstance(each, type)]
        self._suspended: list[Variable] = []

    def variables(self) -> Iterator[Variable]:
        """The globals, whose owner is None, and the attributes of the classes."""
        for owner in [None, *self.classes]:
            for name, value in list(vars(self.main if owner is None else owner).items()):
                yield owner, name, value

    def assign(self, owner: type | None, name: str, value: object) -> None:
        target = self.main if owner is None else owner
        if name not in vars(target) or vars(target)[name] is not value:
            with contextlib.suppress(AttributeError):  # The members of an enum are fixed.
                setattr(target, name, value)

    def suspend(self) -> None:
        """cloudpickle shares a class between records, and each load replaces its attributes."""
        self._suspended = list(self.variables())

    def activate(self) -> None:
        sys.modules["__main__"] = self.main
        for variable in self._suspended:
            self.assign(*variable)


def digest_of_data(value: object) -> bytes | None:
    """None for code, which belongs to the globals that it was loaded with."""
    if isinstance(value, DEFINITIONS) or hasattr(type(value), "__get__"):
        return None
    with contextlib.suppress(Exception):
        return Fingerprint().of(value)
    return None


class Initialized:
    """Runs the initializer, and remembers the variables that it has left."""

    def __init__(self, loaded: Loaded) -> None:
        before = {(owner, name): value for owner, name, value in loaded.variables()}
        self._digests = {
            key: digest_of_data(value) for key, value in before.items() if key[1][:2] != "__"
        }
        watch = FileWatch(bound_arguments(loaded.function))
        loaded.function()
        self.files = watch.inputs()
        self.classes = loaded.classes
        self._after = {(owner, name): value for owner, name, value in loaded.variables()}
        self._assigned = [
            key for key, value in self._after.items()
            if key not in before or before[key] is not value
        ]

    def replacing(self, variables: Iterable[Variable]) -> Iterator[Variable]:
        """A variable that the script has changed since keeps the script's value."""
        for owner, name, value in variables:
            digest = self._digests.get((owner, name))
            if digest is not None and digest == digest_of_data(value):
                yield owner, name, self._after.get((owner, name), value)
        for owner, name in self._assigned:
            yield owner, name, self._after[owner, name]


class Loader:
    def __init__(
        self, store: Store, untimed: Callable[[], contextlib.AbstractContextManager[None]]
    ) -> None:
        self._store = store
        self._untimed = untimed
        self._cached = functools.lru_cache(FUNCTIONS_KEPT)(self._load)
        self._active: tuple[str, Loaded] | None = None
        self._directory = ""
        self._sources: dict[str, str] = {}
        self._initializer: str | None = None
        self._initialized: Initialized | BaseException | None = None

    @property
    def initial_files(self) -> dict[str, NamedFile]:
        """The files that `initargs` name, as the initializer found them."""
        return self._initialized.files if isinstance(self._initialized, Initialized) else {}

    def activate(self, name: str) -> Loaded:
        if self._active is not None:
            if self._active[0] == name:
                return self._active[1]
            self._active[1].suspend()
            self._active = None
        with self._untimed():
            loaded = self._cached(name)
        self._enter(loaded.directory)
        loaded.activate()
        self._active = (name, loaded)
        return loaded

    def adopt(self, value: Any, scope: dict[str, Any]) -> Any:
        """Takes the content of a pickle of `dumps_with_scope`."""
        if scope and isinstance(self._initialized, Initialized):
            variables = self._initialized.replacing([(None, *item) for item in scope.items()])
            scope.update({name: it for owner, name, it in variables if owner is None})
        return value

    def _enter(self, directory: str) -> None:
        """Follows the script's `chdir`, and otherwise keeps that of an initializer."""
        if directory != self._directory:
            os.chdir(directory)
            self._directory = directory

    def _load(self, name: str) -> Loaded:
        record = pickle.loads(self._store.read(name))
        if record["python"] != sys.version_info[:2]:
            wanted = ".".join(map(str, record["python"]))
            raise RuntimeError(f"the script has Python {wanted}, but {sys.executable} is another")
        self._enter(record["directory"])
        sys.path[:] = dict.fromkeys(record["path"] + sys.path)
        importlib.invalidate_caches()
        sources = source_digests(record["sources"])
        if any(self._sources.setdefault(module, it) != it for module, it in sources.items()):
            raise Outdated
        drop_stale_bytecode(sources.keys() - sys.modules.keys())
        initialized = self._initialize(record["initializer"])
        is_edited = any(sources.get(module, it) != it for module, it in record["sources"].items())
        loaded = Loaded(record, is_edited)
        if initialized is not None:
            for variable in initialized.replacing(loaded.variables()):
                loaded.assign(*variable)
            # A result may hold their instances, and must name the classes instead of copying them.
            for kind in initialized.classes:
                vars(loaded.main).setdefault(kind.__name__, kind)
        return loaded

    def _initialize(self, name: str | None) -> Initialized | None:
        if self._initializer not in (None, name):
            raise Outdated
        if name is not None and self._initializer is None:
            record = pickle.loads(self._store.read(name))
            self._initializer = name
            try:
                self._initialized = Initialized(Loaded(record))
            except BaseException as error:
                self._initialized = error
        if isinstance(self._initialized, BaseException):
            raise InitializerFailed from self._initialized
        return self._initialized
