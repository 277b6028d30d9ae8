"""Errors and warnings, with the rank, the call, the source line and the usual fix."""
from __future__ import annotations

import itertools
import os
import sys
import time
import traceback
from collections.abc import Iterator, Sequence
from typing import Any, NamedTuple, NoReturn

from ..._blocks import rank_name
from ..._notices import CheckWarning
from ..communicators import Comm
from ..waits import SAMPLE_MS, is_own
from ..world import world
from .hooks import hook

LINES_SHOWN = 5
_warned: set[str] = set()


class Mistake(NamedTuple):
    what: str
    why: str
    fix: str


def program_lines() -> Iterator[tuple[str, str]]:
    """Each "file.py:line" on the program's stack, innermost first, with the method it called."""
    name = ""
    for frame, line in traceback.walk_stack(sys._getframe()):
        if not is_own(frame) and frame.f_globals.get("__name__") not in ("runpy", "weakref"):
            yield name, f"{os.path.basename(frame.f_code.co_filename)}:{line}"
        name = frame.f_code.co_name


def call_site() -> str:
    """For example "Isend at halo.py:12"."""
    unknown = "an MPI call at an unknown line (it ran during Python's shutdown)"
    return next((f"{name} at {line}" for name, line in program_lines()), unknown)


def with_rank(text: str) -> str:
    return f"{rank_name(world.rank)}: {text}"


def warn(site: str, mistake: Mistake, details: str | None = None) -> None:
    """Warns once for each site and mistake. Here `mistake.what` continues the site."""
    # A persistent request counts once, wherever it is started.
    key = f"{site.partition(' (Start')[0]} {mistake.what}"
    if key in _warned:
        return
    _warned.add(key)
    what = with_rank(key if details is None else f"{key} ({details})")
    text = f"flockstep: warning: {what}. Why: {mistake.why}. Fix: {mistake.fix}."
    if world.to_master is not None:
        world.to_master.tell(CheckWarning(key, text))
    else:
        os.write(2, os.fsencode(f"{text}\n"))


def report_text(mistake: Mistake, sides: Sequence[str]) -> str:
    lines = [*sides, f"Why: {mistake.why}.", f"Fix: {mistake.fix}."]
    return f"flockstep: {mistake.what}\n" + "".join(f"  {line}\n" for line in lines)


def fail(mistake: Mistake, *sides: str) -> NoReturn:
    """Exits instead of raising, because the program may catch exceptions."""
    details = report_text(mistake, sides)
    stack = [line for _, line in itertools.islice(program_lines(), LINES_SHOWN)]
    if len(stack) > 1:
        details += f"  Stack of {rank_name(world.rank)}: {', from '.join(stack)}\n"
    show_failed_tests()
    world.report_failure(1, f"failed --check: {mistake.what}", details)
    os._exit(1)


def show_failed_tests() -> None:
    """A failed test on any rank may be the cause. Other ranks show theirs once they wait."""
    engine = world._engine
    has_runner = "pytest" in sys.modules or "unittest" in sys.modules
    if has_runner and engine is not None and world.has_master and not world.is_exiting:
        # The lock keeps the other threads from ending the rank meanwhile.
        with engine._lock:
            engine._waits.tell_failures()
            time.sleep(2 * SAMPLE_MS / 1000)


@hook(Comm, "Abort")
def _abort(abort: Any, comm: Comm, errorcode: int = 0) -> None:
    show_failed_tests()
    abort(comm, errorcode)
