"""Makes a Python program a member of a flockstep group. It needs only Python 3.9 or newer.

    with Master(dir="/shared/job", output="/shared/out", create=True) as master:
        total = master.allreduce(master.rank, operator.add)

docs/reference/api-python.md describes each class and method.
"""
# `npm run generate:docs` writes this file from src/python/flockstep.
from __future__ import annotations

import array
import ast
import atexit
import base64
import builtins
import collections
import contextlib
import contextvars
import copy
import copyreg
import decimal
import dis
import enum
import errno
import functools
import glob
import hashlib
import importlib
import importlib.util
import inspect
import io
import itertools
import json
import linecache
import logging
import math
import numbers
import operator
import os
import pathlib
import pickle
import queue
import random
import re
import signal
import subprocess
import sys
import threading
import time
import traceback
import types
import typing
import warnings
import zlib
from typing import (
    Any, Callable, Dict, Iterable, Iterator, Mapping, NamedTuple, NoReturn, Sequence, TypeVar, Union
)


# --- The command is in PATH.

def find_command() -> str:
    return "flockstep"


# --- Turns keyword arguments into the flags of the `flockstep` command.

def flags_of(options: Mapping[str, object]) -> Iterator[str]:
    """`max_attempts=2` is `--max-attempts=2`, True is a bare flag, and most lists are joined."""
    for name, value in options.items():
        flag = "--" + name.replace("_", "-")
        values = value if isinstance(value, (list, tuple)) else [value]
        if value is None or value is False:
            continue
        if value is True:
            yield flag
        elif name in ("input", "include", "exclude"):
            yield from (f"{flag}={each}" for each in values)
        else:
            separator = " " if name in ("batch_option", "sbatch") else ","
            yield f"{flag}={separator.join(map(str, values))}"


# --- The error that has a code, and the texts that the agent takes for a failure.

REASON_CHARACTERS_MAX = 512


class FlockstepError(Exception):
    """An error raised by flockstep itself. Check its `code`, because the message may change.

    Attributes:
        code: A code such as `"E_USAGE"`. See docs/reference/errors.md.
        text: The message without the code.
        reason: For `E_EXCHANGE`, why the operation failed: `"view"` if the membership changed,
            `"deadline"`, `"mismatch"` if the members called different collectives, or `"broken"` if
            they must recover. See docs/reference/groups.md#collectives.
    """

    def __init__(self, code: str, text: str, reason: str | None = None) -> None:
        super().__init__(f"{text} [{code}]")
        self.code: str = code
        self.text: str = text
        self.reason: str | None = reason

    def __reduce__(self) -> tuple[Any, ...]:
        return type(self), (self.code, self.text, self.reason)


def without_middle(text: str, limit: int) -> str:
    """A traceback ends with its cause. The result has only characters that a record can hold."""
    cut = " [...] "
    half = (limit - len(cut)) // 2
    text = text.encode(errors="backslashreplace").decode().replace("\0", "?")
    return text if len(text) <= limit else text[:half] + cut + text[-half:]


# --- Makes the packed form of a value: one line of JSON, then the bytes of its arrays.

Json = Dict[str, Any]

# Each element type, with its size and its code for array.array if there is one.
ELEMENTS = {
    "int8": (1, "b"), "int16": (2, "h"), "int32": (4, "i"), "int64": (8, "q"),
    "uint8": (1, "B"), "uint16": (2, "H"), "uint32": (4, "I"), "uint64": (8, "Q"),
    "float16": (2, ""), "float32": (4, "f"), "float64": (8, "d"),
    "bool": (1, ""), "complex64": (8, ""), "complex128": (16, ""),
}

_VALUE_BYTES_MAX = 2 * 1024**3
_DEPTH_MAX = 200
# Python may be set to refuse the decimal digits of a longer integer.
_DECIMAL_BITS_MAX = 2048
# The limit of JavaScript's bigint.
_INTEGER_BITS_MAX = 2**30
# An envelope adds levels of its own to a value, and the agent limits their sum.
_INLINE_DEPTH_MAX = 24
_SURROGATE = re.compile("[\ud800-\udfff]")
_SURROGATE_PAIR = re.compile("[\ud800-\udbff][\udc00-\udfff]")


class Parts:
    """A value taken apart. Raises E_USAGE for a value that would change, or E_BUDGET."""

    def __init__(self, value: object, wrapper: str | None = None) -> None:
        """With `wrapper`, the parts are those of a dict that has the value under this key."""
        self._own_steps = 0 if wrapper is None else 1
        self._marks: list[Json] = []
        self._arrays: list[memoryview] = []
        self._array_bytes = 0
        # The marks of integers whose digits the agent would write again.
        self._spare_marks = 0
        self._path: list[str | int] = []
        # Whether the agent would refuse the JSON, and whether it would write it another way.
        self._is_refused = self._is_rewritten = False
        self._numpy: Any = sys.modules.get("numpy")
        self.json = self._visit(value if wrapper is None else {wrapper: value})
        self._text = _json_bytes(self.json)

    def is_json(self, bytes_max: int) -> bool:
        """Whether the JSON alone, as a part of a request, brings an equal value to the agent."""
        is_plain = not self._is_refused and len(self._marks) == self._spare_marks
        return is_plain and len(self._text) <= bytes_max and b'"__proto__":' not in self._text

    def is_exact_json(self, bytes_max: int) -> bool:
        return self.is_json(bytes_max) and not self._is_rewritten

    def packed(self) -> list[bytes | memoryview]:
        """The chunks of the packed form. They share the memory of arrays where they can."""
        header = b'{"value":%b,"marks":%b}\n' % (self._text, _json_bytes(self._marks))
        _check_size(len(header) + self._array_bytes)
        return [header, *self._arrays]

    def _visit(self, value: object) -> Any:
        if value is None or isinstance(value, bool):
            return value
        if isinstance(value, float):
            return self._visit_float(value)
        if isinstance(value, int):
            return self._visit_integer(value)
        if isinstance(value, str):
            return self._visit_text(value)
        if isinstance(value, (list, tuple, dict)):
            return self._visit_container(value)
        if isinstance(value, (bytes, bytearray)):
            kind = {"class": "bytearray"} if isinstance(value, bytearray) else {}
            self._mark_bytes(len(value), type="bytes", **kind)
            self._arrays.append(memoryview(value))
        elif isinstance(value, pickle.PickleBuffer):
            self._mark_bytes(value.raw().nbytes, type="bytes", **{"class": "bytearray"})
            self._arrays.append(value.raw())
        elif isinstance(value, array.array):
            self._visit_array(value)
        elif self._numpy and isinstance(value, (self._numpy.ndarray, self._numpy.generic)):
            self._visit_numpy(value)
        else:
            self._refuse(
                f"a {type(value).__name__}", "send dicts, lists, arrays, strings or numbers"
            )
        return None

    def _visit_float(self, value: float) -> float | str:
        if not math.isfinite(value):
            text = json.dumps(value)
            self._mark(type="float", number=text)
            return text
        if value.is_integer():
            self._is_rewritten = True
        return value

    def _visit_integer(self, value: int) -> int | str:
        """It needs no mark if a double holds it, and JavaScript prints that with these digits."""
        size = abs(int(value))
        if size <= 2**53:
            return value
        if size < 10**21 and decimal.Decimal(repr(float(size))) == size:
            if float(size) == size:
                return value
            self._spare_marks += 1
            self._is_rewritten = True
        if size.bit_length() > _INTEGER_BITS_MAX:
            self._refuse("an integer of more than 128 MiB", "send it as bytes")
        # A reader that ignores `number` gets the digits, or fails to make a float of the text.
        has_digits = size.bit_length() <= _DECIMAL_BITS_MAX
        self._mark(type="integer" if has_digits else "float", number=hex(value))
        return value if has_digits else f"an integer of more than {_DECIMAL_BITS_MAX} bits"

    def _visit_text(self, value: str) -> str:
        if not value.isascii() and _SURROGATE.search(value):
            self._is_refused = True
            if _SURROGATE_PAIR.search(value):
                self._refuse("a string with a surrogate pair", "send it as bytes")
        return value

    def _visit_container(self, value: list[Any] | tuple[Any, ...] | dict[Any, Any]) -> Any:
        if len(self._path) >= _DEPTH_MAX:
            raise FlockstepError(
                "E_USAGE", f"the value contains itself, or is nested deeper than {_DEPTH_MAX}"
            )
        if len(self._path) >= _INLINE_DEPTH_MAX:
            self._is_refused = True
        if isinstance(value, dict):
            return self._visit_dict(value)
        if isinstance(value, tuple):
            self._mark(type="tuple")
        return [self._visit_at(index, each) for index, each in enumerate(value)]

    def _visit_dict(self, value: dict[Any, Any]) -> Json:
        visited: Json = {}
        for key, each in value.items():
            text = self._text_of_key(key)
            if text in visited:
                self._refuse(
                    f"a dict with two keys that both convert to {text}", "use keys of one type"
                )
            visited[text] = self._visit_at(text, each)
        if not all(isinstance(key, str) for key in value):
            self._mark(type="keys", keys=list(value))
        return visited

    def _text_of_key(self, key: object) -> str:
        if isinstance(key, str):
            # JavaScript moves such keys to the front of their object.
            if key.isdigit():
                self._is_rewritten = True
            return self._visit_text(key)
        if key is None or isinstance(key, int) or (isinstance(key, float) and math.isfinite(key)):
            try:
                return json.dumps(key)
            except ValueError:
                self._refuse("a dict with a key of too many digits", "use hex(key)")
        self._refuse(f"a dict with the key {key!r}", "use strings or finite Python numbers as keys")

    def _visit_at(self, key: str | int, value: object) -> Any:
        self._path.append(key)
        visited = self._visit(value)
        self._path.pop()
        return visited

    def _visit_array(self, value: array.array[Any]) -> None:
        dtype = element_type_of(value.typecode)
        if dtype is None:
            self._refuse("an array of characters", "send it as a string")
        mark = {"dtype": dtype, "shape": [len(value)], "class": f"array{value.typecode}"}
        self._mark_bytes(len(value) * value.itemsize, type="array", **mark)
        if sys.byteorder == "big":
            value = value[:]
            value.byteswap()
        self._arrays.append(memoryview(value).cast("B"))

    def _visit_numpy(self, value: Any) -> None:
        numpy, dtype = self._numpy, value.dtype
        is_scalar = isinstance(value, numpy.generic)
        if not is_scalar and type(value) is not numpy.ndarray:
            self._refuse(f"a {type(value).__name__}", "send plain arrays, as from numpy.asarray")
        if dtype.name not in ELEMENTS or dtype.names is not None:
            self._refuse(f"of the NumPy type {dtype}", "send numbers or booleans")
        kind = {"class": "scalar"} if is_scalar else {}
        self._mark_bytes(value.nbytes, type="array", dtype=dtype.name, shape=value.shape, **kind)
        rows = numpy.ascontiguousarray(value, dtype.newbyteorder("<"))
        self._arrays.append(memoryview(rows.reshape(-1).view("uint8")))

    def _mark_bytes(self, size: int, **mark: object) -> None:
        """Checks the limit before an array is copied."""
        self._array_bytes += size
        _check_size(self._array_bytes)
        self._mark(**mark, bytes=size)

    def _mark(self, **mark: object) -> None:
        self._marks.append({"path": list(self._path), **mark})

    def _refuse(self, what: str, remedy: str) -> NoReturn:
        place = "".join(f"[{key!r}]" for key in self._path[self._own_steps:])
        raise FlockstepError(
            "E_USAGE", f"value{place} is {what}, which cannot be sent unchanged: {remedy}"
        )


def element_type_of(typecode: str) -> str | None:
    """The element type of an array.array on this host."""
    for name, codes in (("int", "bhilq"), ("uint", "BHILQ"), ("float", "fd")):
        if typecode in list(codes):
            return f"{name}{8 * array.array(typecode).itemsize}"
    return None


def _json_bytes(value: object) -> bytes:
    """A lone surrogate becomes its escape, which is the same in Python and in JSON."""
    text = json.dumps(value, ensure_ascii=False, separators=(",", ":"))
    return text.encode(errors="backslashreplace")


def _check_size(size: int) -> None:
    if size > _VALUE_BYTES_MAX:
        raise FlockstepError(
            "E_BUDGET", f"the value has {size} bytes, and the limit is 2 GiB: send it in parts"
        )


# --- Records the file calls in progress, so that a master of `flockstep.mpi` can find a hung one.

calls_in_progress: set[FileCall] = set()


class FileCall:
    """A block that makes one call on `path`, or that reads or writes `size` bytes there."""

    def __init__(self, name: str, path: str, size: int = 0) -> None:
        self.name, self.path, self.size = name, path, size

    def __enter__(self) -> None:
        calls_in_progress.add(self)

    def __exit__(self, *_: object) -> None:
        calls_in_progress.discard(self)


# --- Keeps NODE_OPTIONS preloads out of flockstep's processes, as host/process/preloads.ts does.

_NODE_ARGUMENT = r'(?s)(?:[^ "]|"(?:\\.|[^"\\])*")+'
_PRELOAD = r"(?:-r|--require|--import|--(?:experimental[-_])?loader)(?:=|$)"
_YARN_RESOLVER = r'\.pnp\.(?:c?js|loader\.mjs)"?$'


def environment_without_preloads() -> dict[str, str] | None:
    """Returns None if the process can inherit the environment unchanged."""
    original = os.environ.get("NODE_OPTIONS")
    if original is None:
        return None
    arguments = iter(re.findall(_NODE_ARGUMENT, original))
    remaining = []
    for option in arguments:
        is_preload = re.match(_PRELOAD, option.replace('"', ""))
        if is_preload and "=" not in option:
            option += " " + next(arguments, "")
        if not is_preload or re.search(_YARN_RESOLVER, option):
            remaining.append(option)
    options = " ".join(remaining)
    if options == original.strip():
        return None
    return {
        **os.environ,
        "NODE_OPTIONS": options,
        "FLOCKSTEP_ORIGINAL_NODE_OPTIONS": original,
    }


# --- The limits on processes and threads, which Node does not name when it cannot start a thread.

# With a limit this high, counting the user's threads is not worth the time.
_TASKS_PLENTY = 16384
# An agent with Node's default pool, its lock process, and the thread that reads from it.
_TASKS_OF_AGENT = 18
# CAP_SYS_ADMIN and CAP_SYS_RESOURCE. Like root, they are exempt from the user's limit.
_EXEMPT = 1 << 21 | 1 << 24


class _TaskLimit(NamedTuple):
    free: int
    most: int
    name: str

    def __str__(self) -> str:
        return f"only {self.free} of {self.most} processes and threads are left here ({self.name})"


def text_or_empty(path: str) -> str:
    try:
        with open(path, errors="surrogateescape") as file:
            return file.read()
    except OSError:
        return ""


def _field(name: str, text: str) -> str:
    found = re.search(rf"^{name}\s+(\w+)", text, re.MULTILINE)
    return found[1] if found else "0"


def _user_limits() -> Iterator[_TaskLimit]:
    most = _field("Max processes", text_or_empty("/proc/self/limits"))
    rights = int(_field("CapEff:", text_or_empty("/proc/self/status")), 16)
    # The root of a user namespace, as in a rootless container, is not exempt.
    is_outermost = text_or_empty("/proc/self/uid_map").split() in ([], ["0", "0", "4294967295"])
    is_exempt = is_outermost and (os.getuid() == 0 or rights & _EXEMPT)
    if most.isdigit() and 0 < int(most) < _TASKS_PLENTY and not is_exempt:
        states = map(text_or_empty, glob.glob("/proc/[0-9]*/status"))
        ours = (state for state in states if int(_field("Uid:", state)) == os.getuid())
        used = sum(int(_field("Threads:", state)) for state in ours)
        yield _TaskLimit(max(0, int(most) - used), int(most), "ulimit -u")


def control_groups(controller: str) -> Iterator[tuple[int, str]]:
    """The cgroup version and the directory of this process's group, and of each ancestor."""
    for kind, path in re.findall(r"(?m)^\d+:([\w,]*):(/.*)", text_or_empty("/proc/self/cgroup")):
        if not kind or controller in kind.split(","):
            names = os.path.normpath(f"/sys/fs/cgroup/{kind}{path}").split("/")
            for end in range(4, len(names) + 1):
                yield 1 if kind else 2, "/".join(names[:end])


def _group_limits() -> Iterator[_TaskLimit]:
    for _, group in control_groups("pids"):
        most = text_or_empty(f"{group}/pids.max").strip()
        if most.isdigit():
            free = max(0, int(most) - int(text_or_empty(f"{group}/pids.current") or 0))
            yield _TaskLimit(free, int(most), f"{group}/pids.max, which systemd calls TasksMax")


def _tightest_limit() -> _TaskLimit | None:
    limits = (*_user_limits(), *_group_limits())
    return min((limit for limit in limits if limit.free < _TASKS_PLENTY), default=None)


def require_room_for_agent() -> None:
    limit = _tightest_limit()
    if limit is not None and limit.free < _TASKS_OF_AGENT:
        raise FlockstepError("E_LIMIT", f"{limit}, and a member needs {_TASKS_OF_AGENT}")


def with_task_limit(reason: str) -> str:
    """The reason why a process or thread has not started, with the limit that may be behind it."""
    limit = _tightest_limit()
    return reason if limit is None else f"{reason}; {limit}"


# --- Runs an agent, sends it requests and matches its answers to them. Threads may share it.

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
            raise FlockstepError("E_LIMIT", with_task_limit("the agent cannot start")) from error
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
        end = {"code": "E_CONTROL", "message": "the agent exited"}
        is_valid = True
        while is_valid and (chunk := self._output.read(64 * 1024)):
            has_started = True
            *lines, rest = (rest + chunk).split(b"\n")
            for line in lines:
                message = _message_in(line)
                if message is None:
                    is_valid = False
                    cause = f"invalid message from the agent: {line.decode(errors='replace'):.200}"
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
    nullable = ("payload", "data", "on", "name", "state")
    given = {key: value for key, value in request.items() if value is not None or key in nullable}
    try:
        # A rank or a tag may be an integer of NumPy.
        text = json.dumps(given, allow_nan=False, ensure_ascii=False, default=operator.index)
        return text.encode() + b"\n"
    except (TypeError, ValueError) as error:
        raise FlockstepError("E_USAGE", f"{request['type']}: {error}") from None


# --- Rebuilds a value from its packed form. Each array is read into the memory that it keeps.

class Checksums:
    """Computes the named checksums of a value's file: `crc32`, `sha256` or both."""

    def __init__(self, names: Sequence[str]) -> None:
        self._names, self._crc32, self._sha256 = names, 0, hashlib.sha256()

    def update(self, chunk: bytes | memoryview) -> None:
        # zlib restarts from 0 at a null pointer, which an empty buffer may have.
        if "crc32" in self._names and len(chunk) > 0:
            self._crc32 = zlib.crc32(chunk, self._crc32)
        if "sha256" in self._names:
            self._sha256.update(chunk)

    def fields(self) -> Json:
        values = {"crc32": self._crc32, "sha256": self._sha256.hexdigest()}
        return {name: values[name] for name in self._names}


def unpack(stream: io.BufferedIOBase, size: int, expected: Json | None = None) -> Any:
    """Raises E_RECORD unless the stream is a packed value with this size and checksum.

    If `expected` has both checksums, only the cheaper one is verified.
    """
    if expected is None:
        return _read_value(_Source(stream, lambda chunk: None), size, lambda: None)
    name = "crc32" if "crc32" in expected else "sha256"
    checksums, wanted = Checksums([name]), expected[name]

    def check_digest() -> None:
        if checksums.fields()[name] != wanted:
            raise ValueError("it does not match its sender's checksum")

    return _read_value(_Source(stream, checksums.update), size, check_digest)


def copy_of(
    chunks: Sequence[bytes | memoryview], write: Callable[[bytes | memoryview], None]
) -> Any:
    """The value that a reader of the chunks would get. It shares no memory with them.

    `write` gets the packed form from the copy, so both agree even if a thread changes the original.
    """
    with io.BufferedReader(_ChunkStream(chunks)) as stream:
        return _read_value(_Source(stream, write), sum(map(len, chunks)), lambda: None)


def _read_value(source: _Source, size: int, check_digest: Callable[[], None]) -> Any:
    try:
        line = source.line(size)
        header = json.loads(line)
        filled = [mark for mark in header["marks"] if "bytes" in mark]
        sizes = [mark["bytes"] for mark in filled]
        if len(line) + sum(sizes) != size or min(sizes, default=0) < 0:
            raise ValueError("its size does not match its arrays")
        root = [header["value"]]
        for mark in filled:
            holder, key = _place_of(root, mark)
            holder[key] = (_read_numbers if "dtype" in mark else _read_bytes)(source, mark)
        source.check_end()
        check_digest()
        # The innermost come first, because a path leads through lists and keys that are texts.
        for mark in sorted(header["marks"], key=lambda mark: -len(mark["path"])):
            _restore(root, mark)
        return root[0]
    except (ValueError, LookupError, TypeError, AttributeError) as error:
        raise FlockstepError("E_RECORD", f"a value is damaged: {error}") from None


class _ChunkStream(io.RawIOBase):
    def __init__(self, chunks: Sequence[bytes | memoryview]) -> None:
        self._chunks = collections.deque(memoryview(chunk) for chunk in chunks if len(chunk))

    def readable(self) -> bool:
        return True

    def readinto(self, target: Any) -> int:
        if not self._chunks:
            return 0
        chunk = self._chunks.popleft()
        size = min(len(chunk), len(target))
        target[:size] = chunk[:size]
        if size < len(chunk):
            self._chunks.appendleft(chunk[size:])
        return size


class _Source:
    """Reads exact amounts, and passes each to `on_read`."""

    def __init__(
        self, stream: io.BufferedIOBase, on_read: Callable[[bytes | memoryview], None]
    ) -> None:
        self._stream, self._on_read = stream, on_read

    def line(self, size_max: int) -> bytes:
        line = self._stream.readline(size_max)
        self._count(line, line.endswith(b"\n"))
        return line

    def take(self, size: int) -> bytes:
        data = self._stream.read(size)
        self._count(data, len(data) == size)
        return data

    def fill(self, target: Any) -> None:
        with memoryview(target).cast("B") as view:
            self._count(view, self._stream.readinto(view) == len(view))

    def check_end(self) -> None:
        if self._stream.read(1):
            raise ValueError("it is too long")

    def _count(self, data: bytes | memoryview, is_whole: bool) -> None:
        if not is_whole:
            raise ValueError("it is truncated")
        self._on_read(data)


def _place_of(root: list[Any], mark: Json) -> tuple[Any, Any]:
    holder: Any = root
    key = 0
    for step in mark["path"]:
        holder, key = holder[key], step
    return holder, key


def _restore(root: list[Any], mark: Json) -> None:
    """The mark `undefined` needs nothing: its place has null, or is absent."""
    holder, key = _place_of(root, mark)
    if "number" in mark:
        holder[key] = int(mark["number"], 16) if "0x" in mark["number"] else float(mark["number"])
    elif mark["type"] == "negative-zero":
        holder[key] = -0.0
    elif mark["type"] == "float":
        holder[key] = float(holder[key])
    elif mark["type"] == "tuple":
        holder[key] = tuple(holder[key])
    elif mark["type"] == "keys":
        if len(mark["keys"]) != len(holder[key]):
            raise ValueError("a dict's keys do not match its marker")
        holder[key] = dict(zip(mark["keys"], holder[key].values()))


def _read_bytes(source: _Source, mark: Json) -> bytes | bytearray:
    if mark.get("class") != "bytearray":
        return source.take(mark["bytes"])
    data = bytearray(mark["bytes"])
    source.fill(data)
    return data


def _read_numbers(source: _Source, mark: Json) -> Any:
    dtype, shape, kind = mark["dtype"], mark["shape"], mark.get("class", "")
    size, typecode = ELEMENTS[dtype]
    if math.prod(shape) * size != mark["bytes"]:
        raise ValueError("an array does not fit its shape")
    if kind.startswith("array"):
        own = kind[len("array"):]
        return _read_array(source, own if element_type_of(own) == dtype else typecode, shape[0])
    try:
        numpy = importlib.import_module("numpy")
    except ImportError:
        return _read_without_numpy(source, mark)
    numbers = numpy.empty(shape, dtype)
    source.fill(numbers.reshape(-1).view("uint8"))
    if sys.byteorder == "big":
        numbers.byteswap(inplace=True)
    return numbers[()] if kind == "scalar" else numbers


def _read_without_numpy(source: _Source, mark: Json) -> Any:
    dtype, shape, is_scalar = mark["dtype"], mark["shape"], mark.get("class") == "scalar"
    _, typecode = ELEMENTS[dtype]
    if is_scalar and dtype == "bool":
        return source.take(1) != b"\0"
    if is_scalar and typecode:
        return _read_array(source, typecode, 1)[0]
    if len(shape) == 1 and typecode:
        return _read_array(source, typecode, shape[0])
    raise FlockstepError(
        "E_USAGE", f"received an array of {dtype} with shape {tuple(shape)}: install NumPy"
    )


def _read_array(source: _Source, typecode: str, length: int) -> array.array[Any]:
    numbers: array.array[Any] = array.array(typecode, [0]) * length
    source.fill(numbers)
    if sys.byteorder == "big":
        numbers.byteswap()
    return numbers


# --- Chooses how a value travels: as JSON, packed into the request, or packed into a file.

# By the path of its file, each large value that this member will get back from a round.
Copies = Dict[str, Any]

_INLINE_BYTES_MAX = 32 * 1024
_NO_SPACE = (errno.ENOSPC, errno.EDQUOT, errno.EFBIG)


class Transfer:
    def __init__(self, lines: Lines) -> None:
        # The agent names it in `open`.
        self.prefix = ""
        self.lines, self._numbers = lines, itertools.count(1)

    def fields(
        self, name: str, value: object, bytes_max: int = _INLINE_BYTES_MAX,
        wrapper: str | None = None, copies: Copies | None = None,
    ) -> Json:
        """The fields of a request that carry a value. It may write a file."""
        return self.fields_of_parts(name, Parts(value, wrapper), bytes_max, copies)

    def fields_of_parts(
        self, name: str, parts: Parts, bytes_max: int = _INLINE_BYTES_MAX,
        copies: Copies | None = None, with_sha256: bool = False,
    ) -> Json:
        self.lines.check_process()
        needs_object = name in ("arguments", "result")
        if parts.is_exact_json(bytes_max) and (isinstance(parts.json, dict) or not needs_object):
            return {name: parts.json}
        packed = self.carry(parts.packed(), bytes_max, copies, with_sha256)
        return {name: {} if needs_object else None, "packed": packed}

    def carry(
        self, chunks: Sequence[bytes | memoryview], bytes_max: int = _INLINE_BYTES_MAX,
        copies: Copies | None = None, with_sha256: bool = False,
    ) -> Json:
        """The field `packed` of a request. A value that may be stored needs `with_sha256`."""
        if sum(map(len, chunks)) <= bytes_max:
            return {"base64": base64.b64encode(b"".join(chunks)).decode()}
        checksums = Checksums(["crc32", "sha256"] if with_sha256 else ["crc32"])
        return self._write(chunks, copies, checksums)

    def shares(self, values: Sequence[object], own_rank: int, copies: Copies) -> list[Json]:
        shares: list[Json] = []
        bytes_max = _INLINE_BYTES_MAX // len(values)
        try:
            for rank, value in enumerate(values):
                kept = copies if rank == own_rank else None
                shares.append(self.fields("payload", value, bytes_max, copies=kept))
        except BaseException:
            _remove_files(shares)
            raise
        return shares

    def ask(self, deadline: float | None, **request: Any) -> Json:
        """Removes the request's files if it is invalid. Otherwise they belong to the agent."""
        try:
            return self.lines.ask(deadline, **request)
        except FlockstepError as error:
            if error.code == "E_USAGE":
                _remove_files([request, *request.get("shares", ())])
            raise

    def value(self, answer: Json, name: str) -> Any:
        with self._receipt(answer) as receipt:
            value = value_of(answer[name], answer.get("packed"))
            receipt["ok"] = True
            return value

    @contextlib.contextmanager
    def holding(self, answer: Json, copies: Copies) -> Iterator[tuple[list[Any], Json]]:
        """Gives the payloads of a round, and their receipt, which is sent at the block's end."""
        packed: list[Any] = answer.get("packed") or [None] * len(answer["payloads"])
        with self._receipt(answer) as receipt:
            values = []
            for inline, each in zip(answer["payloads"], packed):
                is_own = each is not None and each.get("path") in copies
                values.append(copies.pop(each["path"]) if is_own else value_of(inline, each))
            receipt["ok"] = True
            yield values, receipt

    @contextlib.contextmanager
    def _receipt(self, answer: Json) -> Iterator[Json]:
        receipt: Json = {"ok": False}
        try:
            yield receipt
        finally:
            if "receipt" in answer:
                self.lines.say(None, type="read", receipt=answer["receipt"], **receipt)

    def _write(
        self, chunks: Sequence[bytes | memoryview], copies: Copies | None, checksums: Checksums
    ) -> Json:
        path = f"{self.prefix}{next(self._numbers)}.value"
        size = sum(map(len, chunks))

        def append(chunk: bytes | memoryview) -> None:
            checksums.update(chunk)
            file.write(chunk)

        try:
            with contextlib.ExitStack() as undo:
                with FileCall("write", path, size), open(path, "xb") as file:
                    undo.callback(_remove_file, path)
                    if copies is None:
                        for chunk in chunks:
                            append(chunk)
                    else:
                        copies[path] = copy_of(chunks, append)
                undo.pop_all()
        except OSError as error:
            code = "E_NO_SPACE" if error.errno in _NO_SPACE else "E_STORE"
            raise FlockstepError(code, f"cannot write {path}: {error.strerror}") from error
        return {"path": path, "bytes": size, **checksums.fields()}


def value_of(inline: object, packed: Json | None) -> Any:
    """Raises E_RECORD for a missing or damaged file."""
    if packed is None:
        return inline
    if "base64" in packed:
        data = base64.b64decode(packed["base64"])
        return unpack(io.BytesIO(data), len(data))
    try:
        with FileCall("read", packed["path"], packed["bytes"]), open(packed["path"], "rb") as file:
            return unpack(file, packed["bytes"], packed)
    except OSError as error:
        text = f"cannot read the value {packed['path']}: {error.strerror}"
        raise FlockstepError("E_RECORD", text) from error


def _remove_files(carriers: Sequence[Json]) -> None:
    for carrier in carriers:
        if "path" in carrier.get("packed", ()):
            _remove_file(carrier["packed"]["path"])


def _remove_file(path: str) -> None:
    with contextlib.suppress(OSError), FileCall("remove", path):
        os.remove(path)


# --- Messages from one member to another.

_BASE64_BYTES_MAX = 24 * 1024


class _MessageFields(NamedTuple):
    source: int
    tag: int
    data: Any


class Message(_MessageFields):
    """The result of `receive`. It unpacks as `source, tag, data`.

    Attributes:
        source: The sender's rank, or -1 if the sender has left and has no rank.
        tag: The tag passed to `send`.
        data: The value that was sent.
        sender: The sender's id.
    """

    sender: str = ""


class Membership(NamedTuple):
    rank: int
    size: int
    view: int
    members: tuple[str, ...]


class Messages:
    """A member is given by its id, or by its rank in `view`. None is the current view.

    Messages that were sent before `recovery` are left out. None is the last recovery.
    """

    def __init__(self, transfer: Transfer, view: int | None, recovery: int | None) -> None:
        self._transfer, self._view, self._recovery = transfer, view, recovery

    def send(self, to: int | str, tag: int, data: Any, deadline: float | None = None) -> None:
        """Sends a message, and returns when it is in the receiver's inbox.

        Args:
            to: The receiver's rank or id.
            tag: An integer from 0 to `2**31 - 1` that the receiver can use to select messages.
            data: The value to send. See docs/reference/groups.md#values.
            deadline: The maximum time to wait, in seconds, or None for no limit.

        Raises:
            FlockstepError: `E_EXCHANGE` if the receiver is gone or the deadline passes, and
                `E_USAGE` for an invalid tag or rank, or a value that cannot be sent.
        """
        address = self._address("to", to, tag)
        if isinstance(data, bytes) and len(data) <= _BASE64_BYTES_MAX:
            fields = {"data": {"base64": base64.b64encode(data).decode()}}
        else:
            fields = self._transfer.fields("data", data, wrapper="json")
        self._transfer.ask(deadline, type="send", **address, **fields)

    def receive(
        self, source: int | str | None = None, tag: int | None = None, deadline: float | None = None
    ) -> Message:
        """Waits for the first matching message, and removes it from the inbox.

        Args:
            source: The sender's rank or id. None matches every sender.
            tag: The message's tag. None matches every tag.
            deadline: The maximum time to wait, in seconds, or None for no limit.

        Raises:
            FlockstepError: `E_EXCHANGE` if the sender is gone or is recovering, or the deadline
                passes, and `E_USAGE` for an invalid rank or tag. Without `source`, see
                docs/reference/groups.md#receiving-from-any-sender.
        """
        wanted = self._address("from", source, tag)
        answer = self._transfer.ask(deadline, type="receive", recovery=self._recovery, **wanted)
        return self._message_in(answer)

    def probe(self, source: int | str | None = None, tag: int | None = None) -> Any:
        """Describes the first matching message without removing it from the inbox.

        Returns a dictionary with `from`, `tag` and `bytes`, or None if there is no such message.

        Args:
            source: The sender's rank or id. None matches every sender.
            tag: The message's tag. None matches every tag.

        Raises:
            FlockstepError: `E_EXCHANGE` if the sender has died or is recovering, or if the program
                polls only members that have left. See docs/reference/groups.md#polling.
        """
        wanted = self._address("from", source, tag)
        return self._transfer.ask(None, type="probe", recovery=self._recovery, **wanted)["message"]

    def _message_in(self, answer: Json) -> Message:
        wrapped = self._transfer.value(answer, "data")
        data = base64.b64decode(wrapped["base64"]) if "base64" in wrapped else wrapped.get("json")
        message = Message(answer["from"], answer["tag"], data)
        message.sender = answer["sender"]
        return message

    def _address(self, rank_field: str, peer: int | str | None, tag: int | None) -> Json:
        for name, number in (("rank", None if isinstance(peer, str) else peer), ("tag", tag)):
            if number is not None and not (hasattr(number, "__index__") and number >= 0):
                text = (
                    f"there is no {name} {repr(number)[:80]}; a {name} must be a non-negative "
                    "integer"
                )
                raise FlockstepError("E_USAGE", text)
        field = "member" if isinstance(peer, str) else rank_field
        return {field: peer, "tag": tag, "view": self._view}


class Communicator(Messages):
    """Sends and receives with fixed ranks, which stay valid when members leave or join.

    Create one with `Master.communicator`. See docs/reference/groups.md#messages.

    Attributes:
        rank: This member's rank.
        size: The number of members.
        members: The ids of the members, by rank.
    """

    def __init__(self, transfer: Transfer, place: Membership, recovery: int) -> None:
        super().__init__(transfer, place.view, recovery)
        self.rank: int = place.rank
        self.size: int = place.size
        self.members: tuple[str, ...] = place.members


class RelayCommunicator(Communicator):
    """The communicator of a member that takes every message, in a thread of its own."""

    def receive_several(self, count: int) -> Iterator[Message]:
        """Gives up to `count` messages as they arrive, for one request to the agent."""
        answers = self._transfer.lines.ask_for_several(
            type="receive", count=count, view=self._view, recovery=self._recovery
        )
        return map(self._message_in, answers)


# --- Reads from a function's byte code what it does, and how it uses its dictionaries.

def codes_in(code: types.CodeType) -> Iterator[types.CodeType]:
    """Yields the code and all code nested in it."""
    yield code
    for constant in code.co_consts:
        if isinstance(constant, types.CodeType):
            yield from codes_in(constant)


def instructions_of(code: types.CodeType) -> list[dis.Instruction]:
    return [each for each in dis.get_instructions(code) if each.opname != "EXTENDED_ARG"]


def without_docstring(code: types.CodeType) -> tuple[object, ...]:
    """A docstring shifts the indexes of the constants, so each index is replaced by its value."""
    steps = instructions_of(code)
    described = []
    for step, following in zip(steps, [*steps[1:], steps[-1]]):
        operand = code.co_consts[step.arg or 0] if step.opcode in dis.hasconst else step.arg
        # The body of a class assigns its docstring, and since Python 3.13 its line number.
        if following.opname == "STORE_NAME" and following.argval in ("__doc__", "__firstlineno__"):
            continue
        described.append((step.opname, operand))
    return tuple(described), code.co_names, code.co_freevars


def _is_text(step: dis.Instruction) -> bool:
    return step.opname == "LOAD_CONST" and isinstance(step.argval, str)


def _is_subscript(step: dis.Instruction) -> bool:
    return step.opname == "BINARY_SUBSCR" or (step.opname, step.argrepr) == ("BINARY_OP", "[]")


def loads_in(code: types.CodeType) -> Iterator[tuple[str, str | None]]:
    """Yields each variable, attribute or key that is read, with the constant key that follows.

    `a["b"]` and `a.get("b")` yield `("a", "b")`, and any other use of `a` yields `("a", None)`.
    """
    steps = instructions_of(code)
    steps += steps[-1:] * 3
    for at, step in enumerate(steps):
        if "LOAD_" not in step.opname or step.opname == "LOAD_CLOSURE":
            continue
        if isinstance(step.argval, types.CodeType):
            yield from loads_in(step.argval)
        end = at + 1 if _is_text(step) and _is_subscript(steps[at + 1]) else at
        first, second = steps[end + 1:end + 3]
        key = None
        if _is_text(first) and _is_subscript(second):
            key = first.argval
        elif first.argval == "get" and _is_text(second):
            key = second.argval
        if isinstance(step.argval, str):
            yield step.argval, key
        elif isinstance(step.argval, tuple):
            yield from ((name, None) for name in step.argval if isinstance(name, str))


# --- Says when rank 0 may reduce the values of a large allreduce for all members.

_CONSTANT_TYPES = (type(None), bool, int, float, str, bytes)
_EXACT_TYPES = (*_CONSTANT_TYPES, bytearray, array.array)
_STANDARD_MODULES = ("_operator", "array", "heapq", "itertools", "math", "numpy", "operator")
_STANDARD_BUILTINS = frozenset(
    "abs all any bool bytearray bytes dict divmod enumerate filter float int isinstance len list "
    "map max min pow range reversed round set sorted str sum tuple zip".split()
)
# NumPy's ways to random numbers and to files.
_REFUSED_NAMES = frozenset(
    "dump fromfile fromregex genfromtxt load loadtxt memmap open_memmap rand randn random save "
    "savetxt savez savez_compressed tofile".split()
)
_REFUSED_INSTRUCTIONS = ("STORE_GLOBAL", "DELETE_GLOBAL", "IMPORT_NAME", "LOAD_NAME")


class _UsesProgram(Exception):
    """The reducer may read or change something that differs between members."""


def reducer_digest(reducer: object) -> str | None:
    """Equal for reducers that give equal results. None if that cannot be told from the code."""
    # Without NumPy, a member gets arrays as another class. Its settings decide what raises.
    numpy = sys.modules.get("numpy")
    try:
        text = f"python {numpy and numpy.geterr()} {_describe(reducer)}"
    except (_UsesProgram, RecursionError, ValueError):
        return None
    return hashlib.sha256(text.encode(errors="backslashreplace")).hexdigest()


def arrives_unchanged(value: Any) -> bool:
    """Whether a value that can be packed keeps its classes, and the order of its arrays."""
    kind = type(value)
    if kind in (list, tuple):
        return all(map(arrives_unchanged, value))
    if kind is dict:
        has_plain_keys = all(type(key) in _EXACT_TYPES for key in value)
        return has_plain_keys and all(map(arrives_unchanged, value.values()))
    numpy = sys.modules.get("numpy")
    if numpy is not None and kind is numpy.ndarray:
        return bool(value.dtype.isnative and value.flags.c_contiguous)
    if numpy is not None and isinstance(value, numpy.generic):
        return not isinstance(value, (float, str, bytes))
    return kind in _EXACT_TYPES


def _describe(value: Any) -> str:
    if type(value) in _CONSTANT_TYPES:
        return repr(value)
    if isinstance(value, types.FunctionType):
        return _describe_function(value)
    if isinstance(value, types.ModuleType) and value.__name__ in _STANDARD_MODULES:
        return value.__name__
    name = getattr(value, "__name__", "")
    if name in _STANDARD_BUILTINS and getattr(builtins, name) is value:
        return name
    for module in _STANDARD_MODULES:
        members = vars(sys.modules[module]) if module in sys.modules else {}
        if callable(value) and members.get(name) is value and name not in _REFUSED_NAMES:
            return f"{module}.{name}"
    raise _UsesProgram


def _describe_function(function: types.FunctionType) -> str:
    """Its code, and all that the code takes from outside."""
    codes = list(codes_in(function.__code__))
    if any(_REFUSED_NAMES.intersection(code.co_names) for code in codes):
        raise _UsesProgram
    outside = [cell.cell_contents for cell in function.__closure__ or ()]
    outside += [*(function.__defaults__ or ()), *(function.__kwdefaults__ or {}).values()]
    for instruction in (each for code in codes for each in dis.get_instructions(code)):
        kind, name = instruction.opname, instruction.argval
        sets_cell = kind in ("STORE_DEREF", "DELETE_DEREF") and name in codes[0].co_freevars
        if kind in _REFUSED_INSTRUCTIONS or sets_cell:
            raise _UsesProgram
        if kind == "LOAD_GLOBAL":
            outside.append(function.__globals__.get(name, getattr(builtins, name, _UsesProgram)))
    parts = [
        (code.co_code, code.co_names, [each for each in code.co_consts if each not in codes])
        for code in codes
    ]
    return repr((parts, [_describe(each) for each in outside]))


# --- Runs the rounds of collectives, so that a round that fails here fails for every member.

_KIND = re.compile("[a-z][a-z0-9.-]{0,31}")
_RANK_MAX = 1023
# From this size of the group on, the agent lets rank 0 reduce large values for all members.
_SHARED_REDUCTION_SIZE_MIN = 3
_DEADLINE_SECONDS_MAX = (2**31 - 1) / 1000


class GoneMember(NamedTuple):
    id: str
    # In the former group.
    rank: int
    host: str


class Group(NamedTuple):
    """The members after `Master.recover`, as a named tuple.

    Attributes:
        rank: This member's new rank.
        size: The new number of members.
        members: The ids of the members, by rank.
        gone: The members that left or were lost since the last completed operation. Each has its
            `id`, its former `rank` and its `host`.
        joined: The ids of the new members. A new member runs its program from the beginning, so
            send it your state.
    """

    rank: int
    size: int
    members: tuple[str, ...]
    gone: tuple[GoneMember, ...]
    joined: tuple[str, ...]


class Collectives:
    def __init__(self, transfer: Transfer) -> None:
        self._lines, self._transfer = transfer.lines, transfer
        # After an interrupt the agent may have counted a round whose result the program lacks.
        self._was_interrupted = False
        # Identifies the last recovery.
        self.recovery = 0

    def run(
        self, kind: str, view: int, root: int | None, deadline: float | None,
        contribute: Callable[[Copies], Json],
    ) -> list[Any]:
        """Returns the payloads by rank. `contribute` gives the fields with this member's value."""
        copies: Copies = {}
        with self._noting_interrupt():
            answer = self._exchange(kind, view, root, deadline, lambda: contribute(copies))
            with self._transfer.holding(answer, copies) as (values, _):
                return values

    def allreduce(
        self, value: object, reducer: Callable[[Any, Any], Any], place: Membership, view: int,
        deadline: float | None,
    ) -> Any:
        copies: Copies = {}

        def contribute() -> Json:
            digest = reducer_digest(reducer)
            reduces = digest is None or place.rank == 0 or place.size < _SHARED_REDUCTION_SIZE_MIN
            fields = self._transfer.fields("payload", value, copies=copies if reduces else None)
            return {"reducer": digest, **fields}

        with contextlib.ExitStack() as stack:
            with self._noting_interrupt():
                answer = self._exchange("allreduce", view, None, deadline, contribute)
                values, receipt = stack.enter_context(self._transfer.holding(answer, copies))
            if answer.get("reduction") == "wanted":
                # An exception of the reducer is the program's, and leaves the group intact.
                result = functools.reduce(reducer, values)
                receipt["result"] = self._shared(result)
                return result
        return functools.reduce(reducer, values)

    def recover(self, deadline: float | None) -> Group:
        answer = self._lines.ask(deadline, type="recover")
        group = answer["group"]
        self.note_recovery(answer["recovery"])
        gone = tuple(GoneMember(each["id"], each["rank"], each["host"]) for each in group["gone"])
        members, joined = tuple(group["members"]), tuple(group["joined"])
        return Group(group["rank"], group["size"], members, gone, joined)

    def note_recovery(self, recovery: int) -> None:
        self.recovery, self._was_interrupted = recovery, False

    @contextlib.contextmanager
    def _noting_interrupt(self) -> Iterator[None]:
        try:
            yield
        except FlockstepError:
            raise
        except BaseException:
            self._was_interrupted = True
            raise

    def _shared(self, result: object) -> Json | None:
        """None if the others would get another value than they compute, or it cannot be written."""
        with contextlib.suppress(FlockstepError, RecursionError):
            if arrives_unchanged(result):
                return self._transfer.fields("payload", result)
        return None

    def _exchange(
        self, kind: str, view: int, root: int | None, deadline: float | None,
        contribute: Callable[[], Json],
    ) -> Json:
        """The request gets only valid fields, because an invalid line would count as no round."""
        request: Json = {"type": "exchange", "kind": "exchange", "view": view, "payload": None}
        limit = None
        try:
            limit = _valid_deadline(deadline)
            request["kind"] = _valid_kind(kind)
            request["root"] = None if root is None else _valid_root(root)
            if self._was_interrupted:
                text = "an earlier collective was interrupted: all members must call recover()"
                raise FlockstepError("E_EXCHANGE", text, "broken")
            request.update(contribute())
        except Exception as error:
            text = error.text if isinstance(error, FlockstepError) else repr(error)
            request["refused"] = without_middle(text, REASON_CHARACTERS_MAX)
            with contextlib.suppress(FlockstepError):
                self._lines.ask(limit, **request)
            if isinstance(error, FlockstepError):
                raise
            raise FlockstepError("E_USAGE", text) from error
        return self._transfer.ask(limit, **request)


def _valid_deadline(deadline: float | None) -> float | None:
    if deadline is not None and not 0 <= deadline <= _DEADLINE_SECONDS_MAX:
        raise FlockstepError("E_USAGE", f"the deadline {deadline} must be between 0 s and 24 days")
    return deadline


def _valid_kind(kind: str) -> str:
    if not _KIND.fullmatch(kind):
        raise FlockstepError("E_USAGE", f"the kind {kind!r} must be a short lowercase word")
    return kind


def _valid_root(root: int) -> int:
    if not 0 <= operator.index(root) <= _RANK_MAX:
        raise FlockstepError("E_USAGE", f"the root {root} is not a valid rank")
    return int(root)


# --- The items that a master claims.

_CONTENT_BYTES_MAX = 1024 * 1024
# Two such texts fit a line, even if each character is escaped.
_DETAILS_CHARACTERS_MAX = 64 * 1024
# As long as the agent waits for the end of an abandoned item.
_ABANDONED_SECONDS = 5


class Item:
    """An input from `Master.claim` or `Master.items`. Call `complete`, `fail` or `release` on it.

    Attributes:
        id: The item's id in the job.
        token: A number that distinguishes this claim from other claims of the same item.
        name: The input's name, if it has one.
        path: A file with the input's content.
        out: A directory whose files are stored with the result.
    """

    def __init__(self, master: Any, message: Json) -> None:
        self.id: str = message["item"]
        self.token: int = message["token"]
        self.name: str | None = message["name"]
        self.path: str = message["path"]
        self.out: str = message["out"]
        self._master = master
        self._lines: Lines = master._lines
        self._key = ("item", self.id, self.token)
        self._thread = threading.current_thread()

    def read(self) -> bytes:
        """Returns the content of the file `path`."""
        with open(self.path, "rb") as file:
            return file.read()

    def complete(self, stdout: bytes | str = b"", exit_status: int = 0) -> str:
        """Stores the result with the files in `out`, and returns the outcome once it is on disk.

        The outcome is `"published"`, `"duplicate"` if another result came first, or `"stale"` if
        the claim was revoked. A failed attempt has the outcomes of `fail`.

        Args:
            stdout: The item's output, up to 1 MiB. Write larger output to a file in `out`.
            exit_status: A nonzero status fails the attempt, unless `accept_exit` lists it.

        Raises:
            FlockstepError: `E_LEASE` if the program no longer holds the item, for example after
                `timeout`, and `E_USAGE` if `stdout` is too large.
        """
        return self._end(type="complete", exitStatus=exit_status, stdoutBase64=base64_of(stdout))

    def fail(self, reason: object) -> str:
        """Fails this attempt. Returns `"retried"` if the item gets another one, or `"failed"`.

        Args:
            reason: A string or an exception. A traceback or a long string is stored as the item's
                standard error, which `flockstep logs --failed` shows.

        Raises:
            FlockstepError: `E_LEASE` if the program no longer holds the item.
        """
        return self._end(**failure_of(str(reason), reason))

    def release(self) -> str:
        """Requeues the item without using up an attempt, and returns `"released"`.

        Raises:
            FlockstepError: `E_LEASE` if the program no longer holds the item.
        """
        return self._end(type="release")

    def _end(self, **request: Any) -> str:
        settled = self._lines.wait(self._key, item=self.id, token=self.token, **request)
        return str(settled["outcome"])

    def _is_held(self) -> bool:
        lines = self._lines
        return self._key in self._master._held and lines.gone is None and os.getpid() == lines.pid

    def _abandon(self) -> None:
        """The garbage collector may call this within a write, so another thread sends the line."""
        lines = self._lines
        if self._is_held():
            in_background(lambda: lines.say(None, type="abandon", item=self.id, token=self.token))

    def _warn_if_kept(self) -> None:
        time.sleep(_ABANDONED_SECONDS)
        if self._is_held():
            text = (
                "this program still holds an item from an abandoned iterator such as "
                "enumerate(master.items()). The job waits for that item until the program calls "
                "complete(), fail() or release()."
            )
            warnings.warn(text, RuntimeWarning)


class Items(Iterator[Item]):
    """Threads may share it. A `for` loop over it that is left early abandons its item.

    If another iterator wraps it, `list(islice(items, 8))` looks the same from here as a `break`
    out of `enumerate(items)`. The first must keep its items, so both only get a warning.
    """

    def __init__(self, claim: Callable[[], Item | None]) -> None:
        self._claim = claim
        self._is_wrapped = False
        self._last: Item | None = None

    def __next__(self) -> Item:
        item = self._last = self._claim()
        if item is None:
            raise StopIteration
        return item

    def __del__(self) -> None:
        if self._is_wrapped and self._last is not None and self._last._is_held():
            in_background(self._last._warn_if_kept)

    def __iter__(self) -> Iterator[Item]:
        caller = sys._getframe().f_back
        is_loop = caller and caller.f_code.co_code[caller.f_lasti] == dis.opmap["GET_ITER"]
        self._is_wrapped = not is_loop
        return self._loop() if is_loop else self

    def _loop(self) -> Iterator[Item]:
        while item := self._claim():
            try:
                yield item
            except GeneratorExit:
                item._abandon()
                raise


def failure_of(reason: str, error: object) -> Json:
    request = {"type": "complete", "failed": without_middle(reason, _DETAILS_CHARACTERS_MAX)}
    if isinstance(error, BaseException):
        lines = traceback.format_exception(type(error), error, error.__traceback__)
        request["stderr"] = without_middle("".join(lines), _DETAILS_CHARACTERS_MAX)
    return request


def base64_of(content: bytes | str) -> str:
    data = content.encode() if isinstance(content, str) else content
    if len(data) > _CONTENT_BYTES_MAX:
        raise FlockstepError("E_USAGE", f"{len(data)} bytes exceed the limit of 1 MiB: use a file")
    return base64.b64encode(data).decode()


# --- The lines on standard error by which an executor says that a result may be wrong.

CAUSES_SHOWN = 3
# An executor may stay open for hours, so the count is also printed once it has stopped growing.
QUIET_SECONDS = 3


def printable(text: str) -> str:
    """Shows control characters as Python writes them, so that a terminal does not obey them."""
    return "".join(each if each.isprintable() else repr(each)[1:-1] for each in text)


def print_notice(text: str) -> None:
    with contextlib.suppress(OSError, ValueError):
        print(f"flockstep: {printable(text)}", file=sys.stderr, flush=True)


class Notices:
    def __init__(self) -> None:
        self._lock = threading.RLock()
        self._said: set[str] = set()
        self._outdated = 0
        self._causes: dict[str, None] = {}
        self._timer: threading.Timer | None = None

    def say(self, text: str, once_for: str = "") -> None:
        if (key := once_for or text) not in self._said:
            self._said.add(key)
            print_notice(text)

    def count_outdated(self, causes: list[str]) -> None:
        with self._lock:
            self._outdated += 1
            self._causes.update(dict.fromkeys(causes))
            if self._timer is None:
                self._flush_when_quiet()

    def _flush_when_quiet(self, counted: int = 0) -> None:
        with self._lock:
            if self._outdated in (0, counted):
                return self.flush()
            self._timer = threading.Timer(QUIET_SECONDS, self._flush_when_quiet, [self._outdated])
            self._timer.daemon = True
            # Python starts no thread while it exits. The executor's end prints the line then.
            with contextlib.suppress(RuntimeError):
                self._timer.start()

    def flush(self) -> None:
        with self._lock:
            if self._timer is not None:
                self._timer.cancel()
                print_notice(outdated_text(self._outdated, list(self._causes)))
            self._outdated, self._causes, self._timer = 0, {}, None


def outdated_text(count: int, causes: list[str]) -> str:
    if len(causes) > CAUSES_SHOWN:
        causes = [*causes[:CAUSES_SHOWN], f"{len(causes) - CAUSES_SHOWN} more"]
    *others, last = causes
    changed = f"{', '.join(others)} and {last} have" if others else f"{last} has"
    results, calls = ("result is", "that call") if count == 1 else ("results are", "those calls")
    return (
        f"{count} {results} outdated, because {changed} changed; "
        f'rerun="changed" runs {calls} again'
    )


# --- Tells the user's code from that of Python, of installed packages and of this package.

# In the single file, which lies among the user's own, this is the path of that file.
PACKAGE_FOLDER = __file__.removesuffix("_user_code.py")
STANDARD_FOLDER = os.path.dirname(os.__file__) + os.sep
# Code that mentions one of these may use any module.
IMPORTING = frozenset({"import_module", "__import__"})


def is_installed(path: str) -> bool:
    return "/site-packages/" in path or "/dist-packages/" in path


def is_library(path: str) -> bool:
    return is_installed(path) or path.startswith((STANDARD_FOLDER, PACKAGE_FOLDER, "<frozen "))


def variables_of(module: object) -> dict[str, object]:
    """Unlike `vars`, this does not make a lazily loaded module load itself."""
    if not issubclass(type(module), types.ModuleType):
        return {}
    variables: dict[str, object] = object.__getattribute__(module, "__dict__")
    return variables


def file_of(module: str) -> str | None:
    path = variables_of(sys.modules.get(module)).get("__file__")
    return path if isinstance(path, str) else None


def is_own_module(module: str) -> bool:
    path = file_of(module)
    return module == "__main__" or (path is not None and not is_library(path))


def calling_frames() -> list[types.FrameType]:
    """The frames between the code of this package that asks, and that which has called them."""
    frames = []
    frame: types.FrameType | None = sys._getframe()
    while frame is not None:
        if not frame.f_code.co_filename.startswith(PACKAGE_FOLDER):
            frames.append(frame)
        elif frames:
            break
        frame = frame.f_back
    return frames


def imports_library(frames: list[types.FrameType]) -> bool:
    """Whether the innermost module that is being imported is not the user's."""
    modules = (frame.f_code for frame in frames if frame.f_code.co_name == "<module>")
    return next((is_library(code.co_filename) for code in modules), False)


def absolute(module: str, package: str | None) -> str:
    try:
        return importlib.util.resolve_name(module, package)
    except ImportError:
        return ""


# --- Finds the names under which pickles and fingerprints refer to values.

CachedFunction: Any = type(functools.lru_cache(len))
DEFINITIONS = (type, types.FunctionType, CachedFunction)
METHODS = (types.MethodType, types.BuiltinMethodType)
# Their functions are methods of one generator. A copy of it would repeat in every worker.
RANDOM_MODULES = ("random", "numpy.random")
# Those generators, which objects such as the distributions of scipy hold too.
GLOBAL_GENERATORS = {"Random": ("random", "_inst"), "RandomState": ("numpy.random.mtrand", "_rand")}


def look_up(module: str, name: str) -> Any:
    __import__(module)
    return functools.reduce(getattr, name.split("."), sys.modules[module])


def module_of(definition: Any) -> str | None:
    """The module in which a function or class is found under its own name, if there is one."""
    module: str = definition.__module__
    try:
        is_found = module in sys.modules and look_up(module, definition.__qualname__) is definition
    except AttributeError:
        return None
    return module if is_found else None


def random_module_of(method: Any) -> str | None:
    for module in RANDOM_MODULES:
        if getattr(sys.modules.get(module), getattr(method, "__name__", ""), None) is method:
            return module
    return None


def global_generator_of(value: object) -> tuple[str, str] | None:
    place = GLOBAL_GENERATORS.get(type(value).__name__)
    return place if place and getattr(sys.modules.get(place[0]), place[1], None) is value else None


def is_own_generator(value: object) -> bool:
    kind = type(value)
    is_numpy = kind.__name__ in ("Generator", "RandomState") and kind.__module__.startswith("numpy")
    return (is_numpy or kind is random.Random) and global_generator_of(value) is None


def has_identity(value: object) -> bool:
    """False if a copy is as good as the value, or if pickle names the value anyway."""
    kind = type(value)
    if value is None or issubclass(kind, (*DEFINITIONS, types.ModuleType, logging.Logger)):
        return False
    return kind.__hash__ in (None, object.__hash__) and not hasattr(kind, "__get__")


def exporter_of(name: str, value: object) -> str | None:
    """The first module from which the script can have imported the value under this name."""
    for key, module in list(sys.modules.items()):
        variables = variables_of(module)
        if variables.get(name) is value and variables.get("__spec__") is not None:
            if key not in ("__main__", "__mp_main__", "builtins"):
                return key
    return None


def replaces_same_name(value: Any) -> bool:
    """Whether a function of the script has the name of a module's, as after `functools.wraps`."""
    is_of_script = isinstance(value, types.FunctionType) and value.__globals__ is main_variables()
    return is_of_script and module_of(value) not in (None, "__main__")


def main_variables() -> dict[str, Any]:
    return vars(sys.modules["__main__"])


def with_cache(function: Any, parameters: dict[str, Any]) -> Any:
    return functools.lru_cache(**parameters)(function)


# --- Digests that recognise a call in a later run.

ENVIRONMENT_NAMES = frozenset({"environ", "getenv"})
ATOMS = frozenset({type(None), bool, float, complex})
# Python fills these in by itself, some only on first use, or with addresses and line numbers.
INCIDENTAL = frozenset(
    {
        "__annotate_func__", "__annotations__", "__annotations_cache__", "__dict__", "__doc__",
        "__firstlineno__", "__slotnames__", "__static_attributes__", "__weakref__", "_abc_impl",
        "_value2member_map_",
    }
)
CODE_FIELDS = (
    "co_code", "co_consts", "co_names", "co_varnames", "co_freevars", "co_cellvars", "co_flags",
    "co_argcount", "co_posonlyargcount", "co_kwonlyargcount", "co_exceptiontable",
)


def combine(kind: str, parts: Iterable[bytes]) -> bytes:
    """Each part ends itself, so no two lists of parts give the same bytes."""
    return b"#" + hashlib.sha256(kind.encode() + b"\0" + b"".join(parts)).digest()


@functools.lru_cache(maxsize=4096)
def names_in(code: types.CodeType) -> tuple[frozenset[str], frozenset[str]]:
    """The globals that the code or its nested functions use, and the modules that they import."""
    variables: set[str] = set()
    modules: set[str] = set()
    steps = [step for each in codes_in(code) for step in instructions_of(each)]
    for at, step in enumerate(steps):
        if step.opname in ("LOAD_GLOBAL", "LOAD_NAME", "STORE_GLOBAL"):
            variables.add(step.argval)
        elif step.opname == "IMPORT_NAME":
            level, members = steps[at - 2].argval, steps[at - 1].argval
            prefix = "." * level + (f"{step.argval}." if step.argval else "")
            modules.update(prefix + member for member in members or ["*"])
    return frozenset(variables), frozenset(modules)


@functools.lru_cache(maxsize=4096)
def mentioned_in(code: types.CodeType) -> frozenset[str]:
    """The globals, attributes and texts by which the code can reach a variable of a module."""
    names = set(code.co_names)
    for constant in code.co_consts:
        if isinstance(constant, types.CodeType):
            names |= mentioned_in(constant)
        elif isinstance(constant, str) and constant.isidentifier():
            names.add(constant)
    return frozenset(names)


def is_copied(module: str | None) -> bool:
    """Whether cloudpickle sends the module's definitions, instead of their names."""
    cloudpickle = sys.modules.get("cloudpickle")
    copied = ["__main__", *(cloudpickle.list_registry_pickle_by_value() if cloudpickle else ())]
    return module is None or any(f"{module}.".startswith(f"{name}.") for name in copied)


def copied_variables(module: types.ModuleType) -> list[tuple[str, object]]:
    """cloudpickle also copies a module that was loaded from a path without an import."""
    name = module.__name__
    if name == "__main__" or (name in sys.modules and not is_copied(name)):
        return []
    return sorted(item for item in vars(module).items() if not item[0].startswith("__"))


def stable_parts(value: Any) -> tuple[object, ...] | None:
    """Replaces the pickled state of a library's object that has a random id or an address in it."""
    module = str(type(value).__module__)
    if module.startswith("numba.core.types."):
        return module, str(value)
    if module.startswith("numba.") and hasattr(value, "_reduce_states"):
        return module, {**value._reduce_states(), "uuid": None}
    if module.startswith("torch") and type(value).__name__ in ("Tensor", "Parameter"):
        with contextlib.suppress(TypeError, RuntimeError):  # numpy lacks some kinds of tensor.
            return module, str(value.device), value.requires_grad, value.detach().cpu().numpy()
    return global_generator_of(value)


class Global(NamedTuple):
    name: str
    value: object


class Fingerprint:
    """Digests values, and collects the definitions and modules that they depend on."""

    def __init__(self, by_code: frozenset[int] = frozenset()) -> None:
        """The definitions with the ids `by_code` enter digests as lambdas do."""
        self._by_code = by_code
        self._duplicate_names: frozenset[int] = frozenset()
        self._accessors: set[int] = set()
        self.definitions: dict[int, Any] = {}
        self.modules: set[str] = set()
        self.names: set[str] = set()
        # The globals that are random generators of the script.
        self.generators: set[str] = set()
        # These two let a notice name what has changed.
        self.code_digests: dict[str, bytes] = {}
        self.variable_digests: dict[str, bytes] = {}
        # Holds each value too, because the id of a freed object is used again.
        self._known: dict[int, tuple[bytes, object]] = {}

    def of(self, value: Any) -> bytes:
        kind = type(value)
        if kind is int:
            return b"i%x;" % value
        if kind in ATOMS:
            return b"a%r;" % value
        if kind is str:
            text = value.encode("utf-8", "surrogatepass")
            return b"s%d:%b" % (len(text), text)
        if kind is bytes or kind is bytearray:
            return combine(kind.__name__, [hashlib.sha256(value).digest()])
        if kind is tuple:
            return combine("tuple", map(self.of, value))
        if kind is Global:
            return self._of_global(*value)
        if id(value) not in self._known:
            # A cycle that leads back to the value finds this number.
            self._known[id(value)] = (b"^%d;" % len(self._known), value)
            self._known[id(value)] = (self._of_object(value), value)
        return self._known[id(value)][0]

    def version(self) -> bytes:
        """Digests the definitions that were met, and those that they use."""
        digests: dict[int, bytes] = {}
        while len(digests) < len(self.definitions):
            for key, definition in list(self.definitions.items()):
                if key not in digests:
                    digests[key] = self.of((definition.__qualname__, self._body(definition)))
                    if isinstance(definition, types.FunctionType):
                        label = f"the function {definition.__qualname__}"
                        self.code_digests[label] = self.of(definition.__code__)
        self._duplicate_names = self._find_duplicate_names(digests)
        return combine("version", sorted(set(digests.values())))

    def include(self, other: Fingerprint) -> None:
        self.definitions.update(other.definitions)
        self.modules |= other.modules
        self.names |= other.names
        self.generators |= other.generators

    def with_duplicate_names(self, version: bytes, value: object) -> bytes:
        """Adds the places of same-named functions in `value` to its version. Follows `version`."""
        if not self._duplicate_names:
            return version
        exact = Fingerprint(self._duplicate_names)
        return combine("version", [version, exact.of(value), exact.version()])

    def _find_duplicate_names(self, bodies: dict[int, bytes]) -> frozenset[int]:
        """The ids of the definitions that have the digest of another, but not its body."""
        groups = collections.defaultdict(list)
        for key in bodies:
            definition = self.definitions[key]
            # Same-named functions of properties, dataclasses and singledispatch have fixed places.
            is_fixed = "__create_fn__" in definition.__qualname__ or definition.__name__ == "_"
            if not is_fixed and key not in self._accessors:
                groups[self.of(definition)].append(key)
        mixed = [keys for keys in groups.values() if len({bodies[key] for key in keys}) > 1]
        return frozenset(key for keys in mixed for key in keys)

    def _of_global(self, name: str, value: object) -> bytes:
        """An imported generator, `environ` and an object without a pickle count by their module."""
        is_of_process = is_own_generator(value) or value is os.environ
        exporter = exporter_of(name, value) if is_of_process else None
        if exporter is None:
            try:
                digest = self.variable_digests[f"the variable {name}"] = self.of((name, value))
            except Exception:
                if (exporter := exporter_of(name, value)) is None:
                    raise
            else:
                if is_own_generator(value):
                    self.generators.add(name)
                return digest
        self.modules.add(exporter)
        return self.of(("imported", exporter, name))

    def _of_object(self, value: Any) -> bytes:
        kind = type(value)
        if kind is list:
            return combine("list", map(self.of, value))
        if kind is dict:
            return combine("dict", map(self.of, value.items()))
        if isinstance(value, (set, frozenset)):
            head = self.of((kind, getattr(value, "__dict__", None)))
            return combine("set", [head, *sorted(map(self.of, value))])
        return combine("object", map(self.of, self._parts(value)))

    def _parts(self, value: Any) -> tuple[object, ...]:
        if isinstance(value, DEFINITIONS):
            return self._name(value)
        if isinstance(value, types.ModuleType):
            self.modules.add(value.__name__)
            return "module", value.__name__, copied_variables(value)
        if isinstance(value, types.CodeType):
            return ("code", *(getattr(value, field, None) for field in CODE_FIELDS))
        if isinstance(value, METHODS) and random_module_of(value) is not None:
            return "random", random_module_of(value), value.__name__
        if isinstance(value, functools.cached_property):
            return "cached property", value.func
        if type(value) is typing.TypeVar:
            return "type variable", repr(value)
        if isinstance(value, property):
            self._accessors.update(map(id, (value.fget, value.fset, value.fdel)))
        if parts := stable_parts(value):
            return "stable", parts
        reducer = self._reducers().get(type(value))
        reduced = reducer(value) if reducer else value.__reduce_ex__(4)
        if isinstance(reduced, str):
            module = getattr(value, "__module__", None) or ""
            self.modules.add(module)
            self.names.add(reduced)
            return "global", module, reduced, getattr(value, "__wrapped__", None)
        return (*reduced[:3], *(list(items or ()) for items in reduced[3:5]))

    def _reducers(self) -> Any:
        """`iterate` uses this module without cloudpickle, so the import waits until here."""
        return importlib.import_module("cloudpickle").CloudPickler.dispatch_table

    def _name(self, value: Any) -> tuple[object, ...]:
        module = module_of(value)
        name = ("definition", value.__module__, value.__qualname__)
        if not is_copied(module) or (isinstance(value, type) and value.__module__ == "builtins"):
            self.modules.add(value.__module__)
            self.names.add(value.__qualname__.partition(".")[0])
            return name
        if value.__name__ == "<lambda>" or id(value) in self._by_code:
            return (*name, self._body(value))
        self.definitions[id(value)] = value
        if module is not None:
            return name
        if isinstance(value, enum.EnumMeta):
            members: dict[str, enum.Enum] = dict(value.__members__)
            return (*name, [(key, member.value) for key, member in members.items()])
        if isinstance(value, type):
            return (*name, self._body(value))
        return (*name, value.__wrapped__ if type(value) is CachedFunction else captured(value))

    def _body(self, value: Any) -> object:
        if type(value) is CachedFunction:
            return value.__wrapped__
        attributes = sorted(item for item in vars(value).items() if item[0] not in INCIDENTAL)
        if isinstance(value, type):
            return type(value), value.__bases__, attributes
        variables, modules = names_in(value.__code__)
        scope = value.__globals__
        self.modules.update(absolute(name, scope.get("__package__")) for name in modules)
        self.names |= mentioned_in(value.__code__)
        used = [Global(name, scope[name]) for name in sorted(variables) if name in scope]
        for _, each in used:
            if isinstance(each, types.ModuleType):
                self._add_submodules(each.__name__, value.__code__)
        return value.__code__, used, captured(value), attributes

    def _add_submodules(self, package: str, code: types.CodeType) -> None:
        """After `import a.b`, a function that calls `a.b.f` has only `a` among its globals."""
        for each in codes_in(code):
            for name in each.co_names:
                if f"{package}.{name}" in sys.modules:
                    self.modules.add(f"{package}.{name}")
                    self._add_submodules(f"{package}.{name}", each)


def captured(function: types.FunctionType) -> object:
    return function.__closure__, function.__defaults__, function.__kwdefaults__


def sharing_in(value: object) -> str:
    """Tells `[[0]] * 2` from `[[0], [0]]`, whose fingerprints are equal. Empty without sharing."""
    mutable = {list, dict, set, bytearray, getattr(sys.modules.get("numpy"), "ndarray", list)}
    kinds = mutable | {tuple}
    containers: list[Any] = [value]
    places: dict[int, int] = {}
    repeats = []
    for place, each in enumerate(containers):
        kind = type(each)
        if kind in mutable and places.setdefault(id(each), place) != place:
            repeats.append((place, places[id(each)]))
        elif kind in (list, tuple, dict):
            parts = each.values() if kind is dict else each
            containers.extend(part for part in parts if type(part) in kinds)
    return hashlib.sha256(repr(repeats).encode()).hexdigest()[:16] if repeats else ""


# --- Splits small dictionaries and plain objects into parts, and digests one part.

KEYS_MAX = 200
PARTS_MAX = 500
# Code that mentions one of these can reach a variable without naming it.
INDIRECT = frozenset({"getattr", "vars", "globals", "eval", "exec", "__dict__", "__subclasses__"})


class PartFingerprint(Fingerprint):
    """Digests a module's functions without its globals, which have paths of their own."""

    def __init__(self, value: object) -> None:
        super().__init__()
        self.value = value
        self.weight = 0
        self.is_reused = False
        self.digest: bytes | None = None
        # Pickling runs the user's code, which may raise anything.
        with contextlib.suppress(Exception):
            self.digest = combine("part", [self.of(value), self.version()])
        self._known.clear()

    def of(self, value: Any) -> bytes:
        self.weight += 1 + (len(value) // 1000 if type(value) in (bytes, bytearray, str) else 0)
        return super().of(value)

    def _parts(self, value: Any) -> tuple[object, ...]:
        numpy = sys.modules.get("numpy")
        if isinstance(value, io.IOBase):
            raise TypeError("an open file belongs to its process")
        if value is os.environ:
            return "os", "environ"
        if numpy and isinstance(value, numpy.memmap) and value.filename:
            return value.filename, value.offset, value.shape, value.dtype
        if numpy and type(value) is numpy.ndarray and value.dtype.kind in "biufc":
            # Unlike pickling, this makes no copy of a contiguous array.
            self.weight += value.nbytes // 1000
            return value.shape, value.dtype, hashlib.sha256(value.ravel()).digest()
        return super()._parts(value)

    def _name(self, value: Any) -> tuple[object, ...]:
        if isinstance(value, enum.EnumMeta):
            for part in vars(value).values():
                if isinstance(part, (types.FunctionType, property, classmethod, staticmethod)):
                    self.of(part)
        if type(value) is CachedFunction:
            self.of(value.__wrapped__)
        if not isinstance(value, types.FunctionType):
            return super()._name(value)
        if replaces_same_name(value):
            return "replacement", self._body(value)
        module = value.__globals__.get("__name__")
        if module not in sys.modules or is_copied(module):
            return super()._name(value)
        if is_own_module(module):
            self.modules.add(module)
            self.names |= mentioned_in(value.__code__)
        if module_of(value) is None:
            return module, value.__code__, captured(value)
        self.of(getattr(value, "__wrapped__", None))
        return super()._name(value)


def is_at_home(path: tuple[Any, ...], value: Any) -> bool:
    """Whether the value is a function or class where its module's source defines it."""
    if not isinstance(value, DEFINITIONS) or replaces_same_name(value):
        return False
    return path == (value.__module__, *value.__qualname__.split("."))


def parts_of(path: tuple[Any, ...], value: Any) -> Mapping[Any, object] | None:
    """None for a value that is compared and assigned as a whole."""
    kind = type(value)
    if kind is dict:
        is_small = len(value) <= KEYS_MAX and all(type(key) in (str, int) for key in value)
        return dict(value) if is_small else None
    if issubclass(kind, DEFINITIONS):
        if kind is CachedFunction or kind is enum.EnumMeta or not is_at_home(path, value):
            return None
        parts = {
            name: part for name, part in vars(value).items()
            if not name.startswith(("__", "_abc_")) or isinstance(part, types.FunctionType)
        }
        for name in ("__defaults__", "__kwdefaults__"):
            if getattr(value, name, None):
                parts[name] = getattr(value, name)
        return parts
    is_plain = kind.__name__ in ("Namespace", "SimpleNamespace") or all(
        is_own_module(base.__module__) and "__slots__" not in vars(base)
        for base in kind.__mro__[:-1]
    )
    return dict(vars(value)) if is_plain and hasattr(value, "__dict__") else None


# --- A fingerprint that is the same with and without cloudpickle, and ignores docstrings.

_VIEW_TYPES: tuple[type, ...] = (type({}.keys()), type({}.values()), type({}.items()))


def is_users(definition: Any) -> bool:
    """Whether the user has written the function or class."""
    if isinstance(definition, types.FunctionType):
        path = definition.__code__.co_filename
        # A name such as <string> is that of typed code, or of code that a library has generated.
        return is_own_module(definition.__module__) if path[:1] == "<" else not is_library(path)
    return isinstance(definition, type) and is_own_module(definition.__module__)


def contents_of(cell: Any) -> object:
    with contextlib.suppress(ValueError):  # The variable has no value yet.
        return cell.cell_contents
    return None


class PortableFingerprint(PartFingerprint):
    """The user's functions and classes count by their names, and are collected in `definitions`."""

    def __init__(self, value: object, arrays: dict[int, Any] | None = None) -> None:
        """Fingerprints that share `arrays` read each NumPy array once."""
        self._arrays = {} if arrays is None else arrays
        super().__init__(value)

    def version(self) -> bytes:
        return b""

    def _name(self, value: Any) -> tuple[object, ...]:
        name = (value.__module__, value.__qualname__)
        if is_users(value):
            self.definitions[id(value)] = value
            return name
        if isinstance(value, type):
            return name
        # A library's decorator leads to a function of the user.
        if type(value) is CachedFunction or hasattr(value, "__wrapped__"):
            return (*name, value.__wrapped__)
        return name if module_of(value) else (*name, captured(value))

    def _parts(self, value: Any) -> tuple[object, ...]:
        kind = type(value)
        # These belong to their process, like a `Master`.
        if issubclass(kind, logging.Logger) or kind.__module__.partition(".")[0] == "flockstep":
            return (kind.__name__,)
        if isinstance(value, types.CodeType):
            return without_docstring(value)
        if isinstance(value, types.CellType):
            return (contents_of(value),)
        if kind is property:
            return value.fget, value.fset, value.fdel
        if kind in (classmethod, staticmethod):
            return (value.__func__,)
        if kind is functools.partial:
            return value.func, value.args, value.keywords
        if isinstance(value, types.MappingProxyType):
            return (dict(value),)
        if kind in _VIEW_TYPES:
            return tuple(value)
        if kind is memoryview:
            return (value.tobytes(),)
        if kind is not getattr(sys.modules.get("numpy"), "ndarray", None):
            return super()._parts(value)
        if id(value) not in self._arrays:
            # Holds the array too, because the id of a freed object is used again.
            self._arrays[id(value)] = super()._parts(value), value
        return tuple(self._arrays[id(value)][0])

    def _reducers(self) -> Any:
        return copyreg.dispatch_table


# --- Compiles a function without its printing and logging, to show what its result can depend on.

_STREAM = r"(sys\.)?std(out|err)"
_PRINTS = re.compile(
    rf"print|(pprint\.)?pprint|({_STREAM}|tqdm)\.(write|flush)"
    r"|([\w.]*[._])?(?i:log|logger|logging)\.(debug|info|warning|error|critical|log)"
)
# Any other call may change the state, even among the arguments of `print`.
_HAS_NO_EFFECT = re.compile(
    r"abs|divmod|float|format|int|len|max|min|repr|round|str|.*['\"]\.format|.*\.total_seconds"
    r"|((date)?time\.)*(time|monotonic|perf_counter|process_time|now|timedelta|strftime|gmtime)"
)
_FORMULAS = (
    ast.Attribute, ast.BinOp, ast.Compare, ast.Constant, ast.FormattedValue, ast.JoinedStr,
    ast.List, ast.Name, ast.Slice, ast.Subscript, ast.Tuple, ast.UnaryOp,
)


def _effects_within(node: ast.AST) -> list[ast.expr]:
    return [effect for child in ast.iter_child_nodes(node) for effect in _effects_of(child)]


def _effects_of(node: ast.AST) -> list[ast.expr]:
    """The parts of an expression that matter even if nothing reads its value."""
    if not isinstance(node, ast.expr) or isinstance(node, _FORMULAS):
        return _effects_within(node)
    if isinstance(node, ast.Call) and _HAS_NO_EFFECT.fullmatch(ast.unparse(node.func)):
        return _effects_within(node)
    if isinstance(node, (ast.BoolOp, ast.IfExp)) and not _effects_within(node):
        return []
    return [node]


def _is_printing(node: ast.expr) -> bool:
    """What is printed to a file may be the input of a program that the step runs."""
    if not isinstance(node, ast.Call) or not _PRINTS.fullmatch(ast.unparse(node.func)):
        return False
    files = [each.value for each in node.keywords if each.arg in ("file", "stream", None)]
    return all(re.fullmatch(_STREAM, ast.unparse(file)) for file in files)


def _variables_read(function: ast.AST) -> set[str]:
    names = set()
    for node in ast.walk(function):
        if isinstance(node, ast.Name) and isinstance(node.ctx, ast.Load):
            names.add(node.id)
        elif isinstance(node, ast.AugAssign) and isinstance(node.target, ast.Name):
            names.add(node.target.id)
        elif isinstance(node, (ast.Global, ast.Nonlocal)):
            names.update(node.names)
    return names


def _statement_of(effects: list[ast.expr]) -> ast.stmt:
    return ast.Expr(ast.Tuple(effects, ast.Load())) if effects else ast.Pass()


class _PrintingRemover(ast.NodeTransformer):
    def __init__(self) -> None:
        # The variables of the current function that only removed code has read.
        self._unread: set[str] = set()

    def visit_FunctionDef(self, node: ast.FunctionDef) -> ast.AST:
        read = _variables_read(node)
        remover = _PrintingRemover()
        while True:
            unread = read - _variables_read(remover.generic_visit(node))
            if unread == remover._unread or read & {"locals", "vars", "eval", "exec"}:
                return node
            remover._unread = unread

    def visit_ClassDef(self, node: ast.ClassDef) -> ast.AST:
        return _PrintingRemover().generic_visit(node)

    def visit_Expr(self, node: ast.Expr) -> ast.AST:
        return _statement_of(_effects_within(node.value)) if _is_printing(node.value) else node

    def visit_Assign(self, node: ast.Assign) -> ast.AST:
        if all(isinstance(each, ast.Name) and each.id in self._unread for each in node.targets):
            return _statement_of(_effects_of(node.value))
        return node

    def visit_If(self, node: ast.If) -> ast.AST:
        self.generic_visit(node)
        is_empty = all(isinstance(each, ast.Pass) for each in node.body + node.orelse)
        return _statement_of(_effects_of(node.test)) if is_empty else node


def _resolve_getattr(tree: ast.AST) -> ast.AST:
    """A mention of `getattr` makes all attributes count, but one with a constant name reads one."""
    for node in ast.walk(tree):
        if isinstance(node, ast.Call) and getattr(node.func, "id", None) == "getattr":
            if len(node.args) > 1 and isinstance(node.args[1], ast.Constant):
                node.func = ast.Name("hasattr", ast.Load())
    return tree


@functools.lru_cache(maxsize=64)
def _compile_both(source: str) -> list[types.CodeType]:
    """The module with and without its printing. Empty if the source is not valid."""
    try:
        with warnings.catch_warnings():
            warnings.simplefilter("ignore")
            tree = _resolve_getattr(ast.parse(source))
            pruned = ast.fix_missing_locations(_PrintingRemover().visit(tree))
            return [compile(each, "", "exec", dont_inherit=True) for each in (source, pruned)]
    except (SyntaxError, ValueError, RecursionError):
        return []


def _loaded_names(code: types.CodeType) -> set[str]:
    return {name for name, _ in loads_in(code)}


def without_printing(code: types.CodeType) -> types.CodeType:
    """Returns the code itself if its source is missing, or no longer has the same names."""
    found = [
        each
        for module in _compile_both("".join(linecache.getlines(code.co_filename)))
        for each in codes_in(module)
        if (each.co_name, each.co_firstlineno) == (code.co_name, code.co_firstlineno)
    ]
    if len(found) != 2 or code.co_name == "<lambda>":
        return code
    whole, pruned = found
    is_current = (mentioned_in(whole), whole.co_freevars) == (mentioned_in(code), code.co_freevars)
    return pruned if is_current else code


def only_printed(code: types.CodeType) -> set[str]:
    """The names that the code reads for nothing but its printing."""
    return _loaded_names(code) - _loaded_names(without_printing(code))


# --- Lists the values and functions that a step of `iterate` uses, each under its name in the code.

_READS_ALL_ATTRIBUTES = INDIRECT | {"asdict", "astuple", "_asdict"}
_SHOWN_CHARACTERS_MAX = 40


class UsedValue(NamedTuple):
    digest: bytes
    # None unless the value is a number or a boolean, because other text may be a secret.
    text: str | None


class _Owner(NamedTuple):
    """A module, class, object or dictionary, with the parts that do not count so far."""

    label: str
    name: object
    value: Any
    unread: dict[Any, object]


def _short_text(value: Any) -> str | None:
    if not isinstance(value, numbers.Real):
        return None
    with contextlib.suppress(ValueError):  # Python refuses the digits of a very long integer.
        if len(text := str(value)) <= _SHOWN_CHARACTERS_MAX:
            return text
    return None


def _separate_parts(value: Any) -> Mapping[Any, object] | None:
    """None for a value that counts as a whole."""
    kind = type(value)
    if issubclass(kind, types.ModuleType):
        variables = variables_of(value)
        if not is_own_module(str(variables.get("__name__"))):
            return None
        return {name: part for name, part in variables.items() if not name.startswith("__")}
    if hasattr(kind, "__dataclass_fields__") and not hasattr(value, "__dict__") and is_users(kind):
        return {name: getattr(value, name, None) for name in kind.__dataclass_fields__}
    return None if issubclass(kind, (type, types.FunctionType)) else parts_of((), value)


class StepValues:
    def __init__(self, step: Any, step_functions: list[Any], state_definitions: list[Any]) -> None:
        """The code of `step_functions` is left out, because it identifies the computation."""
        self.values: dict[str, UsedValue] = {}
        self._step_functions = step_functions
        self._mentioned: set[str] = set()
        # By the name of a dictionary: the keys that are read. None stands for any key.
        self._keys: dict[object, set[str | None]] = collections.defaultdict(set)
        self._arrays: dict[int, Any] = {}
        self._owners: list[_Owner] = []
        self._definitions: list[Any] = [it for it in step_functions if inspect.isfunction(it)]
        self._definitions += state_definitions
        # Holds each value too, because the id of a freed object is used again.
        self._seen: dict[tuple[object, int], object] = {}
        self._add_bound_values(step)
        self._follow()
        self._add_process_values()

    def _follow(self) -> None:
        """Each function may mention further parts, and each part may lead to further functions."""
        count = -1
        while count < len(self._seen):
            count = len(self._seen)
            while self._definitions:
                self._add_definition(self._definitions.pop(0))
            for owner in list(self._owners):
                for key in [key for key in owner.unread if self._is_read(owner, key)]:
                    suffix = f"[{key!r}]" if type(owner.value) is dict else f".{key}"
                    self._add(owner.label + suffix, key, owner.unread.pop(key))
        for owner in self._owners:
            if type(owner.value) is dict:
                keys = sorted(repr(key) for key in owner.value if key not in owner.unread)
                self._record(f"the set of keys of `{owner.label}`", keys)

    def _is_read(self, owner: _Owner, key: Any) -> bool:
        if type(owner.value) is dict:
            keys = self._keys[owner.name]
            return not keys or None in keys or key in keys
        if key in self._mentioned or not _READS_ALL_ATTRIBUTES.isdisjoint(self._mentioned):
            return True
        if not isinstance(owner.value, type) or not inspect.isfunction(owner.unread[key]):
            return False
        if key in ("__init__", "__post_init__"):
            return owner.value.__name__ in self._mentioned
        # Python calls special methods, and a library's class those that override its own.
        bases = [base for base in owner.value.__mro__ if not is_users(base)]
        return key.startswith("__") or any(key in vars(base) for base in bases)

    def _is_new(self, name: object, value: object) -> bool:
        is_new = (name, id(value)) not in self._seen
        self._seen[name, id(value)] = value
        return is_new

    def _record(self, label: str, value: object, text: str | None = None) -> None:
        """A value that cannot be pickled, such as an open file, belongs to its process."""
        part = PortableFingerprint(value, self._arrays)
        self._definitions += part.definitions.values()
        if part.digest is None:
            return
        # Different scopes may have variables of one name.
        earlier = self.values.setdefault(label, UsedValue(part.digest, text))
        if part.digest not in earlier.digest:
            self.values[label] = UsedValue(earlier.digest + part.digest, None)

    def _add(self, label: str, name: object, value: Any) -> None:
        if not self._is_new(label, value):
            return
        if inspect.ismethod(value) and is_users(value.__func__):
            self._add(f"{label}.__self__", None, value.__self__)
            value = value.__func__
        parts = _separate_parts(value) if len(self._seen) < PARTS_MAX else None
        if parts is None:
            self._record(f"`{label}`", value, _short_text(value))
            return
        self._record(f"`{label}`", type(value))
        if not any(owner.value is value and owner.name == name for owner in self._owners):
            self._owners.append(_Owner(label, name, value, dict(parts)))

    def _add_bound_values(self, step: Any) -> None:
        while isinstance(step, functools.partial):
            code = getattr(step.func, "__code__", None)
            skipped = int(isinstance(step.func, types.MethodType))
            names = code.co_varnames[skipped:code.co_argcount] if code else ()
            bound = {
                names[index] if index < len(names) else f"step.args[{index}]": value
                for index, value in enumerate(step.args)
            }
            printed = only_printed(code) if code else set()
            for name, value in {**bound, **step.keywords}.items():
                if name not in printed:
                    self._add(name, name, value)
            step = step.func
        if not isinstance(step, types.FunctionType):
            self._add("self", "self", getattr(step, "__self__", step))

    def _add_definition(self, definition: Any) -> None:
        if not self._is_new(None, definition):
            return
        if isinstance(definition, type):
            self._add_class(definition)
        # The step itself may be in an installed package.
        elif is_users(definition) or definition in self._step_functions[:1]:
            self._add_function(definition)

    def _add_class(self, kind: type) -> None:
        self._definitions += filter(is_users, kind.__bases__)
        is_dataclass = hasattr(kind, "__dataclass_fields__")
        parts = {}
        for name, part in vars(kind).items():
            if not inspect.isfunction(part):
                is_generated = name.startswith(("__", "_abc_"))
            else:
                # The methods that Python adds to a dataclass mention all its fields.
                code = getattr(getattr(part, "__wrapped__", part), "__code__", part.__code__)
                is_generated = is_dataclass and name[:2] == "__" and code.co_filename == "<string>"
            if not is_generated and name not in INCIDENTAL:
                parts[name] = part
        self._owners.append(_Owner(kind.__name__, None, kind, parts))

    def _add_function(self, function: types.FunctionType) -> None:
        code, scope = function.__code__, function.__globals__
        if function not in self._step_functions:
            name = function.__qualname__.rpartition("<locals>.")[2]
            self._record(f"the function `{name}`", code)
        computing = without_printing(code)
        self._mentioned |= mentioned_in(computing) | set(computing.co_freevars)
        for name, key in loads_in(computing):
            self._keys[name].add(key)
        variables, imports = names_in(computing)
        used = {name: scope[name] for name in variables if name in scope and name[:2] != "__"}
        used.update(zip(code.co_freevars, map(contents_of, function.__closure__ or ())))
        parameters = code.co_varnames[:code.co_argcount]
        used.update(zip(reversed(parameters), reversed(function.__defaults__ or ())))
        used.update(function.__kwdefaults__ or {})
        for imported in imports:
            module = absolute(imported, scope.get("__package__")).rpartition(".")[0]
            if module in sys.modules and is_own_module(module):
                used.setdefault(module, sys.modules[module])
        for name in sorted(used.keys() - only_printed(code)):
            self._add(name, name, used[name])

    def _add_process_values(self) -> None:
        if "argv" in self._mentioned:
            self._record("`sys.argv[1:]`", sys.argv[1:])
        if not ENVIRONMENT_NAMES.isdisjoint(self._mentioned):
            for name in sorted(self._mentioned):
                if name.isupper() or name in os.environ:
                    self._record(f"`${name}`", os.environ.get(name))


# --- A fingerprint that survives an upgrade of Python or of a library, as far as that is safe.

def _public_module(module: str, name: str, definition: object) -> str:
    """The outermost package that exports the definition."""
    words = module.split(".")
    for count in range(1, len(words)):
        package = ".".join(words[:count])
        if getattr(sys.modules.get(package), "__dict__", {}).get(name) is definition:
            return package
    return ".".join(word.lstrip("_") for word in words)


def _is_instance(value: object, module: str, name: str) -> bool:
    return isinstance(value, getattr(sys.modules.get(module), name, ()))


def _public_content(value: Any) -> object:
    """None for an object that counts by its pickled form."""
    if isinstance(value, enum.Enum):
        return None if isinstance(value, enum.Flag) else value.name, value.value
    # A subclass of the user may hold more.
    if is_users(type(value)):
        return None
    if isinstance(value, pathlib.PurePath) or _is_instance(value, "fractions", "Fraction"):
        return str(value)
    if _is_instance(value, "numpy", "dtype") and value.metadata is None:
        return str(value)
    if _is_instance(value, "numpy", "ufunc"):
        return value.__name__ if vars(sys.modules["numpy"]).get(value.__name__) is value else None
    if _is_instance(value, "numpy.random", "Generator"):
        return value.bit_generator
    if _is_instance(value, "numpy.random", "RandomState"):
        return value.get_state(legacy=False)
    if any(_is_instance(value, "numpy.random", name) for name in ("BitGenerator", "SeedSequence")):
        return value.state
    return None


def _without_release(state: object) -> object:
    """scikit-learn adds its release to the pickled state of each estimator."""
    if type(state) is not dict or "_sklearn_version" not in state:
        return state
    return {name: part for name, part in state.items() if name != "_sklearn_version"}


class UpgradeFingerprint(PortableFingerprint):
    def _name(self, value: Any) -> tuple[object, ...]:
        module, *rest = super()._name(value)
        if not is_users(value):
            module = _public_module(str(module), value.__qualname__, value)
        return module, *rest

    def _parts(self, value: Any) -> tuple[object, ...]:
        if (content := _public_content(value)) is not None:
            # The classes of NumPy's dtypes have had several names.
            return "dtype" if _is_instance(value, "numpy", "dtype") else type(value), content
        parts: Any = super()._parts(value)
        if len(parts) == 4 and type(parts[0]) is str and parts[0] == "global":
            return _public_module(parts[1], parts[2], value), *parts[2:]
        return tuple(map(_without_release, parts))


# --- Turns a state of `iterate` into a value that can be packed, and back.

# The only key of a pickled state. Its value is a list of the pickle and the arrays.
_PICKLE_KEY = "flockstep-pickle-v1"
_SCALAR_TYPES = frozenset({type(None), bool, int, float, str, bytes})
# Shorter bytes cost less inside the pickle than their mark in the packed form.
_SEPARATE_BYTES_MIN = 1024


def _is_plain_array(value: Any) -> bool:
    kind = type(value)
    if kind is array.array:
        return element_type_of(value.typecode) is not None
    if kind is not getattr(sys.modules.get("numpy"), "ndarray", None):
        return kind is bytearray
    dtype = value.dtype
    is_plain = dtype.name in ELEMENTS and dtype.isnative and not (dtype.names or dtype.metadata)
    # pickle keeps Fortran order, and that of NumPy 2.4 keeps any order of three or more axes.
    return bool(is_plain and (value.flags.c_contiguous or value.ndim < 3 and not value.flags.fnc))


def _is_plain_numpy_scalar(value: Any) -> bool:
    """A `float64` is a subclass of `float`, and is packed as one."""
    is_numpy = isinstance(value, getattr(sys.modules.get("numpy"), "generic", ()))
    return is_numpy and type(value).__name__.rstrip("_") in ELEMENTS.keys() - {"float64"}


def _is_pickled(value: object) -> bool:
    return type(value) is dict and value.keys() == {_PICKLE_KEY}


def _is_plain(state: object) -> bool:
    """Whether the state has only the types of the packed form, and each mutable object once."""
    seen: set[int] = set()
    waiting: list[Any] = [state]
    while waiting:
        value = waiting.pop()
        kind = type(value)
        if kind in _SCALAR_TYPES:
            continue
        if kind is list or kind is tuple:
            waiting.extend(value)
        elif kind is dict and _SCALAR_TYPES.issuperset(map(type, value)):
            waiting.extend(value.values())
        elif _is_plain_numpy_scalar(value):
            continue
        elif not _is_plain_array(value):
            return False
        if kind is not tuple and id(value) in seen:
            return False
        seen.add(id(value))
    return not _is_pickled(state)


class _StatePickler(pickle.Pickler):
    def __init__(self, file: io.BytesIO) -> None:
        super().__init__(file, protocol=5)
        self.arrays: list[object] = []
        self._indexes: dict[int, int] = {}

    def persistent_id(self, value: Any) -> int | None:
        is_long = type(value) is bytes and len(value) >= _SEPARATE_BYTES_MIN
        if not (is_long or type(value) is pickle.PickleBuffer or _is_plain_array(value)):
            return None
        if id(value) not in self._indexes:
            self._indexes[id(value)] = len(self.arrays)
            self.arrays.append(value)
        return self._indexes[id(value)]


class _StateUnpickler(pickle.Unpickler):
    def __init__(self, content: bytes, *arrays: object) -> None:
        super().__init__(io.BytesIO(content))
        self._arrays = arrays

    def persistent_load(self, index: int) -> object:
        return self._arrays[index]


def parts_unless_refused(value: object) -> Parts | None:
    try:
        return Parts(value)
    except FlockstepError as error:
        if error.code != "E_USAGE":
            raise
        return None


def exact_parts(state: object) -> Parts | None:
    """None for a state that must be pickled."""
    return parts_unless_refused(state) if _is_plain(state) else None


def encode_state(state: object, warn: Callable[[str], None]) -> Parts:
    if (parts := exact_parts(state)) is not None:
        return parts
    file = io.BytesIO()
    pickler = _StatePickler(file)
    try:
        pickler.dump(state)
    except Exception as error:  # Pickling runs the user's code, which may raise anything.
        text = f"the state cannot be pickled ({type(error).__name__}: {error})"
        # Release 0.2.0 takes any subclass of a plain type, such as a defaultdict with a lambda.
        if (parts := parts_unless_refused(state)) is None:
            raise FlockstepError("E_USAGE", text) from error
        warn(
            f"warning: {text}, so its subclasses of dict, list and tuple become plain ones, and "
            "shared objects become copies; define its classes and functions at the top level"
        )
        return parts
    return Parts({_PICKLE_KEY: [file.getvalue(), *pickler.arrays]})


def decode_state(value: Any) -> Any:
    """The error is not E_RECORD, because a state that counts as damaged is given up."""
    if not _is_pickled(value):
        return value
    try:
        return _StateUnpickler(*value[_PICKLE_KEY]).load()
    except Exception as error:
        raise FlockstepError(
            "E_USAGE",
            f"the state cannot be loaded ({type(error).__name__}: {error}); the stored state is "
            "kept: make its classes importable again, or pass a different `version` to restart "
            "from scratch",
        ) from error


# --- Describes a call of `iterate`, so that the agent can compare it with other calls.

_LITERALS = int, float, complex, str, bytes, slice
# The limits of a request.
_NAME_CHARACTERS_MAX = 128
_USED_VALUES_MAX = 1024
# Two further parts hold the digests that survive upgrades.
_FIRST_PARTS_MAX = 62
_PART_NAME = re.compile(r"[ -~]{1,56}")

_CodeFields = Callable[[types.CodeType], object]


def describe_program(first: object, step: object, version: object) -> Json:
    """The fields of the first request."""
    functions = _functions_of(step)
    definitions = []
    lasting = {}
    if (parts := exact_parts(first)) is not None:
        of_first = legacy_first = _digest(parts.packed())
    else:
        compared = first, sharing_in(first)
        arrays: dict[int, Any] = {}
        fingerprint = PortableFingerprint(compared, arrays)
        lasting["=first"] = UpgradeFingerprint(compared, arrays).digest
        definitions = list(fingerprint.definitions.values())
        of_first = _digest_of_fingerprint("the first state", fingerprint)
        parts = parts_unless_refused(first)
        legacy_first = of_first if parts is None else _digest(parts.packed())
    if (parts := parts_unless_refused(version)) is not None:
        of_version = _digest(parts.packed())
    else:
        of_version = _digest_of_version(version, PortableFingerprint)
        lasting["=version"] = _digest_of_version(version, UpgradeFingerprint).encode()
    first_parts = _describe_first(first, definitions)
    described = (first_parts or []) + [
        {"name": name, "digest": _digest([digest])[:16]}
        for name, digest in lasting.items() if digest
    ]
    return {
        "program": {
            "first": of_first,
            "step": _digest_of_code(functions, _code_fingerprint),
            "version": of_version,
        },
        "legacy": {"first": legacy_first, "step": _digest_of_code(functions, _legacy_fields)},
        "used": _used_fields(StepValues(step, functions, definitions).values),
        "firstParts": described or first_parts,
    }


def _describe_first(first: Any, definitions: list[Any]) -> list[Json] | None:
    """Lets the agent name the fields and classes in which two first states differ."""
    fields = first if isinstance(first, dict) else getattr(first, "__dict__", {})
    listing = "_fields" if isinstance(first, tuple) else "__dataclass_fields__"
    if names := getattr(type(first), listing, ()):
        fields = {name: getattr(first, name, None) for name in names}
    classes = [each for each in definitions if isinstance(each, type)]
    if len(fields) + len(classes) > _FIRST_PARTS_MAX:
        return None
    parts = {f"the class `{each.__module__}.{each.__qualname__}`": None for each in classes}
    parts.update({f"`{key}`": value for key, value in fields.items() if isinstance(key, str)})
    return [
        {"name": name, "digest": _digest([PortableFingerprint(value).digest or b""])[:16]}
        for name, value in parts.items() if _PART_NAME.fullmatch(name)
    ]


def _used_fields(values: dict[str, UsedValue]) -> list[Json]:
    listed = list(values.items())
    if rest := listed[_USED_VALUES_MAX - 1:]:
        together = UsedValue(b"".join(value.digest for _, value in rest), None)
        listed[_USED_VALUES_MAX - 1:] = [("a further value", together)]
    return [
        {
            "name": without_middle(name, _NAME_CHARACTERS_MAX),
            "digest": _digest([digest])[:16],
            **({} if text is None else {"text": text}),
        }
        for name, (digest, text) in listed
    ]


def _digest(chunks: Iterable[bytes | memoryview]) -> str:
    digest = hashlib.sha256()
    for chunk in chunks:
        digest.update(chunk)
    return digest.hexdigest()


def _digest_of_fingerprint(name: str, fingerprint: PortableFingerprint) -> str:
    if fingerprint.digest is None:
        text = f"{name} cannot be compared, because it is nested too deeply or cannot be pickled"
        raise FlockstepError("E_USAGE", text)
    return _digest([fingerprint.digest])


def _digest_of_version(version: object, kind: type[PortableFingerprint]) -> str:
    """A function counts with its code here, because the warning advises to put it there."""
    fingerprint = kind(version)
    bodies = [
        kind((each.__code__, captured(each)))
        for each in fingerprint.definitions.values() if isinstance(each, types.FunctionType)
    ]
    digests = [_digest_of_fingerprint("`version`", each) for each in [fingerprint, *bodies]]
    return _digest(map(str.encode, digests))


def _functions_of(step: Any) -> list[types.FunctionType]:
    """The function that a step runs, followed by the wrappers of its decorators."""
    while isinstance(step, functools.partial):
        step = step.func
    wrapped = _functions_of(step.__wrapped__) if hasattr(step, "__wrapped__") else []
    if not hasattr(step, "__code__"):
        step = type(step).__call__
    return [*wrapped, getattr(step, "__func__", step)] if hasattr(step, "__code__") else wrapped


def _digest_of_code(functions: list[types.FunctionType], fields: _CodeFields) -> str:
    """Describes the code that runs. Its source file may have changed since Python has read it."""
    texts = []
    for function in functions:
        defaults = function.__defaults__, tuple((function.__kwdefaults__ or {}).items())
        texts.append(_text_of_constant((function.__code__, defaults), fields))
    return _digest([" ".join(texts).encode(errors="backslashreplace")])


def _code_fingerprint(code: types.CodeType) -> object:
    return _digest_of_fingerprint("`step`", PortableFingerprint(code))


def _legacy_fields(code: types.CodeType) -> object:
    """What release 0.2.0 compares. The docstring is among the constants."""
    return code.co_code, code.co_names, code.co_freevars, code.co_consts


def _text_of_constant(value: object, fields: _CodeFields) -> str:
    if isinstance(value, types.CodeType):
        value = fields(value)
    if isinstance(value, tuple):
        return repr([_text_of_constant(each, fields) for each in value])
    if isinstance(value, frozenset):
        return repr(sorted(_text_of_constant(each, fields) for each in value))
    # The text of another object may hold its address.
    return repr(value) if isinstance(value, _LITERALS) else type(value).__name__


# --- The client's side of `Master.iterate`. The agent has the rules, and gives instructions.

class IterationError(Exception):
    """Raised on every member when `step` or `until` of `Master.iterate` raises an exception.

    On the member where it occurred, the original exception is the `__cause__`.

    Attributes:
        rank: The rank of that member.
        host: The host of that member.
        name: The name of the original exception's class.
        message: The message of the original exception.
    """

    def __init__(self, rank: int, host: str, name: str, message: str) -> None:
        super().__init__(rank, host, name, message)
        self.rank: int = rank
        self.host: str = host
        self.name: str = name
        self.message: str = message

    def __str__(self) -> str:
        return f"rank {self.rank} on {self.host} raised {self.name}: {self.message}"


class Iterations:
    def __init__(self, transfer: Transfer, collectives: Collectives) -> None:
        self._lines, self._transfer, self._collectives = transfer.lines, transfer, collectives
        # The members of the round whose step is running.
        self.round: Membership | None = None
        self._notices = Notices()

    def run(
        self, first: object, step: Callable[[Any, int, int], object],
        until: Callable[[Any], object], version: object, store_interval: float, compare_code: bool,
    ) -> Any:
        if not callable(step) or not callable(until):
            raise FlockstepError("E_USAGE", "iterate: `step` and `until` must be functions")
        if not isinstance(store_interval, (int, float)) or not 0 <= store_interval < 1e9:
            raise FlockstepError("E_USAGE", "iterate: `store_interval` must be a number of seconds")
        if not isinstance(compare_code, bool):
            raise FlockstepError("E_USAGE", "iterate: `compare_code` must be True or False")
        try:
            packed = b"".join(self._encode(first).packed())
            report = describe_program(first, step, version)
        except FlockstepError as error:
            raise FlockstepError(error.code, f"iterate: {error.text}") from error.__cause__
        interval = int(1000 * store_interval)
        report.update(compareCode=compare_code, canHold=True, storeIntervalMs=interval)
        try:
            return self._follow(report, packed, step, until)
        except (FlockstepError, IterationError):
            raise
        except BaseException:
            self._lines.say(None, type="iterate-end")
            raise

    def _follow(
        self, report: Json, first: bytes, step: Callable[[Any, int, int], object],
        until: Callable[[Any], object],
    ) -> Any:
        """Each attempt at a round reads its state anew, so a step may change the one it gets."""
        state: Any = None
        # What a step has returned becomes the held state only once the agent accepts its round.
        held = returned = first
        raised: dict[int, Exception] = {}
        while True:
            instruction = self._transfer.ask(None, type="iterate", **report)["instruction"]
            action, rank = instruction["action"], instruction.get("rank")
            if action == "return":
                return state
            if action == "throw":
                name, message = instruction["error"]["name"], instruction["error"]["message"]
                raise IterationError(rank, instruction["host"], name, message) from raised.get(rank)
            is_reading, raised = action == "until", {}
            try:
                if action == "step":
                    report, returned = self._run_step(instruction, functools.partial(step, state))
                    continue
                if action == "send":
                    packed = self._transfer.carry([held], with_sha256=True)
                    report = {"payload": None, "packed": packed}
                    continue
                # The former state is freed before the next one is read. Rank 0 reads its own state
                # back too, because keeping a copy would double its peak memory.
                state, held = None, returned if instruction.get("isHeld") else first
                state = _read_state(instruction.get("state"), held)
                is_reading = False
                report = {"isLast": bool(until(state))}
            except Exception as error:
                raised[rank] = error
                is_damaged = isinstance(error, FlockstepError) and error.code == "E_RECORD"
                report = {"error": _fields_of(error), "isUnreadable": is_reading and is_damaged}

    def _run_step(
        self, instruction: Json, step: Callable[[int, int], object]
    ) -> tuple[Json, bytes]:
        """Returns the report, and the packed state if this client is to hold it."""
        rank, members = instruction["rank"], tuple(instruction["members"])
        self._collectives.note_recovery(instruction["recovery"])
        self.round = Membership(rank, len(members), instruction["view"], members)
        try:
            following = step(rank, len(members))
        finally:
            self.round = None
        if rank != 0:
            return {}, b""
        if following is None:
            raise FlockstepError("E_USAGE", "the step of rank 0 must return the next state")
        parts = self._encode(following)
        if instruction.get("hold"):
            return {}, b"".join(parts.packed())
        return self._transfer.fields_of_parts("payload", parts, with_sha256=True), b""

    def _encode(self, state: object) -> Parts:
        return encode_state(state, functools.partial(self._notices.say, once_for="pickle"))


def _read_state(given: Json | None, held: bytes) -> Any:
    if given is None:
        return decode_state(unpack(io.BytesIO(held), len(held)))
    return decode_state(value_of(given["payload"], given.get("packed")))


def _fields_of(error: Exception) -> Json:
    texts = {"name": type(error).__name__, "message": str(error)}
    return {key: without_middle(text, REASON_CHARACTERS_MAX) for key, text in texts.items()}


# --- Named locks. The agent holds them, and this side tracks which task is in which block.

# The limits of `lock` in schemas/agent-request.json.
_LOCK_NAME_CHARACTERS_MAX = 1024
_LOCK_DEADLINE_MS_MAX = 2**31 - 1
# As long as the agent waits (coordinator/group/locks/named-locks.ts).
_LOCK_LEAVE_GRACE_SECONDS = 5


class HeldLock:
    """A lock that this member has acquired with `Master.lock`.

    Attributes:
        name: The name of the lock.
        token: A fencing token, which is greater than that of every earlier holder of this name,
            even in earlier runs. Tokens are not consecutive, and need a 64-bit integer.
    """

    def __init__(self, name: str, token: int) -> None:
        self.name: str = name
        self.token: int = token
        self._thread = threading.current_thread()
        self._lost = threading.Event()
        self._released = threading.Event()

    def __repr__(self) -> str:
        return f"HeldLock(name={self.name!r}, token={self.token}, lost={self.lost})"

    @property
    def lost(self) -> bool:
        """True once this member has learned that it lost the lock. Check it during long work."""
        return self._lost.is_set()

    def wait_lost(self, timeout: float | None = None) -> bool:
        """Sleeps until the lock is lost or the timeout expires, and returns `lost`.

        A normal release is not a loss, so stop your helper threads before the block ends.

        Args:
            timeout: The maximum time to sleep, in seconds, or None for no limit.
        """
        return self._lost.wait(timeout)


# The locks that the current thread or task has entered. Some may have been released since.
_enclosing_locks: contextvars.ContextVar[tuple[HeldLock, ...]] = contextvars.ContextVar(
    "flockstep_locks", default=()
)


class Locks:
    """The locks of one member."""

    def __init__(self, lines: Lines) -> None:
        self._lines = lines
        # Each with the id of the request that acquired it.
        self._held: dict[HeldLock, int] = {}
        self._loss: FlockstepError | None = None

    def lose_all(self, cause: FlockstepError) -> None:
        self._loss = self._loss or cause
        for held in self._held.copy():
            held._lost.set()

    def await_other_threads(self) -> None:
        """Gives the blocks of other threads time to end before the member leaves."""
        end = time.monotonic() + _LOCK_LEAVE_GRACE_SECONDS
        for held in self._held.copy():
            if held._thread is not threading.current_thread():
                held._released.wait(end - time.monotonic())

    def acquire(self, name: str, deadline_ms: int | None) -> HeldLock:
        self._lines.check_process()
        if self._loss is not None:
            raise FlockstepError(self._loss.code, f"lock {name!r}: {self._loss.text}")
        enclosing = [held for held in _enclosing_locks.get() if not held._released.is_set()]
        inside = [request for held, request in self._held.copy().items() if held in enclosing]
        if deadline_ms != 0 and self._would_block_holder(name, enclosing):
            text = (
                f"lock {name!r} is held by another task of this event loop, which waiting would "
                "block; run the whole `with` block in asyncio.to_thread"
            )
            raise FlockstepError("E_USAGE", text)
        request = self._lines.next_id()
        held = HeldLock(name, 0)
        try:
            answer = self._lines.wait(
                ("id", request), type="lock", id=request, name=name, deadlineMs=deadline_ms,
                inside=inside,
            )
            held.token = answer["token"]
            self._held[held] = request
            _raise_if_lost(held, self._loss)
            _enclosing_locks.set((*enclosing, held))
            return held
        except BaseException:
            # `unlock` ends a request in any state, so an interrupt leaves no lock behind.
            self._unlock(held, request)
            raise

    def release(self, held: HeldLock, error: BaseException | None) -> None:
        """Raises if the lock was lost, unless `error` is an interrupt, which must not wait."""
        if os.getpid() != self._lines.pid:
            return
        loss = self._loss
        answers = self._unlock(held, self._held[held])
        if error is None or isinstance(error, (Exception, SystemExit)):
            outcome = loss or answers.get()
            _raise_if_lost(held, outcome if isinstance(outcome, FlockstepError) else None)

    def _unlock(self, held: HeldLock, request: int) -> queue.SimpleQueue[object]:
        number = self._lines.next_id()
        answers = self._lines.say(("id", number), type="unlock", id=number, lock=request)
        self._held.pop(held, None)
        held._released.set()
        return answers

    def _would_block_holder(self, name: str, enclosing: list[HeldLock]) -> bool:
        thread = threading.current_thread()
        others = [held for held in self._held.copy() if held not in enclosing]
        shares_thread = any(held.name == name and held._thread is thread for held in others)
        return shares_thread and _is_in_event_loop()


class NamedLock:
    """A context manager that threads may share, because only one of them is inside at a time."""

    _held: HeldLock

    def __init__(self, locks: Locks, name: str, deadline: float | None) -> None:
        _check_lock_name(name)
        self._locks = locks
        self._name = name
        self._deadline_ms = _lock_deadline_ms(deadline)

    def __enter__(self) -> HeldLock:
        self._held = self._locks.acquire(self._name, self._deadline_ms)
        return self._held

    def __exit__(self, _type: object, error: BaseException | None, _traceback: object) -> None:
        self._locks.release(self._held, error)


def _raise_if_lost(held: HeldLock, cause: FlockstepError | None) -> None:
    if cause is not None:
        held._lost.set()
        raise FlockstepError(cause.code, f"lock {held.name!r} was lost: {cause.text}")


def _is_in_event_loop() -> bool:
    try:
        sys.modules["asyncio"].get_running_loop()
    except (KeyError, RuntimeError):
        return False
    return True


def _check_lock_name(name: object) -> None:
    if not isinstance(name, str) or not 0 < len(name) <= _LOCK_NAME_CHARACTERS_MAX:
        text = f"lock: the name must be a str of 1 to {_LOCK_NAME_CHARACTERS_MAX} characters"
        raise FlockstepError("E_USAGE", text)
    if any(0xD800 <= ord(character) <= 0xDFFF for character in name):
        raise FlockstepError("E_USAGE", f"lock: the name {name!r} is not valid Unicode")


def _lock_deadline_ms(deadline: object) -> int | None:
    if deadline is None or deadline == math.inf:
        return None
    seconds_max = _LOCK_DEADLINE_MS_MAX // 1000
    if not isinstance(deadline, numbers.Real) or not 0 <= float(deadline) <= seconds_max:
        text = f"lock: the deadline must be None or a number of seconds from 0 to {seconds_max}"
        raise FlockstepError("E_USAGE", text)
    return math.ceil(float(deadline) * 1000)


# --- Answers the calls of other members.

_STORED_BYTES_MAX = 1_000_000


class Journal(NamedTuple):
    """A procedure for `serve` that changes a stored state exactly once, even across a crash.

    The state belongs to the rank, not to the member. See docs/reference/calls.md#effect-classes.

    Example:
        >>> def next_ticket(count, arguments, source):
        ...     return {"ticket": count}, count + 1
        >>> serve = {"ticket": flockstep.Journal(0, next_ticket)}

    Attributes:
        initial_state: The state before the first call. A state is plain JSON of up to 1 MB.
        decide: `decide(state, arguments, source)` returns `(result, new_state)`, and must have no
            side effects.
    """

    initial_state: Any
    decide: Callable[[Any, Any, str], tuple[Any, Any]]


class Marked(NamedTuple):
    """A procedure for `serve` that changes something outside flockstep exactly once.

    It stores the call's unique id, the mark, with the change. See
    docs/reference/calls.md#effect-classes.

    Attributes:
        prepare: `prepare(arguments, source)` returns `(result, effect)`, and must have no side
            effects. The effect is plain JSON of up to 1 MB, or None if there is nothing to do.
        apply: `apply(effect, mark)` makes the change and stores the mark in one atomic step. It is
            called again after a crash or an exception.
        is_applied: `is_applied(effect, mark)` returns whether the mark is stored. If so, `apply` is
            not called.
    """

    prepare: Callable[[Any, str], tuple[Any, Any]]
    apply: Callable[[Any, str], object]
    is_applied: Callable[[Any, str], bool]


Procedure = Union[Callable[[Any, str], Any], Journal, Marked]


def effect_class_of(procedure: Procedure, default: str) -> str:
    if isinstance(procedure, (Journal, Marked)):
        return "journal" if isinstance(procedure, Journal) else "marked"
    if default in ("journal", "marked"):
        raise FlockstepError("E_USAGE", f"serve a {default.title()} for the effect {default}")
    return default


def response_to(request: Json, procedure: Procedure, transfer: Transfer) -> Json:
    """The fields of `respond`. Whatever fails, the caller gets an answer."""
    try:
        result, stored = _run(request, procedure)
        return {"ok": True, **stored, **transfer.fields("result", {} if result is None else result)}
    except BaseException as error:
        text = without_middle(str(error), REASON_CHARACTERS_MAX)
        return {"ok": False, "thrown": True, "text": text}


def _run(request: Json, procedure: Procedure) -> tuple[Any, Json]:
    """Returns the result, and the fields that the agent is to store."""
    arguments, source = value_of(request["arguments"], request.get("packed")), request["from"]
    if isinstance(procedure, Journal):
        # `decide` may change the state in place, so it gets a copy of the initial one.
        state = request["state"] if "state" in request else _stored(procedure.initial_state)
        before = json.dumps(state)
        result, after = procedure.decide(state, arguments, source)
        after = _stored(after)
        return result, {} if json.dumps(after) == before else {"state": after}
    if not isinstance(procedure, Marked):
        return procedure(arguments, source), {}
    if request["step"] == "apply":
        if not procedure.is_applied(request["effect"], request["mark"]):
            procedure.apply(request["effect"], request["mark"])
        return None, {}
    result, effect = procedure.prepare(arguments, source)
    return result, {"effect": _stored(effect)}


def _stored(value: object) -> Any:
    """A copy of a state or an effect, which the journal keeps as JSON."""
    parts = Parts(value)
    if not parts.is_json(_STORED_BYTES_MAX):
        raise FlockstepError(
            "E_USAGE",
            "a state or an effect must be JSON of at most 1 MB: no tuples, arrays, bytes, NaN, "
            "infinities or integers beyond 2**53",
        )
    return parts.json


# --- Makes a Python program a member of a flockstep group. It needs only Python 3.9 or newer.

__all__ = [
    "Communicator", "FlockstepError", "Group", "HeldLock", "Item", "IterationError", "Journal",
    "Marked", "Master", "Message",
]

_T = TypeVar("_T")
_Self = TypeVar("_Self", bound="Master")
_Path = Union[str, "os.PathLike[str]"]
# A text has a unit, as in "10m".
_Seconds = Union[float, str]


class Master(Messages):
    """A member of a group of programs that share a directory.

    The constructor blocks until the group has formed. All tasks of a launcher such as `srun` form
    one group. Without a launcher, the program joins the running members, or starts alone. Leaving a
    `with` block calls `close`. See docs/reference/groups.md for details.

    A separate process, the agent, writes the heartbeats, so your program may compute for as long as
    it needs. Threads may share a `Master`. The program may fork, as `multiprocessing` does, but
    only the parent may use the `Master`.

    After the member has stopped, blocking methods raise `FlockstepError`. The code is `E_EVICTED`
    if the other members evicted it, `E_CONTROL` if its agent died or the lock failed, and
    `E_INTERRUPTED` after `leave` or `stop`.

    A method that transfers a value can also raise `E_BUDGET` if the value is too large, or
    `E_RECORD` if its file is damaged. See docs/reference/groups.md#large-values.

    Durations passed to the constructor are seconds, or strings such as `"10m"`.

    Example:
        >>> import flockstep
        >>> master = flockstep.Master("job", "out", create=True, quiet=True)
        >>> master.rank, master.size
        (0, 1)

    Args:
        dir: The coordination directory, which must be accessible to all members.
        output: The directory for the results of items.
        command: The command line that starts flockstep. Defaults to the command installed with the
            package, or else `flockstep` in `PATH`.
        serve: The procedures that members may `call` here, by name. Each is a `Journal`, a
            `Marked`, or a function that receives the call's arguments and its source, such as
            `"rank-0"`. Each call runs in its own thread.
        effect: The effect class of the functions in `serve`. With `"none"`, a function only reads,
            and may run again after a crash. With `"outside"`, it never runs again.
        on_event: A callback for each message from the agent, such as `view` or `stopping`. It runs
            in the thread that reads the agent's replies, so it must not call a blocking method of
            this `Master`. See docs/reference/agent.md#messages.
        create: Creates both directories if they do not exist.
        quiet: Suppresses the agent's messages on standard error, even if the member fails.
        size: The number of members to wait for, up to 1024. Defaults to the launcher's value.
        rank: This member's rank, starting at 0. By default, it comes from the launcher or is
            assigned automatically.
        join: Ignores the launcher, and joins the running members or starts alone.
        fail_fast: Stops all members as soon as one of them is lost or leaves.
        run_id: The name by which the members of one run find each other. The default is the
            launcher's job and step, or else `"default"`.
        member_ttl: A member that is silent for this long counts as lost. The default is 30 s.
        outage_timeout: How long to wait for a file server that does not respond. The default is
            30 minutes, but about one `member_ttl` with `fail_fast` or a shortened `member_ttl`.
        join_timeout: How long to wait for the other members to start. The default is 60 s.
        renew_interval: The interval between proofs that the file lock works. The default is 60 s.
            With 0, the lock is proved only when the membership changes.
        lock: The kind of lock: `"flock"`, `"fcntl"`, or `"names"` for a mount whose locks do not
            reach other hosts. The default, `"auto"`, tries the first two.
        input: A directory whose files become items, a file with one path per line, or a list of
            these.
        workers: How many items the program may hold or wait for at once. The default is 64.
        timeout: Revokes the claim on an item that is not finished within this time. With a list,
            the item's next attempt uses the next value. Unlimited by default.
        max_attempts: The number of attempts before an item counts as failed. The default is 3.
        feedback: Creates a new item from each file that the program leaves in `Item.out`.
        **options: Any other option of `flockstep agent`: `retry_delay=10` means `--retry-delay 10`.
            See docs/reference/api-python.md#further-options-of-master.

    Attributes:
        id: This member's id, which never changes.
        view: A number that increases whenever the membership changes.
        generation: The number of the last successful proof of the lock, as a string.
        exit_code: What `close` returns, or None while the member runs.
        error: The `code` and `message` of the error that stopped the member, or None.
        failed_renewal: None, unless a failed proof of the lock stopped the member. It then contains
            that proof's `generation`, and the counts `attempts`, `successes` and `failures`.

    Raises:
        FlockstepError: The usual codes are `E_USAGE` for an invalid option, `E_DIRECTORY` for a
            directory that cannot be used, `E_IN_USE` if another run uses it, `E_RENDEZVOUS` if the
            group does not form in time, `E_NOT_QUALIFIED` if the lock does not work, and
            `E_COMMAND` if the command `flockstep` is not found.
    """

    # What the greeting tells the agent about this client.
    _TRAITS = {"readsPacked": True, "readsCrc32": True, "outlivesSignals": True}

    def __init__(
        self,
        dir: _Path,
        output: _Path,
        command: Sequence[str] = (),
        serve: Mapping[str, Procedure] | None = None,
        effect: str = "none",
        on_event: Callable[[Json], object] | None = None,
        *,
        create: bool = False,
        quiet: bool = False,
        size: int | None = None,
        rank: int | None = None,
        join: bool = False,
        fail_fast: bool = False,
        run_id: str | None = None,
        member_ttl: _Seconds | None = None,
        outage_timeout: _Seconds | None = None,
        join_timeout: _Seconds | None = None,
        renew_interval: _Seconds | None = None,
        lock: str | None = None,
        input: _Path | Sequence[_Path] | None = None,
        workers: int | None = None,
        timeout: _Seconds | Sequence[_Seconds] | None = None,
        max_attempts: int | None = None,
        feedback: bool = False,
        **options: object,
    ) -> None:
        options.update(
            dir=dir, output=output, create=create, quiet=quiet, size=size, rank=rank, join=join,
            fail_fast=fail_fast, run_id=run_id, member_ttl=member_ttl, join_timeout=join_timeout,
            renew_interval=renew_interval, lock=lock, input=input, workers=workers,
            timeout=timeout, max_attempts=max_attempts, feedback=feedback,
            outage_timeout=outage_timeout,
        )
        self._dir = os.path.realpath(dir)
        if size in (None, 1):
            _warn_of_open_master(self._dir)
        self.id: str = ""
        self.view: int = 0
        self.generation: str | None = None
        self.exit_code: int | None = None
        self.error: Json | None = None
        self.failed_renewal: Json | None = None
        # The reader replaces it whole, so an operation gets a rank and the view that it belongs to.
        self._membership = Membership(0, 1, 0, ())
        # The views in which the program has last read `rank`, and `size` or `members`.
        self._view_of_rank = self._view_of_members = 0
        self._claims_end: FlockstepError | None = None
        self._serve, self._on_event = serve or {}, on_event
        self._held: dict[object, Item] = {}
        # The agent suggests a name for a misspelled flag only if the value is a word of its own.
        flags = [word for flag in flags_of(options) for word in flag.split("=", 1)]
        words = [*(command or [find_command()]), "agent", *flags]
        self._lines = lines = Lines(words, self._take, self._announce)
        Messages.__init__(self, Transfer(lines), None, None)
        self._collectives = Collectives(self._transfer)
        self._iterations = Iterations(self._transfer, self._collectives)
        self._locks = Locks(lines)
        lines.on_gone = self._locks.lose_all
        _watch_program()
        lines.listen()
        _open_masters.add(self)
        try:
            lines.say(lines.opened, type="hello", v=1, pid=lines.pid, **self._TRAITS)
            for name, procedure in self._serve.items():
                kind = effect_class_of(procedure, effect)
                lines.say(lines.opened, type="serve", procedure=name, effect=kind)
            lines.wait(lines.opened, type="join")
        except BaseException:
            self.close()
            raise

    @property
    def rank(self) -> int:
        """This member's rank, starting at 0. It decreases when a lower rank leaves or is lost."""
        place = self._membership
        self._view_of_rank = place.view
        return place.rank

    @rank.setter
    def rank(self, rank: int) -> None:
        self._membership = self._membership._replace(rank=rank)

    @property
    def size(self) -> int:
        """The number of current members.

        If another member joins after you have read `size`, your first collective fails, because you
        may have divided the work by the old number. See
        docs/reference/groups.md#which-members-a-collective-expects.
        """
        return self._read_members().size

    @size.setter
    def size(self, size: int) -> None:
        self._membership = self._membership._replace(size=size)

    @property
    def members(self) -> tuple[str, ...]:
        """The ids of the current members, by rank."""
        return self._read_members().members

    @members.setter
    def members(self, members: tuple[str, ...]) -> None:
        self._membership = self._membership._replace(members=members)

    def __enter__(self: _Self) -> _Self:
        return self

    def __exit__(self, _type: object, error: BaseException | None, _traceback: object) -> None:
        self._close(error)

    def close(self, timeout: float | None = None) -> int:
        """Leaves the group, waits for the agent to exit, and returns its exit status.

        The status is 0 if no items remain, 1 if some failed, and 75 if some are unfinished. If the
        member itself failed, the status corresponds to its `error`.

        Items that the program still holds are released. If you call `close` while an `Exception` is
        being handled, their attempts fail instead.

        Example:
            >>> master.close()
            0

        Args:
            timeout: How many seconds to wait for the agent's last message, and then for its exit.

        Raises:
            subprocess.TimeoutExpired: The agent did not exit in time.
        """
        return self._close(sys.exc_info()[1], timeout)

    def claim(self) -> Item | None:
        """Waits for the next item, and holds it until the program completes, fails or releases it.

        Returns None once the job has finished, this member has left, or a stop signal has arrived.
        The job finishes when no items remain and every member is waiting for one. This also stops
        the member, so call any collectives first. See docs/reference/groups.md#items.

        Raises:
            FlockstepError: `E_USAGE` if the program already holds or waits for `workers` items.
        """
        answer = self._lines.say(self._lines.items, type="claim", count=1).get()
        if isinstance(answer, dict):
            item = Item(self, answer)
            self._held[item._key] = item
            return item
        if answer is self._lines.gone or answer is self._claims_end:
            self._lines.items.put(answer)  # Other threads may wait too.
        if answer.code != "E_INTERRUPTED":
            raise answer
        return None

    def items(self) -> Iterator[Item]:
        """Yields items from `claim` until it returns None.

        If `break` or an exception leaves a `for` loop over the items, you have 5 s to finish the
        current item. After that, its attempt fails.

        This limit does not apply if you wrap `items()` in another iterator, such as `enumerate`.
        For example, you can take eight items with `list(islice(master.items(), 8))` and finish them
        much later. If you discard such an iterator and still hold its last item after 5 s, you only
        get a warning.

        Example:
            >>> for item in master.items():
            ...     print(item.name, item.complete(stdout=item.read().upper()))
            greeting published
        """
        return Items(self.claim)

    def publish(
        self,
        name: str | None,
        content: bytes | str | None = None,
        path: str | os.PathLike[str] | None = None,
    ) -> bool:
        """Adds an item to the job. Returns False if the job already has this content.

        See docs/reference/agent.md#republishing-an-input for a name whose content changes.

        Example:
            >>> master.publish("greeting", content="hello")
            True

        Args:
            name: The name under which the results list the item.
            content: The item's input, up to 1 MiB.
            path: A file with the input, in place of `content`. It may be larger.

        Raises:
            FlockstepError: `E_USAGE` if the input is missing or too large.
        """
        source: Json = {}
        if path is not None:
            source["path"] = os.path.abspath(path)
        elif content is not None:
            source["contentBase64"] = base64_of(content)
        return bool(self._lines.ask(type="publish", name=name, **source)["added"])

    def hold(self, on: bool | None) -> None:
        """Controls whether the job may finish when no items remain.

        Args:
            on: True keeps the job open, so that you can publish more items later. None restores the
                default: the job may finish only while this member waits for an item. False lets the
                job finish even while this member does something else. Any other value is ignored
                with a `RuntimeWarning`.
        """
        if on is not None and not isinstance(on, bool):
            _warn_of_ignored("hold", on, "True, False or None")
        self._lines.say(None, type="hold", on=on)

    def leave(self) -> None:
        """Leaves the group as a finished member, without waiting.

        The other members continue. The program may still complete the items that it holds.
        """
        self._lines.say(None, type="leave", finished=True)

    def stop(self, kind: str = "drain") -> None:
        """Tells all members to stop, and returns immediately. A later run resumes the job.

        Args:
            kind: With `"drain"`, the members may still complete the items that they hold. With
                `"now"`, their claims are revoked. Any other value is ignored with a
                `RuntimeWarning`.
        """
        if kind not in ("drain", "now"):
            _warn_of_ignored("stop", kind, "'drain' or 'now'")
        self._lines.say(None, type="stop", kind=kind)

    def call(
        self, peer: int | str, procedure: str, arguments: Any, deadline: float | None = None
    ) -> Json:
        """Calls a procedure that a member serves, and waits for the outcome.

        A failed call raises no exception, so check `ok` in the returned dictionary. If it is true,
        `result` is the procedure's return value, with `{}` in place of None. Otherwise, `status`
        and `text` describe the failure. `outcome` is `"replied"`, `"refused"` or `"unknown"`. See
        docs/reference/calls.md#outcomes.

        Example:
            >>> serve = {"double": lambda number, source: 2 * number}
            >>> with flockstep.Master("rpc", "rpc-out", serve=serve, create=True) as server:
            ...     answer = server.call(0, "double", 21)
            >>> answer["ok"], answer["result"]
            (True, 42)

        Args:
            peer: The member's rank or id.
            procedure: A name in that member's `serve`.
            arguments: The value passed to the procedure.
            deadline: The maximum time to wait, in seconds, or None for no limit.

        Raises:
            FlockstepError: `E_USAGE` if there is no such rank, or the arguments cannot be sent.
        """
        fields = self._transfer.fields("arguments", arguments)
        answer = self._transfer.ask(deadline, type="call", peer=peer, procedure=procedure, **fields)
        result = self._transfer.value(answer, "result")
        outcome = {key: value for key, value in answer.items() if key not in ("packed", "receipt")}
        return {**outcome, "result": result}

    def exchange(
        self, payload: Any = None, deadline: float | None = None, kind: str = "exchange"
    ) -> list[Any]:
        """Returns the values of all members, by rank, on every member. MPI calls this allgather.

        Example:
            >>> master.exchange({"rank": master.rank})
            [{'rank': 0}]

        Args:
            payload: This member's value.
            deadline: The maximum time to wait, in seconds, or None for no limit.
            kind: A name for this collective, which must be the same on all members. It has up to 32
                lowercase letters, digits, dots and hyphens, and starts with a letter.

        Raises:
            FlockstepError: `E_EXCHANGE` if the collective fails, and `E_USAGE` if the value cannot
                be sent.
        """
        return self._round(kind, self._membership, None, deadline, payload)

    def barrier(self, deadline: float | None = None, kind: str = "barrier") -> list[Any]:
        """Waits until all members have called it. Returns a list with None for each member.

        Args:
            deadline: The maximum time to wait, in seconds, or None for no limit.
            kind: A name for this collective, as for `exchange`.

        Raises:
            FlockstepError: `E_EXCHANGE` if the collective fails.
        """
        return self.exchange(None, deadline, kind)

    def broadcast(self, value: Any, root: int = 0, deadline: float | None = None) -> Any:
        """Returns a copy of one member's value on every member.

        Example:
            >>> master.broadcast({"rate": 0.1} if master.rank == 0 else None)
            {'rate': 0.1}

        Args:
            value: The value to send. It is ignored on the other members.
            root: The rank that sends.
            deadline: The maximum time to wait, in seconds, or None for no limit.

        Raises:
            FlockstepError: `E_EXCHANGE` if the collective fails, and `E_USAGE` if the value cannot
                be sent.
        """
        place = self._membership
        is_root = place.rank == root
        payloads = self._round("broadcast", place, root, deadline, value if is_root else None)
        # The root gets a copy too, so that the members stay alike if they change what they get.
        return copy.deepcopy(value) if is_root else payloads[root]

    def gather(self, value: _T, root: int = 0, deadline: float | None = None) -> list[_T] | None:
        """Returns the values of all members, by rank, on one member. The others get None.

        Example:
            >>> master.gather(f"part {master.rank}")
            ['part 0']

        Args:
            value: This member's value.
            root: The rank that receives the values.
            deadline: The maximum time to wait, in seconds, or None for no limit.

        Raises:
            FlockstepError: `E_EXCHANGE` if the collective fails, and `E_USAGE` if the value cannot
                be sent.
        """
        place = self._membership
        values = self._round("gather", place, root, deadline, value)
        return values if place.rank == root else None

    def scatter(
        self, values: Sequence[_T] | None, root: int = 0, deadline: float | None = None
    ) -> _T:
        """Distributes one member's list, and returns the value at this member's rank.

        Example:
            >>> master.scatter([f"part {rank}" for rank in range(master.size)])
            'part 0'

        Args:
            values: One value per member. Ignored except on `root`.
            root: The rank that sends.
            deadline: The maximum time to wait, in seconds, or None for no limit.

        Raises:
            FlockstepError: `E_EXCHANGE` if the collective fails, and `E_USAGE` if the list has the
                wrong length or cannot be sent.
        """
        place = self._membership

        def contribute(copies: Copies) -> Json:
            if place.rank != root:
                return {}
            if values is None or isinstance(values, Mapping) or len(values) != place.size:
                text = f"the root of a scatter needs a list of {place.size} values, one per member"
                raise FlockstepError("E_USAGE", text)
            return {"shares": self._transfer.shares(values, place.rank, copies)}

        view = self._seen_view(place)
        share: _T = self._collectives.run("scatter", view, root, deadline, contribute)[root]
        return share

    def allreduce(
        self, value: _T, reducer: Callable[[_T, _T], _T], deadline: float | None = None
    ) -> _T:
        """Reduces the values of all members in rank order, and returns the result on every member.

        For values above 32 KiB, rank 0 runs the reducer for all members, which is faster. It does
        so only if the reducer gives the same result everywhere, as `numpy.add` does. To benefit,
        avoid random numbers, files and your program's own objects in a reducer.

        Example:
            >>> share = sum(range(master.rank, 100, master.size))
            >>> master.allreduce(share, lambda a, b: a + b)
            4950

        Args:
            value: This member's value.
            reducer: A function that combines two values, such as `max` or `numpy.add`. With three
                members, the result is `reducer(reducer(v0, v1), v2)`. It receives copies, which it
                may modify. Its exceptions propagate to the caller, and do not require `recover`.
            deadline: The maximum time to wait, in seconds, or None for no limit.

        Raises:
            FlockstepError: `E_EXCHANGE` if the collective fails, and `E_USAGE` if the value cannot
                be sent.
        """
        place = self._membership
        view = self._seen_view(place)
        result: _T = self._collectives.allreduce(value, reducer, place, view, deadline)
        return result

    def recover(self, deadline: float | None = None) -> Group:
        """Rebuilds the group after a failed collective. All members must call it.

        See docs/reference/groups.md#recovery.

        Args:
            deadline: The maximum time to wait, in seconds, or None for no limit.

        Raises:
            FlockstepError: `E_EXCHANGE` if the deadline passes, or with the reason `mismatch` if a
                member is one collective behind the others. Call `recover` again.
        """
        return self._collectives.recover(deadline)

    def iterate(
        self, first: _T, step: Callable[[_T, int, int], _T], *, until: Callable[[_T], object],
        version: object = None, store_interval: float = 0, compare_code: bool = True,
    ) -> _T:
        """Computes in rounds, and returns the last state on every member.

        If the membership changes, the current members repeat the round. States are stored, so the
        next run of the program resumes from the latest one. It restarts from scratch if you change
        `first`, `version` or the code of `step`. See docs/reference/iterate.md.

        Example:
            >>> def step(total, rank, size):
            ...     share = sum(range(rank, 10, size))
            ...     return total + master.allreduce(share, lambda a, b: a + b)
            >>> master.iterate(0, step, until=lambda total: total > 100)
            135

        Args:
            first: The initial state. A state can be any picklable object.
            step: All members call `step(state, rank, size)` in each round. What it returns on rank
                0 is the next state, and must not be None.
            until: Called with each state, including the first. Returns True to stop.
            version: Changing this value restarts the computation from scratch. Include your data
                and parameters, because changes to other values only cause a warning.
            store_interval: The minimum interval between stored states, in seconds. The final state
                is always stored.
            compare_code: If False, stored rounds are kept when you edit `step`.

        Raises:
            IterationError: `step` or `until` raised an exception on some member, or a state cannot
                be pickled or loaded.
            FlockstepError: `E_USAGE` for an invalid argument, `E_IN_USE` if the other members run a
                different program, and `E_RECORD` if both stored states are damaged.
        """
        last: _T = self._iterations.run(first, step, until, version, store_interval, compare_code)
        return last

    def communicator(self) -> Communicator:
        """Returns a `Communicator`, in which the current members keep their ranks.

        Create it before any member can finish. In a step of `iterate`, it contains the members of
        that round.

        `Master` has `send`, `receive` and `probe` too, but their ranks shift when a member leaves.
        If rank 1 leaves and rank 2 takes its number, your next `Master.send` to rank 1 fails with
        `E_EXCHANGE`, so that the wrong member does not get the message. Later sends go to the new
        rank 1. Sending to a rank that does not exist raises the same error. `Master.receive` skips
        the messages from before the last `recover`.

        Example:
            >>> world = master.communicator()
            >>> world.send((world.rank + 1) % world.size, tag=7, data="hello")
            >>> world.receive(tag=7)
            Message(source=0, tag=7, data='hello')
        """
        place = self._iterations.round or self._read_members()
        return Communicator(self._transfer, place, self._collectives.recovery)

    def lock(
        self, name: str, deadline: float | None = None
    ) -> contextlib.AbstractContextManager[HeldLock]:
        """Returns a reusable context manager that holds a named lock during a `with` block.

        Members and their threads get the lock in the order of their requests. A holder that is
        paused or cut off can lose the lock before `lost` shows it, so have the resource check
        `token` where that matters. See docs/reference/groups.md#locks.

        Example:
            >>> with master.lock("model", deadline=60) as held:
            ...     print(held.name, held.lost)
            model False

        Args:
            name: Any string of 1 to 1024 characters. It is not a path.
            deadline: The maximum time to wait, in seconds, or None for no limit. 0 tries once.

        Raises:
            FlockstepError: `E_EXCHANGE` with the reason `deadline` if the lock was not acquired in
                time, and `E_USAGE` if the name is invalid or this thread already holds the lock. If
                the lock was lost, the end of the block raises `E_EVICTED`, `E_CONTROL` or
                `E_INTERRUPTED`.
        """
        return NamedLock(self._locks, name, deadline)

    def _read_members(self) -> Membership:
        place = self._membership
        self._view_of_members = place.view
        return place

    def _seen_view(self, place: Membership) -> int:
        """A rank stays the same when members join, so reading it again shows nothing new."""
        return self._view_of_members or self._view_of_rank or place.view

    def _round(
        self, kind: str, place: Membership, root: int | None, deadline: float | None, value: object
    ) -> list[Any]:
        def contribute(copies: Copies) -> Json:
            gets_own = root is None or (kind == "gather" and place.rank == root)
            return self._transfer.fields("payload", value, copies=copies if gets_own else None)

        return self._collectives.run(kind, self._seen_view(place), root, deadline, contribute)

    def _close(self, error: BaseException | None, timeout: float | None = None) -> int:
        if os.getpid() != self._lines.pid:
            return 0
        is_finished = error is None or (isinstance(error, SystemExit) and error.code in (None, 0))
        # Otherwise the agent limits the wait, which may include an outage of the file server.
        if timeout is None and not is_finished:
            timeout = 60
        # A process that C code has forked may keep the pipe open, so closing it is not enough.
        self._lines.say(None, type="leave", finished=is_finished or None)
        self._abandon(list(self._held.values()), error)
        self._locks.await_other_threads()
        try:
            if is_finished and self._serve:
                self._lines.drain(timeout)
            return self._lines.close(timeout)
        finally:
            _open_masters.discard(self)

    def _abandon(self, items: Sequence[Item], error: BaseException | None) -> None:
        """KeyboardInterrupt and SystemExit are no Exception, and no fault of an item."""
        request: Json = {"type": "release"}
        if isinstance(error, Exception):
            request = failure_of(f"{type(error).__name__}: {error}", error)
        for item in items:
            self._lines.say(None, item=item.id, token=item.token, **request)

    def _announce(self, message: Json) -> None:
        """The reader must outlive a failing listener, because every answer depends on it."""
        try:
            if self._on_event is not None:
                self._on_event(message)
        except Exception:
            traceback.print_exc()

    def _take(self, message: Json) -> None:
        kind = message["type"]
        if kind in ("joined", "view"):
            members = tuple(message["members"])
            self._membership = Membership(
                message["rank"], message["size"], message["view"], members
            )
            self.view, self.id = message["view"], members[message["rank"]]
        elif kind == "stopping" and message.get("endsClaims"):
            self._claims_end = FlockstepError("E_INTERRUPTED", message["why"])
            self._lines.items.put(self._claims_end)
        elif kind in ("qualified", "renewed"):
            self.generation = message["generation"]
        elif kind == "notice" and message["kind"] == "iterate":
            with contextlib.suppress(OSError, ValueError):
                print(f"flockstep: {message['text']}", file=sys.stderr, flush=True)
        elif kind == "locks-lost":
            self._locks.lose_all(FlockstepError("E_INTERRUPTED", "this member left the group"))
        elif kind == "open":
            self._transfer.prefix = message["valuePrefix"]
        elif kind in ("settled", "revoked"):
            self._held.pop(("item", message["item"], message["token"]), None)
        elif kind == "request":
            in_background(self._respond, message)
        elif kind == "ended":
            self.exit_code, self.error = message["exitCode"], message["error"]
            self.failed_renewal = message.get("failedRenewal")
            end = self.error or {"code": "E_INTERRUPTED", "message": "the member has ended"}
            self._locks.lose_all(FlockstepError(end["code"], end["message"]))

    def _respond(self, request: Json) -> None:
        response = response_to(request, self._serve[request["procedure"]], self._transfer)
        self._lines.say(None, type="respond", id=request["id"], **response)


class RelayMaster(Master):
    """A member that carries the messages of other processes, which may compute while it waits."""

    _TRAITS = {**Master._TRAITS, "relays": True}

    def communicator(self) -> RelayCommunicator:
        place = self._read_members()
        return RelayCommunicator(self._transfer, place, self._collectives.recovery)


_open_masters: set[Master] = set()


@functools.lru_cache(maxsize=None)
def _watch_program() -> None:
    """Once: keeps a fork, the end of a thread and the end of the program from holding items."""
    earlier_hook = threading.excepthook

    def after_fork() -> None:
        while _open_masters:
            _open_masters.pop()._lines.close_in_child()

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


def _warn_of_ignored(method: str, given: object, expected: str) -> None:
    """An exception would end programs that run with 0.2.0."""
    text = f"Master.{method}({given!r}) has no effect: the argument must be {expected}"
    warnings.warn(text, RuntimeWarning, stacklevel=3)


def _warn_of_open_master(directory: str) -> None:
    if any(each._dir == directory and each._lines.gone is None for each in list(_open_masters)):
        text = (
            f"this process already has an open Master in {directory}, perhaps because a notebook "
            "cell ran twice. Collectives wait for that member too, so close() it first."
        )
        warnings.warn(text, RuntimeWarning, stacklevel=3)
