"""`MPI.Status`."""
from __future__ import annotations

from .constants import ANY_SOURCE, ANY_TAG, SUCCESS, UNDEFINED
from .datatypes import BYTE, Datatype, definition_of
from .errors import Refusing, expect
from .matching import Operation


class Status(Refusing):
    def __init__(self, status: Status | None = None) -> None:
        self.source, self.tag, self.error = ANY_SOURCE, ANY_TAG, SUCCESS
        # In bytes.
        self.count = 0
        self.cancelled = False
        vars(self).update({} if status is None else vars(expect(Status, status)))

    def __eq__(self, other: object) -> bool:
        return isinstance(other, Status) and vars(self) == vars(other)

    def Get_source(self) -> int:
        return self.source

    def Set_source(self, source: int) -> None:
        self.source = source

    def Get_tag(self) -> int:
        return self.tag

    def Set_tag(self, tag: int) -> None:
        self.tag = tag

    def Get_error(self) -> int:
        return self.error

    def Set_error(self, error: int) -> None:
        self.error = error

    def Get_count(self, datatype: Datatype = BYTE) -> int:
        size = definition_of(datatype).size
        count, rest = divmod(self.count, size) if size else (0, 0)
        return UNDEFINED if rest else count

    def Get_elements(self, datatype: Datatype) -> int:
        elements = definition_of(datatype).elements_in(self.count)
        return UNDEFINED if elements is None else elements

    def Set_elements(self, datatype: Datatype, count: int) -> None:
        self.count = definition_of(datatype).size_of(count)

    def Is_cancelled(self) -> bool:
        return self.cancelled

    def Set_cancelled(self, flag: bool) -> None:
        self.cancelled = bool(flag)

    def py2f(self) -> list[int]:
        """Returns the fields, of which F_SOURCE, F_TAG and F_ERROR index the first three."""
        return [self.source, self.tag, self.error, int(self.cancelled), *divmod(self.count, 2**31)]

    @classmethod
    def f2py(cls, arg: list[int]) -> Status:
        status = cls()
        status.source, status.tag, status.error, cancelled, high, low = arg
        status.cancelled, status.count = bool(cancelled), high * 2**31 + low
        return status


def describe(status: Status | None, operation: Operation | None) -> None:
    """Without a message, the status is the empty one."""
    if status is None:
        return
    message = None if operation is None else operation.message
    status.source, status.tag, status.count = (
        (ANY_SOURCE, ANY_TAG, 0)
        if message is None
        else (message.source, message.tag, message.size)
    )
    status.cancelled = operation is not None and operation.is_cancelled
