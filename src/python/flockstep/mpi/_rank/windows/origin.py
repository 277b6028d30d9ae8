"""Sends one rank's calls to the targets of a window, and waits for their completion."""
from __future__ import annotations

import collections
import itertools
import threading
import time
from collections.abc import Callable, Iterable, Sequence

from ..._blocks import rank_name
from ..._frames import Bytes
from ..context import Context
from ..matching import Operation, Receive
from ..world import world
from .server import send_call
from .target import NO_REPLY, Call, Target

POSTED_TAG, COMPLETED_TAG, _FIRST_REPLY_TAG = range(1, 4)
# A request for a shared lock lets waiting writers go first for at least this long.
_DEFERENCE_SECONDS = 0.5


class _Expected(Receive):
    def __init__(self, context: Context, rank: int, tag: int, what: str) -> None:
        super().__init__(context.number, rank, tag, context.members[rank])
        self._text = f"{what} of {rank_name(context.members[rank])}"

    def describe(self) -> str:
        return self._text


def wait_for(operations: Sequence[Operation]) -> None:
    for operation in operations:
        world.engine().wait(operation)


class Origin:
    def __init__(self, own: Target) -> None:
        self._context, self._own = own.context, own
        self._tags = itertools.count(_FIRST_REPLY_TAG)
        # The ranks that have not been asked to confirm the latest update.
        self._unconfirmed: set[int] = set()
        # By rank, the replies that may still be on their way.
        self._replies: dict[int, collections.deque[Receive]] = {}
        self._sending = threading.RLock()

    def update(self, rank: int, method: str, *arguments: object, data: Bytes) -> None:
        """The data are copied before it returns. The next flush completes the call."""
        with self._sending:
            self._send(rank, method, arguments, data=data)
            if rank != self._context.rank:
                self._unconfirmed.add(rank)

    def fetch(
        self,
        rank: int,
        method: str,
        *arguments: object,
        data: Bytes = b"",
        store: Callable[[Bytes], None] | None = None,
    ) -> Operation:
        reply = _Expected(self._context, rank, next(self._tags), "the window")
        reply.unpack = store
        with self._sending:
            replies = self._replies.setdefault(rank, collections.deque())
            while replies and replies[0].is_done:
                replies.popleft()
            replies.append(world.engine().post(reply))
            self._send(rank, method, arguments, reply.tag, data)
            self._unconfirmed.discard(rank)
        return reply

    def flush(self, ranks: Sequence[int]) -> None:
        for rank in ranks:
            if rank in self._unconfirmed:
                self.fetch(rank, "flush")
        self.flush_local(ranks)

    def flush_local(self, ranks: Iterable[int]) -> None:
        with self._sending:
            replies = [reply for rank in ranks for reply in self._replies.get(rank, ())]
        wait_for(replies)

    def lock(self, ranks: Iterable[int], is_exclusive: bool) -> None:
        awaited = "another rank to unlock the window"
        grants = [self.expect(rank, next(self._tags), awaited) for rank in ranks]
        for grant in grants:
            self._send(grant.source, "lock", [is_exclusive], grant.tag)
        if not is_exclusive:
            deadline = time.monotonic() + _DEFERENCE_SECONDS
            # The engine asks at least once a second, and before it reports a deadlock.
            world.engine().wait_until(
                lambda: all(each.is_done for each in grants) or time.monotonic() > deadline, grants
            )
            for grant in grants:
                if not grant.is_done:
                    self._send(grant.source, "admit_readers")
        wait_for(grants)

    def unlock(self, rank: int) -> None:
        self._send(rank, "unlock")

    def expect(self, rank: int, tag: int, what: str) -> Receive:
        """The report of a deadlock says that this rank waits for `what`."""
        return world.engine().post(_Expected(self._context, rank, tag, what))

    def _send(
        self,
        rank: int,
        method: str,
        arguments: Sequence[object] = (),
        tag: int = NO_REPLY,
        data: Bytes = b"",
    ) -> None:
        call = Call(self._context.rank, tag, data)
        if rank == self._context.rank:
            self._own.execute(method, call, arguments)
        else:
            send_call(self._context, rank, method, call, arguments)
