"""A master of a flockstep cluster in Python 3.9+, standard library only.

    with Master(dir="/shared/job", output="/shared/out", size=2, rank=0, create=True) as m:
        for item in m.items():
            item.complete(stdout=work_on(item.read()))

The coordination runs in a process of its own (`flockstep agent`), so heartbeats go on while this
one computes. Options are those of the command: member_ttl=30 is --member-ttl 30, and feedback=True
is --feedback. Threads may share a Master; a forked child may not use it. A failure raises
FlockstepError with a code of docs/reference/errors.md.
"""
from __future__ import annotations

import atexit
import base64
import contextlib
import functools
import itertools
import json
import os
import queue
import subprocess
import sys
import threading
import traceback
from typing import Any, Callable, Dict, Iterator, Mapping, NamedTuple, Sequence, TypeVar

_Json = Dict[str, Any]
_T = TypeVar("_T")
_Self = TypeVar("_Self", bound="Master")

_CONTENT_BYTES_MAX = 1024 * 1024
# Two such texts fit a line, even if each character is escaped.
_DETAILS_CHARACTERS_MAX = 64 * 1024
# The agent rejects a line when it reads it, so only recent lines can still get an error.
_LINES_REMEMBERED = 1024


class Message(NamedTuple):
    source: int
    tag: int
    data: Any


class FlockstepError(Exception):
    def __init__(self, code: str, text: str, reason: str | None = None) -> None:
        super().__init__(f"{text} [{code}]")
        self.code, self.text, self.reason = code, text, reason

    def __reduce__(self) -> tuple[Any, ...]:
        return type(self), (self.code, self.text, self.reason)


class Item:
    """A claimed input. One of complete, fail and release ends it, and returns the outcome."""

    def __init__(self, master: Master, message: _Json) -> None:
        self.id: str = message["item"]
        self.token: int = message["token"]
        self.name: str | None = message["name"]
        self.path: str = message["path"]
        # The files that are left in this directory are published with the result.
        self.out: str = message["out"]
        self._master = master
        self._key = ("item", self.id, self.token)
        self._thread = threading.current_thread()

    def read(self) -> bytes:
        with open(self.path, "rb") as file:
            return file.read()

    def complete(self, stdout: bytes | str = b"", exit_status: int = 0) -> str:
        return self._end(type="complete", exitStatus=exit_status, stdoutBase64=_base64(stdout))

    def fail(self, reason: object) -> str:
        """The traceback of an exception, or a long reason, is stored as the standard error."""
        return self._end(**_failure(str(reason), reason))

    def release(self) -> str:
        return self._end(type="release")

    def _end(self, **request: Any) -> str:
        settled = self._master._wait(self._key, item=self.id, token=self.token, **request)
        return str(settled["outcome"])


class Master:
    """One member. `serve` maps names to functions (arguments, source) -> dict."""

    def __init__(
        self,
        dir: str | os.PathLike[str],
        output: str | os.PathLike[str],
        command: Sequence[str] = ("flockstep",),
        serve: Mapping[str, Callable[[_Json, str], _Json]] | None = None,
        effect: str = "none",
        on_event: Callable[[_Json], object] | None = None,
        **options: object,
    ) -> None:
        self.rank, self.size, self.view = 0, 1, 0
        self.generation: str | None = None
        self.exit_code: int | None = None
        self.error: _Json | None = None
        self._serve, self._on_event = serve or {}, on_event
        self._pid, self._line, self._ids = os.getpid(), 0, itertools.count(1)
        # The reader never takes `_writing`, because a write may wait until it has read.
        self._lock, self._writing = threading.RLock(), threading.RLock()
        self._gone: FlockstepError | None = None
        self._held: dict[object, Item] = {}
        self._items: queue.SimpleQueue[Any] = queue.SimpleQueue()
        opened: queue.SimpleQueue[Any] = queue.SimpleQueue()
        self._waiting: dict[object, queue.SimpleQueue[Any]] = {"open": opened}
        self._start([*command, "agent", *_flags({"dir": dir, "output": output, **options})])
        try:
            self._say(opened, type="hello", v=1)
            for procedure in self._serve:
                self._say(opened, type="serve", procedure=procedure, effect=effect)
            self._wait(opened, type="join")
        except BaseException:
            self.close()
            raise

    def __enter__(self: _Self) -> _Self:
        return self

    def __exit__(self, _type: object, error: BaseException | None, _traceback: object) -> None:
        self._close(error)

    def close(self, timeout: float | None = 60) -> int:
        """Leaves, and returns the agent's exit status.

        Items that are still held are released. During an exception, their attempts fail instead.
        """
        return self._close(sys.exc_info()[1], timeout)

    def claim(self) -> Item | None:
        """The next item; None once the job is over or was left."""
        answer = self._say(self._items, type="claim", count=1).get()
        if isinstance(answer, dict):
            item = Item(self, answer)
            self._held[item._key] = item
            return item
        if answer is self._gone:
            self._items.put(answer)  # Other threads may wait too.
        if answer.code != "E_INTERRUPTED":
            raise answer
        return None

    def items(self) -> Iterator[Item]:
        return iter(self.claim, None)

    def publish(
        self,
        name: str | None,
        content: bytes | str | None = None,
        path: str | os.PathLike[str] | None = None,
    ) -> bool:
        """Adds an input. Returns False if the job has this content already."""
        source: _Json = {}
        if path is not None:
            source["path"] = os.path.abspath(path)
        elif content is not None:
            source["contentBase64"] = _base64(content)
        return bool(self._ask(type="publish", name=name, **source)["added"])

    def hold(self, on: bool | None) -> None:
        """True: the job must not end yet. False: it may. None: it may while a claim waits."""
        self._say(None, type="hold", on=on)

    def leave(self) -> None:
        """Ends this member. The items that it holds may still be completed."""
        self._say(None, type="leave")

    def stop(self, kind: str = "drain") -> None:
        """Ends the whole job. The kind "now" also takes back the items that members hold."""
        self._say(None, type="stop", kind=kind)

    def call(
        self, peer: int | str, procedure: str, arguments: _Json, deadline: float | None = None
    ) -> _Json:
        return self._ask(deadline, type="call", peer=peer, procedure=procedure, arguments=arguments)

    def exchange(
        self, payload: Any = None, deadline: float | None = None, kind: str = "exchange"
    ) -> list[Any]:
        """Gives every member the payloads of all members, by rank."""
        return list(self._ask(deadline, type="exchange", kind=kind, payload=payload)["payloads"])

    def barrier(self, deadline: float | None = None, kind: str = "barrier") -> list[Any]:
        return self.exchange(None, deadline, kind)

    def broadcast(self, value: Any, root: int = 0, deadline: float | None = None) -> Any:
        return self.exchange(value if self.rank == root else None, deadline, "broadcast")[root]

    def gather(self, value: _T, root: int = 0, deadline: float | None = None) -> list[_T] | None:
        values = self.exchange(value, deadline, "gather")
        return values if self.rank == root else None

    def allreduce(
        self, value: _T, reducer: Callable[[_T, _T], _T], deadline: float | None = None
    ) -> _T:
        values: list[_T] = self.exchange(value, deadline, "allreduce")
        return functools.reduce(reducer, values)

    def send(self, to: int, tag: int, data: Any, deadline: float | None = None) -> None:
        packed = {"base64": _base64(data)} if isinstance(data, bytes) else {"json": data}
        self._ask(deadline, type="send", to=to, tag=tag, data=packed)

    def receive(
        self, source: int | None = None, tag: int | None = None, deadline: float | None = None
    ) -> Message:
        answer = self._ask(deadline, type="receive", **{"from": source, "tag": tag})
        packed = answer["data"]
        data = base64.b64decode(packed["base64"]) if "base64" in packed else packed["json"]
        return Message(answer["from"], answer["tag"], data)

    def probe(self, source: int | None = None, tag: int | None = None) -> Any:
        return self._ask(None, type="probe", **{"from": source, "tag": tag})["message"]

    def _start(self, words: Sequence[str]) -> None:
        # A terminal's interrupt is for this program, so the agent gets a session of its own.
        # The pipes have no buffers, whose data and locks a forked child would inherit.
        self._agent = subprocess.Popen(
            words, bufsize=0, stdin=subprocess.PIPE, stdout=subprocess.PIPE, start_new_session=True
        )
        assert self._agent.stdin is not None and self._agent.stdout is not None
        self._input, self._output = self._agent.stdin, self._agent.stdout
        _watch_program()
        _open_masters.add(self)
        self._reader = threading.Thread(target=self._read, daemon=True)
        self._reader.start()

    def _close(self, error: BaseException | None, timeout: float | None = 60) -> int:
        if os.getpid() != self._pid:
            return 0
        # A process that C code has forked may keep the pipe open, so closing it is not enough.
        self.leave()
        self._abandon(list(self._held.values()), error)
        with self._writing:
            self._input.close()
        _open_masters.discard(self)
        self._reader.join(timeout)
        return self._agent.wait(timeout)

    def _abandon(self, items: Sequence[Item], error: BaseException | None) -> None:
        """KeyboardInterrupt and SystemExit are no Exception, and no fault of an item."""
        request: _Json = {"type": "release"}
        if isinstance(error, Exception):
            request = _failure(f"{type(error).__name__}: {error}", error)
        for item in items:
            self._say(None, item=item.id, token=item.token, **request)

    def _ask(self, deadline: float | None = None, **request: Any) -> _Json:
        number = next(self._ids)
        limit = None if deadline is None else int(deadline * 1000)
        return self._wait(("id", number), id=number, deadlineMs=limit, **request)

    def _wait(self, key: object, **request: Any) -> _Json:
        answer: _Json | FlockstepError = self._say(key, **request).get()
        if isinstance(answer, FlockstepError):
            raise answer
        return answer

    def _say(self, key: object, **request: Any) -> queue.SimpleQueue[Any]:
        """Returns the queue of the answer. `key` identifies the answer, or is that queue."""
        if os.getpid() != self._pid:
            raise FlockstepError("E_USAGE", "a forked child cannot use the Master of its parent")
        line = memoryview(_line_of(request))
        answer = key if isinstance(key, queue.SimpleQueue) else queue.SimpleQueue()
        with self._writing:
            with self._lock:
                if isinstance(key, tuple):
                    answer = self._waiting.setdefault(key, answer)
                self._line += 1
                self._waiting[("line", self._line)] = answer
                self._waiting.pop(("line", self._line - _LINES_REMEMBERED), None)
                if self._gone is not None:
                    answer.put(self._gone)
            # If the agent has ended, the reader says so to all who wait.
            with contextlib.suppress(OSError, ValueError):
                while line:
                    line = line[self._input.write(line):]
        return answer

    def _read(self) -> None:
        rest = b""
        while chunk := self._output.read(64 * 1024):
            *lines, rest = (rest + chunk).split(b"\n")
            for message in map(json.loads, lines):
                with self._lock:
                    self._take(message)
                self._announce(message)
        self._output.close()
        with self._lock:
            code = "E_CONTROL" if self.exit_code is None else "E_INTERRUPTED"
            end = self.error or {"code": code, "message": "the agent has ended"}
            self._gone = FlockstepError(end["code"], end["message"])
            for answer in {*self._waiting.values(), self._items}:
                answer.put(self._gone)

    def _announce(self, message: _Json) -> None:
        """The reader must outlive a failing listener, because every answer depends on it."""
        try:
            if self._on_event is not None:
                self._on_event(message)
        except Exception:
            traceback.print_exc()

    def _take(self, message: _Json) -> None:
        kind = message["type"]
        lease = ("item", message.get("item"), message.get("token"))
        place = ("rank", "size", "view", "generation")
        vars(self).update({name: message[name] for name in place if name in message})
        if kind in ("settled", "revoked"):
            self._held.pop(lease, None)
        if kind == "request":
            threading.Thread(target=self._respond, args=(message,), daemon=True).start()
        elif kind == "item":
            self._items.put(message)
        elif kind == "ended":
            self.exit_code, self.error = message["exitCode"], message["error"]
        else:
            keys = {"error": ("line", message.get("line")), "open": "open", "settled": lease}
            answer = self._waiting.pop(keys.get(kind, ("id", message.get("id"))), None)
            if answer is not None and "code" in message:
                answer.put(FlockstepError(message["code"], message["text"], message.get("reason")))
            elif answer is not None:
                answer.put(message)

    def _respond(self, request: _Json) -> None:
        try:
            result = self._serve[request["procedure"]](request["arguments"], request["from"])
            if result is not None and not isinstance(result, dict):
                raise TypeError(f"{request['procedure']} must return a dict")
            self._say(None, type="respond", id=request["id"], ok=True, result=result)
        except Exception as error:
            text = _without_middle(str(error), 512)
            self._say(None, type="respond", id=request["id"], ok=False, text=text)


_open_masters: set[Master] = set()


@functools.lru_cache(maxsize=None)
def _watch_program() -> None:
    """Once: keeps a fork, the end of a thread and the end of the program from holding items."""
    earlier_hook = threading.excepthook

    def after_fork() -> None:
        while _open_masters:
            master = _open_masters.pop()
            master._input.close()
            master._output.close()

    def after_thread(failure: threading.ExceptHookArgs) -> None:
        for master in list(_open_masters):
            own = [item for item in list(master._held.values()) if item._thread is failure.thread]
            master._abandon(own, failure.exc_value)
        earlier_hook(failure)

    def at_exit() -> None:
        # An interactive session also keeps the exceptions that it has survived.
        error = None if hasattr(sys, "ps1") else getattr(sys, "last_value", None)
        for master in list(_open_masters):
            master._close(error)

    os.register_at_fork(after_in_child=after_fork)
    threading.excepthook = after_thread
    atexit.register(at_exit)


def _flags(options: Mapping[str, object]) -> Iterator[str]:
    for name, value in options.items():
        if value is not None and value is not False:
            yield "--" + name.replace("_", "-")
            if value is not True:
                yield str(value)


def _line_of(request: _Json) -> bytes:
    """Refuses what is no JSON here, because the agent ends after too many invalid lines."""
    nullable = ("payload", "on", "name")
    given = {key: value for key, value in request.items() if value is not None or key in nullable}
    try:
        return json.dumps(given, allow_nan=False, ensure_ascii=False).encode() + b"\n"
    except ValueError as error:
        raise FlockstepError("E_USAGE", f"{request['type']}: {error}") from None


def _failure(reason: str, error: object) -> _Json:
    request = {"type": "complete", "failed": _without_middle(reason, _DETAILS_CHARACTERS_MAX)}
    if isinstance(error, BaseException):
        lines = traceback.format_exception(type(error), error, error.__traceback__)
        request["stderr"] = _without_middle("".join(lines), _DETAILS_CHARACTERS_MAX)
    return request


def _without_middle(text: str, limit: int) -> str:
    """A traceback ends with its cause. The result has only characters that a record can hold."""
    cut = " [...] "
    half = (limit - len(cut)) // 2
    text = text.encode(errors="backslashreplace").decode().replace("\0", "?")
    return text if len(text) <= limit else text[:half] + cut + text[-half:]


def _base64(content: bytes | str) -> str:
    data = content.encode() if isinstance(content, str) else content
    if len(data) > _CONTENT_BYTES_MAX:
        raise FlockstepError("E_USAGE", f"{len(data)} bytes are more than 1 MiB: use a file")
    return base64.b64encode(data).decode()
