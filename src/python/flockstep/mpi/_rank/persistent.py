"""`MPI.Prequest`, and the methods of a communicator that make one."""
from __future__ import annotations

from collections.abc import Callable, Iterable, Sequence
from typing import Any

from .constants import ANY_SOURCE, ANY_TAG, ERR_REQUEST
from .context import CommHandle, Context, posted
from .datatypes import Datatype
from .errors import MpiError
from .matching import Operation
from .messages import buffer_for, wanted_into
from .operations import Op
from .requests import Request
from .rounds import Steps
from .world import world


class Prequest(Request):
    def Start(self) -> None:
        if self._start is None:
            raise MpiError(ERR_REQUEST, "the request is not persistent, or was freed")
        if self._operation is not None and not self._operation.is_done:
            raise MpiError(ERR_REQUEST, "cannot start a request that is still active")
        self._operation = self._start()

    @staticmethod
    def Startall(requests: Iterable[Prequest]) -> None:
        for request in requests:
            Prequest.Start(request)


class PersistentMessages(CommHandle):
    def Send_init(self, buf: object, dest: int, tag: int = 0) -> Request:
        return _sending(self._context, buf, dest, tag, is_synchronous=False)

    def Ssend_init(self, buf: object, dest: int, tag: int = 0) -> Request:
        return _sending(self._context, buf, dest, tag, is_synchronous=True)

    Bsend_init = Rsend_init = Send_init

    def Recv_init(self, buf: object, source: int = ANY_SOURCE, tag: int = ANY_TAG) -> Request:
        context, target = self._context, buffer_for(buf, source, is_written=True)
        checked = context.wanted(source, tag)
        return _request(lambda: posted(wanted_into(context, target, checked.source, checked.tag)))


def collective(
    context: Context, steps_of: Callable[..., Steps[None]], arguments: Sequence[Any],
    named: dict[str, Any],
) -> Request:
    """It has a context of its own, because the ranks may start several in different orders."""
    from .info import Info

    private = context.duplicate()
    arguments = [_retained(each) for each in arguments if not isinstance(each, Info)]
    named = {name: _retained(value) for name, value in named.items() if name != "info"}
    return _request(lambda: world.engine().start(steps_of(private, *arguments, **named)))


def _retained(argument: Any) -> Any:
    """The program may free its handles and reuse its lists before it starts the request."""
    if isinstance(argument, (list, tuple)):
        items = list(map(_retained, argument))
        return items if isinstance(argument, list) else tuple(items)
    if isinstance(argument, Datatype):
        return Datatype(argument)
    return Op(argument) if isinstance(argument, Op) else argument


def _sending(context: Context, buf: object, dest: int, tag: int, is_synchronous: bool) -> Request:
    source = buffer_for(buf, dest)
    dest, tag = context.checked_destination(dest, tag)
    return _request(lambda: context.send(source.read(), dest, tag, is_synchronous))


def _request(start: Callable[[], Operation]) -> Request:
    request = Prequest()
    request._start = start
    return request
