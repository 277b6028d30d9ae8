"""Records the file calls in progress, so that a master of `flockstep.mpi` can find a hung one."""
from __future__ import annotations

calls_in_progress: set[FileCall] = set()


class FileCall:
    """A block that makes one call on `path`, or that reads or writes `size` bytes there."""

    def __init__(self, name: str, path: str, size: int = 0) -> None:
        self.name, self.path, self.size = name, path, size

    def __enter__(self) -> None:
        calls_in_progress.add(self)

    def __exit__(self, *_: object) -> None:
        calls_in_progress.discard(self)
