"""`MPI.Info`: hints, which are kept and have no effect."""
from __future__ import annotations

import os
import sys
from collections.abc import Callable, Iterator, Sequence
from typing import Any

from .constants import ERR_ARG, ERR_INFO, ERR_INFO_KEY, ERR_INFO_NOKEY
from .errors import MpiError, expect
from .handle import Handle
from .world import world


class Info(Handle):
    """As a mapping, INFO_NULL is empty and cannot be changed."""

    _NULL_ERROR = ERR_INFO, "the Info object is INFO_NULL, or was freed"
    _require: Callable[[], dict[str, str]]
    __hash__ = None  # type: ignore[assignment]

    def __new__(cls, info: Info | None = None) -> Info:
        return cls._for(None if info is None else expect(Info, info)._shared)

    def __reduce__(self) -> str | tuple[Any, ...]:
        for name, predefined in (("INFO_NULL", INFO_NULL), ("INFO_ENV", INFO_ENV)):
            if self == predefined:
                return name if self is predefined else (type(self), (predefined,))
        return type(self).Create, (self._shared,)

    @classmethod
    def Create(cls, items: Any = None) -> Info:
        info = cls._for({})
        info.update(() if items is None else items)
        return info

    @classmethod
    def Create_env(cls, args: Sequence[str] | None = None) -> Info:
        words = sys.argv if args is None else [args] if isinstance(args, str) else args
        hints = {
            "command": " ".join(words[:1]),
            "argv": " ".join(words[1:]),
            "maxprocs": str(len(world.members)),
            "host": os.uname().nodename,
            "arch": os.uname().machine,
        }
        return cls.Create({key: value for key, value in hints.items() if value})

    def Free(self) -> None:
        self._require()
        if self is INFO_ENV:
            raise MpiError(ERR_INFO, "INFO_ENV cannot be freed")
        self._shared = None

    def free(self) -> None:
        if self is not INFO_ENV:
            self._shared = None

    def Dup(self) -> Info:
        return self.Create(self._require())

    def Get(self, key: str, maxlen: int = -1) -> str | None:
        return self._require().get(_text_of(key))

    def Set(self, key: str, value: str) -> None:
        if not _text_of(key):
            raise MpiError(ERR_INFO_KEY, "an Info key cannot be empty")
        self._require()[_text_of(key)] = _text_of(value)

    def Delete(self, key: str) -> None:
        if self._require().pop(_text_of(key), None) is None:
            raise MpiError(ERR_INFO_NOKEY, f"the Info object has no key {key!r}")

    def Get_nkeys(self) -> int:
        return len(self._require())

    def Get_nthkey(self, n: int) -> str:
        if not 0 <= n < self.Get_nkeys():
            raise MpiError(ERR_ARG, f"key index {n} is out of range for {len(self)} keys")
        return self.keys()[n]

    def __len__(self) -> int:
        return len(self._mapping())

    def __iter__(self) -> Iterator[str]:
        return iter(self.keys())

    def __getitem__(self, key: str) -> str:
        return self._mapping()[key]

    def __setitem__(self, key: str, value: str) -> None:
        self.update({key: value})

    def __delitem__(self, key: str) -> None:
        del self._mapping()[key]

    def get(self, key: str, default: str | None = None) -> str | None:
        return self._mapping().get(key, default)

    def keys(self) -> list[str]:
        return list(self._mapping())

    def values(self) -> list[str]:
        return list(self._mapping().values())

    def items(self) -> list[tuple[str, str]]:
        return list(self._mapping().items())

    def update(self, items: Any = (), **named: str) -> None:
        if not self:
            raise KeyError("cannot set a key on INFO_NULL")
        for key, value in dict(items, **named).items():
            self.Set(key, value)

    def pop(self, key: str, *default: str) -> str:
        return self._mapping().pop(key, *default)

    def popitem(self) -> tuple[str, str]:
        return self._mapping().popitem()

    def copy(self) -> Info:
        return self.Dup() if self else type(self)()

    def clear(self) -> None:
        self._mapping().clear()

    def _mapping(self) -> dict[str, str]:
        return self._shared or {}


def hints_of(info: object) -> dict[str, str]:
    return {} if info is None else dict(expect(Info, info).items())


def _text_of(given: object) -> str:
    if not isinstance(given, (str, bytes)):
        raise TypeError(f"expecting a string, got {type(given).__name__}")
    return given if isinstance(given, str) else given.decode()


INFO_NULL = Info()
INFO_ENV = Info.Create_env()
