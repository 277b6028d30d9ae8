"""Keeps the data of waiting messages: in memory up to a bound, and beyond it in files.

The files have no names, so nobody else can open them, and the kernel removes them however the
process ends.
"""
from __future__ import annotations

import contextlib
import functools
import os
import struct
import threading
from typing import NoReturn

from .._outages import note_working, through_outages

# The exit status of E_NO_SPACE in docs/reference/errors.md.
STORE_FAILED_STATUS = 75

# A file is only appended to, and its space is free once all its records are taken.
_FILE_BYTES = 64 * 1024 * 1024
# What Python needs for a record in memory, beside its data.
_OVERHEAD_BYTES = 150
# On a network file system, so much data is synced at once, and is kept in memory until then.
_UNCONFIRMED_BYTES_MAX = 4 * 1024 * 1024
_LENGTH = struct.Struct("<Q")


class _File:
    def __init__(self, directory: str) -> None:
        """`tempfile` would import modules whose names a program may use, such as `random`."""
        self.records = 0
        # By offset, the records that may have to be written again, and the memory that they take.
        self._unconfirmed: dict[int, bytes] = {}
        self._unconfirmed_bytes = 0
        self._needs_sync = False
        self._path = os.path.join(directory, ".flockstep-mpi-")
        self.descriptor = through_outages(self._path, self._create, writes=True)

    def _create(self) -> int:
        with contextlib.suppress(OSError):
            return os.open(os.path.dirname(self._path), os.O_RDWR | os.O_EXCL | os.O_TMPFILE, 0o600)
        # Network file systems lack O_TMPFILE, and report an error only after the write.
        self._needs_sync = True
        path = self._path + os.urandom(8).hex()
        descriptor = os.open(path, os.O_RDWR | os.O_EXCL | os.O_CREAT, 0o600)
        os.unlink(path)
        return descriptor

    def write(self, offset: int, data: bytes) -> None:
        """If it raises, the record can still be read, because it stays in memory."""
        self.records += 1
        self._unconfirmed[offset] = data
        self._unconfirmed_bytes += len(data) + _OVERHEAD_BYTES
        if not self._needs_sync or self._unconfirmed_bytes >= _UNCONFIRMED_BYTES_MAX:
            self.flush()

    def flush(self) -> None:
        if self._unconfirmed:
            through_outages(self._path, self._write_unconfirmed, writes=True)
        self._unconfirmed, self._unconfirmed_bytes = {}, 0

    def _write_unconfirmed(self) -> None:
        for offset, data in self._unconfirmed.items():
            for part in (_LENGTH.pack(len(data)), data):
                rest = memoryview(part)
                while rest:
                    written = os.pwrite(self.descriptor, rest, offset)
                    rest, offset = rest[written:], offset + written
        if self._needs_sync:
            os.fdatasync(self.descriptor)

    def read(self, offset: int) -> bytes:
        if offset in self._unconfirmed:
            return self._unconfirmed[offset]
        return through_outages(self._path, lambda: self._read_stored(offset))

    def _read_stored(self, offset: int) -> bytes:
        (length,) = _LENGTH.unpack(os.pread(self.descriptor, _LENGTH.size, offset))
        data = b""
        while len(data) < length:
            part = os.pread(self.descriptor, length - len(data), offset + _LENGTH.size + len(data))
            if not part:
                raise EOFError(
                    "pending MPI messages were lost, because their temporary file was truncated; "
                    "set TMPDIR to a reliable local directory and run the program again"
                )
            data += part
        return data


class Store:
    """Threads may share it. A later record has a greater key, which is also its file position."""

    def __init__(self, memory_bytes: int) -> None:
        # Why a write has failed. Records then stay in memory, and the owner must end the run.
        self.error: str | None = None
        self._free_bytes = memory_bytes
        self._lock = threading.RLock()
        self._next_key = 0
        self._in_memory: dict[int, bytes] = {}
        self._files: dict[int, _File] = {}
        # The readers that are left, for the records that have several.
        self._readers: dict[int, int] = {}

    def put(self, data: bytes, readers: int = 1) -> int:
        """Returns the key. Each reader must take or release it once."""
        with self._lock:
            key, cost = self._next_key, len(data) + _OVERHEAD_BYTES
            needs_file = cost > self._free_bytes and self.error is None
            self._next_key += _LENGTH.size + len(data) if needs_file else 1
            if not (needs_file and self._write(key, data)):
                self._in_memory[key] = data
                self._free_bytes -= cost
            if readers > 1:
                self._readers[key] = readers
            return key

    def get(self, key: int) -> bytes:
        data = self._in_memory.get(key)
        if data is not None:
            return data
        try:
            with self._lock:
                return self._files[key // _FILE_BYTES].read(key % _FILE_BYTES)
        except OSError as error:
            self._end_process(error)

    def take(self, key: int) -> bytes:
        data = self.get(key)
        self.release(key)
        return data

    def release(self, key: int) -> None:
        with self._lock:
            readers = self._readers.pop(key, 1) - 1
            if readers > 0:
                self._readers[key] = readers
            elif key in self._in_memory:
                self._free_bytes += len(self._in_memory.pop(key)) + _OVERHEAD_BYTES
            else:
                file = self._files[key // _FILE_BYTES]
                file.records -= 1
                if file.records == 0:
                    del self._files[key // _FILE_BYTES]
                    # A late error of a write concerns only data that nobody needs.
                    with contextlib.suppress(OSError):
                        os.close(file.descriptor)

    @functools.cached_property
    def _directory(self) -> str:
        """Files on a tmpfs count as the job's memory, so such a directory is the last choice."""
        candidates = (os.environ.get("TMPDIR", ""), "/tmp", "/var/tmp", ".")
        usable = [each for each in candidates if os.path.isdir(each) and os.access(each, os.W_OK)]
        return os.path.abspath(min(usable, key=_is_in_memory, default="/tmp"))

    def _write(self, key: int, data: bytes) -> bool:
        """Returns False if no file has taken the record."""
        number, offset = divmod(key, _FILE_BYTES)
        try:
            if number not in self._files:
                for file in self._files.values():
                    file.flush()
                self._files[number] = _File(self._directory)
                note_working(self._directory)
            self._files[number].write(offset, data)
        except OSError as error:
            self.error = self._describe(error)
        return number in self._files

    def _end_process(self, error: OSError) -> NoReturn:
        """A message is lost, so no thread may deliver a later one."""
        line = f"flockstep: {os.uname().nodename} {self._describe(error)}\n"
        with contextlib.suppress(OSError):
            os.write(2, os.fsencode(line))
        os._exit(STORE_FAILED_STATUS)

    def _describe(self, error: OSError) -> str:
        return (
            f"cannot store pending messages in {self._directory}: {error.strerror}; set TMPDIR to "
            "a directory on a working disk with free space"
        )


def _is_in_memory(directory: str) -> bool:
    return mount_of(directory)[0] in ("tmpfs", "ramfs", "rootfs")


def mount_of(file: str | int) -> tuple[str, str]:
    """The type and options of the mount of a path or descriptor. Both are empty if unknown."""
    with contextlib.suppress(OSError), open("/proc/self/mountinfo", "rb") as mounts:
        device = os.stat(file).st_dev
        for line in mounts:
            fields = os.fsdecode(line).rstrip("\n").split(" ")
            if fields[2] == f"{os.major(device)}:{os.minor(device)}":
                kind, _, options = fields[fields.index("-") + 1:][:3]
                return kind, options
    return "", ""
