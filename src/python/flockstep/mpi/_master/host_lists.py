"""The slots in the host lists and host files of `mpiexec`, which may name only this host."""
from __future__ import annotations

import os
import re
from collections.abc import Iterable

from .allocation import short_name
from .options import count_of, usage_error
from .processors import processors_here


def slots_of_list(flag: str, hosts: str) -> int:
    return sum(count or 1 for count in _counts(flag, hosts.split(",")))


def slots_of_file(flag: str, path: str) -> int:
    try:
        with open(path, errors="replace") as file:
            counts = _counts(flag, [line.partition("#")[0] for line in file])
    except OSError as error:
        raise usage_error(f"cannot read the host file {path} ({flag}): {error.strerror}") from error
    # Open MPI gives all cores to a host that is listed once without a count. -f is MPICH's option.
    if counts == [None] and flag.lstrip("-") != "f":
        return processors_here()
    return sum(count or 1 for count in counts)


def _counts(flag: str, entries: Iterable[str]) -> list[int | None]:
    counts = [_count_in(flag, entry.strip()) for entry in entries if entry.strip()]
    if not counts:
        raise usage_error(f"{flag} lists no host")
    return counts


def _count_in(flag: str, entry: str) -> int | None:
    """An entry is "HOST", "HOST:2", or a host with settings such as "slots=2 max_slots=4"."""
    host, _, count = entry.split()[0].partition(":")
    own_names = ("localhost", short_name(os.uname().nodename))
    if host != "127.0.0.1" and short_name(host) not in own_names:
        hint = "start `python -m flockstep.mpi` on each host, or omit this option in a Slurm job"
        raise usage_error(
            f"{flag} lists the host {host}, but this mpiexec accepts only the local host; {hint}"
        )
    for name in ("slots|cpu|count", "max[-_]slots"):
        if found := re.search(rf"\s(?:{name})\s*=\s*(\S*)", entry):
            return count_of(flag, found[1])
    if count in ("*", "auto"):
        return processors_here()
    return count_of(flag, count.partition(":")[0]) if count else None
