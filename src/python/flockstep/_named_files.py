"""The files that arguments name. A stored result is in doubt once one of them has changed."""
from __future__ import annotations

import contextlib
import functools
import os
import stat
from collections.abc import Iterable

NAMED_FILES_MAX = 8


def bound_arguments(function: object) -> list[object]:
    if not isinstance(function, functools.partial):
        return []
    return [*function.args, *function.keywords.values(), *bound_arguments(function.func)]


def file_stamps(values: Iterable[object]) -> dict[str, str]:
    """The size and time of the regular files that these arguments name."""
    stamps: dict[str, str] = {}
    for value in values:
        if isinstance(value, (str, os.PathLike)) and len(stamps) < NAMED_FILES_MAX:
            with contextlib.suppress(OSError, ValueError):
                status = os.stat(value)
                if stat.S_ISREG(status.st_mode):
                    path = os.path.abspath(os.fsdecode(value))
                    stamps[path] = f"{status.st_size} {status.st_mtime_ns}"
    return stamps


def unchanged(stamps: dict[str, str]) -> dict[str, str]:
    """A file that has changed while a function ran counts as its output."""
    return {path: stamp for path, stamp in file_stamps(stamps).items() if stamps[path] == stamp}
