"""`MPI.File`: opening and closing, the size, the view and the pointers."""
from __future__ import annotations

import os
from typing import Any

from ..agreement import on_all, on_first
from ..communicators import Comm
from ..constants import DISPLACEMENT_CURRENT, ERR_ARG, MODE_RDONLY, SEEK_CUR, SEEK_END, SEEK_SET
from ..datatypes import BYTE, Datatype, layout_of
from ..error_handlers import FILE_NULL_SCOPE
from ..errors import MpiError
from ..info import hints_of
from ..integers import integer_of
from ..resources import private_context
from .state import OpenFile
from .storage import delete
from .transfers import Transfers
from .views import View


class File(Transfers):
    _NULL_SCOPE = FILE_NULL_SCOPE

    @classmethod
    def Open(cls, comm: Comm, filename: Any, amode: int = MODE_RDONLY, info: object = None) -> File:
        path = os.fsdecode(filename)
        return cls._for(OpenFile(private_context(comm), info, path, integer_of(amode)))

    def Close(self) -> None:
        file, self._shared = self._require(), None
        file.close()

    def free(self) -> None:
        if self:
            self.Close()

    @staticmethod
    def Delete(filename: Any, info: object = None) -> None:
        delete(os.fsdecode(filename))

    def Sync(self) -> None:
        file = self._require()
        on_all(file.context, "Sync", file.storage.sync)

    def Get_size(self) -> int:
        return self._require().storage.size()

    def Set_size(self, size: int) -> None:
        file, size = self._require(), self._checked_size(size)
        on_first(file.context, "Set_size", lambda: file.storage.resize(size))

    def Preallocate(self, size: int) -> None:
        file, size = self._require(), self._checked_size(size)
        on_first(file.context, "Preallocate", lambda: file.storage.preallocate(size))

    def Get_amode(self) -> int:
        return self._require().amode

    def Get_atomicity(self) -> bool:
        return self._require().is_atomic

    def Set_atomicity(self, flag: bool) -> None:
        """Each access locks its range, so it is atomic in either mode."""
        file = self._require()
        if flag and file.context.size > 1:
            file.storage.require_locks()
        file.is_atomic = bool(flag)

    size, amode = property(Get_size), property(Get_amode)
    atomicity = property(Get_atomicity, Set_atomicity)

    def Set_view(
        self,
        disp: int = 0,
        etype: Datatype = BYTE,
        filetype: Datatype | None = None,
        datarep: str = "native",
        info: object = None,
    ) -> None:
        file, disp = self._require(), integer_of(disp)
        if disp == DISPLACEMENT_CURRENT:
            shared = on_first(file.context, "Set_view", file.shared_pointer.position)
            disp = file.view.place(shared, 1).lb
        file.view = View(disp, etype, etype if filetype is None else filetype, datarep)
        file.position = 0
        file.hints.update(hints_of(info))
        on_first(file.context, "Set_view", lambda: file.shared_pointer.move_to(0))

    def Get_view(self) -> tuple[int, Datatype, Datatype, str]:
        return self._require().view.arguments()

    def Get_byte_offset(self, offset: int) -> int:
        view = self._require().view
        return view.place(view.position_of(offset), 1).lb

    def Get_type_extent(self, datatype: Datatype) -> int:
        self._require()
        return layout_of(datatype).extent

    def Seek(self, offset: int, whence: int = SEEK_SET) -> None:
        file = self._require()
        file.position = self._sought(offset, whence, file.position)

    def Get_position(self) -> int:
        file = self._require()
        return file.position // file.view.unit

    def Seek_shared(self, offset: int, whence: int = SEEK_SET) -> None:
        file = self._require()

        def seek() -> None:
            pointer = file.shared_pointer
            pointer.move_to(self._sought(offset, whence, pointer.position()))

        on_first(file.context, "Seek_shared", seek)

    def Get_position_shared(self) -> int:
        file = self._require()
        return file.shared_pointer.position() // file.view.unit

    def _sought(self, offset: int, whence: int, current: int) -> int:
        file = self._require()
        if whence == SEEK_END:
            return file.view.position_of(offset, file.view.end_of(file.storage.size()))
        if whence not in (SEEK_SET, SEEK_CUR):
            raise MpiError(
                ERR_ARG, f"whence must be MPI.SEEK_SET, SEEK_CUR or SEEK_END, not {whence}"
            )
        return file.view.position_of(offset, current if whence == SEEK_CUR else 0)

    def _checked_size(self, size: int) -> int:
        self._require().check_access(writes=True)
        if integer_of(size) < 0:
            raise MpiError(ERR_ARG, f"the file size must be non-negative, not {size}")
        return integer_of(size)


FILE_NULL = File()
