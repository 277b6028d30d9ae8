"""`Datatype.Pack` and `Unpack`. Packed data are the bytes of a message, without a header."""
from __future__ import annotations

from .constants import ERR_TRUNCATE
from .errors import MpiError
from .exporters import BOTTOM, bytes_of
from .layouts import Layout


def pack(element: Layout, inbuf: object, outbuf: object, position: int) -> int:
    layout, memory, origin = _elements(inbuf, element, is_written=False)
    _part(bytes_of(outbuf, is_written=True), position, layout.size)[:] = layout.pack(memory, origin)
    return position + layout.size


def unpack(element: Layout, inbuf: object, position: int, outbuf: object) -> int:
    layout, memory, origin = _elements(outbuf, element, is_written=True)
    layout.unpack(memory, _part(bytes_of(inbuf), position, layout.size), origin)
    return position + layout.size


def located(
    exporter: object, memory: memoryview, origin: int, layout: Layout
) -> tuple[memoryview, int]:
    low, high = origin + layout.true_lb, origin + layout.true_ub
    if low >= 0 and high <= len(memory):
        return memory, origin
    from .addresses import locate

    found = locate(exporter, origin, layout)
    if found is not None:
        return found
    if exporter is BOTTOM:
        raise ValueError(
            "when the buffer is MPI.BOTTOM, the datatype's displacements must be absolute "
            "addresses from MPI.Get_address"
        )
    raise ValueError(
        f"the count and datatype describe data from byte {low} to byte {high}, "
        f"but the buffer holds only {len(memory)} bytes"
    )


def _elements(
    exporter: object, element: Layout, is_written: bool
) -> tuple[Layout, memoryview, int]:
    memory = bytes_of(exporter, is_written)
    count = len(memory) // element.extent if element.extent else 0
    if count < 0:
        raise ValueError(
            f"cannot infer the count, because the datatype's extent is negative ({element.extent})"
        )
    layout = element.repeated(count)
    return (layout, *located(exporter, memory, 0, layout))


def _part(packed: memoryview, position: int, size: int) -> memoryview:
    if not 0 <= position <= len(packed) - size:
        text = f"{size} bytes at position {position} do not fit in a buffer of {len(packed)} bytes"
        raise MpiError(ERR_TRUNCATE, text)
    return packed[position:position + size]
