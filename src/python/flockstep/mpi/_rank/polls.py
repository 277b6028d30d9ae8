"""Tells a rank that only polls from one that computes between its polls."""
from __future__ import annotations

import contextlib
import os
import time

from .._notices import IN_VAIN_SECONDS

_INTERVAL_SECONDS = 1
# Two polls with a long pause between them are no loop.
_INTERVALS_MIN = 3
# A poll and a sleep take some tens of microseconds of a processor.
_POLL_SECONDS_MAX = 0.001
# This child of multiprocessing lives as long as its parent, and does no work for it.
_RESOURCE_TRACKER = b"resource_tracker import main"


def _used_seconds() -> float:
    times = os.times()
    return time.process_time() + times.children_user + times.children_system


def has_child_process() -> bool:
    """Whether a child is alive. Not every kernel has /proc/PID/task/TID/children."""
    for pid in filter(str.isdecimal, os.listdir("/proc")):
        with contextlib.suppress(OSError, ValueError):
            state, parent = _process_file(pid, "stat").rpartition(b")")[2].split()[:2]
            is_child = int(parent) == os.getpid() and state != b"Z"
            if is_child and _RESOURCE_TRACKER not in _process_file(pid, "cmdline"):
                return True
    return False


def _process_file(pid: str, name: str) -> bytes:
    with open(f"/proc/{pid}/{name}", "rb") as file:
        return file.read()


class Polls:
    """A series of polls without success, during which the rank has received nothing."""

    def __init__(self) -> None:
        # Whether each of them needed a rank that has exited.
        self.are_hopeless = True
        self.last_interval_seconds = 0.0
        # The program's numbers and strings at the end of the last interval.
        self.variables: list[object] | None = None
        self._idle_since = self._interval_began = time.monotonic()
        self._used_seconds = _used_seconds()
        self._polls = self._idle_intervals = 0

    def add(self, is_hopeless: bool) -> bool:
        """True about once a second, when the rank has done nothing else for long enough."""
        self._polls += 1
        self.are_hopeless &= is_hopeless
        now = time.monotonic()
        if now - self._interval_began < _INTERVAL_SECONDS:
            return False
        before, self._used_seconds = self._used_seconds, _used_seconds()
        self._idle_intervals += 1
        if self._used_seconds - before > self._polls * _POLL_SECONDS_MAX:
            self._idle_since, self._idle_intervals = now, 0
        self.last_interval_seconds = now - self._interval_began
        self._interval_began, self._polls = now, 0
        return self._idle_intervals >= _INTERVALS_MIN and now - self._idle_since >= IN_VAIN_SECONDS
