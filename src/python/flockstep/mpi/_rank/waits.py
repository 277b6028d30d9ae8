"""Tells the master what this rank waits for, once a wait has lasted."""
from __future__ import annotations

import numbers
import os
import signal
import sys
import threading
import time
import traceback
import types
import weakref
from collections.abc import Iterable, Sequence

from .._notices import IN_VAIN_SECONDS, GivesUp, Running, TestFailed, Waiting
from .failed_tests import recent_failures
from .matching import Operation
from .pipe import Pipe
from .polls import Polls, has_child_process
from .variables import is_checking

SAMPLE_MS = 1000
# A thread that was just woken still looks as if it waited, so one sample proves nothing.
_SAMPLES_IF_CERTAIN = 2
_SAMPLES_IF_UNCERTAIN = 10
# A rank that uses more of a processor between two samples has a thread that computes.
_IDLE_SECONDS_MAX = 0.02
_AWAITED_SHOWN = 3
_PACKAGE = os.path.dirname(os.path.dirname(os.path.abspath(__file__))) + os.sep


def is_own(frame: types.FrameType) -> bool:
    return frame.f_code.co_filename.startswith(_PACKAGE)


class Waits:
    """The engine's lock protects it."""

    def __init__(self, pipe: Pipe) -> None:
        self._pipe = pipe
        self.servers: weakref.WeakSet[threading.Thread] = weakref.WeakSet()
        self.idlers: set[int] = set()
        self._operations: dict[int, Sequence[Operation]] = {}
        # The ranks that have exited with a status other than 0.
        self.exited: set[int] = set()
        # Whether the process that started this rank's master is only waiting to exit.
        self.has_parent_left = False
        self._polls: Polls | None = None
        # Since when each thread has waited only for such ranks.
        self._hopeless_since: dict[int, float] = {}
        self._last: Waiting | None = None
        self._samples = 0
        self._used_seconds = 0.0
        self._is_reported = False
        self._is_checking = is_checking()
        self._told_failures: set[str] = set()

    def begin(self, thread: int, operations: Sequence[Operation]) -> Sequence[Operation] | None:
        """In a signal handler, returns what the interrupted call waits for."""
        interrupted = self._operations.get(thread)
        self._operations[thread] = operations
        return interrupted

    def end(self, thread: int, interrupted: Sequence[Operation] | None) -> None:
        if interrupted is None:
            del self._operations[thread]
        else:
            self._operations[thread] = interrupted
        self._hopeless_since.pop(thread, None)
        self._reset(None)

    def sample(self) -> None:
        notice = self._notice()
        before, self._used_seconds = self._used_seconds, time.process_time()
        if notice != self._last or self._used_seconds - before > _IDLE_SECONDS_MAX:
            self._reset(notice)
        self._samples += 1
        if notice is None:
            return
        if self._samples == 1:
            self.tell_failures()
        needed = _SAMPLES_IF_CERTAIN if notice.is_certain else _SAMPLES_IF_UNCERTAIN
        if self._samples == needed:
            self._is_reported = True
            self._pipe.tell(notice)

    def tell_failures(self) -> None:
        for text in recent_failures():
            if text not in self._told_failures:
                self._told_failures.add(text)
                self._pipe.tell(TestFailed(text))
        # The next sample must not take this work for that of another thread.
        self._used_seconds = time.process_time()

    def give_up_if_in_vain(self, thread: int) -> None:
        """Messages that the thread does not wait for may keep arriving, and change nothing."""
        if not self._is_hopeless(self._operations[thread]):
            self._hopeless_since.pop(thread, None)
            return
        now = time.monotonic()
        if now - self._hopeless_since.setdefault(thread, now) < IN_VAIN_SECONDS:
            return
        if thread == threading.main_thread().ident or (
            not self._active_threads(sys._current_frames())
            and self._hopeless_since.keys() >= set(self._waiting_threads())
        ):
            self._pipe.tell(GivesUp())

    def note_data_from(self, rank: int) -> None:
        """What a rank has sent before its exit may take long to arrive."""
        if rank in self.exited:
            self._hopeless_since.clear()
            self.end_polls()
        elif self._is_checking and not self.exited:
            self.end_polls()

    def note_failed_poll(self, operations: Sequence[Operation]) -> None:
        """A rank that polls counts as computing, unless another has exited or `--check` is on."""
        if not (self.exited or self.has_parent_left or self._is_checking):
            return
        polls = self._polls = self._polls or Polls()
        if not polls.add(self._is_hopeless(operations)):
            return
        others = self._active_threads(sys._current_frames()) - {threading.get_ident()}
        if threading.main_thread().ident in others:
            return
        if polls.are_hopeless and not self._waiting_threads():
            self._pipe.tell(GivesUp())
            return
        text, is_certain, held_for = "polling", False, None
        # The loop may be waiting for the child, and not for the message.
        if not self.exited and has_child_process():
            self.end_polls()
            return
        if not self.exited:
            text += f" {_describe(sys._getframe(), operations)}"
            held_for = _held_for(operations)
            # A loop that works in short steps looks idle too, but its variables change.
            before, polls.variables = polls.variables, _program_variables()
            if before is None or (before != polls.variables and held_for is None):
                return
            is_certain = before == polls.variables and not others and not _has_timer()
        notice = Waiting(
            text, is_certain, self._pipe.bytes_read, held_for, is_polling=True,
            valid_seconds=2 * polls.last_interval_seconds,
        )
        self._pipe.tell(notice)

    def end_polls(self) -> None:
        self._polls = None

    def _is_hopeless(self, operations: Iterable[Operation]) -> bool:
        pending = [each for each in operations if not each.is_done]
        return bool(pending) and not any(self.exited.isdisjoint(each.peers) for each in pending)

    def _reset(self, notice: Waiting | None) -> None:
        self._last, self._samples = notice, 0
        if self._is_reported:
            self._is_reported = False
            self._pipe.tell(Running())

    def _waiting_threads(self) -> list[int]:
        """A daemon thread that the interpreter's exit has frozen in a wait has no frame."""
        servers = {each.ident for each in list(self.servers) if each.is_alive()}
        threads = sys._current_frames().keys() - servers
        return [thread for thread in self._operations if thread in threads]

    def _active_threads(self, frames: dict[int, types.FrameType]) -> set[int]:
        return {
            thread
            for thread, frame in frames.items()
            if thread not in self._operations and not _waits_for_thread(frame)
        } - self.idlers

    def _notice(self) -> Waiting | None:
        """None unless the main thread waits."""
        frames = sys._current_frames()
        active, waiting = self._active_threads(frames), self._waiting_threads()
        if threading.main_thread().ident in active or not waiting:
            return None
        texts = [_describe(frames[thread], self._operations[thread]) for thread in waiting]
        text = "waiting " + ", and ".join(dict.fromkeys(texts))
        held_for = _held_for(each for thread in waiting for each in self._operations[thread])
        return Waiting(text, not active and not _has_timer(), self._pipe.bytes_read, held_for)


def _held_for(operations: Iterable[Operation]) -> list[int] | None:
    held = [each.held_for for each in operations if each.held_for is not None and not each.is_done]
    return sorted({rank for ranks in held for rank in ranks}) if held else None


def _has_timer() -> bool:
    return signal.getitimer(signal.ITIMER_REAL)[0] > 0


def _program_variables() -> list[object]:
    """The numbers and strings on the stack of the calling thread."""
    frames = (frame for frame, _ in traceback.walk_stack(sys._getframe()) if not is_own(frame))
    values = (value for frame in frames for value in list(frame.f_locals.values()))
    return [value for value in values if issubclass(type(value), (numbers.Number, str, bytes))]


def _waits_for_thread(frame: types.FrameType) -> bool:
    """Whether the thread waits without a timeout for another: in `join`, an event or a queue."""
    if frame.f_code.co_filename != threading.__file__:
        return False
    if frame.f_code.co_name not in ("wait", "join", "_wait_for_tstate_lock", "_shutdown"):
        return False
    return frame.f_locals.get("timeout") in (None, -1)


def _describe(innermost: types.FrameType, operations: Sequence[Operation]) -> str:
    """For example "in recv for a message from rank 0, at farm.py:12"."""
    frame: types.FrameType | None = innermost
    while frame is not None and not is_own(frame):
        frame = frame.f_back
    name = ""
    while frame is not None and is_own(frame):
        name, frame = frame.f_code.co_name, frame.f_back
    texts = (each.describe() for each in operations if not each.is_done)
    awaited = [text for text in dict.fromkeys(texts) if text]
    if len(awaited) > _AWAITED_SHOWN:
        awaited[_AWAITED_SHOWN:] = ["others"]
    terms = "".join(dict.fromkeys(f" ({each.terms})" for each in operations if each.terms))
    place = "at exit" if name == "end" else f"in {name}"
    text = f"{place}{terms}" + (f" for {' and '.join(awaited)}" if awaited else "")
    if frame is None:
        return text
    return f"{text}, at {os.path.basename(frame.f_code.co_filename)}:{frame.f_lineno}"
