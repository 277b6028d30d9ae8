"""The environment variables by which libraries know a rank, and its share of the processors."""
from __future__ import annotations

import functools
import json
import os
from collections.abc import Iterator, Mapping, MutableMapping
from typing import NamedTuple, Optional

from ..._constants import REPLACED_VARIABLE

RANK_VARIABLE = "FLOCKSTEP_MPI_RANK"
SIZE_VARIABLE = "FLOCKSTEP_MPI_SIZE"
APPNUM_VARIABLE = "FLOCKSTEP_MPI_APPNUM"
# The number of a spawned rank's COMM_WORLD, and 0 in other ranks.
WORLD_VARIABLE = "FLOCKSTEP_MPI_WORLD"
UNIVERSE_VARIABLE = "FLOCKSTEP_MPI_UNIVERSE"
CHECK_VARIABLE = "FLOCKSTEP_MPI_CHECK"

# None stands for a variable that is not set.
_Values = dict[str, Optional[str]]

_FORTRAN_UNBUFFERED = "GFORTRAN_UNBUFFERED_PRECONNECTED"
_OPENMP = "OMP_NUM_THREADS"
_NUMEXPR_THREADS_MAX = 64
# The rank's share of the processors, whatever the user has set.
PROCESSORS_VARIABLE = "FLOCKSTEP_MPI_PROCESSORS"


class Assignment(NamedTuple):
    """The local numbers count the ranks of the host, which may have several masters."""

    rank: int
    size: int
    local_rank: int
    local_size: int
    processors: int
    universe: int
    world: int = 0


def is_checking() -> bool:
    return os.environ.get(CHECK_VARIABLE, "") not in ("", "0")


def count_in(variable: str) -> int | None:
    """Reads a positive integer that the user has set. Raises ValueError for anything else."""
    text = os.environ.get(variable, "").strip()
    if not text:
        return None
    if not text.isdecimal() or int(text) < 1:
        raise ValueError(f"{variable} must be a positive integer, not {text!r}")
    return int(text)


def rank_variables(assignment: Assignment, inherited: Mapping[str, str]) -> dict[str, str]:
    groups = [
        *_launcher_groups(assignment, inherited),
        *_thread_groups(assignment.processors, inherited),
    ]
    replaced = [
        {name: (value, inherited.get(name)) for name, value in group.items()}
        for group in groups
        if any(value != inherited.get(name) for name, value in group.items())
    ]
    return {
        # Nothing else makes a Fortran library write its lines before the rank is killed.
        _FORTRAN_UNBUFFERED: inherited.get(_FORTRAN_UNBUFFERED, "y"),
        **{name: value for group in groups for name, value in group.items() if value is not None},
        RANK_VARIABLE: str(assignment.rank),
        SIZE_VARIABLE: str(assignment.size),
        WORLD_VARIABLE: str(assignment.world),
        UNIVERSE_VARIABLE: str(assignment.universe),
        PROCESSORS_VARIABLE: str(assignment.processors),
        REPLACED_VARIABLE: json.dumps(replaced, separators=(",", ":")),
    }


def restore_inherited(environment: MutableMapping[str, str] = os.environ) -> None:
    """Undoes the variables of an enclosing rank, except groups that were changed since."""
    for group in json.loads(environment.pop(REPLACED_VARIABLE, "") or "[]"):
        if all(environment.get(name) == given for name, (given, _) in group.items()):
            for name, (_, former) in group.items():
                if former is None:
                    environment.pop(name, None)
                else:
                    environment[name] = former


def _launcher_groups(assignment: Assignment, inherited: Mapping[str, str]) -> Iterator[_Values]:
    """One group for each launcher.

    A real launcher within the rank may set the same numbers. So a group also holds variables that
    identify a launch, with their inherited values.
    """
    rank, size, local_rank, local_size = assignment[:4]

    def if_inherited(*identifying: str, **numbers: int) -> _Values:
        own = {name: str(number) for name, number in numbers.items() if name in inherited}
        return {**{name: inherited.get(name) for name in identifying}, **own}

    yield {
        "OMPI_COMM_WORLD_RANK": str(rank),
        "OMPI_COMM_WORLD_SIZE": str(size),
        "OMPI_COMM_WORLD_LOCAL_RANK": str(local_rank),
        "OMPI_COMM_WORLD_LOCAL_SIZE": str(local_size),
        "OMPI_COMM_WORLD_NODE_RANK": str(local_rank),
        # A real mpirun refuses to start if OMPI_UNIVERSE_SIZE is set.
        **if_inherited(
            "OMPI_FILE_LOCATION", "OMPI_MCA_ess_base_jobid", "OMPI_NUM_APP_CTX",
            OMPI_UNIVERSE_SIZE=size, OMPI_WORLD_SIZE=size,
            OMPI_WORLD_LOCAL_SIZE=local_size, PRTE_COMM_WORLD_SIZE=size,
        ),
    }
    yield {
        "PMI_RANK": str(rank),
        "PMI_SIZE": str(size),
        **if_inherited(
            "PMI_FD", "PMI_PORT", "PMI_JOBID", "PALS_APID",
            PMI_LOCAL_RANK=local_rank, PMI_LOCAL_SIZE=local_size,
            MPI_LOCALRANKID=local_rank, MPI_LOCALNRANKS=local_size,
            PALS_RANKID=rank, PALS_LOCAL_RANKID=local_rank, PALS_LOCAL_SIZE=local_size,
        ),
    }
    yield if_inherited("PMIX_NAMESPACE", PMIX_RANK=rank)
    yield if_inherited(
        "SLURM_JOB_ID", "SLURM_STEP_ID",
        SLURM_PROCID=rank, SLURM_LOCALID=local_rank, SLURM_NTASKS_PER_NODE=local_size,
        SLURM_NTASKS=size, SLURM_NPROCS=size, SLURM_STEP_NUM_TASKS=size,
    )
    yield if_inherited(
        "MPIRUN_ID",
        PMI_ID=rank, MPIRUN_RANK=rank, MPIRUN_NPROCS=size,
        MV2_COMM_WORLD_RANK=rank, MV2_COMM_WORLD_SIZE=size,
        MV2_COMM_WORLD_LOCAL_RANK=local_rank, MV2_COMM_WORLD_LOCAL_SIZE=local_size,
    )
    yield if_inherited(
        "JSM_NAMESPACE_ID",
        JSM_NAMESPACE_RANK=rank, JSM_NAMESPACE_SIZE=size,
        JSM_NAMESPACE_LOCAL_RANK=local_rank, JSM_NAMESPACE_LOCAL_SIZE=local_size,
    )
    yield if_inherited(
        "FLUX_JOB_ID", FLUX_TASK_RANK=rank, FLUX_JOB_SIZE=size, FLUX_TASK_LOCAL_ID=local_rank
    )
    yield if_inherited(LSF_PM_TASKID=rank + 1)
    yield if_inherited(ALPS_APP_PE=rank)
    yield if_inherited(_CONDOR_PROCNO=rank, _CONDOR_NPROCS=size)
    # Other programs use these names too, and mean something else.
    if "TORCHELASTIC_RUN_ID" in inherited:
        yield if_inherited(
            "TORCHELASTIC_ERROR_FILE",
            RANK=rank, WORLD_SIZE=size, LOCAL_RANK=local_rank, LOCAL_WORLD_SIZE=local_size,
        )


@functools.cache
def _thread_variables() -> dict[str, list[str]]:
    """Each variable, with those that it would override. The job runner uses the same table."""
    with open(os.path.join(os.path.dirname(__file__), "thread_variables.json"), "rb") as file:
        return dict(json.load(file))


def _thread_groups(processors: int, inherited: Mapping[str, str]) -> Iterator[_Values]:
    def is_chosen(name: str) -> bool:
        """PBS and HTCondor set some by themselves, to the processors of the whole job."""
        value = inherited.get(name)
        if value is None:
            return False
        is_of_pbs = "PBS_JOBID" in inherited and name == _OPENMP and value == inherited.get("NCPUS")
        is_of_condor = "_CONDOR_SLOT" in inherited and value == inherited.get("CUBACORES")
        return not ((is_of_pbs or is_of_condor) and value.isdecimal() and int(value) > processors)

    for name, others in _thread_variables().items():
        if not any(map(is_chosen, (name, *others))):
            limit = _NUMEXPR_THREADS_MAX if name == "NUMEXPR_NUM_THREADS" else processors
            yield {name: str(min(processors, limit))}
