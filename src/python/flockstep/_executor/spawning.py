"""Gives the script's definitions to the processes that a call starts with `multiprocessing`.

Unless such a process is forked, it would import the script for them, which a worker never does.
"""
from __future__ import annotations

import functools
import multiprocessing.spawn
import os
import pickle
import runpy
import sys
from typing import Any

from .._outages import note_working
from .._pickler import Reduced
from .._runtime_command import WORKER
from .._store import Store
from .loading import Loaded


def load_in_child(output: str, record: str, path: list[str], argv: list[str], cwd: str) -> None:
    sys.path[:], sys.argv = path, argv
    os.chdir(cwd)
    store = Store(output)
    note_working(store.folder)
    Loaded(store, record, pickle.loads(store.read(record))).activate()
    pass_on_definitions(output)


def pass_on_definitions(output: str) -> None:
    """A new process unpickles its preparation data first, and ignores unknown keys."""
    original = multiprocessing.spawn.get_preparation_data

    @functools.wraps(original)
    def with_definitions(name: str) -> dict[str, Any]:
        data = original(name)
        if Loaded.active_record is not None:
            place = data["sys_path"], data["sys_argv"], data["dir"]
            data["flockstep"] = [
                # This only imports the package, which the new process need not find in its path.
                Reduced(runpy.run_path, (WORKER, None, "__mp_main__")),
                Reduced(load_in_child, (output, Loaded.active_record, *place)),
            ]
        return data

    multiprocessing.spawn.get_preparation_data = with_definitions
