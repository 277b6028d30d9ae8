"""Commands that `Spawn` can start here, but not in a real MPI."""
from __future__ import annotations

import os
from typing import Any

from .. import spawn_arguments
from .hooks import hook
from .reports import Mistake, call_site, fail, with_rank

_NOT_EXECUTABLE = Mistake(
    "a spawned command is not executable",
    "MPI executes the file directly, and fails to start it",
    "pass sys.executable as the command, and the script as its first argument",
)


@hook(spawn_arguments, "_find")
def _require_executable(find: Any, *arguments: str) -> Any:
    path = find(*arguments)
    if not os.access(path, os.X_OK):
        fail(_NOT_EXECUTABLE, with_rank(f"{call_site()} starts {path}"))
    return path
