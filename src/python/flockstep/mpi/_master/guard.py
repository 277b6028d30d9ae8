"""Ends a master whose own file call hangs, by the rules of docs/reference/timing.md.

The agent guards its calls itself. The ranks die with their master.
"""
from __future__ import annotations

import contextlib
import os
import signal
import threading
import time
from typing import Callable, TypeVar

from ..._inference.notices import printable
from ..._member.file_calls import FileCall, calls_in_progress

_TTL_DEFAULT = "30"
_UNIT_SECONDS = {"s": 1, "m": 60, "h": 3600, "d": 86400}
_DEADLINE_SECONDS_MIN = 20
_MARGIN_SECONDS = 2
_BYTES_PER_SECOND_MIN = 1024 * 1024
_TICK_SECONDS = 0.5

_Result = TypeVar("_Result")


def guarded(function: Callable[[str], _Result], path: str) -> _Result:
    with FileCall(function.__name__, path):
        return function(path)


def remove_tree(directory: str) -> None:
    """Like `shutil.rmtree` that ignores errors, with a deadline for each call."""
    with contextlib.suppress(OSError):
        if guarded(os.path.islink, directory) or not guarded(os.path.isdir, directory):
            return guarded(os.remove, directory)
        for name in guarded(os.listdir, directory):
            remove_tree(os.path.join(directory, name))
        guarded(os.rmdir, directory)


def _seconds_in(text: str) -> float:
    """Reads 30, 10m or 0:10:00. The agent refuses anything else."""
    seconds = 0.0
    with contextlib.suppress(ValueError):
        for part in text.rstrip("smhd").split(":"):
            seconds = 60 * seconds + float(part)
    return seconds * _UNIT_SECONDS.get(text[-1:], 1)


def watch_file_calls(member_ttl: str | None) -> None:
    """Never returns. It counts ticks, so that a suspension of the process does not count."""
    ttl = _seconds_in(member_ttl or os.environ.get("FLOCKSTEP_MEMBER_TTL") or _TTL_DEFAULT)
    deadline = max(ttl + _MARGIN_SECONDS, _DEADLINE_SECONDS_MIN)
    # For each call, the time that it has waited, and the most data that was in progress meanwhile.
    waits: dict[FileCall, tuple[float, int]] = {}
    while True:
        time.sleep(_TICK_SECONDS)
        earlier, waits = waits, dict.fromkeys(calls_in_progress.copy(), (0.0, 0))
        running_bytes = sum(call.size for call in waits)
        for call in waits.keys() & earlier.keys():
            waited, most = earlier[call][0] + _TICK_SECONDS, max(earlier[call][1], running_bytes)
            waits[call] = waited, most
            if waited >= deadline + most / _BYTES_PER_SECOND_MIN:
                _kill_for(call, waited)


def _kill_for(call: FileCall, seconds: float) -> None:
    line = (
        f"flockstep: the file call {call.name} on {printable(call.path)} has not returned for "
        f"{int(seconds)} s; killed by SIGKILL (137)\n"
    )
    try:
        # Standard error may be a file on the server that hangs.
        threading.Timer(1, os.kill, (os.getpid(), signal.SIGKILL)).start()
        os.write(2, os.fsencode(line))
    finally:
        os.kill(os.getpid(), signal.SIGKILL)
