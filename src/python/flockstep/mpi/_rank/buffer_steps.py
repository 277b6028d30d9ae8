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
from .constants import ERR_COUNT
from .context import Context
from .datatypes import Datatype, code_of
from .errors import MpiError, expect
from .integers import integers_of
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


def barrier(context: Context) -> Steps[None]:
    return Round(context, "barrier").barrier()


def bcast(context: Context, buf: object, root: int = 0) -> Steps[None]:
    is_root = context.checked_root(root) == context.rank
    buffer = buffer_of(buf, is_written=not is_root)
    this = Round(context, "Bcast", root)
    if is_root:
        return _into(None, this.broadcast(buffer.read()))
    return _into(buffer, this.broadcast(None, buffer.view))


def gather(
    parts_of: Parts, context: Context, sendbuf: object, recvbuf: object, root: int = 0
) -> Steps[None]:
    is_root = context.checked_root(root) == context.rank
    targets = parts_of(recvbuf, context.size, True) if is_root else []
    own = b"" if is_root and is_in_place(sendbuf) else buffer_of(sendbuf).read()
    return into_each(targets, Round(context, "Gather", root).gather(own, _views(targets)))


def allgather(parts_of: Parts, context: Context, sendbuf: object, recvbuf: object) -> Steps[None]:
    targets = parts_of(recvbuf, context.size, True)
    own = targets[context.rank] if is_in_place(sendbuf) else buffer_of(sendbuf)
    return into_each(targets, Round(context, "Allgather").allgather(own.read(), _views(targets)))


def scatter(
    parts_of: Parts, context: Context, sendbuf: object, recvbuf: object, root: int = 0
) -> Steps[None]:
    is_root = context.checked_root(root) == context.rank
    pieces = [part.read() for part in parts_of(sendbuf, context.size, False)] if is_root else None
    target = None if is_root and is_in_place(recvbuf) else buffer_of(recvbuf, True)
    view = None if target is None else target.view
    return _into(target, Round(context, "Scatter", root).scatter(pieces, view))


def alltoall(parts_of: Parts, context: Context, sendbuf: object, recvbuf: object) -> Steps[None]:
    targets = parts_of(recvbuf, context.size, True)
    sources = targets if is_in_place(sendbuf) else parts_of(sendbuf, context.size, False)
    pieces = [source.read() for source in sources]
    return into_each(targets, Round(context, "Alltoall").alltoall(pieces, _views(targets)))


def _reduction(
    context: Context, kind: str, op: Op, datatype: Datatype, root: int = 0
) -> tuple[Round, Fold]:
    """Ranks that differ in the operation or the datatype never match."""
    fold = expect(Op, op).fold_for(datatype)
    return Round(context, kind, root, f"{op!r} of the type code {code_of(datatype)}"), fold


def reduce(
    context: Context, sendbuf: object, recvbuf: object, op: Op = SUM, root: int = 0
) -> Steps[None]:
    is_root = context.checked_root(root) == context.rank
    own, target = operands_of(sendbuf, recvbuf) if is_root else (buffer_of(sendbuf), None)
    this, fold = _reduction(context, "Reduce", op, own.datatype, root)
    return _into(target, this.reduce(own.read(), fold))


def allreduce(context: Context, sendbuf: object, recvbuf: object, op: Op = SUM) -> Steps[None]:
    own, target = operands_of(sendbuf, recvbuf)
    this, fold = _reduction(context, "Allreduce", op, own.datatype)
    return _into(target, this.allreduce(own.read(), fold, target.view))


def scan(
    is_exclusive: bool, context: Context, sendbuf: object, recvbuf: object, op: Op = SUM
) -> Steps[None]:
    own, target = operands_of(sendbuf, recvbuf)
    this, fold = _reduction(context, f"Scan {is_exclusive}", op, own.datatype)
    return _into(target, this.scan(own.read(), fold, is_exclusive))


def reduce_scatter(
    context: Context, sendbuf: object, recvbuf: object, recvcounts: Sequence[int] | None = None,
    op: Op = SUM,
) -> Steps[None]:
    """Without counts, each rank gets as much as its buffer takes."""
    result = buffer_of(recvbuf, is_written=True)
    if recvcounts is None and is_in_place(sendbuf):
        raise ValueError("recvcounts is required when sendbuf is MPI.IN_PLACE")
    own = result if is_in_place(sendbuf) else buffer_of(sendbuf)
    if recvcounts is None:
        return _scattered_reduction(context, own, result, result.count, op)
    counts = integers_of(recvcounts, context.size)
    if min(counts) < 0 or sum(counts) > own.count:
        raise ValueError(
            f"recvcounts must not be negative, got {counts}" if min(counts) < 0
            else f"recvcounts add up to {sum(counts)}, but the input has only {own.count} elements"
        )
    return _scattered_reduction(context, own, result, counts[context.rank], op)


def reduce_scatter_block(
    context: Context, sendbuf: object, recvbuf: object, op: Op = SUM
) -> Steps[None]:
    first = blocks_of(recvbuf if is_in_place(sendbuf) else sendbuf, context.size)[0]
    own, result = first.repeated(context.size), buffer_of(recvbuf, is_written=True)
    return _scattered_reduction(context, own, result, first.count, op)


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
    if ends[-1] != len(total):
        raise MpiError(
            ERR_COUNT,
            f"the receive counts add up to {ends[-1]} bytes, but the data to scatter "
            f"is {len(total)} bytes",
        )
    view = memoryview(total)
    return (yield from this.scatter([view[start:end] for start, end in zip([0, *ends], ends)]))
