"""`MPI.Cartcomm`: ranks on a grid, numbered in the order of C."""
from __future__ import annotations

import itertools
import math
from collections.abc import Iterable, Sequence
from typing import Any, NamedTuple

from .communicators import Comm
from .constants import ERR_ARG, ERR_DIMS, ERR_RANK, PROC_NULL, UNDEFINED
from .context import Context
from .errors import MpiError
from .integers import integer_of, integers_of
from .neighbors import Topocomm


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


class Cartcomm(Topocomm):
    def Get_dim(self) -> int:
        return len(self._grid.dims)

    def Get_topo(self) -> tuple[list[int], list[int], list[int]]:
        grid = self._grid
        return list(grid.dims), list(grid.periods), grid.coordinates_of(self._context.rank)

    dim = ndim = property(Get_dim)
    topo = property(Get_topo)
    dims = property(lambda self: self.topo[0])
    periods = property(lambda self: self.topo[1])
    coords = property(lambda self: self.topo[2])

    def Get_cart_rank(self, coords: Iterable[int]) -> int:
        grid = self._grid
        coords = integers_of(coords, len(grid.dims))
        rank = grid.rank_at(coords)
        if rank == PROC_NULL:
            raise MpiError(ERR_ARG, f"the coordinates {coords} are outside the grid {grid.dims}")
        return rank

    def Get_coords(self, rank: int) -> list[int]:
        return self._grid.coordinates_of(self._context.checked_rank(rank, ERR_RANK))

    def Shift(self, direction: int, disp: int) -> tuple[int, int]:
        grid, rank = self._grid, self._context.rank
        axis, distance = integer_of(direction), integer_of(disp)
        if not 0 <= axis < len(grid.dims):
            raise MpiError(ERR_DIMS, f"the grid {grid.dims} has no direction {axis}")
        return grid.shifted(rank, axis, -distance), grid.shifted(rank, axis, distance)

    def Sub(self, remain_dims: Iterable[bool]) -> Comm:
        context, grid = self._context, self._grid
        remains = integers_of(remain_dims, len(grid.dims))
        axes = [
            range(length) if is_kept else range(own, own + 1)
            for length, own, is_kept in zip(grid.dims, grid.coordinates_of(context.rank), remains)
        ]
        members = tuple(context.members[grid.rank_at(each)] for each in itertools.product(*axes))
        dims, periods = (list(itertools.compress(each, remains)) for each in grid)
        return _derive(context, members, Grid(dims, periods))


def Create_cart(
    self: Comm, dims: Iterable[int], periods: Any = None, reorder: bool = False
) -> Comm:
    """The ranks keep their numbers, which MPI allows even with `reorder`."""
    context = self._context
    grid = _grid_for(context, dims, periods)
    return _derive(context, context.members[:math.prod(grid.dims)], grid)


def Cart_map(self: Comm, dims: Iterable[int], periods: Any = None) -> int:
    context = self._context
    is_inside = context.rank < math.prod(_grid_for(context, dims, periods).dims)
    return context.rank if is_inside else UNDEFINED


def Compute_dims(nnodes: int, dims: Any) -> list[int]:
    """The result is that of Open MPI, so that a program divides its data as it does there."""
    nnodes = integer_of(nnodes)
    given = integers_of(dims) if hasattr(dims, "__len__") else [0] * integer_of(dims)
    free = [1] * given.count(0)
    rest, remainder = divmod(nnodes, math.prod(filter(None, given)))
    if nnodes < 1 or min(given, default=0) < 0 or remainder or (rest > 1 and not free):
        raise MpiError(ERR_DIMS, f"{nnodes} ranks do not fill a grid {given}")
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


def _grid_for(context: Context, dims: Iterable[int], periods: Any) -> Grid:
    dims = integers_of(dims)
    if not isinstance(periods, Iterable):
        periods = [bool(periods)] * len(dims)
    periods = integers_of(map(bool, periods), len(dims))
    if min(dims, default=1) < 1 or math.prod(dims) > context.size:
        raise MpiError(ERR_ARG, f"{context.size} ranks cannot form a grid {dims}")
    return Grid(dims, periods)


def _derive(parent: Context, members: tuple[int, ...], grid: Grid) -> Comm:
    context = parent.derive(None, members)
    if context is not None:
        context.grid = grid
    return Cartcomm()._like(context)
