"""MPI's predefined datatypes."""
from __future__ import annotations

import struct
from typing import Any

from .constants import ERR_TYPE
from .errors import MpiError, Refusing, Unsupported

_LONG_DOUBLE_BYTES = 16
# By NumPy's characters, for which `struct` has none.
_BYTES = {"g": _LONG_DOUBLE_BYTES, "F": 8, "D": 16, "G": 2 * _LONG_DOUBLE_BYTES}
_NAMES_BY_CODE = {
    "?": "C_BOOL BOOL CXX_BOOL",
    "b": "SIGNED_CHAR CHAR INT8_T SINT8_T CHARACTER INTEGER1",
    "B": "UNSIGNED_CHAR BYTE PACKED UINT8_T",
    "h": "SHORT SIGNED_SHORT INT16_T SINT16_T INTEGER2",
    "H": "UNSIGNED_SHORT UINT16_T",
    "i": "INT SIGNED_INT INT32_T SINT32_T WCHAR INTEGER INTEGER4 LOGICAL",
    "I": "UNSIGNED UNSIGNED_INT UINT32_T",
    "l": "LONG SIGNED_LONG AINT",
    "L": "UNSIGNED_LONG",
    "q": "LONG_LONG SIGNED_LONG_LONG INT64_T SINT64_T OFFSET COUNT INTEGER8",
    "Q": "UNSIGNED_LONG_LONG UINT64_T",
    "e": "FLOAT16_T",
    "f": "FLOAT REAL REAL4 F_FLOAT",
    "d": "DOUBLE DOUBLE_PRECISION REAL8 F_DOUBLE",
    "g": "LONG_DOUBLE",
    "F": "C_FLOAT_COMPLEX C_COMPLEX CXX_FLOAT_COMPLEX COMPLEX COMPLEX8 F_COMPLEX F_FLOAT_COMPLEX",
    "D": "C_DOUBLE_COMPLEX CXX_DOUBLE_COMPLEX DOUBLE_COMPLEX COMPLEX16 F_DOUBLE_COMPLEX",
    "G": "C_LONG_DOUBLE_COMPLEX CXX_LONG_DOUBLE_COMPLEX",
    # A value with its index, and the padding of C.
    "hi0h": "SHORT_INT",
    "ii0i": "TWOINT INT_INT",
    "li0l": "LONG_INT",
    "fi0f": "FLOAT_INT",
    "di0d": "DOUBLE_INT",
    "": "DATATYPE_NULL",
}


class Datatype(Refusing):
    def __init__(self, datatype: Datatype | None = None) -> None:
        self._name: str = "DATATYPE_NULL" if datatype is None else datatype._name
        self.code: str = "" if datatype is None else datatype.code

    def __getattr__(self, name: str) -> Any:
        if name.startswith("Create_") or name in ("Commit", "Dup"):
            raise Unsupported(f"derived datatypes (Datatype.{name})")
        return super().__getattr__(name)

    def __bool__(self) -> bool:
        return self.code != ""

    def __eq__(self, other: object) -> bool:
        return isinstance(other, Datatype) and self._name == other._name

    def __hash__(self) -> int:
        return hash(self._name)

    def __repr__(self) -> str:
        return f"MPI.{self._name}"

    def __reduce__(self) -> tuple[Any, ...]:
        return _named, (self._name,)

    @property
    def extent(self) -> int:
        if not self:
            raise MpiError(ERR_TYPE, "DATATYPE_NULL has no size")
        return _BYTES.get(self.code) or struct.calcsize(self.code)

    @property
    def layout(self) -> str:
        """Like `code`, but `long` and `long long` are the same where they have the same size."""
        is_long = self.code in ("l", "L") and self.extent == 8
        return {"l": "q", "L": "Q"}[self.code] if is_long else self.code

    def Get_size(self) -> int:
        return self.extent if len(self.code) < 2 else sum(map(struct.calcsize, self.code[:2]))

    def Get_extent(self) -> tuple[int, int]:
        return 0, self.extent

    def Get_name(self) -> str:
        return f"MPI_{self._name}"

    size = property(Get_size)
    name = property(Get_name)
    is_predefined = is_named = True
    lb = 0


def _predefined(name: str, code: str) -> Datatype:
    datatype = Datatype()
    datatype._name, datatype.code = name, code
    return datatype


def _named(name: str) -> Datatype:
    return DATATYPES[name]


DATATYPES = {
    name: _predefined(name, code)
    for code, names in _NAMES_BY_CODE.items()
    for name in names.split()
}
BYTE = DATATYPES["BYTE"]

# By the codes of `struct`, NumPy and the buffer protocol.
BY_CODE = {code: DATATYPES[names.split()[0]] for code, names in _NAMES_BY_CODE.items() if code}
BY_CODE.update({f"Z{code.lower()}": BY_CODE[code] for code in "FDG"})
BY_CODE.update(dict.fromkeys(("c", "s", "1s", "S", "S1"), DATATYPES["CHAR"]))
BY_CODE.update(dict.fromkeys(("u", "w", "1w", "U1"), DATATYPES["WCHAR"]))
BY_CODE.update({"p": DATATYPES["AINT"], "n": DATATYPES["AINT"], "b1": BY_CODE["?"]})
BY_CODE.update(
    {
        f"{kind}{BY_CODE[code].extent}": BY_CODE[code]
        for kind, codes in (("i", "bhiq"), ("u", "BHIQ"), ("f", "efd"), ("c", "FD"))
        for code in codes
    }
)
