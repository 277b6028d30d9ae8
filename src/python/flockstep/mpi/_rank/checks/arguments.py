"""Checks each buffer and datatype as a call parses it, and records the buffers in the `Call`."""
from __future__ import annotations

from collections.abc import Iterable
from typing import Any

from .. import communicators, integers
from ..buffers import Buffer
from ..datatypes import Datatype, definition_of
from ..files.views import View
from .calls import current
from .dtypes import check_coverage
from .hooks import hook
from .reports import Mistake, call_site, fail, with_rank

_UNCOMMITTED = Mistake(
    "a datatype is used without Commit",
    "MPI rejects it with MPI_ERR_TYPE",
    "call Commit() on the datatype before its first use",
)
_NO_INTEGER = Mistake(
    "a count, displacement or dimension is not an integer",
    "mpi4py raises TypeError, even if the value is a whole number",
    "divide with // instead of /, and convert other values with int() or astype(int)",
)


@hook(integers, "_truncated")
def _refuse_float(truncated: Any, given: object) -> None:
    truncated(given)
    kind = f"{type(given).__module__}.{type(given).__name__}".removeprefix("builtins.")
    fail(_NO_INTEGER, with_rank(f"{call_site()} passes {given} ({kind})"))


@hook(communicators, "grid_for")
def _check_periods(grid_for: Any, size: int, dims: object, periods: Any) -> Any:
    is_listed = isinstance(periods, Iterable)
    return grid_for(size, dims, integers.integers_of(periods) if is_listed else periods)


def require_commit(datatype: Datatype) -> None:
    if not definition_of(datatype).is_committed:
        fail(_UNCOMMITTED, with_rank(call_site() if current.call is None else current.call.site))


@hook(View, "__init__")
def _set_view(create: Any, view: View, *arguments: Any) -> None:
    create(view, *arguments)
    for datatype in arguments[1:3]:
        require_commit(datatype)


@hook(Buffer, "__init__")
def _take_buffer(create: Any, buffer: Buffer, *arguments: Any) -> None:
    create(buffer, *arguments)
    require_commit(buffer.datatype)
    if current.call is not None:
        current.call.add(buffer)
        # A collective divides an array into parts, which are checked together when it begins.
        if not current.call.is_collective:
            check_coverage([buffer], current.call.site)
