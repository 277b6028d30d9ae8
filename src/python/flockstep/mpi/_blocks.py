"""Which master has which ranks."""
from __future__ import annotations

import bisect
from collections.abc import Sequence
from typing import NamedTuple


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

    def master_of(self, rank: int) -> int:
        if self.ends:
            return bisect.bisect_right(self.ends, rank)
        share, rest = divmod(self.ranks, self.masters)
        return max(rank // (share + 1), (rank - rest) // share)
