"""Collects the messages of one step of a program, so that they reach another master together.

A send between masters costs far more than its size suggests, and a step's messages come from
several ranks within moments. A burst begins with a message for another master, and ends when all
ranks that could add to it are blocked.

No event shows that a rank has begun a long computation instead, so a burst also has a time limit.
Messages are held only if the latest bursts ended before it, so a program that computes after each
send does not wait for that limit.
"""
from __future__ import annotations

import collections
import math
import time
from collections.abc import Callable, Sequence
from typing import Protocol

from .._frames import MESSAGE, PIECE_BYTES, Frame

# A frame, and its receivers by master.
Routed = tuple[dict[int, list[int]], Frame]

# A send takes tens of milliseconds on a busy host or server. Longer ones reflect an outage.
_LIMIT_SECONDS_MAX = 0.1
# Two, so that a program whose steps alternate between short and long is never held.
_BURSTS_REMEMBERED = 2


class Carrier(Protocol):
    @property
    def send_seconds(self) -> float: ...

    def forward(self, frames: Sequence[Routed]) -> None: ...


class Activity:
    """Tracks the ranks that have sent or received a message, and have not blocked since."""

    def __init__(self, clock: Callable[[], float] = time.monotonic) -> None:
        self.clock = clock
        # The times are in ascending order.
        self._times: dict[int, float] = {}

    @property
    def latest(self) -> float:
        return next(reversed(self._times.values()), -math.inf)

    def note_active(self, rank: int) -> None:
        self._times.pop(rank, None)
        self._times[rank] = self.clock()

    def note_idle(self, rank: int) -> None:
        self._times.pop(rank, None)


class Batcher:
    def __init__(self, carrier: Carrier, activity: Activity) -> None:
        self._carrier, self._activity = carrier, activity
        self._began_at: float | None = None
        self._limit_seconds = 0.0
        self._ended_in_time = collections.deque([False], _BURSTS_REMEMBERED)
        self._held: list[Routed] = []
        self._held_bytes = 0

    @property
    def due_at(self) -> float:
        """When to call `end_burst`. A rank that has been silent for the limit is computing."""
        if self._began_at is None:
            return math.inf
        return min(self._began_at, self._activity.latest) + self._limit_seconds

    def add(self, ranks_by_master: dict[int, list[int]], frame: Frame) -> None:
        if self._began_at is None:
            self._began_at = self._activity.clock()
            # A message that misses a send would wait this long for the next one.
            self._limit_seconds = min(_LIMIT_SECONDS_MAX, self._carrier.send_seconds)
        self._held.append((ranks_by_master, frame))
        self._held_bytes += len(frame.body)
        is_large = frame.kind != MESSAGE or self._held_bytes > PIECE_BYTES
        if is_large or not all(self._ended_in_time):
            self.flush()

    def end_burst(self) -> None:
        assert self._began_at is not None
        # Otherwise, the burst has ended only because the wait for some rank ran out.
        self._ended_in_time.append(self.due_at <= self._began_at)
        self._began_at = None
        self.flush()

    def flush(self) -> None:
        held, self._held, self._held_bytes = self._held, [], 0
        if held:
            self._carrier.forward(held)
