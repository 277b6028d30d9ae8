"""Copies between a buffer and a place in a file, in pieces of bounded size.

Short runs that lie close together are copied by data sieving: their whole range is read with one
call, and for a write it is changed and written back.
"""
from __future__ import annotations

import math
from collections.abc import Iterator

from ..._frames import Bytes
from ..buffers import Buffer
from ..layouts import Layout, contiguous
from .sections import halves, section, size_below
from .storage import Storage

PIECE_BYTES_MAX = 4 << 20
# Runs that are further apart on average get a call each.
_SIEVED_SPACING_MAX = 16 << 10
# Where some bytes belong in the file, and these bytes.
Piece = tuple[Layout, memoryview]


def write(storage: Storage, place: Layout, buffer: Buffer) -> None:
    if place.size == 0:
        return
    with storage.locked(place.true_lb, place.true_ub, is_written=True):
        for in_file, data in packed_pieces(place, buffer):
            _write_piece(storage, in_file, data)


def packed_pieces(place: Layout, buffer: Buffer) -> Iterator[Piece]:
    memory, layout = _memory_of(buffer)
    for in_file, in_memory in _pieces(place, layout):
        yield in_file, memoryview(in_memory.pack(memory))


def read(storage: Storage, place: Layout, buffer: Buffer) -> int:
    """Returns the number of bytes, which is short only at the end of the file."""
    if place.size == 0:
        return 0
    memory, layout = _memory_of(buffer)
    with storage.locked(place.true_lb, place.true_ub, is_written=False):
        if place.is_contiguous and buffer.view is not None:
            return storage.read_into(buffer.view, place.true_lb)
        done = 0
        for in_file, in_memory in _pieces(place, layout):
            data = _read_piece(storage, in_file)
            in_memory.unpack(memory, data)
            done += len(data)
            if len(data) < in_file.size:
                break
        return done


def _memory_of(buffer: Buffer) -> tuple[memoryview, Layout]:
    if buffer.view is not None:
        return buffer.view, contiguous(buffer.size)
    memory, layout, origin = buffer.location()
    return memory, section(layout, 0, layout.size, origin)


def _pieces(in_file: Layout, in_memory: Layout) -> Iterator[tuple[Layout, Layout]]:
    if max(in_file.size, in_file.extent if is_dense(in_file) else 0) <= PIECE_BYTES_MAX:
        yield in_file, in_memory
    else:
        for half in zip(halves(in_file), halves(in_memory)):
            yield from _pieces(*half)


def is_dense(piece: Layout) -> bool:
    runs = sum(math.prod(axis.repeats for axis in block.axes) for block in piece.blocks)
    return runs > 1 and piece.extent <= runs * _SIEVED_SPACING_MAX


def _write_piece(storage: Storage, piece: Layout, data: memoryview) -> None:
    if is_dense(piece) and storage.can_rewrite:
        whole = memoryview(bytearray(piece.extent))
        storage.read_into(whole, piece.lb)
        piece.unpack(whole, data, -piece.lb)
        storage.write(whole, piece.lb)
        return
    for offset, length in piece.runs():
        storage.write(data[:length], offset)
        data = data[length:]


def _read_piece(storage: Storage, piece: Layout) -> Bytes:
    if is_dense(piece):
        whole = memoryview(bytearray(piece.extent))
        end = piece.lb + storage.read_into(whole, piece.lb)
        return piece.pack(whole, -piece.lb)[:size_below(piece, end)]
    data, done = memoryview(bytearray(piece.size)), 0
    for offset, length in piece.runs():
        count = storage.read_into(data[done:done + length], offset)
        done += count
        if count < length:
            break
    return data[:done]
