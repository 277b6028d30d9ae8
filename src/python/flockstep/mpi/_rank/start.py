"""Turns a fork of the master into a rank, and reports how its program ends."""
from __future__ import annotations

import atexit
import importlib
import io
import os
import sys
import traceback
import types

from .._blocks import Blocks
from .._notices import Exits
from . import program as programs
from .engine import Engine
from .pipe import Pipe
from .program import Program
from .waits import is_own
from .world import world

_PROVIDED = os.path.join(os.path.dirname(os.path.dirname(os.path.abspath(__file__))), "_provided")
_SUMMARY_CHARACTERS_MAX = 200


def run_rank(program: Program, incoming: int, outgoing: int) -> int:
    pipe = Pipe(incoming, outgoing)
    start = pipe.attach()
    if start is None:
        os._exit(1)
    world.begin(Engine(pipe, start.rank), Blocks(start.ranks, start.masters))
    # The first handler runs last.
    atexit.register(world.report_collectives)
    _open_streams()
    programs.prepare(program)
    # The processes of `multiprocessing` inherit the path, and may import the program again.
    sys.path.insert(0, _PROVIDED)
    importlib.import_module("mpi4py")
    sys.path.insert(1, sys.path.pop(0))
    pid, given_hook = os.getpid(), sys.excepthook
    try:
        programs.run(program)
    except BaseException as error:
        if os.getpid() != pid:
            raise
        if isinstance(error, SystemExit):
            return _report_exit(error.code)
        return _report_exception(error, has_own_hook=sys.excepthook is not given_hook)
    return 0


def _open_streams() -> None:
    """Under mpirun the output is a terminal, so a rank that is killed has written its lines."""
    for name, descriptor in (("stdout", 1), ("stderr", 2)):
        former = getattr(sys, name)
        raw = io.FileIO(descriptor, "w", closefd=False)
        raw.name = f"<{name}>"
        stream = io.TextIOWrapper(
            raw if former.write_through else io.BufferedWriter(raw),
            former.encoding,
            former.errors,
            line_buffering=True,
            write_through=former.write_through,
        )
        vars(stream)["mode"] = "w"
        vars(sys).update({name: stream, f"__{name}__": stream})
    if world.rank != 0:
        with open(os.devnull, "rb") as nothing:
            os.dup2(nothing.fileno(), 0)


def _report_exit(code: object) -> int:
    """A failure is reported at once, because other threads and exit handlers may never end."""
    status, details = 1, f"{code}\n"
    if code is None or isinstance(code, int):
        status, details = (code or 0) % 256, ""
    if status != 0:
        world.report_failure(status, f"has ended with status {status}", details, kind=Exits)
    return status


def _report_exception(error: BaseException, has_own_hook: bool) -> int:
    frames = _from_program(error.__traceback__)
    details = ""
    if has_own_hook:
        sys.excepthook(type(error), error.with_traceback(frames), frames)
    else:
        details = "".join(traceback.format_exception(type(error), error, frames))
    cause = ": ".join(filter(None, (type(error).__name__, str(error).partition("\n")[0])))
    world.report_failure(1, f"has failed: {cause[:_SUMMARY_CHARACTERS_MAX]}", details)
    return 1


def _from_program(frames: types.TracebackType | None) -> types.TracebackType | None:
    while frames is not None and is_own(frames.tb_frame):
        frames = frames.tb_next
    return frames
