"""Describes calls for the job: their readable name, identity, version, function and arguments."""
from __future__ import annotations

import functools
import os
import pickle
import re
import reprlib
import sys
from typing import Any

from ._fingerprint import Fingerprint, combine, sharing_in
from ._pickling import DEFINITIONS, MainVariables, dumps, dumps_with_scope, module_of
from ._sources import source_digests
from ._store import Store, name_of, plain_json

NAME_CHARACTERS_MAX = 160
ADDRESS = re.compile(r" at 0x[0-9a-fA-F]+")
UNPRINTABLE = re.compile(r"\s*[\x00-\x1f\ud800-\udfff]\s*")
ELEMENTS_SHOWN = 8


class Brief(reprlib.Repr):
    def __init__(self) -> None:
        super().__init__()
        self.maxlevel, self.maxdict, self.maxstring, self.maxother = 3, 8, 80, 80

    def repr_bytes(self, value: bytes, level: int) -> str:
        return repr(value) if len(value) <= 20 else f"<{len(value)} bytes>"

    repr_bytearray = repr_bytes

    def repr_int(self, value: int, level: int) -> str:
        bits = value.bit_length()
        return repr(value) if bits <= 128 else f"<int of {bits} bits>"

    def repr_ndarray(self, value: Any, level: int) -> str:
        if value.ndim <= 1 and value.size <= ELEMENTS_SHOWN:
            return self.repr1(value.tolist(), level)
        return f"<{type(value).__name__} {'x'.join(map(str, value.shape))}>"

    repr_DataFrame = repr_Series = repr_ndarray

    def line(self, value: object) -> str:
        """Has no addresses, which differ from run to run."""
        try:
            text = self.repr(value)
        except Exception:
            # reprlib chooses its method by the name of the class, which a user's class may share.
            text = f"<{type(value).__name__}>"
        return UNPRINTABLE.sub(" ", ADDRESS.sub("", text))


brief = Brief().line


def name_of_call(function: Any, args: tuple[Any, ...], kwargs: dict[str, Any]) -> str:
    if isinstance(function, functools.partial):
        return name_of_call(function.func, function.args + args, {**function.keywords, **kwargs})
    text = ", ".join([*map(brief, args), *(f"{key}={brief(it)}" for key, it in kwargs.items())])
    if len(text) > NAME_CHARACTERS_MAX:
        text = text[:NAME_CHARACTERS_MAX] + "..."
    return f"{getattr(function, '__name__', type(function).__name__)}({text})"


class Functions:
    """Stores each version of a function once, with all that a worker needs to load it."""

    def __init__(self, store: Store, initializer: Any, initargs: tuple[Any, ...]) -> None:
        self.store = store
        self.context = Fingerprint().of(initargs)
        self._stored: set[str] = set()
        self._initializer: str | None = None
        self._initializer_version = b""
        self._initializer_modules: set[str] = set()
        if initializer is not None:
            start, used = functools.partial(initializer, *initargs), Fingerprint()
            identity = used.of(start)
            version, self._initializer = self.save(start, used, is_initializer=True)
            self._initializer_version = identity + used.with_namesakes(version, start)
            self._initializer_modules = used.modules

    def save(
        self, function: Any, used: Fingerprint, is_initializer: bool = False
    ) -> tuple[bytes, str]:
        """Returns the version of all that is `used`, and the name of the function's record."""
        code = used.version()
        sources = source_digests(used.modules | self._initializer_modules)
        directory = os.path.relpath(os.getcwd(), self.store.project)
        parts = [code, used.of((directory, sorted(sources.items()))), self._initializer_version]
        if not is_initializer and not isinstance(function, DEFINITIONS):
            # A call may change a partial's arguments or a method's object, so each gets a copy.
            function = dumps_with_scope(function)
        record = {
            "python": sys.version_info[:2],
            "directory": os.getcwd(),
            "path": [os.path.abspath(folder) for folder in sys.path],
            "sources": sources,
            "initializer": self._initializer,
            "pickle": dumps((function, main_definitions(used)), MainVariables()),
        }
        # A record is known by its content, because different functions can share a fingerprint.
        content = pickle.dumps(record, 4)
        name = name_of(content)
        if name not in self._stored:
            self._stored.add(self.store.write(content))
        return combine("version", parts), name


def main_definitions(used: Fingerprint) -> dict[str, Any]:
    named = [each for each in used.definitions.values() if module_of(each) == "__main__"]
    outermost = sorted({each.__qualname__.partition(".")[0] for each in named})
    return {name: getattr(sys.modules["__main__"], name) for name in outermost}


class Calls:
    """The calls of one `submit` or `map`, which look at their function only once."""

    def __init__(self, functions: Functions, function: Any) -> None:
        self._functions = functions
        self._function = function
        self._used = Fingerprint()
        self._identity = b""
        # Holds the fingerprint too, whose definitions the key names by their ids.
        self._saved: dict[frozenset[object], tuple[bytes, str, Fingerprint]] = {}

    def describe(self, args: tuple[Any, ...], kwargs: dict[str, Any]) -> dict[str, str]:
        if not self._identity:
            self._used = Fingerprint()
            self._identity = self._used.of(self._function)
        used = Fingerprint()
        parts = [self._identity, self._functions.context, used.of((args, kwargs))]
        passes_definitions = bool(used.definitions)
        key = frozenset([*used.definitions, *used.modules])
        if key not in self._saved:
            used.definitions.update(self._used.definitions)
            used.modules.update(self._used.modules)
            version, record = self._functions.save(self._function, used)
            self._saved[key] = (used.with_namesakes(version, self._function), record, used)
        version, record, used = self._saved[key]
        if passes_definitions:
            version = used.with_namesakes(version, (args, kwargs))
        plain = None if kwargs else plain_json(list(args))
        return {
            "name": name_of_call(self._function, args, kwargs),
            "identity": combine("call", parts)[1:].hex(),
            "version": version[1:].hex(),
            "shared": "" if plain else sharing_in((args, kwargs)),
            "function": record,
            "arguments": plain or self._functions.store.pack(dumps_with_scope((args, kwargs))),
        }
