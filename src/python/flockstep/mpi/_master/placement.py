"""Finds out how many masters there are, and where they meet."""
from __future__ import annotations

import hashlib
import json
import os
import subprocess
from typing import NamedTuple

from ..._preloads import environment_without_preloads
from ..._runtime_command import error_in, find_command
from .._rank.variables import RANK_VARIABLE
from .allocation import count_in
from .options import Options, usage_error

# Without one of these, no launcher has started this process, and the runtime need not be asked.
LAUNCHER_VARIABLES = (
    "FLUX_TASK_RANK",
    "JSM_NAMESPACE_RANK",
    "LSF_PM_TASKID",
    "OMPI_COMM_WORLD_RANK",
    "PMIX_RANK",
    "PMI_ID",
    "PMI_RANK",
    "SLURM_STEP_ID",
    "TORCHELASTIC_RUN_ID",
    "_CONDOR_PROCNO",
)


class Placement(NamedTuple):
    masters: int
    directory: str = ""
    # A launcher gives the masters their ranks, and joins their outputs.
    is_launched: bool = False
    # The directory is removed after a good end.
    is_temporary: bool = False
    # The masters of a launch with a name belong together, whatever they run.
    is_named: bool = False


class Launched(NamedTuple):
    """What the launcher says of this process."""

    tasks: int = 1
    run: str | None = None
    # False if `run` names only the batch job, which may have several launches.
    is_named: bool = False


def placement_of(options: Options) -> Placement:
    directory = options.directory
    if options.masters is not None:
        if options.masters > 1 and directory is None:
            raise usage_error("--masters needs --dir, a directory that all masters share")
        return Placement(options.masters, os.path.abspath(directory or ""))
    if options.is_mpiexec and len(options.block_ends) < 2:
        return Placement(1)
    masters, run, is_named = ask_launcher()
    if masters == 1:
        if directory is not None and run is None:
            raise usage_error("--dir needs --masters, except under a launcher such as srun")
        return Placement(1)
    if directory is not None:
        return Placement(masters, os.path.abspath(directory), is_launched=True, is_named=is_named)
    if run is None:
        raise usage_error(
            "flockstep names the masters' shared directory after the job id, but the launcher "
            "provides none; pass a new directory with --dir"
        )
    if not is_named:
        line = json.dumps([masters, options.ranks or masters, options.words])
        run = f"{run}-{hashlib.sha256(line.encode()).hexdigest()[:12]}"
    directory = os.path.abspath(f"flockstep-mpi-{run}")
    return Placement(masters, directory, is_launched=True, is_temporary=True, is_named=is_named)


def is_part_of_other_work() -> bool:
    """A rank, a command of a flockstep job, or a task of srun leaves the other hosts to others."""
    has_other_tasks = (count_in("SLURM_STEP_NUM_TASKS") or 1) > 1
    is_task = has_other_tasks and "SLURM_PTY_PORT" not in os.environ
    return is_task or RANK_VARIABLE in os.environ or "FLOCKSTEP_HOST" in os.environ


def ask_launcher() -> Launched:
    """A rank's child is no task."""
    if RANK_VARIABLE in os.environ or os.environ.keys().isdisjoint(LAUNCHER_VARIABLES):
        return Launched()
    # The runtime reads nothing from its input. It only asks whether that is a terminal.
    asked = subprocess.run(
        [find_command(), "--placement"], capture_output=True, text=True,
        env=environment_without_preloads(),
    )
    if asked.returncode != 0:
        raise error_in(asked.stderr)
    answer = json.loads(asked.stdout)
    if "refusal" in answer:
        raise usage_error(answer["refusal"])
    return Launched(answer["size"], answer["run"], answer.get("isNamed", False))
