"""The closing line about the calls that wrote to standard error, which the script does not see."""
from __future__ import annotations

import shlex

from .._inference.notices import print_notice


def counted(count: int, noun: str) -> str:
    return f"{count} {noun}" if count == 1 else f"{count} {noun}s"


def report_warnings(output: str, counts: list[int | None]) -> None:
    """`counts` has the number of warnings of each such call, or None if it is unknown."""
    if not counts:
        return
    total = sum(filter(None, counts))
    at_least = "at least " if None in counts else ""
    what = f" {at_least}{counted(total, 'warning')}" if total else ""
    command = shlex.join(["flockstep", "results", output, "--print", "--tag"])
    print_notice(
        f"{counted(len(counts), 'call')} wrote{what} to standard error. To see that text "
        f"without the calls' standard output, run: {command} >/dev/null"
    )
