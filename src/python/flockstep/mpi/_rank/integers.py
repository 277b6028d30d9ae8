"""Reads a rank, a tag, a count or another integer argument."""
from __future__ import annotations

import operator
from collections.abc import Iterable
from typing import Any


def integer_of(given: Any) -> int:
    """mpi4py 3 also takes a float, such as `rank / 2` or a count from `numpy.ones`."""
    return int(given) if hasattr(given, "__int__") else operator.index(given)


def index_of(given: Any) -> int:
    """Reads an integer where mpi4py 4 rejects floats: in a sequence or a buffer specification."""
    try:
        return operator.index(given)
    except TypeError:
        return _truncated(given)


def _truncated(given: Any) -> int:
    """Converts a number that is no integer. `--check` rejects it here."""
    return integer_of(given)


def integers_of(given: Iterable[Any], length: int | None = None) -> list[int]:
    numbers = list(map(index_of, given))
    if length not in (None, len(numbers)):
        raise ValueError(f"expecting {length} items, got {len(numbers)}")
    return numbers
