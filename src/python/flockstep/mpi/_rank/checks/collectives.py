"""Makes collectives synchronize, and compares the calls of all ranks."""
from __future__ import annotations

import json
import re
from collections.abc import Iterator, Sequence
from typing import Any, NamedTuple

from ..._blocks import rank_name
from ..._frames import Bytes
from ..._notices import CHECK_MARK
from .. import buffer_steps, neighbors
from ..constants import PROC_NULL, ROOT
from ..context import SPECIAL_RANKS, Context
from ..engine import Engine, Task
from ..inter_rounds import InterRound
from ..matching import Operation, Receive
from ..rounds import Round
from ..world import world
from .calls import Call, current, within
from .deadlocks import labels
from .dtypes import check_coverage
from .hooks import hook
from .reports import Mistake, call_site, fail, with_rank
from .signatures import Signature, compare, signature_of

_UNLIKE = Mistake(
    "ranks disagree on a collective or its root",
    "MPI matches collectives by their order alone, so it may hang or deliver the wrong data",
    "call the same methods in the same order on all ranks, with the same root",
)
_COUNTS_DIFFER = Mistake(
    "ranks disagree on the amount of data in a collective",
    "MPI requires equal amounts, and may hang, fail or leave part of the buffer unfilled",
    "make the counts agree; for parts of different sizes, use a vector variant such as Gatherv "
    "and pass every rank's count",
)
_OPERATIONS_DIFFER = Mistake(
    "ranks disagree on the operation of a reduction",
    "each rank applies its own operation to some of the values, so the result is wrong",
    "pass the same operation on all ranks",
)
_EDGES_DIFFER = Mistake(
    "ranks disagree on the edges of a graph",
    "a neighbourhood collective hangs unless both ends of each edge list it",
    "when creating the graph, list each edge both in the destinations of its sender and in the "
    "sources of its receiver",
)
_NULL_NEIGHBOR = Mistake(
    "a graph has PROC_NULL as a neighbour",
    "Open MPI crashes in a neighbourhood collective on such a graph",
    "leave PROC_NULL out of the sources and destinations",
)
_ROOTS_UNLIKE = _UNLIKE._replace(
    fix="on an intercommunicator, the root passes MPI.ROOT, the rest of its group MPI.PROC_NULL, "
    "and the other group the root's rank"
)
# A rank in the union of the groups, and a tag that tells its parts apart.
_Route = tuple[int, int]


class _Arrival(NamedTuple):
    """What one rank tells another about its call."""

    name: str
    # The ranks in the union of the groups that it takes to be the root.
    roots: list[int]
    op: str | None
    side: str
    offers: list[tuple[int, Any]]


def begin_collective(context: Context, root: int = 0) -> None:
    """Holds the call with an exchange of signatures, which ends after all ranks have begun it."""
    call = current.call
    if call is None or not call.is_collective or call.held is not None:
        return
    call.refuse_aliasing()
    for regions in (call.sources, call.targets):
        check_coverage([region.buffer for region in regions], call.site)
    kind = call.name.lower()
    has_root = re.fullmatch("i?(bcast|gatherv?|scatterv?|reduce)(_init)?", kind)
    sources = [signature_of(region.buffer, call.site) for region in call.sources]
    targets = [signature_of(region.buffer, call.site) for region in call.targets]
    if not sources and targets and not context.is_inter and "neighbor" not in kind:
        sources = [targets[context.rank]] if "gather" in kind else targets
    if re.match("i?(bcast|scatter)", kind) and not context.is_root(root):
        sources = []
    if root == PROC_NULL:
        targets = []
    outgoing, incoming = _routes(context, kind)
    # For each receiver, the tag of each part and the signature of what it gets.
    offers: list[list[tuple[int, Signature | None]]] = [[] for _ in context.union.members]
    for index, (rank, tag) in enumerate(outgoing):
        if rank != PROC_NULL:
            offers[rank].append((tag, sources[index % len(sources)] if sources else None))
    named_root = SPECIAL_RANKS.get(root, root)
    side = with_rank(f"{call.site} with root {named_root}" if has_root else call.site)
    own = [re.sub("^Clone|^Dup.*", "Dup", call.name), _root_in_union(context, root, bool(has_root))]
    pieces = [json.dumps([*own, call.op, side, each]).encode() for each in offers]

    def steps(call: Call, exchange: Round) -> Iterator[Receive]:
        arrived = [
            _Arrival(*json.loads(bytes(piece))) for piece in (yield from exchange.alltoall(pieces))
        ]
        _compare_calls(arrived, arrived[context.union.rank], context.is_inter)
        _compare_offers(call, context.union.members, arrived, incoming, targets)

    with within(None):
        call.held = world.engine().start(steps(call, Round(context.union, "check")))
    started = f"the {call.site}, which some ranks have not called yet"
    awaited = started if call.is_nonblocking else "all ranks to call it"
    call.held._awaited = f"{awaited} {CHECK_MARK}"
    call.held.held_for = ()
    call.held.terms = labels.get(context, "")


def _routes(context: Context, kind: str) -> tuple[list[_Route], list[_Route]]:
    """Returns where each part of the send buffer goes, and where each received part comes from."""
    if "neighbor" in kind:
        edges = neighbors.edges_of(context)
        if not edges.is_grid and PROC_NULL in (*edges.sources, *edges.destinations):
            fail(_NULL_NEIGHBOR, with_rank(call_site()))
        return edges.tagged_destinations(), edges.tagged_sources()
    routes = [(rank, 0) for rank in context.positions[1]]
    return routes, routes


def _root_in_union(context: Context, root: int, has_root: bool) -> list[int]:
    """A rank that passes PROC_NULL knows only that the root is another rank of its group."""
    local, remote = context.positions
    if not has_root:
        return [0]
    if root == PROC_NULL:
        return [rank for rank in local if rank != context.union.rank]
    return [context.union.rank if root == ROOT else remote[root]]


def _compare_calls(arrived: Sequence[_Arrival], own: _Arrival, is_inter: bool) -> None:
    for other in arrived:
        if other is own:
            continue
        if other.name != own.name:
            fail(_UNLIKE, other.side, own.side)
        if set(other.roots).isdisjoint(own.roots):
            fail(_ROOTS_UNLIKE if is_inter else _UNLIKE, other.side, own.side)
        if own.op and other.op and other.op != own.op:
            fail(_OPERATIONS_DIFFER, f"{other.side} uses {other.op}", f"{own.side} uses {own.op}")


def _compare_offers(
    call: Call, members: Sequence[int], arrived: Sequence[_Arrival], incoming: Sequence[_Route],
    targets: list[Signature],
) -> None:
    offered = {(rank, tag): sent for rank, each in enumerate(arrived) for tag, sent in each.offers}
    expected = {route for route in incoming if route[0] != PROC_NULL}
    for rank, _ in sorted(expected ^ offered.keys()):
        sent = sum(sender == rank for sender, _ in offered)
        wanted = sum(sender == rank for sender, _ in expected)
        fail(
            _EDGES_DIFFER,
            f"{arrived[rank].side} sends on {_edges_text(sent)} to {rank_name(world.rank)}",
            with_rank(f"{call.site} expects {_edges_text(wanted)} from {rank_name(members[rank])}"),
        )
    for slot, route in enumerate(incoming if targets else ()):
        if fields := offered.get(route):
            _compare_parts(call, Signature.from_json(fields), targets[slot % len(targets)])


def _edges_text(count: int) -> str:
    return {0: "no edge", 1: "one edge"}.get(count, f"{count} edges")


def _compare_parts(call: Call, sent: Signature, wanted: Signature) -> None:
    compare(sent, wanted, call.site)
    # The result of a scattered reduction is only a part of what each rank contributes.
    if sent.size != wanted.size and "reduce_scatter" not in call.name.lower():
        sender = f"{sent.side} sends {sent.size} bytes"
        fail(_COUNTS_DIFFER, sender, f"{wanted.side} expects {wanted.size} bytes")


@hook(buffer_steps, "is_in_place")
def _note_in_place(is_in_place: Any, given: object) -> Any:
    answer = is_in_place(given)
    if answer and current.call is not None:
        current.call.is_in_place = True
    return answer


@hook(Round, "__init__")
def _begin_round(create: Any, this: Round, *arguments: Any) -> None:
    create(this, *arguments)
    this._terms = ", ".join(filter(None, (this._terms, labels.get(this._context))))
    begin_collective(this._context, this._root)


@hook(InterRound, "__init__")
def _begin_inter_round(
    create: Any, this: InterRound, context: Context, kind: str, root: int = 0, terms: str = ""
) -> None:
    begin_collective(context, context.checked_root(root))
    create(this, context, kind, root, terms)


@hook(neighbors, "_exchange")
def _begin_exchange(exchange: Any, context: Context, pieces: Sequence[Bytes]) -> Any:
    steps = exchange(context, pieces)
    begin_collective(context)
    return steps


@hook(Engine, "start")
def _start_collective(start: Any, engine: Engine, steps: Iterator[Operation]) -> Any:
    def checked_steps(call: Call) -> Iterator[Operation]:
        call.watch()
        yield from steps
        call.verify()
        assert call.held is not None
        yield call.held

    return start(engine, steps if current.call is None else checked_steps(current.call))


@hook(Task, "advance")
def _advance(advance: Any, task: Task) -> None:
    """A collective advances within unrelated calls."""
    with within(None):
        advance(task)
    if isinstance(task._needed, Task):
        task._awaited, task.held_for = task._needed.describe(), task._needed.held_for
