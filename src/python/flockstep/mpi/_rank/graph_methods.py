"""The methods of `Graphcomm` and `Distgraphcomm`, and the exchange that builds the latter."""
from __future__ import annotations

import json
from collections.abc import Sequence

from .context import CommHandle, Context
from .graphs import Adjacency, Edge, Graph, adjacency_of
from .rounds import Round, run


class GraphMethods(CommHandle):
    @property
    def _graph(self) -> Graph:
        assert isinstance(self._context.topology, Graph)
        return self._context.topology

    def Get_dims(self) -> tuple[int, int]:
        return len(self._graph.ends), len(self._graph.edges)

    def Get_topo(self) -> tuple[list[int], list[int]]:
        return list(self._graph.ends), list(self._graph.edges)

    def Get_neighbors(self, rank: int) -> list[int]:
        return self._graph.neighbors_of(self._context.checked_rank(rank))

    def Get_neighbors_count(self, rank: int) -> int:
        return len(GraphMethods.Get_neighbors(self, rank))

    dims, topo = property(Get_dims), property(Get_topo)
    nnodes, nedges = property(lambda self: self.dims[0]), property(lambda self: self.dims[1])
    index, edges = property(lambda self: self.topo[0]), property(lambda self: self.topo[1])
    neighbors = property(lambda self: self.Get_neighbors(self.rank))
    nneighbors = property(lambda self: self.Get_neighbors_count(self.rank))


class DistgraphMethods(CommHandle):
    @property
    def _adjacency(self) -> Adjacency:
        assert isinstance(self._context.topology, Adjacency)
        return self._context.topology

    def Get_dist_neighbors_count(self) -> tuple[int, int, bool]:
        sources, destinations, weights = self._adjacency
        return len(sources), len(destinations), weights is not None

    def Get_dist_neighbors(self) -> tuple[list[int], list[int], tuple[list[int], ...] | None]:
        sources, destinations, weights = self._adjacency
        copied = None if weights is None else (list(weights[0]), list(weights[1]))
        return list(sources), list(destinations), copied


def distribute(context: Context, edges: Sequence[Edge], is_weighted: bool) -> Adjacency:
    """Sends each edge to the ranks at its ends, and returns this rank's part of the graph.

    Both ends see parallel edges in the same order, which neighbourhood collectives rely on.
    """
    by_rank: list[list[Edge]] = [[] for _ in range(context.size)]
    for edge in edges:
        for rank in {edge.source, edge.destination}:
            by_rank[rank].append(edge)
    pieces = [json.dumps([is_weighted, each]).encode() for each in by_rank]
    arrived = [json.loads(bytes(each)) for each in run(Round(context, "graph").alltoall(pieces))]
    own = [Edge(*fields) for _, given in arrived for fields in given]
    return adjacency_of(context.rank, own, any(weighted for weighted, _ in arrived))
