"""The keeper of one lock.

It sends heartbeats whenever the holder, which may be computing or suspended, reports none of its
own. When standard input closes, the holder is gone, and the keeper frees the lock.
"""
from __future__ import annotations

import os
import select
import signal

from .._constants import LOCK_DISMISSAL
from . import rules
from .directory import LockDirectory
from .identity import own_pid_space, process_status
from .names import parse_name
from .tenure import Tenure


def keep(path: str, name: str) -> None:
    # A batch system signals every process of a job, and the keeper must outlive the holder.
    signal.pthread_sigmask(signal.SIG_BLOCK, signal.valid_signals())
    os.chdir("/")
    held = parse_name(name)
    assert held is not None
    tenure = Tenure(LockDirectory(path), held)
    observer = tenure.holder._replace(pid_space=own_pid_space())
    wait_ms = 0.0
    # A child that a C library has forked can keep the pipe open after the holder's death.
    while process_status(tenure.holder, observer) != "dead":
        if select.select([0], [], [], wait_ms / 1000)[0]:
            lines = os.read(0, 65536)
            if LOCK_DISMISSAL.encode() in lines:
                return
            if not lines:
                break
            wait_ms = rules.overdue_ms(tenure.holder.ttl_ms)
        elif tenure.beat() in ("done", "retry"):
            wait_ms = rules.heartbeat_ms(tenure.holder.ttl_ms)
        else:
            return
    tenure.end(rules.abandon)
