"""The hosts that a batch system has given to this job."""
from __future__ import annotations

import collections
import os
import re

from ..._member.task_limits import text_or_empty


def count_in(variable: str) -> int | None:
    value = os.environ.get(variable, "")
    return int(value) if re.fullmatch("[1-9][0-9]{0,8}", value) else None


def short_name(host: str) -> str:
    return host.lower().partition(".")[0]


def slots_by_host() -> dict[str, int]:
    """For PBS, Grid Engine and LSF. The hosts have their short names."""
    host_file = os.environ.get("PBS_NODEFILE") or os.environ.get("PE_HOSTFILE") or ""
    rows = re.findall(r"(?m)^(\S+)[ \t]*(\d*)", text_or_empty(host_file))
    rows = rows or re.findall(r"(\S+)\s+(\d+)", os.environ.get("LSB_MCPU_HOSTS", ""))
    rows = rows or [(host, "") for host in os.environ.get("LSB_HOSTS", "").split()]
    slots: dict[str, int] = collections.Counter()
    for host, count in rows:
        slots[short_name(host)] += int(count or 1)
    return slots


def slurm_slots() -> list[int]:
    """The tasks of each node, from Slurm's "2(x3),1". It is empty outside a job of Slurm."""
    if "SLURM_JOB_ID" not in os.environ:
        return []
    groups = re.findall(r"([1-9]\d*)(?:\(x(\d+)\))?", os.environ.get("SLURM_TASKS_PER_NODE", ""))
    slots = [int(tasks) for tasks, nodes in groups for _ in range(int(nodes or 1))]
    nodes = count_in("SLURM_JOB_NUM_NODES") or count_in("SLURM_NNODES") or len(slots)
    return slots if len(slots) == nodes else [1] * nodes


def host_count() -> int:
    listed = len(slurm_slots()) or len(slots_by_host())
    return listed or count_in("NHOSTS") or count_in("FLUX_JOB_NNODES") or 1
