"""`MPI.Datatype`, and the predefined datatypes."""
from __future__ import annotations

import copy
import functools
import struct
from collections.abc import Iterable
from typing import Any

from . import constants
from .array_layouts import darray, subarray
from .attributes import Attributes
from .constants import ERR_ARG, ERR_COUNT, ERR_TYPE, ORDER_C
from .datatype_decoding import _rebuilt, character_of, numbers_of, string_of
from .definitions import Definition, Derived, Predefined
from .errors import MpiError, expect
from .integers import integer_of, integers_of
from .layouts import Layout, joined
from .packing import pack, unpack

_TYPECLASSES = {
    getattr(constants, f"TYPECLASS_{name}"): name
    for name in ("INTEGER", "REAL", "COMPLEX", "LOGICAL")
}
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
    "f": "FLOAT REAL=F_FLOAT REAL4 FLOAT32_T",
    "d": "DOUBLE DOUBLE_PRECISION=F_DOUBLE REAL8 FLOAT64_T",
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
# Optional datatypes are null where an implementation lacks them.
_NULL_NAMES = "DATATYPE_NULL BFLOAT16_T INTEGER16 LOGICAL16 REAL2 REAL16 COMPLEX4 COMPLEX32"
# `long` and `long long` are the same where they have the same size.
_SAME_CODES = str.maketrans("lL", "qQ" if struct.calcsize("l") == 8 else "lL")


class Datatype(Attributes):
    _NULL_ERROR = ERR_TYPE, "the datatype is DATATYPE_NULL, or was freed"

    def __new__(cls, datatype: Datatype | None = None, *_: Any, **__: Any) -> Datatype:
        """As in mpi4py, a subclass gets its datatype without calling `__init__`."""
        return cls._for(None if datatype is None else expect(Datatype, datatype)._shared)

    def __init__(self, datatype: Datatype | None = None) -> None:
        pass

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
        self._shared = None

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
    lb = property(lambda self: layout_of(self).lb)
    ub = property(lambda self: layout_of(self).ub)
    true_lb = property(lambda self: layout_of(self).true_lb)
    true_ub = property(lambda self: layout_of(self).true_ub)
    true_extent = property(lambda self: self.true_ub - self.true_lb)
    is_predefined = is_named = property(lambda self: not self or bool(definition_of(self).symbol))

    def Dup(self) -> Datatype:
        duplicate = _derive(self, "DUP", layout_of(self))
        self._copy_attributes(duplicate)
        return duplicate

    def Create_contiguous(self, count: int) -> Datatype:
        count = _count_of(count)
        return _derive(self, "CONTIGUOUS", layout_of(self).repeated(count), count=count)

    def Create_vector(self, count: int, blocklength: int, stride: int) -> Datatype:
        return _vector(self, "VECTOR", self.extent, count, blocklength, stride)

    def Create_hvector(self, count: int, blocklength: int, stride: int) -> Datatype:
        return _vector(self, "HVECTOR", 1, count, blocklength, stride)

    def Create_indexed(self, blocklengths: Iterable[int], displacements: Iterable[int]) -> Datatype:
        return _indexed(self, "INDEXED", self.extent, blocklengths, displacements)

    def Create_hindexed(
        self, blocklengths: Iterable[int], displacements: Iterable[int]
    ) -> Datatype:
        return _indexed(self, "HINDEXED", 1, blocklengths, displacements)

    def Create_indexed_block(self, blocklength: int, displacements: Iterable[int]) -> Datatype:
        return _indexed_block(self, "INDEXED_BLOCK", self.extent, blocklength, displacements)

    def Create_hindexed_block(self, blocklength: int, displacements: Iterable[int]) -> Datatype:
        return _indexed_block(self, "HINDEXED_BLOCK", 1, blocklength, displacements)

    @classmethod
    def Create_struct(
        cls, blocklengths: Iterable[int], displacements: Iterable[int],
        datatypes: Iterable[Datatype],
    ) -> Datatype:
        definitions = list(map(definition_of, datatypes))
        counts = list(map(_count_of, integers_of(blocklengths, len(definitions))))
        shifts = integers_of(displacements, len(definitions))
        members = list(zip(counts, definitions))
        layout = joined(zip(shifts, (each.layout().repeated(count) for count, each in members)))
        arguments = {"blocklengths": counts, "displacements": shifts}
        return cls._for(Derived("STRUCT", arguments, layout, members))

    def Create_resized(self, lb: int, extent: int) -> Datatype:
        lb, extent = integer_of(lb), integer_of(extent)
        return _derive(self, "RESIZED", layout_of(self).resized(lb, extent), lb=lb, extent=extent)

    def Create_subarray(
        self, sizes: Iterable[int], subsizes: Iterable[int], starts: Iterable[int],
        order: int = ORDER_C,
    ) -> Datatype:
        sizes = integers_of(sizes)
        subsizes, starts = integers_of(subsizes, len(sizes)), integers_of(starts, len(sizes))
        layout = subarray(layout_of(self), sizes, subsizes, starts, order)
        return _derive(
            self, "SUBARRAY", layout, sizes=sizes, subsizes=subsizes, starts=starts, order=order
        )

    def Create_darray(
        self, size: int, rank: int, gsizes: Iterable[int], distribs: Iterable[int],
        dargs: Iterable[int], psizes: Iterable[int], order: int = ORDER_C,
    ) -> Datatype:
        size, rank = integer_of(size), integer_of(rank)
        gsizes = list(map(_count_of, integers_of(gsizes)))
        distribs, dargs = integers_of(distribs, len(gsizes)), integers_of(dargs, len(gsizes))
        psizes = list(map(_count_of, integers_of(psizes, len(gsizes))))
        layout = darray(layout_of(self), size, rank, gsizes, distribs, dargs, psizes, order)
        return _derive(
            self, "DARRAY", layout, size=size, rank=rank, gsizes=gsizes, distribs=distribs,
            dargs=dargs, psizes=psizes, order=order,
        )

    Create_dup, Resized = Dup, Create_resized

    def Get_envelope(self) -> tuple[int, ...]:
        definition = definition_of(self)
        if not isinstance(definition, Derived):
            return 0, 0, 0, 0, constants.COMBINER_NAMED
        integers, addresses, counts, datatypes = Datatype.Get_contents(self)
        combiner = getattr(constants, f"COMBINER_{definition.combiner}")
        return len(integers), len(addresses), len(counts), len(datatypes), combiner

    def Get_contents(self) -> tuple[list[int], list[int], list[int], list[Datatype]]:
        """The integers, addresses, large counts and datatypes, in the order of the C interface."""
        definition = definition_of(self)
        if not isinstance(definition, Derived):
            raise MpiError(ERR_TYPE, "Get_contents requires a derived datatype")
        integers, addresses = numbers_of(definition)
        return integers, addresses, [], _members_of(definition)

    def decode(self) -> tuple[Datatype, str, dict[str, Any]]:
        definition = definition_of(self)
        if not isinstance(definition, Derived):
            return self, "NAMED", {}
        arguments = {name: copy.copy(value) for name, value in definition.arguments.items()}
        members = _members_of(definition)
        if definition.combiner == "STRUCT":
            return DATATYPES["DATATYPE_NULL"], "STRUCT", {**arguments, "datatypes": members}
        return members[0], definition.combiner, arguments

    def __reduce__(self) -> tuple[Any, ...]:
        symbol = definition_of(self).symbol if self else "DATATYPE_NULL"
        if not symbol:
            return _rebuilt, Datatype.decode(self)
        original = DATATYPES[symbol]
        return (_named, (symbol,)) if self is original else (Datatype, (original,))

    def tocode(self) -> str:
        if character_of(self._shared) in ("", "V"):
            raise ValueError(f"cannot map {self!r} to a type code")
        return character_of(self._shared)

    @staticmethod
    def fromcode(code: str) -> Datatype:
        if code not in BY_CODE:
            raise ValueError(f"cannot map the type code {code!r} to a datatype")
        return BY_CODE[code]

    @staticmethod
    def Match_size(typeclass: int, size: int) -> Datatype:
        datatype = DATATYPES.get(f"{_TYPECLASSES.get(typeclass)}{size}")
        if not datatype:
            name = _TYPECLASSES.get(typeclass, typeclass)
            raise MpiError(ERR_ARG, f"there is no {size}-byte datatype in the type class {name}")
        return datatype

    envelope, contents = property(Get_envelope), property(Get_contents)
    combiner = property(lambda self: self.envelope[-1])
    typechar = property(lambda self: character_of(self._shared))
    typestr = property(lambda self: string_of(self._shared))

    def Pack(self, inbuf: object, outbuf: object, position: int, comm: object) -> int:
        return pack(layout_of(self), inbuf, outbuf, integer_of(position))

    def Unpack(self, inbuf: object, position: int, outbuf: object, comm: object) -> int:
        return unpack(layout_of(self), inbuf, integer_of(position), outbuf)

    def Pack_size(self, count: int, comm: object) -> int:
        return integer_of(count) * self.Get_size()

    def _attributes(self) -> dict[int, Any]:
        return definition_of(self).attributes


def definition_of(datatype: Datatype) -> Definition:
    definition: Definition = expect(Datatype, datatype)._require()
    return definition


def layout_of(datatype: Datatype) -> Layout:
    return definition_of(datatype).layout()


def basic_of(datatype: Datatype) -> Datatype | None:
    basic = definition_of(datatype).basic
    return None if basic is None else DATATYPES[basic.symbol]


def code_of(datatype: Datatype) -> str:
    """NumPy's characters for the values that a reduction sees. Mixed values are "V"."""
    basic = definition_of(datatype).basic
    return "V" if basic is None else basic.code.translate(_SAME_CODES)


def _derive(old: Datatype, combiner: str, layout: Layout, **arguments: Any) -> Datatype:
    member = definition_of(old)
    count = layout.size // member.size if member.size else 0
    return old._for(Derived(combiner, arguments, layout, [(count, member)]))


def _vector(
    old: Datatype, combiner: str, unit: int, count: int, blocklength: int, stride: int
) -> Datatype:
    count, blocklength, stride = _count_of(count), _count_of(blocklength), integer_of(stride)
    layout = layout_of(old).repeated(blocklength).repeated(count, stride * unit)
    return _derive(old, combiner, layout, count=count, blocklength=blocklength, stride=stride)


def _indexed(
    old: Datatype, combiner: str, unit: int, blocklengths: Iterable[int], shifts: Iterable[int]
) -> Datatype:
    counts = list(map(_count_of, integers_of(blocklengths)))
    shifts, block_of = integers_of(shifts, len(counts)), functools.cache(layout_of(old).repeated)
    layout = joined((shift * unit, block_of(count)) for shift, count in zip(shifts, counts))
    return _derive(old, combiner, layout, blocklengths=counts, displacements=shifts)


def _indexed_block(
    old: Datatype, combiner: str, unit: int, blocklength: int, shifts: Iterable[int]
) -> Datatype:
    blocklength, shifts = _count_of(blocklength), integers_of(shifts)
    block = layout_of(old).repeated(blocklength)
    layout = joined((shift * unit, block) for shift in shifts)
    return _derive(old, combiner, layout, blocklength=blocklength, displacements=shifts)


def _count_of(given: int) -> int:
    count = integer_of(given)
    if count < 0:
        raise MpiError(ERR_COUNT, f"the count must be non-negative, not {count}")
    return count


def _members_of(definition: Derived) -> list[Datatype]:
    return [_own_handle(member) for _, member in definition.members]


def _own_handle(member: Definition) -> Datatype:
    """The program frees a derived member, which must not delete the original's attributes."""
    if not isinstance(member, Derived):
        return DATATYPES[member.symbol]
    own = Derived(member.combiner, member.arguments, member.layout(), member.members)
    return Datatype._for(own)


def _named(name: str) -> Datatype:
    """Stored pickles refer to this function."""
    return DATATYPES[name]


DATATYPES = dict.fromkeys(_NULL_NAMES.split(), Datatype())
# By the codes of `struct`, NumPy and the buffer protocol.
BY_CODE: dict[str, Datatype] = {}
for _code, _names in _NAMES_BY_CODE.items():
    for _aliases in (each.split("=") for each in _names.split()):
        DATATYPES.update(dict.fromkeys(_aliases, Datatype._for(Predefined(_aliases[0], _code))))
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
