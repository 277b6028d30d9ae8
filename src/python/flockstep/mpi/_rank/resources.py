"""What windows and files have in common: ranks open them together, and refer to them by handles."""
from __future__ import annotations

from typing import Any, Generic, TypeVar

from .communicators import COMM_SELF, Comm
from .context import Context
from .errors import MpiError, Refusing
from .groups import Group, group_of
from .info import Info, hints_of, info_of
from .refused import Errhandler
from .rounds import Round, run


def private_context(comm: Comm) -> Context:
    """A context with the communicator's ranks, whose messages the program cannot receive."""
    if not isinstance(comm, Comm):
        raise TypeError(f"expecting an Intracomm, got {type(comm).__name__}")
    context = comm._context.derive(None, comm._context.members)
    assert context is not None
    return context


class Resource:
    def __init__(self, context: Context, info: object) -> None:
        self.context, self.hints, self.is_open = context, hints_of(info), True

    def barrier(self, kind: str) -> None:
        run(Round(self.context, kind).barrier())


_R = TypeVar("_R", bound=Resource)
_H = TypeVar("_H", bound="ResourceHandle[Any]")


class ResourceHandle(Refusing, Generic[_R]):
    _NULL_ERROR: tuple[int, str]
    _shared: _R | None = None

    def __new__(cls: type[_H], handle: _H | None = None, *_: Any, **__: Any) -> _H:
        """As in mpi4py, a subclass gets its resource without calling `__init__`."""
        self = super().__new__(cls)
        if handle is not None:
            if not isinstance(handle, ResourceHandle) or handle._NULL_ERROR != cls._NULL_ERROR:
                raise TypeError(f"expecting a {cls.__name__}, got {type(handle).__name__}")
            self._shared = handle._shared
        return self

    @classmethod
    def _for(cls: type[_H], resource: Resource | None) -> _H:
        handle = ResourceHandle.__new__(cls)
        handle._shared = resource
        return handle

    def __bool__(self) -> bool:
        return self._shared is not None

    def __eq__(self, other: object) -> bool:
        if not isinstance(other, ResourceHandle):
            return False
        return other._NULL_ERROR == self._NULL_ERROR and other._shared is self._shared

    def __hash__(self) -> int:
        return hash(self._shared)

    def __reduce__(self) -> tuple[Any, ...]:
        if self:
            raise ValueError(f"cannot serialize a {type(self).__name__}")
        return type(self), ()

    def Get_group(self) -> Group:
        return group_of(self._require().context.members)

    def Get_info(self) -> Info:
        return info_of(self._require().hints)

    def Set_info(self, info: Info) -> None:
        """Hints are kept, and have no effect."""
        self._require().hints.update(hints_of(info))

    def Get_errhandler(self) -> Errhandler:
        return COMM_SELF.Get_errhandler()

    def Set_errhandler(self, errhandler: Errhandler) -> None:
        COMM_SELF.Set_errhandler(errhandler)

    group, info = property(Get_group), property(Get_info, Set_info)

    @property
    def group_size(self) -> int:
        return self._require().context.size

    @property
    def group_rank(self) -> int:
        return self._require().context.rank

    def _require(self) -> _R:
        if self._shared is None or not self._shared.is_open:
            raise MpiError(*self._NULL_ERROR)
        return self._shared
