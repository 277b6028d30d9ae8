"""The classes that exist only because annotations and `isinstance` mention them."""
from __future__ import annotations

from typing import Any

from .errors import Refusing, Unsupported

C_INTERFACE = (
    "mpi4py's C interface",
    "compiled MPI extensions, such as petsc4py and parallel h5py, need a real MPI",
)


class _Null(Refusing):
    """Only the null handle of such a class can be made."""

    def __new__(cls, *arguments: Any, **named: Any) -> _Null:
        if arguments or named:
            names = (each.__name__ for each in cls.__mro__ if each in CLASSES.values())
            raise Unsupported(f"MPI.{next(names)}")
        return super().__new__(cls)

    def __bool__(self) -> bool:
        return False

    def __eq__(self, other: object) -> bool:
        return type(other) is type(self)


CLASSES = {name: type(name, (_Null,), {}) for name in ("Grequest", "Session")}
