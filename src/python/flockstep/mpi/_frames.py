"""What travels between a rank and its master, and between masters."""
from __future__ import annotations

import struct
from collections.abc import Sequence
from typing import Any, NamedTuple, Union

Bytes = Union[bytes, bytearray, memoryview]
Json = dict[str, Any]

# A message for the frame's ranks: its envelope and its data. Only ranks look into the body.
MESSAGE = 0
# A control message of _notices.py.
NOTICE = 1
# The beginning of a large message: its id and its envelope.
OFFER = 2
# That id, and the next data. The receiver's master holds it until a receive has matched.
PIECE = 3
# From a rank to its master: it is blocked, after reading so many bytes. See _master/batching.py.
IDLE = 4
BYTES_READ = struct.Struct("<Q")

# The sender's global rank, and its serial number for the message.
MESSAGE_ID = struct.Struct("<qQ")

# The most that a pipe holds.
READ_BYTES = 64 * 1024
# A message with more data than this is large, and travels in pieces of this size.
PIECE_BYTES = 256 * 1024

# The kind, the number of ranks, and the length of the body.
_HEADER = struct.Struct("<BIQ")


class Frame(NamedTuple):
    kind: int
    ranks: tuple[int, ...]
    body: bytes


def head_of(kind: int, ranks: Sequence[int], body_bytes: int) -> bytes:
    return _HEADER.pack(kind, len(ranks), body_bytes) + struct.pack(f"<{len(ranks)}Q", *ranks)


class Parser:
    """Finds the frames in a stream of bytes. It cuts a long PIECE, and so never holds much.

    Each body is copied once. A buffer that grows and shrinks for each piece would make the
    allocator return its pages to the kernel, and fault them in again.
    """

    def __init__(self, is_eager: bool = False) -> None:
        """An eager parser also cuts a PIECE where the data of each `feed` end."""
        self._is_eager = is_eager
        self._partial_head = b""
        # The frame whose body is incomplete. It has only the prefix that each cut repeats.
        self._open = Frame(MESSAGE, (), b"")
        self._parts: list[memoryview] = []
        self._held_bytes = self._missing_bytes = 0

    def feed(self, data: Bytes) -> list[Frame]:
        """The caller must not change the data afterwards."""
        if self._partial_head:
            data, self._partial_head = self._partial_head + data, b""
        frames: list[Frame] = []
        at = 0
        while at < len(data):
            take = self._continue_frame if self._missing_bytes else self._begin_frame
            at = take(data, at, frames)
        return frames

    def _begin_frame(self, data: Bytes, at: int, frames: list[Frame]) -> int:
        """Returns the position after the bytes that it has taken."""
        if len(data) - at >= _HEADER.size:
            kind, count, length = _HEADER.unpack_from(data, at)
            start: int = at + _HEADER.size + 8 * count
            prefix_bytes = MESSAGE_ID.size if kind == PIECE else 0
            if start + prefix_bytes <= len(data):
                ranks = struct.unpack_from(f"<{count}Q", data, at + _HEADER.size)
                end: int = start + length
                if end <= len(data) and length <= PIECE_BYTES:
                    frames.append(Frame(kind, ranks, bytes(data[start:end])))
                    return end
                self._open = Frame(kind, ranks, bytes(data[start:start + prefix_bytes]))
                self._missing_bytes = length - prefix_bytes
                return start + prefix_bytes
        self._partial_head = bytes(data[at:])
        return len(data)

    def _continue_frame(self, data: Bytes, at: int, frames: list[Frame]) -> int:
        kind, ranks, prefix = self._open
        wanted = self._missing_bytes
        if kind == PIECE:
            wanted = min(wanted, PIECE_BYTES - self._held_bytes)
        part = memoryview(data)[at:at + wanted]
        self._parts.append(part)
        self._held_bytes += len(part)
        self._missing_bytes -= len(part)
        if len(part) == wanted or (kind == PIECE and self._is_eager):
            frames.append(Frame(kind, ranks, b"".join([prefix, *self._parts])))
            self._parts, self._held_bytes = [], 0
        return at + len(part)
