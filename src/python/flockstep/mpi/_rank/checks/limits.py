"""The limits of real MPIs, and the warnings for programs that exceed them."""
from __future__ import annotations

import collections
import re
from typing import Any

from ..._frames import Bytes
from .. import context as contexts
from ..buffers import Buffer
from ..communicators import Comm
from ..constants import TAG_UB
from ..datatypes import Datatype, definition_of
from ..pickling import Pickle
from .calls import Call, Kind, current
from .hooks import hook
from .reports import Mistake, call_site, warn

# Open MPI's defaults for shared memory: it completes a send at once up to the first size
# (btl_sm_max_inline_send), and copies the data at once up to the second (btl_sm_eager_limit).
INLINE_BYTES, EAGER_BYTES = 256, 4096
_INT_MAX = 2**31 - 1
_PORTABLE_TAG_MAX = 32767
# MPICH has 2048 communicator contexts, and uses some of them itself.
_HANDLES_MAX = 2000

_LARGE_COUNT = Mistake(
    "has a count or displacement of 2**31 or more",
    "libraries that lack MPI 4's large-count support, such as Open MPI 4 and 5, reject the call",
    "transfer the data in parts, or use a larger datatype from Create_contiguous",
)
_LARGE_PICKLE = Mistake(
    "transfers 2 GB or more of pickled data",
    _LARGE_COUNT.why,
    "use a communicator from mpi4py.util.pkl5",
)
_LARGE_TAG = Mistake(
    f"uses a tag above {_PORTABLE_TAG_MAX}",
    "MPI does not guarantee larger tags; the limit depends on the library and the network",
    "use smaller tags, and send large identifiers in the message",
)


class _Handles:
    """The objects of one class that the program has created and not freed."""

    def __init__(self, plural: str, why: str) -> None:
        self._leak = Mistake(f"creates {plural} that are not freed", why, "call Free on each")
        self._sites: dict[int, str] = {}
        self._counts: collections.Counter[str] = collections.Counter()

    def add(self, handle: int) -> None:
        if handle in self._sites:
            return
        site = self._sites[handle] = call_site()
        self._counts[site] += 1
        if len(self._sites) > _HANDLES_MAX:
            # The call that crosses the limit need not be the one that leaks.
            [(leaking, _)] = self._counts.most_common(1)
            warn(leaking, self._leak, f"more than {_HANDLES_MAX} so far")

    def remove(self, handle: int) -> None:
        if site := self._sites.pop(handle, None):
            self._counts[site] -= 1


_communicators = _Handles("communicators", "MPICH allows only about 2048 communicators")
_datatypes = _Handles("datatypes", "mpi4py never frees them, so MPI runs out of memory or handles")
_knows_tag_limit = False


def note_created(result: object) -> None:
    """`result` is that of a call of the program. Idup returns a communicator and a request."""
    created = result[0] if isinstance(result, tuple) else result
    if isinstance(created, Comm) and created:
        _communicators.add(created._context.number)
    elif isinstance(created, Datatype) and not created.is_predefined:
        _datatypes.add(definition_of(created).serial)


@hook(Comm, "Free")
def _free_communicator(free: Any, comm: Comm) -> None:
    _communicators.remove(comm._context.number)
    free(comm)


@hook(Datatype, "Free")
def _free_datatype(free: Any, datatype: Datatype) -> None:
    _datatypes.remove(definition_of(datatype).serial)
    free(datatype)


@hook(Comm, "Get_attr")
def _note_tag_limit(get_attr: Any, comm: Comm, keyval: int) -> Any:
    global _knows_tag_limit
    _knows_tag_limit |= keyval == TAG_UB
    return get_attr(comm, keyval)


@hook(contexts, "_checked_tag")
def _check_tag(checked_tag: Any, given: int) -> Any:
    tag, call = checked_tag(given), current.call
    # Counting down from TAG_UB is portable.
    if _knows_tag_limit and contexts.TAG_MAX - tag <= _PORTABLE_TAG_MAX:
        return tag
    if tag > _PORTABLE_TAG_MAX and call is not None and call.kind is Kind.MESSAGE:
        warn(call.site, _LARGE_TAG, f"tag {tag}")
    return tag


@hook(Buffer, "__init__")
def _check_count(create: Any, buffer: Buffer, *arguments: Any) -> None:
    create(buffer, *arguments)
    call, origin = current.call, buffer._start[2]
    if call is None or call.is_pkl5 or max(buffer.count, origin) <= _INT_MAX:
        return
    # Only the collectives that end in v or w pass displacements to MPI, the latter in bytes.
    name, displacement = call.name.removesuffix("_init"), 0
    if call.is_collective and name[-1] in "vw":
        displacement = origin if name[-1] == "w" else origin // buffer.datatype.extent
    if max(buffer.count, displacement) > _INT_MAX:
        warn(call.site, _LARGE_COUNT)


@hook(Pickle, "dumps")
def _count_pickled(dumps: Any, pickle: Pickle, obj: object) -> Any:
    data = dumps(pickle, obj)
    if call := current.call:
        call.pickled_bytes += len(data)
        _check_pickles(call, len(data), call.pickled_bytes)
    return data


@hook(Pickle, "loads")
def _count_unpickled(loads: Any, pickle: Pickle, data: Bytes) -> Any:
    if call := current.call:
        call.unpickled_bytes += len(data)
        _check_pickles(call, len(data), call.unpickled_bytes)
    return loads(pickle, data)


def _check_pickles(call: Call, size: int, total: int) -> None:
    if total <= _INT_MAX or call.is_pkl5:
        return
    # In these collectives, mpi4py joins the pickles of all ranks in one buffer.
    if size > _INT_MAX or re.search("gather|scatter|alltoall", call.name):
        warn(call.site, _LARGE_PICKLE)
