"""`MPI.Request`. A method in lowercase also returns the objects that have arrived."""
from __future__ import annotations

import itertools
import operator
from collections.abc import Callable, Iterator, Sequence
from typing import Any, Optional

from .constants import ERR_REQUEST, UNDEFINED
from .errors import MpiError, expect
from .matching import Operation, Receive
from .numbering import Numbered
from .pickling import loaded
from .status import Status, describe
from .world import world

# The indices of the requests that are done, and their objects. None if no request was active.
_Some = tuple[Optional[list[int]], Optional[list[Any]]]
_IS_DONE = operator.attrgetter("is_done")
# Among so few requests, `waitany` returns the first that is done, as MPI libraries do.
_SHORT_LIST = 100
# The index that it has last returned from a longer list. Any value gives a valid result.
_last_index = 0


class Request(Numbered):
    """Its public methods never call each other through `self`: a subclass may replace one."""

    _operation: Operation | None = None
    _has_object = False
    # A persistent request makes a new operation with this, and has none while it is inactive.
    _start: Callable[[], Operation] | None = None

    def __new__(cls, request: Request | None = None) -> Request:
        self = super().__new__(cls)
        vars(self).update({} if request is None else vars(expect(Request, request)))
        return self

    def __bool__(self) -> bool:
        return self._operation is not None or self._start is not None

    def __eq__(self, other: object) -> bool:
        if not isinstance(other, Request):
            return NotImplemented
        return (self._start or self._operation) is (other._start or other._operation)

    def Cancel(self) -> None:
        """A send has left already, so it completes as usual."""
        operation = self._require()
        if isinstance(operation, Receive):
            world.engine().cancel(operation)

    def Free(self) -> None:
        """The operation goes on."""
        self._require()
        Request.free(self)

    def free(self) -> None:
        self._operation = self._start = None

    def Get_status(self, status: Status | None = None) -> bool:
        is_done = _settle_all([self], waits=False)
        if is_done:
            describe(status, self._operation)
        return is_done

    cancel, get_status = Cancel, Get_status

    def wait(self, status: Status | None = None) -> Any:
        _settle_all([self], waits=True)
        return self._finish(status)

    def test(self, status: Status | None = None) -> tuple[bool, Any]:
        return (True, self._finish(status)) if _settle_all([self], waits=False) else (False, None)

    def Wait(self, status: Status | None = None) -> bool:
        Request.wait(self, status)
        return True

    def Test(self, status: Status | None = None) -> bool:
        return Request.test(self, status)[0]

    @staticmethod
    def waitany(requests: Sequence[Request], status: Status | None = None) -> tuple[int, Any]:
        index, _, value = _finish_any(requests, status, waits=True)
        return index, value

    @staticmethod
    def testany(requests: Sequence[Request], status: Status | None = None) -> tuple[int, bool, Any]:
        return _finish_any(requests, status, waits=False)

    @staticmethod
    def Waitany(requests: Sequence[Request], status: Status | None = None) -> int:
        return _finish_any(requests, status, waits=True)[0]

    @staticmethod
    def Testany(requests: Sequence[Request], status: Status | None = None) -> tuple[int, bool]:
        return _finish_any(requests, status, waits=False)[:2]

    @staticmethod
    def waitall(requests: Sequence[Request], statuses: list[Status] | None = None) -> list[Any]:
        _settle_all(requests, waits=True)
        return _finish_each(requests, statuses)

    @staticmethod
    def testall(
        requests: Sequence[Request], statuses: list[Status] | None = None
    ) -> tuple[bool, list[Any] | None]:
        is_done = _settle_all(requests, waits=False)
        return is_done, _finish_each(requests, statuses) if is_done else None

    @staticmethod
    def Waitall(requests: Sequence[Request], statuses: list[Status] | None = None) -> bool:
        Request.waitall(requests, statuses)
        return True

    @staticmethod
    def Testall(requests: Sequence[Request], statuses: list[Status] | None = None) -> bool:
        return Request.testall(requests, statuses)[0]

    @staticmethod
    def waitsome(requests: Sequence[Request], statuses: list[Status] | None = None) -> _Some:
        return _finish_some(requests, statuses, waits=True)

    @staticmethod
    def testsome(requests: Sequence[Request], statuses: list[Status] | None = None) -> _Some:
        return _finish_some(requests, statuses, waits=False)

    @staticmethod
    def Waitsome(
        requests: Sequence[Request], statuses: list[Status] | None = None
    ) -> list[int] | None:
        return _finish_some(requests, statuses, waits=True)[0]

    @staticmethod
    def Testsome(
        requests: Sequence[Request], statuses: list[Status] | None = None
    ) -> list[int] | None:
        return _finish_some(requests, statuses, waits=False)[0]

    @staticmethod
    def Get_status_all(requests: Sequence[Request], statuses: list[Status] | None = None) -> bool:
        is_done = _settle_all(requests, waits=False)
        if is_done:
            _describe_each(requests, statuses)
        return is_done

    @staticmethod
    def Get_status_any(
        requests: Sequence[Request], status: Status | None = None
    ) -> tuple[int, bool]:
        indices = _peek(requests)
        if indices is None:
            describe(status, None)
        elif indices:
            describe(status, requests[indices[0]]._operation)
        return indices[0] if indices else UNDEFINED, indices != []

    @staticmethod
    def Get_status_some(
        requests: Sequence[Request], statuses: list[Status] | None = None
    ) -> list[int] | None:
        indices = _peek(requests)
        _describe_each([requests[index] for index in indices or ()], statuses)
        return indices

    get_status_all, get_status_any = Get_status_all, Get_status_any
    get_status_some = Get_status_some

    def _identity(self) -> int:
        return id(self._start or self._operation)

    def _require(self) -> Operation | None:
        if not self:
            raise MpiError(ERR_REQUEST, "the request is REQUEST_NULL")
        return self._operation

    def _finish(self, status: Status | None) -> Any:
        operation, self._operation = self._operation, None
        describe(status, operation)
        if operation is not None and operation.error is not None:
            raise operation.error
        if operation is None or operation.message is None or not self._has_object:
            return None
        return loaded(operation.message.data)


def request_for(operation: Operation, has_object: bool = False) -> Request:
    request = Request()
    request._operation, request._has_object = operation, has_object
    return request


def _check_sequence(requests: Sequence[Request]) -> None:
    if isinstance(requests, Iterator):
        raise TypeError(f"expecting a sequence of requests, got {type(requests).__name__}")


def _operations_of(requests: Sequence[Request]) -> list[Operation]:
    _check_sequence(requests)
    return [each._operation for each in requests if each._operation is not None]


def _progress(is_done: Callable[[], bool], operations: list[Operation], waits: bool) -> bool:
    if not waits:
        return world.engine().test(is_done, operations)
    world.engine().wait_until(is_done, operations)
    return True


def _settle_all(requests: Sequence[Request], waits: bool) -> bool:
    """Whether all active requests are done."""
    operations = _operations_of(requests)

    def is_done() -> bool:
        # Each arrival asks again, so a wait for thousands must not look at all that are done.
        while operations and operations[-1].is_done:
            operations.pop()
        return not operations

    return not operations or _progress(is_done, operations, waits)


def _settle_any(operations: list[Operation], waits: bool) -> bool:
    return _progress(lambda: any(map(_IS_DONE, operations)), operations, waits)


def _done_among(requests: Sequence[Request], start: int = 0) -> Iterator[int]:
    for index in itertools.chain(range(start, len(requests)), range(start)):
        operation = requests[index]._operation
        if operation is not None and operation.is_done:
            yield index


def _finish_any(
    requests: Sequence[Request], status: Status | None, waits: bool
) -> tuple[int, bool, Any]:
    """In a long list the search resumes where it last ended, so that draining it takes one pass."""
    global _last_index
    _check_sequence(requests)
    is_long = len(requests) > _SHORT_LIST
    start = _last_index if is_long and _last_index < len(requests) - 1 else 0
    index = next(_done_among(requests, start), None) if is_long else None
    if index is None:
        operations = _operations_of(requests)
        if not operations:
            describe(status, None)
            return UNDEFINED, True, None
        if not _settle_any(operations, waits):
            return UNDEFINED, False, None
        index = next(_done_among(requests))
    if is_long:
        _last_index = index
    return index, True, requests[index]._finish(status)


def _peek(requests: Sequence[Request], waits: bool = False) -> list[int] | None:
    """Returns the indices of the requests that are done, or None if no request is active."""
    operations = _operations_of(requests)
    if not operations:
        return None
    _settle_any(operations, waits)
    return list(_done_among(requests))


def _finish_some(requests: Sequence[Request], statuses: list[Status] | None, waits: bool) -> _Some:
    indices = _peek(requests, waits)
    if indices is None:
        return None, None
    return indices, _finish_each([requests[index] for index in indices], statuses)


def _finish_each(requests: Sequence[Request], statuses: list[Status] | None) -> list[Any]:
    return [request._finish(status) for request, status in _with_statuses(requests, statuses)]


def _describe_each(requests: Sequence[Request], statuses: list[Status] | None) -> None:
    for request, status in _with_statuses(requests, statuses):
        describe(status, request._operation)


def _with_statuses(
    requests: Sequence[Request], statuses: list[Status] | None
) -> Iterator[tuple[Request, Status | None]]:
    """A list of statuses that is too short grows."""
    if isinstance(statuses, list):
        statuses.extend(Status() for _ in range(len(requests) - len(statuses)))
    return zip(requests, itertools.chain(statuses or (), itertools.repeat(None)))
