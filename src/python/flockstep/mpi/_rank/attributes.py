"""The values that a program caches on a communicator, a datatype or a window."""
from __future__ import annotations

import itertools
from collections.abc import Callable
from typing import Any

from .constants import ERR_KEYVAL, KEYVAL_INVALID
from .errors import MpiError
from .handle import Handle

_Callback = Callable[[Any, int, Any], Any]
# The lower numbers are the predefined keys of communicators and windows.
_numbers = itertools.count(12)
# The functions that copy and delete a value. They outlive `Free_keyval`, as the values do.
_callbacks: dict[int, tuple[_Callback | bool | None, _Callback | None]] = {}


class Attributes(Handle):
    def _attributes(self) -> dict[int, Any]:
        """The values that all handles of the object share. It raises for a null handle."""
        raise NotImplementedError

    def _predefined_attributes(self) -> dict[int, Any]:
        return {}

    @staticmethod
    def Create_keyval(
        copy_fn: _Callback | bool | None = None, delete_fn: _Callback | None = None,
        nopython: bool = False,
    ) -> int:
        keyval = next(_numbers)
        _callbacks[keyval] = copy_fn, delete_fn
        return keyval

    @staticmethod
    def Free_keyval(keyval: int) -> int:
        _checked(keyval)
        return KEYVAL_INVALID

    def Get_attr(self, keyval: int) -> Any:
        values, predefined = self._attributes(), self._predefined_attributes()
        return predefined[keyval] if keyval in predefined else values.get(_checked(keyval))

    def Set_attr(self, keyval: int, attrval: Any) -> None:
        Attributes.Delete_attr(self, keyval)
        self._attributes()[keyval] = attrval

    def Delete_attr(self, keyval: int) -> None:
        values = self._attributes()
        _, delete = _callbacks[_checked(keyval)]
        try:
            if keyval in values and callable(delete):
                delete(self, keyval, values[keyval])
        finally:
            values.pop(keyval, None)

    def _copy_attributes(self, duplicate: Attributes) -> None:
        for keyval, value in list(self._attributes().items()):
            copy, _ = _callbacks[keyval]
            copied = copy(self, keyval, value) if callable(copy) else value
            if copy and copied is not NotImplemented:
                duplicate._attributes()[keyval] = copied

    def _delete_attributes(self) -> None:
        for keyval in reversed(list(self._attributes())):
            Attributes.Delete_attr(self, keyval)


def _checked(keyval: int) -> int:
    if keyval not in _callbacks:
        raise MpiError(ERR_KEYVAL, f"{keyval} is not an attribute key from Create_keyval")
    return keyval
