"""Finds the program's objects whose `__del__` may call MPI."""
from __future__ import annotations

import gc
import sys
import types
from collections.abc import Iterable
from typing import Any

from .errors import Refusing


def objects_with_finalizers() -> list[object]:
    """Those that hold an object of MPI, or whose `__del__` has one among its globals.

    It runs no code of the program, such as the `__getattr__` of a proxy.
    """
    objects = gc.get_objects()
    sees_mpi = {key: _has_mpi([each.__globals__]) for key, each in finalizers_of(objects).items()}
    found = (each for each in objects if id(type(each)) in sees_mpi)
    return [each for each in found if sees_mpi[id(type(each))] or _has_mpi(gc.get_referents(each))]


def finalizers_of(objects: Iterable[object]) -> dict[int, types.FunctionType]:
    kinds = {id(type(each)): type(each) for each in objects}
    return {key: found for key, kind in kinds.items() if (found := _finalizer_of(kind))}


def _finalizer_of(kind: type) -> types.FunctionType | None:
    methods = (vars(base).get("__del__") for base in kind.__mro__)
    return next((each for each in methods if _is_a(each, types.FunctionType)), None)


def _has_mpi(referents: Iterable[Any]) -> bool:
    """An object refers to its attributes either directly or through a dictionary."""
    modules = [sys.modules[name] for name in ("mpi4py", "mpi4py.MPI") if name in sys.modules]
    for referent in referents:
        for value in list(dict.values(referent)) if _is_a(referent, dict) else [referent]:
            if _is_a(value, Refusing) or any(value is module for module in modules):
                return True
    return False


def _is_a(value: object, kind: type) -> bool:
    """`isinstance` would ask a proxy for its `__class__`."""
    return issubclass(type(value), kind)
