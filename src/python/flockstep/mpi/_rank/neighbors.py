"""The collectives among the neighbours on a grid or graph."""
from __future__ import annotations

import collections
import itertools
from collections.abc import Iterable, Iterator, Sequence
from functools import partial
from typing import Any, NamedTuple

from .._frames import Bytes
from .buffer_collectives import methods_for
from .buffer_steps import Parts, into_each
from .buffers import blocks_of, buffer_of, typed_vector_of, vector_of
from .cartesian import Grid
from .context import CommHandle, Context, posted
from .graphs import Adjacency
from .matching import Receive
from .pickling import dumped, loaded
from .rounds import Steps, run


class Edges(NamedTuple):
    """A rank's neighbours, in the order of the parts of its buffers."""

    sources: Sequence[int]
    destinations: Sequence[int]
    is_grid: bool = False

    def tagged_sources(self) -> list[tuple[int, int]]:
        """Returns each source with the tag of its message."""
        return [(rank, tag ^ self.is_grid) for rank, tag in self._tagged(self.sources)]

    def tagged_destinations(self) -> list[tuple[int, int]]:
        return self._tagged(self.destinations)

    def _tagged(self, ranks: Sequence[int]) -> list[tuple[int, int]]:
        """Tags tell parallel edges apart: by direction on a grid, and otherwise by position."""
        if self.is_grid:
            return [(rank, direction) for direction, rank in enumerate(ranks)]
        counters: dict[int, Iterator[int]] = collections.defaultdict(itertools.count)
        return [(rank, next(counters[rank])) for rank in ranks]


def edges_of(context: Context) -> Edges:
    topology = context.topology
    assert topology is not None
    if isinstance(topology, Adjacency):
        return Edges(topology.sources, topology.destinations)
    neighbors = topology.neighbors_of(context.rank)
    return Edges(neighbors, neighbors, isinstance(topology, Grid))


def _exchange(context: Context, pieces: Sequence[Bytes]) -> Steps[list[Bytes]]:
    edges, private = edges_of(context), context.neighborhood
    if len(pieces) != len(edges.destinations):
        raise ValueError(f"expecting {len(edges.destinations)} items, got {len(pieces)}")
    for piece, (rank, tag) in zip(pieces, edges.tagged_destinations()):
        private.send(piece, rank, tag)
    return _arrivals([posted(private.wanted(rank, tag)) for rank, tag in edges.tagged_sources()])


def _arrivals(receives: Sequence[Receive]) -> Steps[list[Bytes]]:
    yield from receives
    return [receive.message.data for receive in receives if receive.message is not None]


def _allgather(parts_of: Parts, context: Context, sendbuf: object, recvbuf: object) -> Steps[None]:
    edges = edges_of(context)
    targets = parts_of(recvbuf, len(edges.sources), True)
    pieces = [buffer_of(sendbuf).read()] * len(edges.destinations)
    return into_each(targets, _exchange(context, pieces))


def _alltoall(parts_of: Parts, context: Context, sendbuf: object, recvbuf: object) -> Steps[None]:
    edges = edges_of(context)
    targets = parts_of(recvbuf, len(edges.sources), True)
    sources = parts_of(sendbuf, len(edges.destinations), False)
    return into_each(targets, _exchange(context, [source.read() for source in sources]))


class NeighborCollectives(CommHandle):
    inedges = property(lambda self: list(edges_of(self._context).sources))
    outedges = property(lambda self: list(edges_of(self._context).destinations))
    indegree = property(lambda self: len(self.inedges))
    outdegree = property(lambda self: len(self.outedges))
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
