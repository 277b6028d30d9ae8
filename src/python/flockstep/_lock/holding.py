"""One acquisition of a lock. A thread waits for the lock, sends its heartbeats and releases it.

The program's own thread only waits for that one, so an interrupt cannot separate a rename from its
bookkeeping, and a file call that hangs cannot outlast a deadline.
"""
from __future__ import annotations

import os
import threading
import time
from collections.abc import Callable, Iterator
from contextlib import suppress

from .._flockstep_error import FlockstepError
from .._held_lock import HeldLock
from . import rules
from .failures import errno_name, lost_error
from .keeper import Keeper
from .tenure import Tenure
from .waiter import Waiter, log

NOTICE_SECONDS_FIRST, NOTICE_SECONDS_LATER = 3, 60
TICK_SECONDS = 0.1
# How long a wait that is over may take to finish its file call, before it is left behind.
GRACE_TICKS = 10

# The acquisitions whose thread is running.
active: set[Holding] = set()


class Holding:
    """`acquiring` and `releasing` yield whenever their caller is to sleep for one tick.

    The thread calls `wake` to cut that sleep short.
    """

    def __init__(self, waiter: Waiter) -> None:
        self.path = waiter.directory.path
        self.nonce = waiter.holder.nonce
        self.pid = os.getpid()
        self.held = HeldLock(self.path, 0)
        self.wake: Callable[[], object] = lambda: None
        self._waiter = waiter
        self._keeper: Keeper | None = None
        self._error: Exception | None = None
        self._is_acquired = False
        self._is_running = False
        # Set once the program no longer wants the lock.
        self._stop = threading.Event()

    def acquiring(self) -> Iterator[None]:
        start = time.monotonic()
        self._is_running = True
        try:
            threading.Thread(target=self._run, name="flockstep-lock", daemon=True).start()
        except RuntimeError as error:
            self._is_running = False
            raise FlockstepError("E_LIMIT", f"cannot wait for lock {self.path}: {error}") from None
        logged, notice_due, overdue_ticks = "", float(NOTICE_SECONDS_FIRST), 0
        while not self._is_acquired:
            if not self._is_running and self._error is not None:
                raise self._error
            waited = time.monotonic() - start
            # Ticks are counted, because a suspended program does not mean that a call hangs.
            overdue_ticks += 0 < self._waiter.deadline < waited
            if overdue_ticks > GRACE_TICKS:
                raise self._waiter.deadline_error()
            if waited >= notice_due and self._waiter.obstacle() != logged:
                logged, notice_due = self._waiter.obstacle(), waited + NOTICE_SECONDS_LATER
                log(f"waiting for lock {self.path}: {logged}")
            yield

    def releasing(self) -> Iterator[None]:
        """Raises unless the lock was held throughout."""
        self._stop.set()
        while self._is_running:
            yield
        if self._error is not None:
            raise self._error

    def abandoning(self) -> Iterator[None]:
        """Ends the wait or the block after an interrupt, which must not wait for a hung call."""
        self._stop.set()
        for _ in range(GRACE_TICKS):
            if self._is_running:
                yield

    def disown(self) -> None:
        """Runs in a forked child, where another thread may have left any mutex locked."""
        if self._keeper is not None:
            self._keeper.hand_over()
        self.held._lost = threading.Event()
        self.held._lost.set()

    def _run(self) -> None:
        active.add(self)
        try:
            self._hold(self._waiter.claim(self._stop))
        except Exception as error:
            self._error = error
        finally:
            active.discard(self)
            self._is_running = False
            self.wake()
        if self._keeper is not None:
            self._keeper.reap()

    def _hold(self, tenure: Tenure) -> None:
        self.held.token = tenure.held.token
        self._keeper = keeper = Keeper(tenure)
        try:
            keeper.start()
        except OSError as error:
            keeper.hand_over()
            tenure.end(rules.abandon)
            cause = f"its keeper process cannot be started ({errno_name(error)})"
            raise FlockstepError("E_LIMIT", f"cannot hold lock {self.path}: {cause}") from None
        self._is_acquired = True
        self.wake()
        loss = self._send_heartbeats(tenure, keeper) or tenure.end(rules.release)
        if loss is not None:
            self.held._lost.set()
        # After an unconfirmed release, the keeper goes on trying.
        if loss != "unconfirmed":
            keeper.dismiss()
        keeper.hand_over()
        if loss is not None:
            raise lost_error(self.path, loss)
        keeper.await_exit()

    def _send_heartbeats(self, tenure: Tenure, keeper: Keeper) -> str | None:
        """Returns when the block ends, or earlier with the reason for which the lock is lost."""
        while not self._stop.wait(rules.heartbeat_ms(tenure.holder.ttl_ms) / 1000):
            outcome = tenure.beat()
            if outcome in ("deleted", "taken"):
                return outcome
            with suppress(OSError):
                keeper.start()
            # The keeper may succeed where this process fails, as when it has no descriptor left.
            if outcome != "retry":
                keeper.tell("")
        return None


def _disown_all() -> None:
    while active:
        active.pop().disown()


os.register_at_fork(after_in_child=_disown_all)
