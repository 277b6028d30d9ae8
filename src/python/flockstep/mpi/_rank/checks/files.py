"""Compares the arguments with which the ranks open a file together."""
from __future__ import annotations

import os
from typing import Any

from ..agreement import on_all
from ..context import Context
from ..files.state import OpenFile
from .hooks import hook
from .reports import Mistake, call_site, fail, with_rank

_NAMES_DIFFER = Mistake(
    "ranks open different files in one call",
    "MPI requires one file for the whole communicator; MPICH raises an error, and Open MPI hangs",
    "open a file of the rank's own on MPI.COMM_SELF, or pass the same name on all ranks",
)
_MODES_DIFFER = Mistake(
    "ranks open a file with different access modes",
    "MPICH rejects the call with MPI_ERR_NOT_SAME",
    "pass the same amode on all ranks",
)


@hook(OpenFile, "__init__")
def _compare_arguments(
    create: Any, file: OpenFile, context: Context, info: object, path: str, amode: int
) -> None:
    side, host, resolved = with_rank(call_site()), os.uname().nodename, os.path.realpath(path)
    given = on_all(context, "Open", lambda: (side, host, path, resolved, amode))
    for other_side, other_host, other_path, other_resolved, other_amode in given:
        # Hosts may mount one directory in different places.
        is_alike = other_resolved == resolved or (other_path == path and other_host != host)
        if not is_alike:
            fail(_NAMES_DIFFER, f"{other_side} opens {other_resolved}", f"{side} opens {resolved}")
        if other_amode != amode:
            fail(_MODES_DIFFER, f"{other_side} passes {other_amode}", f"{side} passes {amode}")
    create(file, context, info, path, amode)
