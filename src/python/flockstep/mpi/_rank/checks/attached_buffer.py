"""Accounts for the space that buffered sends take in the memory of `Attach_buffer`."""
from __future__ import annotations

from ..._notices import CHECK_MARK
from ..constants import BSEND_OVERHEAD
from ..environment import _attached
from ..exporters import BUFFER_AUTOMATIC, bytes_of
from ..matching import Operation
from ..world import world
from .limits import EAGER_BYTES
from .reports import Mistake, fail, warn, with_rank

_NO_SPACE = Mistake(
    "a buffered send does not fit the attached buffer",
    "MPI rejects it with MPI_ERR_BUFFER",
    "call MPI.Attach_buffer with room for each pending message plus MPI.BSEND_OVERHEAD",
)
_NO_OVERHEAD = Mistake(
    "sends a message that barely fits the attached buffer",
    "MPI also stores a header in that buffer, so it may reject the send",
    "enlarge the buffer by MPI.BSEND_OVERHEAD bytes for each message",
)

# The size of each message that stays in the buffer until it is received.
_stored: dict[Operation, int] = {}


def reserve(size: int, site: str) -> None:
    """Waits for earlier messages to leave. A deadlock then proves that the buffer is too small."""
    if _attached and _attached[0] is BUFFER_AUTOMATIC:
        return
    capacity = len(bytes_of(_attached[0])) if _attached else 0
    if size >= capacity:
        room = f"the buffer is only {capacity} bytes" if _attached else "no buffer is attached"
        fail(_NO_SPACE, with_rank(f"{site} sends {size} bytes, but {room}"))
    if size + BSEND_OVERHEAD > capacity:
        warn(site, _NO_OVERHEAD)

    def has_space() -> bool:
        for operation in [each for each in _stored if each.is_done]:
            del _stored[operation]
        return sum(_stored.values()) + size < capacity

    hint = "hint: it is full, so pass a larger one to MPI.Attach_buffer"
    space = Operation(awaited=f"space in the attached buffer ({hint}) {CHECK_MARK}")
    space.held_for = [rank for each in list(_stored) for rank in each.peers]
    world.engine().wait_until(has_space, [space])


def occupy(operation: Operation, size: int) -> None:
    if size > EAGER_BYTES:
        with world.engine()._lock:
            _stored[operation] = size
