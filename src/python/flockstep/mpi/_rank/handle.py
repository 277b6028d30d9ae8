"""The base class of communicators, datatypes, infos, windows and files."""
from __future__ import annotations

from typing import Any, TypeVar

from .errors import MpiError
from .numbering import Numbered

_H = TypeVar("_H", bound="Handle")


class Handle(Numbered):
    """Refers to a state that its copies share, or to None if it is a null handle."""

    # What a null handle raises. It also tells the kinds of handles apart.
    _NULL_ERROR: tuple[int, str]
    _shared: Any = None

    @classmethod
    def _for(cls: type[_H], shared: object) -> _H:
        """Bypasses the constructor, which a program's subclass may have replaced."""
        handle = super().__new__(cls)
        handle._shared = shared
        return handle

    def __bool__(self) -> bool:
        return self._shared is not None

    def __eq__(self, other: object) -> bool:
        if not isinstance(other, Handle):
            return False
        return other._NULL_ERROR == self._NULL_ERROR and other._shared is self._shared

    def __hash__(self) -> int:
        return hash(self._shared)

    def _identity(self) -> int:
        return id(self._shared)

    def _require(self) -> Any:
        if self._shared is None:
            raise MpiError(*self._NULL_ERROR)
        return self._shared
