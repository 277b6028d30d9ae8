"""Datatypes that do not describe the array that they are used with."""
from __future__ import annotations

from collections.abc import Sequence

from ..buffers import Buffer
from ..datatypes import basic_of
from .arrays import Element, array_in, element_of
from .reports import Mistake, fail, warn, with_rank

DTYPE_DIFFERS = Mistake(
    "a datatype differs from the dtype of its array",
    "MPI reinterprets the bytes without converting them, so values are garbled or missing",
    "use one dtype on all ranks, and omit the datatype so that mpi4py infers it",
)
WIDTH_DIFFERS = Mistake(
    "uses an integer datatype of the wrong width",
    "this works only for small, non-negative values",
    "omit the datatype so that mpi4py infers it",
)
_COUNT_IN_ELEMENTS = Mistake(
    "uses the array's length as the count of a smaller datatype",
    "MPI transfers only the first part of the array",
    "omit the count and the datatype, or pass a slice if you mean that part",
)


def describe_mismatch(actual: Element, buffer: Buffer) -> str:
    return f"{actual} as {basic_of(buffer.datatype)!r}"


def check_coverage(parts: Sequence[Buffer], site: str) -> None:
    """A datatype of the wrong size copies a whole array intact, but miscounts any part of it.

    `parts` belong to one argument of a call.
    """
    if not parts:
        return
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
            covered = f"which covers {total} of its {len(memory)} bytes"
            details = f"{site} passes {describe_mismatch(actual, part)}, {covered}"
            fail(DTYPE_DIFFERS, with_rank(details))
        return
    # Bytes and pairs of reals can describe any part of an array, but this count is suspicious.
    is_length = sum(part.count for part in parts) * actual.size == len(memory)
    if is_length and parts[0].datatype.is_predefined and parts[0]._start[2] == 0:
        warn(site, _COUNT_IN_ELEMENTS, describe_mismatch(actual, parts[0]))
