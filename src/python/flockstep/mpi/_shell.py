"""`--env`: the lines that give a shell `mpiexec`, `mpirun` and the name `mpi4py`."""
from __future__ import annotations

import hashlib
import os
import shlex
import shutil
import sys
import tempfile

from .._flockstep_error import FlockstepError
from .._runtime_command import find_command

_PACKAGE = os.path.dirname(os.path.abspath(__file__))
_COMMANDS = os.path.join(_PACKAGE, "_commands")
_NAMES = ("mpiexec", "mpirun")
# The folder for PYTHONPATH, which holds only `mpi4py`.
PROVIDED = os.path.join(_PACKAGE, "_provided")
# `mpiexec` as a Python script.
MPIEXEC = os.path.join(_COMMANDS, "start_master.py")


def shell_lines() -> str:
    lines = [
        _prepend("PATH", _command_folder()),
        _prepend("PYTHONPATH", PROVIDED),
        f"export FLOCKSTEP_MPI_PYTHON={shlex.quote(sys.executable)}",
    ]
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
        raise FlockstepError("E_USAGE", f"{variable} cannot hold {folder}, which has a colon")
    return f'export {variable}={shlex.quote(folder)}"${{{variable}:+:${variable}}}"'


def _runtime_beside_package() -> str | None:
    """The command of the standalone archive, or else that of a clone or of the npm package."""
    project = os.path.abspath(os.path.join(_PACKAGE, "../../../.."))
    of_archive = os.path.join(project.removesuffix("/lib/flockstep"), "bin/flockstep")
    return shutil.which(of_archive) or shutil.which(os.path.join(project, "dist/src/cli/main.js"))


def _command_folder() -> str:
    """Every host that sees the package sees its own folder, but a copy may lose execute bits."""
    if all(os.access(os.path.join(_COMMANDS, name), os.X_OK) for name in _NAMES):
        return _COMMANDS
    cache = os.environ.get("XDG_CACHE_HOME") or os.path.expanduser("~/.cache")
    digest = hashlib.sha256(os.fsencode(_COMMANDS)).hexdigest()[:12]
    folder = os.path.abspath(os.path.join(cache, "flockstep", f"mpi-{digest}"))
    try:
        os.makedirs(folder, mode=0o700, exist_ok=True)
        for name in _NAMES:
            _write_command(os.path.join(folder, name), os.path.join(_COMMANDS, name))
    except OSError as error:
        cause = f"{_COMMANDS}/mpiexec is not executable, and {folder} cannot hold a substitute"
        hint = "set XDG_CACHE_HOME to another directory"
        raise FlockstepError("E_COMMAND", f"{cause}: {error.strerror}; {hint}") from error
    return folder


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
        raise PermissionError(0, "its file system does not execute programs")
