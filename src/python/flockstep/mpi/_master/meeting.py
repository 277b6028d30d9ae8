"""The masters' group and its directory, from the start to the removal."""
from __future__ import annotations

import contextlib
import hashlib
import json
import os
import shlex
import subprocess
import tempfile
from concurrent.futures import ThreadPoolExecutor

from ..._flockstep_error import FlockstepError
from ..._member.file_calls import FileCall
from ..._member.lines import in_background
from ..._member.master import RelayMaster
from .._blocks import Blocks
from .._frames import Json
from .._name_cache import refresh_path
from .._notices import PROTOCOL
from .._rank.variables import is_checking
from .guard import call_deadline_seconds, guarded, remove_tree, watch_file_calls
from .options import Options, usage_error
from .placement import Placement
from .processors import Site, own_site

_LINE_CHARACTERS_SHOWN = 200


class AgentEnded(Exception):
    """The masters could not meet. `cause` is None if the agent has printed it."""

    def __init__(self, status: int, cause: FlockstepError | None) -> None:
        super().__init__(status)
        self.status, self.cause = status, cause


class Meeting:
    def __init__(self, options: Options, placement: Placement, blocks: Blocks) -> None:
        self.placement = placement
        self._coordination = os.path.join(placement.directory, ".flockstep")
        self.call_deadline_seconds = call_deadline_seconds(options)
        in_background(watch_file_calls, self.call_deadline_seconds)
        self._make_private_directory()
        self.master = self._join(options)
        try:
            self.sites = self._compare(blocks, options.words)
        except BaseException:
            self.leave()
            raise
        self.hosts = [site.host for site in self.sites]
        self._rank = self.master.rank
        self._members = self.master.members[:blocks.masters]
        # A write may hang, and the master must still end its ranks.
        self._writer = ThreadPoolExecutor(1)

    def _make_private_directory(self) -> None:
        """Messages are pickles, so whoever can write there can run code in the ranks."""
        directory = self.placement.directory
        guarded(refresh_path, self._coordination)
        # The agent reports a directory that cannot be made.
        with contextlib.suppress(OSError):
            with FileCall("mkdir", directory):
                os.makedirs(directory, mode=0o700, exist_ok=True)
            if self.placement.is_temporary:
                with FileCall("chmod", directory):
                    _close_to_others(directory)
            with FileCall("mkdir", self._coordination):
                os.mkdir(self._coordination, mode=0o700)

    def _join(self, options: Options) -> RelayMaster:
        by_hand = not self.placement.is_launched
        events: dict[str, Json] = {}
        try:
            return RelayMaster(
                self._coordination,
                self.placement.directory,
                on_event=lambda event: events.update({event["type"]: event}),
                create=True,
                quiet=True,
                size=self.placement.masters if by_hand else None,
                # Each batch job would otherwise be a run of its own.
                run_id="mpi" if by_hand else None,
                join_timeout=options.join_timeout,
                member_ttl=options.member_ttl,
                outage_timeout=options.outage_timeout,
            )
        except FlockstepError as error:
            ended = events.get("ended")
            if ended is None or ended["error"] is None:
                raise
            # An agent prints a wrong option although it is quiet, and then sends no greeting.
            raise AgentEnded(ended["exitCode"], error if "hello" in events else None) from error

    def _compare(self, blocks: Blocks, words: list[str]) -> list[Site]:
        if self.master.rank >= blocks.masters:
            text = f"{blocks.masters} masters are already running in {self.placement.directory}"
            raise AgentEnded(
                69, FlockstepError("E_IN_USE", f"{text}; use a different --dir for this run")
            )
        own = {
            "protocol": PROTOCOL,
            "ranks": blocks.ranks,
            "check": is_checking(),
            "line": shlex.join(words)[:_LINE_CHARACTERS_SHOWN].encode(errors="replace").decode(),
            "program": _digest_of(words),
            **own_site()._asdict(),
        }
        given = self.master.exchange(own)
        for each in given:
            if each["protocol"] != PROTOCOL:
                raise usage_error(
                    f"the master on {each['host']} runs a different release of flockstep"
                )
            if each["ranks"] != blocks.ranks:
                raise usage_error(
                    f"the master on {each['host']} has -n {each['ranks']}, but this one has -n "
                    f"{blocks.ranks}; give every master the same -n, the total number of ranks"
                )
            if each.get("check", False) != own["check"]:
                raise usage_error(
                    f"this master and the one on {each['host']} disagree about --check; "
                    "pass --check to all masters or to none"
                )
            if each["program"] != own["program"] and not self.placement.is_named:
                differs = f"runs {each['line']!r}, but this one runs {own['line']!r};"
                if each["line"] == own["line"]:
                    differs = (
                        f"also runs {own['line']!r}, but its copy of the script is different. "
                        "Use the same script on all hosts or, if these are separate runs,"
                    )
                raise usage_error(
                    f"the master on {each['host']} {differs} give each run its own --dir"
                )
        return [Site(*(each[name] for name in Site._fields)) for each in given]

    def publish(self, lines: list[str], has_failed: bool = False) -> None:
        """Stores what this master's ranks do, for `flockstep why`. A failed write is harmless."""
        record = {
            "schema": "flockstep-mpi-ranks-v1",
            "masters": self.placement.masters,
            "hasFailed": has_failed,
            "lines": lines,
        }
        self._writer.submit(self._write, json.dumps(record))

    def leave(self, timeout: float | None = 60) -> None:
        self.master.leave()
        with contextlib.suppress(subprocess.TimeoutExpired):
            self.master.close(timeout)

    def end(self, is_good: bool) -> None:
        self.leave(None if is_good else 60)
        # The agent was killed, perhaps because the directory hangs.
        if self.master.exit_code is None:
            return
        self._writer.shutdown()
        if is_good and self.placement.is_temporary:
            self._remove_if_last()
        elif not is_good:
            with contextlib.suppress(OSError, ValueError):
                self._remove_unread_messages()

    def _remove_unread_messages(self) -> None:
        """A receiver removes the file of a message, unless it was killed."""
        for rank, member in enumerate(self._members):
            if rank != self._rank and member in self.master.members:
                path = os.path.join(self._coordination, "mpi", f"{rank}.json")
                guarded(refresh_path, path)
                with FileCall("read", path), open(path, "rb") as file:
                    # That master still reads, and comes here later.
                    if not json.load(file)["hasFailed"]:
                        return
        payloads = os.path.join(self._coordination, "payloads")
        for name in guarded(os.listdir, payloads):
            if name.startswith(self._members) and ".value" in name:
                with contextlib.suppress(FileNotFoundError):
                    guarded(os.remove, os.path.join(payloads, name))

    def _write(self, text: str) -> None:
        folder = os.path.join(self._coordination, "mpi")
        with FileCall("mkdir", folder):
            os.makedirs(folder, exist_ok=True)
        path = os.path.join(folder, f"{self._rank}.json")
        with FileCall("write", f"{path}.tmp"), open(f"{path}.tmp", "w", encoding="ascii") as file:
            file.write(f"{text}\n")
        with FileCall("rename", path):
            os.replace(f"{path}.tmp", path)

    def _remove_if_last(self) -> None:
        """Only the server can count the masters that have left, so each takes the next number."""
        directory = self.placement.directory
        with contextlib.suppress(OSError):
            taken = sum(name.startswith("left.") for name in guarded(os.listdir, directory))
            for number in range(taken + 1, self.placement.masters):
                with contextlib.suppress(FileExistsError):
                    return guarded(os.mkdir, os.path.join(directory, f"left.{number}"))
            remove_tree(directory)


def _close_to_others(directory: str) -> None:
    """Its name can be guessed. A server may map users, so a new file shows this user's id."""
    with tempfile.NamedTemporaryFile(dir=directory) as own:
        if os.fstat(own.fileno()).st_uid != os.lstat(directory).st_uid:
            raise usage_error(f"{directory} belongs to another user; choose a directory with --dir")
    os.chmod(directory, 0o700)


def _digest_of(words: list[str]) -> str:
    """Masters in different directories may have different programs of one name."""
    digest = hashlib.sha256(json.dumps([os.path.normpath(words[0]), *words[1:]]).encode())
    for word in words:
        if word.endswith(".py") and os.path.isfile(word):
            with contextlib.suppress(OSError), open(word, "rb") as file:
                digest.update(file.read())
    return digest.hexdigest()
