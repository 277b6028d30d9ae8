"""Decides whether the ranks are forks that run a Python program, or execute a command."""
from __future__ import annotations

import os
import re
import shutil
import struct
import sys
from typing import BinaryIO

from .._rank.program import Launch, Program, program_exists, program_of
from .._shell import PROVIDED
from .options import Options, usage_error

_ELF = b"\x7fELF"
_STRING_TABLE = 3
_MPI_NAMES = rb"\0(libmpi(ch|fort|cxx|_\w+)?\.so[.\d]*|MPI_Init(_thread)?)\0"
# These commands run another that is among their arguments.
_PREFIXES = ("env", "nice", "nohup", "numactl", "stdbuf", "taskset", "time", "timeout", "valgrind")
_HEAD_BYTES = 64 * 1024


def launch_of(options: Options) -> Launch:
    words = options.words
    if not words or words[0] in ("-m", "-c"):
        return _of_python_program(options)
    name = words[0]
    if options.is_mpiexec and words[1:3] == ["-m", "flockstep.mpi"]:
        raise usage_error(
            "this mpiexec is a wrapper for `python -m flockstep.mpi`; use one or the other, "
            "not both"
        )
    found = shutil.which(name, path=options.exports.get("PATH"))
    is_here = os.path.exists(os.path.join(name, "__main__.py") if os.path.isdir(name) else name)
    # mpiexec prefers PATH, and Python the current directory.
    if found is None or (is_here and not options.is_mpiexec):
        if not program_exists(name):
            where = "" if "/" in name else " in the current directory or in PATH"
            raise usage_error(f"the program {name} does not exist{where}")
        found = os.path.join(os.curdir, name)
        if _is_python_source(found):
            return _of_python_program(options)
        if not os.access(found, os.X_OK):
            raise usage_error(f"{name} is neither a Python program nor executable; use chmod +x")
    if options.is_mpiexec and not options.exports and _is_own_interpreter(found):
        program = _program_without_options(words[1:])
        if program is not None:
            return Launch(program, words, found)
    return _of_command(found, words)


def _of_python_program(options: Options) -> Launch:
    program = program_of(options.words)
    if options.exports:
        # An interpreter reads variables such as LD_LIBRARY_PATH only when it starts.
        return Launch(None, [sys.executable, *options.words], sys.executable)
    return Launch(program, options.words, None)


def _of_command(path: str, words: list[str]) -> Launch:
    name, head = os.path.basename(path), _head_of(path)
    _refuse_if_linked_with_mpi(path)
    if name in _PREFIXES:
        commands = (shutil.which(word) for word in words if os.path.basename(word) not in _PREFIXES)
        _refuse_if_linked_with_mpi(next(filter(None, commands), path))
        words = [_with_provided(word) for word in words]
    if head and not head.startswith((b"#!", _ELF)):
        interpreter = sys.executable if name.endswith(".py") else "/bin/sh"
        return Launch(None, [interpreter, path, *words[1:]], interpreter)
    return Launch(None, words, path)


def _with_provided(word: str) -> str:
    """For `env PYTHONPATH=src python program.py`."""
    return word.replace("=", f"={PROVIDED}:", 1) if word.startswith("PYTHONPATH=") else word


def _head_of(path: str) -> bytes:
    """A pipe is not read, because the rank needs its text."""
    if not os.path.isfile(path) or not os.access(path, os.R_OK):
        return b""
    with open(path, "rb") as file:
        return file.read(_HEAD_BYTES)


def _is_python_source(path: str) -> bool:
    if path.endswith(".py"):
        return True
    line = _head_of(path).partition(b"\n")[0]
    if line.startswith(b"#!"):
        return b"python" in line
    return not line.startswith(_ELF) and not path.endswith((".sh", ".bash"))


def _is_own_interpreter(path: str) -> bool:
    """Virtual environments link to one file, so the folders must be the same too."""
    folders = (os.path.dirname(os.path.abspath(each)) for each in (path, sys.executable))
    return os.path.samefile(path, sys.executable) and os.path.samefile(*folders)


def _program_without_options(words: list[str]) -> Program | None:
    is_module_or_code = len(words) > 1 and words[0] in ("-m", "-c")
    is_file = len(words) > 0 and words[0].endswith(".py")
    return program_of(words) if is_module_or_code or is_file else None


def _refuse_if_linked_with_mpi(path: str) -> None:
    try:
        with open(path, "rb") as file:
            found = re.search(_MPI_NAMES, _string_tables(file))
    except (OSError, ValueError, struct.error):
        # The kernel judges a file that is unreadable or damaged.
        return
    if found is not None:
        raise usage_error(
            f"{path} is linked with a real MPI ({found[1].decode()}), so each rank would run "
            "alone as rank 0 of 1; start it with the mpiexec of that MPI"
        )


def _string_tables(file: BinaryIO) -> bytes:
    """The names of the libraries and symbols of a 64-bit ELF file. See elf(5)."""
    header = file.read(64)
    if not header.startswith(_ELF + b"\2"):
        return b""
    order = "<" if header[5:6] == b"\1" else ">"
    sections_at, count = struct.unpack(f"{order}40xQ12xH2x", header)
    section = struct.Struct(f"{order}4xI16xQQ24x")
    file_bytes = file.seek(0, os.SEEK_END)
    file.seek(sections_at)
    tables = []
    for kind, offset, size in section.iter_unpack(file.read(count * section.size)):
        if kind == _STRING_TABLE and offset + size <= file_bytes:
            file.seek(offset)
            tables.append(file.read(size))
    return b"".join(tables)
