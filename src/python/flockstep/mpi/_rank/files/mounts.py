"""What the mount of a file promises about the other hosts that can write to it."""
from __future__ import annotations

import os

from ..._store import mount_of

_ALWAYS = ("btrfs", "ceph", "ext3", "ext4", "gpfs", "overlay", "tmpfs", "xfs", "zfs")
_WITH_OPTION = {"lustre": "flock", "nfs": "local_lock=none", "nfs4": "local_lock=none"}


def has_global_locks(descriptor: int) -> bool:
    """False if that is unknown, as with any FUSE mount."""
    kind, options = mount_of(descriptor)
    return kind in _ALWAYS or _WITH_OPTION.get(kind) in options.split(",")


def nfs_file_id(descriptor: int) -> int | None:
    """All NFS clients show the server's inode number. Other mounts may invent their own."""
    return os.fstat(descriptor).st_ino if mount_of(descriptor)[0] in ("nfs", "nfs4") else None
