"""The command line of `mpiexec` and `mpirun`, with the usual options of Open MPI and MPICH."""
from __future__ import annotations

import os
import re
from collections.abc import Sequence

from .allocation import short_name
from .options import Options, count_of, suggestion_for, usage_error

_USAGE = """\
usage: mpiexec [OPTION ...] COMMAND [ARG ...]

Runs an mpi4py program without MPI, on this host or on the nodes of a Slurm job.

  -n, -np RANKS        the number of ranks (default: one for each slot or processor)
  -N, -ppn RANKS       the ranks on each host
  -x NAME[=VALUE]      set a variable in the ranks; also -env and -genv NAME VALUE
  -wdir DIR            the working directory of the ranks
  -host, -hostfile     accepted if they name only this host
  --version            print what this command is

Options for binding, oversubscription and MCA parameters are accepted, and have no effect.
For several hosts without Slurm, see --masters in `python -m flockstep.mpi --help`.
"""
_VERSION = "mpiexec (flockstep.mpi), for mpi4py programs of MPI 3.1\n"

_RANKS = ("n", "np")
_RANKS_PER_HOST = ("N", "npernode", "ppn", "perhost")
_HOSTS = ("H", "host", "hosts")
_HOST_FILES = ("f", "hostfile", "machinefile")
_DIRECTORY = ("wd", "wdir")
_SETTINGS = ("env", "genv")
_VALUE_COUNTS = {
    **dict.fromkeys((*_RANKS, *_RANKS_PER_HOST, *_HOSTS, *_HOST_FILES, *_DIRECTORY), 1),
    **dict.fromkeys(("x", "map-by"), 1),
    **dict.fromkeys(_SETTINGS, 2),
    "pernode": 0,
    # The others mean nothing here.
    **dict.fromkeys(("allow-run-as-root", "oversubscribe", "use-hwthread-cpus"), 0),
    **dict.fromkeys(("bind-to-core", "bind-to-socket", "bind-to-none", "report-bindings"), 0),
    **dict.fromkeys(("envall", "genvall", "q", "quiet", "v", "verbose"), 0),
    **dict.fromkeys(("bind-to", "rank-by", "launcher", "bootstrap", "iface", "prefix"), 1),
    **dict.fromkeys(("mca", "gmca", "prtemca", "pmixmca"), 2),
}


def parse_mpiexec(arguments: Sequence[str]) -> Options | str:
    """A text is the whole answer. Each option may have one dash or two."""
    words = list(arguments)
    if ":" in words:
        raise usage_error('this mpiexec does not provide ":" for several programs in one run')
    options = Options(words, is_mpiexec=True)
    while words and words[0].startswith("-") and words[0] not in ("-m", "-c"):
        flag, equals, value = words.pop(0).partition("=")
        name = flag.lstrip("-")
        if flag == "--":
            break
        if name in ("h", "help"):
            return _USAGE
        if name in ("V", "version"):
            return _VERSION
        if name not in _VALUE_COUNTS:
            known = (f"--{each}" for each in _VALUE_COUNTS)
            hint = suggestion_for(flag, known) or "see mpiexec --help"
            raise usage_error(f"this mpiexec does not provide {flag}; {hint}")
        if equals:
            words.insert(0, value)
        if name in _SETTINGS and words and "=" in words[0]:
            name = "x"
        count = _VALUE_COUNTS[name]
        if len(words) < count:
            raise usage_error(f"{flag} needs a value")
        _apply(options, flag, name, "=".join(words[:count]))
        del words[:count]
    return options


def _apply(options: Options, flag: str, name: str, value: str) -> None:
    if name in _RANKS:
        options.ranks = count_of(flag, value)
    elif name in _RANKS_PER_HOST:
        options.ranks_per_host = count_of(flag, value)
    elif name == "pernode":
        options.ranks_per_host = 1
    elif name == "map-by" and value.startswith("ppr:"):
        found = re.match(r"ppr:(\w+):node\b", value)
        if found is None:
            raise usage_error(f"this mpiexec does not provide {flag} {value}; give ppr:RANKS:node")
        options.ranks_per_host = count_of(flag, found[1])
    elif name in _DIRECTORY:
        options.working_directory = value
    elif name == "x" or name in _SETTINGS:
        variable, equals, content = value.partition("=")
        if not variable:
            raise usage_error(f"{flag} needs the name of a variable")
        # The ranks inherit every variable, so a name alone needs nothing.
        if equals:
            options.exports[variable] = content
    elif name in _HOSTS:
        options.local_slots = _local_slots(flag, value.split(","))
    elif name in _HOST_FILES:
        try:
            with open(value, errors="replace") as file:
                options.local_slots = _local_slots(flag, [line.partition("#")[0] for line in file])
        except OSError as error:
            raise usage_error(f"{flag} {value} cannot be read: {error.strerror}") from error


def _local_slots(flag: str, entries: list[str]) -> int:
    """An entry is "HOST", "HOST:2" or "HOST slots=2"."""
    own_names = ("localhost", short_name(os.uname().nodename))
    slots = 0
    pattern = r"(?m)^\s*([^\s:]+)(?:(?::|\s+slots=)(\w+))?"
    for host, count in re.findall(pattern, "\n".join(entries)):
        if host != "127.0.0.1" and short_name(host) not in own_names:
            hint = "start `python -m flockstep.mpi` on each host, or omit it in a job of Slurm"
            raise usage_error(f"this mpiexec does not provide {flag} with the host {host}; {hint}")
        slots += count_of(flag, count or "1")
    if slots == 0:
        raise usage_error(f"{flag} names no host")
    return slots
