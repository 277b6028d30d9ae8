"""Hands a rank's pipes to the Python process that its command runs, through the environment."""
from __future__ import annotations

import contextlib
import errno
import fcntl
import json
import os
import signal

from .pipe import Pipe

_VARIABLE = "FLOCKSTEP_MPI_PIPES"
# Python names it only from 3.11 on.
_F_SETSIG = 10


def offer(incoming: int, outgoing: int, lifeline: int) -> None:
    for descriptor in (incoming, outgoing, lifeline):
        os.set_inheritable(descriptor, True)
    os.environ.update(variables_for(os.getpid(), (incoming, outgoing, lifeline)))


def variables_for(leader: int | None, descriptors: tuple[int, int, int]) -> dict[str, str]:
    """`leader` is the rank's first process, or None if it has not been started yet."""
    pipes = [(each, os.fstat(each).st_ino) for each in descriptors]
    return {_VARIABLE: json.dumps([leader, pipes], separators=(",", ":"))}


def take() -> Pipe | None:
    """None if another process is the rank. Raises OSError if the pipes are out of reach."""
    if _VARIABLE not in os.environ:
        return None
    leader, pipes = json.loads(os.environ.pop(_VARIABLE))
    incoming, outgoing, lifeline = (
        _find(leader or os.getsid(0), descriptor, inode, mode)
        for (descriptor, inode), mode in zip(pipes, (os.O_RDONLY, os.O_WRONLY, os.O_RDONLY))
    )
    try:
        # No child inherits this lock, and it ends with the process.
        fcntl.lockf(outgoing, fcntl.LOCK_EX | fcntl.LOCK_NB)
    except (BlockingIOError, PermissionError):
        return None
    except OSError as error:
        # Where there are no locks, the master still refuses a second process.
        if error.errno not in (errno.ENOSYS, errno.ENOLCK):
            raise
    # A wrapper such as `timeout` leaves the process group that the master ends.
    if os.getpgrp() != leader:
        with contextlib.suppress(OSError):
            kill_on_close(os.open(f"/proc/self/fd/{lifeline}", os.O_RDONLY), -os.getpgrp())
    return Pipe(incoming, outgoing)


def kill_on_close(lifeline: int, pid: int) -> None:
    """When the other end of this pipe closes, the kernel kills `pid`, or the group `-pid`."""
    fcntl.fcntl(lifeline, fcntl.F_SETOWN, pid)
    fcntl.fcntl(lifeline, _F_SETSIG, signal.SIGKILL)
    fcntl.fcntl(lifeline, fcntl.F_SETFL, os.O_ASYNC)


def _find(leader: int, descriptor: int, inode: int, mode: int) -> int:
    """If a wrapper has not passed the descriptor on, the rank's first process still has it."""
    with contextlib.suppress(OSError):
        if os.fstat(descriptor).st_ino == inode:
            os.set_inheritable(descriptor, False)
            return descriptor
    path = f"/proc/{leader}/fd/{descriptor}"
    if os.readlink(path) != f"pipe:[{inode}]":
        raise FileNotFoundError(path)
    return os.open(path, mode)
