"""python3 contender.py TOOL ACTION DIRECTORY PREFIX: the counterpart of contender.ts."""
from __future__ import annotations

import functools
import json
import os
import statistics
import sys
import time
import timeit
from pathlib import Path
from typing import Any, Callable

tool, action, directory, prefix = sys.argv[1:]


def report(event: str, value: float = 0) -> None:
    Path(f"{prefix}.part").write_text(str(value))
    os.replace(f"{prefix}.part", f"{prefix}.{event}")


def is_stopped() -> bool:
    return os.path.exists(f"{prefix}.stop")


def lock_factory() -> Callable[[], Any]:
    if tool == "flockstep-python":
        import flockstep

        master = flockstep.Master("job", "out", create=True, quiet=True)
        return functools.partial(master.lock, "counter")
    import filelock

    return functools.partial(getattr(filelock, tool), "counter.lock")


def idle() -> None:
    while not is_stopped():
        time.sleep(0.1)


def hold() -> None:
    with lock():
        report("acquired")
        idle()


def compute() -> None:
    with lock():
        report("acquired")
        os.nice(19)
        end = time.monotonic() + 60
        while time.monotonic() < end:
            pass
        report("computed")


def count() -> None:
    own = 0
    while not is_stopped():
        with lock() as held:
            total, last_token = json.loads(Path("counter").read_text())
            assert held.token > last_token, (held, last_token)
            time.sleep(0.05)
            Path("counter").write_text(json.dumps([total + 1, held.token]))
        own += 1
        report("counted", own)


def measure() -> None:
    def acquire_and_release() -> None:
        with lock():
            pass

    seconds = statistics.median(timeit.repeat(acquire_and_release, number=1, repeat=200))
    report("lock-ms", 1000 * seconds)


os.makedirs(directory, exist_ok=True)
os.chdir(directory)
lock = lock_factory()
report("ready")
{"idle": idle, "hold": hold, "compute": compute, "count": count, "time": measure}[action]()
