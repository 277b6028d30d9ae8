"""The command of an executor's job: `python _worker.py DIR --flockstep-resident FUNCTION ARGS`.

With all these words it makes one call. The worker host leaves out the last two, and sends them
for one call after another (host/workers/command/resident-starter.ts).
"""
from __future__ import annotations

import contextlib
import faulthandler
import hashlib
import importlib.util
import json
import math
import multiprocessing
import os
import resource
import sys
import time
import traceback
import urllib.parse
from collections.abc import Iterator
from typing import Any

if __name__ in ("__main__", "__mp_main__"):
    # The folder above the package stays out of the path, where it could hide Python's own modules.
    FOLDER = os.path.dirname(os.path.realpath(__file__))
    sys.path[:] = [each for each in sys.path if each != FOLDER]
    SPEC = importlib.util.spec_from_file_location("flockstep", f"{FOLDER}/__init__.py")
    assert SPEC is not None and SPEC.loader is not None
    sys.modules["flockstep"] = importlib.util.module_from_spec(SPEC)
    SPEC.loader.exec_module(sys.modules["flockstep"])

from flockstep._constants import HOST_FAILED, IDENTITY_END, IDENTITY_START, RAISED
from flockstep._executor.connection import AUTHKEY, OUTAGE_SECONDS, Connection
from flockstep._executor.loading import InitializerFailed, Loader, Outdated
from flockstep._executor.outcome import of_error, of_result
from flockstep._executor.spawning import pass_on_definitions
from flockstep._executor.starts import Starts
from flockstep._flockstep_error import with_code
from flockstep._inference.assignments import FRESH_IMPORT, answer_fresh_import
from flockstep._inference.child_reads import ChildReads
from flockstep._inference.file_watch import FileWatch, bound_arguments
from flockstep._inference.fingerprint import sharing_in
from flockstep._outages import note_working, set_outage_timeout, through_full_disk
from flockstep._store import Store

CHANNEL = 3
RLIMIT_LOCKS = 10
# The exit status of a call that returned. The others are RAISED and HOST_FAILED.
RETURNED = 0
IDENTITY_IN_KEY = slice(IDENTITY_START, IDENTITY_END)
CANCELLED_WAIT_SECONDS = 30


def flush_output() -> None:
    for stream in (sys.stdout, sys.stderr):
        with contextlib.suppress(Exception):
            stream.flush()


def processor_seconds() -> float:
    usages = map(resource.getrusage, (resource.RUSAGE_SELF, resource.RUSAGE_CHILDREN))
    return sum(usage.ru_utime + usage.ru_stime for usage in usages)


def take_tag(marks: str) -> None:
    """Lets a stop find this call's daemons. See `tagOf` in host/process/process-group.ts."""
    digest = hashlib.sha256(marks.rpartition(":")[2].encode()).hexdigest()
    with contextlib.suppress(OSError, ValueError):
        hard_limit = resource.getrlimit(RLIMIT_LOCKS)[1]
        resource.setrlimit(RLIMIT_LOCKS, (2**48 + int(digest[:12], 16), hard_limit))


class Worker:
    def __init__(self, output: str, is_resident: bool) -> None:
        pass_on_definitions(output)
        FileWatch.child_reads = ChildReads()
        self.store = Store(output)
        # The script has stored the functions there.
        note_working(self.store.folder, is_writable=True)
        note_working(self.store.project)
        self.starts = Starts(self.store)
        self.loader = Loader(self.store, self.untimed)
        self.replies = open(CHANNEL, "wb", closefd=False) if is_resident else None
        self.pid = os.getpid()
        self.calls = 0

    def reply(self, line: str) -> None:
        if self.replies is not None:
            self.replies.write(line.encode() + b"\n")
            self.replies.flush()

    @contextlib.contextmanager
    def untimed(self) -> Iterator[None]:
        self.reply("preparing")
        yield
        self.reply("prepared")

    def unpack(self, arguments: str) -> Any:
        if arguments.startswith("["):
            return json.loads(arguments), {}
        return self.loader.adopt(self.store.content_of(arguments))

    def begin(self) -> None:
        """A cancelled call waits for its master to end it, so that the job records the reason."""
        identity = os.environ.get("FLOCKSTEP_ITEM", "")[IDENTITY_IN_KEY]
        if not identity or self.starts.begin(identity):
            return
        with self.untimed():
            for _ in range(CANCELLED_WAIT_SECONDS):
                time.sleep(1)
                if self.starts.begin(identity):
                    return
        raise RuntimeError("the script cancelled this call")

    def call(self, record: str, arguments: str) -> tuple[int, dict[str, object]]:
        try:
            self.begin()
            loaded = self.loader.activate(record)
            if self.calls >= (loaded.calls_per_worker or math.inf):
                raise Outdated
        except Outdated:
            raise
        except InitializerFailed as failure:
            return HOST_FAILED, {**self.report(failure.__cause__ or failure), "initializer": True}
        except (Exception, SystemExit) as error:
            return HOST_FAILED, self.report(error)
        self.calls += 1
        with FileWatch(self.store, loaded.function) as watch:
            status, outcome = self.unpack_and_apply(loaded.function, arguments, watch)
        try:
            outcome.update(self.loader.files.of_call(watch, loaded.reach))
        except OSError as error:
            return HOST_FAILED, self.report(with_code(error))
        if loaded.is_edited:
            outcome["edited"] = True
        if self.loader.read_argv is not None:
            outcome["argv"] = self.loader.read_argv
        return status, outcome

    def unpack_and_apply(
        self, function: Any, arguments: str, watch: FileWatch
    ) -> tuple[int, dict[str, object]]:
        try:
            if isinstance(function, bytes):
                function = self.loader.adopt(function)
            args, kwargs = self.unpack(arguments)
            shared = "" if arguments.startswith("[") else sharing_in((args, kwargs))
            watch.note_arguments([*args, *kwargs.values(), *bound_arguments(function)])
        except (Exception, SystemExit) as error:
            return HOST_FAILED, self.report(error)
        status, outcome = self.apply(function, args, kwargs)
        return status, {**outcome, "shared": shared} if shared else outcome

    def apply(self, function: Any, args: Any, kwargs: Any) -> tuple[int, dict[str, object]]:
        began = time.monotonic()
        try:
            value = function(*args, **kwargs)
        except BaseException as error:
            self.end_if_forked(error)
            return RAISED, self.report(error)
        self.end_if_forked(SystemExit())
        seconds = time.monotonic() - began
        try:
            return RETURNED, through_full_disk(lambda: of_result(self.store, value), seconds)
        except (Exception, SystemExit) as error:
            return HOST_FAILED if isinstance(error, OSError) else RAISED, self.report(error)

    def end_if_forked(self, error: BaseException) -> None:
        """A child that leaves the function must neither answer nor take the next call."""
        if os.getpid() == self.pid:
            return
        code = (error.code or 0) if isinstance(error, SystemExit) else None
        if not isinstance(code, int):
            traceback.print_exc()
        flush_output()
        os._exit(code if isinstance(code, int) else 1)

    def report(self, error: BaseException) -> dict[str, object]:
        # An error about any other file is the function's own, and keeps its type.
        if isinstance(error, OSError) and str(error.filename).startswith(self.store.folder):
            error = with_code(error)
        frames = error.__traceback__.tb_next if error.__traceback__ else None
        trace = "".join(traceback.format_exception(type(error), error, frames))
        with contextlib.suppress(Exception):
            sys.stderr.write(trace)
        return of_error(self.store, error, trace)

    def serve(self) -> None:
        os.set_inheritable(CHANNEL, False)
        for line in open(CHANNEL, "rb", closefd=False):
            words, variables = json.loads(line)
            os.environ.update(variables)
            take_tag(os.environ["FLOCKSTEP_HOST"])
            before = processor_seconds()
            try:
                status, outcome = self.call(*words)
            except Outdated:
                return self.reply("outdated")
            flush_output()
            used_ms = round(1000 * (processor_seconds() - before))
            self.reply(f"returned {status} {used_ms} {json.dumps(outcome)}")


def main(output: str, _marker: str, *words: str) -> int:
    faulthandler.enable()
    if AUTHKEY in os.environ:
        multiprocessing.current_process().authkey = bytes.fromhex(os.environ.pop(AUTHKEY))
    if OUTAGE_SECONDS in os.environ:
        set_outage_timeout(float(os.environ.pop(OUTAGE_SECONDS)))
    sys.stdout.reconfigure(line_buffering=True)  # type: ignore[attr-defined]
    worker = Worker(urllib.parse.unquote(output), is_resident=not words)
    if not words:
        worker.serve()
        return 0
    status, outcome = worker.call(*words)
    print("\n" + json.dumps(outcome))
    return status


if __name__ == "__main__":
    if sys.argv[1] == FRESH_IMPORT:
        Connection.is_allowed = False
        answer_fresh_import()
    sys.exit(main(*sys.argv[1:]))
