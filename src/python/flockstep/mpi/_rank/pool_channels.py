"""How a pool reaches its workers. Requests and answers are pickles."""
from __future__ import annotations

import abc
import queue
from collections.abc import Sequence

from .communicators import Comm
from .pool_worker import Main, Worker
from .status import Status


class Channel(abc.ABC):
    workers: Sequence[int]

    @abc.abstractmethod
    def send(self, worker: int, request: bytes) -> None:
        """Sends a request to an idle worker."""

    @abc.abstractmethod
    def receive(self) -> tuple[int, bytes]:
        """Waits for the next answer of any worker."""

    def dismiss(self) -> None:
        """An empty request tells a worker that no other will follow."""
        for worker in self.workers:
            self.send(worker, b"")

    def abort(self) -> None:
        """Kills the processes that the channel has started, if any."""

    def close(self) -> None:
        """Waits for the processes that the channel has started, if any."""


class _RankChannel(Channel):
    def __init__(self, comm: Comm) -> None:
        self._comm = comm
        self.workers = [rank for rank in range(comm.size) if rank != comm.rank]

    def send(self, worker: int, request: bytes) -> None:
        self._comm.send(request, worker)

    def receive(self) -> tuple[int, bytes]:
        status = Status()
        answer = self._comm.recv(status=status)
        return status.source, answer


class _ThreadChannel(Channel):
    """The thread that waits for an answer computes it."""

    workers = (0,)

    def __init__(self, comm: Comm) -> None:
        self._worker = Worker(comm)
        self._requests: queue.Queue[bytes] = queue.Queue()

    def send(self, worker: int, request: bytes) -> None:
        self._requests.put(request)

    def receive(self) -> tuple[int, bytes]:
        return 0, self._worker.answer(self._requests.get())


def channel_to(comm: Comm) -> Channel:
    """The other ranks of `comm` must call `serve`. If there are none, a thread is the worker."""
    return _RankChannel(comm) if comm.size > 1 else _ThreadChannel(comm)


def serve(comm: Comm, root: int, main: Main | None = None) -> None:
    worker = Worker(comm.Create_group(comm.group.Excl([root])), main)
    while request := comm.recv(source=root):
        comm.send(worker.answer(request), root)
