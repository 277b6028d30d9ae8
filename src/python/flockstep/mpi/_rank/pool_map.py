"""An executor's `map`. It keeps no result that it has handed out."""
from __future__ import annotations

import collections
import itertools
import time
from collections.abc import Callable, Iterable, Iterator
from concurrent.futures import Executor, Future, as_completed
from typing import Any

Rows = Iterable[Iterable[Any]]


def submit_chunks(
    executor: Executor, function: Callable[..., Any], rows: Rows, chunksize: int
) -> Iterator[Future[list[Any]]]:
    """Each step of the iterator submits one chunk."""
    if chunksize < 1:
        raise ValueError("chunksize must be >= 1.")
    rest = iter(rows)
    chunks = iter(lambda: list(itertools.islice(rest, chunksize)), [])
    return (executor.submit(_run_chunk, function, chunk) for chunk in chunks)


def results_of(
    chunks: Iterator[Future[list[Any]]], timeout: float | None = None, unordered: bool = False,
    buffersize: int | None = None,
) -> Iterator[Any]:
    """Submits `buffersize` chunks or all of them before it returns."""
    if buffersize is not None:
        if not isinstance(buffersize, int):
            raise TypeError("buffersize must be an integer or None")
        if buffersize < 1:
            raise ValueError("buffersize must be None or greater than 0")
        if unordered:
            raise ValueError("buffersize cannot be combined with unordered")
    until = None if timeout is None else time.monotonic() + timeout
    if unordered:
        return _as_completed(set(chunks), until)
    return _in_order(collections.deque(itertools.islice(chunks, buffersize)), chunks, until)


def _run_chunk(function: Callable[..., Any], chunk: Rows) -> list[Any]:
    return [function(*arguments) for arguments in chunk]


def _in_order(
    futures: collections.deque[Future[list[Any]]], further: Iterator[Future[list[Any]]],
    until: float | None,
) -> Iterator[Any]:
    try:
        while futures:
            futures[0].result(_seconds_left(until))
            futures.extend(itertools.islice(further, 1))
            yield from _drained(futures.popleft().result())
    finally:
        for future in futures:
            future.cancel()


def _as_completed(futures: set[Future[list[Any]]], until: float | None) -> Iterator[Any]:
    try:
        for future in as_completed(futures, _seconds_left(until)):
            futures.remove(future)
            yield from _drained(future.result())
    finally:
        for future in futures:
            future.cancel()


def _drained(results: list[Any]) -> Iterator[Any]:
    results.reverse()
    while results:
        yield results.pop()


def _seconds_left(until: float | None) -> float | None:
    return None if until is None else until - time.monotonic()
