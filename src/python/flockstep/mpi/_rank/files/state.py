"""What all handles of one open file share, and how the ranks open and close it."""
from __future__ import annotations

import os
import threading
from collections.abc import Iterable

from ..agreement import on_all, on_first
from ..constants import (
    ERR_ACCESS,
    ERR_AMODE,
    ERR_FILE,
    ERR_IO,
    ERR_READ_ONLY,
    MODE_APPEND,
    MODE_CREATE,
    MODE_DELETE_ON_CLOSE,
    MODE_EXCL,
    MODE_RDONLY,
    MODE_RDWR,
    MODE_SEQUENTIAL,
    MODE_WRONLY,
)
from ..context import Context
from ..errors import MpiError
from ..matching import Operation
from ..resources import Resource, ResourceHandle
from .shared_pointer import SharedPointer
from .storage import Storage, delete, refresh
from .views import View

_ACCESS_FLAGS = {MODE_RDONLY: os.O_RDONLY, MODE_WRONLY: os.O_WRONLY, MODE_RDWR: os.O_RDWR}


class OpenFile(Resource):
    def __init__(self, context: Context, info: object, path: str, amode: int) -> None:
        """All ranks of the context make it together."""
        super().__init__(context, info)
        self.amode, self.view, self.is_atomic = amode, View(), False
        # The split collective that has begun and not ended.
        self.split: Operation | None = None
        self._advancing = threading.RLock()
        # The program may change its directory before it closes the file.
        self._path = path if os.path.isabs(path) else os.path.join(os.getcwd(), path)
        self.storage = _open_together(context, self._path, _flags_of(amode))
        self.position = self.storage.size() if amode & MODE_APPEND else 0
        self.shared_pointer = SharedPointer(context, self.position)
        own = self._path, bool(amode & MODE_RDONLY) or self.storage.can_rewrite
        paths, can_sieve = zip(*on_all(context, "Open", lambda: own))
        # Open MPI lets each rank name a file of its own, which rank 0 cannot write for it.
        self.merges_writes = context.size > 1 and len(set(paths)) == 1 and not all(can_sieve)

    def advance(self, distance: int) -> int:
        """Moves this rank's own pointer, and returns its position before."""
        with self._advancing:
            self.position += distance
            return self.position - distance

    def check_access(self, writes: bool) -> None:
        if writes and self.amode & MODE_RDONLY:
            raise MpiError(
                ERR_READ_ONLY, f"cannot write to {self._path!r}, which was opened with MODE_RDONLY"
            )
        if not writes and self.amode & MODE_WRONLY:
            raise MpiError(
                ERR_ACCESS, f"cannot read {self._path!r}, which was opened with MODE_WRONLY"
            )

    def close(self) -> None:
        self.is_open = False
        try:
            on_all(self.context, "Close", self.storage.close)
        finally:
            self.shared_pointer.free()
        if self.amode & MODE_DELETE_ON_CLOSE:
            on_first(self.context, "Close", lambda: delete(self._path))
        # Without this, `os.stat` could still give the size from before the other hosts' writes.
        refresh(self._path)


class FileHandle(ResourceHandle[OpenFile]):
    _NULL_ERROR = ERR_FILE, "the file is FILE_NULL, or was closed"


def _flags_of(amode: int) -> int:
    flags = _ACCESS_FLAGS.get(amode & (MODE_RDONLY | MODE_WRONLY | MODE_RDWR))
    if flags is None:
        raise MpiError(ERR_AMODE, "pass exactly one of MODE_RDONLY, MODE_WRONLY and MODE_RDWR")
    if amode & MODE_RDONLY and amode & (MODE_CREATE | MODE_EXCL):
        raise MpiError(ERR_AMODE, "MODE_RDONLY excludes MODE_CREATE and MODE_EXCL")
    if amode & MODE_RDWR and amode & MODE_SEQUENTIAL:
        raise MpiError(ERR_AMODE, "MODE_RDWR excludes MODE_SEQUENTIAL")
    if amode & MODE_CREATE:
        flags |= os.O_CREAT | (os.O_EXCL if amode & MODE_EXCL else 0)
    return flags


def _open_together(context: Context, path: str, flags: int) -> Storage:
    """Only rank 0 creates its path, so a directory that the hosts do not share gives an error."""
    opened: list[Storage] = []

    def open_once(own_flags: int) -> tuple[str, int | None]:
        if not opened:
            opened.append(Storage(path, own_flags))
        return path, opened[0].nfs_id

    try:
        first_path, _ = on_first(context, "Open", lambda: open_once(flags))
        dropped = os.O_EXCL | (os.O_CREAT if path == first_path else 0)
        found = on_all(context, "Open", lambda: open_once(flags & ~dropped))
        if flags & (os.O_WRONLY | os.O_RDWR):
            _require_same_files(found)
    except MpiError:
        for storage in opened:
            storage.close()
        raise
    return opened[0]


def _require_same_files(found: Iterable[tuple[str, int | None]]) -> None:
    """Despite a refresh, an NFS 3 client misses a rename within one tick of the server's clock."""
    ids: dict[str, int] = {}
    for path, nfs_id in found:
        if nfs_id is not None and ids.setdefault(path, nfs_id) != nfs_id:
            text = (
                f"{path!r} is not the same file on all hosts. If it was just replaced, wait for "
                "the NFS caches to expire and try again. Otherwise, check the hosts' mounts"
            )
            raise MpiError(ERR_IO, text)
