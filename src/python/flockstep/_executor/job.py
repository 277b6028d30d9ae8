"""Reads any job through `flockstep status` and `flockstep results`."""
from __future__ import annotations

import contextlib
import functools
import json
import os
import subprocess
import sys
from typing import Any

from .._flags import flags_of
from .._flockstep_error import FlockstepError
from .._newest_state import newest_state
from .._runtime_command import error_in, find_command
from .._store import Store
from .stored_values import StoredValues

# The columns that only an executor reads.
INTERNAL = (
    "python-function", "python-arguments", "pickle", "files", "edited", "shared", "initializer",
    "written", "listed", "links", "project", "unwatched", "argv", "directories", "filled",
    "cautions",
)


def job_path(given: str | os.PathLike[str]) -> str:
    """As on the command line, `~` is the home directory, unless a directory has that name."""
    path = os.fspath(given)
    is_literal = os.path.exists(path.partition("/")[0])
    return os.path.abspath(path if is_literal else os.path.expanduser(path))


class Job:
    """A job that is queued, running or over. Each method reads its present state."""

    def __init__(self, directory: str | os.PathLike[str]) -> None:
        self.directory = job_path(directory)

    def __repr__(self) -> str:
        return f"flockstep.open({self.directory!r})"

    def status(self) -> dict[str, Any]:
        """The object that `flockstep status --json` prints."""
        return self._read("status", "--json")[0]

    def results(
        self, *, current: bool = False, unfinished: bool = False, unpickle: bool = False
    ) -> list[dict[str, Any]]:
        """One row for each ended item, as `pandas.DataFrame` takes them.

        `current` leaves out the items of earlier runs, and `unfinished` adds the open ones. A
        call's `result` that is not plain JSON is a summary, unless `unpickle` is set, which
        can run code that the directory holds.
        """
        flags = flags_of({"current": current, "all": unfinished})
        rows = self._read("results", "--jsonl", "--fields", *flags)
        stored = StoredValues(Store(self.directory.removesuffix("/.flockstep")))
        for row in rows:
            if row.get("python-function") is not None:
                convert_call(row, stored if unpickle else None)
        return rows

    def state(self) -> Any:
        """The newest stored state of `iterate`, or None. The computation may be running.

        A state may be a pickle, which can run code that the directory holds.
        """
        epoch = self.status()["epoch"]
        return newest_state(self.directory, epoch) if epoch else None

    def _read(self, command: str, *flags: str) -> list[dict[str, Any]]:
        words = [find_command(), command, *flags, self.directory]
        ran = subprocess.run(words, stdin=subprocess.DEVNULL, capture_output=True)
        messages = ran.stderr.decode(errors="replace")
        # The exit status of `status` also tells the state of the job.
        if ran.returncode != 0 and not (command == "status" and ran.stdout):
            raise error_in(messages)
        sys.stderr.write(messages.replace("--current", "current=True"))
        return [json.loads(line) for line in ran.stdout.splitlines()]


def convert_call(row: dict[str, Any], stored: StoredValues | None) -> None:
    arguments = row["python-arguments"]
    row["args"] = json.loads(arguments) if arguments.startswith("[") else None
    if stored is not None:
        load = functools.partial(stored.load, row["python-function"])
        is_packed = row["args"] is None
        args, row["kwargs"] = load(arguments)[0] if is_packed else (row["args"], {})
        row["args"] = list(args)
        if row["status"] == "done" and row.get("pickle"):
            row["result"] = load(row["pickle"])
        elif members := {
            column.removeprefix("result."): value
            for column, value in row.items() if column.startswith("result.") and value is not None
        }:
            row["result"] = members
    for column in INTERNAL:
        row.pop(column, None)


def open(directory: str | os.PathLike[str] = "flockstep-out") -> Job:
    """Raises `FlockstepError` if the directory holds no job."""
    job = Job(directory)
    with contextlib.suppress(FlockstepError):
        job.status()
        return job
    # A retired job has results, but no status.
    job.results()
    return job
