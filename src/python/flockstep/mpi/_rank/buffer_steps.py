"""The collectives on buffers.

Each function checks its arguments and takes its place in the order of the collectives at once. It
returns the steps, which a blocking call runs and a nonblocking one leaves to the engine.
"""
from __future__ import annotations

import itertools
from collections.abc import Callable, Sequence
from typing import Any

from .._frames import Bytes
from .buffers import Buffer, blocks_of, buffer_of, check_same_datatype, is_in_place, operands_of
from .constants import ERR_BUFFER, ERR_COUNT, PROC_NULL
from .context import Context, require_intra
from .datatypes import Datatype, code_of
from .errors import MpiError, expect
from .integers import integers_of
from .inter_rounds import round_of
from .operations import SUM, Op
from .rounds import Fold, Round, Steps

# `blocks_of`, `vector_of` or `typed_vector_of`.
Parts = Callable[[object, int, bool], list[Buffer]]


def _into(target: Buffer | None, steps: Steps[Any]) -> Steps[None]:
    """Data that have arrived in the target itself are not copied again."""
    data = yield from steps
    if target is not None and data is not None:
        target.write(data)


def into_each(targets: Sequence[Buffer], steps: Steps[Any]) -> Steps[None]:
    for target, data in zip(targets, (yield from steps) or ()):
        target.write(data)


def _views(targets: Sequence[Buffer]) -> list[memoryview | None]:
    return [target.view for target in targets]


def _is_in_place(context: Context, given: object) -> bool:
    """On an intercommunicator, None is an empty buffer, and IN_PLACE is an error."""
    return not context.is_inter and is_in_place(given)


def _has_own_buffer(context: Context, given: object, root: int) -> bool:
    """Whether the rank uses the single buffer of a gather or scatter."""
    return context.has_part(root) and not (context.is_root(root) and is_in_place(given))


def barrier(context: Context) -> Steps[None]:
    return Round(context.union, "barrier").barrier()


def bcast(context: Context, buf: object, root: int = 0) -> Steps[None]:
    is_root = context.is_root(root)
    buffer = buffer_of(None if root == PROC_NULL else buf, is_written=not is_root)
    this = round_of(context, "Bcast", root)
    if is_root:
        return _into(None, this.broadcast(buffer.read()))
    return _into(buffer, this.broadcast(None, buffer.view))


def gather(
    parts_of: Parts, context: Context, sendbuf: object, recvbuf: object, root: int = 0
) -> Steps[None]:
    targets = parts_of(recvbuf, len(context.peers), True) if context.is_root(root) else []
    own = buffer_of(sendbuf).read() if _has_own_buffer(context, sendbuf, root) else b""
    return into_each(targets, round_of(context, "Gather", root).gather(own, _views(targets)))


def allgather(parts_of: Parts, context: Context, sendbuf: object, recvbuf: object) -> Steps[None]:
    targets = parts_of(recvbuf, len(context.peers), True)
    own = targets[context.rank] if _is_in_place(context, sendbuf) else buffer_of(sendbuf)
    return into_each(targets, round_of(context, "Allgather").allgather(own.read(), _views(targets)))


def scatter(
    parts_of: Parts, context: Context, sendbuf: object, recvbuf: object, root: int = 0
) -> Steps[None]:
    parts = parts_of(sendbuf, len(context.peers), False) if context.is_root(root) else []
    pieces = [part.read() for part in parts] or None
    target = buffer_of(recvbuf, True) if _has_own_buffer(context, recvbuf, root) else None
    view = None if target is None else target.view
    return _into(target, round_of(context, "Scatter", root).scatter(pieces, view))


def alltoall(parts_of: Parts, context: Context, sendbuf: object, recvbuf: object) -> Steps[None]:
    targets = parts_of(recvbuf, len(context.peers), True)
    sources = targets if _is_in_place(context, sendbuf) else parts_of(sendbuf, len(targets), False)
    pieces = [source.read() for source in sources]
    return into_each(targets, round_of(context, "Alltoall").alltoall(pieces, _views(targets)))


def _reduction(
    context: Context, kind: str, op: Op, datatype: Datatype, root: int = 0
) -> tuple[Round, Fold]:
    """Ranks that differ in the operation or the datatype never match."""
    fold = expect(Op, op).fold_for(datatype)
    return round_of(context, kind, root, f"{op!r} of the type code {code_of(datatype)}"), fold


def reduce(
    context: Context, sendbuf: object, recvbuf: object, op: Op = SUM, root: int = 0
) -> Steps[None]:
    target: Buffer | None
    if context.is_inter and root == PROC_NULL:
        return _into(None, round_of(context, "Reduce", root).gather(b""))
    if not context.is_root(root):
        own, target = buffer_of(sendbuf), None
    elif context.is_inter:
        own = target = buffer_of(recvbuf, is_written=True)
    else:
        own, target = operands_of(sendbuf, recvbuf)
    this, fold = _reduction(context, "Reduce", op, own.datatype, root)
    return _into(target, this.reduce(own.read(), fold))


def allreduce(context: Context, sendbuf: object, recvbuf: object, op: Op = SUM) -> Steps[None]:
    if context.is_inter and is_in_place(sendbuf):
        raise MpiError(ERR_BUFFER, "IN_PLACE is not allowed on an intercommunicator")
    own, target = operands_of(sendbuf, recvbuf)
    this, fold = _reduction(context, "Allreduce", op, own.datatype)
    return _into(target, this.allreduce(own.read(), fold, target.view))


def scan(
    is_exclusive: bool, context: Context, sendbuf: object, recvbuf: object, op: Op = SUM
) -> Steps[None]:
    require_intra(context, "a scan")
    own, target = operands_of(sendbuf, recvbuf)
    this, fold = _reduction(context, f"Scan {is_exclusive}", op, own.datatype)
    return _into(target, this.scan(own.read(), fold, is_exclusive))


def reduce_scatter(
    context: Context, sendbuf: object, recvbuf: object, recvcounts: Sequence[int] | None = None,
    op: Op = SUM,
) -> Steps[None]:
    """Without counts, each rank gets as much as its buffer takes."""
    result = buffer_of(recvbuf, is_written=True)
    if recvcounts is None and context.is_inter:
        raise ValueError("recvcounts is required on an intercommunicator")
    if recvcounts is None and is_in_place(sendbuf):
        raise ValueError("recvcounts is required when sendbuf is MPI.IN_PLACE")
    own = result if _is_in_place(context, sendbuf) else buffer_of(sendbuf)
    if recvcounts is None:
        return _scattered_reduction(context, own, result, result.count, op)
    counts = integers_of(recvcounts, context.size)
    if min(counts) < 0 or sum(counts) > own.count:
        raise ValueError(
            f"recvcounts must not be negative, got {counts}" if min(counts) < 0
            else f"recvcounts add up to {sum(counts)}, but the input has only {own.count} elements"
        )
    if context.is_inter:
        return _share_of_remote_reduction(context, own, result, counts, op)
    return _scattered_reduction(context, own, result, counts[context.rank], op)


def reduce_scatter_block(
    context: Context, sendbuf: object, recvbuf: object, op: Op = SUM
) -> Steps[None]:
    first = blocks_of(recvbuf if _is_in_place(context, sendbuf) else sendbuf, context.size)[0]
    own, result = first.repeated(context.size), buffer_of(recvbuf, is_written=True)
    if context.is_inter:
        return _share_of_remote_reduction(context, own, result, [first.count] * context.size, op)
    return _scattered_reduction(context, own, result, first.count, op)


def _share_of_remote_reduction(
    context: Context, own: Buffer, result: Buffer, counts: Sequence[int], op: Op
) -> Steps[None]:
    """Each rank receives the whole result of the other group, and keeps its own part."""
    check_same_datatype(own, result)
    this, fold = _reduction(context, "Reduce_scatter", op, own.datatype)
    bounds = [0, *itertools.accumulate(count * own.datatype.size for count in counts)]

    def steps(data: Bytes) -> Steps[Bytes]:
        total = yield from this.allreduce(data, fold)
        _require_total(bounds[-1], total)
        return total[bounds[context.rank]:bounds[context.rank + 1]]

    return _into(result, steps(own.read()))


def _scattered_reduction(
    context: Context, own: Buffer, result: Buffer, count: int, op: Op
) -> Steps[None]:
    check_same_datatype(own, result)
    this, fold = _reduction(context, "Reduce_scatter", op, own.datatype)
    return _into(result, _reduce_and_scatter(this, own.read(), fold, count * own.datatype.size))


def _reduce_and_scatter(this: Round, own: Bytes, fold: Fold, wanted: int) -> Steps[Bytes]:
    lengths = yield from this.gather(str(wanted).encode())
    total = yield from this.reduce(own, fold)
    if lengths is None or total is None:
        return (yield from this.scatter(None))
    ends = list(itertools.accumulate(int(bytes(length)) for length in lengths))
    _require_total(ends[-1], total)
    view = memoryview(total)
    return (yield from this.scatter([view[start:end] for start, end in zip([0, *ends], ends)]))


def _require_total(size: int, total: Bytes) -> None:
    if size != len(total):
        raise MpiError(
            ERR_COUNT,
            f"the receive counts add up to {size} bytes, but the data to scatter "
            f"is {len(total)} bytes",
        )
