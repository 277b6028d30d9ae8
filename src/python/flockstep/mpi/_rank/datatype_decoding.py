"""Describes a datatype by the arguments that created it, and by its NumPy type code."""
from __future__ import annotations

from typing import Any

from .definitions import Definition, Derived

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


def numbers_of(definition: Derived) -> tuple[list[int], list[int]]:
    integers: list[int] = []
    addresses: list[int] = []
    for name, value in definition.arguments.items():
        numbers = addresses if name in _ADDRESSES.get(definition.combiner, ()) else integers
        numbers.extend(value if isinstance(value, list) else [value])
    lengths = [len(value) for value in definition.arguments.values() if isinstance(value, list)]
    if lengths:
        integers.insert(2 if definition.combiner == "DARRAY" else 0, lengths[0])
    return integers, addresses


def character_of(definition: Definition | None) -> str:
    if definition is None:
        return ""
    while isinstance(definition, Derived) and definition.combiner == "DUP":
        _, definition = definition.members[0]
    return _TEXT_CODES.get(definition.symbol, definition.code if len(definition.code) == 1 else "V")


def string_of(definition: Definition | None) -> str:
    character = character_of(definition)
    if definition is None or character in ("S", "U"):
        return character and f"{character}1"
    kind = next(kind for kind, codes in _KINDS.items() if character in codes)
    return f"{kind}{definition.extent}"


def _rebuilt(old: object, combiner: str, arguments: dict[str, Any]) -> Any:
    """Stored pickles refer to this function."""
    return getattr(old, f"Create_{combiner.lower()}")(**arguments).Commit()
