"""Finds the `flockstep` command, which does all the coordination, and the workers' script."""
from __future__ import annotations

import os
import re
import shutil
import sys
from typing import TYPE_CHECKING

from ._flockstep_error import FlockstepError

BUNDLED = os.path.join(os.path.dirname(os.path.abspath(__file__)), "_runtime", "bin", "flockstep")
WORKER = os.path.join(os.path.dirname(os.path.abspath(__file__)), "_worker.py")

if not TYPE_CHECKING:

    def __getattr__(name: str) -> object:
        """Stored pickles look for `Master` in this module."""
        if name != "Master":
            raise AttributeError(f"module {__name__!r} has no attribute {name!r}")
        return sys.modules[__package__].Master


def given_environment() -> dict[bytes, bytes]:
    """In the C locale Python sets LC_CTYPE for itself, which the job's commands must not get."""
    try:
        with open("/proc/self/environ", "rb") as file:
            entries = [entry.partition(b"=") for entry in file.read().split(b"\0")]
    except OSError:
        return dict(os.environb)
    return {name: value for name, _, value in entries if name}


def find_command() -> str:
    """The runtime of the wheel comes first, because it has the version of this package."""
    name = os.environ.get("FLOCKSTEP") or "flockstep"
    found = shutil.which(BUNDLED) or shutil.which(name)
    if found is None:
        raise FlockstepError(
            "E_COMMAND",
            f"the command {name!r} was not found; install the flockstep wheel, which includes "
            "it, or add it to PATH",
        )
    return found


def error_in(stderr: str) -> FlockstepError:
    """The error that the command has printed, in its documented form `flockstep: TEXT [CODE]`."""
    found = re.search(r"^flockstep: (.*) \[(E_[A-Z_]+)[^\]]*\]", stderr, re.MULTILINE)
    if found is None:
        return FlockstepError(
            "E_CONTROL",
            stderr.strip() or "the `flockstep` command failed without printing an error, and may "
            "have been killed; run `flockstep --version` to check that it works on this host",
        )
    return FlockstepError(found[2], found[1])
