"""Results and their pickles, as `flockstep.open`, `verify`, `--export` and `gc` see them."""
import glob
import math
import os
import pathlib
import pickle
import re
import subprocess
import sys
import unittest
from unittest import mock

import flockstep
from flockstep._store import Store
from support import held, lines, note, run, until, write

SWEEP = """
import flockstep

def fit(name):
    with open(name + ".in") as source, open(name + ".out", "w") as target:
        target.write(source.read() * ({factor}))
    with open("ran", "a") as log:
        log.write(name)
    return {factor!r}

with flockstep.Executor(workers=1, {options}) as pool:
    list(pool.map(fit, "ab"))
"""
STAGES = """
import flockstep

def log(name):
    with open("ran", "a") as ran:
        ran.write(name + " ")

def fit(name):
    log(name)
    with open(name + ".in") as source, open(name + ".out", "w") as target:
        return target.write(source.read())

def copy(name):
    log("copy-" + name)
    with open(name + ".out") as source, open(name + ".copy", "w") as target:
        target.write(source.read())

def join():
    log("join")
    with open("a.copy") as a, open("b.copy") as b:
        return a.read() + b.read()

def total(sizes):
    log("total")
    return sum(sizes)

with flockstep.Executor(workers=1, {options}) as pool:
    sizes = list(pool.map(fit, "ab"))
    list(pool.map(copy, "ab"))
    print(pool.submit(join).result(), pool.submit(total, sizes).result())
"""
SCRIPT = """
    import dataclasses, flockstep, model
    @dataclasses.dataclass
    class Fit:
        value: int
    def fit(x): return Fit(x * model.K)
    with flockstep.Executor(workers=1) as pool:
        pool.submit(fit, 3)
"""


def refused(*words):
    ran = subprocess.run(["flockstep", *words], capture_output=True, text=True)
    assert ran.returncode != 0
    return ran.stdout + ran.stderr


def large(padding):
    print("x" * 100_000)
    return os.urandom(10 * len(padding))


def raising():
    raise ValueError("x" * 5000)


def noise(*_):
    return os.urandom(5000)


def save(gain):
    note("made", gain)
    write("output", str(gain))


def save_slowly(gain):
    write("output", "half")
    held("finish")
    write("output", lines("input")[0] * gain)


def outcome_of(script):
    """Returns what a script has printed, or else the text of its `E_OUTDATED` error."""
    write("ran", "")
    write("script.py", script)
    ran = subprocess.run([sys.executable, "script.py"], capture_output=True, text=True)
    if ran.returncode == 0:
        return ran.stdout.strip()
    error = re.search(r"FlockstepError: (.*) \[E_OUTDATED\]\n$", ran.stderr)
    assert error, ran.stderr
    return error[1]


class Stored(unittest.TestCase):
    def test_an_output_that_another_run_has_replaced_is_made_again_but_not_a_common_one(self):
        counts = []
        for gains in ([10], [20], [10], [10, 30], [30, 10], [10, 30]):
            with flockstep.Executor(workers=1) as pool:
                for gain in gains:
                    pool.submit(save, gain).result()
            counts.append(len(lines("made")))
        self.assertEqual(counts, [1, 2, 3, 4, 4, 4])

    def test_a_corrected_file_is_kept_when_any_call_replaces_it(self):
        def copies_after(gain, rerun=None):
            with flockstep.Executor(workers=1, rerun=rerun) as pool:
                pool.submit(save, gain).result()
            names = sorted(name for name in os.listdir() if "output" in name and name != "output")
            return [lines(name) for name in names]

        self.assertEqual([copies_after(10), copies_after(20)], [[], []])
        write("output", "corrected")
        self.assertEqual(copies_after(20, "changed"), [["corrected"]])
        write("output", "again")
        self.assertEqual(copies_after(30), [["corrected"], ["again"]])

    def test_a_call_overwrites_its_edited_output_only_on_request(self):
        def sweep(options=""):
            return outcome_of(SWEEP.format(options=options, factor=2)), "".join(lines("ran"))

        for name in "ab":
            write(name + ".in", "1")
        sweep()
        write("a.out", "corrected")
        write("b.in", "2")
        error, ran = sweep()
        self.assertRegex(error, r"^fit\('a'\) did not run again.*/a\.out, which has been edited")
        self.assertEqual((ran, lines("a.out"), lines("b.out")), ("b", ["corrected"], ["22"]))
        self.assertEqual(sweep(re.search(r'touch=True, only=".*"', error)[0]), ("", ""))
        self.assertEqual(sweep(), ("", ""))
        write("a.in", "3")
        self.assertEqual(sweep('rerun="failed"'), (error, ""))
        self.assertEqual(sweep('rerun="changed"'), ("", "a"))
        self.assertEqual((lines("a.out"), lines("a.out.yours")), (["33"], ["corrected"]))

    def test_what_an_interrupted_rerun_has_written_is_no_edit(self):
        def save_all():
            write("finish", "")
            with flockstep.Executor(workers=1) as pool:
                pool.submit(save_slowly, 2).result()
            os.unlink("finish")
            return lines("output")

        write("input", "a")
        save_all()
        write("input", "b")
        with self.assertRaises(KeyboardInterrupt), flockstep.Executor(workers=1) as pool:
            pool.submit(save_slowly, 2)
            until(lambda: len(lines("begun")) == 2)
            raise KeyboardInterrupt
        self.assertEqual(save_all(), ["bb"])

    def test_a_file_corrected_between_two_calls_is_kept(self):
        with flockstep.Executor(workers=1) as pool:
            pool.submit(save, 10).result()
            write("output", "corrected")
            pool.submit(save, 20).result()
        self.assertEqual(lines("output.yours"), ["corrected"])

    def test_corrected_output_of_a_subprocess_is_kept_whatever_its_name(self):
        scripts = {
            "RESULT": ("RESULT", "echo made >$0"),
            "runs/ann": ("runs/ann/fit", "rm -rf runs; mkdir -p $0; echo made >$0/fit"),
        }
        for target, (file, script) in scripts.items():
            for correction in (None, "corrected", None):
                if correction:
                    write(file, correction)
                with flockstep.Executor(workers=1, rerun="all") as pool:
                    pool.submit(subprocess.check_call, ["sh", "-c", script, target]).result()
            self.assertEqual([lines(file), lines(f"{file}.yours")], [["made"], ["corrected"]])
            self.assertFalse(os.path.exists(f"{file}.yours2"))

    def test_only_runs_no_call_but_those_that_it_names(self):
        def gains_run(gains, **options):
            before = len(lines("made")) if os.path.exists("made") else 0
            with flockstep.Executor(workers=1, **options) as pool:
                futures = [pool.submit(save, gain) for gain in gains]
            return len(lines("made")) - before, [type(it.exception()) for it in futures]

        done = type(None)
        gains_run([1, 2, 12])
        self.assertEqual(gains_run([1, 2], rerun="all", only="save(2)"), (1, [done, done]))
        self.assertEqual(
            gains_run([1, 2, 12, 3], rerun="all", only=["save(*2)"]),
            (2, [done, done, done, flockstep.CallFailed]),
        )
        with self.assertRaisesRegex(flockstep.FlockstepError, "E_USAGE"):
            gains_run([1], only="safe(1)")

    def stages(self, options=""):
        outcome = outcome_of(STAGES.format(options=options))
        return " ".join(lines("ran")).strip(), outcome

    def test_only_also_runs_the_calls_that_read_the_files_or_the_result_of_a_named_one(self):
        for name in "ab":
            write(name + ".in", "1")
        self.stages()
        write("b.in", "22")
        self.assertEqual(self.stages("only='fit(*b*)'"), ("b copy-b join total", "122 3"))

    def test_only_runs_the_named_calls_but_returns_no_outdated_result_of_another(self):
        for name in "ab":
            write(name + ".in", "1")
        self.stages()
        for name in "ab":
            write(name + ".in", "22")
        ran, error = self.stages("only='fit(*b*)'")
        self.assertEqual(ran, "b")
        self.assertRegex(error, r"fit\('a'\) is outdated, because a\.in has changed, and only=")
        self.assertEqual(self.stages(), ("a copy-a copy-b join total", "2222 4"))

    def test_touch_passes_a_correction_on_to_the_calls_that_read_it(self):
        for name in "ab":
            write(name + ".in", "1")
        self.stages()
        write("a.out", "7")
        self.assertRegex(self.stages("touch=True")[1], r"copy\('a'\) is outdated.* touch=")
        self.assertEqual(self.stages(), ("copy-a join", "71 2"))
        write("a.out", "8")
        self.stages("touch=True, only='*'")
        self.assertEqual(self.stages(), ("", "71 2"))

    def test_touch_accepts_an_edit_of_the_code_an_input_or_an_output(self):
        def sweep(options):
            error = outcome_of(SWEEP.format(options=options, factor=factor))
            return "".join(lines("ran")), "outdated" in error

        factor = "2"
        write("a.in", "1")
        write("b.in", "1")
        self.assertEqual(sweep(""), ("ab", False))
        factor = "1 + 1"
        for name in ("a.in", "a.out", "b.out"):
            write(name, "corrected")
        self.assertEqual(sweep("touch=True, only='*a*'"), ("", True))
        self.assertEqual(sweep("rerun='changed'"), ("b", False))
        self.assertEqual(lines("a.out"), ["corrected"])
        states = run("flockstep", "results", "--current", "--columns", "state").stdout
        self.assertEqual(states.split(), ["up-to-date"] * 2)
        write("a.in", "3")
        self.assertEqual(sweep("rerun='changed'"), ("a", False))
        self.assertEqual(lines("a.out.yours"), ["corrected"])

    def test_the_calls_of_a_moved_job_stay_up_to_date(self):
        for output in ("first", "moved"):
            with flockstep.Executor(output, workers=1) as pool:
                pool.submit(abs, -1)
            os.rename(output, "moved")
        states = run("flockstep", "results", "moved", "--columns", "state").stdout
        self.assertEqual(states.split(), ["up-to-date"])

    def test_a_dataclass_is_read_by_a_program_that_lacks_the_modules_of_the_script(self):
        os.mkdir("code")
        write("code/model.py", "K = 2")
        write("code/script.py", SCRIPT)
        run(sys.executable, "code/script.py")
        job, path = flockstep.Job("flockstep-out"), list(sys.path)
        self.assertEqual(job.results(unpickle=True)[0]["result"].value, 6)
        self.assertEqual(sys.path, path)

    def test_results_are_read_exported_and_verified_and_a_lost_one_runs_again(self):
        others = [0.5, math.inf, None, {"a": 1}, (1,), {"a": "x" * 2900}]
        values = [{"n": n, "other": other} for n, other in enumerate(others)]
        with flockstep.Executor(workers=1, initializer=os.getpid) as pool:
            self.assertEqual(list(pool.map(dict, values)), values)
            result = pool.submit(large, bytes(5000)).result()
        self.assertIn("are Python calls", refused("add", ":::", "9"))
        self.check_gc_during_a_write()
        job = flockstep.Job("flockstep-out")
        rows = {row["result.n"]: row["result"] for row in job.results(unpickle=True)}
        self.assertEqual(rows, {**dict(enumerate(values)), None: result})
        run("flockstep", "results", "--export=x")
        exported = [pickle.loads(it.read_bytes()) for it in pathlib.Path("x").glob("*/*.pickle")]
        self.assertCountEqual(exported, [*values[1:], result])

        *inputs, file = sorted(glob.glob("flockstep-out/python/*"), key=os.path.getsize)
        note(file)
        self.assertEqual(job.results()[-1]["result"], "<50000 bytes>")
        self.assertRaisesRegex(flockstep.FlockstepError, "damaged", job.results, unpickle=True)
        os.rename(f"{file}.damaged", file)
        said = refused("results", "--export=y")
        self.assertRegex(said, "large.* is lost and was not exported")
        self.assertIn('run the Python script of the job with rerun="changed"', said)
        for each in inputs:
            content = pathlib.Path(each).read_bytes()
            if b"getpid" in content or bytes(5000) in content or b"large" in content:
                os.unlink(each)
        findings = refused("verify")
        self.assertIn(
            f"{file}: is damaged; it should hold the result saved for the Python call large(",
            findings,
        )
        for role in ("function", "initializer", "arguments"):
            self.assertIn(f"is missing; it should hold the {role}", findings)

        with flockstep.Executor(workers=1, initializer=os.getpid, rerun="failed") as pool:
            self.assertEqual(len(pool.submit(large, bytes(5000)).result()), 50_000)
        run("flockstep", "verify")

    def test_gc_removes_only_the_pickles_of_replaced_calls(self):
        # At the top, the workers of all tests would import it.
        import numpy

        def script(**options):
            with flockstep.Executor("freed", workers=1, initializer=os.getpid, **options) as pool:
                self.assertIsInstance(pool.submit(raising).exception(), ValueError)
                return pool.submit(noise, numpy.zeros(1_000_000), bytes(5000)).result()

        script()
        first = set(os.listdir("freed/python"))
        latest = script(rerun="all")
        run("flockstep", "gc", "freed", "--replaced", "--files", "--yes")
        left = set(os.listdir("freed/python"))
        self.assertEqual((len(first - left), len(left - first)), (1, 1))
        self.assertEqual(script(), latest)
        run("flockstep", "verify", "freed", "--contents")

    def check_gc_during_a_write(self):
        store = Store("flockstep-out")
        whole = os.listdir(store.folder)

        def stall(_):
            if sync.call_count == 1:
                self.assertIn(".tmp", run("flockstep", "gc", "--yes").stdout)
                self.assertCountEqual(os.listdir(store.folder), whole)

        with mock.patch("os.fsync", side_effect=stall) as sync:
            self.assertEqual(store.read(store.write(b"late")), b"late")
