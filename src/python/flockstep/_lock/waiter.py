"""Polls a lock until this process has claimed it, or must give up."""
from __future__ import annotations

import errno
import math
import os
import threading
import time
from contextlib import suppress

from .._constants import LOCK_REFRESH_SECONDS, OUTAGE_TIMEOUT_SECONDS_DEFAULT
from .._flockstep_error import FlockstepError
from . import rules
from .directory import LockDirectory
from .failures import DeadlineError, errno_name, explain_failure
from .identity import is_same_host, process_status
from .names import Holder, State, describe_holder
from .tenure import Tenure

POLL_SECONDS_FIRST, POLL_GROWTH, POLL_SECONDS_MOST = 0.002, 1.5, 0.25
# A listing that takes longer than this is reported as the reason for the wait.
UNANSWERED_SECONDS = 2.5
# So many attempts in a row take a few seconds, which outlasts a race with another process.
STALE_ATTEMPTS_MAX = 30
# Lists the nonces of the `flockstep lock` commands under which this process runs.
HELD_VARIABLE = "FLOCKSTEP_LOCKS_HELD"


def log(text: str) -> None:
    """Imports `logging` late, because that takes longer than acquiring a free lock."""
    import logging

    logging.getLogger("flockstep").warning("%s", text)


class Waiter:
    """`enclosing` has the nonces of the locks whose blocks enclose the caller."""

    def __init__(
        self, directory: LockDirectory, holder: Holder, deadline: float, enclosing: list[str]
    ) -> None:
        self.directory = directory
        self.deadline = deadline
        self.holder = holder
        self._enclosing = enclosing
        self._watch: rules.Watch | None = None
        self._status = "unknown"
        self._listed_at = self._refreshed_at = -math.inf
        # Whether a call has failed since the last listing.
        self._has_failed = False
        # How many attempts in a row have met ESTALE.
        self._stale_attempts = 0
        # The last claim that did not report success. It may have succeeded all the same.
        self._doubtful: State | None = None
        # That claim, if the wait has ended without being able to withdraw it.
        self.leftover: Tenure | None = None
        # The name of the latest error, and the time of the first.
        self._outage: tuple[str, float] | None = None

    def obstacle(self) -> str:
        """Says why the lock has not been acquired yet."""
        outage, watch, listed_at = self._outage, self._watch, self._listed_at
        if outage is not None:
            return f"the file system reports {outage[0]}"
        if time.monotonic() - listed_at > UNANSWERED_SECONDS:
            return "the file system is not responding"
        if watch is None or (owner := watch.state.holder) is None:
            return "it is changing hands"
        held = f"it is held by {describe_holder(owner)}"
        if not rules.is_overdue(watch):
            return held
        if self._status == "alive":
            return f"{held}, which is silent but still exists on this host"
        limit_ms = rules.silence_limit_ms(watch, owner.ttl_ms, self.directory.is_local)
        silent, limit = round(watch.silent_ms / 1000), round(limit_ms / 1000)
        return f"{held}, which has been silent for {silent} s and loses it after {limit} s"

    def deadline_error(self) -> FlockstepError:
        text = f"did not acquire lock {self.directory.path} in time: {self.obstacle()}"
        return DeadlineError("E_EXCHANGE", text, "deadline")

    def claim(self, stop: threading.Event) -> Tenure:
        """Gives up early once `stop` is set. Nothing is held after an error."""
        try:
            return self._poll(stop)
        except Exception as error:
            if self._doubtful is not None:
                tenure = Tenure(self.directory, self._doubtful)
                self.leftover = None if tenure.withdraw() else tenure
            if isinstance(error, OSError) and not isinstance(error, DeadlineError):
                raise explain_failure(self.directory.path, error) from None
            raise

    def _poll(self, stop: threading.Event) -> Tenure:
        end = math.inf if self.deadline == 0 else time.monotonic() + self.deadline
        self.directory.check_mount()
        outcome = self._attempt()
        if isinstance(outcome, str):
            self.directory.check_access()
        pause = POLL_SECONDS_FIRST
        while isinstance(outcome, str):
            left = end - time.monotonic()
            is_over = left <= 0 or (self.deadline == 0 and outcome == "busy")
            if is_over or stop.wait(min(pause * (0.5 + os.urandom(1)[0] / 512), left)):
                raise self._give_up()
            pause = min(pause * POLL_GROWTH, POLL_SECONDS_MOST)
            try:
                outcome = self._attempt()
            except OSError as error:
                outcome = self._wait_through(error)
        return outcome

    def _wait_through(self, error: OSError) -> str:
        """The directory worked a moment ago, so a failed call is an outage and not an answer."""
        since = time.monotonic() if self._outage is None else self._outage[1]
        is_too_long = time.monotonic() - since > OUTAGE_TIMEOUT_SECONDS_DEFAULT
        # Waiting does not cure a missing parent, or a file in the lock's place.
        if self.deadline == 0 or is_too_long or error.errno in (errno.ENOENT, errno.ENOTDIR):
            raise error
        self._outage = (errno_name(error), since)
        self._has_failed = True
        return "wait"

    def _give_up(self) -> FlockstepError:
        error = self.deadline_error()
        watch = None if self._status == "alive" else self._watch
        if watch is not None and (recorded := rules.record_silence(watch)):
            with suppress(OSError):
                self.directory.swap(watch.state, recorded)
        return error

    def _attempt(self) -> Tenure | str:
        # A waiter can read during an NFSv4 grace period, but the holder cannot send heartbeats. The
        # refresh then blocks or fails as they do, so that time does not count as silence.
        is_suspect = self._watch is not None and rules.is_overdue(self._watch)
        failure = None
        if is_suspect and time.monotonic() - self._refreshed_at >= LOCK_REFRESH_SECONDS:
            try:
                self._refresh()
            except OSError as error:
                failure, self._has_failed = error, True
        outcome = self._act(self._look())
        lasting_error = self._take_lasting_stale_error()
        if outcome == "wait" and (cause := failure or lasting_error):
            raise cause
        self._outage = None
        return outcome

    def _take_lasting_stale_error(self) -> OSError | None:
        """Counts an attempt. Returns its ESTALE if a deleted file can no longer explain that."""
        error, self.directory.stale_error = self.directory.stale_error, None
        self._stale_attempts = 0 if error is None else self._stale_attempts + 1
        return error if self._stale_attempts >= STALE_ATTEMPTS_MAX else None

    def _look(self) -> rules.Watch | None:
        """Lists the directory. None if the lock does not exist."""
        states = self.directory.read(has_existed=self._watch is not None)
        now = time.monotonic()
        elapsed_ms = 1000 * (now - self._listed_at)
        self._watch = rules.observe(self._watch, states, elapsed_ms, self._has_failed)
        self._listed_at, self._has_failed = now, False
        for state in states:
            if state.holder is not None:
                self._refuse_reentry(state.holder)
        return self._watch

    def _refresh(self) -> None:
        server_time = self.directory.refresh()
        if self._watch is not None and self._watch.unseen_ms == math.inf:
            age = server_time - self.directory.renamed_at(self._watch.state)
            self._watch = rules.date(self._watch, 1000 * age)
        self._refreshed_at = time.monotonic()

    def _act(self, watch: rules.Watch | None) -> Tenure | str:
        if watch is None:
            return self._take(None)
        owner = watch.state.holder
        self._status = "unknown" if owner is None else process_status(owner, self.holder)
        decision = rules.decide(watch, self.holder, self._status, self.directory.is_local)
        if decision == "remove":
            self.directory.remove(watch.state)
            # This ends a stale listing, in which the state would stay.
            self._refresh()
            return "wait"
        if decision != "claim":
            return decision
        outcome = self._take(watch.state)
        if isinstance(outcome, Tenure) and owner is not None and owner.nonce != self.holder.nonce:
            log(f"took over lock {self.directory.path} from {describe_holder(owner)}")
        return outcome

    def _refuse_reentry(self, owner: Holder) -> None:
        # A batch job inherits the environment of the command that submitted it, but is not in it.
        inherited = os.environ.get(HELD_VARIABLE, "") if is_same_host(owner, self.holder) else ""
        if owner.nonce in (*self._enclosing, *inherited.split(":")):
            text = f"lock {self.directory.path} was requested inside its own block or command"
            raise FlockstepError("E_USAGE", f"{text}; locks are not reentrant")

    def _take(self, state: State | None) -> Tenure | str:
        held = rules.claim(state or rules.initial_state(1000 * time.time()), self.holder)
        # A claim that failed before shows that the listing is stale.
        is_repeated = self._doubtful is not None and self._doubtful.token == held.token
        self._doubtful = held
        start = time.monotonic()
        if not (self.directory.create(held) if state is None else self.directory.swap(state, held)):
            if is_repeated and state is not None:
                self._refresh()
            return "wait"
        tenure = Tenure(self.directory, held)
        if state is not None:
            self.directory.touch(held)
        self.directory.revalidate_parent()
        # The lock may have been taken over while a late reply was on its way.
        is_late = 1000 * (time.monotonic() - start) > rules.heartbeat_ms(self.holder.ttl_ms)
        return tenure if not is_late or tenure.beat() == "done" else "wait"
