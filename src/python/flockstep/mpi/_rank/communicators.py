"""`MPI.Comm`: what a communicator is, and how new ones are made of it."""
from __future__ import annotations

import json
import os
from typing import Any, NoReturn

from . import constants
from .attributes import Attributes
from .buffer_collectives import BufferCollectives
from .constants import COMM_TYPE_SHARED, CONGRUENT, ERR_ARG, ERR_COMM, ERR_GROUP, IDENT, UNDEFINED
from .context import SELF_CONTEXT, TAG_MAX, WORLD_CONTEXT, Context
from .deferred import load, methods_from
from .errors import MpiError, Unsupported
from .groups import Group, group_of, members_of
from .integers import integer_of
from .matching import Operation
from .messages import Messages
from .object_collectives import ObjectCollectives
from .refused import ERRORS_RETURN, Errhandler
from .requests import Request, request_for
from .rounds import Round, run
from .variables import APPNUM_VARIABLE
from .world import world


@methods_from("persistent", "Bsend_init Recv_init Rsend_init Send_init Ssend_init")
class Comm(Messages, ObjectCollectives, BufferCollectives, Attributes):
    def __new__(cls, comm: Comm | None = None, *_: Any, **__: Any) -> Comm:
        """As in mpi4py, a subclass gets its communicator without calling `__init__`."""
        if not isinstance(comm, (Comm, type(None))):
            raise TypeError(f"expecting a Comm, got {type(comm).__name__}")
        self = super().__new__(cls)
        self._shared = None if comm is None else comm._shared
        return self

    def __init__(self, comm: Comm | None = None) -> None:
        pass

    def __bool__(self) -> bool:
        return self._shared is not None

    def __eq__(self, other: object) -> bool:
        return isinstance(other, Comm) and self._shared is other._shared

    def __hash__(self) -> int:
        return hash(self._shared)

    def __reduce__(self) -> tuple[Any, ...]:
        for name, predefined in PREDEFINED.items():
            if self == predefined:
                return _predefined, (name,)
        raise ValueError("cannot serialize a communicator that is not predefined")

    def __copy__(self) -> Comm:
        return self._like(self._shared)

    def __deepcopy__(self, _memo: object) -> Comm:
        return self._like(self._shared)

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
        return load("info", "info_of")(self._context.hints)

    def Set_info(self, info: object) -> None:
        self._context.hints.update(load("info", "hints_of")(info))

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
            constants.HOST: constants.PROC_NULL,
            constants.IO: constants.ANY_SOURCE,
            constants.WTIME_IS_GLOBAL: 0,
            constants.APPNUM: int(os.environ.get(APPNUM_VARIABLE, 0)),
            constants.LASTUSEDCODE: constants.ERR_LASTCODE,
            constants.UNIVERSE_SIZE: world.blocks.ranks,
        }

    def Get_errhandler(self) -> Errhandler:
        self._require()
        return ERRORS_RETURN

    def Set_errhandler(self, errhandler: Errhandler) -> None:
        self._require()
        if errhandler is not ERRORS_RETURN:
            raise Unsupported("other error handlers than ERRORS_RETURN")

    @staticmethod
    def Get_parent() -> Comm:
        return COMM_NULL

    def Abort(self, errorcode: int = 0) -> NoReturn:
        status = errorcode % 256 or int(errorcode != 0)
        world.report_failure(status, f"has called Abort({errorcode})")
        os._exit(status)

    def Dup(self, info: object = None) -> Comm:
        duplicate = self._like(self._context.duplicate())
        if info:
            Comm.Set_info(duplicate, info)
        self._copy_attributes(duplicate)
        return duplicate

    def Idup(self, info: object = None) -> tuple[Comm, Request]:
        return Comm.Dup(self, info), request_for(Operation(is_done=True))

    Clone = Dup_with_info = Dup
    Idup_with_info = Idup

    def Create(self, group: Group) -> Comm:
        return _plain(self._context.derive(None, self._checked(group)))

    def Create_group(self, group: Group, tag: int = 0) -> Comm:
        """Only the group's members call it, so it is counted apart from the other derivations."""
        members = self._checked(group)
        return _plain(self._context.derive((integer_of(tag), members), members))

    def Split(self, color: int = 0, key: int = 0) -> Comm:
        color = integer_of(color)
        if color < 0 and color != UNDEFINED:
            raise MpiError(ERR_ARG, f"a color is a number from 0 or UNDEFINED, not {color}")
        return self._split(None if color == UNDEFINED else color, key)

    def Split_type(self, split_type: int, key: int = 0, info: object = None) -> Comm:
        if split_type not in (COMM_TYPE_SHARED, UNDEFINED):
            raise Unsupported("other types than COMM_TYPE_SHARED in Split_type")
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
        return _plain(context.derive(None, tuple(context.members[rank] for rank in ranks)))

    def _checked(self, group: Group) -> tuple[int, ...]:
        members = members_of(group)
        if not set(members) <= set(self._context.members):
            raise MpiError(ERR_GROUP, "the group has ranks that the communicator lacks")
        return members

    def _like(self, context: Context | None) -> Comm:
        comm = Comm.__new__(type(self))
        comm._shared = context
        return comm


@methods_from("cartesian", "Cart_map Create_cart")
class Intracomm(Comm):
    pass


def _plain(context: Context | None) -> Comm:
    """As in mpi4py, only a duplicate keeps the class that a program has derived."""
    return Intracomm()._like(context)


def _predefined(name: str) -> Comm:
    return PREDEFINED[name]


COMM_NULL = Comm()
COMM_SELF = _plain(Context(SELF_CONTEXT, (world.rank,), "MPI_COMM_SELF"))
COMM_WORLD = _plain(Context(WORLD_CONTEXT, tuple(range(world.blocks.ranks)), "MPI_COMM_WORLD"))
PREDEFINED = {"COMM_NULL": COMM_NULL, "COMM_SELF": COMM_SELF, "COMM_WORLD": COMM_WORLD}
