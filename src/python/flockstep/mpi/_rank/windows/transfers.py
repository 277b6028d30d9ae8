"""The calls of `MPI.Win` that move data.

A call that fetches waits for its result, unless it returns a request. MPI promises the result only
after a flush, but many programs use it at once, because that works with MPI on one host.
"""
from __future__ import annotations

from typing import Any

from ..buffers import Buffer, buffer_of
from ..constants import (
    ERR_COUNT,
    ERR_DISP,
    ERR_OP,
    ERR_RMA_RANGE,
    ERR_TRUNCATE,
    ERR_TYPE,
    PROC_NULL,
    WIN_FLAVOR_DYNAMIC,
    WIN_FLAVOR_SHARED,
)
from ..datatypes import Datatype, basic_of, code_of, layout_of
from ..errors import MpiError
from ..integers import index_of
from ..matching import Operation
from ..operations import SUM, Op
from ..requests import Request, request_for
from .epochs import begin_access
from .state import Window, WindowHandle
from .target import NO_OP, REPLACE, Region


class Transfers(WindowHandle):
    """Its public methods never call each other through `self`: a subclass may replace one."""

    def Put(self, origin: object, target_rank: int, target: object = None) -> None:
        if target_rank != PROC_NULL:
            given = buffer_of(origin)
            _Access(self._require(), target_rank, target, given).update("put", given)

    def Get(self, origin: object, target_rank: int, target: object = None) -> None:
        Transfers.Rget(self, origin, target_rank, target).Wait()

    def Accumulate(
        self, origin: object, target_rank: int, target: object = None, op: Op = SUM
    ) -> None:
        if target_rank != PROC_NULL:
            given = buffer_of(origin)
            access = _Access(self._require(), target_rank, target, given)
            access.update("accumulate", given, op, access.operand_type(given, op))

    def Get_accumulate(
        self, origin: object, result: object, target_rank: int, target: object = None, op: Op = SUM
    ) -> None:
        Transfers.Rget_accumulate(self, origin, result, target_rank, target, op).Wait()

    def Fetch_and_op(
        self, origin: object, result: object, target_rank: int, target_disp: int = 0, op: Op = SUM
    ) -> None:
        if target_rank != PROC_NULL:
            is_read = op == NO_OP and origin is None
            _check_single(buffer_of(result), buffer_of(result if is_read else origin))
            Transfers.Get_accumulate(self, origin, result, target_rank, target_disp, op)

    def Compare_and_swap(
        self,
        origin: object,
        compare: object,
        result: object,
        target_rank: int,
        target_disp: int = 0,
    ) -> None:
        if target_rank != PROC_NULL:
            given, expected = buffer_of(origin), buffer_of(compare)
            old = buffer_of(result, is_written=True)
            _check_single(given, expected, old)
            access = _Access(self._require(), target_rank, target_disp, given)
            access.fetch("compare_and_swap", given, old, bytes(expected.read())).Wait()

    def Rput(self, origin: object, target_rank: int, target: object = None) -> Request:
        Transfers.Put(self, origin, target_rank, target)
        return _completed()

    def Rget(self, origin: object, target_rank: int, target: object = None) -> Request:
        if target_rank == PROC_NULL:
            return _completed()
        result = buffer_of(origin, is_written=True)
        return _Access(self._require(), target_rank, target, result).fetch("get", None, result)

    def Raccumulate(
        self, origin: object, target_rank: int, target: object = None, op: Op = SUM
    ) -> Request:
        Transfers.Accumulate(self, origin, target_rank, target, op)
        return _completed()

    def Rget_accumulate(
        self, origin: object, result: object, target_rank: int, target: object = None, op: Op = SUM
    ) -> Request:
        if target_rank == PROC_NULL or (op == NO_OP and origin is None):
            return Transfers.Rget(self, result, target_rank, target)
        given, old = buffer_of(origin), buffer_of(result, is_written=True)
        access = _Access(self._require(), target_rank, target, given)
        if op == NO_OP:
            return access.fetch("get", None, old)
        return access.fetch("accumulate", given, old, op, access.operand_type(given, op))


class _Access:
    """The checked target of one call."""

    def __init__(self, window: Window, rank: int, target: object, default: Buffer) -> None:
        self._window, self._rank = window, window.context.checked_rank(rank)
        displacement, count, self._datatype = _parse_target(target, default)
        layout = layout_of(self._datatype).repeated(count)
        self._region = Region(displacement * window.units[self._rank], layout)
        self._size = layout.size
        size = window.sizes[self._rank]
        is_checked = window.flavor != WIN_FLAVOR_DYNAMIC and self._size > 0
        if is_checked and not self._region.lies_within(0, size):
            start, end = self._region.offset + layout.true_lb, self._region.offset + layout.true_ub
            text = f"bytes {start} to {end - 1} do not fit in the {size}-byte window of rank {rank}"
            raise MpiError(ERR_RMA_RANGE, text)
        begin_access(window, self._rank)

    def operand_type(self, given: Buffer, op: Op) -> Datatype:
        """Raises here what the operation would raise in the target."""
        own, targets = basic_of(given.datatype), basic_of(self._datatype)
        if own is None or targets is None or code_of(own) != code_of(targets):
            raise MpiError(ERR_TYPE, "origin and target must use the same predefined datatype")
        if not op.is_predefined:
            raise MpiError(ERR_OP, "accumulating into a window requires a predefined operation")
        if op != REPLACE:
            op.fold_for(targets)
        return targets

    def update(self, method: str, given: Buffer, *arguments: object) -> None:
        _check_fits(given.size, self._size)
        origin = self._window.origin
        if self._size > 0:
            origin.update(self._rank, method, self._region, *arguments, data=given.read())
        # The program may go on to load or store the same bytes of a shared window directly.
        if self._window.flavor == WIN_FLAVOR_SHARED:
            origin.flush([self._rank])

    def fetch(
        self, method: str, given: Buffer | None, result: Buffer, *arguments: object
    ) -> Request:
        data = b"" if given is None else given.read()
        _check_fits(len(data), self._size)
        _check_fits(self._size, result.size)
        if self._size == 0:
            return _completed()
        reply = self._window.origin.fetch(
            self._rank, method, self._region, *arguments, data=data, store=result.write
        )
        return request_for(reply)


def _parse_target(target: object, default: Buffer) -> tuple[int, int, Datatype]:
    """The displacement, count and datatype. Those that are left out are the buffer's."""
    items: list[Any] = list(target) if isinstance(target, (list, tuple)) else [target or 0]
    if len(items) > 3 or not all(hasattr(item, "__int__") for item in items[:2]):
        raise ValueError("target: expecting a displacement, or [displacement, count, datatype]")
    items += [0, default.count, default.datatype][len(items):]
    displacement, count = index_of(items[0]), index_of(items[1])
    if displacement < 0:
        raise MpiError(ERR_DISP, f"target displacement must be non-negative, not {displacement}")
    if count < 0:
        raise MpiError(ERR_COUNT, f"target count must be non-negative, not {count}")
    return displacement, count, items[2]


def _check_fits(size: int, room: int) -> None:
    if size > room:
        raise MpiError(ERR_TRUNCATE, f"{size} bytes do not fit into a buffer of {room} bytes")


def _check_single(*buffers: Buffer) -> None:
    for each in buffers:
        if each.count != 1:
            raise ValueError(f"message: expecting a single element, got {each.count}")
        if (code_of(each.datatype), each.size) != (code_of(buffers[0].datatype), buffers[0].size):
            raise ValueError(
                "all buffers of an atomic operation must have the same datatype, "
                f"but got {buffers[0].datatype!r} and {each.datatype!r}"
            )


def _completed() -> Request:
    return request_for(Operation(is_done=True))
