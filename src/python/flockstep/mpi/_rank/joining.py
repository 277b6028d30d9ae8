"""What `Init` makes of a process: a rank, the child of one, or a world of its own."""
from __future__ import annotations

import os
import shlex
import sys
from typing import NoReturn

from ..._flockstep_error import FlockstepError
from .._blocks import rank_name
from .._master.placement import ask_launcher
from . import failures, handover, streams
from .variables import RANK_VARIABLE
from .world import world


def join() -> None:
    if world.is_rank or world.is_fork_of_rank:
        return
    if RANK_VARIABLE not in os.environ and not world.has_master:
        _require_single_task()
        world.begin_alone()
        return
    if _is_child_of_multiprocessing():
        return
    try:
        pipe = handover.take()
    except OSError:
        _refuse(
            f"{rank_name(world.rank)} cannot reach its master, because a wrapper around Python "
            "closed the file descriptors that connect them. Make the wrapper keep descriptors open "
            "(with subprocess, pass close_fds=False) [E_USAGE]"
        )
    if pipe is None:
        return
    if not world.has_master:
        streams.buffer_by_line()
        failures.watch_for_exception()
    world.begin(pipe)


def _is_child_of_multiprocessing() -> bool:
    """Such a child may import MPI before its parent does."""
    module = sys.modules.get("multiprocessing.process")
    return module is not None and module.parent_process() is not None


def _require_single_task() -> None:
    program = shlex.join(getattr(sys, "orig_argv", ["", *sys.argv])[1:])
    if program.startswith("-") and not program.startswith(("-m", "-c")):
        program = f"{shlex.quote(sys.executable)} {program}"
    hint = f"Have the launcher run this command instead: python -m flockstep.mpi {program}"
    try:
        tasks = ask_launcher().tasks
    except FlockstepError as error:
        _refuse(
            "cannot start MPI, because running `flockstep` to count the launcher's tasks failed: "
            f"{error}"
        )
    if tasks > 1:
        _refuse(
            f"a launcher started {tasks} tasks, but each would run alone as rank 0 of 1. "
            f"{hint} [E_USAGE]"
        )


def _refuse(text: str) -> NoReturn:
    """Libraries catch an error of the import, and then do all the work in each process."""
    streams.flush()
    os.write(2, os.fsencode(f"flockstep: {text}\n"))
    os._exit(2)
