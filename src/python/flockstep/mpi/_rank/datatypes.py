"""`MPI.Datatype`, and the predefined datatypes."""
from __future__ import annotations

import functools
import itertools
import struct
from typing import TYPE_CHECKING, Any

from .attributes import Attributes
from .constants import ERR_TYPE
from .deferred import methods_from
from .errors import MpiError

if TYPE_CHECKING:
    from .layouts import Layout

_LONG_DOUBLE_BYTES = 16
# By NumPy's characters, for which `struct` has none.
_BYTES = {"g": _LONG_DOUBLE_BYTES, "F": 8, "D": 16, "G": 2 * _LONG_DOUBLE_BYTES}
# Names that are joined by "=" are one datatype.
_NAMES_BY_CODE = {
    "?": "C_BOOL=BOOL CXX_BOOL",
    "b": "SIGNED_CHAR CHAR INT8_T=SINT8_T CHARACTER INTEGER1 LOGICAL1",
    "B": "UNSIGNED_CHAR BYTE PACKED UINT8_T",
    "h": "SHORT=SIGNED_SHORT INT16_T=SINT16_T INTEGER2 LOGICAL2",
    "H": "UNSIGNED_SHORT UINT16_T",
    "i": "INT=SIGNED_INT INT32_T=SINT32_T WCHAR INTEGER=F_INT INTEGER4 LOGICAL=F_BOOL LOGICAL4",
    "I": "UNSIGNED=UNSIGNED_INT UINT32_T",
    "l": "LONG=SIGNED_LONG AINT",
    "L": "UNSIGNED_LONG",
    "q": "LONG_LONG=SIGNED_LONG_LONG INT64_T=SINT64_T OFFSET COUNT INTEGER8 LOGICAL8",
    "Q": "UNSIGNED_LONG_LONG UINT64_T",
    "e": "FLOAT16_T",
    "f": "FLOAT REAL=F_FLOAT REAL4",
    "d": "DOUBLE DOUBLE_PRECISION=F_DOUBLE REAL8",
    "g": "LONG_DOUBLE",
    "F": "C_FLOAT_COMPLEX=C_COMPLEX CXX_FLOAT_COMPLEX COMPLEX=F_COMPLEX=F_FLOAT_COMPLEX COMPLEX8",
    "D": "C_DOUBLE_COMPLEX CXX_DOUBLE_COMPLEX DOUBLE_COMPLEX=F_DOUBLE_COMPLEX COMPLEX16",
    "G": "C_LONG_DOUBLE_COMPLEX CXX_LONG_DOUBLE_COMPLEX",
    # A value with its index.
    "hi": "SHORT_INT",
    "ii": "TWOINT=INT_INT",
    "li": "LONG_INT",
    "fi": "FLOAT_INT",
    "di": "DOUBLE_INT",
    "gi": "LONG_DOUBLE_INT",
}
# The optional datatypes of Fortran are null where an implementation lacks them.
_NULL_NAMES = "DATATYPE_NULL INTEGER16 LOGICAL16 REAL2 REAL16 COMPLEX4 COMPLEX32"
# `long` and `long long` are the same where they have the same size.
_SAME_CODES = str.maketrans("lL", "qQ" if struct.calcsize("l") == 8 else "lL")
# Programs use the handles of datatypes and operations as keys. A null object has the handle 0.
HANDLES = itertools.count(1)


class Definition:
    """What all handles of one datatype share."""

    # The name in the module `MPI`, and NumPy's characters. A derived datatype has neither.
    symbol = code = ""
    size: int
    extent: int
    # Whether consecutive elements are one run of bytes from the start of the buffer.
    is_dense: bool
    # The one predefined datatype that it consists of, if there is one.
    basic: Definition | None
    is_committed = True

    def __init__(self, name: str) -> None:
        self.name, self.handle = name, next(HANDLES)
        self.attributes: dict[int, Any] = {}

    def layout(self) -> Layout:
        raise NotImplementedError

    def elements_in(self, size: int) -> int | None:
        """The predefined elements in so many packed bytes. None if these end within one."""
        return None if size % self.size else size // self.size

    def size_of(self, elements: int) -> int:
        return elements * self.size


class _Predefined(Definition):
    def __init__(self, symbol: str, code: str) -> None:
        super().__init__(f"MPI_{symbol}")
        self.symbol, self.code, self.basic = symbol, code, self
        self._sizes = [_BYTES.get(each) or struct.calcsize(each) for each in code]
        self.size, self.extent = sum(self._sizes), len(code) * max(self._sizes)
        self.is_dense = self.size == self.extent

    @functools.cache
    def layout(self) -> Layout:
        from .layouts import contiguous, joined

        widest = max(self._sizes)
        alignment = widest // 2 if self.code in "FDG" else widest
        fields = (contiguous(size, alignment) for size in self._sizes)
        return joined(zip((0, widest), fields)).padded()


@methods_from(
    "derived_datatypes",
    "Create_contiguous Create_vector Create_hvector Create_indexed Create_hindexed Dup Create_dup "
    "Create_indexed_block Create_hindexed_block Create_struct Create_subarray Create_darray "
    "Create_resized Resized",
)
@methods_from(
    "datatype_decoding",
    "Get_envelope Get_contents Match_size combiner contents decode envelope fromcode tocode "
    "typechar typestr __reduce__",
)
@methods_from("packing", "Pack Pack_size Unpack")
class Datatype(Attributes):
    _definition: Definition | None = None

    def __new__(cls, datatype: Datatype | None = None, *_: Any, **__: Any) -> Datatype:
        """As in mpi4py, a subclass gets its datatype without calling `__init__`."""
        self = super().__new__(cls)
        self._definition = None if datatype is None else _checked(datatype)._definition
        return self

    def __init__(self, datatype: Datatype | None = None) -> None:
        pass

    def __bool__(self) -> bool:
        return self._definition is not None

    def __eq__(self, other: object) -> bool:
        return isinstance(other, Datatype) and self._definition is other._definition

    def __hash__(self) -> int:
        return hash(self._definition)

    def __repr__(self) -> str:
        symbol = definition_of(self).symbol if self else "DATATYPE_NULL"
        return f"MPI.{symbol}" if symbol else f"<derived MPI.Datatype of {self.size} bytes>"

    def Commit(self) -> Datatype:
        """Only `--check` requires this call."""
        definition_of(self).is_committed = True
        return self

    def Free(self) -> None:
        if definition_of(self).symbol:
            raise MpiError(ERR_TYPE, "a predefined datatype cannot be freed")
        self._delete_attributes()
        self._definition = None

    def free(self) -> None:
        if not self.is_predefined:
            self.Free()

    def Get_size(self) -> int:
        return definition_of(self).size

    def Get_extent(self) -> tuple[int, int]:
        return self.lb, self.extent

    def Get_true_extent(self) -> tuple[int, int]:
        return self.true_lb, self.true_extent

    def Get_name(self) -> str:
        return definition_of(self).name if self else "MPI_DATATYPE_NULL"

    def Set_name(self, name: str) -> None:
        definition_of(self).name = name

    @property
    def extent(self) -> int:
        return definition_of(self).extent

    size, name = property(Get_size), property(Get_name, Set_name)
    handle = property(lambda self: definition_of(self).handle if self else 0)
    lb = property(lambda self: layout_of(self).lb)
    ub = property(lambda self: layout_of(self).ub)
    true_lb = property(lambda self: layout_of(self).true_lb)
    true_ub = property(lambda self: layout_of(self).true_ub)
    true_extent = property(lambda self: self.true_ub - self.true_lb)
    is_predefined = is_named = property(lambda self: not self or bool(definition_of(self).symbol))

    def _attributes(self) -> dict[int, Any]:
        return definition_of(self).attributes


def _checked(datatype: object) -> Datatype:
    if not isinstance(datatype, Datatype):
        raise TypeError(f"expecting a Datatype, got {type(datatype).__name__}")
    return datatype


def definition_of(datatype: Datatype) -> Definition:
    definition = _checked(datatype)._definition
    if definition is None:
        raise MpiError(ERR_TYPE, "the datatype is DATATYPE_NULL, or was freed")
    return definition


def handle_of(definition: Definition, kind: type[Datatype] = Datatype) -> Datatype:
    datatype = Datatype.__new__(kind)
    datatype._definition = definition
    return datatype


def layout_of(datatype: Datatype) -> Layout:
    return definition_of(datatype).layout()


def basic_of(datatype: Datatype) -> Datatype | None:
    basic = definition_of(datatype).basic
    return None if basic is None else DATATYPES[basic.symbol]


def code_of(datatype: Datatype) -> str:
    """NumPy's characters for the values that a reduction sees. Mixed values are "V"."""
    basic = definition_of(datatype).basic
    return "V" if basic is None else basic.code.translate(_SAME_CODES)


def _named(name: str) -> Datatype:
    """Stored pickles refer to this function."""
    return DATATYPES[name]


DATATYPES = dict.fromkeys(_NULL_NAMES.split(), Datatype())
# By the codes of `struct`, NumPy and the buffer protocol.
BY_CODE: dict[str, Datatype] = {}
for _code, _names in _NAMES_BY_CODE.items():
    for _aliases in (each.split("=") for each in _names.split()):
        DATATYPES.update(dict.fromkeys(_aliases, handle_of(_Predefined(_aliases[0], _code))))
        BY_CODE.setdefault(_code, DATATYPES[_aliases[0]])
BYTE = DATATYPES["BYTE"]

BY_CODE.update({f"Z{code.lower()}": BY_CODE[code] for code in "FDG"})
BY_CODE.update(dict.fromkeys(("c", "s", "1s", "S", "S1"), DATATYPES["CHAR"]))
BY_CODE.update(dict.fromkeys(("u", "w", "1w", "U", "U1"), DATATYPES["WCHAR"]))
BY_CODE.update(dict.fromkeys("PN", BY_CODE["L"]))
BY_CODE.update({"p": DATATYPES["AINT"], "n": DATATYPES["AINT"], "b1": BY_CODE["?"]})
BY_CODE.update(
    {
        f"{kind}{BY_CODE[code].extent}": BY_CODE[code]
        for kind, codes in (("i", "bhiq"), ("u", "BHIQ"), ("f", "efdg"), ("c", "FDG"))
        for code in codes
    }
)
