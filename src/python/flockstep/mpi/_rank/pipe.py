"""A rank's pipes to and from its master."""
from __future__ import annotations

import json
import os
import select
import signal
import threading
from collections.abc import Sequence

from .._frames import MESSAGE, READ_BYTES, Bytes, Frame, Json, Parser, head_of, notice_frame
from .._notices import FromRank, Start, frame_of

# The signals that programs handle.
_SIGNALS = [
    signal.Signals[f"SIG{name}"] for name in "ALRM CHLD HUP INT PROF TERM USR1 USR2 XCPU".split()
]


class Pipe:
    def __init__(self, incoming: int, outgoing: int) -> None:
        self.incoming, self._outgoing = incoming, outgoing
        self.frames_read = 0
        self._parser = Parser()
        self._writing = threading.RLock()
        self._early: list[Frame] = []

    def attach(self) -> Start | None:
        """Waits for the first frame. None if the master has ended."""
        start = self.read_start()
        return None if start is None else Start(start["rank"], *start["blocks"])

    def read_start(self) -> Json | None:
        """Waits for the first frame. None if the master has ended."""
        while not self._early:
            data = os.read(self.incoming, READ_BYTES)
            if not data:
                return None
            self._early = self._parser.feed(data)
        os.set_blocking(self.incoming, False)
        self.frames_read = 1
        start: Json = json.loads(self._early.pop(0).body)
        return start

    def is_readable(self) -> bool:
        return bool(self._early or select.select([self.incoming], [], [], 0)[0])

    def read(self) -> list[Frame]:
        """The frames that one read completes."""
        frames, self._early = self._early, []
        if not frames:
            try:
                data = os.read(self.incoming, READ_BYTES)
            except BlockingIOError:
                return []
            if not data:
                os._exit(1)
            frames = self._parser.feed(data)
        self.frames_read += len(frames)
        return frames

    def send(self, ranks: Sequence[int], envelope: bytes, data: Bytes) -> None:
        """The master always reads, so this waits for no other rank."""
        self._write(head_of(MESSAGE, ranks, len(envelope) + len(data)) + envelope, data)

    def tell(self, notice: FromRank | Json) -> None:
        self._write(notice_frame(notice) if isinstance(notice, dict) else frame_of(notice))

    def _write(self, head: bytes, data: Bytes = b"") -> None:
        """A signal handler that sends or raises must not do so within a frame."""
        with self._writing:
            if len(head) + len(data) <= select.PIPE_BUF:
                os.write(self._outgoing, head + data)
                return
            blocked = signal.pthread_sigmask(signal.SIG_BLOCK, ())
            try:
                signal.pthread_sigmask(signal.SIG_BLOCK, _SIGNALS)
                written = os.writev(self._outgoing, [head, data])
                while written < len(head) + len(data):
                    rest = memoryview(data)[max(0, written - len(head)):]
                    written += os.writev(self._outgoing, [head[written:], rest])
            finally:
                signal.pthread_sigmask(signal.SIG_SETMASK, blocked)
