"""The rules of the lock, as pure functions. src/host/lock/rules/protocol.ts explains each."""
from __future__ import annotations

import math
import re
from typing import NamedTuple

from .._constants import (
    LOCK_BEATS_PER_TTL, LOCK_HEARTBEAT_MS_MAX, LOCK_OVERDUE_BEATS, LOCK_RECORDED_SILENCE_MS_MIN,
    LOCK_TTL_MS_DEFAULT, RECONNECT_MS_MAX,
)
from .names import Holder, State

_LOCAL = "ext[234]|xfs|btrfs|zfs|f2fs|bcachefs|tmpfs|ramfs|overlay"
_SMB = "cifs|smb3|smbfs|smbnetfs"
_OBJECT_STORE = (
    "s3fs|goofys|geesefs|mountpoint-s3|gcsfuse|blobfuse2?|rclone|ossfs2?|cosfs|davfs|https?:.*"
)


class Watch(NamedTuple):
    """What a waiter has seen."""

    state: State
    is_alone: bool
    silent_ms: float
    unseen_ms: float
    has_moved: bool = False


def heartbeat_ms(ttl_ms: int) -> int:
    return min(LOCK_HEARTBEAT_MS_MAX, ttl_ms // LOCK_BEATS_PER_TTL)


def overdue_ms(ttl_ms: int) -> float:
    return LOCK_OVERDUE_BEATS * heartbeat_ms(ttl_ms)


def initial_state(wall_ms: float) -> State:
    return State(max(0, int(wall_ms)), "")


def nonce_of(state: State) -> str | None:
    return None if state.holder is None else state.holder.nonce


def heartbeat(held: State) -> State:
    return held._replace(beat=held.beat + 1, silent_ms=0)


def claim(state: State, holder: Holder) -> State:
    if nonce_of(state) == holder.nonce:
        return heartbeat(state)
    return State(state.token + 1, state.releaser, 0, 0, holder)


def release(held: State) -> State:
    return State(held.token, nonce_of(held) or "")


def abandon(held: State) -> State:
    return State(held.token, held.releaser)


def explain_miss(held: State, listed: State | None) -> str:
    """Why a holder's rename found no file: renamed, stale, released, deleted or taken."""
    if listed is None:
        return "deleted"
    if listed.releaser == nonce_of(held):
        return "released"
    if nonce_of(listed) != nonce_of(held):
        return "stale" if listed.token < held.token else "taken"
    return "renamed" if (listed.beat, listed.silent_ms) > (held.beat, held.silent_ms) else "stale"


def successor_of(held: State, states: list[State]) -> State | None:
    own = [state for state in states if explain_miss(held, state) in ("renamed", "released")]
    return next(reversed(own or states), None)


def observe(
    watch: Watch | None, states: list[State], elapsed_ms: float, has_failed: bool = False
) -> Watch | None:
    if not states:
        return None
    state, is_alone = states[0], len(states) == 1
    if state.holder is None:
        return Watch(state, is_alone, 0, 0)
    if watch is None:
        return Watch(state, is_alone, state.silent_ms, math.inf)
    is_same_holder = nonce_of(watch.state) == nonce_of(state)
    if not is_same_holder or watch.state.beat != state.beat:
        unseen_ms = elapsed_ms if watch.is_alone else math.inf
        return Watch(state, is_alone, state.silent_ms, unseen_ms, watch.is_alone or is_same_holder)
    counted_ms = 0 if has_failed else min(elapsed_ms, heartbeat_ms(state.holder.ttl_ms))
    silent_ms = max(watch.silent_ms + counted_ms, state.silent_ms)
    return Watch(state, is_alone, silent_ms, watch.unseen_ms + elapsed_ms - counted_ms)


def date(watch: Watch, age_ms: float) -> Watch:
    if watch.unseen_ms != math.inf or watch.state.silent_ms > 0:
        return watch
    return watch._replace(unseen_ms=max(0, age_ms - watch.silent_ms))


def silence_limit_ms(watch: Watch, ttl_ms: int, is_local: bool) -> float:
    if is_local or ttl_ms < LOCK_TTL_MS_DEFAULT:
        return ttl_ms
    return max(ttl_ms, min(watch.unseen_ms, RECONNECT_MS_MAX))


def decide(watch: Watch, waiter: Holder, status: str, is_local: bool) -> str:
    """Returns claim, remove, busy or wait. `status` is alive, dead or unknown."""
    owner = watch.state.holder
    take = "claim" if watch.is_alone else "remove"
    if owner is None or owner.nonce == waiter.nonce:
        return take
    if status == "alive":
        return "busy"
    if status == "dead" and owner.scope == "process":
        return take
    if watch.silent_ms >= silence_limit_ms(watch, owner.ttl_ms, is_local):
        return take
    return "busy" if watch.has_moved else "wait"


def is_overdue(watch: Watch) -> bool:
    owner = watch.state.holder
    return owner is not None and watch.silent_ms >= overdue_ms(owner.ttl_ms)


def record_silence(watch: Watch) -> State | None:
    state = watch.state
    if state.holder is None or watch.silent_ms - state.silent_ms < LOCK_RECORDED_SILENCE_MS_MIN:
        return None
    return state._replace(silent_ms=int(watch.silent_ms))


def is_local_type(mount_type: str) -> bool:
    return re.fullmatch(_LOCAL, mount_type) is not None


def unsafe_kind(mount_type: str, source: str) -> str | None:
    """The kind of a mount on which a rename can have two winners, or None."""
    driver = source if mount_type == "fuse" else mount_type.removeprefix("fuse.")
    if re.fullmatch(_SMB, driver):
        return "an SMB share"
    return "an object store" if re.fullmatch(_OBJECT_STORE, driver) else None


def find_mount(mountinfo: str, device: str) -> tuple[str, str] | None:
    """The type and source of the mount with this device number (`MAJOR:MINOR`)."""
    for fields in (line.split(" ") for line in mountinfo.split("\n")):
        if fields[2:3] == [device]:
            start = fields.index("-") + 1
            return fields[start], fields[start + 1]
    return None
