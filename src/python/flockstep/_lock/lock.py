"""The public class of the lock, and which thread or task is in which block."""
from __future__ import annotations

import contextvars
import math
import os
import sys
import threading
from collections.abc import Iterator

from .._constants import LOCK_TTL_MS_LEAST, LOCK_TTL_MS_MOST
from .._flockstep_error import FlockstepError
from .._held_lock import HeldLock, is_in_event_loop
from .directory import LockDirectory
from .failures import explain_failure
from .holding import Holding, active, new_holding
from .sleepers import run_blocking, run_in_loop

# The blocks that the current thread or task has entered. Some may have ended since.
_entered: contextvars.ContextVar[tuple[Holding, ...]] = contextvars.ContextVar(
    "flockstep_path_locks", default=()
)


class Lock:
    """A lock on a path, for `with`, `async with` or `acquire`. It needs neither a group nor Node.

    It excludes every thread, task and program on any host that uses the same path, including
    `flockstep lock`. It stays held while the block computes, and is released if the process dies. A
    block that ends without an error held the lock throughout. A long wait is reported to the logger
    `flockstep`. See docs/how-to/locks.md.

    Args:
        path: The lock, which is a directory that is created on first use. Its parent must exist.
        deadline: How many seconds to wait, or None for no limit. 0 tries once, which waits only
            until it is clear whether the holder is alive.
        ttl: Others may take the lock if this host is silent for this many seconds, from 1 to 86400.

    Raises:
        FlockstepError: `E_EXCHANGE` with the reason `"deadline"`, which is also a `TimeoutError`,
            if the lock was not acquired in time, `E_LOCK` when the block ends if the lock was lost,
            `E_USAGE` inside a block of the same lock, `E_DIRECTORY` if the path cannot be a lock,
            or `E_NOT_QUALIFIED` if its mount is unsafe.

    Example:
        >>> with flockstep.Lock("model.lock", deadline=60) as held:
        ...     held.lost
        False
    """

    def __init__(
        self, path: str | bytes | os.PathLike[str] | os.PathLike[bytes], *,
        deadline: float | None = None, ttl: float = 30,
    ) -> None:
        text = os.fsdecode(path) if isinstance(path, (str, bytes, os.PathLike)) else ""
        if text == "" or "\0" in text:
            raise FlockstepError("E_USAGE", "Lock: the first argument must be a path")
        self._deadline = math.inf if deadline is None else _seconds(deadline)
        if not self._deadline >= 0:
            raise FlockstepError("E_USAGE", "Lock: the deadline must be None or 0 or more seconds")
        self._ttl_ms = checked_ttl_ms(ttl)
        try:
            self._directory = LockDirectory(text)
        except OSError as error:
            raise explain_failure(text, error) from None
        # More than one only if a block goes on after it has lost the lock.
        self._blocks: list[Holding] = []

    def __repr__(self) -> str:
        return f"Lock({self._directory.path!r})"

    def acquire(self) -> HeldLock:
        """Waits for the lock, and holds it until `release` is called or the program ends.

        Example:
            >>> lock = flockstep.Lock("model.lock")
            >>> held = lock.acquire()
            >>> lock.release()
        """
        return self.__enter__()

    def release(self) -> None:
        """Releases the lock, from any thread.

        Raises:
            FlockstepError: `E_LOCK` if the lock was lost, or `E_USAGE` if it is not held.
        """
        self.__exit__(None, None, None)

    def __enter__(self) -> HeldLock:
        self._refuse_blocking_holder()
        holding = self._prepare()
        try:
            run_blocking(holding, holding.acquiring())
            return self._begin(holding)
        except BaseException:
            run_blocking(holding, holding.abandoning())
            raise

    def __exit__(self, _type: object, error: BaseException | None, _traceback: object) -> None:
        if holding := self._end():
            run_blocking(holding, _ending(holding, error))

    async def __aenter__(self) -> HeldLock:
        holding = self._prepare()
        try:
            await run_in_loop(holding, holding.acquiring())
            return self._begin(holding)
        except BaseException:
            await run_in_loop(holding, holding.abandoning())
            raise

    async def __aexit__(self, _type: object, error: BaseException | None, _trace: object) -> None:
        if holding := self._end():
            await run_in_loop(holding, _ending(holding, error))

    def _prepare(self) -> Holding:
        enclosing = [each.nonce for each in _running_blocks()]
        return new_holding(self._directory.path, self._ttl_ms, self._deadline, enclosing)

    def _begin(self, holding: Holding) -> HeldLock:
        _entered.set((*_running_blocks(), holding))
        self._blocks.append(holding)
        return holding.held

    def _end(self) -> Holding | None:
        """The acquisition whose block is ending, or None if its thread no longer exists."""
        # A fixture or an ExitStack may leave the block in another context than it entered.
        own = [each for each in _entered.get() if each in self._blocks] or self._blocks[:1]
        if not own:
            raise FlockstepError("E_USAGE", f"lock {self._directory.path} is not held")
        holding = own[-1]
        self._blocks.remove(holding)
        if holding.pid != os.getpid() or sys.is_finalizing():
            return None
        holding.held._released.set()
        return holding

    def _refuse_blocking_holder(self) -> None:
        if self._deadline == 0 or not is_in_event_loop():
            return
        for other in active.copy().difference(_running_blocks()):
            is_here = other.held._thread is threading.current_thread()
            if is_here and other.path == self._directory.path:
                text = f"`with` would block another task of this loop that uses lock {other.path}"
                raise FlockstepError("E_USAGE", f"{text}; use `async with`")


def _running_blocks() -> list[Holding]:
    own = [each for each in _entered.get() if each.pid == os.getpid()]
    return [each for each in own if not each.held._released.is_set()]


def _ending(holding: Holding, error: BaseException | None) -> Iterator[None]:
    """An interrupt or a cancellation must neither wait for the file system nor be replaced."""
    is_interrupt = error is not None and not isinstance(error, (Exception, SystemExit))
    return holding.abandoning() if is_interrupt else holding.releasing()


def checked_ttl_ms(ttl: float) -> int:
    if not LOCK_TTL_MS_LEAST <= 1000 * _seconds(ttl) <= LOCK_TTL_MS_MOST:
        limits = f"{LOCK_TTL_MS_LEAST // 1000} to {LOCK_TTL_MS_MOST // 1000}"
        raise FlockstepError("E_USAGE", f"Lock: the ttl must be from {limits} seconds")
    return round(1000 * _seconds(ttl))


def _seconds(value: object) -> float:
    """NaN for anything but a number."""
    is_number = hasattr(value, "__float__") and not isinstance(value, bool)
    return float(value) if is_number else math.nan  # type: ignore[arg-type]
