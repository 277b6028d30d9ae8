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

from .._constants import DETAILS_CHARACTERS_MAX
from .._flockstep_error import FlockstepError, without_middle
from .._outages import through_outages
from .lines import Lines, in_background
from .pack import Json

_CONTENT_BYTES_MAX = 1024 * 1024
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
        def read_file() -> bytes:
            with open(self.path, "rb") as file:
                return file.read()

        return through_outages(self.path, read_file)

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
    request = {"type": "complete", "failed": without_middle(reason, DETAILS_CHARACTERS_MAX)}
    if isinstance(error, BaseException):
        lines = traceback.format_exception(type(error), error, error.__traceback__)
        request["stderr"] = without_middle("".join(lines), DETAILS_CHARACTERS_MAX)
    return request


def base64_of(content: bytes | str) -> str:
    data = content.encode() if isinstance(content, str) else content
    if len(data) > _CONTENT_BYTES_MAX:
        raise FlockstepError(
            "E_USAGE",
            f"{len(data)} bytes is over the 1 MiB limit for an item's `content` or `stdout`; "
            "publish large input with `path`, and write large output to a file in `item.out`",
        )
    return base64.b64encode(data).decode()
