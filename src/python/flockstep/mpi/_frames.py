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

# The sender's rank in the world, and its serial number for the message.
MESSAGE_ID = struct.Struct("<iQ")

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
    return _HEADER.pack(kind, len(ranks), body_bytes) + struct.pack(f"<{len(ranks)}I", *ranks)


class Parser:
    """Finds the frames in a stream of bytes. It cuts a long PIECE, and so never holds much."""

    def __init__(self) -> None:
        self._rest = bytearray()

    def feed(self, data: Bytes) -> list[Frame]:
        rest, frames, at = self._rest, [], 0
        rest += data
        with memoryview(rest) as view:
            while len(rest) - at >= _HEADER.size:
                kind, count, length = _HEADER.unpack_from(rest, at)
                start = at + _HEADER.size + 4 * count
                taken = min(length, MESSAGE_ID.size + PIECE_BYTES) if kind == PIECE else length
                if start + taken > len(rest):
                    break
                ranks = struct.unpack_from(f"<{count}I", rest, at + _HEADER.size)
                at = start + taken
                body = bytes(view[start:at])
                frames.append(Frame(kind, ranks, body))
                if taken < length:
                    # The remainder gets a head of its own, in the place of bytes that were taken.
                    head = head_of(PIECE, ranks, length - PIECE_BYTES) + body[:MESSAGE_ID.size]
                    view[at - len(head):at] = head
                    at -= len(head)
        del rest[:at]
        return frames
