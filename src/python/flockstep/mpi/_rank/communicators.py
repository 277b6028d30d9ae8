"""`MPI.Comm` and its subclasses, with the methods that create communicators."""
from __future__ import annotations

import itertools
import json
import math
import os
from collections.abc import Iterable
from typing import Any, NoReturn

from . import constants
from .attributes import Attributes
from .buffer_collectives import BufferCollectives
from .cartesian import Grid, grid_for
from .constants import (
    COMM_TYPE_SHARED, CONGRUENT, ERR_ARG, ERR_COMM, ERR_DIMS, ERR_GROUP, IDENT, PROC_NULL,
    UNDEFINED,
)
from .context import SELF_CONTEXT, TAG_MAX, WORLD_CONTEXT, Context
from .error_handlers import ErrorHandling
from .errors import MpiError, Unsupported, expect
from .groups import Group, group_of, members_of
from .integers import integer_of, integers_of
from .matching import Operation
from .messages import Messages
from .neighbors import NeighborCollectives
from .object_collectives import ObjectCollectives
from .persistent import PersistentMessages
from .requests import Request, request_for
from .rounds import Round, run
from .variables import APPNUM_VARIABLE
from .world import world


class Comm(
    Messages, PersistentMessages, ObjectCollectives, BufferCollectives, Attributes, ErrorHandling
):
    def __new__(cls, comm: Comm | None = None, *_: Any, **__: Any) -> Comm:
        """As in mpi4py, a subclass gets its communicator without calling `__init__`."""
        return cls._for(None if comm is None else expect(Comm, comm)._shared)

    def __init__(self, comm: Comm | None = None) -> None:
        pass

    def __reduce__(self) -> tuple[Any, ...]:
        for name, predefined in PREDEFINED.items():
            if self == predefined:
                return _predefined, (name,)
        raise ValueError("cannot serialize a communicator that is not predefined")

    def __copy__(self) -> Comm:
        return self._for(self._shared)

    def __deepcopy__(self, _memo: object) -> Comm:
        return self._for(self._shared)

    def Get_rank(self) -> int:
        return self._context.rank

    def Get_size(self) -> int:
        return self._context.size

    def Get_group(self) -> Group:
        return group_of(self._context.members)

    def Get_name(self) -> str:
        return self._context.name

    def Set_name(self, name: str) -> None:
        self._context.name = name

    def Is_intra(self) -> bool:
        return self.Get_size() > 0

    def Is_inter(self) -> bool:
        return not self.Is_intra()

    def Get_topology(self) -> int:
        return UNDEFINED if self._context.grid is None else constants.CART

    def Get_info(self) -> Any:
        from .info import Info

        return Info.Create(self._context.hints)

    def Set_info(self, info: object) -> None:
        from .info import hints_of

        self._context.hints.update(hints_of(info))

    rank, size, group = property(Get_rank), property(Get_size), property(Get_group)
    name, topology = property(Get_name, Set_name), property(Get_topology)
    is_intra, is_inter = property(Is_intra), property(Is_inter)
    is_topo = property(lambda self: bool(self) and self.topology != UNDEFINED)
    info = property(Get_info, Set_info)

    def Compare(self, comm: Comm) -> int:
        of_groups = self.Get_group().Compare(comm.Get_group())
        return CONGRUENT if of_groups == IDENT and self != comm else of_groups

    def _attributes(self) -> dict[int, Any]:
        return self._context.attributes

    def _predefined_attributes(self) -> dict[int, Any]:
        return {
            constants.TAG_UB: TAG_MAX,
            constants.HOST: PROC_NULL,
            constants.IO: constants.ANY_SOURCE,
            constants.WTIME_IS_GLOBAL: 0,
            constants.APPNUM: int(os.environ.get(APPNUM_VARIABLE, 0)),
            constants.LASTUSEDCODE: constants.ERR_LASTCODE,
            constants.UNIVERSE_SIZE: world.blocks.ranks,
        }

    def _error_scope(self) -> int:
        return self._context.number

    @staticmethod
    def Get_parent() -> Comm:
        return COMM_NULL

    def Abort(self, errorcode: int = 0) -> NoReturn:
        status = errorcode % 256 or int(errorcode != 0)
        world.report_failure(status, f"called Abort({errorcode})")
        os._exit(status)

    def Dup(self, info: object = None) -> Comm:
        # As in mpi4py, only a duplicate keeps the class that a program has derived.
        duplicate = self._for(self._context.duplicate())
        if info:
            Comm.Set_info(duplicate, info)
        self._copy_attributes(duplicate)
        return duplicate

    def Idup(self, info: object = None) -> tuple[Comm, Request]:
        return Comm.Dup(self, info), request_for(Operation(is_done=True))

    Clone = Dup_with_info = Dup
    Idup_with_info = Idup

    def Create(self, group: Group) -> Comm:
        return Intracomm._for(self._context.derive(None, self._checked(group)))

    def Create_group(self, group: Group, tag: int = 0) -> Comm:
        """Only the group's members call it, so it is counted apart from the other derivations."""
        members = self._checked(group)
        return Intracomm._for(self._context.derive((integer_of(tag), members), members))

    def Split(self, color: int = 0, key: int = 0) -> Comm:
        color = integer_of(color)
        if color < 0 and color != UNDEFINED:
            raise MpiError(ERR_ARG, f"the color must be non-negative or UNDEFINED, not {color}")
        return self._split(None if color == UNDEFINED else color, key)

    def Split_type(self, split_type: int, key: int = 0, info: object = None) -> Comm:
        if split_type not in (COMM_TYPE_SHARED, UNDEFINED):
            raise Unsupported("Split_type for types other than COMM_TYPE_SHARED")
        return self._split(None if split_type == UNDEFINED else os.uname().nodename, key)

    def Free(self) -> None:
        if self._context.number in (WORLD_CONTEXT, SELF_CONTEXT):
            raise MpiError(ERR_COMM, "a predefined communicator cannot be freed")
        self._delete_attributes()
        self._shared = None

    def free(self) -> None:
        if self not in PREDEFINED.values():
            self.Free()

    def _split(self, color: int | str | None, key: int) -> Comm:
        context = self._context
        own = json.dumps([color, integer_of(key)]).encode()
        given = [json.loads(bytes(each)) for each in run(Round(context, "Split").allgather(own))]
        ranks = [rank for rank, each in enumerate(given) if color is not None and each[0] == color]
        ranks.sort(key=lambda rank: int(given[rank][1]))
        return Intracomm._for(context.derive(None, tuple(context.members[rank] for rank in ranks)))

    def _checked(self, group: Group) -> tuple[int, ...]:
        members = members_of(group)
        if not set(members) <= set(self._context.members):
            raise MpiError(ERR_GROUP, "the group has ranks that are not in the communicator")
        return members


class Intracomm(Comm):
    def Create_cart(self, dims: Iterable[int], periods: Any = None, reorder: bool = False) -> Comm:
        """The ranks keep their numbers, which MPI allows even with `reorder`."""
        context = self._context
        grid = grid_for(context.size, dims, periods)
        return _cartesian(context, context.members[:math.prod(grid.dims)], grid)

    def Cart_map(self, dims: Iterable[int], periods: Any = None) -> int:
        context = self._context
        is_inside = context.rank < math.prod(grid_for(context.size, dims, periods).dims)
        return context.rank if is_inside else UNDEFINED


class Topocomm(Intracomm, NeighborCollectives):
    def __new__(cls, comm: Comm | None = None, *_: Any, **__: Any) -> Any:
        self = super().__new__(cls, comm)
        if self and self._context.grid is None:
            raise TypeError("expecting a communicator with a topology")
        return self

    @property
    def _grid(self) -> Grid:
        assert self._context.grid is not None
        return self._context.grid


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
            raise MpiError(
                ERR_ARG, f"the coordinates {coords} are outside a grid with dimensions {grid.dims}"
            )
        return rank

    def Get_coords(self, rank: int) -> list[int]:
        return self._grid.coordinates_of(self._context.checked_rank(rank))

    def Shift(self, direction: int, disp: int) -> tuple[int, int]:
        grid, rank = self._grid, self._context.rank
        axis, distance = integer_of(direction), integer_of(disp)
        if not 0 <= axis < len(grid.dims):
            raise MpiError(
                ERR_DIMS, f"direction {axis} is out of range for a grid with dimensions {grid.dims}"
            )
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
        return _cartesian(context, members, Grid(dims, periods))


def _cartesian(parent: Context, members: tuple[int, ...], grid: Grid) -> Comm:
    context = parent.derive(None, members)
    if context is not None:
        context.grid = grid
    return Cartcomm._for(context)


def _predefined(name: str) -> Comm:
    return PREDEFINED[name]


COMM_NULL = Comm()
COMM_SELF = Intracomm._for(Context(SELF_CONTEXT, (world.rank,), "MPI_COMM_SELF"))
COMM_WORLD = Intracomm._for(
    Context(WORLD_CONTEXT, tuple(range(world.blocks.ranks)), "MPI_COMM_WORLD")
)
PREDEFINED = {"COMM_NULL": COMM_NULL, "COMM_SELF": COMM_SELF, "COMM_WORLD": COMM_WORLD}
