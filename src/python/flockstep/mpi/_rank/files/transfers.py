"""The calls of `MPI.File` that read and write.

A nonblocking call, and the begin of a split collective, do all their work before they return.
"""
from __future__ import annotations

from collections.abc import Callable

from ..agreement import on_all
from ..buffers import Buffer, buffer_of
from ..constants import ERR_REQUEST
from ..context import NO_MESSAGE
from ..errors import MpiError
from ..matching import Operation
from ..requests import Request, request_for
from ..status import Status, describe
from . import copying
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
        describe(status, self._together(self._read, buf, _individual))

    def Write_all(self, buf: object, status: Status | None = None) -> None:
        describe(status, self._together(self._write, buf, _individual))

    def Read_at_all(self, offset: int, buf: object, status: Status | None = None) -> None:
        describe(status, self._together(self._read, buf, _at(offset)))

    def Write_at_all(self, offset: int, buf: object, status: Status | None = None) -> None:
        describe(status, self._together(self._write, buf, _at(offset)))

    def Read_ordered(self, buf: object, status: Status | None = None) -> None:
        describe(status, self._together(self._read, buf, _ordered))

    def Write_ordered(self, buf: object, status: Status | None = None) -> None:
        describe(status, self._together(self._write, buf, _ordered))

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
        self._begin(self._read, buf, _individual)

    def Write_all_begin(self, buf: object) -> None:
        self._begin(self._write, buf, _individual)

    def Read_at_all_begin(self, offset: int, buf: object) -> None:
        self._begin(self._read, buf, _at(offset))

    def Write_at_all_begin(self, offset: int, buf: object) -> None:
        self._begin(self._write, buf, _at(offset))

    def Read_ordered_begin(self, buf: object) -> None:
        self._begin(self._read, buf, _ordered)

    def Write_ordered_begin(self, buf: object) -> None:
        self._begin(self._write, buf, _ordered)

    def _end(self, buf: object, status: Status | None = None) -> None:
        file = self._require()
        if file.split is None:
            raise MpiError(ERR_REQUEST, "no split collective has begun on this file")
        describe(status, file.split)
        file.split = None

    Read_all_end = Read_at_all_end = Read_ordered_end = _end
    Write_all_end = Write_at_all_end = Write_ordered_end = _end

    def _begin(self, transfer: _Transfer, buf: object, locate: _Locate) -> None:
        file = self._require()
        if file.split is not None:
            raise MpiError(ERR_REQUEST, "another split collective has not ended on this file")
        file.split = self._together(transfer, buf, locate)

    def _together(self, transfer: _Transfer, buf: object, locate: _Locate) -> Operation:
        """Returns when all ranks are done. If one fails, all raise its error."""
        own: list[Operation] = []
        context = self._require().context
        on_all(context, transfer.__name__, lambda: own.append(transfer(buf, locate)))
        return own[0]

    def _read(self, buf: object, locate: _Locate) -> Operation:
        return self._copy(buffer_of(buf, is_written=True), locate, writes=False)

    def _write(self, buf: object, locate: _Locate) -> Operation:
        return self._copy(buffer_of(buf), locate, writes=True)

    def _copy(self, buffer: Buffer, locate: _Locate, writes: bool) -> Operation:
        file, size = self._require(), buffer.size
        file.check_access(writes)
        position = locate(file, size)
        if size > 0 and writes:
            copying.write(file.storage, file.view.place(position, size), buffer)
        elif size > 0:
            size = copying.read(file.storage, file.view.place(position, size), buffer)
        operation = Operation(is_done=True)
        operation.message = NO_MESSAGE._replace(size=size)
        return operation
