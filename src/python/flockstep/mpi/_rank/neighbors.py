"""The collectives among the neighbours on a grid."""
from __future__ import annotations

from collections.abc import Iterable, Sequence
from functools import partial
from typing import Any

from .._frames import Bytes
from .buffer_collectives import methods_for
from .buffer_steps import Parts, into_each
from .buffers import blocks_of, buffer_of, typed_vector_of, vector_of
from .context import CommHandle, Context, posted
from .matching import Receive
from .pickling import dumped, loaded
from .rounds import Steps, run


def _neighbors(context: Context) -> list[int]:
    assert context.grid is not None
    return context.grid.neighbors_of(context.rank)


def _exchange(context: Context, pieces: Sequence[Bytes]) -> Steps[list[Bytes]]:
    """The tag is the direction, because on a short periodic axis both neighbours are one rank."""
    neighbors, private = _neighbors(context), context.neighborhood
    if len(pieces) != len(neighbors):
        raise ValueError(f"expecting {len(neighbors)} items, got {len(pieces)}")
    for direction, rank in enumerate(neighbors):
        private.send(pieces[direction], rank, direction)
    wanted = (private.wanted(rank, direction ^ 1) for direction, rank in enumerate(neighbors))
    return _arrivals(list(map(posted, wanted)))


def _arrivals(receives: Sequence[Receive]) -> Steps[list[Bytes]]:
    yield from receives
    return [receive.message.data for receive in receives if receive.message is not None]


def _allgather(parts_of: Parts, context: Context, sendbuf: object, recvbuf: object) -> Steps[None]:
    degree = len(_neighbors(context))
    targets = parts_of(recvbuf, degree, True)
    return into_each(targets, _exchange(context, [buffer_of(sendbuf).read()] * degree))


def _alltoall(parts_of: Parts, context: Context, sendbuf: object, recvbuf: object) -> Steps[None]:
    degree = len(_neighbors(context))
    targets, sources = parts_of(recvbuf, degree, True), parts_of(sendbuf, degree, False)
    return into_each(targets, _exchange(context, [source.read() for source in sources]))


class NeighborCollectives(CommHandle):
    inedges = outedges = property(lambda self: _neighbors(self._context))
    indegree = outdegree = property(lambda self: len(self.inedges))
    inoutedges = property(lambda self: (self.inedges, self.outedges))
    degrees = property(lambda self: (self.indegree, self.outdegree))

    def neighbor_allgather(self, sendobj: object) -> list[Any]:
        return list(map(loaded, run(_exchange(self._context, [dumped(sendobj)] * self.outdegree))))

    def neighbor_alltoall(self, sendobj: Iterable[object] | None) -> list[Any]:
        pieces = list(map(dumped, [None] * self.outdegree if sendobj is None else sendobj))
        return list(map(loaded, run(_exchange(self._context, pieces))))

    Neighbor_allgather, Ineighbor_allgather, Neighbor_allgather_init = methods_for(
        "Neighbor_allgather", partial(_allgather, blocks_of)
    )
    Neighbor_allgatherv, Ineighbor_allgatherv, Neighbor_allgatherv_init = methods_for(
        "Neighbor_allgatherv", partial(_allgather, vector_of)
    )
    Neighbor_alltoall, Ineighbor_alltoall, Neighbor_alltoall_init = methods_for(
        "Neighbor_alltoall", partial(_alltoall, blocks_of)
    )
    Neighbor_alltoallv, Ineighbor_alltoallv, Neighbor_alltoallv_init = methods_for(
        "Neighbor_alltoallv", partial(_alltoall, vector_of)
    )
    Neighbor_alltoallw, Ineighbor_alltoallw, Neighbor_alltoallw_init = methods_for(
        "Neighbor_alltoallw", partial(_alltoall, typed_vector_of)
    )
