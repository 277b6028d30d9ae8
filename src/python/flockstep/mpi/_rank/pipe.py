"""A rank's pipes to and from its master."""
from __future__ import annotations

import os
import select
import signal
import threading
from collections.abc import Iterable, Sequence

from .._frames import MESSAGE, OFFER, PIECE, PIECE_BYTES, READ_BYTES, Bytes, Frame, Parser, head_of
from .._notices import Attached, FromRank, Start, frame_of, notice_in

# The signals that programs handle.
_SIGNALS = [
    signal.Signals[f"SIG{name}"] for name in "ALRM CHLD HUP INT PROF TERM USR1 USR2 XCPU".split()
]


class Pipe:
    def __init__(self, incoming: int, outgoing: int) -> None:
        self.incoming, self._outgoing = incoming, outgoing
        self.bytes_read = 0
        self._parser = Parser()
        self._writing = threading.RLock()
        self._early: list[Frame] = []

    def attach(self) -> Start | None:
        """Waits for the first frame. None if the master has ended."""
        while not self._early:
            data = os.read(self.incoming, READ_BYTES)
            if not data:
                return None
            self.bytes_read += len(data)
            self._early = self._parser.feed(data)
        os.set_blocking(self.incoming, False)
        start = notice_in(self._early.pop(0).body)
        assert isinstance(start, Start)
        self.tell(Attached(os.getpid()))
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
            self.bytes_read += len(data)
        return frames

    def send(self, ranks: Sequence[int], envelope: bytes, data: Bytes) -> None:
        """The master always reads, so this waits for no other rank."""
        self._write(head_of(MESSAGE, ranks, len(envelope) + len(data)) + envelope, data)

    def send_large(
        self, ranks: Sequence[int], message_id: bytes, envelope: bytes, data: Bytes
    ) -> None:
        view = memoryview(data)
        parts: list[tuple[int, Bytes]] = [(OFFER, envelope)]
        parts += ((PIECE, view[at:at + PIECE_BYTES]) for at in range(0, len(view), PIECE_BYTES))
        self._write_uninterrupted(
            (head_of(kind, ranks, len(message_id) + len(part)) + message_id, part)
            for kind, part in parts
        )

    def tell(self, notice: FromRank) -> None:
        self._write(frame_of(notice))

    def _write(self, head: bytes, data: Bytes = b"") -> None:
        if len(head) + len(data) > select.PIPE_BUF:
            return self._write_uninterrupted([(head, data)])
        with self._writing:
            os.write(self._outgoing, head + data)

    def _write_uninterrupted(self, frames: Iterable[tuple[bytes, Bytes]]) -> None:
        """A signal handler that sends or raises must not do so within a message."""
        with self._writing:
            blocked = signal.pthread_sigmask(signal.SIG_BLOCK, ())
            try:
                signal.pthread_sigmask(signal.SIG_BLOCK, _SIGNALS)
                for head, data in frames:
                    written = os.writev(self._outgoing, [head, data])
                    while written < len(head) + len(data):
                        rest = memoryview(data)[max(0, written - len(head)):]
                        written += os.writev(self._outgoing, [head[written:], rest])
            finally:
                signal.pthread_sigmask(signal.SIG_SETMASK, blocked)
