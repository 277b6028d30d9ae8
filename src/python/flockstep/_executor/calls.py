"""Describes calls for the job: their readable name, identity, version, function and arguments."""
from __future__ import annotations

import functools
import re
import reprlib
from typing import Any

from .._inference.fingerprint import Fingerprint, combine, sharing_in
from .._store import plain_json
from .functions import Functions, Saved
from .inputs import dump_with_scope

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


class Calls:
    """The calls of one `submit` or `map`, which look at their function only once."""

    def __init__(self, functions: Functions, function: Any) -> None:
        self._functions = functions
        self._function = function
        self._used = Fingerprint()
        self._identity = b""
        # Holds the fingerprint too, whose definitions the key names by their ids.
        self._saved: dict[frozenset[object], tuple[Saved, Fingerprint]] = {}

    def describe(self, args: tuple[Any, ...], kwargs: dict[str, Any]) -> dict[str, Any]:
        if not self._identity:
            self._used = Fingerprint()
            self._identity = self._used.of(self._function)
        used = Fingerprint()
        parts = [self._identity, self._functions.context, used.of((args, kwargs))]
        passes_definitions = bool(used.definitions)
        key = frozenset([*used.definitions, *used.modules, *used.names])
        if key not in self._saved:
            used.include(self._used)
            self._saved[key] = (self._functions.save(self._function, used), used)
        saved, used = self._saved[key]
        version = saved.version
        if passes_definitions:
            version = used.with_duplicate_names(version, (args, kwargs))
        plain = None if kwargs else plain_json(list(args))
        store = self._functions.store
        return {
            "name": name_of_call(self._function, args, kwargs),
            "identity": combine("call", parts)[1:].hex(),
            "version": version[1:9].hex(),
            "shared": "" if plain else sharing_in((args, kwargs)),
            "argv": saved.argv,
            "isVariant": saved.is_variant,
            "sources": saved.sources,
            "function": saved.record,
            "arguments": plain or store.pack(dump_with_scope((args, kwargs), store, saved.paths)),
        }
