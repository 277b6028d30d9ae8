"""Replaces methods at run time, for features that must cost nothing until they are enabled."""
from __future__ import annotations

import functools
from collections.abc import Callable
from typing import Any

Function = Callable[..., Any]


def replace_method(owner: object, name: str, decorate: Callable[[Function], Function]) -> None:
    """`owner` is a class or a module. Class methods and static methods keep their binding."""
    scopes = map(vars, getattr(owner, "__mro__", [owner]))
    member = next(scope[name] for scope in scopes if name in scope)
    original = getattr(member, "__func__", member)
    wrapper = functools.wraps(original)(decorate(original))
    # Tracebacks and reports show the name of the code.
    setattr(wrapper, "__code__", wrapper.__code__.replace(co_name=name))
    setattr(owner, name, wrapper if member is original else type(member)(wrapper))
