"""Compares the environment variables that a script inherits, and that its functions name.

A value may be a secret, and a short one could be guessed from a plain digest. The digests are
therefore keyed with a random salt, in a file that only its owner can read.
"""
from __future__ import annotations

import dataclasses
import hmac
import json
import os
import re
import threading
from collections.abc import Iterable, Mapping
from typing import NamedTuple

from .._constants import PROVIDED_VARIABLES
from .._flockstep_error import FlockstepError
from .._outages import through_outages
from .._runtime_command import given_environment
from .._store import open_present, replace_file, sync_directory

FILE_NAME = "environment.json"
SALT_BYTES = 32
UNSET = ""


class JobFacts(NamedTuple):
    """The state in which an executor has found its job."""

    is_resumed: bool = False
    has_batch_jobs: bool = False
    setup: str = ""


@dataclasses.dataclass
class Record:
    """The content of the file. Both dictionaries map names to digests."""

    salt: str = dataclasses.field(default_factory=lambda: os.urandom(SALT_BYTES).hex())
    # Only in a job that is older than the file: the first value of each variable. The stored
    # results count as computed with these, so an upgrade reruns nothing.
    adopted: dict[str, str] | None = None
    # The values that the latest workers have inherited.
    inherited: dict[str, str] = dataclasses.field(default_factory=dict)


def is_provided(name: str, setup: str) -> bool:
    """Whether the login, the scheduler, flockstep or `setup` decides the variable's value."""
    if re.match(PROVIDED_VARIABLES, name):
        return True
    word = re.escape(name)
    return bool(re.search(rf"\b{word}=", setup)) and not re.search(rf"\$\{{?{word}\b", setup)


class EnvironmentVariables:
    def __init__(self, folder: str, job: JobFacts) -> None:
        # The script started with `given`, and the workers start with `inherited`.
        self.given = {
            os.fsdecode(name): os.fsdecode(value) for name, value in given_environment().items()
        }
        self.inherited = dict(os.environ)
        self._path = os.path.join(folder, FILE_NAME)
        self._job = job
        self._lock = threading.Lock()
        self._noted: set[str] = set()
        self._digests: dict[str, bytes] = {}
        self._is_own = True
        stored = through_outages(self._path, self._read)
        self._record = stored or Record(adopted={} if job.is_resumed else None)
        if stored is None:
            self._write()

    def digest(self, name: str, value: str | None) -> str:
        if value is None:
            return UNSET
        salt = self._record.salt.encode()
        return hmac.new(salt, os.fsencode(f"{name}={value}"), "sha256").hexdigest()

    def version_parts(self, names: Iterable[str]) -> Mapping[str, bytes]:
        """By name, what the given values of these variables add to a function's version."""
        wanted = set(names)
        with self._lock:
            self._note(wanted - self._noted)
            return {name: digest for name, digest in self._digests.items() if name in wanted}

    def _note(self, names: set[str]) -> None:
        if not names:
            return
        record, before = self._record, dataclasses.asdict(self._record)
        compared = sorted(name for name in names if not is_provided(name, self._job.setup))
        inherited = {name: self.digest(name, self.inherited.get(name)) for name in compared}
        self._check_batch_jobs(inherited)
        record.inherited.update(inherited)
        for name in compared:
            digest = self.digest(name, self.given.get(name))
            usual = UNSET if record.adopted is None else record.adopted.setdefault(name, digest)
            if digest != usual:
                self._digests[name] = digest.encode()
        if dataclasses.asdict(record) != before:
            self._write()
        self._noted |= names

    def _check_batch_jobs(self, inherited: dict[str, str]) -> None:
        """They keep the environment of the script that submitted them."""
        if not self._job.has_batch_jobs:
            return
        for name, digest in inherited.items():
            if self._record.inherited.get(name, digest) != digest:
                raise FlockstepError(
                    "E_USAGE",
                    f"the job's batch jobs were submitted with a different value of ${name}; wait "
                    "for them with `flockstep wait`, or end them with `flockstep stop`",
                )

    def _read(self) -> Record | None:
        """A new salt replaces an unusable one, so that no stored result matches a variable."""
        try:
            with open_present(self._path) as file:
                return Record(**json.load(file))
        except FileNotFoundError:
            return None
        except PermissionError:
            self._is_own = False
        except (ValueError, TypeError):
            pass
        return Record()

    def _write(self) -> None:
        def write() -> None:
            content = json.dumps(dataclasses.asdict(self._record)).encode()
            replace_file(self._path, content, mode=0o600)
            sync_directory(os.path.dirname(self._path))

        if self._is_own:
            through_outages(self._path, write, writes=True)
