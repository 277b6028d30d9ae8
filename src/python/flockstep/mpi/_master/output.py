"""Joins the outputs of the ranks, so that no line has text of two."""
from __future__ import annotations

import math
import os
import select
import time

# A longer line is passed on in pieces.
_LINE_BYTES_MAX = 1024 * 1024


class Output:
    """Standard output or standard error. A write raises OSError if it is closed or full."""

    def __init__(self, descriptor: int) -> None:
        self._descriptor = descriptor
        # A terminal shows a prompt at once.
        self._is_terminal = os.isatty(descriptor)
        self._held: dict[int, bytearray] = {}
        # The ranks whose current line has a carriage return. A progress bar must show at once.
        self._redrawing: set[int] = set()
        # The rank whose line is begun and not ended.
        self._unfinished: int | None = None
        # When the current write began. A reader that has stopped reading blocks it for ever.
        self.writing_since = math.inf

    def take(self, rank: int, data: bytes) -> None:
        held = self._held.setdefault(rank, bytearray())
        last = data.rfind(b"\n")
        if data.rfind(b"\r") > last:
            self._redrawing.add(rank)
        elif last >= 0:
            self._redrawing.discard(rank)
        end = 0 if last < 0 else len(held) + last + 1
        held += data
        if self._is_terminal or rank in self._redrawing or len(held) - end > _LINE_BYTES_MAX:
            end = len(held)
        self._pass_on(rank, end)

    def flush(self) -> None:
        """Writes the last lines, which lack their newline."""
        for rank, held in self._held.items():
            self._pass_on(rank, len(held))

    def finish(self, rank: int) -> None:
        """Writes the last line of a rank that has ended, and forgets the rank."""
        try:
            self._pass_on(rank, len(self._held.get(rank, b"")))
        finally:
            self._held.pop(rank, None)
            self._redrawing.discard(rank)

    def say(self, text: str) -> None:
        """Writes lines of the master itself."""
        self.take(-1, f"{text}\n".encode(errors="backslashreplace"))

    def _pass_on(self, rank: int, end: int) -> None:
        if end == 0:
            return
        held = self._held[rank]
        data = (b"" if self._unfinished in (None, rank) else b"\n") + held[:end]
        del held[:end]
        self._unfinished = None if data.endswith(b"\n") else rank
        self._write(data)

    def _write(self, data: bytes) -> None:
        """Masters may share a pipe, in which only small writes stay whole."""
        at = 0
        while at < len(data):
            end = data.rfind(b"\n", at, at + select.PIPE_BUF) + 1
            end = end or data.find(b"\n", at) + 1 or len(data)
            self.writing_since = time.monotonic()
            try:
                at += os.write(self._descriptor, data[at:end])
            except BlockingIOError:
                select.select([], [self._descriptor], [])
            finally:
                self.writing_since = math.inf
