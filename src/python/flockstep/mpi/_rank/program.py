"""Runs the user's program as `python` would."""
from __future__ import annotations

import builtins
import importlib.machinery
import os
import runpy
import sys
import types
from collections.abc import Sequence
from typing import NamedTuple

from ..._flockstep_error import FlockstepError
from ..._outages import status_if_present


class Program(NamedTuple):
    # "-m", "-c", or "" for a file.
    flag: str
    name: str
    arguments: list[str]


class Launch(NamedTuple):
    """How each rank starts."""

    # What a fork of the master runs. Without it, the rank executes the command.
    program: Program | None
    words: list[str]
    # The file of the command. None if the user has given a Python program without an interpreter.
    executable: str | None


def program_of(words: Sequence[str]) -> Program:
    flag = words[0] if words and words[0] in ("-m", "-c") else ""
    rest = list(words[1:] if flag else words)
    if not rest:
        raise FlockstepError("E_USAGE", "no program to run; specify a file, -m MODULE or -c CODE")
    name = rest[0]
    if not flag and not program_exists(name):
        raise FlockstepError("E_USAGE", f"the program {name} does not exist")
    return Program(flag, name, rest[1:])


def program_exists(name: str) -> bool:
    try:
        return status_if_present(name) is not None
    except OSError as error:
        text = f"cannot access the program {name}: {error.strerror}"
        raise FlockstepError("E_USAGE", text) from error


def prepare(program: Program) -> None:
    """Sets `sys.argv` and the beginning of `sys.path`, where `python -m` has put a directory."""
    flag, name, arguments = program
    sys.argv[:] = [flag or name, *arguments]
    is_safe = sys.flags.isolated or getattr(sys.flags, "safe_path", False)
    if not flag and os.path.isdir(name):
        sys.path[:0 if is_safe else 1] = [name]
    elif not is_safe and flag == "-m":
        sys.path[0] = os.getcwd()
    elif not is_safe:
        sys.path[0] = "" if flag else os.path.dirname(os.path.realpath(name))


def run(program: Program) -> None:
    """The module stays `__main__` after its end, because exit handlers may pickle its classes."""
    flag, name, _ = program
    main = sys.modules["__main__"] = types.ModuleType("__main__")
    vars(main)["__builtins__"] = builtins
    if flag == "-c":
        exec(compile(name, "<string>", "exec", dont_inherit=True), vars(main))
    elif flag == "-m" or os.path.isdir(name):
        # The interpreter calls this for `-m`. The public function restores the former module.
        run_as_main = vars(runpy)["_run_module_as_main"]
        run_as_main(name if flag else "__main__", alter_argv=bool(flag))
    else:
        main.__file__ = path = os.path.abspath(name)
        main.__loader__ = loader = importlib.machinery.SourceFileLoader("__main__", path)
        exec(compile(loader.get_data(path), path, "exec", dont_inherit=True), vars(main))
