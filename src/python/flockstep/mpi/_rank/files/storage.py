"""One rank's descriptor of a file.

An NFS client reads from its cache, and widens a write to the whole page if it has that page, which
overwrites the bytes of other hosts. So each access locks its range: the client drops its cache at
the lock, does not widen writes under it, and sends them to the server before the unlock.
"""
from __future__ import annotations

import contextlib
import errno
import fcntl
import functools
import os
import threading
import time
from collections.abc import Iterator

from ..._frames import Bytes
from ..._name_cache import refresh_path
from .. import constants
from ..errors import MpiError, Unsupported
from .mounts import has_global_locks, nfs_file_id

_ERROR_CLASSES = {
    errno.EACCES: constants.ERR_ACCESS,
    errno.EPERM: constants.ERR_ACCESS,
    errno.EDQUOT: constants.ERR_QUOTA,
    errno.EEXIST: constants.ERR_FILE_EXISTS,
    errno.EISDIR: constants.ERR_BAD_FILE,
    errno.ENAMETOOLONG: constants.ERR_BAD_FILE,
    errno.ENOTDIR: constants.ERR_BAD_FILE,
    errno.ENOENT: constants.ERR_NO_SUCH_FILE,
    errno.ENOSPC: constants.ERR_NO_SPACE,
    errno.EROFS: constants.ERR_READ_ONLY,
}
_FIRST_PAUSE_SECONDS, _PAUSE_SECONDS_MAX = 0.001, 0.05
# No data lie here, so a lock on this byte refreshes the cache without waiting for a writer.
_UNUSED_OFFSET = 2**62
# Locks belong to the process. They do not exclude its threads, and any `close` releases them.
_accessing = threading.RLock()


@contextlib.contextmanager
def _reported(verb: str, path: str) -> Iterator[None]:
    try:
        yield
    except OSError as error:
        text = f"cannot {verb} {path!r} on {os.uname().nodename}: {error.strerror}"
        raise MpiError(_ERROR_CLASSES.get(error.errno or 0, constants.ERR_IO), text) from None


def refresh(path: str) -> None:
    with _accessing:
        refresh_path(path)


def delete(path: str) -> None:
    refresh(path)
    with _reported("delete", path):
        os.unlink(path)


class Storage:
    def __init__(self, path: str, flags: int) -> None:
        self._path, self._is_readable = path, True
        refresh(path)
        with _reported("open", path):
            self._descriptor = self._open(flags)
            self.nfs_id = nfs_file_id(self._descriptor)

    def _open(self, flags: int) -> int:
        if flags & os.O_WRONLY:
            # A write with many small gaps is much faster if it can read them.
            with contextlib.suppress(PermissionError):
                return os.open(self._path, flags & ~os.O_WRONLY | os.O_RDWR, 0o666)
            self._is_readable = False
        return os.open(self._path, flags, 0o666)

    @functools.cached_property
    def can_rewrite(self) -> bool:
        """Whether other ranks' bytes in a locked range may be read and written back."""
        return self._is_readable and has_global_locks(self._descriptor)

    @contextlib.contextmanager
    def locked(self, start: int, end: int, is_written: bool) -> Iterator[bool]:
        """Surrounds `read_into` and `write`. Yields False on a file system without locks."""
        kind = fcntl.LOCK_EX if is_written or not self._is_readable else fcntl.LOCK_SH
        with _accessing, _reported("write" if is_written else "read", self._path):
            is_locked = self._lock(kind, start, end)
            try:
                yield is_locked
            finally:
                if is_locked:
                    fcntl.lockf(self._descriptor, fcntl.LOCK_UN, end - start, start)

    def _lock(self, kind: int, start: int, end: int) -> bool:
        """It polls, because an NFS client that waits for a lock may sleep for 30 s."""
        pause = _FIRST_PAUSE_SECONDS
        while True:
            try:
                fcntl.lockf(self._descriptor, kind | fcntl.LOCK_NB, end - start, start)
                return True
            except OSError as error:
                # Lustre may be mounted without locks, and keeps its caches coherent by itself.
                if error.errno in (errno.ENOSYS, errno.EOPNOTSUPP):
                    return False
                if error.errno not in (errno.EAGAIN, errno.EACCES):
                    raise
            time.sleep(pause)
            pause = min(2 * pause, _PAUSE_SECONDS_MAX)

    def read_into(self, memory: memoryview, offset: int) -> int:
        """Returns the number of bytes, which is short only at the end of the file."""
        done = 0
        while done < len(memory):
            count = os.preadv(self._descriptor, [memory[done:]], offset + done)
            if count == 0:
                break
            done += count
        return done

    def write(self, data: Bytes, offset: int) -> None:
        view, done = memoryview(data), 0
        while done < len(view):
            done += os.pwrite(self._descriptor, view[done:], offset + done)

    def _cached_size(self) -> int:
        return os.fstat(self._descriptor).st_size

    def size(self) -> int:
        with self.locked(_UNUSED_OFFSET, _UNUSED_OFFSET + 1, is_written=False):
            return self._cached_size()

    def require_locks(self) -> None:
        with self.locked(_UNUSED_OFFSET, _UNUSED_OFFSET + 1, is_written=False) as is_locked:
            if not is_locked:
                raise Unsupported("atomic access on a file system without locks")

    def resize(self, size: int) -> None:
        # With a stale size that equals the new one, an NFS client would skip the call.
        with self.locked(0, _UNUSED_OFFSET, is_written=True):
            if self._cached_size() != size:
                os.ftruncate(self._descriptor, size)

    def preallocate(self, size: int) -> None:
        if size > 0:
            with self.locked(0, size, is_written=True):
                os.posix_fallocate(self._descriptor, 0, size)

    def sync(self) -> None:
        with _reported("write", self._path):
            os.fsync(self._descriptor)

    def close(self) -> None:
        with _accessing, _reported("close", self._path):
            os.close(self._descriptor)
