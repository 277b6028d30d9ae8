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
from typing import Any, ClassVar, Optional

from .._inference.command_line import WatchedArgv
from .._inference.file_watch import FileWatch, bound_arguments
from .._inference.fingerprint import Fingerprint
from .._inference.module_variables import UNSET, KeyPath, exchange, value_at
from .._inference.script_logging import Description, apply_logging
from .._inference.settings import apply_settings
from .._inference.sources import find, source_digests
from .._inference.used_files import INITIALIZER, Reach, UsedFiles
from .._pickling import DEFINITIONS
from .._store import Store
from .inputs import InputUnpickler

FUNCTIONS_KEPT = 8

Variable = tuple[Optional[type], str, object]


class Outdated(Exception):
    """The call needs a new process, as after another initializer or an edit of a module."""


class InitializerFailed(Exception):
    """Its `__cause__` is what the initializer has raised."""


class Loaded:
    # The name of the record whose definitions `__main__` has.
    active_record: ClassVar[str | None] = None

    def __init__(self, store: Store, name: str, record: dict[str, Any]) -> None:
        self.is_edited = False
        self.calls_per_worker: int | None = record.get("calls_per_worker")
        self.argv: tuple[list[str], str] | None = record.get("argv")
        self._environment: dict[str, str | None] = record.get("environment", {})
        self._logging: Description | None = record.get("logging")
        self._undo = contextlib.ExitStack()
        self.directory: str = record["directory"]
        self.main = sys.modules["__main__"] = types.ModuleType("__main__")
        for module in record.get("modules", ()):
            importlib.import_module(module)
        self.function, definitions, *changes = InputUnpickler(record["pickle"], store).load()
        self._assigned: dict[KeyPath, object] = changes[0] if changes else {}
        self._settings: dict[str, object] = changes[1] if changes else {}
        specs = filter(None, map(find, record["sources"]))
        self.reach = Reach(
            name,
            frozenset([*record.get("names", ()), *record["sources"]]),
            frozenset(os.path.abspath(spec.origin) for spec in specs if spec.origin),
        )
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
        self._undo.close()

    def activate(self) -> None:
        sys.modules["__main__"] = self.main
        Loaded.active_record = self.reach.record
        for variable in self._suspended:
            self.assign(*variable)
        for path, value in self._assigned.items():
            owner, key = value_at(path[:-1]), path[-1]
            self._undo.callback(exchange, owner, key, exchange(owner, key, value))
        for name, text in self._environment.items():
            value = UNSET if text is None else text
            self._undo.callback(exchange, os.environ, name, exchange(os.environ, name, value))
        apply_settings(self._settings, self._undo)
        if self._logging is not None:
            # Loading a filter replaces the attributes of the classes that it shares with the call.
            variables = list(self.variables())
            apply_logging(self._logging, "basicConfig" in self.reach.names, self._undo)
            for variable in variables:
                self.assign(*variable)


def digest_of_data(value: object) -> bytes | None:
    """None for code, which belongs to the globals that it was loaded with."""
    if isinstance(value, DEFINITIONS) or hasattr(type(value), "__get__"):
        return None
    with contextlib.suppress(Exception):  # Pickling runs the user's code, which may raise anything.
        return Fingerprint().of(value)
    return None


class Initialized:
    """Runs the initializer, and remembers the variables that it has left."""

    def __init__(self, loaded: Loaded) -> None:
        before = {(owner, name): value for owner, name, value in loaded.variables()}
        self._digests = {
            key: digest_of_data(value) for key, value in before.items() if key[1][:2] != "__"
        }
        loaded.activate()
        loaded.function()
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
        self.files = UsedFiles(store.project)
        self._argv = WatchedArgv()
        self._given_argv: tuple[list[str], str] | None = None
        self._store = store
        self._untimed = untimed
        self._cached = functools.lru_cache(FUNCTIONS_KEPT)(self._load)
        self._active: Loaded | None = None
        self._directory = ""
        self._premises: dict[object, object] = {}
        self._initializer: str | None = None
        self._initialized: Initialized | BaseException | None = None

    @property
    def read_argv(self) -> str | None:
        """The digest of the script's options, once the user's code has read them."""
        return self._given_argv[1] if self._given_argv and self._argv.is_read else None

    def activate(self, name: str) -> Loaded:
        if self._active is not None:
            if self._active.reach.record == name:
                return self._active
            self._active.suspend()
            self._active = None
        with self._untimed():
            loaded = self._cached(name)
            self._enter(loaded.directory)
            self._take_argv(loaded.argv)
            loaded.activate()
        self._active = loaded
        return loaded

    def adopt(self, content: bytes) -> Any:
        """Loads a pickle of `dump_with_scope`."""
        value, scope = InputUnpickler(content, self._store).load()
        if scope and isinstance(self._initialized, Initialized):
            variables = self._initialized.replacing([(None, name, scope[name]) for name in scope])
            scope.update({name: it for owner, name, it in variables if owner is None})
        return value

    def _enter(self, directory: str) -> None:
        """Follows the script's `chdir`, and otherwise keeps that of an initializer."""
        if directory != self._directory:
            os.chdir(directory)
            self._directory = directory

    def _take_argv(self, given: tuple[list[str], str] | None) -> None:
        if given is not None and given != self._given_argv:
            if self._argv.is_read:
                raise Outdated
            self._argv[:], self._given_argv = given[0], given
            sys.argv = self._argv

    @contextlib.contextmanager
    def _holding_files(self, holder: str) -> Iterator[FileWatch]:
        watch = FileWatch(self._store)
        try:
            with watch:
                yield watch
        finally:
            self.files.hold_all(watch, holder)

    def _load(self, name: str) -> Loaded:
        record = pickle.loads(self._store.read(name))
        if record["python"] != sys.version_info[:2]:
            wanted = ".".join(map(str, record["python"]))
            raise RuntimeError(
                f"the script uses Python {wanted}, but the worker's interpreter {sys.executable} "
                f"is Python {sys.version_info[0]}.{sys.version_info[1]}; install the same version "
                "at that path on every host"
            )
        self._enter(record["directory"])
        sys.path[:] = dict.fromkeys(record["path"] + sys.path)
        importlib.invalidate_caches()
        sources = source_digests(record["sources"])
        premises = {**sources, **record.get("premises", {})}
        if any(self._premises.setdefault(key, it) != it for key, it in premises.items()):
            raise Outdated
        self._take_argv(record.get("argv"))
        initialized = self._initialize(record["initializer"])
        is_edited = any(sources.get(module, it) != it for module, it in record["sources"].items())
        with self._holding_files(name):
            loaded = Loaded(self._store, name, record)
        loaded.is_edited = is_edited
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
                with self._holding_files(INITIALIZER) as watch:
                    loaded = Loaded(self._store, name, record)
                    watch.note_arguments(bound_arguments(loaded.function))
                    self._initialized = Initialized(loaded)
            except BaseException as error:
                self._initialized = error
        if isinstance(self._initialized, BaseException):
            raise InitializerFailed from self._initialized
        return self._initialized
