"""Makes collectives synchronize, and compares the calls of all ranks."""
from __future__ import annotations

import json
import re
from collections.abc import Iterator, Sequence
from typing import Any

from ..._frames import Bytes
from ..._notices import CHECK_MARK
from .. import buffer_steps, neighbors
from ..constants import PROC_NULL
from ..context import Context
from ..engine import Engine, Task
from ..matching import Operation, Receive
from ..rounds import Round
from ..world import world
from .calls import Call, current, within
from .deadlocks import labels
from .dtypes import check_coverage
from .hooks import hook
from .reports import Mistake, fail, with_rank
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


def begin_collective(context: Context, root: int = 0) -> None:
    """Holds the call with an exchange of signatures, which ends after all ranks have begun it."""
    call = current.call
    if call is None or not call.is_collective or call.held is not None:
        return
    call.refuse_aliasing()
    for regions in (call.sources, call.targets):
        check_coverage([region.buffer for region in regions], call.site)
    kind = call.name.lower()
    sources = [signature_of(region.buffer, call.site) for region in call.sources]
    targets = [signature_of(region.buffer, call.site) for region in call.targets]
    if not sources and targets:
        sources = [targets[context.rank]] if "gather" in kind else targets
    if re.match("i?(bcast|scatter)", kind) and context.rank != root:
        sources = []
    # For each receiver, the index of its target and the signature of what it gets.
    offers: list[list[tuple[int, Signature]]] = [[] for _ in context.members]
    for index, rank in enumerate(call.peers or range(context.size)):
        if sources and rank != PROC_NULL:
            slot = index ^ 1 if call.peers else context.rank
            offers[rank].append((slot, sources[index % len(sources)]))
    has_root = re.fullmatch("i?(bcast|gatherv?|scatterv?|reduce)(_init)?", kind)
    side = with_rank(f"{call.site} with root {root}" if has_root else call.site)
    purpose = [re.sub("^Clone|^Dup.*", "Dup", call.name), root]
    pieces = [json.dumps([purpose, call.op, side, each]).encode() for each in offers]

    def steps(call: Call, exchange: Round) -> Iterator[Receive]:
        arrived = [json.loads(bytes(piece)) for piece in (yield from exchange.alltoall(pieces))]
        for other_purpose, other_op, other_side, _ in arrived:
            if other_purpose != purpose:
                fail(_UNLIKE, other_side, side)
            if call.op and other_op and other_op != call.op:
                fail(_OPERATIONS_DIFFER, f"{other_side} uses {other_op}", f"{side} uses {call.op}")
        for *_, offered in arrived if targets else ():
            for slot, sent in offered:
                _compare_parts(call, Signature.from_json(sent), targets[slot % len(targets)])

    with within(None):
        call.held = world.engine().start(steps(call, Round(context, "check")))
    started = f"the {call.site}, which some ranks have not called yet"
    awaited = started if call.is_nonblocking else "all ranks to call it"
    call.held._awaited = f"{awaited} {CHECK_MARK}"
    call.held.held_for = ()
    call.held.terms = labels.get(context, "")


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
