"""A sweep with every kind of trouble, which is interrupted again and again."""
import contextlib
import os
import signal
import subprocess
import sys
import unittest

import flockstep
from support import lines, run, until, write

IS_LONG = os.environ.get("LONG") == "true"
# In both forms, the last run is told of more finished calls than one line of the channel holds.
CALLS, LAST_INTERRUPTION = (2000, 1500) if IS_LONG else (1200, 1020)
CRASHING, LARGE = CALLS - 50, 911
MEGABYTES = 200 if IS_LONG else 5
SCRIPT = f"""
    import ctypes, os, resource, signal, sys, time, flockstep, support
    signal.signal(signal.SIGINT, signal.default_int_handler)
    resource.setrlimit(resource.RLIMIT_CORE, (0, 0))

    def work(n):
        support.note("ran", n)
        # Keeps the run from ending before its interruption. Calls may begin out of order, so only
        # one of them holds its worker for good.
        if n >= int(os.environ["FLOCKSTEP_TEST_LIMIT"]):
            time.sleep(600 if n == {CRASHING} else 0.5)
        if n % 97 == 5:
            raise ValueError(n)
        if n == {CRASHING}:
            ctypes.string_at(0)
        if n % 300 == 7 and os.fork() == 0:
            time.sleep(0 if n % 600 == 7 else 600)
            return "the child's"
        return bytes(range({MEGABYTES})) * 10**6 if n == {LARGE} else n * n

    with flockstep.Executor(workers=2, member_ttl=10) as pool:
        for call in [pool.submit(work, n) for n in range({CALLS})]:
            value = call.exception() or call.result()
            if isinstance(value, bytes):
                value = value == bytes(range({MEGABYTES})) * 10**6
            is_crash = isinstance(value, flockstep.CallFailed) and "SIGSEGV" in str(value)
            support.note("seen", "crash" if is_crash else repr(value))
"""


def expected(n):
    if n % 97 == 5:
        return f"ValueError({n})"
    return {CRASHING: "crash", LARGE: "True"}.get(n, str(n * n))


def processes_here():
    found = set()
    for pid in filter(str.isdigit, os.listdir("/proc")):
        with contextlib.suppress(OSError):
            if os.readlink(f"/proc/{pid}/cwd") == os.getcwd():
                found.add(int(pid))
    return found


def children(pid):
    return [int(child) for child in lines(f"/proc/{pid}/task/{pid}/children")[0].split()]


class Interrupted(unittest.TestCase):
    def sweep(self, seen, number=0, kills_master=False):
        for witness in ("ran", "seen"):
            write(witness, "")
        others = processes_here()
        script = subprocess.Popen(
            [sys.executable, "-Wignore", "sweep.py"],
            # With this prefix, a new value does not make the results outdated.
            env={**os.environ, "FLOCKSTEP_TEST_LIMIT": str(seen + 100)},
            start_new_session=True,
        )
        until(lambda: len(lines("seen")) >= seen or script.poll() is not None, pause=0.1)
        for pid in [script.pid, *(children(script.pid) if kills_master else [])] if number else []:
            os.killpg(pid, number)
        self.assertEqual(script.wait(), -number)
        until(lambda: processes_here() <= others, pause=0.2)
        self.assertEqual(lines("seen"), [expected(n) for n in range(max(seen, len(lines("seen"))))])
        self.assertEqual(self.finished & set(map(int, lines("ran"))), set())
        self.finished |= {row["args"][0] for row in flockstep.Job("flockstep-out").results()}
        self.assertLessEqual(set(range(len(lines("seen")))), self.finished)

    def test_all_calls_are_right_and_no_finished_one_runs_again(self):
        write("sweep.py", SCRIPT)
        self.finished = set()
        self.sweep(200, signal.SIGINT)
        if IS_LONG:
            self.sweep(650, signal.SIGINT)
            self.sweep(1050, signal.SIGKILL)
        self.sweep(LAST_INTERRUPTION, signal.SIGKILL, kills_master=True)
        self.sweep(CALLS)
        self.assertEqual(lines("ran").count(str(CRASHING)), 3)
        run("flockstep", "verify")
