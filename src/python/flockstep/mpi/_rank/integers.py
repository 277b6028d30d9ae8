"""Reads a rank, a tag, a count or another integer argument."""
from __future__ import annotations

import operator
from typing import Any


def integer_of(given: Any) -> int:
    """mpi4py 3 also takes a float, such as `rank / 2` or a count from `numpy.ones`."""
    return int(given) if hasattr(given, "__int__") else operator.index(given)
