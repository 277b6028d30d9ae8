"""Decides between the start of a call and `Future.cancel`, on whichever hosts the two happen.

Both create the same name: the worker a file, and the script a directory. The first one wins. The
folder exists only once a script has called `submit`, so a plain `map` creates no file.
"""
from __future__ import annotations

import contextlib
import errno
import os
import shutil

from .._store import Store, refresh_directory


class Starts:
    def __init__(self, store: Store) -> None:
        self._parent = store.folder
        self._folder = os.path.join(store.folder, "starts")
        self.is_used = self.has_prevented = False

    def prepare(self) -> None:
        """Precedes each call that can be cancelled: another executor may have cleared the names."""
        self.is_used = True
        if not os.path.isdir(self._folder):
            os.makedirs(self._folder, exist_ok=True)

    def prevent(self, identity: str) -> bool:
        """True if the call has not begun, and never will."""
        path = f"{self._folder}/{identity}"
        # A repeated request to a file server can report the directory that it has made itself.
        with contextlib.suppress(OSError):
            os.mkdir(path)
        is_prevented = os.path.isdir(path)
        self.has_prevented |= is_prevented
        return is_prevented

    def begin(self, identity: str) -> bool:
        """False if the call is cancelled."""
        refresh_directory(self._parent)
        try:
            os.close(os.open(f"{self._folder}/{identity}", os.O_CREAT | os.O_RDONLY, 0o666))
        except (IsADirectoryError, FileExistsError):
            return False
        except OSError as error:
            if error.errno not in (errno.ENOENT, errno.ESTALE):
                raise
        return True

    def forget(self, identity: str) -> None:
        if self.is_used:
            with contextlib.suppress(OSError):
                os.unlink(f"{self._folder}/{identity}")

    def clear(self) -> None:
        shutil.rmtree(self._folder, ignore_errors=True)
