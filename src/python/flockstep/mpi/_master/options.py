"""The command line."""
from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass

from ..._flockstep_error import FlockstepError
from .._rank.program import Program, program_of

USAGE = """\
usage: python -m flockstep.mpi [OPTION ...] PROGRAM [ARG ...]
       python -m flockstep.mpi [OPTION ...] -m MODULE [ARG ...]
       python -m flockstep.mpi [OPTION ...] -c CODE [ARG ...]

Runs an mpi4py program without MPI. Under srun or mpirun, each task is a master.

  -n RANKS             the ranks of all masters together (default: one for each master)
  --masters M          meet M masters that were started by hand or by separate batch jobs
  --dir DIR            where the masters meet (default under a launcher: a new directory here)
  --join-timeout TIME  how long a master waits for the others, as in 10m (default: 60s)
  --member-ttl TIME    after how much silence a host counts as lost (default: 30s)
"""

_COUNTS = {"-n": "ranks", "-np": "ranks", "--masters": "masters"}
_TEXTS = {"--dir": "directory", "--join-timeout": "join_timeout", "--member-ttl": "member_ttl"}


@dataclass
class Options:
    program: Program
    ranks: int | None = None
    masters: int | None = None
    directory: str | None = None
    join_timeout: str | None = None
    member_ttl: str | None = None


def usage_error(text: str) -> FlockstepError:
    return FlockstepError("E_USAGE", text)


def parse(arguments: Sequence[str]) -> Options | None:
    """None if the user asks for help. The options end at the program."""
    words = list(arguments)
    values: dict[str, int | str] = {}
    while words and words[0].startswith("-") and words[0] not in ("-m", "-c"):
        flag, equals, value = words.pop(0).partition("=")
        if flag == "--":
            break
        if flag in ("-h", "--help"):
            return None
        if flag not in _COUNTS and flag not in _TEXTS:
            hint = "give the options of Python before -m flockstep.mpi, and see --help for ours"
            raise usage_error(f"there is no option {flag}; {hint}")
        if not equals and words:
            value = words.pop(0)
        if not value:
            raise usage_error(f"{flag} needs a value")
        if flag in _TEXTS:
            values[_TEXTS[flag]] = value
        elif value.isascii() and value.isdigit() and int(value) > 0:
            values[_COUNTS[flag]] = int(value)
        else:
            raise usage_error(f"{flag} needs a whole number from 1, not {value!r}")
    options = Options(program_of(words))
    vars(options).update(values)
    return options
