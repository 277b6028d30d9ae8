"""The methods of `MPI.Datatype` that tell how it was made, and which type code it has."""
from __future__ import annotations

import copy
from typing import Any

from . import constants
from .constants import ERR_ARG, ERR_TYPE, TYPECLASS_COMPLEX, TYPECLASS_INTEGER, TYPECLASS_REAL
from .datatypes import BY_CODE, DATATYPES, Datatype, Definition, _named, definition_of, handle_of
from .derived_datatypes import Derived
from .errors import MpiError

# The arguments that are in bytes. MPI lists them apart from the other integers.
_ADDRESSES = {
    "HVECTOR": ["stride"],
    "HINDEXED": ["displacements"],
    "HINDEXED_BLOCK": ["displacements"],
    "STRUCT": ["displacements"],
    "RESIZED": ["lb", "extent"],
}
_TEXT_CODES = {"CHAR": "S", "CHARACTER": "S", "WCHAR": "U"}
_KINDS = {"b": "?", "i": "bhilq", "u": "BHILQ", "f": "efdg", "c": "FDG", "V": "V"}
_TYPECLASSES = {TYPECLASS_INTEGER: "INTEGER", TYPECLASS_REAL: "REAL", TYPECLASS_COMPLEX: "COMPLEX"}


def Get_envelope(self: Datatype) -> tuple[int, ...]:
    definition = definition_of(self)
    if not isinstance(definition, Derived):
        return 0, 0, 0, 0, constants.COMBINER_NAMED
    integers, addresses, counts, datatypes = Get_contents(self)
    combiner = getattr(constants, f"COMBINER_{definition.combiner}")
    return len(integers), len(addresses), len(counts), len(datatypes), combiner


def Get_contents(self: Datatype) -> tuple[list[int], list[int], list[int], list[Datatype]]:
    """The integers, addresses, large counts and datatypes, in the order of the C interface."""
    definition = definition_of(self)
    if not isinstance(definition, Derived):
        raise MpiError(ERR_TYPE, "a predefined datatype has no contents")
    integers: list[int] = []
    addresses: list[int] = []
    for name, value in definition.arguments.items():
        numbers = addresses if name in _ADDRESSES.get(definition.combiner, ()) else integers
        numbers.extend(value if isinstance(value, list) else [value])
    lengths = [len(value) for value in definition.arguments.values() if isinstance(value, list)]
    if lengths:
        integers.insert(2 if definition.combiner == "DARRAY" else 0, lengths[0])
    return integers, addresses, [], _members_of(definition)


def decode(self: Datatype) -> tuple[Datatype, str, dict[str, Any]]:
    definition = definition_of(self)
    if not isinstance(definition, Derived):
        return self, "NAMED", {}
    arguments = {name: copy.copy(value) for name, value in definition.arguments.items()}
    members = _members_of(definition)
    if definition.combiner == "STRUCT":
        return DATATYPES["DATATYPE_NULL"], "STRUCT", {**arguments, "datatypes": members}
    return members[0], definition.combiner, arguments


def __reduce__(self: Datatype) -> tuple[Any, ...]:
    symbol = definition_of(self).symbol if self else "DATATYPE_NULL"
    if not symbol:
        return _rebuilt, decode(self)
    return (_named, (symbol,)) if self is DATATYPES[symbol] else (Datatype, (DATATYPES[symbol],))


def tocode(self: Datatype) -> str:
    if _character_of(self) in ("", "V"):
        raise ValueError(f"cannot map {self!r} to a type code")
    return _character_of(self)


@staticmethod  # type: ignore[misc]
def fromcode(code: str) -> Datatype:
    if code not in BY_CODE:
        raise ValueError(f"cannot map the type code {code!r} to a datatype")
    return BY_CODE[code]


@staticmethod  # type: ignore[misc]
def Match_size(typeclass: int, size: int) -> Datatype:
    datatype = DATATYPES.get(f"{_TYPECLASSES.get(typeclass)}{size}")
    if not datatype:
        raise MpiError(ERR_ARG, f"the type class {typeclass} has no datatype of {size} bytes")
    return datatype


def _character_of(datatype: Datatype) -> str:
    if not datatype:
        return ""
    definition = definition_of(datatype)
    while isinstance(definition, Derived) and definition.combiner == "DUP":
        _, definition = definition.members[0]
    return _TEXT_CODES.get(definition.symbol, definition.code if len(definition.code) == 1 else "V")


def _string_of(datatype: Datatype) -> str:
    character = _character_of(datatype)
    if character in ("", "S", "U"):
        return character and f"{character}1"
    return next(f"{kind}{datatype.extent}" for kind, codes in _KINDS.items() if character in codes)


def _members_of(definition: Derived) -> list[Datatype]:
    return [_own_handle(member) for _, member in definition.members]


def _own_handle(member: Definition) -> Datatype:
    """The program frees a derived member, which must not delete the original's attributes."""
    if not isinstance(member, Derived):
        return DATATYPES[member.symbol]
    return handle_of(Derived(member.combiner, member.arguments, member.layout(), member.members))


def _rebuilt(old: Datatype, combiner: str, arguments: dict[str, Any]) -> Any:
    return getattr(old, f"Create_{combiner.lower()}")(**arguments).Commit()


envelope, contents = property(Get_envelope), property(Get_contents)
combiner = property(lambda self: Get_envelope(self)[-1])
typechar, typestr = property(_character_of), property(_string_of)
