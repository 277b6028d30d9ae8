"""Says in words what ranks do."""
from __future__ import annotations

import itertools
from collections.abc import Iterable, Sequence

from .._blocks import rank_in_world, world_of, world_suffix

_LINES_MAX = 20
_RUNS_MAX = 8


def ranks_text(ranks: Sequence[int]) -> str:
    """For example "ranks 0 and 2 to 63". The global ranks must be in ascending order."""
    return ", and ".join(
        _text_within_world(list(map(rank_in_world, members))) + world_suffix(number)
        for number, members in itertools.groupby(ranks, world_of)
    )


def _text_within_world(ranks: Sequence[int]) -> str:
    runs: list[list[int]] = []
    for rank in ranks:
        if runs and runs[-1][-1] == rank - 1:
            runs[-1].append(rank)
        else:
            runs.append([rank])
    names = [
        name
        for run in runs
        for name in ([f"{run[0]} to {run[-1]}"] if len(run) > 2 else map(str, run))
    ]
    *others, last = names if len(names) <= _RUNS_MAX else [*names[:_RUNS_MAX], "others"]
    listed = f"{', '.join(others)} and {last}" if others else last
    return f"{'rank' if len(ranks) == 1 else 'ranks'} {listed}"


def activity_lines(activities: Iterable[tuple[int, str]]) -> list[str]:
    """One line for the ranks that do the same. Rare activities come first, as likely causes."""
    alike: dict[str, list[int]] = {}
    for rank, activity in sorted(activities):
        alike.setdefault(activity, []).append(rank)
    ordered = sorted(alike.items(), key=lambda each: len(each[1]))
    lines = [f"{ranks_text(ranks)}: {activity}" for activity, ranks in ordered]
    left_out = sum(len(ranks) for _, ranks in ordered[_LINES_MAX:])
    return lines[:_LINES_MAX] + ([f"and {left_out} more ranks"] if left_out else [])
