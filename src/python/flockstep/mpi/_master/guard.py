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

from ..._constants import BYTES_PER_SECOND_MIN, DEADLINE_SECONDS_MIN, MARGIN_SECONDS
from ..._durations import member_ttl_seconds, outage_timeout_seconds
from ..._inference.notices import printable
from ..._member.file_calls import FileCall, calls_in_progress
from .options import Options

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


def call_deadline_seconds(options: Options) -> float:
    """The agent's own deadline, as in host/fs/hangs/guard.ts."""
    short = max(member_ttl_seconds(options.timeouts) + MARGIN_SECONDS, DEADLINE_SECONDS_MIN)
    return outage_timeout_seconds(options.timeouts) or short


def watch_file_calls(deadline: float) -> None:
    """Never returns. It counts ticks, so that a suspension of the process does not count."""
    # For each call, the time that it has waited, and the most data that was in progress meanwhile.
    waits: dict[FileCall, tuple[float, int]] = {}
    while True:
        time.sleep(_TICK_SECONDS)
        earlier, waits = waits, dict.fromkeys(calls_in_progress.copy(), (0.0, 0))
        running_bytes = sum(call.size for call in waits)
        for call in waits.keys() & earlier.keys():
            waited, most = earlier[call][0] + _TICK_SECONDS, max(earlier[call][1], running_bytes)
            waits[call] = waited, most
            if waited >= deadline + most / BYTES_PER_SECOND_MIN:
                _kill_for(call, waited)


def _kill_for(call: FileCall, seconds: float) -> None:
    line = (
        f"flockstep: the file system appears to be hung: the call '{call.name}' on "
        f"{printable(call.path)} has not returned for {int(seconds)} s. This master is killing "
        "itself (SIGKILL, exit status 137). To wait longer, raise --outage-timeout\n"
    )
    try:
        # Standard error may be a file on the server that hangs.
        threading.Timer(1, os.kill, (os.getpid(), signal.SIGKILL)).start()
        os.write(2, os.fsencode(line))
    finally:
        os.kill(os.getpid(), signal.SIGKILL)
