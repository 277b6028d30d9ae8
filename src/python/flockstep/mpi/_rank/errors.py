"""`MPI.Exception`, and the refusal of what is outside the subset."""
from __future__ import annotations

from typing import Any, TypeVar

from . import constants
from .constants import ERR_UNKNOWN, ERR_UNSUPPORTED_OPERATION, SUCCESS

_T = TypeVar("_T")
_NAMES = {number: name for name, number in vars(constants).items() if name.startswith("ERR_")}


def Get_error_class(errorcode: int) -> int:
    return errorcode if errorcode in _NAMES or errorcode == SUCCESS else ERR_UNKNOWN


def Get_error_string(errorcode: int) -> str:
    return "MPI_SUCCESS" if errorcode == SUCCESS else f"MPI_{_NAMES[Get_error_class(errorcode)]}"


class MpiError(RuntimeError):
    def __init__(self, ierr: int = SUCCESS, text: str = "") -> None:
        super().__init__(ierr, text)
        self.error_code, self.error_class = ierr, Get_error_class(ierr)
        self.error_string = ": ".join(filter(None, (Get_error_string(ierr), text)))

    def Get_error_code(self) -> int:
        return self.error_code

    def Get_error_class(self) -> int:
        return self.error_class

    def Get_error_string(self) -> str:
        return self.error_string

    def __str__(self) -> str:
        return self.error_string

    def __repr__(self) -> str:
        return f"MPI.Exception({self.error_code})"

    def __int__(self) -> int:
        return self.error_code

    def __bool__(self) -> bool:
        return self.error_code != SUCCESS

    def __eq__(self, other: object) -> bool:
        return self.error_code == (other.error_code if isinstance(other, MpiError) else other)

    def __hash__(self) -> int:
        return self.error_code


MpiError.__name__ = MpiError.__qualname__ = "Exception"
MpiError.__module__ = "mpi4py.MPI"


def expect(kind: type[_T], given: object) -> _T:
    if not isinstance(given, kind):
        article = "an" if kind.__name__[0] in "AEIOU" else "a"
        raise TypeError(f"expecting {article} {kind.__name__}, got {type(given).__name__}")
    return given


def refusal_text(feature: str, advice: str = "") -> str:
    return "; ".join(filter(None, (f"flockstep.mpi does not provide {feature}", advice)))


class Unsupported(MpiError, NotImplementedError):
    def __init__(self, feature: str, advice: str = "") -> None:
        super().__init__(ERR_UNSUPPORTED_OPERATION, refusal_text(feature, advice))
        self.args = (feature, advice)


class UnsupportedName(AttributeError, NotImplementedError):
    """With this, `hasattr` tells the truth."""


def refuse_name(owner: str, name: str) -> UnsupportedName:
    return UnsupportedName(refusal_text(f"{owner}.{name}"))


class _RefusingClass(type):
    def __getattr__(cls, name: str) -> Any:
        raise refuse_name(f"MPI.{cls.__name__}", name)


class Refusing(metaclass=_RefusingClass):
    """An object of MPI, on which a missing method is refused by its name."""

    def __getattr__(self, name: str) -> Any:
        raise refuse_name(f"MPI.{type(self).__name__}", name)
