"""The calls of `MPI.Win` that synchronize: fences, locks, and Post with Start."""
from __future__ import annotations

import os
from collections.abc import Sequence

from ..constants import (
    ERR_GROUP,
    ERR_LOCKTYPE,
    ERR_RMA_SYNC,
    LOCK_EXCLUSIVE,
    LOCK_SHARED,
    MODE_NOCHECK,
    PROC_NULL,
    WIN_FLAVOR_SHARED,
)
from ..errors import MpiError
from ..groups import Group, members_of
from ..matching import Receive
from ..world import world
from .origin import COMPLETED_TAG, POSTED_TAG, wait_for
from .state import Window, WindowHandle


def begin_access(window: Window, rank: int) -> None:
    """Returns when the rank's memory may be accessed."""
    if window.posts is not None and rank in window.posts:
        wait_for([window.posts[rank]])
    elif not (rank in window.locked or window.is_fenced or window.flavor == WIN_FLAVOR_SHARED):
        raise MpiError(
            ERR_RMA_SYNC, f"call Fence, Lock or Start before accessing the window of rank {rank}"
        )


class Epochs(WindowHandle):
    def Fence(self, assertion: int = 0) -> None:
        window = self._require()
        window.origin.flush(window.ranks)
        window.barrier("Fence")
        window.is_fenced = True

    def Lock(self, rank: int, lock_type: int = LOCK_EXCLUSIVE, assertion: int = 0) -> None:
        if lock_type not in (LOCK_EXCLUSIVE, LOCK_SHARED):
            text = f"the lock type must be LOCK_EXCLUSIVE or LOCK_SHARED, not {lock_type}"
            raise MpiError(ERR_LOCKTYPE, text)
        self._lock(self._only(rank), lock_type == LOCK_EXCLUSIVE, assertion)

    def Lock_all(self, assertion: int = 0) -> None:
        self._lock(self._require().ranks, False, assertion)

    def Unlock(self, rank: int) -> None:
        self._unlock(self._only(rank))

    def Unlock_all(self) -> None:
        self._unlock(self._require().ranks)

    def Flush(self, rank: int) -> None:
        self._require().origin.flush(self._only(rank))

    def Flush_all(self) -> None:
        window = self._require()
        window.origin.flush(window.ranks)

    def Flush_local(self, rank: int) -> None:
        self._require().origin.flush_local(self._only(rank))

    def Flush_local_all(self) -> None:
        window = self._require()
        window.origin.flush_local(window.ranks)

    def Sync(self) -> None:
        """The memory has only one copy. Programs call this while they poll, so others may run."""
        self._require()
        os.sched_yield()

    def Post(self, group: Group, assertion: int = 0) -> None:
        window, ranks = self._require(), self._ranks_of(group)
        if window.completions is not None:
            raise MpiError(ERR_RMA_SYNC, "Post was called again before Wait")
        window.completions = [
            window.origin.expect(rank, COMPLETED_TAG, "the Complete") for rank in ranks
        ]
        for rank in ranks:
            window.context.send(b"", rank, POSTED_TAG)

    def Start(self, group: Group, assertion: int = 0) -> None:
        window, ranks = self._require(), self._ranks_of(group)
        if window.posts is not None:
            raise MpiError(ERR_RMA_SYNC, "Start was called again before Complete")
        window.posts = {rank: window.origin.expect(rank, POSTED_TAG, "the Post") for rank in ranks}

    def Complete(self) -> None:
        window = self._require()
        if window.posts is None:
            raise MpiError(ERR_RMA_SYNC, "Complete was called without a matching Start")
        window.origin.flush(list(window.posts))
        for rank in window.posts:
            window.context.send(b"", rank, COMPLETED_TAG)
        window.posts = None

    def Wait(self) -> bool:
        wait_for(self._completions())
        self._require().completions = None
        return True

    def Test(self) -> bool:
        completions = self._completions()
        is_done = world.engine().test(lambda: all(each.is_done for each in completions))
        return is_done and Epochs.Wait(self)

    def _completions(self) -> list[Receive]:
        completions = self._require().completions
        if completions is None:
            raise MpiError(ERR_RMA_SYNC, "Wait or Test was called without a matching Post")
        return completions

    def _lock(self, ranks: Sequence[int], is_exclusive: bool, assertion: int) -> None:
        window = self._require()
        for rank in ranks:
            if rank in window.locked:
                raise MpiError(
                    ERR_RMA_SYNC, f"this rank has already locked the window of rank {rank}"
                )
        asks = not assertion & MODE_NOCHECK
        window.locked.update(dict.fromkeys(ranks, asks))
        if asks:
            window.origin.lock(ranks, is_exclusive)

    def _unlock(self, ranks: Sequence[int]) -> None:
        window = self._require()
        for rank in ranks:
            if rank not in window.locked:
                raise MpiError(ERR_RMA_SYNC, f"this rank has not locked the window of rank {rank}")
        for rank in ranks:
            if window.locked.pop(rank):
                window.origin.unlock(rank)
        window.origin.flush(ranks)

    def _only(self, rank: int) -> list[int]:
        return [] if rank == PROC_NULL else [self._require().context.checked_rank(rank)]

    def _ranks_of(self, group: Group) -> list[int]:
        members = self._require().context.members
        if not set(members_of(group)) <= set(members):
            raise MpiError(ERR_GROUP, "the group has ranks that are not in the window")
        return [members.index(member) for member in members_of(group)]
