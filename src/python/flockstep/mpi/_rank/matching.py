"""Which receive gets which message."""
from __future__ import annotations

import collections
import itertools
from collections.abc import Callable, Sequence
from typing import NamedTuple

from .constants import ANY_SOURCE, ANY_TAG, ERR_TRUNCATE
from .errors import MpiError


class Message(NamedTuple):
    context: int
    tag: int
    # The sender's rank in the communicator, and in the world.
    source: int
    origin: int
    # Not 0 if the sender waits for the match.
    token: int
    data: memoryview

    @property
    def size(self) -> int:
        return len(self.data)


class Operation:
    """What a request or a blocking call waits for."""

    def __init__(self, is_done: bool = False, awaited: str = "") -> None:
        self.is_done, self.is_cancelled = is_done, False
        self.message: Message | None = None
        self.error: BaseException | None = None
        self._awaited = awaited
        # Of a collective: its root, operation and datatype, in which the ranks must agree.
        self.terms = ""
        # The ranks of the world without any one of which it cannot complete.
        self.peers: Sequence[int] = ()

    def describe(self) -> str:
        return self._awaited


class Receive(Operation):
    def __init__(
        self, context: int, source: int, tag: int, origin: int, target: memoryview | None = None
    ) -> None:
        """`origin` is the source's rank in the world. `target` is filled at the match."""
        super().__init__()
        self.context, self.source, self.tag = context, source, tag
        self._origin, self._target = origin, target
        # Without a target, it gets the data before the receive is done. It may raise MpiError.
        self.unpack: Callable[[memoryview], None] | None = None

    def fits(self, message: Message) -> bool:
        return self.source in (ANY_SOURCE, message.source) and self.tag in (ANY_TAG, message.tag)

    def complete(self, message: Message) -> None:
        self.message = message
        try:
            if self._target is not None:
                fill(self._target, message.data)
            elif self.unpack is not None:
                self.unpack(message.data)
        except MpiError as error:
            self.error = error
        self._target = self.unpack = None
        # This comes last, because another thread may see it without the engine's lock.
        self.is_done = True

    def describe(self) -> str:
        if is_collective(self.context):
            return ""
        sender = "any rank" if self.source == ANY_SOURCE else f"rank {self._origin}"
        return f"a message from {sender}" + ("" if self.tag == ANY_TAG else f" with tag {self.tag}")


def is_collective(context: int) -> bool:
    """A communicator has an even context for its messages, and the next one for collectives."""
    return context % 2 == 1


def fill(target: memoryview, data: memoryview | bytes) -> None:
    """Short data leave the rest untouched."""
    if len(data) > len(target):
        target[:] = data[:len(target)]
        text = f"{len(data)} bytes have arrived for a buffer of {len(target)}"
        raise MpiError(ERR_TRUNCATE, text)
    target[:len(data)] = data


class Matcher:
    """The posted receives and the unexpected messages, each in their order."""

    def __init__(self) -> None:
        self._posted: dict[int, collections.deque[Receive]] = {}
        # By context and source. The number orders the messages of different sources.
        self._unexpected: dict[int, dict[int, collections.deque[tuple[int, Message]]]] = {}
        self._arrivals = itertools.count()

    def arrive(self, message: Message) -> Receive | None:
        """Returns the earliest posted receive that fits. Without one, the message is kept."""
        for receive in self._posted.get(message.context, ()):
            if receive.fits(message):
                self.withdraw(receive)
                return receive
        sources = self._unexpected.setdefault(message.context, {})
        waiting = sources.setdefault(message.source, collections.deque())
        waiting.append((next(self._arrivals), message))
        return None

    def post(self, receive: Receive) -> None:
        self._posted.setdefault(receive.context, collections.deque()).append(receive)

    def withdraw(self, receive: Receive) -> None:
        posted = self._posted[receive.context]
        posted.remove(receive)
        if not posted:
            del self._posted[receive.context]

    def find(self, receive: Receive, takes: bool) -> Message | None:
        """The earliest unexpected message that fits."""
        sources = self._unexpected.get(receive.context)
        if sources is None:
            return None
        found = []
        for source in sources if receive.source == ANY_SOURCE else [receive.source]:
            for index, (number, message) in enumerate(sources.get(source, ())):
                if receive.fits(message):
                    found.append((number, index, message))
                    break
        if not found:
            return None
        _, index, message = min(found)
        if takes:
            del sources[message.source][index]
            if not sources[message.source]:
                del sources[message.source]
            if not sources:
                del self._unexpected[receive.context]
        return message
