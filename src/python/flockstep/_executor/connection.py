"""The process that runs an executor's job, and the lines that it speaks (executor)."""
from __future__ import annotations

import contextlib
import json
import multiprocessing
import os
import queue
import socket
import subprocess
import sys
import threading
from collections.abc import Iterator, Mapping
from typing import Any

from .._durations import outage_timeout_seconds
from .._flags import flags_of
from .._preloads import environment_without_preloads
from .._runtime_command import WORKER, find_command

MESSAGES_PER_LINE = 2000
# Lets the workers of this host use a `multiprocessing.Manager`. The key is never stored.
AUTHKEY = "FLOCKSTEP_PYTHON_AUTHKEY"
# The outage timeout for the workers. It cannot be an argument, which would change the command.
OUTAGE_SECONDS = "FLOCKSTEP_PYTHON_OUTAGE_SECONDS"


class Connection:
    # False while modules are imported only to be compared with the script's.
    is_allowed = True

    def __init__(self, output: str, options: Mapping[str, object]) -> None:
        if not self.is_allowed:
            raise RuntimeError("an imported module cannot create an Executor at import time")
        environment = environment_without_preloads() or dict(os.environ)
        environment[OUTAGE_SECONDS] = str(outage_timeout_seconds(options))
        if options.get("nodes") is None:
            environment[AUTHKEY] = multiprocessing.current_process().authkey.hex()
        # Any user can read a command line, and these shell commands may contain secrets.
        options = dict(options)
        for name in ("setup", "notify"):
            if isinstance(options.get(name), str):
                environment[f"FLOCKSTEP_{name.upper()}"] = str(options.pop(name))
        # Braces in a command would be placeholders.
        escaped = output.replace("%", "%25").replace("{", "%7B")
        words = [find_command(), "executor", *flags_of(options), f"--output={output}"]
        self._socket, theirs = socket.socketpair()
        self._socket.settimeout(None)
        with theirs:
            # In a session of its own, the process outlives Ctrl-C and records what has finished.
            self._process = subprocess.Popen(
                [*words, "--", sys.executable, WORKER, escaped],
                stdin=theirs.fileno(),
                env=environment,
                start_new_session=True,
            )
        self._outbox: queue.SimpleQueue[object] = queue.SimpleQueue()
        threading.Thread(target=self._write, name="flockstep-writer", daemon=True).start()

    def send(self, **message: object) -> None:
        """Never blocks, and no interrupt can leave half a line."""
        self._outbox.put(message)

    def _write(self) -> None:
        with contextlib.suppress(OSError):  # `messages` reports the end of the process.
            while True:
                batch = [self._outbox.get()]
                while len(batch) < MESSAGES_PER_LINE and not self._outbox.empty():
                    batch.append(self._outbox.get())
                if None in batch:
                    return
                self._socket.sendall(json.dumps(batch).encode() + b"\n", socket.MSG_NOSIGNAL)

    def messages(self) -> Iterator[dict[str, Any]]:
        """Ends when the process has ended."""
        with self._socket, self._socket.makefile("rb") as lines, contextlib.suppress(OSError):
            for line in lines:
                if line.endswith(b"\n"):
                    yield from json.loads(line)
        self._outbox.put(None)
        self._process.wait()
