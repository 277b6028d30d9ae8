"""Hands the calls of executors to worker ranks, and runs them there."""
from __future__ import annotations

import collections
import os
import runpy
import sys
import threading
import traceback
import types
from collections.abc import Callable
from concurrent.futures import BrokenExecutor, Future
from typing import Any, NamedTuple

from .communicators import Comm
from .pickling import dumped, loaded
from .status import Status

# The name under which a worker imports the program, so that its guarded part does not run.
WORKER_MAIN = "__worker__"


class Call(NamedTuple):
    future: Future[Any]
    # The pickles of the executor's options, and of the function with its arguments.
    setup: tuple[int, bytes]
    task: bytes


class _RemoteTraceback(Exception):
    """The cause of an exception that a worker has raised."""


class Pool:
    """The side of the rank that submits. Without other ranks, a thread of it is the worker."""

    def __init__(self, comm: Comm) -> None:
        self._comm = comm
        self._idle = collections.deque(rank for rank in range(comm.size) if rank != comm.rank)
        self.size = len(self._idle) or 1
        self._changed = threading.Condition()
        self._queued: collections.deque[Call] = collections.deque()
        self._running: dict[int, Call] = {}
        # The executors that each worker has been set up for.
        self._prepared: set[tuple[int, int]] = set()
        self._is_closed = False
        # It is held until the callbacks of a future have returned.
        self.settling = threading.RLock()
        target = self._collect if comm.size > 1 else self._work_alone
        self._thread = threading.Thread(target=target, daemon=True)
        self._thread.start()

    def submit(self, call: Call) -> None:
        with self._changed:
            self._queued.append(call)
            self._dispatch()
            self._changed.notify_all()

    def close(self) -> None:
        """Waits for all calls, and ends the workers."""
        with self._changed:
            self._is_closed = True
            self._changed.notify_all()
        self._thread.join()
        for rank in self._idle:
            self._comm.send(None, rank)

    def _dispatch(self) -> None:
        while self._queued and self._idle:
            call = self._queued.popleft()
            if call.future.set_running_or_notify_cancel():
                rank = self._idle.popleft()
                self._running[rank] = call
                number, options = call.setup
                is_prepared = (rank, number) in self._prepared
                self._prepared.add((rank, number))
                self._comm.send((number, None if is_prepared else options, call.task), rank)

    def _collect(self) -> None:
        status = Status()
        while True:
            with self._changed:
                self._changed.wait_for(lambda: self._running or self._is_closed)
                if not self._running:
                    return
            answer = self._comm.recv(status=status)
            with self._changed:
                call = self._running.pop(status.source)
                self._idle.append(status.source)
                self._dispatch()
            with self.settling:
                _settle(call.future, answer)

    def _work_alone(self) -> None:
        worker = Worker()
        while True:
            with self._changed:
                self._changed.wait_for(lambda: self._queued or self._is_closed)
                if not self._queued:
                    return
                call = self._queued.popleft()
            if call.future.set_running_or_notify_cancel():
                answer = worker.answer(*call.setup, call.task)
                with self.settling:
                    _settle(call.future, answer)


def _settle(future: Future[Any], answer: tuple[bytes, str | None]) -> None:
    data, remote_traceback = answer
    try:
        value = loaded(data)
    except Exception as error:
        return future.set_exception(error)
    if remote_traceback is None:
        return future.set_result(value)
    value.__cause__ = _RemoteTraceback(f"\n{remote_traceback}")
    future.set_exception(value)


class Worker:
    def __init__(self, import_main: Callable[[], None] | None = None) -> None:
        self._import_main = import_main
        # For each executor, whether its setup has succeeded.
        self._is_prepared: dict[int, bool] = {}

    def serve(self, comm: Comm, root: int) -> None:
        while (request := comm.recv(source=root)) is not None:
            comm.send(self.answer(*request), root)

    def answer(self, number: int, options: bytes | None, task: bytes) -> tuple[bytes, str | None]:
        """The pickled result, or the pickled exception with its traceback."""
        try:
            if number not in self._is_prepared:
                self._prepare(number, loaded(options))
            if not self._is_prepared[number]:
                raise BrokenExecutor("the initializer of this worker has failed")
            function, arguments, named = loaded(task)
            return dumped(function(*arguments, **named)), None
        except BaseException as error:
            text = traceback.format_exc()
            try:
                return dumped(error), text
            except Exception as unpicklable:
                return dumped(unpicklable), text

    def _prepare(self, number: int, options: dict[str, Any]) -> None:
        self._is_prepared[number] = False
        try:
            sys.path += [path for path in options["path"] if path not in sys.path]
            os.environ.update(options["env"])
            if options["wdir"] is not None:
                os.chdir(options["wdir"])
            if options["main"] and self._import_main is not None:
                import_main, self._import_main = self._import_main, None
                import_main()
            # These may name classes and functions of the program.
            variables, initializer, arguments, named = loaded(options["rest"])
            vars(sys.modules["__main__"]).update(variables)
            if initializer is not None:
                initializer(*arguments, **named)
        except Exception as error:
            raise BrokenExecutor("the initializer of this worker has failed") from error
        self._is_prepared[number] = True


def import_as_worker(flag: str, name: str) -> None:
    """Runs a program's definitions, and makes them those of `__main__`."""
    module = types.ModuleType(WORKER_MAIN)
    sys.modules["__main__"] = sys.modules[WORKER_MAIN] = module
    if flag == "-m":
        _, spec, code = vars(runpy)["_get_module_details"](name)
        vars(module).update(__file__=spec.origin, __package__=spec.parent)
    elif flag == "-c":
        return
    else:
        module.__file__ = path = os.path.abspath(name)
        with open(path, "rb") as file:
            code = compile(file.read(), path, "exec", dont_inherit=True)
    exec(code, vars(module))
