"""What makes a call outdated apart from its files, and how the command line shows that."""
from __future__ import annotations

import json
import pathlib
import subprocess
import sys
import unittest

from support import run, write

SWEEP = """
    import sys, flockstep, model
    GAIN = int(sys.argv[1])
    def fit(x):
        return x * 2 * GAIN + model.offset()
    with flockstep.Executor(workers=1, **eval(f"dict({sys.argv[2]})")) as pool:
        calls = [pool.submit(fit, x) for x in (1, 2)]
    print(*(call.exception().code if call.exception() else call.result() for call in calls))
"""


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
