"""`MPIPoolExecutor` and `MPICommExecutor`."""
from __future__ import annotations

import os
import sys
import threading
import weakref
from collections.abc import Callable, Iterable, Iterator
from concurrent.futures import Executor, Future
from typing import Any

from .._master.processors import processors_here
from .communicators import COMM_WORLD, Comm
from .errors import Unsupported
from .pickling import dumped
from .pool import Client, Pool
from .pool_channels import channel_to, serve
from .pool_map import Rows, results_of, submit_chunks
from .pool_worker import WORKER_MAIN, Setup, refuse_during_import, set_up
from .variables import count_in

# The pool of `-m mpi4py.futures`, on the rank that runs the program.
shared_pool: list[Pool] = []

# These concern only how mpi4py transfers and polls.
_WITHOUT_EFFECT = ("backoff", "use_pkl5")
# The keys of `mpi_info` with which Open MPI and MPICH start workers on other hosts.
_HOST_KEYS = ("add-host", "add-hostfile", "host", "hostfile", "hosts", "machinefile")


class MPIPoolExecutor(Executor):
    Future = Future

    def __init__(
        self,
        max_workers: int | None = None,
        initializer: Callable[..., object] | None = None,
        initargs: Iterable[Any] = (),
        **options: Any,
    ) -> None:
        """Under `-m mpi4py.futures` all other ranks work, despite `max_workers`, as in mpi4py."""
        if max_workers is not None and max_workers <= 0:
            raise ValueError("max_workers must be greater than 0")
        if initializer is not None and not callable(initializer):
            raise TypeError("initializer must be a callable")
        options = {name: value for name, value in options.items() if value is not None}
        self._given_pool: Pool | None = options.pop("_pool", next(iter(shared_pool), None))
        self._wanted_workers = max_workers
        self._python = os.fspath(options.pop("python_exe", sys.executable))
        self._python_args = list(options.pop("python_args", ()))
        self._mpi_info = dict(options.pop("mpi_info", ()))
        self._env = dict(options.pop("env", ()))
        variables = dict(options.pop("globals", ()))
        setup = Setup(
            path=[os.fspath(entry) for entry in options.pop("path", ())],
            env=self._env,
            wdir=options.pop("wdir", None if self._given_pool else self._mpi_info.get("wdir")),
            imports_main=options.pop("main", True),
            variables={name: dumped(value) for name, value in variables.items()},
            initializer=dumped((initializer, tuple(initargs), dict(options.pop("initkwargs", {})))),
        )
        for name in options.keys() - _WITHOUT_EFFECT:
            raise Unsupported(f"the MPIPoolExecutor option {name!r}")
        self._setup = dumped((set_up, (setup,), {}))
        self._client = Client()
        self._pool: Pool | None = None
        self._lock = threading.RLock()
        self._is_shut_down = False

    @property
    def num_workers(self) -> int:
        if self._is_shut_down:
            return 0
        pool = self._started_pool()
        return 0 if pool.failure_of(self._client) else pool.size

    _max_workers = num_workers

    def bootup(self, wait: bool = True) -> MPIPoolExecutor:
        pool = self._started_pool()
        if wait:
            pool.wait_for_setup(self._client)
        return self

    def submit(self, fn: Callable[..., Any], /, *args: Any, **kwargs: Any) -> Any:
        with self._lock:
            return self._started_pool().submit(self._client, (fn, args, kwargs))

    def map(
        self, fn: Callable[..., Any], *iterables: Iterable[Any], timeout: float | None = None,
        chunksize: int = 1, unordered: bool = False, buffersize: int | None = None,
    ) -> Iterator[Any]:
        chunks = submit_chunks(self, fn, zip(*iterables), chunksize)
        return results_of(chunks, timeout, unordered, buffersize)

    def starmap(
        self, fn: Callable[..., Any], iterable: Rows, timeout: float | None = None,
        chunksize: int = 1, unordered: bool = False, buffersize: int | None = None,
    ) -> Iterator[Any]:
        chunks = submit_chunks(self, fn, iterable, chunksize)
        return results_of(chunks, timeout, unordered, buffersize)

    def shutdown(self, wait: bool = True, *, cancel_futures: bool = False) -> None:
        with self._lock:
            self._is_shut_down = True
        if self._pool is None:
            return
        if cancel_futures:
            self._pool.cancel(self._client)
        if self._given_pool is None:
            self._pool.close(wait)
        elif wait:
            self._pool.wait_for_calls(self._client)

    def _started_pool(self) -> Pool:
        with self._lock:
            if self._is_shut_down:
                raise RuntimeError("cannot submit after shutdown")
            if self._pool is None:
                # The classes of the program have this module's name in what the workers return.
                sys.modules.setdefault(WORKER_MAIN, sys.modules["__main__"])
                self._pool = self._given_pool or self._spawn()
                self._pool.prepare(self._client, self._setup)
            return self._pool

    def _spawn(self) -> Pool:
        # Its imports would slow the start of programs that do not need it.
        from .pool_spawn import SpawnedChannel

        refuse_during_import()
        for key in _HOST_KEYS:
            if self._mpi_info.get(key) not in (None, "localhost", os.uname().nodename):
                advice = "for workers on several hosts, run the program with -m mpi4py.futures"
                raise Unsupported(f"the mpi_info key {key!r}", advice)
        count = self._wanted_workers or _default_workers()
        pool = Pool(SpawnedChannel(count, self._python, self._python_args, self._env))
        weakref.finalize(self, pool.close, wait=False).atexit = False
        return pool


def _default_workers() -> int:
    """As in mpi4py, the workers fill the universe. Open MPI takes the processors for that."""
    if workers := count_in("MPI4PY_FUTURES_MAX_WORKERS") or count_in("MPI4PY_MAX_WORKERS"):
        return workers
    if universe := count_in("MPIEXEC_UNIVERSE_SIZE"):
        return max(1, universe - COMM_WORLD.Get_size())
    return max(1, processors_here() - 1)


class MPICommExecutor:
    """Gives the root an executor. The other ranks work for it, and then get None."""

    def __init__(self, comm: Comm | None = None, root: int = 0, **options: Any) -> None:
        self._comm = COMM_WORLD if comm is None else comm
        if not 0 <= root < self._comm.size:
            raise ValueError(f"expecting a root rank from 0 to {self._comm.size - 1}, got {root}")
        self._root, self._options = root, options
        self._executor: MPIPoolExecutor | None = None
        self._pool: Pool | None = None

    def __enter__(self) -> MPIPoolExecutor | None:
        if self._executor is not None:
            raise RuntimeError("this MPICommExecutor is already in use by another `with` block")
        if self._comm.size > 1:
            refuse_during_import()
        if not shared_pool:
            own = self._comm.Dup()
            if own.rank != self._root:
                serve(own, self._root)
                return None
            self._pool = Pool(channel_to(own))
        self._executor = MPIPoolExecutor(**self._options, _pool=self._pool)
        return self._executor

    def __exit__(self, *_: object) -> bool:
        """As in mpi4py, a worker leaves the block at its first exception, such as that of None."""
        executor, pool, self._executor, self._pool = self._executor, self._pool, None, None
        if executor is not None:
            executor.shutdown()
        if pool is not None:
            pool.close()
        return executor is None
