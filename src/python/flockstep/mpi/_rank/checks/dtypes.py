"""Datatypes that do not describe the array that they are used with."""
from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from ..buffers import Buffer
from ..datatypes import BYTE, basic_of, definition_of
from .arrays import Element, array_in, element_of
from .reports import Mistake, fail, warn, with_rank

DTYPE_DIFFERS = Mistake(
    "an array's values are misread as a different type",
    "MPI reinterprets the bytes without converting them, so values are garbled or missing",
    "pass a datatype that matches the array's dtype, or omit it so that mpi4py infers it",
)
WIDTH_DIFFERS = Mistake(
    "uses an integer datatype of the wrong width",
    "this works only for small, non-negative values",
    "omit the datatype so that mpi4py infers it",
)
_FIELD_SPLIT = DTYPE_DIFFERS._replace(
    fix="use mpi4py.util.dtlib.from_numpy_dtype, which takes the offsets and extent from the dtype"
)
_COUNT_IN_ELEMENTS = Mistake(
    "transfers only the first part of its array",
    "the count is the array's length, but the datatype is smaller than an array element",
    "omit the count and the datatype so that mpi4py infers them",
)


def describe_mismatch(actual: Element, buffer: Buffer) -> str:
    return f"{actual} as {basic_of(buffer.datatype)!r}"


def check_coverage(parts: Sequence[Buffer], site: str) -> None:
    """A datatype of the wrong size copies a whole array intact, but miscounts any part of it.

    `parts` belong to one argument of a call.
    """
    if not parts:
        return
    _check_fields(max(parts, key=lambda part: part.size), site)
    memory = parts[0]._start[1]
    total = sum(part.size for part in parts)
    if not 0 < total < len(memory) or (actual := array_in(parts[0]).element) is None:
        return
    for part in parts:
        declared = element_of(part.datatype) if part.size else None
        if declared is None or declared.size == actual.size or declared.is_like(actual):
            continue
        is_one_integer = total == declared.size and actual.is_integer and declared.is_integer
        # On a little-endian CPU, the first bytes of a small integer hold its whole value.
        if is_one_integer and part._start[2] == 0 and not any(memory[total:actual.size]):
            warn(site, WIDTH_DIFFERS, describe_mismatch(actual, part))
        else:
            covered = f"which covers only {total} of the array's {len(memory)} bytes"
            details = f"{site} passes {describe_mismatch(actual, part)}, {covered}"
            fail(DTYPE_DIFFERS, with_rank(details))
        return
    # Bytes and pairs of reals can describe any part of an array, but this count is suspicious.
    is_length = sum(part.count for part in parts) * actual.size == len(memory)
    if is_length and parts[0].datatype.is_predefined and parts[0]._start[2] == 0:
        warn(site, _COUNT_IN_ELEMENTS, describe_mismatch(actual, parts[0]))


def _check_fields(buffer: Buffer, site: str) -> None:
    """In a structured array, a gap of the datatype must not begin or end within a number."""
    exporter, memory, origin = buffer._start
    dtype: Any = getattr(exporter, "dtype", None)
    if not getattr(dtype, "names", None) or buffer.size in (0, len(memory)):
        return
    definition = definition_of(buffer.datatype)
    if definition.is_dense or basic_of(buffer.datatype) == BYTE:
        return
    # The second element shows a wrong extent.
    runs = list(definition.layout().repeated(min(buffer.count, 2)).runs())
    edges = {origin + at for at, _ in runs} ^ {origin + at + size for at, size in runs}
    for edge in sorted(edges):
        if 0 < edge < len(memory) and _is_within_number(dtype, edge):
            fail(
                _FIELD_SPLIT,
                with_rank(
                    f"{site} uses a datatype whose offsets do not match the fields of the "
                    f"structured array (first mismatch at byte {edge})"
                ),
            )


def _is_within_number(dtype: Any, position: int) -> bool:
    position %= dtype.itemsize
    if dtype.names is None:
        return dtype.kind in "iuf" and position > 0
    return any(
        offset < position < offset + field.itemsize
        and _is_within_number(field.base, position - offset)
        for field, offset, *_ in dtype.fields.values()
    )
