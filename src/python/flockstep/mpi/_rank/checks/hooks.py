"""Attaches checks to the implementation, which costs nothing in runs without `--check`."""
from __future__ import annotations

from collections.abc import Callable

from ..wrappers import Function, replace_method


def hook(owner: object, *names: str) -> Callable[[Function], None]:
    """The decorated function gets the one that it replaces, and then that function's arguments."""
    def replace(check: Function) -> None:
        def decorate(original: Function) -> Function:
            return lambda *arguments, **named: check(original, *arguments, **named)

        for name in names:
            replace_method(owner, name, decorate)

    return replace
