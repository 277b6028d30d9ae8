"""`MPI.pickle`, whose functions a program may replace, for example by those of dill."""
from __future__ import annotations

import pickle as standard
from collections.abc import Callable
from typing import Any

from .._frames import Bytes


class Pickle:
    def __init__(
        self,
        dumps: Callable[..., bytes] | None = None,
        loads: Callable[[bytes], Any] | None = None,
        protocol: int | None = None,
        threshold: int | None = None,
    ) -> None:
        self._dumps: Callable[..., bytes] = dumps or standard.dumps
        self._loads: Callable[[bytes], Any] = loads or standard.loads
        is_standard = self._dumps is standard.dumps
        self.PROTOCOL = standard.HIGHEST_PROTOCOL if protocol is None and is_standard else protocol
        # It concerns only mpi4py.util.pkl5.
        self.THRESHOLD = threshold

    def dumps(self, obj: object) -> bytes:
        return self._dumps(obj) if self.PROTOCOL is None else self._dumps(obj, self.PROTOCOL)

    def loads(self, data: Bytes) -> Any:
        return standard.loads(data) if self._loads is standard.loads else self._loads(bytes(data))


pickle = Pickle()


def dumped(obj: object) -> bytes:
    return pickle.dumps(obj)


def loaded(data: Bytes | None) -> Any:
    """None for no data, as from PROC_NULL."""
    return pickle.loads(data) if data else None
