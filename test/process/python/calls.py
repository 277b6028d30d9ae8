"""What this executor does beyond the standard library's."""
import concurrent.futures
import functools
import glob
import math
import os
import subprocess
import sys
import time
import unittest

import flockstep
from support import held, lines, note, python, run, until, write

MAIN = """
    import dataclasses, enum, functools, multiprocessing, os, flockstep, support
    model, cache, scale = None, {}, 1

    class Kind(enum.Enum):
        A = 1

    @dataclasses.dataclass
    class Point:
        x: object
        unit = None
        def scaled(self):
            return self.x * scale

    class Odd(Exception):
        def __init__(self, a, b):
            super().__init__(f"{a} and {b}")

    class Made:
        pass

    def start():
        global model, made
        made = Made()
        support.note("started")
        model, cache["key"], Point.unit = "model", "cached", "m"

    @functools.lru_cache(None)
    def fib(n):
        return n if n < 2 else fib(n - 1) + fib(n - 2)

    def use(point, kind):
        assert dataclasses.asdict(point) == {"x": 3}
        return Point((point.scaled(), model, cache["key"], Point.unit, kind))

    def nested():
        with multiprocessing.get_context("fork").Pool(1) as pool:
            return pool.map(fib, [10])

    def fail():
        raise Odd(1, 2)

    def apply(function):
        return function()

    with flockstep.Executor(workers=1, initializer=start) as pool:
        for scale in (1, 2, 1):
            result = pool.submit(use, Point(3), Kind.A).result()
            assert result == Point((3 * scale, "model", "cached", "m", Kind.A)), result
        assert type(pool.submit(lambda: made).result()) is Made
        assert pool.submit(nested).result() == [55]
        error = pool.submit(fail).exception()
        assert (type(error), str(error)) == (Odd, "1 and 2"), error
        assert pool.submit(len, bytes(10**6)).result() == 10**6
        assert pool.submit(apply, lambda: (model, scale)).result() == ("model", 1)
"""

EDITED = """
    import sys, flockstep, support
    def read(path):
        support.note("ran", path)
        return open(path).read() + "SUFFIX"
    with flockstep.Executor(workers=1, rerun=sys.argv[1] or None) as pool:
        for call in [pool.submit(read, path) for path in sys.argv[2]]:
            print("failed" if call.exception() else call.result(), end=" ")
"""


class Calls(unittest.TestCase):
    def test_definitions_of_the_script_work_in_this_run_and_the_next(self):
        self.assertEqual(python(MAIN).stderr, "")
        self.assertNotIn("another version", python(MAIN).stderr)
        self.assertEqual(len(lines("started")), 1)

    def test_a_stale_outcome_has_a_warning_until_it_is_run_again(self):
        def step(suffix, rerun, paths, printed, ran, warning="^$"):
            write("ran", "")
            said = python(EDITED.replace("SUFFIX", suffix), rerun, paths)
            self.assertEqual((said.stdout.strip(), "".join(sorted(lines("ran")))), (printed, ran))
            self.assertRegex(said.stderr, warning)

        write("a", "A")
        step("1", "", "ab", "A1 failed", "ab")
        write("b", "B")
        step("1", "", "aba", "A1 failed A1", "a", 'rerun="failed"')
        step("1", "failed", "ab", "A1 B1", "b")
        step("2", "", "abb", "A1 B1 B2", "b", "another version of the function")
        step("2", "changed", "abb", "A2 B2 B2", "ab")
        write("a", "new")
        step("2", "", "ab", "A2 B2", "", "older version of a file")
        step("2", "changed", "ab", "new2 B2", "a")
        step("2", "all", "b", "B2", "b")
        rows = flockstep.open().results(current=True)
        self.assertEqual([(row["input"], row["result"]) for row in rows], [("read('b')", "B2")])

    def test_the_files_of_a_partial_and_of_initargs_are_watched(self):
        def load(path):
            os.environ["MODEL"] = lines(path)[0]

        def read(path):
            note("ran")
            return os.environ["MODEL"] + lines(path)[0]

        options = {"workers": 1, "rerun": "changed", "initializer": load, "initargs": ["model"]}
        write("model", "m")
        for file, text, result in [
            ("data", "d", "md"), ("data", "DD", "mDD"), ("model", "MM", "MMDD"), ("x", "", "MMDD")
        ]:
            write(file, text)
            with flockstep.Executor(**options) as pool:
                self.assertEqual(pool.submit(functools.partial(read, path="data")).result(), result)
        self.assertEqual(len(lines("ran")), 3)

    def test_every_dictionary_has_its_columns_and_is_unpickled(self):
        others = [0.5, math.inf, None, {"a": 1}, (1,), {"a": "x" * 2900}]
        values = [{"n": n, "other": other} for n, other in enumerate(others)]
        with flockstep.Executor(workers=1) as pool:
            self.assertEqual(list(pool.map(dict, values)), values)
        rows = {row["result.n"]: row["result"] for row in flockstep.open().results(unpickle=True)}
        self.assertEqual(rows, dict(enumerate(values)))
        added = subprocess.run(["flockstep", "add", ":::", "9"], capture_output=True, text=True)
        self.assertIn("are Python calls", added.stderr)

    def test_a_module_that_is_edited_meanwhile_is_loaded_again_or_reported(self):
        write("edited.py", "def get(): return 1")
        sys.path.append(os.getcwd())
        import edited

        with flockstep.Executor(workers=1) as pool:
            pool.submit(held, "a")
            until(lambda: lines("begun"))
            with self.assertWarnsRegex(flockstep.ResumeWarning, "another version"):
                waiting = pool.submit(edited.get)
                write("edited.py", "def get(): return 22")
                note("a")
                self.assertEqual(waiting.result(), 22)
            write("edited.py", "def get(): return 333")
            self.assertEqual(pool.submit(edited.get).result(), 333)

    def test_a_call_that_exits_or_hangs_fails_alone(self):
        def start():
            time.sleep(0 if lines("started") else 6)
            note("started")

        def leave():
            note("ran")
            print('{"result": "forged"}')
            os._exit(0)

        options = {"timeout": 5, "max_attempts": 2, "retry_on": "exit"}
        with flockstep.Executor(workers=1, initializer=start, **options) as pool:
            self.assertEqual(pool.submit(abs, -1).result(), 1)
            self.assertRaisesRegex(flockstep.CallFailed, "2 attempts", pool.submit(leave).result)
            self.assertRaisesRegex(flockstep.CallFailed, "time", pool.submit(held, "a").result)
            self.assertEqual(pool.submit(abs, -2).result(), 2)
        self.assertEqual(len(lines("ran")), 2)

    def test_the_job_is_joined_read_and_steered_like_any_other(self):
        out = "a {} b%7B's"
        with flockstep.Executor(out, workers=1) as pool:
            self.assertIsNone(pool.submit(print, "x" * 100_000, end="!").result())
            self.assertIsNone(pool.submit(print, "hello").result())
            first, second = pool.submit(held, "a"), pool.submit(held, "b")
            joined = subprocess.Popen(["sh", f"{out}/join.sh", "--workers=1", "--quiet"])
            until(lambda: len(lines("begun")) == 2)
            self.assertIn("\nhello\n", "\n" + run("flockstep", "logs", out, "#2").stdout)
            run("flockstep", "cancel", out, "held('a')")
            self.assertRaises(concurrent.futures.CancelledError, first.result)
            note("b")
            self.assertEqual(second.result(), "b")
            stopped = pool.submit(held, "c")
            until(stopped.running)
            run("flockstep", "stop", "--now", out)
            self.assertRaises(flockstep.BrokenExecutor, stopped.result)
            self.assertRaises(flockstep.BrokenExecutor, pool.submit, abs, 1)
        self.assertEqual(joined.wait(), 75)
        note("a")
        with flockstep.Executor(out, workers=1) as pool:
            self.assertEqual(list(pool.map(held, "ab")), ["a", "b"])
        self.assertEqual(flockstep.open(out).status()["state"], "done")
        self.assertEqual(lines("begun").count("b"), 1)

    def test_wrong_arguments_and_damaged_files_are_named(self):
        run("flockstep", "run", "--output=other", "--", "echo", '{"n": {}}', ":::", "7")
        self.assertEqual(flockstep.open("other").results()[0]["n"], 7)
        for options, text in [
            ({"output": "other"}, "job of a command"),
            ({"time": "2h"}, "give nodes="),
            ({"wokers": 2}, "wokers"),
        ]:
            self.assertRaisesRegex(flockstep.FlockstepError, text, flockstep.Executor, **options)
        self.assertRaisesRegex(flockstep.FlockstepError, "E_DIRECTORY", flockstep.open, "absent")
        with flockstep.Executor(workers=1) as pool:
            pool.submit(bytes, 50_000)
        job = flockstep.open()
        self.assertEqual(job.results(unpickle=True)[0]["result"], bytes(50_000))
        file = max(glob.glob("flockstep-out/python/*"), key=os.path.getsize)
        note(file)
        self.assertEqual(job.results()[0]["result"], "<50000 bytes>")
        self.assertRaisesRegex(flockstep.FlockstepError, "damaged", job.results, unpickle=True)
        os.unlink(file)
        with flockstep.Executor(workers=1, rerun="failed") as pool:
            self.assertEqual(pool.submit(bytes, 50_000).result(), bytes(50_000))
