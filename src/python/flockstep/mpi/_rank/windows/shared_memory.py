"""The memory of a shared window: one mapped file, which has a name only while it is empty."""
from __future__ import annotations

import contextlib
import itertools
import mmap
import os
import shutil
import tempfile
from collections.abc import Iterator

from ..agreement import on_all, on_first
from ..constants import ERR_NO_MEM, ERR_RMA_SHARED
from ..context import Context
from ..errors import MpiError

_KIND = "Allocate_shared"


def allocate_shared(context: Context, size: int) -> list[memoryview]:
    """Returns the memory of each rank. The parts follow each other without gaps."""
    hosts, sizes = zip(*on_all(context, _KIND, lambda: (os.uname().nodename, size)))
    if len(set(hosts)) > 1:
        advice = "pass a communicator from Split_type(MPI.COMM_TYPE_SHARED)"
        raise MpiError(ERR_RMA_SHARED, f"ranks on several hosts cannot share memory; {advice}")
    whole = memoryview(_map(context, sum(sizes)) if any(sizes) else bytearray())
    return [whole[end - each:end] for each, end in zip(sizes, itertools.accumulate(sizes))]


def _map(context: Context, size: int) -> mmap.mmap:
    descriptor = -1

    def attach() -> None:
        nonlocal descriptor
        text = (
            f"the ranks can share memory only if they all see the same {os.path.dirname(path)}, "
            f"but rank {context.rank} cannot open {path}"
        )
        with _reported_as(ERR_RMA_SHARED, text):
            descriptor = os.open(path, os.O_RDWR)

    def reserve() -> None:
        # A store into a page that a full file system cannot provide would raise SIGBUS.
        with _reported_as(ERR_NO_MEM, f"cannot allocate {size} bytes in {os.path.dirname(path)}"):
            os.posix_fallocate(descriptor, 0, size)

    path = on_first(context, _KIND, lambda: _create(size))
    try:
        try:
            on_all(context, _KIND, attach)
        finally:
            if context.rank == 0:
                os.unlink(path)
        on_first(context, _KIND, reserve)
        return mmap.mmap(descriptor, size)
    finally:
        if descriptor >= 0:
            os.close(descriptor)


def _create(size: int) -> str:
    """Containers often have a small /dev/shm."""
    directories = ("/dev/shm", tempfile.gettempdir())
    for directory in directories:
        with contextlib.suppress(OSError):
            if shutil.disk_usage(directory).free >= size:
                descriptor, path = tempfile.mkstemp(prefix="flockstep-window-", dir=directory)
                os.close(descriptor)
                return path
    raise MpiError(ERR_NO_MEM, f"not enough space for {size} bytes in {' or '.join(directories)}")


@contextlib.contextmanager
def _reported_as(error_class: int, text: str) -> Iterator[None]:
    try:
        yield
    except OSError as error:
        raise MpiError(error_class, f"{text}: {error.strerror}") from None
