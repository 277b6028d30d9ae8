"""Moves frames and output between the pipes of this master's ranks, and to other masters."""
from __future__ import annotations

import functools
import os
import select
from collections.abc import Callable, Sequence
from typing import Protocol

from .._blocks import Blocks
from .._frames import (
    BYTES_READ, IDLE, MESSAGE_ID, NOTICE, OFFER, PIECE, READ_BYTES, Frame, Parser, head_of,
)
from .._notices import START_MARK, Fetch, Notice, Start, ToRank, Waiting, frame_of, notice_in
from .._store import Store
from .delivery import Delivery
from .endpoint import Endpoint
from .output import Output

# A process that a rank has left behind may write for ever.
_LAST_READS_MAX = 32
# A frame of this size is stored once for all its receivers. A smaller one is copied for each.
_SHARED_BYTES_MIN = 16 * 1024


class Listener(Protocol):
    def take_of_rank(self, endpoint: Endpoint, notice: Notice) -> None: ...

    def forward(self, ranks_by_master: dict[int, list[int]], frame: Frame) -> None: ...

    def lose_output(self, error: OSError) -> None: ...


class Router:
    def __init__(
        self, blocks: Blocks, endpoints: Sequence[Endpoint], store: Store, listener: Listener
    ) -> None:
        self.stdout, self.stderr = Output(1), Output(2)
        self._blocks, self._store, self._listener = blocks, store, listener
        self._master = blocks.master_of(endpoints[0].rank)
        # The ranks that have sent or received a message, and have not blocked since.
        self.active_ranks: set[int] = set()
        self._deliveries: dict[int, Delivery] = {}
        self._poll = select.epoll()
        self._readers: dict[int, Callable[[bytes], None]] = {}
        self._outputs: set[int] = set()
        # The ranks with new frames, and by descriptor those whose pipe is full.
        self._unwritten: set[Delivery] = set()
        self._full: dict[int, Delivery] = {}
        for endpoint in endpoints:
            self.add(endpoint)

    def add(self, endpoint: Endpoint) -> None:
        pipes = endpoint.child.pipes
        for descriptor in (pipes.from_rank, pipes.stdout, pipes.stderr, pipes.to_rank):
            os.set_blocking(descriptor, False)
        self._deliveries[endpoint.rank] = Delivery(pipes.to_rank, self._store)
        self.watch(pipes.from_rank, functools.partial(self._take_frames, endpoint, Parser()))
        for descriptor, output in ((pipes.stdout, self.stdout), (pipes.stderr, self.stderr)):
            self.watch(descriptor, functools.partial(self._take_output, output, endpoint.rank))
            self._outputs.add(descriptor)

    def remove(self, endpoint: Endpoint) -> None:
        """Forgets a rank that has ended, so that its descriptors can be closed."""
        self.drain(endpoint)
        self._unwritten.discard(self._deliveries.pop(endpoint.rank))
        for descriptor in endpoint.child.pipes:
            self._outputs.discard(descriptor)
            if self._readers.pop(descriptor, None) or self._full.pop(descriptor, None):
                self._poll.unregister(descriptor)
        for output in (self.stdout, self.stderr):
            try:
                output.finish(endpoint.rank)
            except OSError as error:
                self._listener.lose_output(error)

    def watch(self, descriptor: int, reader: Callable[[bytes], None]) -> None:
        self._readers[descriptor] = reader
        self._poll.register(descriptor, select.EPOLLIN)

    def deliver(self, frame: Frame) -> None:
        """Ranks of other masters, and those that have ended, are left out."""
        kind, ranks, body = frame
        deliveries = []
        for rank in ranks:
            delivery = self._deliveries.get(rank)
            if delivery is not None and delivery.is_open:
                deliveries.append(delivery)
                self.active_ranks.add(rank)
        if not deliveries:
            return
        self._unwritten.update(deliveries)
        data = head_of(kind, (), len(body)) + body
        if kind == PIECE or len(data) >= _SHARED_BYTES_MIN:
            key = self._store.put(data, len(deliveries))
            message_id = body[:MESSAGE_ID.size] if kind == PIECE else b""
            for delivery in deliveries:
                delivery.put_stored(key, len(data), message_id)
            return
        for delivery in deliveries:
            delivery.put(data)
            if kind == OFFER:
                delivery.hold(body[:MESSAGE_ID.size])

    def start(self, endpoint: Endpoint) -> None:
        delivery = self._deliveries[endpoint.rank]
        delivery.restart()
        delivery.put(START_MARK)
        start = Start(endpoint.rank, *self._blocks, endpoint.program, endpoint.parents)
        self.tell(endpoint, start)

    def tell(self, endpoint: Endpoint, notice: ToRank) -> None:
        if delivery := self._deliveries.get(endpoint.rank):
            delivery.put(frame_of(notice))
            self._unwritten.add(delivery)

    def bytes_queued(self, endpoint: Endpoint) -> int:
        return self._deliveries[endpoint.rank].bytes_queued

    def close(self, endpoint: Endpoint) -> None:
        self._deliveries[endpoint.rank].close()
        self.active_ranks.discard(endpoint.rank)

    def turn(self, timeout: float) -> None:
        """Writes what is queued, and handles what is ready within `timeout` seconds."""
        while self._unwritten:
            self._write(self._unwritten.pop())
        ready = [descriptor for descriptor, _ in self._poll.poll(timeout)]
        # A rank's output comes before that of the ranks which its next message wakes.
        ready.sort(key=self._outputs.__contains__, reverse=True)
        for descriptor in ready:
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
        for descriptor in list(self._outputs):
            self._drain(descriptor)

    def _drain(self, descriptor: int) -> None:
        for _ in range(_LAST_READS_MAX):
            if not self._read(descriptor):
                return

    def _read(self, descriptor: int) -> bool:
        reader = self._readers.get(descriptor)
        if reader is None:
            return False
        try:
            data = os.read(descriptor, READ_BYTES)
        except BlockingIOError:
            return False
        if data:
            reader(data)
        else:
            self._poll.unregister(descriptor)
            del self._readers[descriptor]
        return bool(data)

    def _write(self, delivery: Delivery) -> None:
        descriptor = delivery.descriptor
        is_full = delivery.write()
        if is_full and descriptor not in self._full:
            self._full[descriptor] = delivery
            self._poll.register(descriptor, select.EPOLLOUT)
        elif not is_full and self._full.pop(descriptor, None) is not None:
            self._poll.unregister(descriptor)

    def _take_output(self, output: Output, rank: int, data: bytes) -> None:
        try:
            output.take(rank, data)
        except OSError as error:
            self._listener.lose_output(error)

    def _take_frames(self, endpoint: Endpoint, parser: Parser, data: bytes) -> None:
        endpoint.wait = None
        for frame in parser.feed(data):
            endpoint.wait = None
            if frame.kind == NOTICE:
                self._take_notice(endpoint, notice_in(frame.body))
            elif frame.kind != IDLE:
                self.active_ranks.add(endpoint.rank)
                self._route(frame)
            elif BYTES_READ.unpack(frame.body)[0] == self.bytes_queued(endpoint):
                self.active_ranks.discard(endpoint.rank)

    def _take_notice(self, endpoint: Endpoint, notice: Notice) -> None:
        if isinstance(notice, Fetch):
            delivery = self._deliveries[endpoint.rank]
            delivery.fetch(MESSAGE_ID.pack(notice.origin, notice.serial))
            self._unwritten.add(delivery)
        elif isinstance(notice, Waiting):
            endpoint.note_wait(notice)
        else:
            self._listener.take_of_rank(endpoint, notice)

    def _route(self, frame: Frame) -> None:
        self.deliver(frame)
        elsewhere: dict[int, list[int]] = {}
        for rank in frame.ranks:
            if rank in self._deliveries:
                continue
            # A spawned rank of this master has no delivery once it has ended.
            if (master := self._blocks.master_of(rank)) != self._master:
                elsewhere.setdefault(master, []).append(rank)
        if elsewhere:
            self._listener.forward(elsewhere, frame)
