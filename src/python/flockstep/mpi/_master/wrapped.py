"""The Python process of a rank whose command is a wrapper, such as a shell script."""
from __future__ import annotations

import contextlib
import os
from typing import NamedTuple

from ..._member.task_limits import text_or_empty


class Wrapped(NamedTuple):
    pid: int
    # The master's child, which leads the rank's session.
    wrapper: int

    def is_alive(self) -> bool:
        """The session shows that the pid is neither reused, nor one of another namespace."""
        try:
            return os.getsid(self.pid) == self.wrapper and _status(self.pid, b"State") != b"Z"
        except OSError:
            return False

    def signal_alone(self, number: int) -> bool:
        """Spares a wrapper that has no handler for the signal. False if nothing was sent."""
        with contextlib.suppress(OSError):
            if self.is_alive() and not int(_status(self.wrapper, b"SigCgt"), 16) >> number - 1 & 1:
                os.kill(self.pid, number)
                return True
        return False

    def signal_if_outside_group(self, number: int) -> None:
        """`timeout` and a shell with job control put the program into another process group."""
        with contextlib.suppress(OSError):
            if self.is_alive() and os.getpgid(self.pid) != self.wrapper:
                os.kill(self.pid, number)


def has_real_mpi4py(leader: int) -> bool:
    """Detects the real mpi4py in a rank whose command dropped the path to ours.

    A real launcher within the rank gives its own ranks other process groups. So does `timeout`,
    but its command still belongs to the rank.
    """
    pids = [leader]
    while pids:
        pid = pids.pop()
        with contextlib.suppress(OSError):
            group = os.getpgid(pid)
            if group != leader and _status(group, b"Name") != b"timeout":
                continue
            if "/mpi4py/MPI." in text_or_empty(f"/proc/{pid}/maps"):
                return True
            for thread in os.listdir(f"/proc/{pid}/task"):
                pids += map(int, text_or_empty(f"/proc/{pid}/task/{thread}/children").split())
    return False


def _status(pid: int, field: bytes) -> bytes:
    with open(f"/proc/{pid}/status", "rb") as lines:
        return next((line.split()[1] for line in lines if line.startswith(field + b":")), b"0")
