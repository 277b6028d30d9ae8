"""The file operations of a lock. They delete only an empty directory and stale states."""
from __future__ import annotations

import errno
import math
import os
import stat
from contextlib import suppress
from typing import Any, Callable

from .failures import unusable
from .identity import random_nonce, text_or_empty
from .names import State, format_name, read_listing
from .rules import find_mount, is_local_type, unsafe_kind

# A listing that overlaps a rename may show neither name, so one listing does not prove absence.
LISTINGS_MAX = 3
# NFS reports a deleted directory as ESTALE.
MISSING = (errno.ENOENT, errno.ESTALE)
OCCUPIED = (errno.EEXIST, errno.ENOTEMPTY)
NEW_FILE = os.O_WRONLY | os.O_CREAT | os.O_EXCL


def _unless_missing(call: Callable[..., Any], *arguments: Any) -> Any:
    """The result of the call, or False if a path does not exist."""
    try:
        return call(*arguments)
    except OSError as error:
        if error.errno in MISSING:
            return False
        raise


def _device_of(status: os.stat_result) -> str:
    return f"{os.major(status.st_dev)}:{os.minor(status.st_dev)}"


def _share_like(path: str, flags: int, model: os.stat_result, bits: int) -> None:
    """Gives a new file the owner, group and mode of `model`, as far as this user and `bits` may."""
    descriptor = os.open(path, flags, 0o666)
    try:
        # Other users must not be able to replace or remove what is in a sticky directory.
        mode = 0o755 if model.st_mode & stat.S_ISVTX else _share_ownership(descriptor, model)
        with suppress(OSError):
            os.fchmod(descriptor, mode & bits)
    finally:
        os.close(descriptor)


def _share_ownership(descriptor: int, model: os.stat_result) -> int:
    """Returns the mode for the group that the file has afterwards."""
    own = os.fstat(descriptor)
    if own.st_uid == 0 and model.st_uid != 0:
        with suppress(OSError):
            os.fchown(descriptor, model.st_uid, -1)
    others = model.st_mode & 0o7
    try:
        if own.st_gid != model.st_gid:
            os.fchown(descriptor, -1, model.st_gid)
    except OSError:
        # The group bits are also the mask of an ACL, so another group keeps what both files grant.
        return 0o700 | model.st_mode & own.st_mode & 0o70 | others << 3 | others
    return 0o700 | model.st_mode & 0o2070 | others


def _discard(draft: str, name: str) -> None:
    """Removes a draft, unless it has become the lock.

    A rename that reported an error may have happened, and the client's cache would then resolve
    the draft's name to the lock itself. Renaming the draft first makes the server look the name up.
    """
    unused = f"{draft}.unused"
    os.rename(draft, unused)
    _unless_missing(os.unlink, f"{unused}/{name}")
    os.rmdir(unused)


def _is_in_other_use(real_path: str) -> bool:
    """Whether an empty directory is evidently not meant to be replaced by a lock."""
    with suppress(OSError):
        return bool(os.stat(real_path).st_mode & stat.S_ISVTX) or real_path == os.getcwd()
    return False


class LockDirectory:
    def __init__(self, path: str, device: str = "") -> None:
        # `..` is left for the kernel to resolve, because it may follow a symbolic link.
        absolute = path if path.startswith("/") else f"{os.getcwd()}/{path}"
        self.path = "/" + "/".join(part for part in absolute.split("/") if part not in ("", "."))
        # The device number of the lock's mount, once `check_mount` has found it.
        self.device = device
        self.is_local = False
        # The last ESTALE that was taken for a missing file. A failing server reports that too.
        self.stale_error: OSError | None = None

    def check_mount(self) -> None:
        """Raises unless the lock, or else its parent, is on a safe mount."""
        parent = os.path.dirname(self.path)
        status: os.stat_result = _unless_missing(os.stat, self.path) or os.stat(parent)
        self.device = _device_of(status)
        mount = find_mount(text_or_empty("/proc/self/mountinfo"), self.device)
        self.is_local = mount is not None and is_local_type(mount[0])
        if kind := mount and unsafe_kind(*mount):
            cause = f"it is on {kind}, where two hosts could both acquire it"
            raise unusable("E_NOT_QUALIFIED", self.path, f"{cause}; choose another file system")

    def check_access(self) -> None:
        if not os.access(self.path, os.W_OK | os.X_OK) and os.path.exists(self.path):
            is_read_only = os.statvfs(self.path).f_flag & os.ST_RDONLY
            raise OSError(errno.EROFS if is_read_only else errno.EACCES, self.path)

    def listing(self, has_existed: bool = False) -> list[State] | str:
        """A missing directory counts as empty. If it has existed, its mount must confirm that."""
        for _ in range(LISTINGS_MAX):
            names = self._false_if_missing(os.listdir, self.path)
            found = read_listing(names or [])
            if isinstance(found, list) or (names is False and not has_existed):
                break
            if names is False:
                self._require_mount()
        return found

    def read(self, has_existed: bool = False) -> list[State]:
        """The states, oldest first, or none if the lock is yet to be created. It must be a lock."""
        found = self.listing(has_existed)
        if found == "foreign":
            raise unusable("E_DIRECTORY", self.path, "it contains other files; choose a new path")
        if found == "newer":
            raise unusable("E_RECORD", self.path, "a newer release of flockstep wrote it; upgrade")
        return found if isinstance(found, list) else []

    def renamed_at(self, state: State) -> float:
        """When the file got this name, by the server's clock, or 0 if it has another."""
        status = _unless_missing(os.stat, self._file_of(state))
        return float(status.st_ctime) if status else 0

    def swap(self, old: State, new: State) -> bool:
        """False if `old` is missing. After that or an error, the rename may still have happened."""
        return self._false_if_missing(os.rename, *map(self._file_of, (old, new))) is not False

    def remove(self, state: State) -> None:
        self._false_if_missing(os.unlink, self._file_of(state))

    def touch(self, state: State) -> None:
        """Keeps cleaners away, which go by times that a rename does not change."""
        with suppress(OSError):
            os.utime(self._file_of(state), follow_symlinks=False)

    def revalidate_parent(self) -> None:
        """Makes an NFS client forget which names it has not found beside the lock."""
        if not self.is_local:
            with suppress(OSError):
                os.close(os.open(os.path.dirname(self.path), os.O_DIRECTORY))

    def create(self, first: State) -> bool:
        """Creates the lock in its first state, or returns False if it exists.

        A complete directory is renamed into place, which fails unless the path is missing or an
        empty directory.
        """
        exists = os.path.exists(self.path)
        target = os.path.realpath(self.path) if exists else self.path
        if exists and _is_in_other_use(target):
            cause = "it is the working directory or sticky; choose a path inside it"
            raise unusable("E_DIRECTORY", self.path, cause)
        parent = os.path.dirname(target)
        draft = f"{parent}/.flockstep-lock-{random_nonce()}"
        # The mode must not mask a default ACL.
        os.mkdir(draft, 0o777)
        try:
            model = os.stat(target if exists else parent)
            _share_like(draft, os.O_DIRECTORY | os.O_NOFOLLOW, model, 0o2777)
            # The state is shared too, because each holder must be able to set its times.
            _share_like(f"{draft}/{format_name(first)}", NEW_FILE, model, 0o666)
            try:
                os.rename(draft, target)
            except OSError as error:
                if not exists or error.errno not in OCCUPIED:
                    raise
                # BeeGFS does not rename over a directory, even an empty one.
                os.rmdir(target)
                os.rename(draft, target)
            return True
        except OSError as error:
            with suppress(OSError):
                _discard(draft, format_name(first))
            self._note_if_stale(error)
            if error.errno in (*MISSING, *OCCUPIED):
                return False
            raise

    def refresh(self) -> float:
        """Changes the directory, so that the next listing comes from the server.

        An NFSv3 client can otherwise keep a listing for ever, if the directory changed twice within
        one clock tick. Returns the server's time, or infinity if it is unknown.
        """
        probe = f"{self.path}/.probe-{random_nonce()}"
        server_time = math.inf
        try:
            with open(os.open(probe, NEW_FILE, 0o666), "wb", buffering=0) as file:
                server_time = os.fstat(file.fileno()).st_ctime
        except OSError as error:
            # A full quota does not stop heartbeats, which create nothing.
            if error.errno not in (*MISSING, errno.ENOSPC, errno.EDQUOT):
                raise
        _unless_missing(os.unlink, probe)
        return server_time

    def _note_if_stale(self, error: OSError) -> None:
        if error.errno == errno.ESTALE:
            self.stale_error = error

    def _false_if_missing(self, call: Callable[..., Any], *arguments: Any) -> Any:
        """Like `_unless_missing`, for the calls that a waiter repeats until they succeed."""
        try:
            return call(*arguments)
        except OSError as error:
            self._note_if_stale(error)
            if error.errno in MISSING:
                return False
            raise

    def _file_of(self, state: State) -> str:
        return f"{self.path}/{format_name(state)}"

    def _require_mount(self) -> None:
        """Raises unless the nearest directory that exists is on the lock's mount, which answers."""
        path = os.path.dirname(self.path)
        while not (status := _unless_missing(os.stat, path)) and path != "/":
            path = os.path.dirname(path)
        if not status or _device_of(status) != self.device:
            raise OSError(errno.ESTALE, f"{path} is not mounted")
        # Unlike stat, this call is never answered from a cache.
        os.statvfs(path)
