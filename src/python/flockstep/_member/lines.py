"""Runs an agent, sends it requests and matches its answers to them. Threads may share it."""
from __future__ import annotations

import contextlib
import itertools
import json
import operator
import os
import queue
import signal
import subprocess
import threading
from typing import Any, Callable, Iterator, Sequence

from .._flockstep_error import FlockstepError
from .._preloads import environment_without_preloads
from .pack import Json
from .task_limits import require_room_for_agent, with_task_limit

# The agent rejects a line when it reads it, so only recent lines can still get an error.
_LINES_REMEMBERED = 1024
# An agent closes its output only as it exits, or as it kills itself.
_EXIT_SECONDS = 2
# A leaving agent waits this long for running calls.
_DRAIN_SECONDS = 5


class Lines:
    """The reader's thread calls `take` before a message answers a request, and `announce` after."""

    def __init__(
        self, words: Sequence[str], take: Callable[[Json], None], announce: Callable[[Json], None]
    ) -> None:
        self.pid = os.getpid()
        # The error of every request once the agent has ended.
        self.gone: FlockstepError | None = None
        self.on_gone: Callable[[FlockstepError], None] = lambda error: None
        self.items: queue.SimpleQueue[Any] = queue.SimpleQueue()
        self.opened: queue.SimpleQueue[Any] = queue.SimpleQueue()
        # The exit status that the agent has announced. Only a killed one announces none.
        self._status: int = -signal.SIGKILL
        self._take, self._announce = take, announce
        self._line, self._ids = 0, itertools.count(1)
        # The reader never takes `_writing`, because a write may wait until it has read.
        self._lock, self._writing = threading.RLock(), threading.RLock()
        self._waiting: dict[object, queue.SimpleQueue[Any]] = {"open": self.opened}
        require_room_for_agent()
        # A terminal's interrupt is for this program, so the agent gets a session of its own.
        # The pipes have no buffers, whose data and locks a forked child would inherit.
        try:
            self.agent = subprocess.Popen(
                words, bufsize=0, stdin=subprocess.PIPE, stdout=subprocess.PIPE,
                start_new_session=True, env=environment_without_preloads(),
            )
        except BlockingIOError as error:
            text = "cannot start flockstep's helper process, because the process limit was reached"
            raise FlockstepError("E_LIMIT", with_task_limit(text)) from error
        assert self.agent.stdin is not None and self.agent.stdout is not None
        self._input, self._output = self.agent.stdin, self.agent.stdout
        self._reader = threading.Thread(target=self._read, daemon=True)

    def listen(self) -> None:
        try:
            self._reader.start()
        except RuntimeError as error:
            self.agent.kill()
            self.agent.communicate()
            raise FlockstepError("E_LIMIT", with_task_limit(str(error))) from error

    def drain(self, timeout: float | None) -> None:
        """Waits briefly for a leaving agent to exit, while procedures can still respond."""
        self._reader.join(_DRAIN_SECONDS if timeout is None else min(timeout, _DRAIN_SECONDS))

    def close(self, timeout: float | None) -> int:
        with self._writing:
            self._input.close()
        self._reader.join(timeout)
        if self._reader.is_alive():
            return self.agent.wait(timeout)
        try:
            return self.agent.wait(_EXIT_SECONDS)
        except subprocess.TimeoutExpired:
            # The kernel keeps a process with a hung file call until the server answers.
            return self._status

    def close_in_child(self) -> None:
        self._input.close()
        self._output.close()

    def check_process(self) -> None:
        if os.getpid() != self.pid:
            raise FlockstepError("E_USAGE", "a forked child cannot use the Master of its parent")

    def next_id(self) -> int:
        return next(self._ids)

    def ask(self, deadline: float | None = None, **request: Any) -> Json:
        """An interrupt cancels the request, which would otherwise take a message or a round."""
        number = next(self._ids)
        limit = None if deadline is None else int(deadline * 1000)
        answers = self.say(("id", number), id=number, deadlineMs=limit, **request)
        try:
            answer = answers.get()
        except BaseException:
            self.say(None, type="cancel", id=number)
            in_background(self._discard, answers)
            raise
        return _checked(answer)

    def ask_for_several(self, **request: Any) -> Iterator[Json]:
        """For a request with `count`. The caller must take all answers."""
        number = next(self._ids)
        answers = self.say(("id", number), id=number, **request)
        has_more = True
        while has_more:
            answer = _checked(answers.get())
            has_more = answer.get("more", False)
            yield answer

    def wait(self, key: object, **request: Any) -> Json:
        return _checked(self.say(key, **request).get())

    def say(self, key: object, **request: Any) -> queue.SimpleQueue[Any]:
        """Returns the queue of the answer. `key` identifies the answer, or is that queue."""
        self.check_process()
        line = memoryview(_line_of(request))
        answer = key if isinstance(key, queue.SimpleQueue) else queue.SimpleQueue()
        with self._writing:
            with self._lock:
                if isinstance(key, tuple):
                    answer = self._waiting.setdefault(key, answer)
                self._line += 1
                self._waiting[("line", self._line)] = answer
                self._waiting.pop(("line", self._line - _LINES_REMEMBERED), None)
                if self.gone is not None:
                    answer.put(self.gone)
            # If the agent has ended, the reader says so to all who wait.
            with contextlib.suppress(OSError, ValueError):
                while line:
                    line = line[self._input.write(line):]
        return answer

    def _discard(self, answers: queue.SimpleQueue[Any]) -> None:
        answer = answers.get()
        if isinstance(answer, dict) and "receipt" in answer:
            self.say(None, type="read", receipt=answer["receipt"], ok=False)

    def _read(self) -> None:
        rest, cause, has_started = b"", None, False
        end = {
            "code": "E_CONTROL",
            "message": "this master can no longer be used and must be recreated, because its "
            "agent (a background flockstep process) has exited",
        }
        is_valid = True
        while is_valid and (chunk := self._output.read(64 * 1024)):
            has_started = True
            *lines, rest = (rest + chunk).split(b"\n")
            for line in lines:
                message = _message_in(line)
                if message is None:
                    is_valid = False
                    cause = (
                        "this master can no longer be used, because its helper process printed "
                        f'unexpected text: "{line.decode(errors="replace"):.200}". Make sure that '
                        "no wrapper script or shell startup file writes to standard output"
                    )
                    break
                if message["type"] == "notice" and message["kind"].startswith("fail-fast-"):
                    cause = message["text"]
                if message["type"] == "ended":
                    end = message["error"] or {**end, "code": "E_INTERRUPTED"}
                    self._status = message["exitCode"]
                self._take(message)
                with self._lock:
                    self._deliver(message)
                self._announce(message)
        self._output.close()
        if not has_started:
            cause = with_task_limit(end["message"])
        with self._lock:
            self.gone = FlockstepError(end["code"], cause or end["message"])
            self.on_gone(self.gone)
            for answer in {*self._waiting.values(), self.items}:
                answer.put(self.gone)

    def _deliver(self, message: Json) -> None:
        kind = message["type"]
        if kind == "item":
            self.items.put(message)
        elif kind != "request":
            lease = ("item", message.get("item"), message.get("token"))
            keys = {"error": ("line", message.get("line")), "open": "open", "settled": lease}
            key = keys.get(kind, ("id", message.get("id")))
            answer = self._waiting.get(key) if message.get("more") else self._waiting.pop(key, None)
            if answer is not None and "code" in message:
                answer.put(FlockstepError(message["code"], message["text"], message.get("reason")))
            elif answer is not None:
                answer.put(message)


def in_background(function: Callable[..., object], *arguments: object) -> None:
    threading.Thread(target=function, args=arguments, daemon=True).start()


def _message_in(line: bytes) -> Json | None:
    """Returns None for stray output, such as that of a wrapper script."""
    try:
        message = json.loads(line)
    except ValueError:
        return None
    return message if isinstance(message, dict) and "type" in message else None


def _checked(answer: Json | FlockstepError) -> Json:
    if isinstance(answer, FlockstepError):
        raise answer
    return answer


def _line_of(request: Json) -> bytes:
    """Refuses what is no JSON here, because the agent ends after too many invalid lines."""
    nullable = ("payload", "data", "on", "name")
    given = {key: value for key, value in request.items() if value is not None or key in nullable}
    try:
        # A rank or a tag may be an integer of NumPy.
        text = json.dumps(given, allow_nan=False, ensure_ascii=False, default=operator.index)
        return text.encode() + b"\n"
    except (TypeError, ValueError) as error:
        raise FlockstepError("E_USAGE", f"{request['type']}: {error}") from None
