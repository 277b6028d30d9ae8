"""The methods of a communicator that pass a message from one rank to another.

Without `--check`, every send but a synchronous one is buffered, so the other modes are the same.
"""
from __future__ import annotations

from typing import Any

from .buffers import Buffer, buffer_of
from .constants import ANY_SOURCE, ANY_TAG, ERR_REQUEST, PROC_NULL
from .context import NO_MESSAGE, CommHandle, Context, posted
from .errors import MpiError
from .matching import Message as Arrived
from .matching import Operation, Receive
from .numbering import Numbered
from .pickling import dumped, loaded
from .requests import Request, request_for
from .status import Status, describe
from .world import world


def buffer_for(buf: object, peer: int, is_written: bool = False) -> Buffer:
    return buffer_of(None if peer == PROC_NULL else buf, is_written)


def wanted_into(context: Context, target: Buffer, source: int, tag: int) -> Receive:
    receive = context.wanted(source, tag, target.view)
    receive.unpack = target.write
    return receive


def _received(receive: Receive, status: Status | None) -> memoryview:
    try:
        world.engine().wait(receive)
    finally:
        describe(status, receive)
    assert receive.message is not None
    return receive.message.data


def _joined(sent: Operation, receive: Receive) -> Operation:
    """Returns the operation of `Isendrecv`. Only `--check` leaves its send incomplete."""
    return receive


class Message(Numbered):
    """A message that a probe has taken, so that no other receive can get it."""

    def __init__(self, message: Message | None = None) -> None:
        self._arrived: Arrived | None = None if message is None else message._arrived

    def __bool__(self) -> bool:
        return self._arrived is not None

    def __eq__(self, other: object) -> bool:
        if not isinstance(other, Message):
            return NotImplemented
        return self._arrived is other._arrived

    def free(self) -> None:
        if self is not MESSAGE_NO_PROC:
            self._arrived = None

    @staticmethod
    def Probe(comm: Messages, *wanted: Any, **named: Any) -> Message:
        return comm.Mprobe(*wanted, **named)

    @staticmethod
    def Iprobe(comm: Messages, *wanted: Any, **named: Any) -> Message | None:
        return comm.Improbe(*wanted, **named)

    probe, iprobe = Probe, Iprobe

    def Recv(self, buf: object, status: Status | None = None) -> None:
        self.Irecv(buf).wait(status)

    def Irecv(self, buf: object) -> Request:
        source = 0 if self._arrived is None else self._arrived.source
        return request_for(self._match(buffer_for(buf, source, is_written=True)))

    def recv(self, status: Status | None = None) -> Any:
        return self.irecv().wait(status)

    def irecv(self) -> Request:
        return request_for(self._match(None), has_object=True)

    def _identity(self) -> int:
        return id(self._arrived)

    def _match(self, target: Buffer | None) -> Receive:
        arrived = self._arrived
        if arrived is None:
            raise MpiError(ERR_REQUEST, "the message is MESSAGE_NULL")
        Message.free(self)
        view, unpack = (None, None) if target is None else (target.view, target.write)
        receive = Receive(arrived.context, arrived.source, arrived.tag, arrived.origin, view)
        receive.unpack = unpack
        world.engine().match(receive, arrived)
        return receive


def _message_for(arrived: Arrived | None) -> Message:
    message = Message()
    message._arrived = arrived
    return message


MESSAGE_NULL = Message()
MESSAGE_NO_PROC = _message_for(NO_MESSAGE)


class Messages(CommHandle):
    """Its public methods never call each other through `self`: a subclass may replace one."""

    def Send(self, buf: object, dest: int, tag: int = 0) -> None:
        self._context.send(buffer_for(buf, dest).read(), dest, tag)

    def Isend(self, buf: object, dest: int, tag: int = 0) -> Request:
        return request_for(self._context.send(buffer_for(buf, dest).read(), dest, tag))

    def Ssend(self, buf: object, dest: int, tag: int = 0) -> None:
        Messages.Issend(self, buf, dest, tag).wait()

    def Issend(self, buf: object, dest: int, tag: int = 0) -> Request:
        data = buffer_for(buf, dest).read()
        return request_for(self._context.send(data, dest, tag, is_synchronous=True))

    Bsend = Rsend = Send
    Ibsend = Irsend = Isend

    def send(self, obj: object, dest: int, tag: int = 0) -> None:
        self._context.send(dumped(obj), dest, tag)

    def isend(self, obj: object, dest: int, tag: int = 0) -> Request:
        return request_for(self._context.send(dumped(obj), dest, tag))

    def ssend(self, obj: object, dest: int, tag: int = 0) -> None:
        Messages.issend(self, obj, dest, tag).wait()

    def issend(self, obj: object, dest: int, tag: int = 0) -> Request:
        return request_for(self._context.send(dumped(obj), dest, tag, is_synchronous=True))

    bsend, ibsend = send, isend

    def Recv(
        self, buf: object, source: int = ANY_SOURCE, tag: int = ANY_TAG,
        status: Status | None = None,
    ) -> None:
        _received(posted(self._wanted_into(buf, source, tag)), status)

    def Irecv(self, buf: object, source: int = ANY_SOURCE, tag: int = ANY_TAG) -> Request:
        return request_for(posted(self._wanted_into(buf, source, tag)))

    def recv(
        self, buf: object = None, source: int = ANY_SOURCE, tag: int = ANY_TAG,
        status: Status | None = None,
    ) -> Any:
        """mpi4py takes `buf` as room for the pickle. Here an object of any size arrives."""
        return loaded(_received(posted(self._context.wanted(source, tag)), status))

    def irecv(self, buf: object = None, source: int = ANY_SOURCE, tag: int = ANY_TAG) -> Request:
        return request_for(posted(self._context.wanted(source, tag)), has_object=True)

    def Sendrecv(
        self, sendbuf: object, dest: int, sendtag: int = 0, recvbuf: object = None,
        source: int = ANY_SOURCE, recvtag: int = ANY_TAG, status: Status | None = None,
    ) -> None:
        wanted = self._wanted_into(recvbuf, source, recvtag)
        Messages.Send(self, sendbuf, dest, sendtag)
        _received(posted(wanted), status)

    def Sendrecv_replace(
        self, buf: object, dest: int, sendtag: int = 0, source: int = ANY_SOURCE,
        recvtag: int = ANY_TAG, status: Status | None = None,
    ) -> None:
        Messages.Sendrecv(self, buf, dest, sendtag, buf, source, recvtag, status)

    def Isendrecv(
        self, sendbuf: object, dest: int, sendtag: int = 0, recvbuf: object = None,
        source: int = ANY_SOURCE, recvtag: int = ANY_TAG,
    ) -> Request:
        wanted = self._wanted_into(recvbuf, source, recvtag)
        sent = self._context.send(buffer_for(sendbuf, dest).read(), dest, sendtag)
        return request_for(_joined(sent, posted(wanted)))

    def Isendrecv_replace(
        self, buf: object, dest: int, sendtag: int = 0, source: int = ANY_SOURCE,
        recvtag: int = ANY_TAG,
    ) -> Request:
        buffer = buffer_for(buf, dest if source == PROC_NULL else source, is_written=True)
        wanted = wanted_into(self._context, buffer, source, recvtag)
        sent = self._context.send(buffer.read(), dest, sendtag)
        return request_for(_joined(sent, posted(wanted)))

    def sendrecv(
        self, sendobj: object, dest: int, sendtag: int = 0, recvbuf: object = None,
        source: int = ANY_SOURCE, recvtag: int = ANY_TAG, status: Status | None = None,
    ) -> Any:
        wanted = self._context.wanted(source, recvtag)
        Messages.send(self, sendobj, dest, sendtag)
        return loaded(_received(posted(wanted), status))

    def Probe(
        self, source: int = ANY_SOURCE, tag: int = ANY_TAG, status: Status | None = None
    ) -> bool:
        return self._probe(source, tag, status, takes=False, waits=True) is not None

    def Iprobe(
        self, source: int = ANY_SOURCE, tag: int = ANY_TAG, status: Status | None = None
    ) -> bool:
        return self._probe(source, tag, status, takes=False, waits=False) is not None

    def Mprobe(
        self, source: int = ANY_SOURCE, tag: int = ANY_TAG, status: Status | None = None
    ) -> Message:
        return _message_for(self._probe(source, tag, status, takes=True, waits=True))

    def Improbe(
        self, source: int = ANY_SOURCE, tag: int = ANY_TAG, status: Status | None = None
    ) -> Message | None:
        return _message_for(self._probe(source, tag, status, takes=True, waits=False)) or None

    probe, iprobe, mprobe, improbe = Probe, Iprobe, Mprobe, Improbe

    def _wanted_into(self, buf: object, source: int, tag: int) -> Receive:
        return wanted_into(self._context, buffer_for(buf, source, is_written=True), source, tag)

    def _probe(
        self, source: int, tag: int, status: Status | None, takes: bool, waits: bool
    ) -> Arrived | None:
        wanted = self._context.wanted(source, tag)
        if wanted.is_done or world.engine().probe(wanted, takes, waits) is not None:
            describe(status, wanted)
        return wanted.message
