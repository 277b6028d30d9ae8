"""Collects the messages of one step of a program, so that they reach another master together.

A send between masters costs far more than its size suggests, and a step's messages come from
several ranks within moments. A burst begins with a message for another master, and ends when all
ranks that could add to it are blocked.

No event shows that a rank has begun a long computation instead, so a burst also has a time limit.
Messages are held only if that would have saved a send in the latest bursts, and none of them
reached the limit. A program that sends one message at a time is therefore never delayed.
"""
from __future__ import annotations

import collections
import math
import time
from collections.abc import Callable, Collection, Sequence

from .._frames import MESSAGE, PIECE_BYTES, Frame

# A frame, and its receivers by master.
Routed = tuple[dict[int, list[int]], Frame]

# About as long as a send takes on a local disk. A longer wait could cost more than it saves.
LIMIT_SECONDS = 0.003
# Two, so that a program whose steps alternate between short and long is never held.
_BURSTS_REMEMBERED = 2


class Batcher:
    def __init__(
        self,
        forward: Callable[[Sequence[Routed]], None],
        active_ranks: Collection[int],
        clock: Callable[[], float] = time.monotonic,
    ) -> None:
        self._forward, self._active_ranks, self._clock = forward, active_ranks, clock
        self._began_at = math.inf
        self._small_frames = 0
        self._sends_saved: collections.deque[float] = collections.deque(maxlen=_BURSTS_REMEMBERED)
        self._held: list[Routed] = []
        self._held_bytes = 0

    @property
    def due_at(self) -> float:
        """When to call `end_burst`."""
        return self._began_at + (LIMIT_SECONDS if self._active_ranks else 0)

    def add(self, ranks_by_master: dict[int, list[int]], frame: Frame) -> None:
        self._began_at = min(self._began_at, self._clock())
        self._held.append((ranks_by_master, frame))
        self._held_bytes += len(frame.body)
        is_large = frame.kind != MESSAGE or self._held_bytes > PIECE_BYTES
        self._small_frames += not is_large
        if is_large or sum(self._sends_saved) <= 0:
            self.flush()

    def end_burst(self) -> None:
        has_timed_out = bool(self._active_ranks)
        self._sends_saved.append(-math.inf if has_timed_out else max(0, self._small_frames - 1))
        self._began_at, self._small_frames = math.inf, 0
        self.flush()

    def flush(self) -> None:
        held, self._held, self._held_bytes = self._held, [], 0
        if held:
            self._forward(held)
