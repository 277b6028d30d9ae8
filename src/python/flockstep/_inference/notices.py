"""An executor's lines on standard error: why calls run again, and what it cannot check.

They are no warnings, because many scripts turn all warnings off.
"""
from __future__ import annotations

import contextlib
import sys
import threading

CAUSES_SHOWN = 3
# An executor may stay open for hours, so the count is also printed once it has stopped growing.
QUIET_SECONDS = 3


def printable(text: str) -> str:
    """Shows control characters as Python writes them, so that a terminal does not obey them."""
    return "".join(each if each.isprintable() else repr(each)[1:-1] for each in text)


def print_notice(text: str) -> None:
    with contextlib.suppress(OSError, ValueError):
        print(f"flockstep: {printable(text)}", file=sys.stderr, flush=True)


class Notices:
    def __init__(self) -> None:
        self._lock = threading.RLock()
        self._said: set[str] = set()
        self._outdated = 0
        self._causes: dict[str, None] = {}
        self._timer: threading.Timer | None = None

    def say(self, text: str, once_for: str = "") -> None:
        if (key := once_for or text) not in self._said:
            self._said.add(key)
            print_notice(text)

    def count_rerun(self, causes: list[str]) -> None:
        with self._lock:
            self._outdated += 1
            self._causes.update(dict.fromkeys(causes))
            if self._timer is None:
                self._flush_when_quiet()

    def _flush_when_quiet(self, counted: int = 0) -> None:
        with self._lock:
            if self._outdated in (0, counted):
                return self.flush()
            self._timer = threading.Timer(QUIET_SECONDS, self._flush_when_quiet, [self._outdated])
            self._timer.daemon = True
            # Python starts no thread while it exits. The executor's end prints the line then.
            with contextlib.suppress(RuntimeError):
                self._timer.start()

    def flush(self) -> None:
        with self._lock:
            if self._timer is not None:
                self._timer.cancel()
                print_notice(rerun_text(self._outdated, list(self._causes)))
            self._outdated, self._causes, self._timer = 0, {}, None


def changed_text(causes: list[str]) -> str:
    if len(causes) > CAUSES_SHOWN:
        causes = [*causes[:CAUSES_SHOWN], f"{len(causes) - CAUSES_SHOWN} more"]
    *others, last = causes
    verb = "have" if last in ("the options of pandas", "the warning filters") else "has"
    return f"{', '.join(others)} and {last} have changed" if others else f"{last} {verb} changed"


def rerun_text(count: int, causes: list[str]) -> str:
    calls = "call" if count == 1 else "calls"
    return f"rerunning {count} {calls}, because {changed_text(causes)}"
