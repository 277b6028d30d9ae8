"""The holder's side of its keeper process. src/host/lock/standby.ts explains how it starts."""
from __future__ import annotations

import os
import sys
import time
from contextlib import suppress

from .._constants import LOCK_DISMISSAL, LOCK_STANDBY
from . import rules
from .names import format_name
from .tenure import Tenure

SHELL = "/bin/sh"
EXIT_WAIT_SECONDS, EXIT_POLL_SECONDS = 1, 0.001
_ROOT = os.path.abspath(os.path.join(__file__, *[".."] * (__name__.count(".") + 1)))
# The package's neighbours must not hide Python's own modules, so their directory comes last.
_PROGRAM = (
    "import sys; sys.path = [*filter(None, sys.path), sys.argv[1]]; "
    f"from {__package__}.keeper_main import keep; keep(*sys.argv[2:4])"
)


def _inheritable_descriptors() -> list[int]:
    found = []
    for descriptor in map(int, os.listdir("/proc/self/fd")):
        with suppress(OSError):
            if descriptor > 2 and os.get_inheritable(descriptor):
                found.append(descriptor)
    return found


class Keeper:
    def __init__(self, tenure: Tenure) -> None:
        self._tenure = tenure
        self._pid: int | None = None
        # The holder keeps both ends, so that writing to a dead keeper cannot raise SIGPIPE.
        self._pipe: tuple[int, ...] = ()
        self._pipe_status: os.stat_result

    def start(self) -> None:
        """Starts the process unless it is running. Raises OSError."""
        if not self.reap(os.WNOHANG):
            return
        self.hand_over()
        self._pipe = os.pipe()
        self._pipe_status = os.fstat(self._pipe[1])
        os.set_blocking(self._pipe[1], False)
        path, held = self._tenure.directory.path, self._tenure.held
        seconds = rules.overdue_ms(self._tenure.holder.ttl_ms) / 1000
        standby = [SHELL, "-c", LOCK_STANDBY, "lock-keeper", str(seconds)]
        keeper = [sys.executable, "-S", "-c", _PROGRAM, _ROOT, path, format_name(held)]
        # BusyBox's timeout cannot wait for less than a second.
        words = standby + keeper if seconds >= 1 and os.path.exists(SHELL) else keeper
        environment = {name: value for name, value in os.environ.items() if name != "PYTHONPATH"}
        self._pid = os.posix_spawn(words[0], words, environment, setpgroup=0, file_actions=[
            (os.POSIX_SPAWN_DUP2, self._pipe[0], 0),
            (os.POSIX_SPAWN_OPEN, 1, os.devnull, os.O_WRONLY, 0),
            (os.POSIX_SPAWN_DUP2, 1, 2),
            *((os.POSIX_SPAWN_CLOSE, each) for each in _inheritable_descriptors()),
        ])

    def tell(self, line: str) -> None:
        with suppress(OSError):
            if self._pipe and self._is_pipe(self._pipe[1]):
                os.write(self._pipe[1], f"{line}\n".encode())

    def dismiss(self) -> None:
        # The standby loses a line that arrives just as its time runs out, so this is sent twice.
        self.tell(f"{LOCK_DISMISSAL}\n{LOCK_DISMISSAL}")

    def hand_over(self) -> None:
        """Closes the pipe. Unless it was dismissed, the keeper then frees the lock."""
        pipe, self._pipe = self._pipe, ()
        for descriptor in filter(self._is_pipe, pipe):
            os.close(descriptor)

    def _is_pipe(self, descriptor: int) -> bool:
        """False if the program has closed the descriptor, and perhaps opened a file of its own."""
        try:
            return os.path.samestat(os.fstat(descriptor), self._pipe_status)
        except OSError:
            return False

    def await_exit(self) -> None:
        """Waits briefly, so that the program does not find an unknown child after its block."""
        end = time.monotonic() + EXIT_WAIT_SECONDS
        while not self.reap(os.WNOHANG) and time.monotonic() < end:
            time.sleep(EXIT_POLL_SECONDS)

    def reap(self, options: int = 0) -> bool:
        """Whether the process has exited."""
        # The program may reap its children itself, or ignore SIGCHLD.
        with suppress(ChildProcessError):
            if self._pid is not None and os.waitpid(self._pid, options)[0] == 0:
                return False
        self._pid = None
        return True
