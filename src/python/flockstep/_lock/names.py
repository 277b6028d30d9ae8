"""The state of a lock, and the file name that stores it. See docs/internals/lock.md."""
from __future__ import annotations

import re
from typing import NamedTuple

# These limits keep a name within the 255 bytes that file systems allow.
USER_LENGTH, HOST_LENGTH, JOB_LENGTH = 32, 48, 32


class Holder(NamedTuple):
    ttl_ms: int
    user: str
    host: str
    job: str
    pid: int
    start_ticks: int
    pid_space: str
    scope: str
    nonce: str


class State(NamedTuple):
    """The lock is free if `holder` is None."""

    token: int
    releaser: str
    beat: int = 0
    silent_ms: int = 0
    holder: Holder | None = None


def label_of(text: str, length: int) -> str:
    """Reduces a text to characters that are safe in a file name and on a terminal."""
    return re.sub(r"(?a)[^\w.@\[\]-]", "_", text)[:length]


def format_name(state: State) -> str:
    if state.holder is None:
        return f"v1,free,{state.token},{state.releaser}"
    return ",".join(map(str, ("v1,held", *state[:4], *state.holder)))


_NUMBER = "(0|[1-9][0-9]{0,14})"
_LABEL = r"([\w.@\[\]-]*)"
_NONCE = "[0-9a-f]{12}"
_FREE = f"v1,free,{_NUMBER},({_NONCE}|)"
_HELD = (
    f"(?a)v1,held,{_NUMBER},({_NONCE}|),{_NUMBER},{_NUMBER},{_NUMBER},{_LABEL},{_LABEL},{_LABEL},"
    f"{_NUMBER},{_NUMBER},{_LABEL},(process|command),({_NONCE})"
)
_LATER_VERSION = "v([2-9]|[1-9][0-9]+),(free|held),"


def parse_name(name: str) -> State | None:
    if found := re.fullmatch(_FREE, name):
        return State(int(found[1]), found[2])
    if not (found := re.fullmatch(_HELD, name)):
        return None
    token, releaser, beat, silent, ttl, user, host, job, pid, start, *rest = found.groups()
    holder = Holder(int(ttl), user, host, job, int(pid), int(start), *rest)
    return State(int(token), releaser, int(beat), int(silent), holder)


def read_listing(names: list[str]) -> list[State] | str:
    """The states in a listing, oldest first, or else "empty", "foreign" or "newer"."""
    if any(re.match(_LATER_VERSION, name) for name in names):
        return "newer"
    states = [state for state in map(parse_name, sorted(names)) if state is not None]
    if not states:
        return "foreign" if names else "empty"
    return sorted(states, key=lambda each: (each.token, not each.holder, each.beat, each.silent_ms))


def describe_holder(holder: Holder) -> str:
    job = f", batch job {holder.job}" if holder.job else ""
    return f"{holder.user} on {holder.host} (process {holder.pid}{job})"
