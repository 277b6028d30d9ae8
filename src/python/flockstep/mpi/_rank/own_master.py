"""Gives a master to a process that was started without `mpiexec`, so that it can spawn.

The master is a child of that process, and dies with it. If the run fails, the process exits with
the master's status, as `mpiexec` would.
"""
from __future__ import annotations

import contextlib
import os
import signal
import subprocess
import sys
import threading
from typing import NoReturn

from .._notices import Leaves
from .._shell import ADOPT_FLAG, MPIEXEC
from . import failures, streams
from .constants import ERR_SPAWN
from .engine import Engine
from .errors import MpiError
from .handover import kill_on_close
from .world import world

_starting = threading.Lock()


def ensure_master() -> None:
    with _starting:
        if world.has_master:
            return
        engine = world.engine()
        try:
            world.own_master = OwnMaster(engine)
        except OSError as error:
            raise MpiError(ERR_SPAWN, f"cannot start a master: {error.strerror}") from None
        world.to_master = engine.pipe
        streams.buffer_by_line()
        failures.watch_for_exception()


class OwnMaster:
    def __init__(self, engine: Engine) -> None:
        self._engine, self._is_leaving = engine, False
        incoming, to_rank = os.pipe()
        from_rank, outgoing = os.pipe()
        their_lifeline, self._lifeline = os.pipe()
        theirs = (from_rank, to_rank, their_lifeline)
        try:
            # In a session of its own, it leaves Ctrl-C to this process.
            process = subprocess.Popen(
                [sys.executable, MPIEXEC, ADOPT_FLAG, *map(str, (os.getpid(), *theirs))],
                stdin=subprocess.DEVNULL, pass_fds=theirs, start_new_session=True,
            )
            # Two threads wait for it, so `subprocess` must not reap it.
            self._pid, process.returncode = process.pid, 0
            kill_on_close(their_lifeline, self._pid)
        except OSError:
            for descriptor in (incoming, outgoing, self._lifeline):
                os.close(descriptor)
            raise
        finally:
            for descriptor in theirs:
                os.close(descriptor)
        engine.pipe.exit_with_master = self._exit
        if not engine.attach_to(incoming, outgoing):
            self._exit()
        threading.Thread(target=self._watch, name="MPI master", daemon=True).start()

    def leave(self) -> int:
        """Waits for the end of the run, and returns its status."""
        self._is_leaving = True
        with contextlib.suppress(BrokenPipeError):
            self._engine.pipe.tell(Leaves())
        return self._wait()

    def close(self) -> None:
        """A forked child calls this, because its copy of the lifeline would hide our exit."""
        os.close(self._lifeline)

    def _watch(self) -> None:
        # Signals must still interrupt the program's own calls.
        signal.pthread_sigmask(signal.SIG_BLOCK, signal.valid_signals())
        self._engine.mark_idle_thread()
        self._wait()
        if not self._is_leaving:
            self._exit()

    def _wait(self) -> int:
        try:
            ended = os.waitid(os.P_PID, self._pid, os.WEXITED | os.WNOWAIT)
        except ChildProcessError:
            # The program ignores SIGCHLD, or has reaped the master itself.
            return 0
        assert ended is not None
        return ended.si_status if ended.si_code == os.CLD_EXITED else 128 + ended.si_status

    def _exit(self) -> NoReturn:
        os._exit(self._wait() or 1)
