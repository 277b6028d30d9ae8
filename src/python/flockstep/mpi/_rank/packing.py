"""`Datatype.Pack` and `Unpack`. Packed data are the bytes of a message, without a header."""
from __future__ import annotations

from .buffers import Buffer, buffer_of, bytes_of
from .constants import ERR_TRUNCATE
from .datatypes import Datatype
from .errors import MpiError
from .integers import integer_of


def Pack(self: Datatype, inbuf: object, outbuf: object, position: int, comm: object) -> int:
    source, position = _elements(inbuf, self, is_written=False), integer_of(position)
    _part(bytes_of(outbuf, is_written=True), position, source.size)[:] = source.read()
    return position + source.size


def Unpack(self: Datatype, inbuf: object, position: int, outbuf: object, comm: object) -> int:
    target, position = _elements(outbuf, self, is_written=True), integer_of(position)
    target.write(_part(bytes_of(inbuf), position, target.size))
    return position + target.size


def Pack_size(self: Datatype, count: int, comm: object) -> int:
    return integer_of(count) * self.Get_size()


def _elements(exporter: object, datatype: Datatype, is_written: bool) -> Buffer:
    count = len(bytes_of(exporter)) // datatype.extent if datatype.extent else 0
    return buffer_of([exporter, count, datatype], is_written)


def _part(packed: memoryview, position: int, size: int) -> memoryview:
    if not 0 <= position <= len(packed) - size:
        text = f"{size} bytes at position {position} exceed a buffer of {len(packed)}"
        raise MpiError(ERR_TRUNCATE, text)
    return packed[position:position + size]
