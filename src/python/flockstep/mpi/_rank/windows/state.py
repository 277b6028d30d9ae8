"""What all handles of one window share."""
from __future__ import annotations

from typing import Any

from ..agreement import on_all
from ..constants import ERR_WIN
from ..context import Context
from ..error_handlers import WIN_NULL_SCOPE
from ..matching import Receive
from ..resources import Resource, ResourceHandle
from .origin import Origin
from .server import server
from .target import Target

# A program may keep only the address of a window's memory, which is valid until `Free`.
_open_windows: set[Window] = set()


class Window(Resource):
    def __init__(
        self, context: Context, info: object, flavor: int, memory: memoryview, unit: int
    ) -> None:
        """All ranks of the context make it together."""
        super().__init__(context, info)
        self.flavor, self.memory, self.unit = flavor, memory, unit
        self.ranks = range(context.size)
        self.attributes: dict[int, Any] = {}
        # In a shared window, the memory of each rank.
        self.segments: list[memoryview] = []
        self.target = Target(context, memory)
        self.origin = Origin(self.target)

        self.is_fenced = False
        # For each locked rank, whether it was asked. Under MODE_NOCHECK it is not.
        self.locked: dict[int, bool] = {}
        # From Start to Complete, the notice of each target's Post.
        self.posts: dict[int, Receive] | None = None
        # From Post to Wait, the notices of the origins' Complete.
        self.completions: list[Receive] | None = None

        _open_windows.add(self)
        if context.size > 1:
            server.add(self.target)
        self.sizes, self.units = zip(*on_all(context, "Win", lambda: (len(memory), unit)))

    def free(self) -> None:
        self.origin.flush(self.ranks)
        self.barrier("Free")
        server.remove(self.target)
        _open_windows.remove(self)
        self.is_open = False


class WindowHandle(ResourceHandle[Window]):
    _NULL_SCOPE = WIN_NULL_SCOPE
    _NULL_ERROR = ERR_WIN, "the window is WIN_NULL, or was freed"
