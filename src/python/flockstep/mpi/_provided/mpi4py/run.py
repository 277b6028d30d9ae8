"""`-m mpi4py.run PROGRAM`, with which an exception ends all ranks. Here it always does."""
from __future__ import annotations

import ast
import contextlib
import os
import signal
import sys
from collections.abc import Sequence
from typing import Any, NoReturn

from flockstep import FlockstepError
from flockstep.mpi._rank import environment, program
from flockstep.mpi._rank.errors import refuse_name
from flockstep.mpi._rank.world import world

from . import __version__, rc

_USAGE = """\
usage: python -m mpi4py [OPTION ...] (PROGRAM | -m MODULE | -c CODE | -) [ARG ...]

  -rc KEY=VALUE,...    set attributes of mpi4py.rc
  --version            print the mpi4py version that this package implements
  --prefix             print the directory of this mpi4py
  --mpi-library        print the directory of the MPI implementation
  --mpi-lib-version    print the name of the MPI implementation
  --mpi-std-version    print the version of the MPI standard"""

_ANSWERS = {
    "h": _USAGE,
    "help": _USAGE,
    "version": f"mpi4py {__version__}",
    "prefix": os.path.dirname(__file__),
    "mpi-library": os.path.dirname(os.path.dirname(program.__file__)),
    "mpi-lib-version": environment.Get_library_version(),
    "mpi-std-version": "MPI {}.{}".format(*environment.Get_version()),
}


def run_command_line(args: Sequence[str] | None = None) -> None:
    words = list(sys.argv[1:] if args is None else args)
    is_input = words[:1] == ["-"]
    try:
        given = program.program_of(["-c", sys.stdin.read(), *words[1:]] if is_input else words)
    except FlockstepError as error:
        _refuse(str(error))
    program.prepare(given)
    if is_input:
        sys.argv[0] = "-"
    program.run(given)


def set_abort_status(status: object) -> None:
    """With a status other than 0, this rank ends all ranks when it exits."""
    if isinstance(status, SystemExit):
        status = status.code
    elif isinstance(status, KeyboardInterrupt):
        status = 128 + signal.SIGINT
    world.abort_status = status if isinstance(status, int) else int(status is not None)


def main() -> None:
    words = sys.argv[1:]
    while words and words[0].startswith("-") and words[0] not in ("-m", "-c", "-"):
        flag, equals, value = words.pop(0).partition("=")
        name = flag.lstrip("-")
        if name in _ANSWERS:
            print(_ANSWERS[name])
            return
        if name != "rc":
            _refuse(f"unsupported option {flag}; see python -m mpi4py --help")
        for setting in (value if equals or not words else words.pop(0)).split(","):
            _set_rc(setting)
    run_command_line(words)


def _set_rc(setting: str) -> None:
    key, _, value = (part.strip() for part in setting.partition("="))
    if not value or not hasattr(rc, key):
        _refuse(
            f"invalid -rc setting {setting!r}; give both an attribute of mpi4py.rc and a value, "
            "as in threads=False"
        )
    with contextlib.suppress(ValueError, SyntaxError):
        value = ast.literal_eval(value)
    setattr(rc, key, value)


def _refuse(text: str) -> NoReturn:
    sys.exit(f"flockstep: {text}")


def __getattr__(name: str) -> Any:
    raise refuse_name(__name__, name)


if __name__ == "__main__":
    main()
