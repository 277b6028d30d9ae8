"""Shared arrays, notices, and the arguments that `ProcessPoolExecutor` takes."""
import contextlib
import io
import itertools
import multiprocessing
import os
import pathlib
import shutil
import subprocess
import sys
import unittest

import flockstep
from flockstep._file_stamp import FILES_MAX
from flockstep._inference.directories import ENTRIES_MAX
from support import lines, note, python, run, write

ARRAYS = """
    import dataclasses, functools, flockstep, numpy as np

    @dataclasses.dataclass
    class Sum:
        value: float

    def spoil(mapped, strided, texts, n):
        total = Sum(mapped.sum() + strided.sum() + len(texts))
        mapped[:] = strided[:] = n
        texts.clear()
        return total

    shared = np.ones(2**21), np.ones(2**18)[::2], [str(n) for n in range(2**14)]
    total = 2**21 + 2**17 + 2**14
    with flockstep.Executor(workers=1) as pool:
        calls = [pool.submit(spoil, *shared, n) for n in range(3)]
        assert list(pool.map(functools.partial(spoil, *shared), range(3))) == [Sum(total)] * 3
        shared[1][0] = 2
        calls.append(pool.submit(spoil, *shared, 0))
        assert [call.result().value - total for call in calls] == [0, 0, 0, 1]
        np.ones(1).tofile("input")
        pool.submit(spoil, np.memmap("output", mode="w+", shape=1), np.ones(1), [], 0)
        pool.submit(Sum, np.memmap("input", mode="r"))
"""

LOOP = """
    import os, sys, warnings, flockstep
    warnings.simplefilter("ignore")
    def scaled(x): return SCALE * x + os.environ["UNIT"]
    for SCALE, os.environ["UNIT"] in sys.argv[1:]:
        with flockstep.Executor(workers=1) as pool:
            print(*pool.map(scaled, [1, 2]))
"""

ENVIRONMENT = """
    import sys, flockstep
    from os import environ
    environ["MODE"] = sys.argv[1]
    import model
    def home(): return environ.get("HOME")
    with flockstep.Executor(workers=1) as pool:
        pool.submit(home)
        pool.submit(model.mode)
"""

MODEL = """
    import functools, random, sys
    DEVICE, TABLE, rng, handle = None, [0] * 20_000, random.Random(1), sys.stdout
    FIT = {"weight": random.random()}
    def predict(): return FIT["weight"]
    def start():
        global DEVICE
        DEVICE += " and worker"
    def use(): return DEVICE, TABLE[0], rng.random(), handle
    @functools.singledispatch
    def size(value): return 0
"""


class Exits:
    def __reduce__(self) -> object:
        return sys.exit, (3,)


def read_all(names: list[str]) -> int:
    return len([lines(name) for name in names])


def shell_in(folder: str, command: str) -> None:
    note("ran")
    subprocess.run(command, shell=True, cwd=folder, check=True)


def load(library: str, *paths: str) -> None:
    __import__(library)
    for path in paths:
        flockstep.reads(path)


class Scientific(unittest.TestCase):
    def test_a_library_and_a_directory_that_cannot_be_watched_are_named_once(self) -> None:
        for folder in ("site-packages", "large", "case"):
            os.mkdir(folder)
        for name in ("site-packages/h5py.py", "case/input", *range(ENTRIES_MAX + 1)):
            write(name if isinstance(name, str) else f"large/{name}", "")
        sys.path.insert(0, os.path.abspath("site-packages"))
        with contextlib.redirect_stderr(io.StringIO()) as said:
            with flockstep.Executor(workers=1, max_tasks_per_child=1) as pool:
                pool.submit(load, "h5py", "case/input").result()
                self.assertEqual(said.getvalue(), "")
                list(pool.map(load, ["h5py"] * 2))
                pool.submit(shell_in, "large", "true").result()
                pool.submit(shell_in, "case", "echo more >>in''put").result()
        self.assertRegex(
            said.getvalue(),
            r"^.* h5py, .*flockstep\.reads.*\n.* large has more .*\n.* case changed .*\n$",
        )

    def test_a_directory_is_unchanged_in_an_archive_and_by_what_others_add_to_output(self) -> None:
        def runs(rerun: str = "changed") -> int:
            write("ran", "")
            with flockstep.Executor(workers=1, rerun=rerun) as pool:
                pool.submit(shell_in, "data", "true").result()
                pool.submit(shell_in, "plots", "touch plot$$").result()
            note("plots/summary")
            return len(lines("ran"))

        for folder in ("first/data/deep", "first/plots", "second"):
            os.makedirs(folder)
        os.chdir("first")
        write("data/deep/input", "1")
        for name in (b"\xff", "\uff21".encode(), "\U0001f600".encode(), b".hidden"):
            write(os.fsdecode(b"data/" + name), "")
        os.symlink("absent", "data/dangling")
        self.assertEqual([runs(), runs("all")], [2, 2])
        run("sh", "-c", "tar c . | tar x -C ../second")
        os.chdir("../second")
        shutil.rmtree("../first")
        write("data/.input.swp", "")
        self.assertEqual(runs(), 0)
        write("data/deep/input", "2")
        self.assertIn("outdated", run("flockstep", "results", "--columns", "state").stdout)
        self.assertEqual(runs(), 1)

    def test_a_large_array_is_stored_once_and_each_call_has_its_own(self) -> None:
        ran = python(ARRAYS)
        self.assertRegex(
            ran.stderr, "^flockstep: .* a copy of the memory-mapped array .*output.*\n$"
        )
        sizes = [path.stat().st_size for path in pathlib.Path("flockstep-out/python").iterdir()]
        self.assertEqual(len([size for size in sizes if size > 2**16]), 4)
        rows = flockstep.Job("flockstep-out").results(unpickle=True)
        self.assertEqual({type(row["result"]).__name__ for row in rows}, {"Sum"})
        self.assertFalse(hasattr(sys.modules["__main__"], "Sum"))

    def test_a_loop_over_a_global_makes_new_calls_and_no_filter_hides_the_notice(self) -> None:
        ran = python(LOOP, "a1", "a2", "b2")
        self.assertEqual((ran.stdout, ran.stderr), ("a1 aa1\na2 aa2\nb2 bb2\n", ""))
        ran = python(LOOP, "c2")
        self.assertEqual(ran.stdout, "c2 cc2\n")
        self.assertRegex(ran.stderr, "^flockstep: rerunning 2 calls.*variable SCALE.*\n$")

    def test_a_variable_that_the_script_sets_before_an_import_is_compared(self) -> None:
        write("model.py", "import os\nMODE = os.getenv('MODE')\ndef mode(): return MODE")
        python(ENVIRONMENT, "fast", SESSION="1")
        said = python(ENVIRONMENT, "exact", SESSION="2").stderr
        self.assertIn("rerunning 1 call, because the value of $MODE at import has", said)

    def test_what_cannot_arrive_or_be_watched_is_said(self) -> None:
        names = [str(number) for number in range(FILES_MAX + 1)]
        for name in names:
            write(name, "")
        write("model.py", MODEL)
        import model

        model.DEVICE, model.handle = "script", sys.stdin
        with contextlib.redirect_stderr(io.StringIO()) as said:
            with flockstep.Executor(workers=1, initializer=model.start) as pool:
                pool.submit(read_all, names[1:]).result()
                self.assertEqual(said.getvalue(), "")
                pool.submit(read_all, names)
                self.assertEqual(pool.submit(model.use).result()[0], "script and worker")
                model.FIT.update(weight=2)
                self.assertEqual(pool.submit(model.predict).result(), 2)
                self.assertIn("model.FIT.weight gets a different value each time", said.getvalue())
                model.TABLE[0] = 1
                pool.submit(model.use)
                model.size.register(str, len)
                pool.submit(model.size, "text")
        for text in (
            "more files", "model.handle cannot", "generator model.rng", "model.TABLE was",
            "model.size.registry cannot",
        ):
            self.assertIn(text, said.getvalue())

    def test_the_usage_of_a_process_pool_works(self) -> None:
        os.environ.pop("OMP_NUM_THREADS", None)
        os.environ["MKL_NUM_THREADS"] = "5"
        os.sched_setaffinity(0, sorted(os.sched_getaffinity(0))[:2])
        manager = multiprocessing.Manager()
        with manager, flockstep.Executor(2, max_tasks_per_child=2, mp_context=None) as pool:
            queue = manager.Queue()
            pool.submit(queue.put, "sent").result()
            self.assertEqual(queue.get(), "sent")
            self.assertIsInstance(pool.submit(Exits).exception(), SystemExit)
            threads = pool.map(os.getenv, ["OMP_NUM_THREADS", "MKL_NUM_THREADS"])
            self.assertEqual(list(threads), ["1", "5"])
            endless = pool.map(lambda _: os.getpid(), itertools.count(), buffersize=2)
            self.assertGreater(len(set(itertools.islice(endless, 5))), 2)
