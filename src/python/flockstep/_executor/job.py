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
from .._preloads import environment_without_preloads
from .._runtime_command import error_in, find_command
from .._store import Store
from .stored_values import StoredValues

# The columns that only an executor reads.
INTERNAL = (
    "python-function", "python-arguments", "pickle", "files", "edited", "shared", "initializer",
    "written", "listed", "links", "project", "unwatched", "argv", "directories", "filled",
    "produced",
    "cautions",
)


def job_path(given: str | os.PathLike[str]) -> str:
    """As on the command line, `~` is the home directory, unless a directory has that name."""
    path = os.fspath(given)
    is_literal = os.path.exists(path.partition("/")[0])
    return os.path.abspath(path if is_literal else os.path.expanduser(path))


class Job:
    """A queued, running or finished job, as returned by `open`.

    Each method reads the job's current state, and raises `FlockstepError` if it cannot.

    Attributes:
        directory: The absolute path of the job's directory.
    """

    def __init__(self, directory: str | os.PathLike[str]) -> None:
        self.directory: str = job_path(directory)

    def __repr__(self) -> str:
        return f"flockstep.open({self.directory!r})"

    def status(self) -> dict[str, Any]:
        """Returns the object that `flockstep status --json` prints."""
        return self._read("status", "--json")[0]

    def results(
        self, *, current: bool = True, unfinished: bool = False, unpickle: bool = False
    ) -> list[dict[str, Any]]:
        """Returns a list with one dictionary per finished item of the last run.

        The list is suitable for `pandas.DataFrame`.

        Each row has the item's name in `input`, and its `status`, such as `"done"` or `"failed"`.
        `last` is its last line of output, `reason` explains a failure, and `duration` is in
        seconds. `current` is `"yes"` if the last run included the item, and `"no"` otherwise.

        The other keys of every row are `exit`, `signal`, `attempts`, `host`, `worker`, `start`,
        `cpu-time`, `peak-memory`, `cause`, `memory-per-item` and `timeout`. If any result is not up
        to date, the rows also have `state` and `state-reason`. See docs/reference/cli.md#results
        for their meanings.

        The row of a command also has the item's parameters, under `"1"`, `"2"` and so on, or under
        the table's column names. If the command prints a JSON object as its last line, each of its
        fields is a key too.

        The row of an executor's call also has `args`, and a value in `result` or `error`. A result
        that is a small dictionary with string keys is flattened: `{"distance": 10}` produces the
        key `result.distance`.

        By default, rows contain only JSON-compatible values. `args` is None if the arguments are
        not plain JSON. In a result, NaN becomes None, and an array or another object becomes a
        short string.

        Args:
            current: If false, also includes the items that were not in the last run.
            unfinished: Also includes waiting and running items.
            unpickle: Returns the original objects in `args`, `kwargs` and `result`, including
                instances of the script's classes. This can run code from the job's directory. It
                imports the modules that the function uses, if necessary from the original script's
                directories.
        """
        flags = flags_of({"current": current and unfinished, "all": unfinished or not current})
        rows = self._read("results", "--jsonl", "--fields", *flags)
        # All rows get the same keys, as in a table.
        blank = dict.fromkeys(key for row in rows for key in row)
        rows = [{**blank, **row} for row in rows]
        if not unfinished:
            rows = [row for row in rows if row["status"] in ("done", "failed")]
        stored = StoredValues(Store(self.directory.removesuffix("/.flockstep")))
        for row in rows:
            if row.get("python-function") is not None:
                convert_call(row, stored if unpickle else None)
        return rows

    def state(self) -> Any:
        """Returns the newest stored state of `iterate`, even while the computation runs.

        The state comes from the most recent computation, in Python or TypeScript, and is None if no
        round was stored. It may be a pickle, so loading it can run code from the job directory. See
        docs/how-to/rounds.md#read-the-newest-state.

        Raises:
            FlockstepError: `E_RECORD` if the state is damaged, and `E_USAGE` if one of its classes
                cannot be loaded.
        """
        epoch = self.status()["epoch"]
        return newest_state(self.directory, epoch) if epoch else None

    def _read(self, command: str, *flags: str) -> list[dict[str, Any]]:
        words = [find_command(), command, *flags, self.directory]
        ran = subprocess.run(
            words, stdin=subprocess.DEVNULL, capture_output=True, env=environment_without_preloads()
        )
        messages = ran.stderr.decode(errors="replace")
        # The exit status also tells the state of the job, which the output shows too.
        if ran.returncode != 0 and not (command == "status" and ran.stdout):
            error = error_in(messages)
            if error.code not in ("E_OUTDATED", "E_INCOMPLETE"):
                raise error
        sys.stderr.write(messages.replace("use --all", "use current=False"))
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
    """Opens the job of an executor, a group or a command for reading.

    Example:
        >>> job = flockstep.open("powers")
        >>> sorted((row["args"], row["result"]) for row in job.results())
        [([2, 2], 4), ([2, 10], 1024), ([3, 2], 9)]

    Args:
        directory: The job's output directory or its coordination directory.

    Raises:
        FlockstepError: The directory does not contain a job.
    """
    job = Job(directory)
    with contextlib.suppress(FlockstepError):
        job.status()
        return job
    # A retired job has results, but no status.
    job.results()
    return job
