"""Moves frames and output between the pipes of this master's ranks, and to other masters."""
from __future__ import annotations

import functools
import json
import select
from collections.abc import Callable, Sequence
from typing import Protocol

from .._blocks import Blocks
from .._frames import MESSAGE, Frame, Json, head_of, notice_frame
from .endpoint import Endpoint, read_ready
from .output import Output

# A process that a rank has left behind may write for ever.
_LAST_READS_MAX = 32


class Listener(Protocol):
    def take_of_rank(self, endpoint: Endpoint, notice: Json) -> None: ...

    def forward(self, ranks_by_master: dict[int, list[int]], body: bytes) -> None: ...

    def lose_output(self, error: OSError) -> None: ...


class Router:
    def __init__(self, blocks: Blocks, endpoints: Sequence[Endpoint], listener: Listener) -> None:
        self.stdout, self.stderr = Output(1), Output(2)
        self._blocks, self._listener = blocks, listener
        self._endpoints = {endpoint.rank: endpoint for endpoint in endpoints}
        self._poll = select.epoll()
        self._readers: dict[int, Callable[[bytes], None]] = {}
        self._outputs: set[int] = set()
        # The ranks with new frames, and by descriptor those whose pipe is full.
        self._unwritten: set[Endpoint] = set()
        self._full: dict[int, Endpoint] = {}
        for endpoint in endpoints:
            pipes = endpoint.child.pipes
            self.watch(pipes.from_rank, functools.partial(self._take_frames, endpoint))
            for descriptor, output in ((pipes.stdout, self.stdout), (pipes.stderr, self.stderr)):
                self.watch(descriptor, functools.partial(self._take_output, output, endpoint.rank))
                self._outputs.add(descriptor)

    def watch(self, descriptor: int, reader: Callable[[bytes], None]) -> None:
        self._readers[descriptor] = reader
        self._poll.register(descriptor, select.EPOLLIN)

    def deliver(self, ranks: Sequence[int], body: bytes) -> None:
        """The ranks of other masters among them are left out."""
        head = head_of(MESSAGE, (), len(body))
        for rank in ranks:
            if rank in self._endpoints:
                self._put(self._endpoints[rank], head, body)

    def tell(self, endpoint: Endpoint, notice: Json) -> None:
        self._put(endpoint, notice_frame(notice))

    def turn(self, timeout: float) -> None:
        """Writes what is queued, and handles what is ready within `timeout` seconds."""
        while self._unwritten:
            self._write(self._unwritten.pop())
        ready = [descriptor for descriptor, _ in self._poll.poll(timeout)]
        # A rank's output comes before that of the ranks which its next message wakes.
        for descriptor in sorted(ready, key=lambda each: each not in self._outputs):
            if descriptor in self._full:
                self._write(self._full[descriptor])
            else:
                self._read(descriptor)

    def drain(self, endpoint: Endpoint) -> None:
        """Handles all that the rank has written so far."""
        pipes = endpoint.child.pipes
        for descriptor in (pipes.stdout, pipes.stderr, pipes.from_rank):
            self._drain(descriptor)

    def drain_outputs(self) -> None:
        for descriptor in self._outputs:
            self._drain(descriptor)

    def _drain(self, descriptor: int) -> None:
        for _ in range(_LAST_READS_MAX):
            if not self._read(descriptor):
                return

    def _read(self, descriptor: int) -> bool:
        reader = self._readers.get(descriptor)
        data = None if reader is None else read_ready(descriptor)
        if reader is None or data is None:
            return False
        if data:
            reader(data)
        else:
            self._poll.unregister(descriptor)
            del self._readers[descriptor]
        return bool(data)

    def _put(self, endpoint: Endpoint, *parts: bytes) -> None:
        endpoint.put(*parts)
        self._unwritten.add(endpoint)

    def _write(self, endpoint: Endpoint) -> None:
        descriptor = endpoint.child.pipes.to_rank
        is_full = endpoint.write()
        if is_full and descriptor not in self._full:
            self._full[descriptor] = endpoint
            self._poll.register(descriptor, select.EPOLLOUT)
        elif not is_full and self._full.pop(descriptor, None) is not None:
            self._poll.unregister(descriptor)

    def _take_output(self, output: Output, rank: int, data: bytes) -> None:
        try:
            output.take(rank, data)
        except OSError as error:
            self._listener.lose_output(error)

    def _take_frames(self, endpoint: Endpoint, data: bytes) -> None:
        for frame in endpoint.parse(data):
            endpoint.wait = None
            if frame.kind == MESSAGE:
                self._route(frame)
            else:
                self._listener.take_of_rank(endpoint, json.loads(frame.body))

    def _route(self, frame: Frame) -> None:
        self.deliver(frame.ranks, frame.body)
        elsewhere: dict[int, list[int]] = {}
        for rank in frame.ranks:
            if rank not in self._endpoints:
                elsewhere.setdefault(self._blocks.master_of(rank), []).append(rank)
        if elsewhere:
            self._listener.forward(elsewhere, frame.body)
