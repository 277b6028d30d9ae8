"""Which master has which ranks."""
from __future__ import annotations

from typing import NamedTuple


class Blocks(NamedTuple):
    """Each master has consecutive ranks. If they do not divide, the first masters have one more."""

    ranks: int
    masters: int

    def ranks_of(self, master: int) -> range:
        share, rest = divmod(self.ranks, self.masters)
        first = master * share + min(master, rest)
        return range(first, first + share + (master < rest))

    def master_of(self, rank: int) -> int:
        share, rest = divmod(self.ranks, self.masters)
        return max(rank // (share + 1), (rank - rest) // share)
