"""Makes the memory that a window has allocated inaccessible once the window is freed.

Arrays read that memory without calling MPI, so only a segmentation fault can reveal them.
"""
from __future__ import annotations

import ctypes
import faulthandler
import mmap
from typing import Any

from ..._notices import CrashHint
from ..addresses import address_of
from ..constants import WIN_FLAVOR_ALLOCATE, WIN_FLAVOR_SHARED
from ..windows.state import Window
from ..world import world
from .hooks import hook
from .reports import Mistake, call_site, report_text, with_rank

_PROT_NONE = 0
_USED_AFTER_FREE = Mistake(
    "the rank may have used the memory of a window after Free",
    "Free unmaps that memory, so an array that refers to it crashes Open MPI and MPICH too",
    "copy the array before Free, or free the window after the array's last use",
)


@hook(Window, "free")
def _protect(free: Any, window: Window) -> None:
    free(window)
    mapping = window.memory.obj
    is_allocated = window.flavor in (WIN_FLAVOR_ALLOCATE, WIN_FLAVOR_SHARED)
    if not is_allocated or not isinstance(mapping, mmap.mmap):
        return
    address = ctypes.c_void_p(address_of(memoryview(mapping)))
    ctypes.CDLL(None).mprotect(address, ctypes.c_size_t(len(mapping)), _PROT_NONE)
    # Its traceback names the line that crashes.
    if not faulthandler.is_enabled():
        faulthandler.enable(2)
    if world.to_master is not None:
        side = with_rank(f"{call_site()} freed the last window")
        world.to_master.tell(CrashHint(report_text(_USED_AFTER_FREE, [side])))
