"""Ranks on a Cartesian grid, numbered in row-major order."""
from __future__ import annotations

import math
from collections.abc import Iterable, Sequence
from typing import Any, NamedTuple

from .constants import ERR_ARG, ERR_DIMS, PROC_NULL
from .errors import MpiError
from .integers import index_of, integer_of, integers_of


class Grid(NamedTuple):
    dims: Sequence[int]
    periods: Sequence[int]

    def coordinates_of(self, rank: int) -> list[int]:
        dims = self.dims
        return [rank // math.prod(dims[axis + 1:]) % dims[axis] for axis in range(len(dims))]

    def rank_at(self, coordinates: Iterable[int]) -> int:
        """PROC_NULL beyond an edge that is not periodic."""
        rank = 0
        for coordinate, length, is_periodic in zip(coordinates, self.dims, self.periods):
            if not is_periodic and not 0 <= coordinate < length:
                return PROC_NULL
            rank = rank * length + coordinate % length
        return rank

    def shifted(self, rank: int, axis: int, distance: int) -> int:
        coordinates = self.coordinates_of(rank)
        coordinates[axis] += distance
        return self.rank_at(coordinates)

    def neighbors_of(self, rank: int) -> list[int]:
        axes = range(len(self.dims))
        return [self.shifted(rank, axis, distance) for axis in axes for distance in (-1, 1)]


def Compute_dims(nnodes: int, dims: Any) -> list[int]:
    """The result is that of Open MPI, so that a program divides its data as it does there."""
    nnodes = integer_of(nnodes)
    given = integers_of(dims) if hasattr(dims, "__len__") else [0] * index_of(dims)
    free = [1] * given.count(0)
    rest, remainder = divmod(nnodes, math.prod(filter(None, given)))
    if nnodes < 1 or min(given, default=0) < 0 or remainder or (rest > 1 and not free):
        raise MpiError(ERR_DIMS, f"cannot arrange {nnodes} ranks in a grid with dimensions {given}")
    for factor in reversed(_prime_factors(rest)):
        free[0] *= factor
        free.sort()
    return [length or free.pop() for length in given]


def _prime_factors(number: int) -> list[int]:
    factors = []
    for divisor in range(2, math.isqrt(number) + 1):
        while number % divisor == 0:
            factors.append(divisor)
            number //= divisor
    return factors if number == 1 else [*factors, number]


def grid_for(size: int, dims: Iterable[int], periods: Any) -> Grid:
    dims = integers_of(dims)
    if not isinstance(periods, Iterable):
        periods = [bool(periods)] * len(dims)
    periods = integers_of(map(bool, periods), len(dims))
    if min(dims, default=1) < 1 or math.prod(dims) > size:
        raise MpiError(ERR_ARG, f"{size} ranks cannot form a grid with dimensions {dims}")
    return Grid(dims, periods)
