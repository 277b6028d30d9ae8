"""`MPI.Win`: how a window is made and freed, and what it says about itself."""
from __future__ import annotations

import mmap
from typing import Any

from .. import constants
from ..addresses import address_of
from ..attributes import Attributes
from ..communicators import COMM_SELF, Comm
from ..constants import (
    ERR_DISP,
    ERR_RMA_FLAVOR,
    ERR_SIZE,
    PROC_NULL,
    WIN_FLAVOR_ALLOCATE,
    WIN_FLAVOR_CREATE,
    WIN_FLAVOR_DYNAMIC,
    WIN_FLAVOR_SHARED,
)
from ..errors import MpiError
from ..exporters import bytes_of
from ..integers import integer_of
from ..memory import Exporter, buffer
from ..resources import private_context
from .epochs import Epochs
from .shared_memory import allocate_shared
from .state import Window
from .transfers import Transfers


class Win(Epochs, Transfers, Attributes, Exporter):  # type: ignore[misc]
    model = constants.WIN_UNIFIED

    @classmethod
    def Create(
        cls, memory: object, disp_unit: int = 1, info: object = None, comm: Comm = COMM_SELF
    ) -> Win:
        view = bytes_of(memory, is_written=True)
        unit = _checked_unit(disp_unit, len(view))
        return cls._for(Window(private_context(comm), info, WIN_FLAVOR_CREATE, view, unit))

    @classmethod
    def Allocate(
        cls, size: int, disp_unit: int = 1, info: object = None, comm: Comm = COMM_SELF
    ) -> Win:
        view, unit = _allocate(_checked_size(size)), _checked_unit(disp_unit, size)
        return cls._for(Window(private_context(comm), info, WIN_FLAVOR_ALLOCATE, view, unit))

    @classmethod
    def Allocate_shared(
        cls, size: int, disp_unit: int = 1, info: object = None, comm: Comm = COMM_SELF
    ) -> Win:
        size, unit = _checked_size(size), _checked_unit(disp_unit, size)
        context = private_context(comm)
        segments = allocate_shared(context, size)
        window = Window(context, info, WIN_FLAVOR_SHARED, segments[context.rank], unit)
        window.segments = segments
        return cls._for(window)

    @classmethod
    def Create_dynamic(cls, info: object = None, comm: Comm = COMM_SELF) -> Win:
        return cls._for(Window(private_context(comm), info, WIN_FLAVOR_DYNAMIC, bytes_of(None), 1))

    def Attach(self, memory: object) -> None:
        window = self._require_flavor(WIN_FLAVOR_DYNAMIC, "Create_dynamic")
        view = bytes_of(memory, is_written=True)
        if view:
            window.target.attach(address_of(view), view)

    def Detach(self, memory: object) -> None:
        window, view = self._require_flavor(WIN_FLAVOR_DYNAMIC, "Create_dynamic"), bytes_of(memory)
        if view:
            window.target.detach(address_of(view))

    def Shared_query(self, rank: int) -> tuple[buffer, int]:
        """PROC_NULL stands for the first rank that has memory."""
        window = self._require_flavor(WIN_FLAVOR_SHARED, "Allocate_shared")
        if rank == PROC_NULL:
            rank = next((each for each in window.ranks if window.sizes[each] > 0), 0)
        rank = window.context.checked_rank(rank)
        return buffer(window.segments[rank]), window.units[rank]

    def Free(self) -> None:
        self._delete_attributes()
        self._require().free()
        self._shared = None

    def free(self) -> None:
        if self:
            self.Free()

    def tomemory(self) -> buffer:
        memory = self._require().memory
        return buffer(memory) if memory else buffer()

    def Get_name(self) -> str:
        return self._require().context.name if self else "MPI_WIN_NULL"

    def Set_name(self, name: str) -> None:
        self._require().context.name = name

    name = property(Get_name, Set_name)

    @property
    def flavor(self) -> int:
        return self._require().flavor

    @property
    def attrs(self) -> tuple[int, int, int]:
        memory = self.tomemory()
        return memory.address, len(memory), self._require().unit

    def _attributes(self) -> dict[int, Any]:
        return self._require().attributes

    def _predefined_attributes(self) -> dict[int, Any]:
        base, size, unit = self.attrs
        return {
            constants.WIN_BASE: base,
            constants.WIN_SIZE: size,
            constants.WIN_DISP_UNIT: unit,
            constants.WIN_CREATE_FLAVOR: self.flavor,
            constants.WIN_MODEL: self.model,
        }

    def _require_flavor(self, flavor: int, constructor: str) -> Window:
        if self.flavor != flavor:
            raise MpiError(ERR_RMA_FLAVOR, f"this call requires a Win.{constructor} window")
        return self._require()


def _allocate(size: int) -> memoryview:
    """Unlike a bytearray, a mapping takes memory only for the pages that the program uses."""
    return memoryview(mmap.mmap(-1, size, flags=mmap.MAP_PRIVATE) if size else bytearray())


def _checked_size(size: int) -> int:
    if integer_of(size) < 0:
        raise MpiError(ERR_SIZE, f"the window size must be non-negative, not {size}")
    return integer_of(size)


def _checked_unit(unit: int, size: int) -> int:
    """Programs for Open MPI often give the unit 0 on the ranks that have no memory."""
    if integer_of(unit) < (1 if size else 0):
        raise MpiError(ERR_DISP, f"disp_unit must be at least 1, not {unit}")
    return integer_of(unit)


WIN_NULL = Win()
