"""What this executor does beyond the standard library's."""
import concurrent.futures
import functools
import os
import py_compile
import shutil
import subprocess
import sys
import time
import unittest
from unittest import mock

import flockstep
from support import held, lines, note, python, releasing_held, run, until, write

MAIN = """
    import dataclasses, enum, functools, linecache, multiprocessing, os, flockstep, support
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
        for method in ("fork", "spawn", "forkserver"):
            with multiprocessing.get_context(method).Pool(1, choose, [method]) as pool:
                assert pool.apply_async(chosen, [Point(2)]).get(200) == Point((method, 2))
                numbers = pool.map(fib, [10])
        return numbers

    def choose(method):
        global model
        model = method

    def chosen(point):
        return Point((model, point.scaled()))

    # As a notebook defines a function.
    cell = "def fail(): raise Odd(1, 2)"
    linecache.cache["cell"] = (len(cell), None, [cell], "cell")
    exec(compile(cell, "cell", "exec"))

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
        assert cell in str(error.__cause__), error.__cause__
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
        self.assertNotIn("rerunning", python(MAIN).stderr)
        self.assertEqual(len(lines("started")), 1)

    def test_an_outdated_call_runs_again_and_a_failed_one_only_on_request(self):
        def step(suffix, rerun, paths, printed, ran, warning="^$"):
            write("ran", "")
            said = python(EDITED.replace("SUFFIX", suffix), rerun, paths)
            self.assertEqual((said.stdout.strip(), "".join(sorted(lines("ran")))), (printed, ran))
            self.assertRegex(said.stderr, warning)

        write("a", "A")
        step("1", "", "ab", "A1 failed", "ab")
        step("1", "", "aba", "A1 failed A1", "a", 'rerun="failed"')
        write("b", "B")
        write("a", "new")
        step("1", "failed", "ab", "new1 B1", "ab", "rerunning 1 call, because a has changed")
        step("2", "", "abb", "new2 B2 B2", "abb", "rerunning 2 calls, because the function read")
        step("3", "changed", "ab", "new3 B3", "ab")
        step("2", "", "abb", "new2 B2 B2", "")
        step("2", "all", "b", "B2", "b")
        rows = flockstep.Job("flockstep-out").results(current=True)
        self.assertEqual([(row["input"], row["result"]) for row in rows], [("read('b')", "B2")])

    def test_files_and_shared_arguments_are_compared_also_in_a_copy_of_the_project(self):
        def load(path):
            os.environ["MODEL"] = lines(path)[0]

        def slow(path):
            return lines(path), held("edited")

        def extend(path):
            note(path, len(lines(path)))

        def poke(grid, _):
            grid[0][0] = 1
            return grid[1][0]

        def results(*grids):
            with flockstep.Executor(**options) as pool:
                calls = [pool.submit(lines, name) for name in ("copied", "late.txt")]
                calls.append(pool.submit(functools.partial(lines, file="bound")))
                calls.append(pool.submit(os.getenv, "MODEL"))
                calls += [pool.submit(poke, grid, n) for n, grid in enumerate(grids)]
                pool.submit(extend, "output")
                read = pool.submit(slow, "during")
                if not os.path.exists("edited"):
                    until(lambda: lines("begun"))
                    write("during", "newer")
                    note("edited")
            return [read.result()[0], *(call.result() for call in calls)]

        options = {"workers": 1, "rerun": "changed", "initializer": load, "initargs": ["model"]}
        old, newer = ["old"], ["newer"]
        os.mkdir("first")
        os.chdir("first")
        for name in ("copied", "during", "output", "bound", "model"):
            note(name, "old")
        self.assertEqual(results([[0]] * 2, [[0], [0]]), [old, old, [], old, "old", 1, 0])
        os.chdir(shutil.copytree(".", "../second"))
        for name in ("copied", "late.txt", "bound"):
            write(name, "newer")
        self.assertEqual(results([[0], [0]], [[0]] * 2), [newer] * 4 + ["old", 0, 1])
        self.assertEqual(lines("output"), ["old", "1"])
        write("model", "newer")
        self.assertEqual(results()[-1], "newer")

    def a_cancelled_call_does_not_begin_while_its_master_is_unaware(self, pool):
        first = pool.submit(held, "first")
        until(lambda: "first" in lines("begun"))
        victim = pool.submit(note, "ran")
        with mock.patch.object(pool._connection, "send") as late:
            self.assertTrue(victim.cancel())
        note("first")
        first.result()
        time.sleep(2)
        pool._connection.send(**late.call_args.kwargs)
        self.assertEqual(pool.submit(lines, "ran").result(), [])

    def test_a_worker_notices_an_edited_module_and_a_cancelled_call(self):
        write("edited.py", "def get(): return 1")
        sys.path.append(os.getcwd())
        import edited

        with flockstep.Executor(workers=1) as pool, releasing_held():
            pool.submit(held, "a")
            until(lambda: lines("begun"))
            waiting = pool.submit(edited.get)
            write("edited.py", "def get(): return 22")
            note("a")
            with self.assertRaisesRegex(flockstep.FlockstepError, "was edited after.*E_OUTDATED"):
                waiting.result()
            write("edited.py", "def get(): return 333")
            self.assertEqual(pool.submit(edited.get).result(), 333)
            py_compile.compile("edited.py")
            compiled = os.stat("edited.py")
            write("edited.py", "def get(): return 444")
            os.utime("edited.py", ns=(compiled.st_atime_ns, compiled.st_mtime_ns))
            self.assertEqual(pool.submit(edited.get).result(), 444)
            self.a_cancelled_call_does_not_begin_while_its_master_is_unaware(pool)
        self.assertFalse(os.path.exists("flockstep-out/python/starts"))

    def test_a_call_that_exits_or_hangs_fails_alone(self):
        def start():
            time.sleep(0 if lines("started") else options["timeout"] + 1)
            note("started")

        def leave():
            note("ran")
            print('{"result": "forged"}')
            os._exit(0)

        options = {"timeout": 15, "max_attempts": 2, "retry_on": "exit"}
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
        self.assertEqual(flockstep.Job(out).status()["state"], "done")
        self.assertEqual(lines("begun").count("b"), 1)

    def test_wrong_arguments_are_named(self):
        run("flockstep", "run", "--output=other", "--", "echo", '{"n": {}}', ":::", "7")
        self.assertEqual(flockstep.open("other").results()[0]["n"], 7)
        for options, text in [
            ({"output": "other"}, "from the command line"),
            ({"time": "2h"}, "requires nodes="),
            ({"wokers": 2}, "wokers"),
        ]:
            self.assertRaisesRegex(flockstep.FlockstepError, text, flockstep.Executor, **options)
        self.assertRaisesRegex(flockstep.FlockstepError, "E_DIRECTORY", flockstep.open, "absent")
