"""The files that a call's outcome lists: its own, and those whose content its worker holds."""
from __future__ import annotations

import functools
import json
import os
from typing import NamedTuple

from .._constants import ROWS_BYTES_MAX
from .._file_stamp import (
    ABSENT, FILES_MAX, UsedFile, fresh_status, is_safe_to_open, stamp_of, unless_unreachable,
)
from .._outages import through_outages
from .._store import name_of
from .._user_code import IMPORTING
from .directories import DIRECTORY_ENDING
from .file_watch import FileWatch
from .reads import unobserved_libraries

DIGESTED_BYTES_MAX = 64 * 1024 * 1024
INITIALIZER = "the initializer"
FIELD_OF_ROLE = {
    "written": "written", "listed": "listed", "link": "links", "directory": "directories",
    "filled": "filled", "produced": "produced",
}


class Reach(NamedTuple):
    """The record, names and modules through which a function can use what its worker has loaded."""

    record: str
    names: frozenset[str]
    # The files of the modules that its version covers.
    sources: frozenset[str]


@functools.lru_cache(maxsize=4 * FILES_MAX)
def digest_of(path: str, stamp: str) -> str | None:
    """Lets a later run compare a file by its content. Raises OSError if that is unknown."""
    def read() -> bytes:
        with open(path, "rb") as file:
            return file.read()

    with unless_unreachable():
        if stamp_of(path) == stamp and is_safe_to_open(path, fresh_status(path)):
            digest = name_of(through_outages(path, read))
            return digest if stamp_of(path) == stamp else None
    return None


class UsedFiles:
    def __init__(self, project: str) -> None:
        self._project = project
        # By path, with the records, modules and variables through which a call reaches the content.
        self._held: dict[str, tuple[UsedFile, set[str]]] = {}
        self._is_incomplete = False
        self._cautions: dict[str, str] = {}

    def hold_all(self, watch: FileWatch, holder: str) -> None:
        """Takes the files that were read to load a record, or by the initializer."""
        keepers = watch.caches.keepers()
        for path, file in watch.used_files().items():
            self._hold(path, file, {holder, *keepers.get(path, ())})
        self._is_incomplete |= watch.is_incomplete
        self._cautions.update(watch.cautions)

    def _hold(self, path: str, file: UsedFile, holders: set[str]) -> None:
        if file.role in ("written", "filled"):
            return
        if path in self._held or file.role == "module" or len(self._held) < 2 * FILES_MAX:
            self._held[path] = (file, holders.union(self._held.get(path, (file, ()))[1]))
        else:
            self._is_incomplete = True

    def _held_for(self, reach: Reach) -> dict[str, UsedFile]:
        held = {path: it for path, it in self._held.items() if path not in reach.sources}
        reached = {
            path: file for path, (file, holders) in held.items()
            if reach.record in holders or INITIALIZER in holders or holders & reach.names
        }
        # The names that a module mentions are unknown if the script has not seen that module.
        if reach.names & IMPORTING or any(file.role == "module" for file in reached.values()):
            return {path: file for path, (file, _) in held.items()}
        return reached

    def of_call(self, watch: FileWatch, reach: Reach) -> dict[str, object]:
        """The fields of the outcome that base/records/items/python-call.ts describes."""
        own = watch.used_files()
        for path, holders in watch.caches.keepers().items():
            if path in own:
                self._hold(path, own[path], {reach.record, *holders})
        files = {path: file for path, file in own.items() if path not in reach.sources}
        for path, file in self._held_for(reach).items():
            if path not in files or files[path].role == "named":
                files[path] = file
        # These come last, so that they never displace a file that decides about a rerun.
        produced = {path: it for path, it in watch.produced_files().items() if path not in files}
        fields = self._fields_of({**files, **produced})
        if watch.is_incomplete or self._is_incomplete:
            fields["unwatched"] = True
        cautions = {**self._cautions, **watch.cautions}
        if not FileWatch.has_declarations and (libraries := unobserved_libraries()):
            cautions["library"] = " and ".join(libraries)
        return {**fields, "cautions": list(cautions.items())} if cautions else fields

    def _fields_of(self, files: dict[str, UsedFile]) -> dict[str, object]:
        rows: dict[str, list[object]] = {}
        more: dict[str, object] = {}
        row_bytes = digested_bytes = 0
        for count, (path, (role, stamp, is_relative)) in enumerate(files.items()):
            path = path.removesuffix("/" if role == "link" else DIRECTORY_ENDING)
            row = [path, stamp, os.path.relpath(path, self._project) if is_relative else None]
            if role in ("read", "module", "named", "written", "produced") and stamp != ABSENT:
                size = int(stamp.split()[0])
                if digested_bytes + size <= DIGESTED_BYTES_MAX:
                    digested_bytes += size
                    row.append(digest_of(path, stamp))
            row_bytes += len(json.dumps(row))
            if count == FILES_MAX or row_bytes > ROWS_BYTES_MAX:
                more["unwatched"] = True
                break
            rows.setdefault(FIELD_OF_ROLE.get(role, "files"), []).append(row)
            if not is_relative and path.startswith(f"{self._project}/"):
                more["project"] = self._project
        return {**rows, **more}
