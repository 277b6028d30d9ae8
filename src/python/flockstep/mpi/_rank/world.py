"""This process's place among the ranks."""
from __future__ import annotations

import contextlib
import os
import sys

from .._blocks import Blocks
from .._notices import Collectives, Exits, Fails
from .constants import ERR_OTHER
from .engine import Engine
from .errors import MpiError

RANK_VARIABLE = "FLOCKSTEP_MPI_RANK"
SIZE_VARIABLE = "FLOCKSTEP_MPI_SIZE"


class World:
    """A child of a rank knows that rank and the size, and cannot communicate."""

    def __init__(self) -> None:
        self.rank = int(os.environ.get(RANK_VARIABLE, 0))
        self.blocks = Blocks(int(os.environ.get(SIZE_VARIABLE, 1)), 1)
        self.is_initialized = self.is_finalized = False
        # A checksum of the kinds and roots of this rank's collectives on COMM_WORLD.
        self.collectives = 0
        self._engine: Engine | None = None

    @property
    def is_rank(self) -> bool:
        return self._engine is not None

    def begin(self, engine: Engine, blocks: Blocks) -> None:
        self._engine, self.rank, self.blocks = engine, engine.rank, blocks
        os.environ.update({RANK_VARIABLE: str(self.rank), SIZE_VARIABLE: str(blocks.ranks)})
        os.register_at_fork(after_in_child=self._forget_engine)

    def engine(self) -> Engine:
        if self._engine is None:
            raise MpiError(ERR_OTHER, "under flockstep.mpi, a child of a rank cannot communicate")
        if self.is_finalized or not self.is_initialized:
            when = "after Finalize" if self.is_finalized else "before Init"
            raise MpiError(ERR_OTHER, f"a rank cannot communicate {when}")
        return self._engine

    def report_collectives(self) -> None:
        if self._engine is not None:
            self._engine.pipe.tell(Collectives(self.collectives))

    def report_failure(
        self, status: int, what: str, details: str = "", kind: type[Fails] | type[Exits] = Fails
    ) -> None:
        """`what` continues the name of this rank. After `Exits`, the others get time to end."""
        for stream in (sys.stdout, sys.stderr):
            with contextlib.suppress(Exception):
                stream.flush()
        if self._engine is not None:
            self._engine.pipe.tell(kind(status, what, details))

    def _forget_engine(self) -> None:
        self._engine = None


world = World()
