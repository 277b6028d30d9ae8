"""Named locks. The agent holds them, and this side tracks which thread is in which block."""
from __future__ import annotations

import contextlib
import math
import numbers
import os
import threading
from typing import Iterator

from .._flockstep_error import FlockstepError
from .lines import Lines

# The limits of `lock` in schemas/agent-request.json.
_LOCK_NAME_CHARACTERS_MAX = 1024
_LOCK_DEADLINE_MS_MAX = 2**31 - 1


class HeldLock:
    """A lock that this member has acquired with `Master.lock`.

    Attributes:
        name: The name of the lock.
        token: A fencing token, which is greater than that of every earlier holder of this name,
            even in earlier runs. Tokens are not consecutive, and need a 64-bit integer.
    """

    def __init__(self, name: str, token: int) -> None:
        self.name: str = name
        self.token: int = token
        self._thread = threading.current_thread()
        self._lost = threading.Event()

    def __repr__(self) -> str:
        return f"HeldLock(name={self.name!r}, token={self.token}, lost={self.lost})"

    @property
    def lost(self) -> bool:
        """True once this member has learned that it lost the lock. Check it during long work."""
        return self._lost.is_set()

    def wait_lost(self, timeout: float | None = None) -> bool:
        """Sleeps until the lock is lost or the timeout expires, and returns `lost`.

        Args:
            timeout: The maximum time to sleep, in seconds, or None for no limit.
        """
        return self._lost.wait(timeout)


class Locks:
    def __init__(self, lines: Lines) -> None:
        self._lines = lines
        # By the id of the request that acquired the lock.
        self._held: dict[int, HeldLock] = {}
        self._loss: FlockstepError | None = None

    def lose_all(self, cause: FlockstepError) -> None:
        self._loss = self._loss or cause
        for held in self._held.copy().values():
            held._lost.set()

    @contextlib.contextmanager
    def hold(self, name: str, deadline_ms: int | None) -> Iterator[HeldLock]:
        # `unlock` ends a request in any state, so an interrupt at any point leaves no lock behind.
        request = self._lines.next_id()
        try:
            held = self._acquire(request, name, deadline_ms)
            try:
                self._raise_if_lost(held, self._loss)
                yield held
            except Exception:
                self._release(request, held)
                raise
            self._release(request, held)
        except BaseException:
            self._held.pop(request, None)
            if not self._is_forked_child():
                self._lines.say(None, type="unlock", id=self._lines.next_id(), lock=request)
            raise

    def _acquire(self, request: int, name: str, deadline_ms: int | None) -> HeldLock:
        thread = threading.current_thread()
        inside = [outer for outer, held in self._held.copy().items() if held._thread is thread]
        answer = self._lines.wait(
            ("id", request), type="lock", id=request, name=name, deadlineMs=deadline_ms,
            inside=inside,
        )
        held = self._held[request] = HeldLock(name, answer["token"])
        return held

    def _release(self, request: int, held: HeldLock) -> None:
        if self._is_forked_child():
            return
        del self._held[request]
        loss = self._loss
        try:
            self._lines.ask(type="unlock", lock=request)
        except FlockstepError as error:
            loss = loss or error
        self._raise_if_lost(held, loss)

    def _raise_if_lost(self, held: HeldLock, cause: FlockstepError | None) -> None:
        if cause is not None:
            held._lost.set()
            raise FlockstepError(cause.code, f"lock {held.name!r} was lost: {cause.text}")

    def _is_forked_child(self) -> bool:
        return os.getpid() != self._lines.pid


def check_lock_name(name: object) -> None:
    if not isinstance(name, str) or not 0 < len(name) <= _LOCK_NAME_CHARACTERS_MAX:
        text = f"lock: the name must be a str of 1 to {_LOCK_NAME_CHARACTERS_MAX} characters"
        raise FlockstepError("E_USAGE", text)


def lock_deadline_ms(deadline: object) -> int | None:
    if deadline is None or deadline == math.inf:
        return None
    seconds_max = _LOCK_DEADLINE_MS_MAX // 1000
    if not isinstance(deadline, numbers.Real) or not 0 <= float(deadline) <= seconds_max:
        text = f"lock: the deadline must be 0 to {seconds_max} seconds, or None for no limit"
        raise FlockstepError("E_USAGE", text)
    return math.ceil(float(deadline) * 1000)
