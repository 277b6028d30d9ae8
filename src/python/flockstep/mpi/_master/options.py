"""The command line."""
from __future__ import annotations

import re
from collections.abc import Iterable, Sequence
from dataclasses import dataclass, field

from ..._constants import MASTERS_MAX, OUTAGE_TIMEOUT_SECONDS_MAX
from ..._durations import seconds_in
from ..._flockstep_error import FlockstepError
from .._shell import shell_lines

_USAGE = """\
usage: python -m flockstep.mpi [OPTION ...] PROGRAM [ARG ...]
       python -m flockstep.mpi [OPTION ...] -m MODULE [ARG ...]
       python -m flockstep.mpi [OPTION ...] -c CODE [ARG ...]
       eval "$(python -m flockstep.mpi --env [--check])"

Runs an mpi4py program without MPI. Under srun or mpirun, each task is a master.
PROGRAM is a Python file, or any command that ends up running Python.

  -n RANKS             total number of ranks (default: one per master)
  --masters M          number of masters, if they are started by hand or by separate batch jobs
  --dir DIR            directory that all masters share; required with --masters
                       (default under srun or mpirun: ./flockstep-mpi-ID)
  --join-timeout TIME  how long a master waits for the others, as in 10m (default: 60s)
  --outage-timeout TIME
                       how long to wait for a silent host or file server (default: 30m)
  --member-ttl TIME    if below 30s, give up on a silent host after this time instead
  --check              fail on mistakes that may hang or corrupt data under a real MPI
  --env                print shell commands that set up mpiexec, mpirun and mpi4py
"""

_RANKS_MAX = 1_000_000

_COUNTS = {"-n": "ranks", "-np": "ranks", "--masters": "masters"}
_TEXTS = {
    "--dir": "directory",
    "--join-timeout": "join_timeout",
    "--member-ttl": "member_ttl",
    "--outage-timeout": "outage_timeout",
}
# The agent's messages mention these options, which a master takes only from the environment.
_VARIABLES = {
    "--lock": "FLOCKSTEP_LOCK",
    "--cluster-timeout": "FLOCKSTEP_CLUSTER_TIMEOUT",
    "--cluster-key": "FLOCKSTEP_CLUSTER_KEY",
}


@dataclass
class Options:
    # The program and its arguments.
    words: list[str]
    ranks: int | None = None
    masters: int | None = None
    directory: str | None = None
    join_timeout: str | None = None
    member_ttl: str | None = None
    outage_timeout: str | None = None
    checks: bool = False
    # The rest is only for `mpiexec`.
    is_mpiexec: bool = False
    # The parts between colons. Each has its own words, ranks, exports and working directory.
    programs: list[Options] = field(default_factory=list)
    exports: dict[str, str] = field(default_factory=dict)
    working_directory: str | None = None
    ranks_per_host: int | None = None
    binds_several_cores: bool = False
    # The slots in a list of hosts that names only this one.
    local_slots: int | None = None
    # In a step of Slurm: `Blocks.ends`, and the variables of the job that srun has not seen.
    block_ends: Sequence[int] = ()
    withheld: dict[str, str] = field(default_factory=dict)

    @property
    def timeouts(self) -> dict[str, str | None]:
        """The options that decide how long an outage may last, as keywords of `Master`."""
        return {"member_ttl": self.member_ttl, "outage_timeout": self.outage_timeout}


def usage_error(text: str) -> FlockstepError:
    return FlockstepError("E_USAGE", text)


def suggestion_for(flag: str, known: Iterable[str]) -> str:
    """It is empty if no option is similar."""
    # Only an error needs this module.
    import difflib

    if flag in _VARIABLES:
        return f"set {_VARIABLES[flag]} instead"
    if joined := re.fullmatch(r"(-np?)(\d+)", flag):
        return f"did you mean {joined[1]} {joined[2]}?"
    by_name = {each.lstrip("-"): each for each in known}
    similar = difflib.get_close_matches(flag.lstrip("-"), list(by_name), 1, 0.8)
    return f"did you mean {by_name[similar[0]]}?" if similar else ""


def in_own_terms(message: str) -> str:
    """Replaces the agent's options in a message, except within a command in backquotes."""
    def replace(found: re.Match[str]) -> str:
        flag, value = found.groups()
        if flag in _VARIABLES:
            return _VARIABLES[flag] + (f"={value}" if value else "")
        return found[0].replace("--size", "--masters") if flag == "--size" else found[0]

    return re.sub(r"`[^`]*`|(--[a-z-]+)(?: (names|fcntl|flock|\d+))?", replace, message)


def count_of(flag: str, value: str) -> int:
    most = MASTERS_MAX if flag == "--masters" else _RANKS_MAX
    found = re.fullmatch("0*([1-9][0-9]{0,8})", value)
    if found is None or int(found[1]) > most:
        raise usage_error(f"{flag} needs an integer from 1 to {most}, not {value[:40]!r}")
    return int(found[1])


def _check_outage_timeout(value: str | None) -> None:
    """A single master starts no agent that would check the value."""
    if value is not None and not 1 <= (seconds_in(value) or 0) <= OUTAGE_TIMEOUT_SECONDS_MAX:
        raise usage_error(f"--outage-timeout needs a time from 1s to 7d, not {value[:40]!r}")


def parse(arguments: Sequence[str]) -> Options | str:
    """A text is the whole answer. The options end at the program."""
    words = list(arguments)
    options = Options(words)
    while words and words[0].startswith("-") and words[0] not in ("-m", "-c"):
        flag, equals, value = words.pop(0).partition("=")
        if flag == "--":
            break
        if flag in ("-h", "--help"):
            return _USAGE
        if flag == "--env":
            if not set(arguments) <= {"--env", "--check"}:
                example = 'eval "$(python -m flockstep.mpi --env)"'
                raise usage_error(f"--env takes no other argument except --check; run: {example}")
            return shell_lines(checks="--check" in arguments)
        if flag == "--check":
            if equals:
                raise usage_error("--check takes no value")
            options.checks = True
            continue
        if flag not in _COUNTS and flag not in _TEXTS:
            hint = suggestion_for(flag, (*_COUNTS, *_TEXTS, "--check", "--env")) or (
                "see --help (options for Python itself go before -m flockstep.mpi)"
            )
            raise usage_error(f"unknown option {flag}; {hint}")
        if not equals and words:
            value = words.pop(0)
        if not value:
            raise usage_error(f"{flag} needs a value")
        if flag in _TEXTS:
            setattr(options, _TEXTS[flag], value)
        else:
            setattr(options, _COUNTS[flag], count_of(flag, value))
    _check_outage_timeout(options.outage_timeout)
    return options
