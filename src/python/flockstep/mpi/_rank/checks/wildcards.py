"""Tells ANY_SOURCE and ANY_TAG from each other, and from a -1 that the program has computed.

Both are -1 here and in Open MPI. In MPICH, ANY_SOURCE is -2, and a source of -1 is PROC_NULL.
"""
from __future__ import annotations

import inspect
from collections.abc import Callable, Iterator
from typing import Any

from .. import constants
from .reports import Mistake

_SOURCE_MINUS_ONE = Mistake(
    "passes -1 as the source",
    "Open MPI reads it as ANY_SOURCE, but MPICH as PROC_NULL, and silently receives nothing",
    "pass MPI.ANY_SOURCE or MPI.PROC_NULL, or (rank - 1) % size in a ring",
)
_SOURCE_AS_TAG = Mistake(
    "passes ANY_SOURCE as the tag",
    "Open MPI reads it as ANY_TAG, but MPICH rejects it with MPI_ERR_TAG",
    "pass MPI.ANY_TAG",
)


class _AnySource(int):
    """Copies keep its identity, but a pickle must not refer to this module."""

    def __reduce__(self) -> tuple[Any, ...]:
        return int, (int(self),)

    def __copy__(self) -> int:
        return self

    def __deepcopy__(self, _memo: object) -> int:
        return self


ANY_SOURCE = _AnySource(constants.ANY_SOURCE)

Inspector = Callable[[tuple[Any, ...], dict[str, Any]], Iterator[Mistake]]


def inspector_for(name: str, method: Callable[..., Any]) -> Inspector | None:
    """Returns a function that finds the mistakes in the arguments of a receive or probe."""
    if "recv" not in name.lower() and "probe" not in name.lower():
        return None
    parameters = list(inspect.signature(method).parameters)
    # The probes of `Message` pass on their arguments after the communicator.
    if "wanted" in parameters:
        parameters = ["comm", "source", "tag"]
    if "source" not in parameters:
        return None
    tag = "recvtag" if "recvtag" in parameters else "tag"

    def mistakes_in(arguments: tuple[Any, ...], named: dict[str, Any]) -> Iterator[Mistake]:
        given = dict(zip(parameters, arguments), **named)
        source = given.get("source", ANY_SOURCE)
        if source is not ANY_SOURCE and source == constants.ANY_SOURCE:
            yield _SOURCE_MINUS_ONE
        if given.get(tag) is ANY_SOURCE:
            yield _SOURCE_AS_TAG

    return mistakes_in
