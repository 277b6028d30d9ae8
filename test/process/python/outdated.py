"""What makes a call outdated apart from its files, and how the command line shows that."""
from __future__ import annotations

import json
import os
import pathlib
import subprocess
import sys
import unittest

from flockstep import FlockstepError
from flockstep._inference.environment_variables import EnvironmentVariables, JobFacts, is_provided
from support import lines, python, run, write

SWEEP = """
    import sys, flockstep, model
    GAIN = int(sys.argv[1])
    def fit(x):
        return x * 2 * GAIN + model.offset()
    with flockstep.Executor(workers=1, **eval(f"dict({sys.argv[2]})")) as pool:
        calls = [pool.submit(fit, x) for x in (1, 2)]
    print(*(call.exception().code if call.exception() else call.result() for call in calls))
"""
VARIABLES = """
    import os, flockstep, settings, support
    def rate():
        support.note("ran", "rate")
        return os.environ.get("RATE"), len(os.getenv("SLURM_JOB_ID", ""))
    def mode():
        support.note("ran", "mode")
        return settings.MODE
    with flockstep.Executor(workers=1) as pool:
        print(pool.submit(rate).result()[0], pool.submit(mode).result())
"""


def with_variables(**variables: str) -> tuple[str, list[str]]:
    """Returns what the script prints, and the calls that have run."""
    write("settings.py", "import os\nMODE = os.getenv('MODE')")
    write("ran", "")
    return python(VARIABLES, **variables).stdout.strip(), lines("ran")


def replace(file: str, old: str, new: str) -> None:
    path = pathlib.Path(file)
    assert old in path.read_text()
    path.write_text(path.read_text().replace(old, new))


def printed(*words: str) -> str:
    """The exit status of a reading command also tells whether the results are outdated."""
    return subprocess.run(["flockstep", *words], capture_output=True, text=True).stdout


def states(scope: str = "--current") -> list[str]:
    rows = printed("results", scope, "--jsonl", "--columns", "state").splitlines()
    return sorted(json.loads(row)["state"] for row in rows)


def sweep(gain: str = "1", options: str = "") -> str:
    return run(sys.executable, "sweep.py", gain, options).stdout.strip()


class Outdated(unittest.TestCase):
    def setUp(self) -> None:
        write("model.py", "def offset(): return 0")
        write("sweep.py", SWEEP)

    def test_results_shows_edited_code_before_the_script_runs_again(self) -> None:
        sweep()
        replace("sweep.py", "print(", "print('values', ")
        self.assertEqual(states(), ["up-to-date"] * 2)
        replace("sweep.py", "x * 2", "x * 3")
        self.assertEqual(states(), ["outdated"] * 2)
        self.assertRegex(printed("status"), "2 .*outdated")
        self.assertEqual(sweep(), "values 3 6")
        self.assertEqual(states(), ["up-to-date"] * 2)
        replace("model.py", "0", "1 - 1")
        self.assertIn("model.py has changed", printed("why"))
        self.assertEqual(sweep(options="touch=True"), "values 3 6")
        self.assertEqual(states(), ["up-to-date"] * 2)

    def test_results_shows_what_only_the_script_can_find(self) -> None:
        sweep("1")
        self.assertEqual(sweep("5", "only='fit(2)'"), "E_OUTDATED 20")
        self.assertEqual(states(), ["outdated", "up-to-date"])
        self.assertEqual(sweep("1"), "2 4")
        self.assertEqual(states(), ["up-to-date"] * 2)

    def test_a_variable_that_the_code_names_is_compared_but_not_disclosed(self) -> None:
        self.assertEqual(with_variables(RATE="secret"), ("secret None", ["rate", "mode"]))
        self.assertEqual(
            with_variables(RATE="secret", SLURM_JOB_ID="7", OTHER="1"), ("secret None", [])
        )
        self.assertEqual(with_variables(RATE="2"), ("2 None", ["rate"]))
        self.assertEqual(with_variables(MODE="fast"), ("None fast", ["rate", "mode"]))
        folder = pathlib.Path("flockstep-out/python")
        self.assertEqual((folder / "environment.json").stat().st_mode & 0o077, 0)
        for file in filter(pathlib.Path.is_file, folder.iterdir()):
            self.assertNotIn(b"secret", file.read_bytes())

    def test_an_older_job_adopts_the_first_value_of_each_variable(self) -> None:
        def parts(**given: str) -> list[str]:
            variables = EnvironmentVariables(".", JobFacts(is_resumed=True))
            variables.given = given
            return sorted(variables.version_parts(["RATE", "MODE"]))

        self.assertEqual(parts(RATE="1"), [])
        self.assertEqual(parts(RATE="2"), ["RATE"])
        self.assertEqual(parts(MODE="fast"), ["MODE", "RATE"])
        self.assertEqual(parts(RATE="1"), [])
        write("environment.json", "damaged")
        self.assertEqual(parts(RATE="1"), ["RATE"])

    def test_batch_jobs_get_no_call_that_needs_another_value_of_a_variable(self) -> None:
        def submit(rate: str, has_batch_jobs: bool) -> None:
            os.environ["RATE"] = rate
            job = JobFacts(has_batch_jobs=has_batch_jobs)
            EnvironmentVariables(".", job).version_parts(["RATE"])

        submit("1", has_batch_jobs=False)
        submit("1", has_batch_jobs=True)
        with self.assertRaisesRegex(FlockstepError, r"different value of \$RATE"):
            submit("2", has_batch_jobs=True)
        submit("2", has_batch_jobs=False)

    def test_setup_provides_a_variable_unless_it_passes_the_given_value_on(self) -> None:
        setups = ["export RATE=2", "export RATE=${RATE:-2}", "export MY_RATE=2", ""]
        provided = [is_provided("RATE", setup) for setup in setups]
        self.assertEqual(provided, [True, False, False, False])
