"""The interface of `multiprocessing.pool`, on an executor."""
from __future__ import annotations

import importlib
import math
import threading
import warnings
from collections.abc import Callable, Iterable, Iterator, Mapping
from concurrent.futures import CancelledError, Future, ThreadPoolExecutor
from typing import Any, Optional

from flockstep.mpi._rank.pool_map import Rows, results_of, submit_chunks

__all__ = ["ApplyResult", "AsyncResult", "MapResult", "Pool", "ThreadPool"]

_Function = Callable[..., Any]
_Callback = Optional[Callable[[Any], object]]

# As in `multiprocessing`.
_CHUNKS_PER_WORKER = 4


class AsyncResult:
    def __init__(
        self, future: Future[Any], callback: _Callback = None, error_callback: _Callback = None
    ) -> None:
        self.future = future
        # A result is ready only after its callback.
        ready = self._ready = threading.Event()

        def report(done: Future[Any]) -> None:
            try:
                error = _error_of(done)
                if error is None and callback is not None:
                    callback(done.result())
                if error is not None and error_callback is not None:
                    error_callback(error)
            finally:
                ready.set()

        future.add_done_callback(report)

    def get(self, timeout: float | None = None) -> Any:
        if not self._ready.wait(timeout):
            raise TimeoutError(f"the result is not ready after {timeout} s")
        if isinstance(_error_of(self.future), CancelledError):
            raise TimeoutError("the result will never arrive, because the pool was terminated")
        return self.future.result()

    def wait(self, timeout: float | None = None) -> None:
        self._ready.wait(timeout)

    def ready(self) -> bool:
        return self._ready.is_set()

    def successful(self) -> bool:
        if not self.ready():
            raise ValueError("the result is not ready")
        return _error_of(self.future) is None


class ApplyResult(AsyncResult):
    pass


class MapResult(AsyncResult):
    pass


class Pool:
    Executor: Any = importlib.import_module("mpi4py.futures").MPIPoolExecutor

    def __init__(
        self, processes: int | None = None, initializer: _Function | None = None,
        initargs: Iterable[Any] = (), **options: Any,
    ) -> None:
        for name in ("context", "maxtasksperchild"):
            if options.pop(name, None) is not None:
                warnings.warn(f"{name} has no effect on this pool", stacklevel=2)
        self.executor = self.Executor(
            processes, initializer=initializer, initargs=initargs, **options
        )

    def apply(self, func: _Function, args: Iterable[Any] = (), kwds: Mapping[str, Any] = {}) -> Any:
        return self.apply_async(func, args, kwds).get()

    def apply_async(
        self, func: _Function, args: Iterable[Any] = (), kwds: Mapping[str, Any] = {},
        callback: _Callback = None, error_callback: _Callback = None,
    ) -> ApplyResult:
        return ApplyResult(self.executor.submit(func, *args, **kwds), callback, error_callback)

    def map(self, func: _Function, iterable: Iterable[Any], chunksize: int | None = None) -> Any:
        return self.starmap(func, zip(iterable), chunksize)

    def map_async(
        self, func: _Function, iterable: Iterable[Any], chunksize: int | None = None,
        callback: _Callback = None, error_callback: _Callback = None,
    ) -> MapResult:
        return self.starmap_async(func, zip(iterable), chunksize, callback, error_callback)

    def imap(self, func: _Function, iterable: Iterable[Any], chunksize: int = 1) -> Iterator[Any]:
        return self.istarmap(func, zip(iterable), chunksize)

    def imap_unordered(
        self, func: _Function, iterable: Iterable[Any], chunksize: int = 1
    ) -> Iterator[Any]:
        return self.istarmap_unordered(func, zip(iterable), chunksize)

    def starmap(self, func: _Function, iterable: Rows, chunksize: int | None = None) -> Any:
        return list(results_of(self._chunks(func, iterable, chunksize)))

    def starmap_async(
        self, func: _Function, iterable: Rows, chunksize: int | None = None,
        callback: _Callback = None, error_callback: _Callback = None,
    ) -> MapResult:
        chunks = list(self._chunks(func, iterable, chunksize))
        return MapResult(_joined(chunks), callback, error_callback)

    def istarmap(self, func: _Function, iterable: Rows, chunksize: int = 1) -> Iterator[Any]:
        return results_of(self._chunks(func, iterable, chunksize))

    def istarmap_unordered(
        self, func: _Function, iterable: Rows, chunksize: int = 1
    ) -> Iterator[Any]:
        return results_of(self._chunks(func, iterable, chunksize), unordered=True)

    def close(self) -> None:
        self.executor.shutdown(wait=False)

    def terminate(self) -> None:
        """As in mpi4py, the calls that have begun still finish."""
        self.executor.shutdown(wait=False, cancel_futures=True)

    def join(self) -> None:
        self.executor.shutdown()

    def __enter__(self) -> Pool:
        return self

    def __exit__(self, *_: object) -> None:
        self.terminate()

    def _chunks(
        self, function: _Function, rows: Rows, chunksize: int | None
    ) -> Iterator[Future[list[Any]]]:
        if chunksize is None:
            rows = list(rows)
            chunks = _CHUNKS_PER_WORKER * max(1, self.executor._max_workers)
            chunksize = max(1, math.ceil(len(rows) / chunks))
        return submit_chunks(self.executor, function, rows, chunksize)


class ThreadPool(Pool):
    Executor = ThreadPoolExecutor


def _error_of(done: Future[Any]) -> BaseException | None:
    return CancelledError() if done.cancelled() else done.exception()


def _joined(chunks: list[Future[list[Any]]]) -> Future[list[Any]]:
    """A future for the results of all chunks, or for the first error among them."""
    joined: Future[list[Any]] = Future()
    unseen = iter(chunks)

    def advance(_: object = None) -> None:
        for chunk in unseen:
            if not chunk.done():
                chunk.add_done_callback(advance)
                return
        try:
            results = list(results_of(iter(chunks)))
        except BaseException as error:
            joined.set_exception(error)
        else:
            joined.set_result(results)

    advance()
    return joined
