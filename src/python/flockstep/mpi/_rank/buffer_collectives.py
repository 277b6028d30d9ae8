"""The methods for the collectives on buffers, each with its nonblocking and persistent form."""
from __future__ import annotations

from collections.abc import Callable
from functools import partial
from typing import Any

from . import buffer_steps as steps
from .buffers import blocks_of, typed_vector_of, vector_of
from .context import CommHandle
from .persistent import collective
from .requests import Request, request_for
from .rounds import Steps, run
from .world import world


def methods_for(
    name: str, steps_of: Callable[..., Steps[None]]
) -> tuple[Callable[..., None], Callable[..., Request], Callable[..., Request]]:
    def blocking(self: CommHandle, *arguments: Any, **named: Any) -> None:
        run(steps_of(self._context, *arguments, **named))

    def nonblocking(self: CommHandle, *arguments: Any, **named: Any) -> Request:
        return request_for(world.engine().start(steps_of(self._context, *arguments, **named)))

    def persistent(self: CommHandle, *arguments: Any, **named: Any) -> Request:
        return collective(self._context, steps_of, arguments, named)

    names = (name, f"I{name.lower()}", f"{name}_init")
    # Tracebacks and the report of a deadlock show the name of the code.
    for method, own_name in zip((blocking, nonblocking, persistent), names):
        method.__name__ = own_name
        method.__code__ = method.__code__.replace(co_name=own_name)
    return blocking, nonblocking, persistent


class BufferCollectives(CommHandle):
    Barrier, Ibarrier, Barrier_init = methods_for("Barrier", steps.barrier)
    Bcast, Ibcast, Bcast_init = methods_for("Bcast", steps.bcast)
    Gather, Igather, Gather_init = methods_for("Gather", partial(steps.gather, blocks_of))
    Gatherv, Igatherv, Gatherv_init = methods_for("Gatherv", partial(steps.gather, vector_of))
    Scatter, Iscatter, Scatter_init = methods_for("Scatter", partial(steps.scatter, blocks_of))
    Scatterv, Iscatterv, Scatterv_init = methods_for("Scatterv", partial(steps.scatter, vector_of))
    Allgather, Iallgather, Allgather_init = methods_for(
        "Allgather", partial(steps.allgather, blocks_of)
    )
    Allgatherv, Iallgatherv, Allgatherv_init = methods_for(
        "Allgatherv", partial(steps.allgather, vector_of)
    )
    Alltoall, Ialltoall, Alltoall_init = methods_for("Alltoall", partial(steps.alltoall, blocks_of))
    Alltoallv, Ialltoallv, Alltoallv_init = methods_for(
        "Alltoallv", partial(steps.alltoall, vector_of)
    )
    Alltoallw, Ialltoallw, Alltoallw_init = methods_for(
        "Alltoallw", partial(steps.alltoall, typed_vector_of)
    )
    Reduce, Ireduce, Reduce_init = methods_for("Reduce", steps.reduce)
    Allreduce, Iallreduce, Allreduce_init = methods_for("Allreduce", steps.allreduce)
    Scan, Iscan, Scan_init = methods_for("Scan", partial(steps.scan, False))
    Exscan, Iexscan, Exscan_init = methods_for("Exscan", partial(steps.scan, True))
    Reduce_scatter, Ireduce_scatter, Reduce_scatter_init = methods_for(
        "Reduce_scatter", steps.reduce_scatter
    )
    Reduce_scatter_block, Ireduce_scatter_block, Reduce_scatter_block_init = methods_for(
        "Reduce_scatter_block", steps.reduce_scatter_block
    )
