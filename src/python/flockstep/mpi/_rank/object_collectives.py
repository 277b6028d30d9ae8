"""The collectives on Python objects. Every rank gets copies, also of its own values."""
from __future__ import annotations

import functools
from collections.abc import Callable, Iterable, Sequence
from typing import Any

from .._frames import Bytes
from .context import CommHandle, require_intra
from .inter_rounds import round_of
from .operations import SUM
from .pickling import dumped, loaded
from .rounds import Fold, Round, run

_Reducer = Callable[[Any, Any], Any]


def _fold_with(op: _Reducer) -> Fold:
    def fold(values: Sequence[Bytes]) -> Bytes:
        return values[0] if len(values) == 1 else dumped(functools.reduce(op, map(loaded, values)))

    return fold


class ObjectCollectives(CommHandle):
    def barrier(self) -> None:
        run(Round(self._context.union, "barrier").barrier())

    def bcast(self, obj: object = None, root: int = 0) -> Any:
        data = dumped(obj) if self._context.is_root(root) else None
        return loaded(run(round_of(self._context, "bcast", root).broadcast(data)))

    def gather(self, sendobj: object, root: int = 0) -> list[Any] | None:
        data = self._contribution(sendobj, root)
        pieces = run(round_of(self._context, "gather", root).gather(data))
        return None if pieces is None else list(map(loaded, pieces))

    def allgather(self, sendobj: object) -> list[Any]:
        data = dumped(sendobj)
        return list(map(loaded, run(round_of(self._context, "allgather").allgather(data))))

    def scatter(self, sendobj: Iterable[object] | None = None, root: int = 0) -> Any:
        pieces = self._one_for_each(sendobj) if self._context.is_root(root) else None
        return loaded(run(round_of(self._context, "scatter", root).scatter(pieces)))

    def alltoall(self, sendobj: Iterable[object] | None) -> list[Any]:
        pieces = self._one_for_each(sendobj)
        return list(map(loaded, run(round_of(self._context, "alltoall").alltoall(pieces))))

    def reduce(self, sendobj: object, op: _Reducer = SUM, root: int = 0) -> Any:
        data = self._contribution(sendobj, root)
        return loaded(run(round_of(self._context, "reduce", root).reduce(data, _fold_with(op))))

    def allreduce(self, sendobj: object, op: _Reducer = SUM) -> Any:
        data = dumped(sendobj)
        return loaded(run(round_of(self._context, "allreduce").allreduce(data, _fold_with(op))))

    def scan(self, sendobj: object, op: _Reducer = SUM) -> Any:
        data = dumped(sendobj)
        this = Round(require_intra(self._context, "scan"), "scan")
        return loaded(run(this.scan(data, _fold_with(op), False)))

    def exscan(self, sendobj: object, op: _Reducer = SUM) -> Any:
        data = dumped(sendobj)
        this = Round(require_intra(self._context, "exscan"), "exscan")
        return loaded(run(this.scan(data, _fold_with(op), True)))

    def _contribution(self, obj: object, root: int) -> bytes:
        return dumped(obj) if self._context.has_part(root) else b""

    def _one_for_each(self, objects: Iterable[object] | None) -> list[bytes]:
        size = len(self._context.peers)
        listed = list([None] * size if objects is None else objects)
        if len(listed) != size:
            raise ValueError(f"expecting {size} items, got {len(listed)}")
        return list(map(dumped, listed))
