"""python3 contender.py TOOL ACTION DIRECTORY PREFIX: the counterpart of contender.ts."""
from __future__ import annotations

import ctypes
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
    if tool == "Lock":
        import flockstep

        return functools.partial(flockstep.Lock, "counter.lock")
    sys.path.append(os.environ["FILELOCK_PATH"])
    import filelock

    if tool == "SoftReadWriteLock":
        return lambda: filelock.SoftReadWriteLock("counter.lock").write_lock()
    return functools.partial(getattr(filelock, tool), "counter.lock")


def idle() -> None:
    while not is_stopped():
        time.sleep(0.1)


def hold() -> None:
    with lock():
        report("acquired", os.getpid())
        idle()


def compute() -> None:
    with lock():
        report("acquired", os.getpid())
        # This keeps the interpreter's lock as a C extension would, but leaves the CPUs to the rig.
        ctypes.PyDLL(None).sleep(120)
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


def tally() -> None:
    own = 0
    while not is_stopped():
        with lock() as held:
            [name] = os.listdir("tally")
            total, last_token = map(int, name.split("-"))
            assert held.token > last_token, (held, name)
            time.sleep(0.02)
            Path(f"tally/{total + 1}-{held.token}").touch()
            os.unlink(f"tally/{name}")
        own += 1
        report("counted", own)
        time.sleep(0.2)


def once() -> None:
    with lock():
        pass


def measure() -> None:
    seconds = statistics.median(timeit.repeat(once, number=1, repeat=20))
    report("lock-ms", 1000 * seconds)


os.makedirs(directory, exist_ok=True)
os.chdir(directory)
lock = lock_factory()
report("ready")
actions = {each.__name__: each for each in (idle, once, hold, compute, count, tally)}
{**actions, "time": measure}[action]()
