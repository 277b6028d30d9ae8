"""A rank's pipes to and from its master."""
from __future__ import annotations

import json
import os
import threading
from collections.abc import Sequence

from .._frames import MESSAGE, READ_BYTES, Bytes, Frame, Json, Parser, head_of, notice_frame

# Up to this size, joining the parts of a frame costs less than a second write.
_JOINED_BYTES_MAX = 16 * 1024


class Pipe:
    def __init__(self, incoming: int, outgoing: int) -> None:
        self.incoming, self._outgoing = incoming, outgoing
        self.frames_read = 0
        self._parser = Parser()
        self._writing = threading.RLock()
        self._early: list[Frame] = []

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

    def read(self) -> list[Frame] | None:
        """The frames that one read completes. None if there is nothing to read."""
        frames, self._early = self._early, []
        if not frames:
            try:
                data = os.read(self.incoming, READ_BYTES)
            except BlockingIOError:
                return None
            if not data:
                os._exit(1)
            frames = self._parser.feed(data)
        self.frames_read += len(frames)
        return frames

    def send(self, ranks: Sequence[int], envelope: bytes, data: Bytes) -> None:
        """The master always reads, so this waits for no other rank."""
        head = head_of(MESSAGE, ranks, len(envelope) + len(data)) + envelope
        self._write(*([head + data] if len(data) <= _JOINED_BYTES_MAX else [head, data]))

    def tell(self, notice: Json) -> None:
        self._write(notice_frame(notice))

    def _write(self, *parts: Bytes) -> None:
        with self._writing:
            for part in parts:
                written = os.write(self._outgoing, part)
                while written < len(part):
                    written += os.write(self._outgoing, memoryview(part)[written:])
