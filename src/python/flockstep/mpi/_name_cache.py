"""Makes an NFS client look up a name again that another host may have changed.

For up to a minute, the client remembers which file a name led to, or that it was missing. Opening a
directory asks the server whether its names changed.
"""
from __future__ import annotations

import contextlib
import os

# As in Linux.
_LINKS_MAX = 40


def refresh_path(path: str) -> None:
    """Covers each directory on the way, also within the targets of symbolic links."""
    reached, links = os.sep if os.path.isabs(path) else os.curdir, 0
    names = path.split(os.sep)
    with contextlib.suppress(OSError):
        while names and links <= _LINKS_MAX:
            name = names.pop(0)
            _revalidate(reached)
            entry = os.path.join(reached, name)
            if os.path.islink(entry):
                target, links = os.readlink(entry), links + 1
                names[:0] = target.split(os.sep)
                entry = os.sep if os.path.isabs(target) else reached
            reached = entry
    _revalidate(reached)


def _revalidate(path: str) -> None:
    with contextlib.suppress(OSError):
        os.close(os.open(path, os.O_RDONLY | os.O_NONBLOCK))
