"""Copies the filters and formatters of the script's logging into a worker.

Each is a pickle of its own, with the globals that it uses. So it enters no function's version, and
one that cannot be copied does not affect the others.
"""
from __future__ import annotations

import logging
import pickle
from typing import Any

import cloudpickle  # type: ignore[import]

from .._user_code import file_of, is_library
from .notices import Notices, print_notice
from .value_parts import PartFingerprint

# The name of an object, and its pickle if it has one.
Copy = tuple[str, "bytes | None"]


def name_of_object(value: object) -> str:
    return str(getattr(value, "__qualname__", type(value).__qualname__))


def library_of(value: object) -> str | None:
    """The installed package that defines the object."""
    module = str(getattr(value, "__module__", ""))
    return module.partition(".")[0] if is_library(file_of(module) or "") else None


def belongs_to_library(value: object, logger: logging.Logger) -> bool:
    """A library sets up its own logger when a worker imports it, and a copy would force that."""
    return library_of(value) == logger.name.partition(".")[0]


def copy_of(value: object, notices: Notices, effect: str) -> Copy:
    name = name_of_object(value)
    try:
        return name, cloudpickle.dumps(value)
    except Exception:  # Pickling runs the user's code, which may raise anything.
        # Test runners and notebooks install formatters that hold their terminal.
        if not isinstance(value, logging.Formatter) or library_of(value) is None:
            notices.say(f"{name} in the script's logging setup cannot be pickled, so {effect}")
        return name, None


def copy_filters(owner: logging.Filterer, logger: logging.Logger, notices: Notices) -> list[Copy]:
    handler = "" if owner is logger else f"the {type(owner).__name__} of "
    effect = (
        f"the workers drop all log records sent to {handler}the logger {logger.name!r}. "
        "To keep them, make the filter picklable"
    )
    return [
        copy_of(each, notices, effect)
        for each in owner.filters if not belongs_to_library(each, logger)
    ]


def load_copy(copy: Copy | None) -> Any:
    """None if there is no usable copy."""
    name, content = copy or ("", None)
    try:
        return None if content is None else pickle.loads(content)
    except Exception as error:
        print_notice(
            f"this worker cannot load {name} from the script's logging setup: {error!r}. "
            "Calls still run, but their log lines may be missing or formatted differently"
        )
        return None


class ScriptFilter(logging.Filter):
    """Passes no line if the script's filter is missing, because that one may hide secrets."""

    def __init__(self, owner: logging.Filterer, copy: Copy) -> None:
        super().__init__(copy[0])
        self._owner = owner
        self._filter = load_copy(copy)
        self._digest = PartFingerprint(self._filter).digest
        # By the id of another filter of the owner.
        self._is_equal: dict[int, bool] = {}

    def _duplicates(self, other: object) -> bool:
        """Two filters of one class may hide different secrets, so the name is not enough."""
        if self.name == "<lambda>" or self.name != name_of_object(other):
            return False
        if id(other) not in self._is_equal:
            self._is_equal[id(other)] = PartFingerprint(other).digest == self._digest
        return self._filter is None or self._is_equal[id(other)]

    def filter(self, record: logging.LogRecord) -> Any:
        # A module that the worker imports may add the filter here as it did in the script.
        if any(map(self._duplicates, self._owner.filters)):
            return True
        return self._filter is not None and getattr(self._filter, "filter", self._filter)(record)
