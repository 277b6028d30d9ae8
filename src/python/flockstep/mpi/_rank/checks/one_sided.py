"""Completes transfers to and from windows only when the program synchronizes."""
from __future__ import annotations

import os
import weakref
from collections.abc import Sequence
from typing import Any

from ..._blocks import rank_name
from ..agreement import on_all
from ..buffers import Buffer
from ..communicators import Comm
from ..constants import WIN_FLAVOR_CREATE, WIN_FLAVOR_SHARED
from ..windows.origin import Origin
from ..windows.state import Window
from ..windows.transfers import _Access
from ..windows.win import Win
from ..world import World
from .arguments import require_commit
from .arrays import Array, array_of
from .calls import Call, Kind, current
from .hooks import hook
from .reports import Mistake, call_site, fail, warn, with_rank
from .signatures import compare, signature_for, signature_of

_OPEN_EPOCH = Mistake(
    "an access epoch of a window is never closed",
    "MPI need not transfer the data until the epoch ends, and Free fails with MPI_ERR_RMA_SYNC",
    "call Fence again after the last transfer, Unlock after Lock, or Complete after Start",
)
_MISALIGNED = Mistake(
    "a transfer begins in the middle of an element of a window's array",
    "MPI multiplies the displacement by disp_unit, which is 1 by default, so values are garbled",
    "pass disp_unit=array.itemsize to Win.Create",
)
_NEVER_FENCED = Mistake(
    "has no closing Fence",
    "MPI need not transfer the data until the next Fence; a Barrier is not enough",
    "call Fence again after the last transfer",
)
_RESULT_REUSED = Mistake(
    "reuses a result buffer before its data have arrived",
    "MPI need not deliver the result before the window is synchronized",
    "call Flush before you reuse the buffer",
)
_RAW_MEMORY = Array(None, (), False)

# The transfers to each rank of a window since its last flush.
_unflushed: dict[tuple[Origin, int], list[Call]] = {}
# The site of each window's first transfer that only a fence can complete.
_unfenced: dict[Window, str] = {}
# The windows whose unfenced transfers were all followed by a barrier.
_past_barrier: weakref.WeakSet[Window] = weakref.WeakSet()
os.register_at_fork(after_in_child=_unflushed.clear)
os.register_at_fork(after_in_child=_unfenced.clear)
# The site of each window's latest Lock or Start.
_opened: weakref.WeakKeyDictionary[Window, str] = weakref.WeakKeyDictionary()
# The array of each rank, in a window from Win.Create.
_arrays: weakref.WeakKeyDictionary[Window, list[Array]] = weakref.WeakKeyDictionary()


def defers_data(win: Win) -> bool:
    """Real MPIs copy from a shared window at once."""
    return win.flavor != WIN_FLAVOR_SHARED


@hook(Win, "Create")
def _create(create: Any, cls: type[Win], memory: object, *arguments: Any, **named: Any) -> Win:
    win: Win = create(cls, memory, *arguments, **named)
    window = win._require()
    arrays = on_all(window.context, "Win", lambda: array_of(memory))
    _arrays[window] = list(map(Array.from_json, arrays))
    return win


@hook(_Access, "__init__")
def _access_window(
    create: Any, access: _Access, window: Window, rank: int, target: object, buffer: Buffer
) -> None:
    create(access, window, rank, target, buffer)
    require_commit(access._datatype)
    call, rank = current.call, access._rank
    if call is None:
        return
    array = _arrays[window][rank] if window.flavor == WIN_FLAVOR_CREATE else _RAW_MEMORY
    side = f"{rank_name(window.context.members[rank])}: the window"
    remote = signature_for(side, access._size, access._datatype, array)
    local = signature_of(buffer, call.site)
    sent, wanted = (remote, local) if buffer.is_written else (local, remote)
    compare(sent, wanted, call.site)
    start = access._region.offset + access._region.layout.true_lb
    element = remote.array.element if remote.array and remote.size else None
    if element and start % element.component.size:
        fail(_MISALIGNED, with_rank(f"{call.site} begins at byte {start} of an array of {element}"))

    pending = _unflushed.setdefault((window.origin, rank), [])
    # Programs pass one scratch buffer to many atomic calls, which is harmless unless they read it.
    if call.kind is not Kind.ATOMIC:
        call.watch()
    elif call.defers_data and pending and call.targets[0].first_overlap(pending[-1].targets):
        warn(call.site, _RESULT_REUSED)
    pending.append(call)
    if window.is_fenced and rank not in window.locked and window.posts is None:
        _unfenced.setdefault(window, call.site)
        _past_barrier.discard(window)


@hook(Origin, "flush_local")
def _flush(flush: Any, origin: Origin, ranks: Sequence[int]) -> None:
    calls = [call for rank in ranks for call in _unflushed.pop((origin, rank), ())]
    flush(origin, ranks)
    for call in calls:
        call.release()


@hook(Win, "Fence")
def _fence(fence: Any, win: Win, assertion: int = 0) -> None:
    _unfenced.pop(win._require(), None)
    fence(win, assertion)


@hook(Comm, "Barrier", "barrier")
def _barrier(barrier: Any, comm: Comm) -> None:
    _past_barrier.update(list(_unfenced))
    barrier(comm)


@hook(Win, "Lock", "Lock_all", "Start")
def _open_epoch(begin: Any, win: Win, *arguments: Any, **named: Any) -> None:
    begin(win, *arguments, **named)
    _opened[win._require()] = call_site()


@hook(Window, "free")
def _free(free: Any, window: Window) -> None:
    is_open = window.locked or window.posts is not None
    if site := _opened[window] if is_open else _unfenced.get(window):
        fail(_OPEN_EPOCH, with_rank(site), with_rank(f"{call_site()} frees the window"))
    free(window)


@hook(World, "end")
def _report_open_epochs(end: Any, this: World) -> None:
    fetches = (call for calls in _unflushed.values() for call in calls if call.has_deferred_data)
    sites = [call.site for call in fetches]
    for window, site in _unfenced.items():
        # On one host, Open MPI and MPICH both deliver an update during a barrier.
        if window in _past_barrier or window.flavor == WIN_FLAVOR_SHARED:
            warn(site, _NEVER_FENCED)
        else:
            sites.append(site)
    for site in sites:
        fail(_OPEN_EPOCH, with_rank(f"{site} is incomplete at the end of the program"))
    end(this)
