"""Restricts MPI objects to what mpi4py's extension types allow.

These raise the same exceptions as mpi4py, because libraries may try such an operation on any
object, and handle the error.
"""
from __future__ import annotations

import sys
from typing import Any

from ..communicators import PREDEFINED, Comm
from ..error_handlers import own_subclasses
from ..errors import Refusing
from ..groups import GROUP_EMPTY, Group
from ..messages import MESSAGE_NO_PROC, Message
from ..requests import Request
from ..status import Status
from ..waits import is_own
from .hooks import hook

_STATUS_FIELDS = frozenset(vars(Status()))
_OPEN = "_allows_attributes"
_own_classes: set[type] = set()


def restrict_objects() -> None:
    _own_classes.update(own_subclasses(Refusing))
    for kind in _own_classes:
        setattr(kind, "__hash__", None)
    setattr(Refusing, "__setattr__", _set_attribute)
    for kind in (Group, Message, Request):
        setattr(kind, "__reduce_ex__", _reduce)
    setattr(Comm, "__copy__", _copy_communicator)
    setattr(Comm, "__deepcopy__", _copy_communicator)


def allow_attributes(target: Refusing) -> None:
    """Exempts an object whose class mpi4py implements in Python."""
    vars(target)[_OPEN] = True


@hook(Comm, "mprobe", "improbe")
def _exempt_pkl5_message(probe: Any, comm: Comm, *arguments: Any, **named: Any) -> Any:
    message = probe(comm, *arguments, **named)
    if message is not None and hasattr(comm, "_out_of_band"):
        allow_attributes(message)
    return message


def _set_attribute(target: Refusing, name: str, value: object) -> None:
    """Only a subclass that the program defines has room for further attributes."""
    kind = type(target)
    if not is_own(sys._getframe(1)) and kind in _own_classes and _OPEN not in vars(target):
        is_field = kind is Status and name in _STATUS_FIELDS
        if not is_field and not isinstance(getattr(kind, name, None), property):
            raise AttributeError(
                f"cannot set {name!r} on an MPI.{kind.__name__}, as in mpi4py; keep the value "
                "beside the object, for example in a tuple"
            )
    object.__setattr__(target, name, value)


def _reduce(target: Refusing, protocol: int) -> Any:
    if target and target != GROUP_EMPTY and target != MESSAGE_NO_PROC:
        raise _cannot_serialize(target)
    return object.__reduce_ex__(target, protocol)


def _copy_communicator(comm: Comm, _memo: object = None) -> Comm:
    if comm not in PREDEFINED.values():
        raise _cannot_serialize(comm)
    return comm._for(comm._shared)


def _cannot_serialize(target: Refusing) -> ValueError:
    return ValueError(
        f"cannot pickle or copy an MPI.{type(target).__name__} that is not predefined, as in "
        "mpi4py, because its handle is valid only in this process"
    )
