"""The calls of `MPI.File` that read and write.

A nonblocking call, and the begin of a split collective, do all their work before they return.
"""
from __future__ import annotations

from collections.abc import Callable, Iterator

from ..agreement import on_all
from ..buffers import Buffer, buffer_of
from ..constants import ERR_REQUEST
from ..context import NO_MESSAGE
from ..errors import MpiError
from ..layouts import Layout
from ..matching import Operation
from ..requests import Request, request_for
from ..status import Status, describe
from . import copying
from .merging import write_merged
from .state import FileHandle, OpenFile

# Gives the position for a transfer of so many bytes, and moves the pointer that it uses.
_Locate = Callable[[OpenFile, int], int]
_Transfer = Callable[[object, _Locate], Operation]


def _at(offset: int) -> _Locate:
    return lambda file, _: file.view.position_of(offset)


def _individual(file: OpenFile, size: int) -> int:
    return file.advance(size)


def _shared(file: OpenFile, size: int) -> int:
    return file.shared_pointer.advance(size)


def _ordered(file: OpenFile, size: int) -> int:
    context = file.context
    sizes = on_all(context, "ordered", lambda: size)
    starts = on_all(context, "ordered", lambda: 0 if context.rank else _shared(file, sum(sizes)))
    return int(starts[0] + sum(sizes[:context.rank]))


class Transfers(FileHandle):
    def Read(self, buf: object, status: Status | None = None) -> None:
        describe(status, self._read(buf, _individual))

    def Write(self, buf: object, status: Status | None = None) -> None:
        describe(status, self._write(buf, _individual))

    def Read_at(self, offset: int, buf: object, status: Status | None = None) -> None:
        describe(status, self._read(buf, _at(offset)))

    def Write_at(self, offset: int, buf: object, status: Status | None = None) -> None:
        describe(status, self._write(buf, _at(offset)))

    def Read_shared(self, buf: object, status: Status | None = None) -> None:
        describe(status, self._read(buf, _shared))

    def Write_shared(self, buf: object, status: Status | None = None) -> None:
        describe(status, self._write(buf, _shared))

    def Read_all(self, buf: object, status: Status | None = None) -> None:
        describe(status, self._read_all(buf, _individual))

    def Write_all(self, buf: object, status: Status | None = None) -> None:
        describe(status, self._write_all(buf, _individual))

    def Read_at_all(self, offset: int, buf: object, status: Status | None = None) -> None:
        describe(status, self._read_all(buf, _at(offset)))

    def Write_at_all(self, offset: int, buf: object, status: Status | None = None) -> None:
        describe(status, self._write_all(buf, _at(offset)))

    def Read_ordered(self, buf: object, status: Status | None = None) -> None:
        describe(status, self._read_all(buf, _ordered))

    def Write_ordered(self, buf: object, status: Status | None = None) -> None:
        describe(status, self._write_all(buf, _ordered))

    def Iread(self, buf: object) -> Request:
        return request_for(self._read(buf, _individual))

    def Iwrite(self, buf: object) -> Request:
        return request_for(self._write(buf, _individual))

    def Iread_at(self, offset: int, buf: object) -> Request:
        return request_for(self._read(buf, _at(offset)))

    def Iwrite_at(self, offset: int, buf: object) -> Request:
        return request_for(self._write(buf, _at(offset)))

    def Iread_shared(self, buf: object) -> Request:
        return request_for(self._read(buf, _shared))

    def Iwrite_shared(self, buf: object) -> Request:
        return request_for(self._write(buf, _shared))

    Iread_all, Iwrite_all, Iread_at_all, Iwrite_at_all = Iread, Iwrite, Iread_at, Iwrite_at

    def Read_all_begin(self, buf: object) -> None:
        self._begin(self._read_all, buf, _individual)

    def Write_all_begin(self, buf: object) -> None:
        self._begin(self._write_all, buf, _individual)

    def Read_at_all_begin(self, offset: int, buf: object) -> None:
        self._begin(self._read_all, buf, _at(offset))

    def Write_at_all_begin(self, offset: int, buf: object) -> None:
        self._begin(self._write_all, buf, _at(offset))

    def Read_ordered_begin(self, buf: object) -> None:
        self._begin(self._read_all, buf, _ordered)

    def Write_ordered_begin(self, buf: object) -> None:
        self._begin(self._write_all, buf, _ordered)

    def _end(self, buf: object, status: Status | None = None) -> None:
        file = self._require()
        if file.split is None:
            raise MpiError(ERR_REQUEST, "no split collective is active on this file")
        describe(status, file.split)
        file.split = None

    Read_all_end = Read_at_all_end = Read_ordered_end = _end
    Write_all_end = Write_at_all_end = Write_ordered_end = _end

    def _begin(self, transfer: _Transfer, buf: object, locate: _Locate) -> None:
        file = self._require()
        if file.split is not None:
            raise MpiError(ERR_REQUEST, "another split collective is still active on this file")
        file.split = transfer(buf, locate)

    def _read_all(self, buf: object, locate: _Locate) -> Operation:
        """Returns when all ranks are done. If one fails, all raise its error."""
        own: list[Operation] = []
        on_all(self._require().context, "Read_all", lambda: own.append(self._read(buf, locate)))
        return own[0]

    def _write_all(self, buf: object, locate: _Locate) -> Operation:
        """Returns when all ranks are done. If one fails, all raise its error."""
        file, buffer = self._require(), buffer_of(buf)
        deferred: Iterator[copying.Piece] = iter(())

        def write_or_defer() -> bool:
            nonlocal deferred
            place = _place_of(file, buffer, locate, writes=True)
            if file.merges_writes and copying.is_dense(place):
                deferred = copying.packed_pieces(place, buffer)
                return True
            copying.write(file.storage, place, buffer)
            return False

        if any(on_all(file.context, "Write_all", write_or_defer)):
            write_merged(file.context, file.storage, deferred)
        return _completed(buffer.size)

    def _read(self, buf: object, locate: _Locate) -> Operation:
        file, buffer = self._require(), buffer_of(buf, is_written=True)
        place = _place_of(file, buffer, locate, writes=False)
        return _completed(copying.read(file.storage, place, buffer))

    def _write(self, buf: object, locate: _Locate) -> Operation:
        file, buffer = self._require(), buffer_of(buf)
        copying.write(file.storage, _place_of(file, buffer, locate, writes=True), buffer)
        return _completed(buffer.size)


def _place_of(file: OpenFile, buffer: Buffer, locate: _Locate, writes: bool) -> Layout:
    file.check_access(writes)
    position = locate(file, buffer.size)
    if buffer.size == 0 or (file.view.is_empty and not writes):
        return Layout()
    return file.view.place(position, buffer.size)


def _completed(size: int) -> Operation:
    operation = Operation(is_done=True)
    operation.message = NO_MESSAGE._replace(size=size)
    return operation
