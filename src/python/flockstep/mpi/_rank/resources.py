"""What windows and files have in common: ranks open them together, and refer to them by handles."""
from __future__ import annotations

from typing import Any, Generic, TypeVar

from .communicators import Comm
from .context import Context, require_intra
from .error_handlers import ErrorHandling
from .errors import MpiError
from .groups import Group, group_of
from .info import Info, hints_of
from .rounds import Round, run


def private_context(comm: Comm) -> Context:
    """A context with the communicator's ranks, whose messages the program cannot receive."""
    if not isinstance(comm, Comm):
        raise TypeError(f"expecting an Intracomm, got {type(comm).__name__}")
    return require_intra(comm._context, "a window or file").duplicate()


class Resource:
    def __init__(self, context: Context, info: object) -> None:
        self.context, self.hints, self.is_open = context, hints_of(info), True

    def barrier(self, kind: str) -> None:
        run(Round(self.context, kind).barrier())


_R = TypeVar("_R", bound=Resource)
_H = TypeVar("_H", bound="ResourceHandle[Any]")


class ResourceHandle(ErrorHandling, Generic[_R]):
    _NULL_SCOPE: int
    _shared: _R | None

    def __new__(cls: type[_H], handle: _H | None = None, *_: Any, **__: Any) -> _H:
        """As in mpi4py, a subclass gets its resource without calling `__init__`."""
        self = super().__new__(cls)
        if handle is not None:
            if not isinstance(handle, ResourceHandle) or handle._NULL_ERROR != cls._NULL_ERROR:
                raise TypeError(f"expecting a {cls.__name__}, got {type(handle).__name__}")
            self._shared = handle._shared
        return self

    def __reduce__(self) -> tuple[Any, ...]:
        if self:
            raise ValueError(f"cannot serialize a {type(self).__name__}")
        return type(self), ()

    def Get_group(self) -> Group:
        return group_of(self._require().context.members)

    def Get_info(self) -> Info:
        return Info.Create(self._require().hints)

    def Set_info(self, info: Info) -> None:
        """Hints are kept, and have no effect."""
        self._require().hints.update(hints_of(info))

    def _error_scope(self) -> int:
        return self._NULL_SCOPE if self._shared is None else self._shared.context.number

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
