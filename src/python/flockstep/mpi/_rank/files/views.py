"""Which bytes of a file a rank sees. A position counts these visible bytes."""
from __future__ import annotations

import bisect
import itertools

from ..constants import ERR_ARG, ERR_TYPE, ERR_UNSUPPORTED_DATAREP
from ..datatypes import BYTE, Datatype, layout_of
from ..errors import MpiError, refusal_text
from ..integers import integer_of
from ..layouts import Layout
from .sections import section, size_below


class View:
    def __init__(
        self,
        displacement: int = 0,
        etype: Datatype = BYTE,
        filetype: Datatype = BYTE,
        datarep: str = "native",
    ) -> None:
        self.unit, self._tile = layout_of(etype).size, layout_of(filetype)
        if datarep.lower() not in ("native", "internal"):
            text = refusal_text(f"the data representation {datarep!r}")
            raise MpiError(ERR_UNSUPPORTED_DATAREP, text)
        if displacement < 0 or self._tile.true_lb < 0:
            raise MpiError(ERR_ARG, "a view cannot have a negative displacement")
        if self.unit == 0 or self._tile.size % self.unit != 0:
            raise MpiError(ERR_TYPE, "the filetype must consist of whole etypes")
        if self._tile.size > 0 and self._tile.extent <= 0:
            raise MpiError(ERR_TYPE, "the filetype must have a positive extent")
        self.is_empty = self._tile.size == 0
        self._displacement, self._datarep = displacement, datarep
        self._etype, self._filetype = _copy_of(etype), _copy_of(filetype)
        # Both lists ascend, so a short access finds its blocks in a filetype that has many.
        blocks = self._tile.blocks
        self._starts = [block.position for block in blocks]
        self._ends = list(itertools.accumulate((block.packed_end() for block in blocks), max))

    def arguments(self) -> tuple[int, Datatype, Datatype, str]:
        return self._displacement, _copy_of(self._etype), _copy_of(self._filetype), self._datarep

    def position_of(self, offset: int, base: int = 0) -> int:
        """`offset` counts etypes from the position `base`."""
        position = base + integer_of(offset) * self.unit
        if position < 0:
            raise MpiError(ERR_ARG, f"the offset {offset} lies before the start of the view")
        return position

    def place(self, position: int, size: int) -> Layout:
        """Where in the file `size` bytes from this position lie."""
        if self.is_empty:
            raise MpiError(
                ERR_TYPE,
                "cannot access the file, because the filetype that this rank passed to Set_view "
                "contains no data",
            )
        skipped, start = divmod(position, self._tile.size)
        end = start + size
        if end <= self._tile.size:
            first, last = bisect.bisect(self._ends, start), bisect.bisect_left(self._starts, end)
            tiles = Layout(self._tile.blocks[first:last])
        else:
            tiles = self._tile.repeated((end - 1) // self._tile.size + 1)
        return section(tiles, start, end, self._displacement + skipped * self._tile.extent)

    def end_of(self, file_size: int) -> int:
        """The position of the first etype behind the file's last byte."""
        limit = file_size - self._displacement
        if limit <= 0 or self.is_empty:
            return 0
        size = size_below(self._tile.repeated(limit // self._tile.extent + 1), limit)
        return size + -size % self.unit


def _copy_of(datatype: Datatype) -> Datatype:
    """The program may free its own handle."""
    copy: Datatype = datatype if datatype.is_predefined else datatype.Dup()
    return copy
