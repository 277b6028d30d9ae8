"""The rules of the lock, as pure functions. src/host/lock/rules/protocol.ts explains each."""
from __future__ import annotations

import re
from typing import NamedTuple

from .names import Holder, State

HEARTBEAT_MS_MAX = 2000
RECORDED_SILENCE_MS_MIN = 500
_SMB = "cifs|smb3|smbfs|smbnetfs"
_OBJECT_STORE = (
    "s3fs|goofys|geesefs|mountpoint-s3|gcsfuse|blobfuse2?|rclone|ossfs2?|cosfs|davfs|https?:.*"
)


class Watch(NamedTuple):
    """What a waiter has seen."""

    state: State
    silent_ms: float
    has_moved: bool


def heartbeat_ms(ttl_ms: int) -> int:
    return min(HEARTBEAT_MS_MAX, ttl_ms // 4)


def overdue_ms(ttl_ms: int) -> float:
    return 1.5 * heartbeat_ms(ttl_ms)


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


def observe(watch: Watch | None, state: State, elapsed_ms: float) -> Watch:
    if state.holder is None:
        return Watch(state, 0, False)
    if watch is None or nonce_of(watch.state) != nonce_of(state) or watch.state.beat != state.beat:
        return Watch(state, state.silent_ms, watch is not None)
    silent_ms = watch.silent_ms + min(elapsed_ms, heartbeat_ms(state.holder.ttl_ms))
    return Watch(state, max(silent_ms, state.silent_ms), False)


def decide(watch: Watch, waiter: Holder, status: str) -> str:
    """Returns claim, busy or wait. `status` is running, dead or unknown."""
    owner = watch.state.holder
    if owner is None or owner.nonce == waiter.nonce:
        return "claim"
    if (status == "dead" and owner.scope == "process") or watch.silent_ms >= owner.ttl_ms:
        return "claim"
    return "busy" if watch.has_moved or status == "running" else "wait"


def is_overdue(watch: Watch) -> bool:
    owner = watch.state.holder
    return owner is not None and watch.silent_ms >= overdue_ms(owner.ttl_ms)


def record_silence(watch: Watch) -> State | None:
    state = watch.state
    if state.holder is None or watch.silent_ms - state.silent_ms < RECORDED_SILENCE_MS_MIN:
        return None
    return state._replace(silent_ms=int(watch.silent_ms))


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
