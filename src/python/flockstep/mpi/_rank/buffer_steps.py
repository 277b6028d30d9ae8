"""The collectives on buffers.

Each function checks its arguments and takes its place in the order of the collectives at once. It
returns the steps, which a blocking call runs and a nonblocking one leaves to the engine.
"""
from __future__ import annotations

import itertools
from collections.abc import Callable, Sequence
from typing import Any

from .._frames import Bytes
from .buffers import blocks_of, buffer_of, is_in_place, operands_of, vector_of
from .constants import ERR_COUNT
from .context import Context
from .datatypes import Datatype
from .errors import MpiError
from .matching import fill
from .operations import SUM, Op
from .rounds import Fold, Round, Steps

# `blocks_of` or `vector_of`.
Parts = Callable[[object, int, bool], tuple[list[memoryview], Datatype]]


def _into(target: memoryview | None, steps: Steps[Any]) -> Steps[None]:
    data = yield from steps
    if target is not None and data is not None:
        fill(target, memoryview(data))


def _into_each(targets: Sequence[memoryview], steps: Steps[Any]) -> Steps[None]:
    for target, data in zip(targets, (yield from steps) or ()):
        fill(target, memoryview(data))


def barrier(context: Context) -> Steps[None]:
    return Round(context, "barrier").barrier()


def bcast(context: Context, buf: object, root: int = 0) -> Steps[None]:
    is_root = context.checked_root(root) == context.rank
    memory = buffer_of(buf, is_written=not is_root).memory
    return _into(None if is_root else memory, Round(context, "Bcast", root).broadcast(memory))


def gather(
    parts_of: Parts, context: Context, sendbuf: object, recvbuf: object, root: int = 0
) -> Steps[None]:
    is_root = context.checked_root(root) == context.rank
    targets = parts_of(recvbuf, context.size, True)[0] if is_root else []
    own = b"" if is_root and is_in_place(sendbuf) else buffer_of(sendbuf).memory
    return _into_each(targets, Round(context, "Gather", root).gather(own))


def allgather(parts_of: Parts, context: Context, sendbuf: object, recvbuf: object) -> Steps[None]:
    targets = parts_of(recvbuf, context.size, True)[0]
    own = targets[context.rank] if is_in_place(sendbuf) else buffer_of(sendbuf).memory
    return _into_each(targets, Round(context, "Allgather").allgather(own))


def scatter(
    parts_of: Parts, context: Context, sendbuf: object, recvbuf: object, root: int = 0
) -> Steps[None]:
    is_root = context.checked_root(root) == context.rank
    pieces = parts_of(sendbuf, context.size, False)[0] if is_root else None
    target = None if is_root and is_in_place(recvbuf) else buffer_of(recvbuf, True).memory
    return _into(target, Round(context, "Scatter", root).scatter(pieces))


def alltoall(parts_of: Parts, context: Context, sendbuf: object, recvbuf: object) -> Steps[None]:
    targets = parts_of(recvbuf, context.size, True)[0]
    pieces = targets if is_in_place(sendbuf) else parts_of(sendbuf, context.size, False)[0]
    return _into_each(targets, Round(context, "Alltoall").alltoall(pieces))


def _reduction(
    context: Context, kind: str, op: Op, datatype: Datatype, root: int = 0
) -> tuple[Round, Fold]:
    """Ranks that differ in the operation or the datatype never match."""
    if not isinstance(op, Op):
        raise TypeError(f"expecting an Op, got {type(op).__name__}")
    fold = op.fold_for(datatype)
    return Round(context, kind, root, f"{op!r} of the type code {datatype.layout}"), fold


def reduce(
    context: Context, sendbuf: object, recvbuf: object, op: Op = SUM, root: int = 0
) -> Steps[None]:
    is_root = context.checked_root(root) == context.rank
    own, target = operands_of(sendbuf, recvbuf) if is_root else (buffer_of(sendbuf), None)
    this, fold = _reduction(context, "Reduce", op, own.datatype, root)
    return _into(target, this.reduce(own.memory, fold))


def allreduce(context: Context, sendbuf: object, recvbuf: object, op: Op = SUM) -> Steps[None]:
    own, target = operands_of(sendbuf, recvbuf)
    this, fold = _reduction(context, "Allreduce", op, own.datatype)
    return _into(target, this.allreduce(own.memory, fold))


def scan(
    is_exclusive: bool, context: Context, sendbuf: object, recvbuf: object, op: Op = SUM
) -> Steps[None]:
    own, target = operands_of(sendbuf, recvbuf)
    this, fold = _reduction(context, f"Scan {is_exclusive}", op, own.datatype)
    return _into(target, this.scan(own.memory, fold, is_exclusive))


def reduce_scatter(
    context: Context, sendbuf: object, recvbuf: object, recvcounts: Sequence[int] | None = None,
    op: Op = SUM,
) -> Steps[None]:
    """Without counts, each rank gets as much as its buffer takes."""
    result = buffer_of(recvbuf, is_written=True)
    if recvcounts is None and is_in_place(sendbuf):
        raise ValueError("expecting recvcounts for IN_PLACE")
    own = result if is_in_place(sendbuf) else buffer_of(sendbuf)
    if own.datatype.layout != result.datatype.layout:
        raise ValueError("mismatch in send and receive MPI datatypes")
    if recvcounts is not None:
        vector_of([own.memory, list(recvcounts), own.datatype], context.size)
    extent = own.datatype.extent
    wanted = len(result.memory) if recvcounts is None else int(recvcounts[context.rank]) * extent
    this, fold = _reduction(context, "Reduce_scatter", op, own.datatype)
    return _into(result.memory, _reduce_and_scatter(this, own.memory, fold, wanted))


def reduce_scatter_block(
    context: Context, sendbuf: object, recvbuf: object, op: Op = SUM
) -> Steps[None]:
    parts, datatype = blocks_of(recvbuf if is_in_place(sendbuf) else sendbuf, context.size)
    counts = [len(part) // datatype.extent for part in parts]
    return reduce_scatter(context, [b"".join(parts), datatype], recvbuf, counts, op)


def _reduce_and_scatter(this: Round, own: Bytes, fold: Fold, wanted: int) -> Steps[Bytes]:
    lengths = yield from this.gather(str(wanted).encode())
    total = yield from this.reduce(own, fold)
    if lengths is None or total is None:
        return (yield from this.scatter(None))
    ends = list(itertools.accumulate(int(bytes(length)) for length in lengths))
    if ends[-1] != len(total):
        raise MpiError(ERR_COUNT, f"the ranks ask for {ends[-1]} bytes of {len(total)}")
    return (yield from this.scatter([total[start:end] for start, end in zip([0, *ends], ends)]))
