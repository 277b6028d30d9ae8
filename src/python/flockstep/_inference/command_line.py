"""Gives a process the script's `sys.argv`, and notices whether the user's code reads it."""
from __future__ import annotations

import sys
from collections.abc import Iterator
from typing import Any

from .._store import name_of
from .._user_code import calling_frames, imports_library


class WatchedArgv(list[str]):
    is_read = False

    def _note(self) -> None:
        self.is_read = self.is_read or not imports_library(calling_frames())

    def __getitem__(self, index: Any) -> Any:
        if index != 0:
            self._note()
        return super().__getitem__(index)

    def __iter__(self) -> Iterator[str]:
        self._note()
        return super().__iter__()

    def __len__(self) -> int:
        self._note()
        return super().__len__()

    def __contains__(self, word: object) -> bool:
        return word in self[:]

    def index(self, *args: Any) -> int:
        return self.copy().index(*args)

    def count(self, word: str) -> int:
        return self.copy().count(word)

    def copy(self) -> list[str]:
        return list(self[:])

    def __reduce__(self) -> Any:
        """`multiprocessing` passes the list to each process that it spawns."""
        return list, (super().copy(),)


def options_digest() -> str:
    """The command line of a notebook's kernel names a new connection file after each start."""
    words = [] if sys.argv and "ipykernel" in sys.argv[0] else sys.argv[1:]
    return name_of(ascii(words).encode())[:16]
