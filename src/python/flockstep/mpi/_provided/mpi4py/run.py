"""`-m mpi4py.run PROGRAM` is the same as `-m mpi4py PROGRAM`."""
import importlib
from typing import Any

from flockstep.mpi._rank.errors import refuse_name


def __getattr__(name: str) -> Any:
    raise refuse_name(__name__, name)


if __name__ == "__main__":
    importlib.import_module("mpi4py.__main__")
