"""Reads durations as the `flockstep` command does, and derives the outage timeout from options."""
from __future__ import annotations

import os
import re
from typing import Mapping

from ._constants import CLUSTER_TIMEOUT_SECONDS_DEFAULT, OUTAGE_TIMEOUT_SECONDS_DEFAULT
from ._constants import TTL_SECONDS_DEFAULT

_UNIT_SECONDS = {"s": 1, "m": 60, "h": 3600, "d": 86400}
# The forms of sbatch's --time, as days, hours, minutes and seconds.
_CLOCK_TIMES = (r"(\d+)-(\d+)(?::(\d+))?(?::(\d+))?", r"()(?:(\d+):)?(\d+):(\d+)")


def seconds_in(text: str) -> float | None:
    """Reads a duration such as 30, 10m or 0:10:00. Returns None for anything else."""
    if found := re.fullmatch(r"(\d+(?:\.\d+)?)([smhd]?)", text):
        return float(found[1]) * _UNIT_SECONDS.get(found[2], 1)
    for form in _CLOCK_TIMES:
        if found := re.fullmatch(form, text):
            parts = zip(found.groups("0"), "dhms")
            return sum(int(number or 0) * _UNIT_SECONDS[unit] for number, unit in parts)
    return None


def _option_text(options: Mapping[str, object], name: str) -> str:
    return str(options.get(name) or os.environ.get(f"FLOCKSTEP_{name.upper()}", ""))


def member_ttl_seconds(options: Mapping[str, object]) -> float:
    """An invalid value counts as none, because the `flockstep` command reports it."""
    return seconds_in(_option_text(options, "member_ttl")) or TTL_SECONDS_DEFAULT


def outage_timeout_seconds(options: Mapping[str, object]) -> float:
    """As in coordinator/members/outage-policy.ts. It is 0 if the options ask to fail quickly."""
    if given := seconds_in(_option_text(options, "outage_timeout")):
        return given
    ttl = member_ttl_seconds(options)
    proof = seconds_in(_option_text(options, "cluster_timeout")) or CLUSTER_TIMEOUT_SECONDS_DEFAULT
    fails_fast = _option_text(options, "fail_fast").lower() in ("1", "true", "yes", "on")
    if fails_fast or ttl < TTL_SECONDS_DEFAULT or proof < CLUSTER_TIMEOUT_SECONDS_DEFAULT:
        return 0
    return max(OUTAGE_TIMEOUT_SECONDS_DEFAULT, 2 * ttl + proof)
