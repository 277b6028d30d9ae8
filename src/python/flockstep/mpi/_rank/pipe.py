"""A rank's pipes to and from its master."""
from __future__ import annotations

import os
import select
import signal
import threading
from collections.abc import Iterable, Sequence

from .._frames import (
    MESSAGE, NOTICE, OFFER, PIECE, PIECE_BYTES, READ_BYTES, Bytes, Frame, Parser, head_of,
)
from .._notices import START_MARK, Attached, FromRank, Proceed, Start, Waiting, frame_of, notice_in

# The signals that programs handle.
_SIGNALS = [
    signal.Signals[f"SIG{name}"] for name in "ALRM CHLD HUP INT PROF TERM USR1 USR2 XCPU".split()
]


class Pipe:
    def __init__(self, incoming: int, outgoing: int) -> None:
        self.incoming, self._outgoing = incoming, outgoing
        self.bytes_read = 0
        # As in `Start`.
        self.program = 0
        self._parser = Parser()
        self._writing = threading.RLock()
        self._early: list[Frame] = []

    def attach(self) -> Start | None:
        """Waits for the first frame. None if the master has ended."""
        os.set_blocking(self.incoming, True)
        try:
            self.tell(Attached(os.getpid()))
            start = self._read_start()
            if start.program > 0:
                self._wait_for_others()
        except (BrokenPipeError, EOFError):
            return None
        os.set_blocking(self.incoming, False)
        self.program = start.program
        return start

    def _read_start(self) -> Start:
        data = b""
        while START_MARK not in data:
            data = data[-len(START_MARK):] + self._read_bytes()
        data = data.partition(START_MARK)[2]
        self.bytes_read = len(START_MARK) + len(data)
        self._early = self._parser.feed(data)
        while not self._early:
            self._early = self._parser.feed(self._read_bytes())
        start = notice_in(self._early.pop(0).body)
        assert isinstance(start, Start)
        return start

    def _wait_for_others(self) -> None:
        """A message to a rank that still runs its earlier program would be lost."""
        frames, self._early = self._early, []
        while True:
            for index, frame in enumerate(frames):
                if frame.kind == NOTICE and isinstance(notice_in(frame.body), Proceed):
                    self._early += frames[index + 1:]
                    return
                self._early.append(frame)
            self.tell(Waiting("waiting in Init of a further program", True, self.bytes_read))
            frames = self._parser.feed(self._read_bytes())

    def _read_bytes(self) -> bytes:
        data = os.read(self.incoming, READ_BYTES)
        if not data:
            raise EOFError
        self.bytes_read += len(data)
        return data

    def is_readable(self) -> bool:
        return bool(self._early or select.select([self.incoming], [], [], 0)[0])

    def read(self) -> list[Frame]:
        """The frames that one read completes."""
        frames, self._early = self._early, []
        try:
            return frames or self._parser.feed(self._read_bytes())
        except BlockingIOError:
            return []
        except EOFError:
            os._exit(1)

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
