"""`--env`: the lines that give a shell `mpiexec`, `mpirun` and the name `mpi4py`."""
from __future__ import annotations

import hashlib
import os
import shlex
import shutil
import stat
import sys
import tempfile
from collections.abc import MutableMapping

from .._flockstep_error import FlockstepError
from .._runtime_command import find_command
from ._rank.variables import CHECK_VARIABLE

_PACKAGE = os.path.dirname(os.path.abspath(__file__))
_COMMANDS = os.path.join(_PACKAGE, "_commands")
_NAMES = ("mpiexec", "mpirun")
# The folder for PYTHONPATH, which holds only `mpi4py`.
PROVIDED = os.path.join(_PACKAGE, "_provided")
# `mpiexec` as a Python script.
MPIEXEC = os.path.join(_COMMANDS, "start_master.py")
# The first argument of `mpiexec` when a running process starts it as its own master.
ADOPT_FLAG = "--flockstep-adopt"


def provide_mpi4py(environment: MutableMapping[str, str]) -> None:
    """Makes the commands that get this environment import flockstep's mpi4py."""
    path = environment.get("PYTHONPATH", "")
    if path.partition(os.pathsep)[0] != PROVIDED:
        environment["PYTHONPATH"] = os.pathsep.join(filter(None, (PROVIDED, path)))


def shell_lines(checks: bool) -> str:
    lines = [
        _prepend("PATH", _command_folder()),
        _prepend("PYTHONPATH", PROVIDED),
        f"export FLOCKSTEP_MPI_PYTHON={shlex.quote(sys.executable)}",
    ]
    if checks:
        lines.append(f"export {CHECK_VARIABLE}=1")
    try:
        find_command()
    except FlockstepError:
        runtime = _runtime_beside_package()
        if runtime is not None:
            lines.append(f"export FLOCKSTEP={shlex.quote(runtime)}")
    # The semicolons serve an `eval` without quotes, which joins the lines.
    return "".join(f"{line};\n" for line in lines)


def _prepend(variable: str, folder: str) -> str:
    if os.pathsep in folder:
        raise FlockstepError(
            "E_USAGE", f"cannot add {folder} to {variable}, because the path contains a colon"
        )
    return f'export {variable}={shlex.quote(folder)}"${{{variable}:+:${variable}}}"'


def _runtime_beside_package() -> str | None:
    """The command of the standalone archive, or else that of a clone or of the npm package."""
    project = os.path.abspath(os.path.join(_PACKAGE, "../../../.."))
    of_archive = os.path.join(project.removesuffix("/lib/flockstep"), "bin/flockstep")
    return shutil.which(of_archive) or shutil.which(os.path.join(project, "dist/src/cli/main.js"))


def _command_folder() -> str:
    """Every host that sees the package sees its own folder, but a copy may have lost its modes."""
    is_executable = all(os.access(os.path.join(_COMMANDS, name), os.X_OK) for name in _NAMES)
    if is_executable and not os.stat(_COMMANDS).st_mode & stat.S_IWOTH:
        return _COMMANDS
    cache = os.environ.get("XDG_CACHE_HOME") or os.path.expanduser("~/.cache")
    temporary = os.path.join(os.environ.get("TMPDIR") or "/tmp", f"flockstep-{os.geteuid()}")
    digest = hashlib.sha256(os.fsencode(_COMMANDS)).hexdigest()[:12]
    causes = []
    for parent in (os.path.join(cache, "flockstep"), temporary):
        folder = os.path.realpath(os.path.join(parent, f"mpi-{digest}"))
        try:
            _write_substitutes(folder)
            return folder
        except OSError as error:
            causes.append(f"{error.filename or folder}: {error.strerror}")
    problem = "is writable by other users" if is_executable else "lacks execute permission"
    raise FlockstepError(
        "E_COMMAND",
        f"no usable mpiexec: flockstep's own copy in {_COMMANDS} {problem}, and a replacement "
        f"cannot be installed in a cache directory ({'; '.join(causes)}). Set XDG_CACHE_HOME to a "
        "private directory that allows executables",
    )


def _write_substitutes(folder: str) -> None:
    _create_private(folder, may_be_sticky=False)
    for name in _NAMES:
        path = os.path.join(folder, name)
        _write_command(path, os.path.join(_COMMANDS, name))
        _require_private(path, may_be_sticky=False)


def _create_private(directory: str, may_be_sticky: bool) -> None:
    """Whoever can change a directory in PATH, or one above it, can run code as this user."""
    if directory != os.sep:
        _create_private(os.path.dirname(directory), may_be_sticky=True)
    os.makedirs(directory, mode=0o700, exist_ok=True)
    _require_private(directory, may_be_sticky)


def _require_private(path: str, may_be_sticky: bool) -> None:
    """In a sticky directory such as /tmp, others cannot replace this user's entries."""
    status = os.lstat(path)
    is_sticky = may_be_sticky and status.st_mode & stat.S_ISVTX
    is_shared = status.st_mode & (stat.S_IWGRP | stat.S_IWOTH) and not is_sticky
    if is_shared or status.st_uid not in (0, os.geteuid()):
        raise PermissionError(0, "another user can change it", path)


def _write_command(path: str, original: str) -> None:
    """Several jobs may do this at once."""
    if os.access(path, os.X_OK):
        return
    with tempfile.NamedTemporaryFile(dir=os.path.dirname(path), delete=False) as file:
        file.write(os.fsencode(f'#!/bin/sh\nexec /bin/sh {shlex.quote(original)} "$@"\n'))
    os.chmod(file.name, 0o700)
    os.replace(file.name, path)
    # A shell would silently take the next mpiexec in PATH.
    if not os.access(path, os.X_OK):
        raise PermissionError(0, "its file system does not allow executables")
