"""`Spawn`: the root's master starts a new world, which is connected to the calling group."""
from __future__ import annotations

import functools
from typing import Any

from .._blocks import ranks_of_world, world_of
from .._master.processors import processors_here
from .._notices import Spawn
from .agreement import on_all
from .constants import ERR_SPAWN
from .context import Context, number_for
from .errors import MpiError
from .rounds import Round, run
from .variables import UNIVERSE_VARIABLE, count_in
from .world import world


@functools.cache
def universe_size() -> int:
    """Returns how many ranks the run has CPUs for, including those that it started with."""
    given = count_in("MPIEXEC_UNIVERSE_SIZE") or count_in(UNIVERSE_VARIABLE)
    return given or processors_here()


def parent_context() -> Context | None:
    if not world.parents:
        return None
    number = _context_number(world_of(world.rank))
    return Context(number, tuple(world.members), "MPI_COMM_PARENT", world.parents)


def spawn(context: Context, root: int, *arguments: Any) -> tuple[Context, list[int]]:
    """Returns the intercommunicator, and the number of ranks of each command.

    `arguments` are those of `Spawn_multiple`, which only the root reads. If they are invalid, the
    other ranks raise too, instead of waiting for the root.
    """
    is_root = context.is_root(root)
    invalid: list[Exception] = []

    def start() -> tuple[int, list[int]] | None:
        try:
            return _start(context.members, *arguments) if is_root else None
        except (TypeError, ValueError) as error:
            invalid.append(error)
            raise MpiError(ERR_SPAWN, f"the root passed an invalid argument: {error}") from None

    run(Round(context, "Spawn", root).barrier())
    try:
        number, counts = on_all(context, "Spawn", start)[context.checked_root(root)]
    except MpiError:
        if invalid:
            raise invalid[0] from None
        raise
    children = tuple(ranks_of_world(number, sum(counts)))
    return Context(_context_number(number), context.members, remote=children), counts


def _start(parents: tuple[int, ...], *arguments: Any) -> tuple[int, list[int]]:
    # These imports would slow the start of programs that never spawn.
    from .own_master import ensure_master
    from .spawn_arguments import commands_for

    commands = commands_for(*arguments)
    ensure_master()
    answer = world.engine().spawn(Spawn(0, parents, commands, processors_here(), universe_size()))
    if answer.error:
        raise MpiError(ERR_SPAWN, answer.error)
    return answer.world, [command.ranks for command in commands]


def _context_number(spawned_world: int) -> int:
    return number_for("spawn", spawned_world)
