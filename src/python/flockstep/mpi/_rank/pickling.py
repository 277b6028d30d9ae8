"""`MPI.pickle`, whose functions a program may replace, for example by those of dill."""
from __future__ import annotations

import pickle as standard
from collections.abc import Callable, Iterable
from typing import Any

from .._frames import Bytes

_DEFAULT_THRESHOLD = 256 * 1024


class Pickle:
    def __init__(
        self,
        dumps: Callable[..., bytes] | None = None,
        loads: Callable[[bytes], Any] | None = None,
        protocol: int | None = None,
        threshold: int | None = None,
    ) -> None:
        self._dumps: Callable[..., bytes] = dumps or standard.dumps
        self._loads: Callable[..., Any] = loads or standard.loads
        is_standard = self._dumps is standard.dumps
        self.PROTOCOL = standard.HIGHEST_PROTOCOL if protocol is None and is_standard else protocol
        self.THRESHOLD = threshold

    def dumps(self, obj: object) -> bytes:
        return self._dumps(obj) if self.PROTOCOL is None else self._dumps(obj, self.PROTOCOL)

    def loads(self, data: Bytes) -> Any:
        return standard.loads(data) if self._loads is standard.loads else self._loads(bytes(data))

    def dumps_oob(self, obj: object) -> tuple[bytes, list[memoryview]]:
        """Returns a pickle, and the buffers of at least THRESHOLD bytes that it leaves out."""
        threshold = _DEFAULT_THRESHOLD if self.THRESHOLD is None else self.THRESHOLD
        buffers: list[memoryview] = []

        def is_in_band(buffer: standard.PickleBuffer) -> bool:
            if buffer.raw().nbytes < threshold:
                return True
            buffers.append(buffer.raw())
            return False

        return self._dumps(obj, 5, buffer_callback=is_in_band), buffers

    def loads_oob(self, data: Bytes, buffers: Iterable[Any]) -> Any:
        return self._loads(bytes(data), buffers=buffers)


pickle = Pickle()


def dumped(obj: object) -> bytes:
    return pickle.dumps(obj)


def loaded(data: Bytes | None) -> Any:
    """None for no data, as from PROC_NULL."""
    return pickle.loads(data) if data else None
