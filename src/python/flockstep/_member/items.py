"""The items that a master claims."""
from __future__ import annotations

import base64
import dis
import os
import sys
import threading
import time
import traceback
import warnings
from typing import Any, Callable, Iterator

from .._flockstep_error import FlockstepError, without_middle
from .lines import Lines, in_background
from .pack import Json

_CONTENT_BYTES_MAX = 1024 * 1024
# Two such texts fit a line, even if each character is escaped.
_DETAILS_CHARACTERS_MAX = 64 * 1024
# As long as the agent waits for the end of an abandoned item.
_ABANDONED_SECONDS = 5


class Item:
    """A claimed input. One of complete, fail and release ends it, and returns the outcome."""

    def __init__(self, master: Any, message: Json) -> None:
        self.id: str = message["item"]
        self.token: int = message["token"]
        self.name: str | None = message["name"]
        self.path: str = message["path"]
        # The files that are left in this directory are published with the result.
        self.out: str = message["out"]
        self._master = master
        self._lines: Lines = master._lines
        self._key = ("item", self.id, self.token)
        self._thread = threading.current_thread()

    def read(self) -> bytes:
        with open(self.path, "rb") as file:
            return file.read()

    def complete(self, stdout: bytes | str = b"", exit_status: int = 0) -> str:
        return self._end(type="complete", exitStatus=exit_status, stdoutBase64=base64_of(stdout))

    def fail(self, reason: object) -> str:
        """The traceback of an exception, or a long reason, is stored as the standard error."""
        return self._end(**failure_of(str(reason), reason))

    def release(self) -> str:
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
                "this program still holds an item from an iterator such as "
                "enumerate(master.items()), which it has left. The job waits for that item until "
                "the program calls complete(), fail() or release()."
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
        raise FlockstepError("E_USAGE", f"{len(data)} bytes are more than 1 MiB: use a file")
    return base64.b64encode(data).decode()
