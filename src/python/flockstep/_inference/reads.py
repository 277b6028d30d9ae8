"""Lets a call name the files that a C library opens, and finds the libraries that need this."""
from __future__ import annotations

import os
import sys
import warnings
from typing import TypeVar

from .._user_code import file_of, is_library
from .child_reads import report_to_worker

Path = TypeVar("Path", bound="str | bytes | os.PathLike[str] | os.PathLike[bytes]")

READS_EVENT = "flockstep.reads"
# These open files without Python's `open`.
LIBRARIES = (
    "ROOT", "cv2", "cyvcf2", "duckdb", "fiona", "fitsio", "h5py", "lmdb", "netCDF4", "osgeo",
    "polars", "pyarrow", "pyhdf", "pyogrio", "pysam", "rasterio", "safetensors", "soundfile",
    "tables",
)
ARROW_READERS = ("csv", "dataset", "feather", "json", "orc", "parquet")


def reads(path: Path) -> Path:
    """Declares that the running `Executor` call depends on a path, and returns the path.

    flockstep cannot detect the files that C libraries and other processes open. Declare each one
    before it is opened, as in `h5py.File(flockstep.reads(path))`. Outside a call, `reads` just
    returns the path.

    It also works in a Python process that the call starts on the same host, such as a data loader.
    The process must inherit the variable `FLOCKSTEP_PYTHON_READS`. If the process outlives the
    call, the paths that it declared also apply to that worker's later calls.

    Args:
        path: A file or directory. If it changes, the call's result becomes outdated.
    """
    name = os.fsdecode(path)
    sys.audit(READS_EVENT, name)
    try:
        report_to_worker(name)
    except OSError as error:
        text = (
            "changes to the paths declared here will not be detected, because this child process "
            f"cannot report them to its worker ({error}). Call flockstep.reads in the submitted "
            "function instead"
        )
        warnings.warn(text, RuntimeWarning, stacklevel=2)
    return path


def is_in_use(library: str) -> bool:
    if library == "pyarrow" and "pandas" in sys.modules:
        # pandas imports pyarrow whenever it is installed.
        return any(f"pyarrow.{reader}" in sys.modules for reader in ARROW_READERS)
    return library in sys.modules and is_library(file_of(library) or "")


def unobserved_libraries() -> list[str]:
    return list(filter(is_in_use, LIBRARIES))
