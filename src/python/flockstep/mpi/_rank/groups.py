"""`MPI.Group`: an ordered set of global ranks."""
from __future__ import annotations

from collections.abc import Iterable, Sequence

from .constants import ERR_GROUP, ERR_RANK, IDENT, PROC_NULL, SIMILAR, UNDEFINED, UNEQUAL
from .errors import MpiError
from .integers import integer_of, integers_of
from .numbering import Numbered
from .world import world


class Group(Numbered):
    def __init__(self, group: Group | None = None) -> None:
        self._members: tuple[int, ...] | None = None if group is None else group._members

    def __bool__(self) -> bool:
        return self._members is not None

    def __eq__(self, other: object) -> bool:
        return isinstance(other, Group) and self._members == other._members

    def Get_size(self) -> int:
        return len(members_of(self))

    def Get_rank(self) -> int:
        return self._rank_of(world.rank)

    size, rank = property(Get_size), property(Get_rank)

    def Translate_ranks(
        self, ranks: Iterable[int] | None = None, group: Group | None = None
    ) -> list[int]:
        """Without a group, the ranks are translated into those of the world."""
        other = group_of(world.members) if group is None else group
        return [
            PROC_NULL if rank == PROC_NULL else other._rank_of(self._member_at(rank))
            for rank in (range(self.Get_size()) if ranks is None else ranks)
        ]

    def Compare(self, group: Group) -> int:
        own, others = members_of(self), members_of(group)
        return IDENT if own == others else SIMILAR if set(own) == set(others) else UNEQUAL

    def Dup(self) -> Group:
        return group_of(members_of(self))

    @staticmethod
    def Union(group1: Group, group2: Group) -> Group:
        return group_of(dict.fromkeys(members_of(group1) + members_of(group2)))

    @staticmethod
    def Intersection(group1: Group, group2: Group) -> Group:
        return Group.Difference(group1, Group.Difference(group1, group2))

    Intersect = Intersection

    @staticmethod
    def Difference(group1: Group, group2: Group) -> Group:
        removed = set(members_of(group2))
        return group_of(member for member in members_of(group1) if member not in removed)

    def Incl(self, ranks: Iterable[int]) -> Group:
        members = [self._member_at(rank) for rank in integers_of(ranks)]
        if len(set(members)) < len(members):
            raise MpiError(ERR_RANK, "the list of ranks contains a duplicate")
        return group_of(members)

    def Excl(self, ranks: Iterable[int]) -> Group:
        return Group.Difference(self, self.Incl(ranks))

    def Range_incl(self, ranks: Iterable[Sequence[int]]) -> Group:
        """Each range is the first rank, the last one and the stride."""
        ranges = [range(first, last + (1 if step > 0 else -1), step) for first, last, step in ranks]
        return self.Incl(rank for each in ranges for rank in each)

    def Range_excl(self, ranks: Iterable[Sequence[int]]) -> Group:
        return Group.Difference(self, self.Range_incl(ranks))

    def Free(self) -> None:
        members_of(self)
        self.free()

    def free(self) -> None:
        if self is not GROUP_EMPTY:
            self._members = None

    def _identity(self) -> tuple[int, ...]:
        return members_of(self)

    def _rank_of(self, member: int) -> int:
        members = members_of(self)
        return members.index(member) if member in members else UNDEFINED

    def _member_at(self, rank: int) -> int:
        members = members_of(self)
        if not 0 <= integer_of(rank) < len(members):
            raise MpiError(ERR_RANK, f"invalid rank {rank} for a group of size {len(members)}")
        return members[integer_of(rank)]


def group_of(members: Iterable[int]) -> Group:
    group = Group()
    group._members = tuple(members)
    return group


def members_of(group: Group) -> tuple[int, ...]:
    if group._members is None:
        raise MpiError(ERR_GROUP, "the group is GROUP_NULL")
    return group._members


GROUP_NULL = Group()
GROUP_EMPTY = group_of(())
