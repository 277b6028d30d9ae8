"""Waits through the errors with which a file server answers during an outage.

An error means an outage if a directory that worked earlier now also fails a small probe. Any other
error concerns one file, and is raised. The `flockstep` command applies the same rule to its calls.
"""
from __future__ import annotations

import contextlib
import errno
import os
import re
import sys
import time
from typing import Callable, Container, TypeVar

from ._durations import outage_timeout_seconds
from ._member.file_calls import FileCall

# Only Linux has EKEYEXPIRED (an expired Kerberos ticket) and EBADFD (GlusterFS has reconnected).
_OUTAGE_ERRNOS = frozenset({
    errno.EIO, errno.EACCES, errno.ESHUTDOWN, errno.ENOTCONN, errno.ESTALE, errno.EROFS,
    errno.ETIMEDOUT, errno.ENODEV, errno.EBADF, getattr(errno, "EKEYEXPIRED", errno.EIO),
    getattr(errno, "EBADFD", errno.EIO),
})
_MISSING_ERRNOS = (errno.ENOENT, errno.ENOTDIR, errno.ENAMETOOLONG, errno.ELOOP)
_PROBE_INTERVAL_SECONDS = 0.5
_WARNING_SECONDS = 10

_Answer = TypeVar("_Answer")

_timeout_seconds = outage_timeout_seconds({})
# The directories that could be read earlier, and those that could be written to.
_readable: set[str] = set()
_writable: set[str] = set()
# The mount point of each directory that `note_working` has declared.
_mount_points: dict[str, str] = {}
_working_directory: str | None = None


def set_outage_timeout(seconds: float) -> None:
    """Replaces the timeout from the environment. With 0, no step waits."""
    global _timeout_seconds
    _timeout_seconds = seconds


def working_directory() -> str:
    """Like `os.getcwd`, but enters the directory again if an outage has detached it."""
    global _working_directory
    try:
        _working_directory = os.getcwd()
    except OSError:
        # The link shows only the end of the path, but tells whether the program has moved since.
        ending = os.readlink("/proc/self/cwd").removesuffix(" (deleted)").rstrip("/")
        if _working_directory is None or not _working_directory.endswith(ending):
            raise
        if not _is_mount_lost(_working_directory):
            with contextlib.suppress(OSError):
                os.chdir(_working_directory)
    return _working_directory


def absolute_of(path: str) -> str:
    """Like `os.path.abspath`, but with `working_directory`."""
    return os.path.normpath(path if os.path.isabs(path) else f"{working_directory()}/{path}")


def note_working(directory: str, *, is_writable: bool = False) -> None:
    """Declares that a directory has worked in this run, although for another process."""
    with contextlib.suppress(OSError):
        working_directory()
    _readable.add(os.path.abspath(directory))
    if is_writable:
        _writable.add(os.path.abspath(directory))
    point = os.path.realpath(directory)
    while point != "/" and not os.path.ismount(point):
        point = os.path.dirname(point)
    _mount_points[os.path.abspath(directory)] = point


def through_outages(path: str, step: Callable[[], _Answer], *, writes: bool = False) -> _Answer:
    """Runs `step`, which uses the file `path`, and repeats it once an outage is over.

    A step must be safe to repeat although a call that failed may have had its effect. One that
    writes must write all its data again, because a second `fsync` can succeed for lost data.
    """
    working = _writable if writes else _readable
    directory = os.path.dirname(absolute_of(path))
    waited_seconds = 0.0
    is_confirming = False
    mounts: set[str] | None = None
    while True:
        try:
            answer = on_its_mount(directory, step)
        except OSError as error:
            # A call on a descriptor names no file.
            error.filename = error.filename or path
            known = _nearest_in(working, directory)
            if known is None or error.errno not in _OUTAGE_ERRNOS:
                raise
            before = waited_seconds
            mounts = mounts or _mount_points_above(known)
            # Sleeps are counted instead of time, so that a suspension does not use up the timeout.
            while waited_seconds < _timeout_seconds and _is_out(known, writes, mounts):
                time.sleep(_PROBE_INTERVAL_SECONDS)
                waited_seconds += _PROBE_INTERVAL_SECONDS
                if waited_seconds == _WARNING_SECONDS:
                    _warn_of_wait(repr(known), error, _timeout_seconds - waited_seconds)
            # The outage may have ended just before the probe, so only a second failure is final.
            if waited_seconds >= _timeout_seconds or (is_confirming and waited_seconds == before):
                raise
            is_confirming = waited_seconds == before
            with contextlib.suppress(OSError):
                working_directory()
        else:
            working.add(directory)
            return answer


def through_full_disk(step: Callable[[], _Answer], work_seconds: float) -> _Answer:
    """Repeats `step` while the disk is full, for as long as the work that it stores has taken."""
    waited_seconds = 0
    while True:
        try:
            return step()
        except OSError as error:
            is_full = error.errno in (errno.ENOSPC, errno.EDQUOT)
            if not is_full or waited_seconds + 1 > min(work_seconds, _timeout_seconds):
                raise
            if waited_seconds == _WARNING_SECONDS:
                left_seconds = min(work_seconds, _timeout_seconds) - waited_seconds
                _warn_of_wait("the job's directory", error, left_seconds)
        time.sleep(1)
        waited_seconds += 1


def status_if_present(path: str, *, follows_links: bool = True) -> os.stat_result | None:
    """None if the path is missing. Unlike `os.path.exists`, it raises if there is no answer."""
    try:
        return through_outages(path, lambda: os.stat(path, follow_symlinks=follows_links))
    except OSError as error:
        if error.errno in _MISSING_ERRNOS:
            return None
        raise


def _is_mount_lost(directory: str) -> bool:
    known = _nearest_in(_mount_points, directory)
    return known is not None and not os.path.ismount(_mount_points[known])


def on_its_mount(directory: str, step: Callable[[], _Answer]) -> _Answer:
    """GPFS without a quorum, and a bare mount point, answer ENOENT for files that exist."""
    try:
        return step()
    except FileNotFoundError as error:
        if _is_mount_lost(directory):
            raise OSError(errno.ENODEV, os.strerror(errno.ENODEV), error.filename) from error
        raise


def _nearest_in(directories: Container[str], directory: str) -> str | None:
    while directory not in directories:
        parent = os.path.dirname(directory)
        if parent == directory:
            return None
        directory = parent
    return directory


def _mount_points_above(directory: str) -> set[str]:
    """In the notation of /proc, which escapes white space and backslashes."""
    path = re.sub(r"[ \t\n\\]", lambda found: f"\\{ord(found[0]):03o}", f"{directory}/")
    with contextlib.suppress(OSError), open("/proc/self/mountinfo", "rb") as table:
        points = {os.fsdecode(line.split(b" ")[4]) for line in table}
        return {point for point in points if path.startswith(f"{point}/")}
    return set()


def _is_out(directory: str, writes: bool, mounts_before: set[str]) -> bool:
    """A remount often ends an outage, and the bare mount point would pass the probe meanwhile."""
    if _is_mount_lost(directory) or _fails_probe(directory, writes):
        return True
    return not mounts_before <= _mount_points_above(directory)


def _allows_lookups(directory: str) -> bool:
    try:
        os.stat(os.path.join(directory, f".flockstep-probe-{os.urandom(8).hex()}"))
    except OSError as error:
        return error.errno == errno.ENOENT
    return True


def _is_closed_by_mode(directory: str, writes: bool) -> bool:
    """Whether the mode of the nearest reachable directory explains a denied probe."""
    while directory != os.path.dirname(directory):
        with contextlib.suppress(OSError):
            status = os.stat(directory)
            # A server that refuses the user refuses every directory, including the parent.
            parent = os.path.dirname(directory)
            is_inner = not os.path.ismount(directory) and _allows_lookups(parent)
            if is_inner and not _allows_lookups(directory):
                return True
            # The group's bits are also the mask of an ACL, so they may apply to any other user.
            is_owner = status.st_uid == os.geteuid()
            bits = status.st_mode >> 6 if is_owner else status.st_mode >> 3 | status.st_mode
            needed = os.X_OK | os.W_OK if writes else os.X_OK
            return bits & needed != needed
        directory, writes = os.path.dirname(directory), False
    return False


def _fails_probe(directory: str, writes: bool) -> bool:
    """The name is new, so no cache can answer. A deleted directory passes."""
    path = os.path.join(directory, f".flockstep-probe-{os.urandom(8).hex()}")
    try:
        with FileCall("probe", path):
            if writes:
                _write_probe(path)
            else:
                os.stat(path)
    except OSError as error:
        if error.errno == errno.EACCES:
            return not _is_closed_by_mode(directory, writes)
        return error.errno in _OUTAGE_ERRNOS
    return False


def _write_probe(path: str) -> None:
    try:
        with open(path, "xb", buffering=0) as file:
            file.write(b"\n")
            os.fsync(file.fileno())
    finally:
        with contextlib.suppress(OSError):
            os.unlink(path)


def _warn_of_wait(place: str, error: OSError, left_seconds: float) -> None:
    minutes, seconds = divmod(int(left_seconds), 60)
    left = f"{minutes} min {seconds} s" if minutes else f"{seconds} s"
    # Standard error may be a file on the same server.
    with contextlib.suppress(OSError, ValueError):
        print(
            f"flockstep: warning: Python cannot use {place} ({error.strerror}); "
            f"waiting up to {left} more (--outage-timeout)",
            file=sys.stderr, flush=True,
        )
