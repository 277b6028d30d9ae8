"""The algorithms of the collectives on an intercommunicator, where data go to the other group."""
from __future__ import annotations

from collections.abc import Sequence

from .._frames import Bytes
from .constants import PROC_NULL, ROOT
from .context import Context
from .rounds import Fold, Round, Steps, Targets

_ROOTED = ("bcast", "gather", "reduce", "scatter")


def round_of(context: Context, kind: str, root: int = 0, terms: str = "") -> Round:
    return (InterRound if context.is_inter else Round)(context, kind, root, terms)


class InterRound(Round):
    """A round on the union of both groups.

    The groups name the root differently, so it is no part of the tag. Ranks that pass PROC_NULL
    only take their place in the order of the collectives.
    """

    def __init__(self, context: Context, kind: str, root: int = 0, terms: str = "") -> None:
        root = context.checked_root(root)
        self._local, self._remote = context.positions
        self._is_root, self._is_idle = root == ROOT, root == PROC_NULL
        super().__init__(context.union, kind, 0, terms)
        self._root = self._remote[root] if root >= 0 else root
        if kind.lower() in _ROOTED:
            shown = "root MPI.ROOT" if self._is_root else f"root {root} of the remote group"
            self._terms = ", ".join(filter(None, (self._terms, shown)))

    def broadcast(self, data: Bytes | None, target: memoryview | None = None) -> Steps[Bytes]:
        if self._is_root:
            assert data is not None
            self._send(self._remote, data)
        elif not self._is_idle:
            return (yield from self._receive(self._root, target))
        return b""

    def scatter(
        self, pieces: Sequence[Bytes] | None, target: memoryview | None = None
    ) -> Steps[Bytes]:
        if self._is_root:
            assert pieces is not None
            self._send_each(pieces)
        elif not self._is_idle:
            return (yield from self._receive(self._root, target))
        return b""

    def gather(self, data: Bytes, targets: Targets = ()) -> Steps[list[Bytes] | None]:
        if self._is_root:
            return (yield from self._receive_each(targets))
        if not self._is_idle:
            self._send([self._root], data)
        return None

    def reduce(self, data: Bytes, fold: Fold) -> Steps[Bytes | None]:
        if self._is_root:
            return (yield from self._fold_from(self._remote, b"", fold))
        if not self._is_idle:
            self._send([self._root], data)
        return None

    def allreduce(self, data: Bytes, fold: Fold, target: memoryview | None = None) -> Steps[Bytes]:
        """The first rank of each group combines its values, and sends the result to the other."""
        if self._rank != self._local[0]:
            self._send([self._local[0]], data)
        else:
            self._send(self._remote, (yield from self._fold_from(self._local, data, fold)))
        return (yield from self._receive(self._remote[0], target))

    def allgather(self, data: Bytes, targets: Targets = ()) -> Steps[list[Bytes]]:
        self._send(self._remote, data)
        return (yield from self._receive_each(targets))

    def alltoall(self, pieces: Sequence[Bytes], targets: Targets = ()) -> Steps[list[Bytes]]:
        self._send_each(pieces)
        return (yield from self._receive_each(targets))

    def _send_each(self, pieces: Sequence[Bytes]) -> None:
        for rank, piece in zip(self._remote, pieces):
            self._send([rank], piece)

    def _receive_each(self, targets: Targets) -> Steps[list[Bytes]]:
        values = []
        for index, rank in enumerate(self._remote):
            values.append((yield from self._receive(rank, targets[index] if targets else None)))
        return values
