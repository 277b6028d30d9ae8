"""The collectives that divide and connect groups, and return the context of a new communicator.

A result of None stands for COMM_NULL.
"""
from __future__ import annotations

import json
from typing import Any

from .agreement import on_all
from .constants import ERR_COMM, ERR_GROUP
from .context import Context, number_for, posted, require_intra
from .errors import MpiError
from .rounds import Round, run
from .world import world


def _values_of_groups(context: Context, kind: str, own: object) -> tuple[list[Any], list[Any]]:
    """Returns the values of this rank's group, and those of its peers."""
    pieces = run(Round(context.union, kind).allgather(json.dumps(own).encode()))
    values = [json.loads(bytes(piece)) for piece in pieces]
    local, remote = context.positions
    return values[local.start:local.stop], values[remote.start:remote.stop]


def split(context: Context, color: int | str | None, key: int) -> Context | None:
    def chosen(members: tuple[int, ...], given: list[Any]) -> tuple[int, ...]:
        ranks = [rank for rank, each in enumerate(given) if color is not None and each[0] == color]
        return tuple(members[rank] for rank in sorted(ranks, key=lambda rank: int(given[rank][1])))

    local, remote = _values_of_groups(context, "Split", [color, key])
    if not context.is_inter:
        return context.derive(None, chosen(context.members, local))
    return _between(context, chosen(context.members, local), chosen(context.remote, remote))


def subset(context: Context, members: tuple[int, ...]) -> Context | None:
    if not context.is_inter:
        return context.derive(None, members)
    # All ranks of a group pass the same members, so its first rank speaks for it.
    _, remote = _values_of_groups(context, "Create", members if context.rank == 0 else None)
    return _between(context, members, tuple(remote[0]))


def _between(parent: Context, members: tuple[int, ...], remote: tuple[int, ...]) -> Context | None:
    return parent.derive(None, members if remote else (), remote)


def merge(context: Context, is_high: bool) -> Context | None:
    local, remote = _values_of_groups(context, "Merge", is_high)
    if len(set(local)) > 1 or len(set(remote)) > 1:
        raise MpiError(ERR_COMM, "all ranks of a group must pass the same `high` to Merge")
    groups = sorted([(is_high, context.members), (remote[0], context.remote)])
    return context.derive(None, groups[0][1] + groups[1][1])


def connect(local: Context, leader: int, bridge: Any, remote_leader: int, tag: int) -> Context:
    """Joins two groups, whose leaders exchange messages on the communicator `bridge`."""
    is_leader = require_intra(local, "Create_intercomm").is_root(leader)
    own_number = local.duplicate().number

    def ask_remote_leader() -> Any:
        channel = bridge._context.for_leaders
        receive = channel.wanted(channel.checked_rank(remote_leader), tag)
        channel.send(json.dumps([own_number, local.members]).encode(), remote_leader, tag)
        world.engine().wait(posted(receive))
        return json.loads(bytes(receive.message.data))

    answers = on_all(local, "Create_intercomm", ask_remote_leader if is_leader else lambda: None)
    other_number, remote = answers[local.checked_root(leader)]
    require_disjoint(local.members, remote)
    number = number_for(sorted((own_number, other_number)))
    return Context(number, local.members, remote=tuple(remote))


def require_disjoint(members: tuple[int, ...], remote: tuple[int, ...]) -> None:
    if not remote or not set(members).isdisjoint(remote):
        raise MpiError(
            ERR_GROUP, "the groups of an intercommunicator must be non-empty and must not overlap"
        )
