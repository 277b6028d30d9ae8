"""The names of `mpi4py.futures` that flockstep.mpi provides."""
import importlib
from concurrent.futures import (
    ALL_COMPLETED,
    FIRST_COMPLETED,
    FIRST_EXCEPTION,
    BrokenExecutor,
    CancelledError,
    Executor,
    Future,
    InvalidStateError,
    TimeoutError,
    as_completed,
    wait,
)
from typing import Any

from flockstep.mpi._rank.errors import refuse_name
from flockstep.mpi._rank.executors import MPICommExecutor, MPIPoolExecutor
from flockstep.mpi._rank.pool_worker import get_comm_workers

__all__ = [
    "ALL_COMPLETED",
    "FIRST_COMPLETED",
    "FIRST_EXCEPTION",
    "BrokenExecutor",
    "CancelledError",
    "Executor",
    "Future",
    "InvalidStateError",
    "MPICommExecutor",
    "MPIPoolExecutor",
    "TimeoutError",
    "as_completed",
    "get_comm_workers",
    "wait",
]

# That import initializes MPI.
importlib.import_module("mpi4py.MPI")


def __getattr__(name: str) -> Any:
    raise refuse_name(__name__, name)
