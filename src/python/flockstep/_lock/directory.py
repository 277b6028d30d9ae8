"""The file operations of a lock. They replace an empty directory, and delete nothing else."""
from __future__ import annotations

import errno
import os
import stat
from contextlib import suppress
from typing import Any, Callable

from .failures import unusable
from .identity import random_nonce, text_or_empty
from .names import State, format_name, read_listing
from .rules import find_mount, unsafe_kind

# A listing that overlaps a rename may show neither name, so one listing does not prove absence.
LISTINGS_MAX = 3
# NFS reports a deleted directory as ESTALE.
MISSING = (errno.ENOENT, errno.ESTALE)


def _unless_missing(call: Callable[..., Any], *arguments: Any) -> Any:
    """The result of the call, or False if a path does not exist."""
    try:
        return call(*arguments)
    except OSError as error:
        if error.errno in MISSING:
            return False
        raise


def _create_empty(path: str) -> None:
    os.close(os.open(path, os.O_WRONLY | os.O_CREAT | os.O_EXCL, 0o666))


def _share_like(draft: str, model_path: str) -> None:
    """Gives `draft` the owner, group and mode of `model_path`, as far as this user may."""
    model = os.stat(model_path)
    descriptor = os.open(draft, os.O_DIRECTORY | os.O_NOFOLLOW)
    try:
        # Other users must not be able to replace or remove what is in a sticky directory.
        mode = 0o755 if model.st_mode & stat.S_ISVTX else _share_ownership(descriptor, model)
        with suppress(OSError):
            os.fchmod(descriptor, mode)
    finally:
        os.close(descriptor)


def _share_ownership(descriptor: int, model: os.stat_result) -> int:
    """Returns the mode that grants no more than the model's does."""
    own = os.fstat(descriptor)
    if own.st_uid == 0 and model.st_uid != 0:
        with suppress(OSError):
            os.fchown(descriptor, model.st_uid, -1)
    others = model.st_mode & 0o7
    try:
        if own.st_gid != model.st_gid:
            os.fchown(descriptor, -1, model.st_gid)
    except OSError:
        return 0o700 | others << 3 | others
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
    def __init__(self, path: str) -> None:
        # `..` is left for the kernel to resolve, because it may follow a symbolic link.
        absolute = path if path.startswith("/") else f"{os.getcwd()}/{path}"
        self.path = "/" + "/".join(part for part in absolute.split("/") if part not in ("", "."))

    def check_mount(self) -> None:
        """Raises unless the lock, or else its parent, is on a safe mount."""
        parent = os.path.dirname(self.path)
        status: os.stat_result = _unless_missing(os.stat, self.path) or os.stat(parent)
        device = f"{os.major(status.st_dev)}:{os.minor(status.st_dev)}"
        mount = find_mount(text_or_empty("/proc/self/mountinfo"), device)
        if kind := mount and unsafe_kind(*mount):
            cause = f"it is on {kind}, where two hosts could both acquire it"
            raise unusable("E_NOT_QUALIFIED", self.path, f"{cause}; choose another file system")

    def check_access(self) -> None:
        if not os.access(self.path, os.W_OK | os.X_OK) and os.path.exists(self.path):
            is_read_only = os.statvfs(self.path).f_flag & os.ST_RDONLY
            raise OSError(errno.EROFS if is_read_only else errno.EACCES, self.path)

    def list(self) -> State | str:
        """A missing directory counts as empty."""
        for _ in range(LISTINGS_MAX):
            names = _unless_missing(os.listdir, self.path)
            found = read_listing(names or [])
            if isinstance(found, State) or names is False:
                break
        return found

    def read(self) -> State | None:
        """None if the lock has yet to be created. Raises if the directory is not a lock."""
        found = self.list()
        if found == "foreign":
            raise unusable("E_DIRECTORY", self.path, "it contains other files; choose a new path")
        if found == "newer":
            raise unusable("E_RECORD", self.path, "a newer release of flockstep wrote it; upgrade")
        return found if isinstance(found, State) else None

    def renamed_at(self, state: State) -> float:
        """When the file got this name, by the server's clock, or 0 if it has another. A hint."""
        status = _unless_missing(os.stat, f"{self.path}/{format_name(state)}")
        return float(status.st_ctime) if status else 0

    def swap(self, old: State, new: State) -> bool:
        """False if `old` is missing. After that or an error, the rename may still have happened."""
        paths = (f"{self.path}/{format_name(state)}" for state in (old, new))
        return _unless_missing(os.rename, *paths) is not False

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
        os.mkdir(draft, 0o700)
        try:
            _create_empty(f"{draft}/{format_name(first)}")
            _share_like(draft, target if exists else parent)
            os.rename(draft, target)
            return True
        except OSError as error:
            with suppress(OSError):
                _discard(draft, format_name(first))
            if error.errno in (*MISSING, errno.EEXIST, errno.ENOTEMPTY):
                return False
            raise

    def refresh(self) -> None:
        """Changes the directory, so that the next listing comes from the server.

        An NFSv3 client can otherwise keep a listing for ever, if the directory changed twice within
        one clock tick.
        """
        probe = f"{self.path}/.probe-{random_nonce()}"
        try:
            _create_empty(probe)
        except OSError as error:
            # A full quota does not stop heartbeats, which create nothing.
            if error.errno not in (*MISSING, errno.ENOSPC, errno.EDQUOT):
                raise
        _unless_missing(os.unlink, probe)
