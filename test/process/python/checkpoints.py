"""A pickled state of `iterate` with a real agent, and the commands that read it."""
import os
import pathlib
import subprocess
import sys
import unittest

import flockstep
from flockstep._runtime_command import find_command
from support import python, write

SCRIPT = """
    import collections, sys, flockstep
    rate, interval = int(sys.argv[1]), int(sys.argv[2])

    def step(state, rank, size):
        state["counts"].update(rounds=1, total=rate)
        if state["counts"]["rounds"] == 3: print(state["typo"])
        return state

    with flockstep.Master("job", "out", create=True, quiet=True) as master:
        master.iterate(
            {"counts": collections.Counter(), "padding": bytes(40_000)}, step, compare_code=True,
            until=lambda state: state["counts"]["rounds"] == 5, store_interval=interval,
        )
"""

WITH_LIBRARY = """
    import sys, flockstep
    sys.path.append("site-packages")
    import dice

    def step(state, rank, size):
        print(state["round"], end=" ")
        return {**state, "round": state["round"] + 1}

    seed, last = map(int, sys.argv[1:])
    with flockstep.Master("job", "out", create=True, quiet=True) as master:
        first = {"round": 0, "dice": dice.Dice(seed)}
        master.iterate(first, step, until=lambda now: now["round"] >= last, version=dice.Dice(0))
"""

WITH_ITEMS = """
    import flockstep

    with flockstep.Master("job", "out", create=True, quiet=True, compare_code=True) as master:
        master.publish("three", content="3")
        for item in master.items():
            import model
            item.complete(stdout=str(model.GAIN * int(item.read())))
"""


WITH_IMPORTS = """
    import flockstep

    def helper():
        import tools.scale
        return tools.scale.FACTOR

    def step(state, rank, size):
        from deep import D
        return state + D * helper()

    with flockstep.Master("job", "out", create=True, quiet=True) as master:
        print(master.iterate(0, step, until=lambda state: state > 0))
"""


def command(*words):
    return subprocess.run([find_command(), *words], capture_output=True, text=True)


def refusal(script, *words):
    write("script.py", script)
    ended = subprocess.run([sys.executable, "script.py", *words], capture_output=True, text=True)
    assert ended.returncode == 1 and "E_OUTDATED" in ended.stderr, ended
    return ended.stderr


class Checkpoints(unittest.TestCase):
    def test_a_mended_step_keeps_its_rounds_and_damage_to_them_is_found(self):
        write("script.py", SCRIPT)
        subprocess.run([sys.executable, "script.py", "1", "0"], capture_output=True)
        self.assertRegex(command("why", "out").stdout, r"KeyError:\s+'typo'")
        self.assertRegex(refusal(SCRIPT, "100", "0"), "`rate` has changed since round 2 .*version")
        mended = SCRIPT.replace("typo", "counts").replace("code=True", "code=False")
        python(mended, "100", "3600")
        job = flockstep.open("out")
        self.assertEqual(job.state()["counts"].most_common(), [("total", 302), ("rounds", 5)])

        [folder] = pathlib.Path("job").glob("epochs/*/iterations")
        self.assertEqual(command("inspect", *folder.glob("*.json")).returncode, 0)
        self.assertEqual(command("verify", "out", "--contents").returncode, 0)
        for file in folder.glob("*.value"):
            file.write_bytes(file.read_bytes()[:-1] + b"x")
        verified = command("verify", "out", "--contents")
        self.assertEqual((verified.returncode, verified.stdout.count("is damaged")), (1, 2))
        self.assertRaisesRegex(flockstep.FlockstepError, "damaged", job.state)

    def test_the_rounds_survive_the_upgrade_of_a_library_but_not_another_seed(self):
        os.makedirs("site-packages/dice")
        write("site-packages/dice/__init__.py", "from .core import Dice")
        write("site-packages/dice/core.py", "class Dice:\n  def __init__(s, seed): s.seed = seed")
        self.assertEqual(python(WITH_LIBRARY, "1", "2").stdout, "0 1 ")
        os.rename("site-packages/dice/core.py", "site-packages/dice/_core.py")
        write("site-packages/dice/core.py", "from ._core import Dice")
        self.assertEqual(python(WITH_LIBRARY, "1", "3").stdout, "2 ")
        self.assertIn("the `until` function has changed", refusal(WITH_LIBRARY, "1", "2"))
        other = python(WITH_LIBRARY, "2", "1")
        self.assertEqual(other.stdout, "0 ")
        self.assertIn("(`dice` differs)", other.stderr)

    def test_a_module_that_is_imported_inside_a_function_is_compared(self):
        os.mkdir("tools")
        write("deep.py", "D = 2")
        write("tools/scale.py", "from .units import FACTOR")
        write("tools/units.py", "FACTOR = 3")
        self.assertEqual(python(WITH_IMPORTS).stdout, "6\n")
        write("deep.py", "D = 20")
        self.assertIn("the module `deep` has changed", refusal(WITH_IMPORTS))
        write("deep.py", "D = 2  # A comment is no change.")
        write("tools/units.py", "FACTOR = 30")
        self.assertIn(": the module `tools.units` has changed", refusal(WITH_IMPORTS))
        self.assertEqual(python(WITH_IMPORTS, FLOCKSTEP_COMPARE_CODE="0").stdout, "6\n")
        self.assertEqual(python(WITH_IMPORTS).stdout, "6\n")

    def test_items_are_refused_to_an_edited_module(self):
        write("model.py", "GAIN = 1")
        python(WITH_ITEMS)
        write("model.py", "GAIN = 100")
        self.assertIn("the module `model` has changed", refusal(WITH_ITEMS))
        python(WITH_ITEMS, FLOCKSTEP_COMPARE_CODE="0")
        python(WITH_ITEMS)
        python(WITH_ITEMS.replace("code=True", "code=False"))
        records = pathlib.Path("job").glob("epochs/*/programs/*")
        self.assertIn("the module `model`", command("inspect", *records).stdout)

    def test_inspect_shows_the_ranks_of_an_mpi_program(self):
        fields = '"masters": 2, "hasFailed": false, "lines": ["rank 0 computes"]'
        write("0.json", f'{{"schema": "flockstep-mpi-ranks-v1", {fields}}}')
        self.assertIn("rank 0 computes", command("inspect", "0.json").stdout)
