"""Finds the failures that a test runner would print only at its end.

After a test fails on one rank, the ranks are out of step, and the runner may never get that far.
"""
from __future__ import annotations

import contextlib
import sys
import threading
import traceback
import types
from collections.abc import Iterator
from typing import Any

from ..._flockstep_error import without_middle

# The latest failures are the likely cause of a hang.
_FAILURES_MAX = 3
_CHARACTERS_MAX = 8000


def recent_failures() -> list[str]:
    """Those of the main thread. Any thread may call it."""
    main = threading.main_thread().ident or 0
    failures: list[str] = []
    frames = [frame for frame, _ in traceback.walk_stack(sys._current_frames().get(main))]
    for frame in reversed(frames):
        # A change in a runner's internals must not raise an error in the program's call.
        with contextlib.suppress(AttributeError, KeyError, TypeError):
            failures += _known_in(frame)
    error = _exception_in_flight(main)
    if isinstance(error, AssertionError):
        failures.append(_text_of(error))
    latest = list(dict.fromkeys(failures))[-_FAILURES_MAX:]
    return [without_middle(text.rstrip(), _CHARACTERS_MAX) for text in latest]


def _known_in(frame: types.FrameType) -> Iterator[str]:
    function = frame.f_globals["__name__"], frame.f_code.co_name
    if function == ("_pytest.main", "pytest_runtestloop"):
        reporter = frame.f_locals["session"].config.pluginmanager.get_plugin("terminalreporter")
        for report in (*reporter.stats.get("error", ()), *reporter.stats.get("failed", ())):
            yield f"{report.nodeid}\n{report.longreprtext}"
    elif function == ("_pytest.unittest", "runtest"):
        # pytest reports the failure of a TestCase only after its `tearDown`.
        item = frame.f_locals["self"]
        for raised in item._excinfo or ():
            if raised.typename not in ("Skipped", "XFailed"):
                yield f"{item.nodeid}\n{_text_of(raised.value)}"
    elif function == ("unittest.case", "run"):
        # So does unittest before Python 3.11.
        for test, raised in frame.f_locals["outcome"].errors:
            if raised is not None:
                yield f"{test}\n{_text_of(raised[1])}"
    elif function == ("unittest.suite", "run"):
        result = frame.f_locals["result"]
        for test, text in (*result.errors, *result.failures):
            yield f"{test}\n{text}"


def _exception_in_flight(thread: int) -> object:
    """A `finally` clause may call MPI. Python 3.9 shows only the calling thread's exception."""
    own = {threading.get_ident(): sys.exc_info()}
    raised: Any = getattr(sys, "_current_exceptions", lambda: own)().get(thread)
    return raised[1] if isinstance(raised, tuple) else raised


def _text_of(error: BaseException) -> str:
    return "".join(traceback.format_exception(type(error), error, error.__traceback__))
