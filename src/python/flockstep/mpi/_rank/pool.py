"""Queues the calls of executors, hands them to idle workers, and completes their futures."""
from __future__ import annotations

import atexit
import collections
import itertools
import os
import threading
from concurrent.futures import BrokenExecutor, Future
from dataclasses import dataclass, field
from typing import Any

from ..._errors import RemoteTraceback
from .pickling import dumped, loaded
from .pool_channels import Channel
from .pool_worker import Task

# A call is pickled when it is submitted, so that the program may go on to change its arguments.
# Once this much waits, a call is pickled only when a worker takes it, as in mpi4py.
_PICKLED_BYTES_MAX = 16 * 1024 * 1024

_open_pools: set[Pool] = set()


@dataclass(eq=False)
class Client:
    """The state of one executor. Several executors may share a pool."""

    unfinished_calls: int = 0
    unprepared_workers: int = 0
    failure: BaseException | None = None


@dataclass
class _Call:
    client: Client
    task: Task | bytes
    # None for the call that prepares a worker for the client.
    future: Future[Any] | None
    order: int = field(default_factory=itertools.count().__next__)

    @property
    def pickled_bytes(self) -> int:
        return len(self.task) if isinstance(self.task, bytes) else 0


class Pool:
    """One thread sends calls and one receives answers. Neither runs user code under the lock."""

    def __init__(self, channel: Channel) -> None:
        self._channel = channel
        self.size = len(channel.workers)
        self._changed = threading.Condition()
        self._idle = list(channel.workers)
        self._queued: collections.deque[_Call] = collections.deque()
        self._setups: dict[int, list[_Call]] = {worker: [] for worker in channel.workers}
        self._running: dict[int, _Call] = {}
        self._pickled_bytes = 0
        # A call counts until the callbacks of its future have returned.
        self._unfinished = 0
        self._is_closed = False
        self._failure: BaseException | None = None
        self._sender = threading.Thread(target=self._send_calls, daemon=True)
        self._receiver = threading.Thread(target=self._receive_answers, daemon=True)
        self._sender.start()
        self._receiver.start()
        _open_pools.add(self)

    def prepare(self, client: Client, setup: bytes) -> None:
        """Every worker runs the setup, because an initializer may call a collective."""
        with self._changed:
            self._require_usable(client)
            for setups in self._setups.values():
                setups.append(_Call(client, setup, None))
            client.unprepared_workers = self.size
            self._unfinished += self.size
            self._changed.notify_all()

    def submit(self, client: Client, task: Task) -> Future[Any]:
        future: Future[Any] = Future()
        has_room = self._pickled_bytes < _PICKLED_BYTES_MAX
        try:
            call = _Call(client, dumped(task) if has_room else task, future)
        except Exception as error:
            future.set_exception(error)
            return future
        with self._changed:
            self._require_usable(client)
            self._queued.append(call)
            self._pickled_bytes += call.pickled_bytes
            self._unfinished += 1
            client.unfinished_calls += 1
            if self._idle:
                self._changed.notify_all()
        return future

    def failure_of(self, client: Client) -> BaseException | None:
        return client.failure or self._failure

    def cancel(self, client: Client) -> None:
        for call in self._remove_queued(client):
            assert call.future is not None
            call.future.cancel()
            self._begin(call)

    def wait_for_setup(self, client: Client) -> None:
        if not self._is_in_callback():
            with self._changed:
                while client.unprepared_workers and not self.failure_of(client):
                    self._changed.wait()

    def wait_for_calls(self, client: Client) -> None:
        if not self._is_in_callback():
            with self._changed:
                self._changed.wait_for(lambda: not client.unfinished_calls)

    def close(self, wait: bool = True) -> None:
        """The workers end once all calls have finished."""
        with self._changed:
            self._is_closed = True
            self._changed.notify_all()
        if wait and not self._is_in_callback():
            self._receiver.join()

    def _is_in_callback(self) -> bool:
        return threading.current_thread() in (self._sender, self._receiver)

    def _is_over(self) -> bool:
        return self._failure is not None or (self._is_closed and not self._unfinished)

    def _require_usable(self, client: Client) -> None:
        if failure := self.failure_of(client):
            raise _broken_by(failure)
        if self._is_over():
            raise RuntimeError("cannot submit after shutdown")

    # --- The sending thread ---

    def _send_calls(self) -> None:
        try:
            while assignment := self._next_assignment():
                self._send(*assignment)
                del assignment
        except BaseException as error:
            self._fail(error)
        finally:
            self._channel.dismiss()

    def _next_assignment(self) -> tuple[int, _Call] | None:
        """A setup does not overtake earlier calls, whose globals or directory it may change."""
        with self._changed:
            while not self._is_over():
                for worker in self._idle:
                    setups = self._setups[worker]
                    if setups and (not self._queued or setups[0].order < self._queued[0].order):
                        return worker, setups.pop(0)
                    if self._queued:
                        self._pickled_bytes -= self._queued[0].pickled_bytes
                        return worker, self._queued.popleft()
                self._changed.wait()
        return None

    def _send(self, worker: int, call: _Call) -> None:
        if not self._begin(call):
            return
        task, call.task = call.task, b""
        try:
            request = task if isinstance(task, bytes) else dumped(task)
            with self._changed:
                # The other workers may wait for this one within a setup.
                if call.future is not None:
                    self._require_usable(call.client)
                self._idle.remove(worker)
                self._running[worker] = call
                self._changed.notify_all()
        except BaseException as error:
            self._finish(call, error=error)
        else:
            self._channel.send(worker, request)

    # --- The receiving thread ---

    def _receive_answers(self) -> None:
        try:
            while self._expects_answer():
                self._take_answer(*self._channel.receive())
        except BaseException as error:
            self._fail(error)
        self._sender.join()
        self._channel.close()
        _open_pools.discard(self)

    def _expects_answer(self) -> bool:
        with self._changed:
            self._changed.wait_for(lambda: self._running or self._is_over())
            return not self._is_over()

    def _take_answer(self, worker: int, answer: bytes) -> None:
        result, error = _outcome_of(answer)
        with self._changed:
            call = self._running.pop(worker)
            if call.future is None and error is not None:
                call.client.failure = BrokenExecutor(f"a worker failed to start: {error!r}")
                call.client.failure.__cause__ = error
            self._idle.append(worker)
            self._changed.notify_all()
        self._finish(call, result, error)
        if call.client.failure is not None:
            self._fail_queued(call.client, call.client.failure)
            self._channel.abort()

    # --- Futures ---

    def _begin(self, call: _Call) -> bool:
        """False if the call was cancelled."""
        if call.future is None or call.future.set_running_or_notify_cancel():
            return True
        self._finish(call)
        return False

    def _finish(self, call: _Call, result: Any = None, error: BaseException | None = None) -> None:
        try:
            if call.future is None or call.future.cancelled():
                return
            if error is None:
                call.future.set_result(result)
            else:
                call.future.set_exception(error)
        finally:
            with self._changed:
                self._unfinished -= 1
                if call.future is None:
                    call.client.unprepared_workers -= 1
                else:
                    call.client.unfinished_calls -= 1
                if call.future is None or not call.client.unfinished_calls:
                    self._changed.notify_all()

    def _fail(self, failure: BaseException) -> None:
        with self._changed:
            self._failure = self._failure or failure
            running, self._running = self._running, {}
            clients = {call.client for call in self._queued}
            self._changed.notify_all()
        self._channel.abort()
        for call in running.values():
            self._finish(call, error=_broken_by(call.client.failure or failure))
        for client in clients:
            self._fail_queued(client, failure)

    def _fail_queued(self, client: Client, failure: BaseException) -> None:
        for call in self._remove_queued(client):
            if self._begin(call):
                self._finish(call, error=_broken_by(failure))

    def _remove_queued(self, client: Client) -> list[_Call]:
        with self._changed:
            removed = [call for call in self._queued if call.client is client]
            self._queued = collections.deque(
                call for call in self._queued if call.client is not client
            )
            self._pickled_bytes -= sum(call.pickled_bytes for call in removed)
        return removed


def _outcome_of(answer: bytes) -> tuple[Any, BaseException | None]:
    try:
        value, remote_traceback = loaded(answer)
        if remote_traceback is None:
            return value, None
        value.__cause__ = RemoteTraceback(f"\n{remote_traceback}")
        return None, value
    except Exception as error:
        return None, error


def _broken_by(failure: BaseException) -> BrokenExecutor:
    """Each future gets an exception of its own, because raising one extends its traceback."""
    broken = BrokenExecutor(str(failure))
    broken.__cause__ = failure.__cause__ if isinstance(failure, BrokenExecutor) else failure
    return broken


def _close_all() -> None:
    for pool in list(_open_pools):
        pool.close()


# This runs after the exit handlers that the program registers later, which may still submit.
atexit.register(_close_all)
os.register_at_fork(after_in_child=_open_pools.clear)
