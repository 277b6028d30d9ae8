"""The renames of a holder and its keeper. Each follows the name when another process changes it."""
from __future__ import annotations

import time
from collections.abc import Callable

from . import rules
from .directory import LockDirectory
from .names import State

RENAMES_MAX = 10
RETRY_MS_MAX = 250


class Tenure:
    """An outcome is done, released, deleted, taken, or retry if there was no usable answer."""

    def __init__(self, directory: LockDirectory, held: State) -> None:
        assert held.holder is not None
        self.directory = directory
        self.holder = held.holder
        # The latest name that this process knows.
        self.held = held

    def beat(self) -> str:
        return self.advance(rules.heartbeat)

    def end(self, free: Callable[[State], State]) -> str | None:
        """Frees the lock, and retries through errors for one TTL. Returns the loss, if any."""
        retry_ms = min(RETRY_MS_MAX, rules.heartbeat_ms(self.holder.ttl_ms))
        for _ in range(0, self.holder.ttl_ms, retry_ms):
            outcome = self.advance(free)
            if outcome != "retry":
                return None if outcome in ("done", "released") else outcome
            time.sleep(retry_ms / 1000)
        return "unconfirmed"

    def advance(self, step: Callable[[State], State]) -> str:
        """Makes one transition, without retrying through errors."""
        try:
            return self._rename(step)
        except OSError:
            return "retry"

    def _rename(self, step: Callable[[State], State]) -> str:
        is_refreshed = False
        for _ in range(RENAMES_MAX):
            following = step(self.held)
            if self.directory.swap(self.held, following):
                if following.holder is not None:
                    self.held = following
                return "done"
            found = self.directory.list()
            listed = found if isinstance(found, State) else None
            miss = rules.explain_miss(self.held, listed)
            if listed is None or miss not in ("renamed", "stale"):
                return miss
            if miss == "stale" and not is_refreshed:
                self.directory.refresh()
            elif rules.nonce_of(listed) == self.holder.nonce:
                self.held = listed
            else:
                # The listing is current, so the directory was replaced or rolled back.
                return "taken"
            is_refreshed = miss == "stale"
        return "retry"
