"""The command line of `mpiexec` and `mpirun`, with the usual options of Open MPI and MPICH."""
from __future__ import annotations

import itertools
import re
from collections.abc import Sequence

from .._rank.variables import CHECK_VARIABLE
from .host_lists import slots_of_file, slots_of_list
from .options import Options, count_of, suggestion_for, usage_error

_USAGE = """\
usage: mpiexec [OPTION ...] COMMAND [ARG ...] [: [OPTION ...] COMMAND [ARG ...]] ...

Runs an mpi4py program without MPI, on this host or on the nodes of a Slurm job.

  -n, -np, -c RANKS    number of ranks (default: one per slot or CPU)
  -N, -ppn RANKS       number of ranks per host
  -x NAME[=VALUE]      set a variable in the ranks; also -env and -genv NAME VALUE
  -wdir DIR            working directory of the ranks
  -usize RANKS         value of the attribute MPI.UNIVERSE_SIZE
  -host, -hostfile     accepted if they list only this host
  --version            print version information

Commands separated by ":" share COMM_WORLD. Each has its own -n, -x, -env and -wdir.
Options for binding, oversubscription and MCA parameters are accepted and ignored.
For several hosts without Slurm, see --masters in `python -m flockstep.mpi --help`.
"""
_VERSION = "mpiexec (flockstep.mpi), an implementation of MPI 3.1 for mpi4py programs\n"

# srun takes any argument ":" for its own separator, so it is given this word instead.
COLON_UNDER_SRUN = ":flockstep:"

_RANKS = ("n", "np", "c")
_RANKS_PER_HOST = ("N", "npernode", "ppn", "perhost")
_HOSTS = ("H", "host", "hosts")
_HOST_FILES = ("f", "hostfile", "machinefile")
_DIRECTORY = ("wd", "wdir")
_SETTINGS = ("env", "genv")
_PARAMETERS = ("mca", "gmca")
_VALUE_COUNTS = {
    **dict.fromkeys((*_RANKS, *_RANKS_PER_HOST, *_HOSTS, *_HOST_FILES, *_DIRECTORY), 1),
    **dict.fromkeys(("x", "map-by", "usize"), 1),
    **dict.fromkeys((*_SETTINGS, *_PARAMETERS), 2),
    "pernode": 0,
    # The others mean nothing here.
    **dict.fromkeys(("allow-run-as-root", "oversubscribe", "use-hwthread-cpus"), 0),
    **dict.fromkeys(("bind-to-core", "bind-to-socket", "bind-to-none", "report-bindings"), 0),
    **dict.fromkeys(("envall", "genvall", "q", "quiet", "v", "verbose"), 0),
    **dict.fromkeys(("bind-to", "rank-by", "launcher", "bootstrap", "iface", "prefix"), 1),
    **dict.fromkeys(("prtemca", "pmixmca"), 2),
}


def parse_mpiexec(arguments: Sequence[str]) -> Options | str:
    """A text is the whole answer."""
    groups = itertools.groupby(arguments, lambda word: word in (":", COLON_UNDER_SRUN))
    programs = [Options(list(words), is_mpiexec=True) for is_colon, words in groups if not is_colon]
    run = Options([], is_mpiexec=True, programs=programs)
    for program in programs:
        answer = _take_options(run, program)
        if answer is not None:
            return answer
    for program in programs:
        program.exports = {**run.exports, **program.exports}
        run.words += [":", *program.words] if run.words else program.words
    counts = [program.ranks or 0 for program in programs]
    if len(counts) > 1 and not all(counts):
        raise usage_error('each program separated by ":" needs its own -n')
    run.ranks = sum(counts) or None
    if run.binds_several_cores and not (run.ranks or run.ranks_per_host):
        raise usage_error(
            "this mpiexec does not derive the number of ranks from PE= in --map-by; pass -n"
        )
    return run


def _take_options(run: Options, program: Options) -> str | None:
    """Removes the options from the program's words. Each may have one dash or two."""
    words = program.words
    while words and words[0].startswith("-") and not _is_python_program(words):
        flag, equals, value = words.pop(0).partition("=")
        name = flag.lstrip("-")
        if flag == "--":
            break
        if name in ("h", "help"):
            return _USAGE
        if name in ("V", "version"):
            return _VERSION
        if name == "check":
            raise usage_error(f"this mpiexec does not support {flag}; set {CHECK_VARIABLE}=1")
        if name not in _VALUE_COUNTS:
            known = (f"--{each}" for each in _VALUE_COUNTS)
            hint = suggestion_for(flag, known) or "see mpiexec --help"
            raise usage_error(f"this mpiexec does not support {flag}; {hint}")
        if equals:
            words.insert(0, value)
        count = 1 if name in _SETTINGS and words and "=" in words[0] else _VALUE_COUNTS[name]
        if len(words) < count:
            raise usage_error(f"{flag} needs a value")
        _apply(run, program, flag, "=".join(words[:count]))
        del words[:count]
    return None


def _is_python_program(words: Sequence[str]) -> bool:
    """A single word after -c is Open MPI's number of ranks, because as code it would do nothing."""
    is_code = words[0] == "-c" and len(words) > 1 and re.search(r"[\s(]", words[1].strip())
    return words[0] == "-m" or bool(is_code)


def _apply(run: Options, program: Options, flag: str, value: str) -> None:
    name = flag.lstrip("-")
    if name in _RANKS:
        program.ranks = count_of(flag, value)
    elif name in _DIRECTORY:
        program.working_directory = value
    elif name in ("x", "env"):
        _export(program, flag, value)
    elif name == "genv":
        _export(run, flag, value)
    elif name in _PARAMETERS and value.startswith("mca_base_env_list="):
        for setting in filter(None, value.partition("=")[2].split(";")):
            _export(run, flag, setting)
    elif name in _RANKS_PER_HOST:
        run.ranks_per_host = count_of(flag, value)
    elif name == "usize":
        run.exports["MPIEXEC_UNIVERSE_SIZE"] = str(count_of(flag, value))
    elif name == "pernode":
        run.ranks_per_host = 1
    elif name == "map-by":
        _map_by(run, flag, value)
    elif name in _HOSTS:
        run.local_slots = (run.local_slots or 0) + slots_of_list(flag, value)
    elif name in _HOST_FILES:
        run.local_slots = slots_of_file(flag, value)


def _export(options: Options, flag: str, setting: str) -> None:
    variable, equals, content = setting.partition("=")
    if not variable:
        raise usage_error(f"{flag} needs a variable name")
    # The ranks inherit every variable, so a name alone needs nothing.
    if equals:
        options.exports[variable] = content


def _map_by(run: Options, flag: str, value: str) -> None:
    """Some policies decide how many ranks there are. The others only place them."""
    policy = value.lower()
    if found := re.match(r"ppr:(\w+):node\b", policy):
        run.ranks_per_host = count_of(flag, found[1])
    elif re.search(r"^(ppr|seq|rankfile)|\b(nolocal|pe-list)\b", policy):
        raise usage_error(f"this mpiexec does not support {flag} {value}; use ppr:RANKS:node")
    run.binds_several_cores = bool(re.search(r"\bpe=(?!1\b)", policy))
