"""The frames that wait for one rank or master, in their order."""
from __future__ import annotations

import collections

from .._frames import READ_BYTES
from .._store import Store


class Outbox:
    """It has no limit, so that no sender waits for a receiver."""

    def __init__(self, store: Store) -> None:
        self._store = store
        self._keys: collections.deque[int] = collections.deque()
        # The newest frames. They become one record, so that a small frame needs no key.
        self._tail = bytearray()

    def __bool__(self) -> bool:
        return bool(self._tail or self._keys)

    def put(self, frame: bytes) -> None:
        if len(frame) >= READ_BYTES:
            return self.put_stored(self._store.put(frame))
        self._tail += frame
        if len(self._tail) >= READ_BYTES:
            self._store_tail()

    def put_stored(self, key: int) -> None:
        self._store_tail()
        self._keys.append(key)

    def take(self, enough_bytes: int) -> bytes:
        """The oldest frames, each of them whole."""
        if not self._keys:
            frames = bytes(self._tail)
            self._tail.clear()
            return frames
        self._store_tail()
        parts = []
        while self._keys and enough_bytes > 0:
            parts.append(self._store.take(self._keys.popleft()))
            enough_bytes -= len(parts[-1])
        return b"".join(parts)

    def clear(self) -> None:
        self._tail.clear()
        while self._keys:
            self._store.release(self._keys.popleft())

    def _store_tail(self) -> None:
        if self._tail:
            self._keys.append(self._store.put(bytes(self._tail)))
            self._tail.clear()
