"""executor_program.py COMMAND: runs `COMMAND NAME` in one call for each input."""

import os
import subprocess
import sys

import flockstep

commands: list[list[str]] = [[sys.argv[1], name] for name in os.listdir("inputs")]
with flockstep.Executor("out", workers=2) as pool:
    assert list(pool.map(subprocess.call, commands)) == [0] * len(commands)
