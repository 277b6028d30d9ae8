"""Gives a master to a process that was started without `mpiexec`, so that it can spawn.

The master is a child of that process, and dies with it. If the run fails, the master ends the
spawned ranks and exits. The process survives, unless a rank has called `Abort`: its calls that need
those ranks raise the failure, and its next `Spawn` starts a new master.
"""
from __future__ import annotations

import contextlib
import json
import os
import signal
import subprocess
import sys
import tempfile
import threading

from .._blocks import world_of
from .._notices import Failure, Leaves
from .._shell import ADOPT_FLAG, MPIEXEC
from . import failures, streams
from .constants import ERR_OTHER, ERR_SPAWN
from .engine import Engine
from .errors import MpiError
from .handover import kill_on_close
from .world import world

_starting = threading.Lock()


def ensure_master() -> None:
    with _starting:
        if world.own_master is not None:
            world.own_master.check()
        if world.has_master:
            return
        engine = world.engine()
        try:
            world.own_master = OwnMaster(engine)
        except OSError as error:
            raise MpiError(ERR_SPAWN, f"cannot start a master: {error.strerror}") from None
        streams.buffer_by_line()
        failures.watch_for_exception()


class OwnMaster:
    def __init__(self, engine: Engine) -> None:
        self._engine, self._is_leaving = engine, False
        # Set once the master has ended.
        self._failure: Failure | None = None
        self._is_failure_known = False
        self._detaching = threading.Lock()
        self._stderr = _stderr_name()
        # The master stores its failure in a file, because the program may not be reading a pipe.
        self._report = tempfile.TemporaryFile()
        incoming, to_rank = os.pipe()
        from_rank, outgoing = os.pipe()
        their_lifeline, self._lifeline = os.pipe()
        theirs = (from_rank, to_rank, their_lifeline)
        passed = (self._report.fileno(), *theirs)
        # New ranks must not get the numbers of an earlier master's.
        earlier_spawns = max(map(world_of, world.remote_ranks), default=0)
        numbers = (earlier_spawns, os.getpid(), *passed)
        try:
            # It stays in this process group, so that Ctrl-C reaches the spawned ranks.
            process = subprocess.Popen(
                [sys.executable, MPIEXEC, ADOPT_FLAG, *map(str, numbers)],
                stdin=subprocess.DEVNULL, pass_fds=passed, cwd="/",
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
        world.to_master, engine.pipe.on_master_end = engine.pipe, self._note_end
        if not engine.attach_to(incoming, outgoing):
            self._note_end()
        threading.Thread(target=self._watch, name="MPI master", daemon=True).start()

    def check(self) -> None:
        """Raises a failure that the program has not learned of yet."""
        self._engine.test(lambda: True)
        if self._failure is not None and not self._is_failure_known:
            raise self._error()

    def interrupt(self) -> None:
        if self._failure is None:
            os.kill(self._pid, signal.SIGINT)

    def leave(self) -> int:
        """Waits for the end of the run. Returns its status, unless the program has handled that."""
        self._is_leaving = True
        self._engine.pipe.tell(Leaves())
        self._note_end()
        if self._failure is None or self._is_failure_known:
            return 0
        # A test runner may have captured and dropped what the master has printed.
        if self._failure.status != 0 and _stderr_name() != self._stderr:
            with contextlib.suppress(OSError):
                os.write(2, os.fsencode(f"flockstep: {_text_of(self._failure)}\n"))
        return self._failure.status

    def close(self) -> None:
        """A forked child calls this, because its copy of the lifeline would hide our exit."""
        if self._failure is None:
            os.close(self._lifeline)

    def _watch(self) -> None:
        # Signals must still interrupt the program's own calls.
        signal.pthread_sigmask(signal.SIG_BLOCK, signal.valid_signals())
        self._engine.mark_idle_thread()
        if self._wait().is_abort and not self._is_leaving:
            self._note_end()

    def _note_end(self) -> None:
        """Any thread that finds the master's pipes closed calls this."""
        failure = self._failure = self._failure or self._wait()
        if failure.is_abort and not self._is_leaving:
            os._exit(failure.status or 1)
        # Waiting for another thread here could deadlock, because the caller may hold the engine.
        if not self._detaching.acquire(blocking=False):
            return
        # The program has got the same Ctrl-C.
        self._is_failure_known = failure.signal == signal.SIGINT
        world.to_master = None
        self._engine.detach(world.remote_ranks, self._error)
        os.close(self._lifeline)
        with contextlib.suppress(ChildProcessError):
            os.waitpid(self._pid, os.WNOHANG)

    def _error(self) -> MpiError:
        assert self._failure is not None
        # An exception in another thread, an exit handler or a finalizer leaves the exit status 0.
        main = threading.main_thread()
        self._is_failure_known |= threading.current_thread() is main and main.is_alive()
        return MpiError(ERR_OTHER, _text_of(self._failure))

    def _wait(self) -> Failure:
        """Waits for the master's exit. After a good run, the result has the status 0."""
        status = 0
        # The program may ignore SIGCHLD, or have reaped the master itself.
        with contextlib.suppress(ChildProcessError):
            ended = os.waitid(os.P_PID, self._pid, os.WEXITED | os.WNOWAIT)
            assert ended is not None
            status = ended.si_status if ended.si_code == os.CLD_EXITED else 128 + ended.si_status
        report = self._report.fileno()
        try:
            return Failure(*json.loads(os.pread(report, os.fstat(report).st_size, 0)))
        except ValueError:
            return Failure(status, f"the master of the spawned ranks exited with status {status}")


def _text_of(failure: Failure) -> str:
    return f"{failure.summary}\n{failure.details}".rstrip()


def _stderr_name() -> str | None:
    try:
        return os.readlink("/proc/self/fd/2")
    except OSError:
        return None
