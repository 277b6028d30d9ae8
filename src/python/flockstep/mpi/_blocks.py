"""Which master has which ranks.

Frames address a process by its global rank. In the initial COMM_WORLD, that is its rank. Each call
of Spawn creates a further world, whose number forms the upper bits of its members' global ranks.
"""
from __future__ import annotations

import bisect
from collections.abc import Sequence
from typing import NamedTuple

_RANK_BITS = 32


def ranks_of_world(number: int, size: int) -> range:
    """Returns the global ranks of a world. The initial one has the number 0."""
    return range(number << _RANK_BITS, (number << _RANK_BITS) + size)


def world_of(global_rank: int) -> int:
    return global_rank >> _RANK_BITS


def rank_in_world(global_rank: int) -> int:
    return global_rank % (1 << _RANK_BITS)


def world_suffix(number: int) -> str:
    return f" of spawn {number}" if number else ""


def rank_name(global_rank: int) -> str:
    """Returns, for example, "rank 3" or "rank 0 of spawn 2"."""
    return f"rank {rank_in_world(global_rank)}{world_suffix(world_of(global_rank))}"


class Blocks(NamedTuple):
    """Each master has consecutive ranks. If they do not divide, the first masters have one more."""

    ranks: int
    masters: int
    # For hosts of different sizes: the rank after the last of each master.
    ends: Sequence[int] = ()

    def ranks_of(self, master: int) -> range:
        if self.ends:
            return range(self.ends[master - 1] if master else 0, self.ends[master])
        share, rest = divmod(self.ranks, self.masters)
        first = master * share + min(master, rest)
        return range(first, first + share + (master < rest))

    def spawned_world(self, master: int, earlier_spawns: int) -> int:
        """Returns a world number that is unique in the run, and identifies its master."""
        return 1 + master + earlier_spawns * self.masters

    def master_of(self, rank: int) -> int:
        if rank >= self.ranks:
            return (world_of(rank) - 1) % self.masters
        if self.ends:
            return bisect.bisect_right(self.ends, rank)
        share, rest = divmod(self.ranks, self.masters)
        return max(rank // (share + 1), (rank - rest) // share)
