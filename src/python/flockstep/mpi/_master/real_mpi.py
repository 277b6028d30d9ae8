"""Finds the real mpi4py in a rank whose command has lost the path to ours."""
from __future__ import annotations

import contextlib
import os

from .allocation import text_or_empty


def has_real_mpi4py(leader: int) -> bool:
    """A real launcher within the rank gives its own ranks other process groups."""
    pids = [leader]
    while pids:
        pid = pids.pop()
        with contextlib.suppress(OSError):
            if os.getpgid(pid) != leader:
                continue
            if "/mpi4py/MPI." in text_or_empty(f"/proc/{pid}/maps"):
                return True
            for thread in os.listdir(f"/proc/{pid}/task"):
                pids += map(int, text_or_empty(f"/proc/{pid}/task/{thread}/children").split())
    return False
