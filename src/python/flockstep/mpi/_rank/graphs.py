"""The graph and distributed graph topologies, as one rank sees them."""
from __future__ import annotations

from collections.abc import Iterable, Sequence
from typing import Any, NamedTuple

from .constants import ERR_ARG, ERR_RANK, PROC_NULL, UNWEIGHTED, WEIGHTS_EMPTY
from .errors import MpiError
from .integers import integers_of


class Graph(NamedTuple):
    """A graph of which every rank knows all edges."""

    # For each node, where its neighbours end in `edges`.
    ends: Sequence[int]
    edges: Sequence[int]

    def neighbors_of(self, rank: int) -> list[int]:
        return list(self.edges[self.ends[rank - 1] if rank else 0:self.ends[rank]])


class Adjacency(NamedTuple):
    """One rank's part of a distributed graph."""

    sources: Sequence[int]
    destinations: Sequence[int]
    # Those of the sources and of the destinations. None if the graph is unweighted.
    weights: tuple[Sequence[int], Sequence[int]] | None


class Edge(NamedTuple):
    source: int
    destination: int
    weight: int


def graph_for(size: int, index: Iterable[int], edges: Iterable[int]) -> Graph:
    ends, edges = integers_of(index), integers_of(edges)
    # mpi4py also accepts offsets that begin with 0, as in a compressed sparse matrix.
    if ends and ends[0] == 0 and ends[-1] == len(edges):
        ends = ends[1:]
    if len(ends) > size:
        raise MpiError(ERR_ARG, f"{size} ranks cannot form a graph with {len(ends)} nodes")
    bounds = [0, *ends, len(edges)]
    if bounds != sorted(bounds):
        raise MpiError(
            ERR_ARG, f"index must be non-decreasing, from 0 to the number of edges ({len(edges)})"
        )
    return Graph(ends, _ranks_in(edges[:bounds[-2]], len(ends)))


def adjacency_for(
    size: int, sources: Iterable[int] | None, destinations: Iterable[int] | None,
    source_weights: Any, destination_weights: Any,
) -> Adjacency:
    incoming = [] if sources is None else _ranks_in(sources, size, PROC_NULL)
    outgoing = [] if destinations is None else _ranks_in(destinations, size, PROC_NULL)
    of_incoming = weights_in(source_weights, len(incoming))
    of_outgoing = weights_in(destination_weights, len(outgoing))
    if of_incoming is None and of_outgoing is None:
        return Adjacency(incoming, outgoing, None)
    if (incoming and of_incoming is None) or (outgoing and of_outgoing is None):
        raise MpiError(ERR_ARG, "pass weights for both the sources and the destinations, or none")
    return Adjacency(incoming, outgoing, (of_incoming or [], of_outgoing or []))


def edges_for(
    size: int, sources: Iterable[int], degrees: Iterable[int], destinations: Iterable[int],
    weights: Any,
) -> list[Edge]:
    """Reads the edges that one rank passes to `Create_dist_graph`."""
    sources = _ranks_in(sources, size)
    degrees = integers_of(degrees, len(sources))
    if min(degrees, default=0) < 0:
        raise MpiError(ERR_ARG, f"the degrees must be non-negative, not {degrees}")
    starts = [source for source, degree in zip(sources, degrees) for _ in range(degree)]
    ends = _ranks_in(integers_of(destinations, len(starts)), size)
    return list(map(Edge, starts, ends, weights_in(weights, len(ends)) or [0] * len(ends)))


def adjacency_of(rank: int, edges: Sequence[Edge], is_weighted: bool) -> Adjacency:
    incoming = [edge for edge in edges if edge.destination == rank]
    outgoing = [edge for edge in edges if edge.source == rank]
    weights = [edge.weight for edge in incoming], [edge.weight for edge in outgoing]
    return Adjacency(
        [edge.source for edge in incoming],
        [edge.destination for edge in outgoing],
        weights if is_weighted else None,
    )


def is_unweighted(weights: object) -> bool:
    return weights is None or (isinstance(weights, int) and weights == UNWEIGHTED)


def weights_in(given: Any, count: int) -> list[int] | None:
    if is_unweighted(given):
        return None
    is_empty = isinstance(given, int) and given == WEIGHTS_EMPTY
    weights = integers_of([] if is_empty else given, count)
    if min(weights, default=0) < 0:
        raise MpiError(ERR_ARG, f"the weights must be non-negative, not {weights}")
    return weights


def _ranks_in(given: Iterable[int], size: int, *special: int) -> list[int]:
    ranks = integers_of(given)
    for rank in ranks:
        if not 0 <= rank < size and rank not in special:
            raise MpiError(ERR_RANK, f"invalid rank {rank} for a graph with {size} nodes")
    return ranks
