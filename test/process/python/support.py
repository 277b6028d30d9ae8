"""Each test runs in a process and an empty directory of its own (../python-executor.test.ts)."""
import contextlib
import os
import pathlib
import subprocess
import sys
import textwrap
import time

TIMEOUT_SECONDS = 300


def until(is_so, pause=0.02):
    deadline = time.monotonic() + TIMEOUT_SECONDS
    while not is_so():
        assert time.monotonic() < deadline, "waited in vain"
        time.sleep(pause)


def note(file, text=""):
    with open(file, "a") as witness:
        witness.write(f"{text}\n")


def lines(file):
    return pathlib.Path(file).read_text().splitlines() if os.path.exists(file) else []


def write(file, text):
    pathlib.Path(file).write_text(textwrap.dedent(text))


def held(name):
    """Runs until a file of this name exists. A worker does not observe `os.access`."""
    note("begun", name)
    until(lambda: os.access(name, os.F_OK) or os.access("released", os.F_OK))
    return name


@contextlib.contextmanager
def releasing_held():
    """Ends all held calls at the end of the block, so that a pool's shutdown hides no failure."""
    try:
        yield
    finally:
        note("released")


def run(*words, **variables):
    ran = subprocess.run(words, capture_output=True, text=True, env={**os.environ, **variables})
    assert ran.returncode == 0, ran.stdout + ran.stderr
    return ran


def python(text, *words, **variables):
    write("script.py", text)
    return run(sys.executable, "script.py", *words, **variables)
