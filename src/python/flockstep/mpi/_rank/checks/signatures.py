"""Compares what one side of a transfer sends with what the other side expects."""
from __future__ import annotations

import itertools
from collections.abc import Sequence
from typing import Any, NamedTuple

from ..buffers import Buffer
from ..datatypes import BYTE, Datatype, code_of, definition_of
from ..definitions import Definition, Derived
from .arrays import Array, array_in, element_of, is_reordered
from .dtypes import DTYPE_DIFFERS, WIDTH_DIFFERS
from .reports import Mistake, fail, warn, with_rank

_TYPES_DIFFER = Mistake(
    "sender and receiver disagree on the element type",
    "MPI copies the bytes without converting them, so the values are garbage",
    "use the same dtype on both sides, or MPI.BYTE for raw bytes",
)
_REORDERED = Mistake(
    "transfers data between arrays with different memory layouts",
    "MPI copies the memory without reordering it, so the elements end up in the wrong positions",
    "use the same order on both sides, for example with numpy.ascontiguousarray "
    "or tensor.contiguous()",
)

# A predefined type's name, its representation ("" matches anything), and a length in bytes.
_Run = tuple[str, str, int]


def pattern_of(definition: Definition) -> list[_Run]:
    """The type signature is a repetition of these runs."""
    if not isinstance(definition, Derived):
        name, codes = definition.symbol, code_of(Datatype._for(definition))
        if name in ("BYTE", "PACKED"):
            return [(name, "", 1)]
        return [(name, code, Datatype.fromcode(code).size) for code in codes]
    members = [(count, member) for count, member in definition.members if count * member.size]
    if len(members) == 1:
        return pattern_of(members[0][1])
    runs: list[_Run] = []
    for count, member in members:
        pattern, size = pattern_of(member), count * member.size
        if len(pattern) == 1:
            runs.append((*pattern[0][:2], size))
        else:
            runs += pattern * (size // _length_of(pattern))
    return runs


def _length_of(pattern: Sequence[_Run]) -> int:
    return sum(length for _, _, length in pattern)


class Signature(NamedTuple):
    """One side of a transfer. It travels as JSON."""

    side: str
    size: int = 0
    pattern: Sequence[_Run] = ()
    # None for a pickled object.
    array: Array | None = None
    # A derived datatype may reorder the elements on purpose.
    has_layout: bool = False

    @staticmethod
    def from_json(fields: Sequence[Any]) -> Signature:
        side, size, pattern, array, has_layout = fields
        return Signature(side, size, pattern, array and Array.from_json(array), has_layout)


def signature_for(side: str, size: int, datatype: Datatype, array: Array) -> Signature:
    definition = definition_of(datatype)
    # With bytes or records, the program has chosen to reinterpret the array's memory.
    if element_of(datatype) is None:
        array = array._replace(element=None)
    return Signature(side, size, pattern_of(definition), array, not definition.is_dense)


def signature_of(buffer: Buffer, site: str) -> Signature:
    datatype, exporter = buffer.datatype, buffer._start[0]
    # mpi4py infers UNSIGNED_CHAR for raw memory, although the program named no element type.
    is_array = hasattr(exporter, "dtype") or hasattr(exporter, "typecode")
    if not is_array and definition_of(datatype).symbol == "UNSIGNED_CHAR":
        datatype = BYTE
    return signature_for(with_rank(site), buffer.size, datatype, array_in(buffer))


def compare(sent: Signature, wanted: Signature, site: str) -> None:
    """`site` is this rank's call."""
    _compare_datatypes(sent, wanted)
    source, target = sent.array, wanted.array
    if source is None or target is None or min(sent.size, wanted.size) == 0:
        return
    if source.element and target.element and not source.element.is_like(target.element):
        elements = source.element, target.element
        # A single small integer survives a change of width.
        if all(each.is_integer and sent.size <= each.size for each in elements):
            warn(site, WIDTH_DIFFERS, f"{source.element} into {target.element}")
        else:
            sender = f"{sent.side} sends {source.element} values as MPI.{sent.pattern[0][0]}"
            receiver = f"{wanted.side} stores them in an array of {target.element}"
            fix = "give both arrays the same dtype, for example by converting one with astype()"
            fail(DTYPE_DIFFERS._replace(fix=fix), sender, receiver)
    if is_reordered(source, target) and not (sent.has_layout or wanted.has_layout):
        orders = ("Fortran", "C") if source.is_fortran else ("C", "Fortran")
        details = f"{sent.side} sends {orders[0]} order, but it is received in {orders[1]} order"
        warn(site, _REORDERED, details)


def _compare_datatypes(sent: Signature, wanted: Signature) -> None:
    # Two periodic sequences that agree over the sum of their periods agree everywhere.
    size = min(sent.size, wanted.size, _length_of(sent.pattern) + _length_of(wanted.pattern))
    sent_runs, wanted_runs = itertools.cycle(sent.pattern), itertools.cycle(wanted.pattern)
    sent_end = wanted_end = 0
    while (position := min(sent_end, wanted_end)) < size:
        if sent_end == position:
            sent_name, sent_code, length = next(sent_runs)
            sent_end += length
        if wanted_end == position:
            wanted_name, wanted_code, length = next(wanted_runs)
            wanted_end += length
        if sent_code and wanted_code and sent_code != wanted_code:
            sender = f"{sent.side} sends MPI.{sent_name}"
            fail(_TYPES_DIFFER, sender, f"{wanted.side} expects MPI.{wanted_name}")
