"""The base of the classes that make up `MPI.Comm`."""
from __future__ import annotations

from .constants import ERR_COMM
from .context import Context
from .errors import MpiError, Refusing


class Handle(Refusing):
    # None for COMM_NULL.
    _shared: Context | None = None

    @property
    def _context(self) -> Context:
        return self._require()

    def _require(self) -> Context:
        if self._shared is None:
            raise MpiError(ERR_COMM, "the communicator is COMM_NULL, or was freed")
        return self._shared
