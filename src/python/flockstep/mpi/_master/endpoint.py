"""The master's side of one rank: the frames that wait for it, and what it is known to do."""
from __future__ import annotations

import collections
import itertools
import os

from .._frames import READ_BYTES, Bytes, Frame, Json, Parser
from .children import Child

_PARTS_PER_WRITE = 64


class Endpoint:
    def __init__(self, rank: int, child: Child) -> None:
        self.rank, self.child = rank, child
        self.has_finalized = False
        # Whether its program has called `sys.exit` with a status other than 0.
        self.has_exited = False
        # The checksum of its collectives, once it has ended.
        self.collectives: int | None = None
        # The rank's last notice of a wait, until a frame passes in either direction.
        self.wait: Json | None = None
        self._parser = Parser()
        self._outgoing: collections.deque[Bytes] = collections.deque()
        self._frames_sent = 0
        for descriptor in child.pipes:
            os.set_blocking(descriptor, False)

    @property
    def has_ended(self) -> bool:
        return self.child.status is not None

    def note_wait(self, wait: Json) -> None:
        """A frame that the rank had not read yet may end its wait."""
        self.wait = wait if wait["frames"] == self._frames_sent else None

    def parse(self, data: bytes) -> list[Frame]:
        self.wait = None
        return self._parser.feed(data)

    def put(self, *parts: bytes) -> None:
        """Queues one frame. The queue has no limit, so that no sender waits for a receiver."""
        self.wait = None
        self._frames_sent += 1
        if not self.has_ended:
            self._outgoing.extend(parts)

    def write(self) -> bool:
        """Writes what the pipe takes. Returns whether more is queued."""
        outgoing = self._outgoing
        while outgoing:
            parts = list(itertools.islice(outgoing, _PARTS_PER_WRITE))
            try:
                written = os.writev(self.child.pipes.to_rank, parts)
            except BlockingIOError:
                return True
            except BrokenPipeError:
                outgoing.clear()
                break
            while outgoing and len(outgoing[0]) <= written:
                written -= len(outgoing.popleft())
            if written:
                outgoing[0] = memoryview(outgoing[0])[written:]
        return False


def read_ready(descriptor: int) -> bytes | None:
    """None if there is nothing yet, and no bytes at the end."""
    try:
        return os.read(descriptor, READ_BYTES)
    except BlockingIOError:
        return None
