"""Under mpirun a rank's output is a terminal, so a rank that is killed has written its lines."""
from __future__ import annotations

import contextlib
import io
import sys

_IOLBF = 1

try:
    import ctypes

    _libc = ctypes.CDLL(None)
    _c_stdout: ctypes.c_void_p | None = ctypes.c_void_p.in_dll(_libc, "stdout")
except (ImportError, OSError, ValueError):
    # Python may be built without ctypes, or linked statically.
    _c_stdout = None


def reopen() -> None:
    """A fork has stream objects that were made for the master's files, which may be seekable."""
    for name, descriptor in (("stdout", 1), ("stderr", 2)):
        former = getattr(sys, name)
        raw = io.FileIO(descriptor, "w", closefd=False)
        raw.name = f"<{name}>"
        stream = io.TextIOWrapper(
            raw if former.write_through else io.BufferedWriter(raw),
            former.encoding,
            former.errors,
            line_buffering=True,
            write_through=former.write_through,
        )
        vars(stream)["mode"] = "w"
        vars(sys).update({name: stream, f"__{name}__": stream})


def buffer_by_line() -> None:
    """`python -u` has turned off the buffers, that of C too."""
    stdout = sys.__stdout__
    if isinstance(stdout, io.TextIOWrapper) and not stdout.closed and not stdout.write_through:
        stdout.reconfigure(line_buffering=True)
        if _c_stdout is not None:
            _libc.fflush(_c_stdout)
            _libc.setvbuf(_c_stdout, None, _IOLBF, ctypes.c_size_t(0))


def flush() -> None:
    for stream in (sys.stdout, sys.stderr):
        with contextlib.suppress(Exception):
            stream.flush()
    if _c_stdout is not None:
        _libc.fflush(_c_stdout)
