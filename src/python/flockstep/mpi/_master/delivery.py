"""Writes frames to one rank, and holds the pieces of large messages until it fetches them."""
from __future__ import annotations

import os

from .._frames import READ_BYTES, Bytes
from .._store import Store
from .outbox import Outbox


class Delivery:
    def __init__(self, descriptor: int, store: Store) -> None:
        self.descriptor, self._store = descriptor, store
        # All that was queued for the rank's current program. Held pieces do not count.
        self.bytes_queued = 0
        self.is_open = True
        self._outbox = Outbox(store)
        self._unwritten: Bytes = b""
        # By the id of their message: the key and the length of each piece.
        self._held: dict[bytes, list[tuple[int, int]]] = {}

    def put(self, frame: bytes) -> None:
        if self.is_open:
            self.bytes_queued += len(frame)
            self._outbox.put(frame)

    def put_stored(self, key: int, length: int, message_id: bytes = b"") -> None:
        if message_id in self._held:
            self._held[message_id].append((key, length))
        else:
            self.bytes_queued += length
            self._outbox.put_stored(key)

    def hold(self, message_id: bytes) -> None:
        self._held[message_id] = []

    def fetch(self, message_id: bytes) -> None:
        """Pieces that come later are not held."""
        for key, length in self._held.pop(message_id, ()):
            self.put_stored(key, length)

    def write(self) -> bool:
        """Writes what the pipe takes. Returns whether more is queued."""
        while data := self._unwritten or self._outbox.take(READ_BYTES):
            self._unwritten = data
            try:
                written = os.write(self.descriptor, data)
                self._unwritten = memoryview(data)[written:] if written < len(data) else b""
            except BlockingIOError:
                return True
            except BrokenPipeError:
                self.close()
        return False

    def restart(self) -> None:
        self.close()
        self.is_open, self.bytes_queued = True, 0

    def close(self) -> None:
        """Drops what the rank will never read."""
        for message_id in list(self._held):
            self.fetch(message_id)
        self._outbox.clear()
        self.is_open, self._unwritten = False, b""
