"""The methods for the collectives on buffers, each with its nonblocking form."""
from __future__ import annotations

from collections.abc import Callable
from functools import partial
from typing import Any

from . import buffer_steps as steps
from .buffers import blocks_of, vector_of
from .handle import Handle
from .requests import Request, request_for
from .rounds import Steps, run
from .world import world


def _methods(
    name: str, steps_of: Callable[..., Steps[None]]
) -> tuple[Callable[..., None], Callable[..., Request]]:
    def blocking(self: Handle, *arguments: Any, **named: Any) -> None:
        run(steps_of(self._context, *arguments, **named))

    def nonblocking(self: Handle, *arguments: Any, **named: Any) -> Request:
        return request_for(world.engine().start(steps_of(self._context, *arguments, **named)))

    # Tracebacks and the report of a deadlock show the name of the code.
    for method, own_name in ((blocking, name), (nonblocking, f"I{name.lower()}")):
        method.__name__ = own_name
        method.__code__ = method.__code__.replace(co_name=own_name)
    return blocking, nonblocking


class BufferCollectives(Handle):
    Barrier, Ibarrier = _methods("Barrier", steps.barrier)
    Bcast, Ibcast = _methods("Bcast", steps.bcast)
    Gather, Igather = _methods("Gather", partial(steps.gather, blocks_of))
    Gatherv, Igatherv = _methods("Gatherv", partial(steps.gather, vector_of))
    Scatter, Iscatter = _methods("Scatter", partial(steps.scatter, blocks_of))
    Scatterv, Iscatterv = _methods("Scatterv", partial(steps.scatter, vector_of))
    Allgather, Iallgather = _methods("Allgather", partial(steps.allgather, blocks_of))
    Allgatherv, Iallgatherv = _methods("Allgatherv", partial(steps.allgather, vector_of))
    Alltoall, Ialltoall = _methods("Alltoall", partial(steps.alltoall, blocks_of))
    Alltoallv, Ialltoallv = _methods("Alltoallv", partial(steps.alltoall, vector_of))
    Reduce, Ireduce = _methods("Reduce", steps.reduce)
    Allreduce, Iallreduce = _methods("Allreduce", steps.allreduce)
    Scan, Iscan = _methods("Scan", partial(steps.scan, False))
    Exscan, Iexscan = _methods("Exscan", partial(steps.scan, True))
    Reduce_scatter, Ireduce_scatter = _methods("Reduce_scatter", steps.reduce_scatter)
    Reduce_scatter_block, Ireduce_scatter_block = _methods(
        "Reduce_scatter_block", steps.reduce_scatter_block
    )
