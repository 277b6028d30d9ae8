"""Lets a master of flockstep.mpi start beside a user's `queue.py` or `random.py`.

`python -m` puts the current directory first in the path, and imports this package before any code
of `flockstep.mpi` runs. So the package imports this module first. Other programs keep their path.
"""
import os
import sys


def _starts_master() -> bool:
    frame = sys._getframe()
    while frame.f_back is not None:
        frame = frame.f_back
    if frame.f_code.co_name == "_run_module_as_main":
        return frame.f_locals.get("mod_name") == "flockstep.mpi"
    return "IS_FLOCKSTEP_MPIEXEC" in frame.f_globals


_LIBRARY = os.path.dirname(os.__file__)
_added = [_LIBRARY, os.path.join(_LIBRARY, "lib-dynload")] if _starts_master() else []
sys.path[:0] = _added


def restore_path() -> None:
    while _added:
        sys.path.remove(_added.pop())
