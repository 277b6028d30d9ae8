"""Methods whose module is imported on first use, so that other programs start without it."""
from __future__ import annotations

import importlib
from collections.abc import Callable
from typing import Any, TypeVar

_Class = TypeVar("_Class", bound=type)


def load(module: str, name: str) -> Any:
    return getattr(importlib.import_module(f".{module}", __package__), name)


class _Method:
    def __init__(self, owner: type, module: str, name: str) -> None:
        self._owner, self._module, self._name = owner, module, name

    def __get__(self, instance: object, kind: type | None = None) -> Any:
        method = load(self._module, self._name)
        setattr(self._owner, self._name, method)
        return method.__get__(instance, kind)


def methods_from(module: str, names: str) -> Callable[[_Class], _Class]:
    """Gives a class the functions and properties with these names of a module of this package."""

    def decorate(owner: _Class) -> _Class:
        for name in names.split():
            setattr(owner, name, _Method(owner, module, name))
        return owner

    return decorate
