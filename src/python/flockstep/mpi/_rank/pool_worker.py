"""What a worker of an executor does: it imports the program, and runs calls."""
from __future__ import annotations

import os
import pkgutil
import runpy
import sys
import threading
import traceback
import types
from collections.abc import Callable, Mapping, Sequence
from typing import Any, NamedTuple

from .communicators import Comm
from .pickling import dumped, loaded

# The name under which a worker imports the program, so that its guarded part does not run.
WORKER_MAIN = "__worker__"

Task = tuple[Callable[..., Any], Sequence[Any], Mapping[str, Any]]


class Main(NamedTuple):
    """Where the program's definitions are. Code from `-c` or a prompt has neither."""

    module: str | None = None
    path: str | None = None


class Setup(NamedTuple):
    """The options of an executor. Whatever may refer to the program is pickled separately."""

    path: list[str]
    env: dict[str, str]
    wdir: str | None
    imports_main: bool
    variables: dict[str, bytes]
    initializer: bytes


class _Current(threading.local):
    worker: Worker | None = None
    is_importing = False


_current = _Current()


class Worker:
    def __init__(self, comm: Comm, main: Main | None = None) -> None:
        """`comm` holds all workers. `main` is None if this process has the program already."""
        self.comm, self.main = comm, main

    def answer(self, request: bytes) -> bytes:
        """The pickle of the result with None, or of the exception with its traceback."""
        outer, _current.worker = _current.worker, self
        try:
            function, arguments, named = loaded(request)
            return dumped((function(*arguments, **named), None))
        except BaseException as error:
            text = traceback.format_exc()
            try:
                return dumped((error, text))
            except Exception as unpicklable:
                return dumped((unpicklable, text))
        finally:
            _current.worker = outer


def get_comm_workers() -> Comm:
    if _current.worker is None:
        raise RuntimeError("get_comm_workers() works only in a task submitted to an executor")
    return _current.worker.comm


def refuse_during_import() -> None:
    """Otherwise each worker would start further workers without end."""
    if _current.is_importing:
        raise RuntimeError(
            "the main module uses an executor at import time, and each worker imports that module; "
            'put the code that uses the executor under `if __name__ == "__main__":`'
        )


def set_up(setup: Setup) -> None:
    """The first call of each executor on each worker."""
    worker = _current.worker
    assert worker is not None
    sys.path += [path for path in setup.path if path not in sys.path]
    os.environ.update(setup.env)
    if setup.wdir is not None:
        os.chdir(setup.wdir)
    variables = setup.variables
    if setup.imports_main and worker.main is not None:
        variables = _import_main(worker.main, variables)
        worker.main = None
    vars(sys.modules["__main__"]).update({name: loaded(data) for name, data in variables.items()})
    initializer, arguments, named = loaded(setup.initializer)
    if initializer is not None:
        initializer(*arguments, **named)


def _import_main(main: Main, variables: dict[str, bytes]) -> dict[str, bytes]:
    """Sets the variables first. Returns those that cannot be unpickled without the program."""
    module = sys.modules["__main__"] = sys.modules[WORKER_MAIN] = types.ModuleType(WORKER_MAIN)
    postponed = {}
    for name, data in variables.items():
        try:
            setattr(module, name, loaded(data))
        except (AttributeError, ImportError):
            postponed[name] = data
    module.__name__ = WORKER_MAIN
    _current.is_importing = True
    try:
        _execute(main, module)
    finally:
        _current.is_importing = False
    return postponed


def _execute(main: Main, module: types.ModuleType) -> None:
    """The public functions of `runpy` would run the code in a temporary module."""
    if main.module is not None:
        _, spec, code = vars(runpy)["_get_module_details"](main.module)
    elif main.path is None:
        return
    elif pkgutil.get_importer(main.path) is not None:
        # The program is a directory or a zip file, at the beginning of `sys.path`.
        _, spec, code = vars(runpy)["_get_main_module_details"]()
    else:
        spec, module.__file__ = None, main.path
        with open(main.path, "rb") as file:
            code = compile(file.read(), main.path, "exec", dont_inherit=True)
    if spec is not None:
        vars(module).update(__file__=spec.origin, __package__=spec.parent, __spec__=spec)
    exec(code, vars(module))
