"""Runs each script of scripts.txt by a plain loop and by the executor: first, again, and edited.

In the short form the scripts of a round share one process, one executor and one job, and only the
newest interpreter runs all of them. In the long form each has its own, on every interpreter.
"""
from __future__ import annotations

import compileall
import concurrent.futures
import json
import os
import pathlib
import re
import sys
import types
import unittest
from typing import Any

import flockstep
from support import lines, run

TABLE = pathlib.Path(__file__).with_name("scripts.txt").read_text(encoding="utf-8")
SCRIPTS = dict(part.split("\n", 1) for part in TABLE.split("\n== ")[1:])
# Compiling takes seconds. unit/python/python-fingerprint has numba in the short form.
LONG_ONLY = {"a numba kernel"}
# One script for each thing that differs between versions of Python: byte code, the import system,
# audit events, and the way in which a standard module reaches files or keeps its settings.
ON_EVERY_PYTHON = [
    "a call sets an imported dictionary",
    "the script assigns a constant between calls",
    "the script changes objects and a class beside values that vary",
    "the script replaces a function and a method of a module",
    "a module parses the options",
    "a module reads an environment variable when it is imported",
    "the decimal context",
    "warnings are errors",
    "a global keeps a file for another function",
    "a call imports a module by a computed name",
    "an optional file appears",
    "recursive patterns include the working directory",
    "wildcards select folders",
    "linecache reads a file of parameters",
    "another program reads a file",
    "the children of a call name the files that they read",
    "SQLite reads a database",
    "a link that calls resolve gets another target",
    "an output is removed",
    "calls share a log and a progress file and use temporary files",
]


class Loop(concurrent.futures.Executor):
    def submit(self, function: Any, *args: object) -> concurrent.futures.Future[Any]:
        future = concurrent.futures.Future()
        try:
            future.set_result(function(*args))
        except Exception as error:
            future.set_exception(error)
        return future


def write_files(folder: str, title: str, is_edited: bool) -> None:
    """Leaves an unchanged file alone, and gives each script's modules names of their own."""
    text = re.sub(r"«(.*?)\|(.*?)»", r"\2" if is_edited else r"\1", SCRIPTS[title])
    text = text.replace("model", f"model{list(SCRIPTS).index(title)}")
    for part in f"script.py\n{text}".split("\n-- "):
        name, _, content = part.partition("\n")
        path = pathlib.Path(folder, title, name)
        path.parent.mkdir(parents=True, exist_ok=True)
        if not path.exists() or path.read_text() != content:
            path.write_text(content)


def result_of_script(folder: pathlib.Path, pool: concurrent.futures.Executor) -> str:
    os.chdir(folder)
    sys.path[0] = str(folder)
    sys.argv = ["script.py", *" ".join(lines("argv")).split()]
    main = sys.modules["__main__"] = types.ModuleType("__main__")
    main.pool = pool
    exec(compile(pathlib.Path("script.py").read_text(), folder / "script.py", "exec"), vars(main))
    return repr(main.result if hasattr(main, "result") else list(pool.map(main.f, [1, 2, 3])))


def print_results(folder: str, *titles: str) -> None:
    root = pathlib.Path(folder).absolute()
    pool = Loop() if folder == "loop" else flockstep.Executor(root / "job", 1, rerun="changed")
    with pool:
        print(json.dumps({title: result_of_script(root / title, pool) for title in titles}))


def stored_calls(folder: str) -> set[str]:
    tables = pathlib.Path(folder, "job").glob("*/*.jsonl")
    return {line for table in tables for line in lines(table)}


class PlainLoop(unittest.TestCase):
    maxDiff = None

    def setUp(self) -> None:
        """Some sixty processes import the package. Without byte code, each would compile it."""
        compileall.compile_dir(flockstep.__path__[0], quiet=1)

    def results(self, folder: str, titles: list[str], is_edited: bool) -> dict[str, str]:
        for title in titles:
            write_files(folder, title, is_edited)
        program = "import sys, plain_loop; plain_loop.print_results(*sys.argv[1:])"
        # A quick edit must meet no byte code.
        ran = run(sys.executable, "-c", program, folder, *titles, PYTHONDONTWRITEBYTECODE="1")
        self.assertNotRegex(ran.stderr, r"flockstep:(?! \d+ calls? wrote \d+ warning)")
        return json.loads(ran.stdout)

    def test_scripts_give_the_results_of_a_plain_loop(self) -> None:
        is_long = os.environ["LONG"] == "true"
        titles = [title for title in SCRIPTS if is_long or title not in LONG_ONLY]
        if not is_long and os.environ["NEWEST"] != "true":
            titles = ON_EVERY_PYTHON
        first, edited = (self.results("loop", titles, is_edited) for is_edited in (False, True))
        self.assertEqual([title for title in titles if first[title] == edited[title]], [])
        for number, group in enumerate([[title] for title in titles] if is_long else [titles]):
            with self.subTest(group[0] if is_long else "all"):
                folder = f"executor-{number}"
                self.assertEqual(first, {**first, **self.results(folder, group, False)})
                stored = stored_calls(folder)
                self.assertGreaterEqual(len(stored), len(group))
                self.assertEqual(first, {**first, **self.results(folder, group, False)})
                self.assertEqual(stored_calls(folder), stored)
                self.assertEqual(edited, {**edited, **self.results(folder, group, True)})
