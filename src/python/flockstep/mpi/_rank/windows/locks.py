"""Decides who gets the lock of one rank's window."""
from __future__ import annotations

from collections.abc import Callable


class _Request:
    def __init__(self, origin: int, is_exclusive: bool, grant: Callable[[], None]) -> None:
        self.origin, self.is_exclusive, self.grant = origin, is_exclusive, grant
        # Later requests wait behind an exclusive one, so readers that poll cannot starve a writer.
        self.blocks_later = is_exclusive


class LockQueue:
    def __init__(self) -> None:
        self._holders: dict[int, _Request] = {}
        self._waiting: list[_Request] = []

    def acquire(self, origin: int, is_exclusive: bool, grant: Callable[[], None]) -> None:
        self._waiting.append(_Request(origin, is_exclusive, grant))
        self._advance()

    def release(self, origin: int) -> None:
        del self._holders[origin]
        self._advance()

    def admit_readers(self) -> None:
        """Lets shared requests pass the writers that wait now.

        A holder may wait for another reader, so a strict order could deadlock a correct program.
        """
        for request in self._waiting:
            request.blocks_later = False
        self._advance()

    def _advance(self) -> None:
        for request in list(self._waiting):
            holder = next(iter(self._holders.values()), None)
            if holder is None or not (holder.is_exclusive or request.is_exclusive):
                self._waiting.remove(request)
                self._holders[request.origin] = request
                request.grant()
            elif request.blocks_later:
                return
