"""`mpiexec` in a job of Slurm: starts a master on each node through srun, and passes signals on.

On TERM or HUP, srun kills its tasks at once. Slurm may send TERM to all descendants of a batch
script, or to its process group. So srun is the child of a detached process, and signals reach the
step through scancel.
"""
from __future__ import annotations

import contextlib
import heapq
import itertools
import json
import os
import re
import shutil
import signal
import subprocess
import sys
import uuid
from collections.abc import Sequence

from ..._flockstep_error import FlockstepError
from ..._member.lines import in_background
from .._shell import MPIEXEC
from .allocation import short_name, slurm_slots
from .mpiexec_options import COLON_UNDER_SRUN
from .options import Options, usage_error
from .placement import is_part_of_other_work
from .signals import PASSED_SIGNALS, STOP_SIGNALS, handle_unless_ignored

# It tells `mpiexec` that it is a task of this step.
_STEP_VARIABLE = "FLOCKSTEP_MPI_STEP"
# They describe the ranks, and srun would apply them to the masters.
_OF_RANKS = (
    "SLURM_CPUS_PER_TASK", "SRUN_CPUS_PER_TASK", "SLURM_TRES_PER_TASK", "SLURM_GPUS_PER_TASK",
    "SLURM_NTASKS_PER_", "SLURM_DISTRIBUTION", "SLURM_CPU_BIND", "SLURM_EXACT", "SLURM_EXCLUSIVE",
    "SLURM_GPU_BIND", "SLURM_TRES_BIND", "SLURM_MEM_BIND",
)
# The step has its own values of these. They are whole names, unlike the prefixes above.
_OF_JOB = ("SLURM_GPUS", "SLURM_JOB_NAME")


def take_step(options: Options) -> None:
    """In a task of the step, adds what the first `mpiexec` has decided."""
    if _STEP_VARIABLE in os.environ:
        options.block_ends, options.withheld = json.loads(os.environ.pop(_STEP_VARIABLE))
        options.ranks = options.block_ends[-1]


def needs_step(options: Options) -> bool:
    if not options.is_mpiexec or options.block_ends or options.local_slots:
        return False
    # The shell of salloc runs where the user has typed it, which is no node of the job.
    is_outside = "SLURMD_NODENAME" not in os.environ and (
        short_name(os.environ.get("SLURM_SUBMIT_HOST", "")) == short_name(os.uname().nodename)
    )
    return len(slurm_slots()) > (0 if is_outside else 1) and not is_part_of_other_work()


def shares_of(options: Options, slots: Sequence[int]) -> list[int]:
    """The ranks of each master, in proportion to the slots of its node."""
    per_host = options.ranks_per_host
    if per_host is not None:
        ranks = options.ranks or per_host * len(slots)
        if ranks > per_host * len(slots):
            raise usage_error(
                f"{ranks} ranks do not fit on {len(slots)} hosts with at most {per_host} per host"
            )
        return [min(per_host, ranks - first) for first in range(0, ranks, per_host)]
    ranks = options.ranks or sum(slots)
    shares = [1] * min(ranks, len(slots))
    loads = sorted((2 / slots[node], node) for node in range(len(shares)))
    for _ in range(ranks - len(shares)):
        node = loads[0][1]
        shares[node] += 1
        heapq.heapreplace(loads, ((shares[node] + 1) / slots[node], node))
    return shares


def _gpu_options() -> list[str]:
    """Gives each master all GPUs that the job has on its node.

    A step without a request inherits the job's, which fits only if it counts GPUs per node. Slurm
    does not limit a step by a count per socket, so that request also fits unequal nodes.
    With --overlap, Slurm 22.05 answers --gpus=TOTAL with a single GPU on the first node.
    """
    names = ("SLURM_GPUS", "SLURM_GPUS_PER_TASK", "SLURM_NTASKS_PER_GPU")
    requests = [os.environ.get(name, "") for name in names]
    requests += re.findall(r"gres[/:]gpu[:=][^,]+", os.environ.get("SLURM_TRES_PER_TASK", ""))
    has_gpus = any(re.search(r"[1-9]\d*$", request) for request in requests)
    return ["--gpus-per-socket=1"] if has_gpus else []


def run_step(options: Options, arguments: Sequence[str]) -> int:
    """Returns the exit status of srun, which is that of the masters."""
    if shutil.which("srun") is None:
        hint = "pass -host localhost to use only this node"
        raise FlockstepError("E_COMMAND", f"this is a Slurm job, but srun is not in PATH; {hint}")
    shares = shares_of(options, slurm_slots())
    gpu_options = _gpu_options()
    names = [name for name in os.environ if name.startswith(_OF_RANKS) or name in _OF_JOB]
    withheld = {name: os.environ.pop(name) for name in names}
    os.environ[_STEP_VARIABLE] = json.dumps([list(itertools.accumulate(shares)), withheld])
    name = f"mpiexec-{uuid.uuid4().hex[:8]}"
    return _Step(name).run([
        "srun", f"--job-name={name}", f"--nodes={len(shares)}", f"--ntasks={len(shares)}",
        "--ntasks-per-node=1", "--overlap", "--whole", "--cpu-bind=none", "--mpi=none",
        "--export=ALL", "--input=0", "--kill-on-bad-exit=0", "--wait=0", *gpu_options,
        sys.executable, MPIEXEC, *(COLON_UNDER_SRUN if each == ":" else each for each in arguments),
    ])


class _Step:
    def __init__(self, name: str) -> None:
        self._name = name
        self._job = os.environ["SLURM_JOB_ID"]
        # The signal for which srun was ended before it had a step.
        self._stopped_by = 0

    def run(self, command: list[str]) -> int:
        status_in, status_out = os.pipe()
        signals_in, signals_out = os.pipe()
        signal.signal(signal.SIGCHLD, signal.SIG_DFL)
        if os.fork() == 0:
            try:
                os.close(signals_out)
                os.setsid()
                if os.fork() == 0:
                    os.write(status_out, bytes([self._supervise(command, signals_in)]))
            except OSError as error:
                print(f"flockstep: cannot run the srun command: {error.strerror}", file=sys.stderr)
            finally:
                os._exit(0)
        # Slurm's own signals are passed on too, because `scancel --full` reaches only this node.
        handle_unless_ignored(
            PASSED_SIGNALS, lambda number, _: os.write(signals_out, bytes([number]))
        )
        os.close(status_out)
        os.wait()
        return (os.read(status_in, 1) or b"\1")[0]

    def _supervise(self, command: list[str], signals: int) -> int:
        srun = subprocess.Popen(command)
        in_background(self._pass_signals_on, srun, signals)
        status = srun.wait()
        if self._stopped_by:
            return 128 + self._stopped_by
        return status if status >= 0 else 128 - status

    def _pass_signals_on(self, srun: subprocess.Popen[bytes], signals: int) -> None:
        while number := os.read(signals, 1):
            self._signal(srun, number[0])
        # mpiexec was killed. Slurm does that when the batch script ends, while the ranks still
        # have time for a checkpoint.
        self._signal(srun, signal.SIGTERM)

    def _signal(self, srun: subprocess.Popen[bytes], number: int) -> None:
        if self._ask("--format=%T").strip() == "COMPLETING":
            # Slurm has sent TERM to the step, and will kill it.
            return
        for line in self._ask("--steps", "--format=%i %j").splitlines():
            step, _, name = line.strip().partition(" ")
            if name == self._name:
                subprocess.run(["scancel", f"--signal={number:d}", step], env=_without_defaults())
                return
        if number in STOP_SIGNALS:
            self._stopped_by = number
        srun.send_signal(number)

    def _ask(self, *options: str) -> str:
        command = ["squeue", "--noheader", f"--jobs={self._job}", *options]
        with contextlib.suppress(OSError):
            answer = subprocess.run(command, capture_output=True, env=_without_defaults())
            return os.fsdecode(answer.stdout)
        return ""


def _without_defaults() -> dict[str, str]:
    """The user's defaults for these commands could hide the step, or ask for a confirmation."""
    prefixes = ("SQUEUE_", "SCANCEL_")
    return {name: value for name, value in os.environ.items() if not name.startswith(prefixes)}
