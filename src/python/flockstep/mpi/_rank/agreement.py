"""Collective steps that fail on all ranks if they fail on one."""
from __future__ import annotations

import json
from collections.abc import Callable
from typing import Any

from .context import Context
from .errors import MpiError
from .rounds import Round, run


def on_all(context: Context, kind: str, action: Callable[[], object]) -> list[Any]:
    """Returns each rank's result, which must fit into JSON, or raises the first rank's error."""
    try:
        own = {"result": action()}
    except MpiError as error:
        own = {"error": error.args}
    pieces = run(Round(context, kind).allgather(json.dumps(own).encode()))
    outcomes = [json.loads(bytes(piece)) for piece in pieces]
    for outcome in outcomes:
        if "error" in outcome:
            raise MpiError(*outcome["error"])
    return [outcome["result"] for outcome in outcomes]


def on_first(context: Context, kind: str, action: Callable[[], object]) -> Any:
    """Rank 0 acts for all ranks, after all have arrived."""
    run(Round(context, kind).barrier())
    return on_all(context, kind, action if context.rank == 0 else lambda: None)[0]
