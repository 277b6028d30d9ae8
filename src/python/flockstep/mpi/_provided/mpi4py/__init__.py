"""The `mpi4py` of flockstep.mpi. Only its ranks and `--env` put this directory in the path."""
from __future__ import annotations

# It makes the imports below possible.
from . import _loading  # noqa: F401

import sys
from typing import Any, NoReturn

from flockstep.mpi._rank.errors import Unsupported, refusal_text, refuse_name
from flockstep.mpi._rank.refused import C_INTERFACE

# The release whose interface this follows.
__version__ = "4.1.2"
__all__ = ["MPI"]


class Rc:
    """`MPI` reads these when it is imported. The others choose between equivalent algorithms."""

    initialize = True
    threads = True
    thread_level = "multiple"
    finalize = None
    fast_reduce = True
    recv_mprobe = True
    irecv_bufsz = 32768
    errors = "exception"

    def __call__(self, **settings: object) -> None:
        for name, value in settings.items():
            if not hasattr(self, name):
                raise TypeError(f"unexpected argument '{name}'")
            setattr(self, name, value)


rc: Any = Rc()
sys.modules[f"{__name__}.rc"] = rc


def get_config() -> dict[str, str]:
    return {}


def get_include() -> NoReturn:
    raise Unsupported(*C_INTERFACE)


def __getattr__(name: str) -> Any:
    raise refuse_name(__name__, name)


class _Refuser:
    """It is asked only for a module that no other finder has."""

    def find_spec(self, fullname: str, path: object, target: object = None) -> None:
        if fullname.startswith(f"{__name__}."):
            raise ImportError(refusal_text(f"the module {fullname}"), name=fullname)


sys.meta_path.append(_Refuser())
