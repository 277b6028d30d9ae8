"""Named locks. The agent holds them, and this side tracks which task is in which block."""
from __future__ import annotations

import contextvars
import math
import numbers
import os
import queue
import threading
import time

from .._constants import LOCK_LEAVE_GRACE_SECONDS, LOCK_NAME_CHARACTERS_MAX
from .._flockstep_error import FlockstepError
from .._held_lock import HeldLock, is_in_event_loop
from .lines import Lines

# The limit of `lock` in schemas/agent-request.json.
_LOCK_DEADLINE_MS_MAX = 2**31 - 1

# The locks that the current thread or task has entered. Some may have been released since.
_enclosing_locks: contextvars.ContextVar[tuple[HeldLock, ...]] = contextvars.ContextVar(
    "flockstep_locks", default=()
)


class Locks:
    """The locks of one member."""

    def __init__(self, lines: Lines) -> None:
        self._lines = lines
        # Each with the id of the request that acquired it.
        self._held: dict[HeldLock, int] = {}
        self._loss: FlockstepError | None = None

    def lose_all(self, cause: FlockstepError) -> None:
        self._loss = self._loss or cause
        for held in self._held.copy():
            held._lost.set()

    def await_other_threads(self) -> None:
        """Gives the blocks of other threads time to end before the member leaves."""
        end = time.monotonic() + LOCK_LEAVE_GRACE_SECONDS
        for held in self._held.copy():
            if held._thread is not threading.current_thread():
                held._released.wait(end - time.monotonic())

    def acquire(self, name: str, deadline_ms: int | None) -> HeldLock:
        self._lines.check_process()
        if self._loss is not None:
            raise FlockstepError(self._loss.code, f"lock {name!r}: {self._loss.text}")
        enclosing = [held for held in _enclosing_locks.get() if not held._released.is_set()]
        inside = [request for held, request in self._held.copy().items() if held in enclosing]
        if deadline_ms != 0 and self._would_block_holder(name, enclosing):
            text = (
                f"lock {name!r} is held by another task of this event loop, and waiting would "
                "block that task; run the whole `with` block in asyncio.to_thread"
            )
            raise FlockstepError("E_USAGE", text)
        request = self._lines.next_id()
        held = HeldLock(name, 0)
        try:
            answer = self._lines.wait(
                ("id", request), type="lock", id=request, name=name, deadlineMs=deadline_ms,
                inside=inside,
            )
            held.token = answer["token"]
            self._held[held] = request
            _raise_if_lost(held, self._loss)
            _enclosing_locks.set((*enclosing, held))
            return held
        except BaseException:
            # `unlock` ends a request in any state, so an interrupt leaves no lock behind.
            self._unlock(held, request)
            raise

    def release(self, held: HeldLock, error: BaseException | None) -> None:
        """Raises if the lock was lost, unless `error` is an interrupt, which must not wait."""
        if os.getpid() != self._lines.pid:
            return
        loss = self._loss
        answers = self._unlock(held, self._held[held])
        if error is None or isinstance(error, (Exception, SystemExit)):
            outcome = loss or answers.get()
            _raise_if_lost(held, outcome if isinstance(outcome, FlockstepError) else None)

    def _unlock(self, held: HeldLock, request: int) -> queue.SimpleQueue[object]:
        number = self._lines.next_id()
        answers = self._lines.say(("id", number), type="unlock", id=number, lock=request)
        self._held.pop(held, None)
        held._released.set()
        return answers

    def _would_block_holder(self, name: str, enclosing: list[HeldLock]) -> bool:
        thread = threading.current_thread()
        others = [held for held in self._held.copy() if held not in enclosing]
        shares_thread = any(held.name == name and held._thread is thread for held in others)
        return shares_thread and is_in_event_loop()


class NamedLock:
    """A context manager that threads may share, because only one of them is inside at a time."""

    _held: HeldLock

    def __init__(self, locks: Locks, name: str, deadline: float | None) -> None:
        _check_lock_name(name)
        self._locks = locks
        self._name = name
        self._deadline_ms = _lock_deadline_ms(deadline)

    def __enter__(self) -> HeldLock:
        self._held = self._locks.acquire(self._name, self._deadline_ms)
        return self._held

    def __exit__(self, _type: object, error: BaseException | None, _traceback: object) -> None:
        self._locks.release(self._held, error)


def _raise_if_lost(held: HeldLock, cause: FlockstepError | None) -> None:
    if cause is not None:
        held._lost.set()
        raise FlockstepError(cause.code, f"lock {held.name!r} was lost: {cause.text}")


def _check_lock_name(name: object) -> None:
    if not isinstance(name, str) or not 0 < len(name) <= LOCK_NAME_CHARACTERS_MAX:
        text = f"lock: the name must be a str of 1 to {LOCK_NAME_CHARACTERS_MAX} characters"
        raise FlockstepError("E_USAGE", text)
    if any(0xD800 <= ord(character) <= 0xDFFF for character in name):
        raise FlockstepError("E_USAGE", f"lock: the name {name!r} is not valid Unicode")


def _lock_deadline_ms(deadline: object) -> int | None:
    if deadline is None or deadline == math.inf:
        return None
    seconds_max = _LOCK_DEADLINE_MS_MAX // 1000
    if not isinstance(deadline, numbers.Real) or not 0 <= float(deadline) <= seconds_max:
        text = f"lock: the deadline must be None or a number of seconds from 0 to {seconds_max}"
        raise FlockstepError("E_USAGE", text)
    return math.ceil(float(deadline) * 1000)
