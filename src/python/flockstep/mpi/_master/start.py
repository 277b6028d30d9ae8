"""Starts a master: forks its ranks, meets the other masters, and supervises."""
from __future__ import annotations

import os
import signal
import sys
from collections.abc import Sequence

from ..._flockstep_error import FlockstepError
from .._blocks import Blocks
from .._rank.start import run_rank
from .children import Child, Pipes, fork_ranks
from .endpoint import Endpoint
from .meeting import AgentEnded, Meeting
from .options import USAGE, Options, parse, usage_error
from .placement import Placement, placement_of
from .supervisor import STOP_SIGNALS, Supervisor, stopped_by

# As in docs/reference/errors.md.
_STATUS_OF_CODE = {"E_USAGE": 2, "E_COMMAND": 2, "E_LIMIT": 78}
_STATUS_OTHERWISE = 70


class _Stopped(BaseException):
    """A stop signal has come before the ranks have begun."""


def main(arguments: Sequence[str]) -> int:
    """In a rank, it returns or raises as the program does."""
    try:
        options = parse(arguments)
        if options is None:
            print(USAGE, end="")
            return 0
        placement = placement_of(options)
        blocks = Blocks(options.ranks or placement.masters, placement.masters)
        if blocks.ranks < blocks.masters:
            raise usage_error(f"-n {blocks.ranks} is too few for {blocks.masters} masters")
        # The share of this master is known only in the group, whose threads forbid a later fork.
        forked = fork_ranks(len(blocks.ranks_of(0)))
    except FlockstepError as error:
        return _refuse(error)
    if isinstance(forked, Pipes):
        return run_rank(options.program, forked.to_rank, forked.from_rank)
    return _run_master(options, placement, blocks, forked)


def _run_master(
    options: Options, placement: Placement, blocks: Blocks, children: list[Child]
) -> int:
    for number in STOP_SIGNALS:
        if signal.getsignal(number) != signal.SIG_IGN:
            signal.signal(number, _stop)
    try:
        meeting = Meeting(options, placement, blocks) if blocks.masters > 1 else None
    except FlockstepError as error:
        return _refuse(error)
    except AgentEnded as ended:
        if ended.cause is not None:
            print(f"flockstep: {ended.cause}", file=sys.stderr)
        return ended.status
    except _Stopped as stopped:
        failure = stopped_by(stopped.args[0])
        print(f"flockstep: {failure.summary}", file=sys.stderr)
        return failure.status
    ranks = blocks.ranks_of(0 if meeting is None else meeting.master.rank)
    for surplus in children[len(ranks):]:
        surplus.discard()
    endpoints = [Endpoint(rank, child) for rank, child in zip(ranks, children)]
    status = Supervisor(blocks, endpoints, meeting).run()
    # Threads of the link still wait for the agent, which has ended.
    os._exit(status)


def _stop(number: int, _frame: object) -> None:
    raise _Stopped(number)


def _refuse(error: FlockstepError) -> int:
    print(f"flockstep: {error}", file=sys.stderr)
    return _STATUS_OF_CODE.get(error.code, _STATUS_OTHERWISE)
