"""`MPIPoolExecutor` and `MPICommExecutor`."""
from __future__ import annotations

import concurrent.futures
import itertools
import sys
import threading
import time
from collections.abc import Callable, Iterable, Iterator, Sequence
from concurrent.futures import Executor, Future
from typing import Any

from .communicators import COMM_WORLD, Comm
from .errors import Unsupported
from .pickling import dumped
from .pool import WORKER_MAIN, Call, Pool, Worker

# The pool of `-m mpi4py.futures`, on the rank that runs the program.
shared_pool: list[Pool] = []

_numbers = itertools.count()
# These concern only the spawning of workers, or how mpi4py transfers and polls.
_WITHOUT_EFFECT = ("backoff", "mpi_info", "python_args", "python_exe", "use_pkl5")


def _run_chunk(function: Callable[..., Any], chunk: Sequence[Sequence[Any]]) -> list[Any]:
    return [function(*arguments) for arguments in chunk]


class MPIPoolExecutor(Executor):
    Future = Future

    def __init__(
        self,
        max_workers: int | None = None,
        initializer: Callable[..., object] | None = None,
        initargs: Iterable[Any] = (),
        **options: Any,
    ) -> None:
        """As under `mpiexec -m mpi4py.futures`, all other ranks work, despite `max_workers`."""
        if max_workers is not None and max_workers <= 0:
            raise ValueError("max_workers must be greater than 0")
        if initializer is not None and not callable(initializer):
            raise TypeError("initializer must be a callable")
        options = {name: value for name, value in options.items() if value is not None}
        self._pool: Pool | None = options.pop("_pool", None)
        named = dict(options.pop("initkwargs", {}))
        rest = (dict(options.pop("globals", ())), initializer, tuple(initargs), named)
        setup = {
            "path": list(options.pop("path", ())),
            "env": dict(options.pop("env", ())),
            "wdir": options.pop("wdir", None),
            "main": options.pop("main", True),
            "rest": dumped(rest),
        }
        for name in options.keys() - _WITHOUT_EFFECT:
            raise Unsupported(f"the option {name} of MPIPoolExecutor")
        self._setup = (next(_numbers), dumped(setup))
        self._open: set[Future[Any]] = set()
        self._lock = threading.Lock()
        self._is_shut_down = False

    @property
    def num_workers(self) -> int:
        return 0 if self._is_shut_down else self._workers().size

    _max_workers = num_workers

    def bootup(self, wait: bool = True) -> MPIPoolExecutor:
        self._workers()
        return self

    def submit(self, fn: Callable[..., Any], /, *args: Any, **kwargs: Any) -> Any:
        pool = self._workers()
        future: Any = Future()
        try:
            task = dumped((fn, args, kwargs))
        except Exception as error:
            future.set_exception(error)
            return future
        with self._lock:
            self._open.add(future)
        future.add_done_callback(self._forget)
        pool.submit(Call(future, self._setup, task))
        return future

    def map(
        self, fn: Callable[..., Any], *iterables: Iterable[Any], timeout: float | None = None,
        chunksize: int = 1, unordered: bool = False,
    ) -> Iterator[Any]:
        return self.starmap(fn, zip(*iterables), timeout, chunksize, unordered)

    def starmap(
        self, fn: Callable[..., Any], iterable: Iterable[Sequence[Any]],
        timeout: float | None = None, chunksize: int = 1, unordered: bool = False,
    ) -> Iterator[Any]:
        if chunksize < 1:
            raise ValueError("chunksize must be >= 1.")
        until = None if timeout is None else time.monotonic() + timeout
        rest = iter(iterable)
        chunks = iter(lambda: list(itertools.islice(rest, chunksize)), [])
        return _results([self.submit(_run_chunk, fn, chunk) for chunk in chunks], until, unordered)

    def shutdown(self, wait: bool = True, *, cancel_futures: bool = False) -> None:
        with self._lock:
            self._is_shut_down = True
            futures = list(self._open)
        if cancel_futures:
            futures = [future for future in futures if not future.cancel()]
        if wait:
            concurrent.futures.wait(futures)
            # A future is done before its callbacks have run.
            for pool in [self._pool] if self._pool else shared_pool:
                with pool.settling:
                    pass

    def _forget(self, future: Any) -> None:
        with self._lock:
            self._open.discard(future)

    def _workers(self) -> Pool:
        if self._is_shut_down:
            raise RuntimeError("cannot submit after shutdown")
        if self._pool is None and not shared_pool:
            raise Unsupported(
                "Spawn, with which MPIPoolExecutor would start its workers",
                "run: python -m flockstep.mpi -n RANKS -m mpi4py.futures PROGRAM",
            )
        # The classes of the program have this module's name in what the workers return.
        sys.modules.setdefault(WORKER_MAIN, sys.modules["__main__"])
        return self._pool or shared_pool[0]


def _results(futures: list[Future[Any]], until: float | None, unordered: bool) -> Iterator[Any]:
    def left() -> float | None:
        return None if until is None else until - time.monotonic()

    try:
        for future in concurrent.futures.as_completed(futures, left()) if unordered else futures:
            yield from future.result(left())
    finally:
        for future in futures:
            future.cancel()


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
            raise RuntimeError("the executor is in use already")
        if not shared_pool:
            own = self._comm.Dup()
            if own.rank != self._root:
                Worker().serve(own, self._root)
                return None
            self._pool = Pool(own)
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
