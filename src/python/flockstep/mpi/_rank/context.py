"""What all handles of one communicator share: its ranks, and the context of its messages."""
from __future__ import annotations

import collections
import functools
import hashlib
import itertools
from typing import Any

from .._frames import Bytes
from .cartesian import Grid
from .constants import ANY_SOURCE, ANY_TAG, ERR_COMM, ERR_RANK, ERR_ROOT, ERR_TAG, PROC_NULL
from .errors import MpiError
from .handle import Handle
from .integers import integer_of
from .matching import Message, Operation, Receive
from .world import world

TAG_MAX = 2**31 - 1
WORLD_CONTEXT, SELF_CONTEXT = 2, 4
NO_MESSAGE = Message(0, ANY_TAG, PROC_NULL, PROC_NULL, 0, memoryview(b""))


class Context:
    def __init__(self, number: int, members: tuple[int, ...], name: str = "") -> None:
        """`number` is even and not 0. `members` are ranks of the world."""
        self.number, self.members, self.name = number, members, name
        self.rank, self.size = members.index(world.rank), len(members)
        self.rounds = itertools.count()
        self.grid: Grid | None = None
        self.attributes: dict[int, Any] = {}
        self.hints: dict[str, str] = {}
        self._derived: collections.Counter[object] = collections.Counter()

    @functools.cached_property
    def segments(self) -> list[range]:
        """The runs of consecutive ranks that have the same master."""
        masters = [world.blocks.master_of(member) for member in self.members]
        starts = [rank for rank in range(1, self.size) if masters[rank] != masters[rank - 1]]
        return list(map(range, [0, *starts], [*starts, self.size]))

    @functools.cached_property
    def neighborhood(self) -> Context:
        """The context for the messages of the collectives among neighbours."""
        return self.duplicate("neighbors")

    def duplicate(self, key: object = None) -> Context:
        duplicate = self.derive(key, self.members)
        assert duplicate is not None
        duplicate.grid = self.grid
        return duplicate

    def derive(self, key: object, members: tuple[int, ...]) -> Context | None:
        """Needs no message, because all members have derived equally often with this key.

        None if this rank is not among the members.
        """
        self._derived[key] += 1
        if world.rank not in members:
            return None
        text = repr((self.number, key, self._derived[key], members))
        digest = hashlib.blake2b(text.encode(), digest_size=8).digest()
        return Context((int.from_bytes(digest, "little") | 1 << 63) & ~1, members)

    def send(self, data: Bytes, dest: int, tag: int, is_synchronous: bool = False) -> Operation:
        dest, tag = self.checked_destination(dest, tag)
        engine = world.engine()
        if dest != PROC_NULL and is_synchronous:
            return engine.send_synchronously(self.members[dest], self.number, self.rank, tag, data)
        if dest != PROC_NULL:
            engine.send([self.members[dest]], self.number, self.rank, tag, data)
        return Operation(is_done=True)

    def wanted(self, source: int, tag: int, target: memoryview | None = None) -> Receive:
        """A receive that is not posted yet. One from PROC_NULL is done."""
        source = self.checked_rank(source, ERR_RANK, PROC_NULL, ANY_SOURCE)
        tag = ANY_TAG if tag == ANY_TAG else _checked_tag(tag)
        origin = self.members[source] if source >= 0 else source
        receive = Receive(self.number, source, tag, origin, target)
        if source == PROC_NULL:
            receive.message, receive.is_done = NO_MESSAGE, True
        return receive

    def checked_destination(self, dest: int, tag: int) -> tuple[int, int]:
        return self.checked_rank(dest, ERR_RANK, PROC_NULL), _checked_tag(tag)

    def checked_root(self, root: int) -> int:
        return self.checked_rank(root, ERR_ROOT)

    def checked_rank(self, given: int, error_class: int = ERR_RANK, *special: int) -> int:
        rank = integer_of(given)
        if not 0 <= rank < self.size and rank not in special:
            raise MpiError(error_class, f"invalid rank {rank} for a group of size {self.size}")
        return rank


class CommHandle(Handle):
    """The base of the classes that make up `MPI.Comm`."""

    _NULL_ERROR = ERR_COMM, "the communicator is COMM_NULL, or was freed"

    @property
    def _context(self) -> Context:
        context: Context = self._require()
        return context


def posted(receive: Receive) -> Receive:
    return receive if receive.is_done else world.engine().post(receive)


def _checked_tag(given: int) -> int:
    tag = integer_of(given)
    if not 0 <= tag <= TAG_MAX:
        raise MpiError(ERR_TAG, f"the tag must be between 0 and {TAG_MAX}, not {tag}")
    return tag
