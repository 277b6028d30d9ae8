"""Divides the processors of a host among its ranks.

It follows jobs/site/cpus.ts, because a single master starts without the runtime.
"""
from __future__ import annotations

import collections
import math
import os
from collections.abc import Iterator, Sequence
from typing import NamedTuple

from ..._member.task_limits import control_groups, text_or_empty
from .._blocks import Blocks
from .._rank.variables import PROCESSORS_VARIABLE, Assignment
from .allocation import count_in, short_name, slots_by_host


class Site(NamedTuple):
    """Where a master runs."""

    host: str
    affinity: list[int]
    batch_job: str | None
    # How many ranks it has room for.
    slots: int


def own_site(slots: int | None = None) -> Site:
    jobs = map(os.environ.get, ("SLURM_JOB_ID", "PBS_JOBID", "LSB_JOBID", "JOB_ID"))
    job = next(filter(None, jobs), None)
    affinity = sorted(os.sched_getaffinity(0))
    return Site(os.uname().nodename, affinity, job, slots or processors_here())


def processors_here() -> int:
    """What this process may use. In a rank, that is the rank's share."""
    return min([len(os.sched_getaffinity(0)), *_limits_of_job(), *_limits_of_process()])


def assignments_of(master: int, blocks: Blocks, sites: Sequence[Site]) -> list[Assignment]:
    """The assignments of the ranks of this master. `sites` has those of all masters."""
    own, ranks = sites[master], blocks.ranks_of(master)
    before = on_host = on_processors = in_job = 0
    for other, site in enumerate(sites):
        if site.host == own.host:
            count = len(blocks.ranks_of(other))
            on_host += count
            before += count if other < master else 0
            on_processors += 0 if set(site.affinity).isdisjoint(own.affinity) else count
            in_job += count if site.batch_job == own.batch_job else 0
    share = min([
        len(own.affinity) // on_processors,
        *(limit // in_job for limit in _limits_of_job()),
        *(limit // len(ranks) for limit in _limits_of_process()),
    ])
    universe = blocks.ranks + _spare_slots(blocks, sites)
    return [
        Assignment(rank, blocks.ranks, local_rank, on_host, max(1, share), universe)
        for local_rank, rank in enumerate(ranks, before)
    ]


def _spare_slots(blocks: Blocks, sites: Sequence[Site]) -> int:
    """Returns how many ranks fit on the fullest host, because Spawn uses only the root's host."""
    used: collections.Counter[str] = collections.Counter()
    for master, site in enumerate(sites):
        used[site.host] += len(blocks.ranks_of(master))
    return max(0, min(site.slots - used[site.host] for site in sites))


def _limits_of_process() -> Iterator[int]:
    of_task = count_in("SLURM_CPUS_PER_TASK") if "SLURM_STEP_ID" in os.environ else None
    of_slot = count_in("CUBACORES") if "_CONDOR_SLOT" in os.environ else None
    return filter(None, (of_task, of_slot, count_in(PROCESSORS_VARIABLE)))


def _limits_of_job() -> Iterator[int]:
    return filter(None, (_allocated_here(), *_quotas()))


def _allocated_here() -> int | None:
    if "SLURM_JOB_ID" in os.environ:
        return count_in("SLURM_CPUS_ON_NODE")
    slots = slots_by_host().get(short_name(os.uname().nodename))
    if "PBS_JOBID" in os.environ:
        threads = count_in("NCPUS")
        return threads * (slots or 1) if threads else slots or count_in("PBS_NUM_PPN")
    return slots or (count_in("NSLOTS") if "SGE_TASK_ID" in os.environ else None)


def _quotas() -> Iterator[int]:
    for version, group in control_groups("cpu"):
        files = ("cpu.cfs_quota_us", "cpu.cfs_period_us") if version == 1 else ("cpu.max",)
        numbers = " ".join(text_or_empty(f"{group}/{name}") for name in files).split()
        if len(numbers) == 2 and numbers[0].isdecimal():
            yield math.ceil(int(numbers[0]) / int(numbers[1]))
