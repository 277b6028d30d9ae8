"""python3 racer.py listen|connect ADDRESS DIRECTORY RACES CREATIONS

Two of these claim a free lock at the same moment, in lockstep over a socket, and count how many of
them win each round. They use the lock's own file operations but skip its check of the mount, so
that the result shows whether a mount must be refused. The listener prints the counts as JSON.
"""
from __future__ import annotations

import collections
import json
import os
import socket
import sys
import time

from flockstep._lock import rules
from flockstep._lock.directory import LockDirectory
from flockstep._lock.identity import new_holder
from flockstep._lock.names import State

PORT = 7130
role, address, directory, races, creations = sys.argv[1:]


def connect() -> socket.socket:
    if role == "listen":
        return socket.create_server((address, PORT)).accept()[0]
    while True:
        try:
            return socket.create_connection((address, PORT))
        except ConnectionRefusedError:
            time.sleep(0.1)


def exchange(value: bool = False) -> bool:
    peer.sendall(bytes([value]))
    return bool(peer.recv(1)[0])


def await_free(lock: LockDirectory, token: int) -> State:
    """Both sides know which token comes next, so they can tell that a listing is stale."""
    while not isinstance(state := lock.list(), State) or state.holder or state.token != token:
        counts["stale listings"] += 1
        lock.refresh()
    return state


def contend(kind: str, lock: LockDirectory, state: State | None) -> int:
    """Plays one round, frees the lock, and returns the number of winners."""
    held = rules.claim(state or State(0, ""), new_holder(30_000))
    exchange()
    try:
        has_won = lock.swap(state, held) if state else lock.create(held)
    except OSError as error:
        has_won = False
        counts[f"errors ({error.strerror})"] += 1
    winners = has_won + exchange(has_won)
    counts[f"{kind} with {winners} winners"] += 1
    counts[f"{kind} won by the listener"] += has_won
    if has_won:
        lock.swap(held, rules.release(held))
    exchange()
    return winners


peer = connect()
peer.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
counts: collections.Counter[str] = collections.Counter()
os.listdir(directory)
for number in range(int(creations)):
    contend("creations", LockDirectory(f"{directory}/{number}.lock"), None)
raced, token = LockDirectory(f"{directory}/raced.lock"), 0
for _ in range(int(races) + 1):
    kind, state = ("races", await_free(raced, token)) if token else ("creations", None)
    token += contend(kind, raced, state) > 0
print(json.dumps(counts))
