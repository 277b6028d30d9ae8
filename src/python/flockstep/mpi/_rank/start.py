"""Turns a fork of the master into a rank, which runs a Python program or executes a command."""
from __future__ import annotations

import importlib
import itertools
import os
import select
import signal
import sys
from collections.abc import Sequence
from typing import NamedTuple, NoReturn

from ..._standard_first import restore_path
from .._blocks import Blocks
from .._master.children import ASSIGNMENT, Pipes
from .._master.signals import WARNING_SIGNALS, handle_unless_ignored
from .._shell import PROVIDED, provide_mpi4py
from . import failures, handover, streams
from . import program as programs
from .joining import join
from .pipe import Pipe
from .program import Launch, Program
from .variables import APPNUM_VARIABLE, Assignment, rank_variables
from .world import world


class Part(NamedTuple):
    """One program of the run. `mpiexec A : B` has several, which get consecutive ranks."""

    launch: Launch
    # None if it has all ranks.
    ranks: int | None
    exports: dict[str, str]
    directory: str | None


def import_for_forks() -> None:
    """Each rank would import these itself. `communicators` cannot be here: it needs the rank."""
    for name in ("buffer_collectives", "groups", "messages", "object_collectives", "refused"):
        importlib.import_module(f"{__package__}.{name}")


def run_rank(parts: Sequence[Part], blocks: Blocks, pipes: Pipes) -> int:
    assignment = _wait_for_assignment(pipes.to_rank)
    ends = itertools.accumulate(part.ranks or blocks.ranks for part in parts)
    appnum = sum(end <= assignment.rank for end in ends)
    launch, _, exports, directory = parts[appnum]
    if directory is not None:
        os.chdir(directory)
    handle_unless_ignored(WARNING_SIGNALS, signal.SIG_DFL)
    os.environ.update({**exports, APPNUM_VARIABLE: str(appnum)})
    os.environ.update(rank_variables(assignment, os.environ))
    if assignment.rank != 0:
        with open(os.devnull, "rb") as nothing:
            os.dup2(nothing.fileno(), 0)
    streams.reopen()
    handover.offer(pipes.to_rank, pipes.from_rank, pipes.lifeline)
    world.read_variables()
    world.blocks = blocks
    world.to_master = Pipe(pipes.to_rank, pipes.from_rank)
    if launch.executable is None:
        join()
    else:
        provide_mpi4py(os.environ)
    if launch.program is None:
        _execute(launch)
    streams.buffer_by_line()
    return _run(launch.program)


def _wait_for_assignment(incoming: int) -> Assignment:
    data = os.read(incoming, ASSIGNMENT.size)
    if not data:
        os._exit(1)
    # The first frame shows that the master supervises. It stays for the process that joins.
    poll = select.poll()
    poll.register(incoming, select.POLLIN)
    poll.poll()
    return Assignment(*ASSIGNMENT.unpack(data))


def _execute(launch: Launch) -> NoReturn:
    assert launch.executable is not None
    # Python ignores these, and a command would inherit that.
    for number in (signal.SIGPIPE, signal.SIGXFSZ):
        signal.signal(number, signal.SIG_DFL)
    try:
        os.execv(launch.executable, launch.words)
    except FileNotFoundError:
        status, cause = 127, "its interpreter does not exist"
    except OSError as error:
        status, cause = 126, str(error.strerror)
    world.report_failure(status, f"cannot execute {launch.words[0]}: {cause}")
    os._exit(status)


def _run(program: Program) -> int:
    restore_path()
    programs.prepare(program)
    # The processes of `multiprocessing` inherit the path, and may import the program again.
    sys.path.insert(0, PROVIDED)
    importlib.import_module("mpi4py")
    sys.path.insert(1, sys.path.pop(0))
    pid, given_hook = os.getpid(), sys.excepthook
    try:
        programs.run(program)
    except BaseException as error:
        if os.getpid() != pid:
            raise
        if isinstance(error, SystemExit):
            return failures.report_exit(error.code)
        has_own_hook = sys.excepthook is not given_hook
        if has_own_hook:
            frames = failures.frames_of_program(error)
            sys.excepthook(type(error), error.with_traceback(frames), frames)
        failures.report_exception(error, is_printed=has_own_hook)
        return 1
    return 0
