"""The limits on processes and threads, which Node does not name when it cannot start a thread."""
from __future__ import annotations

import glob
import os
import re
from typing import Iterator, NamedTuple

from .._flockstep_error import FlockstepError

# With a limit this high, counting the user's threads is not worth the time.
_TASKS_PLENTY = 16384
# An agent with Node's default pool, its lock process, and the thread that reads from it.
_TASKS_OF_AGENT = 18
# CAP_SYS_ADMIN and CAP_SYS_RESOURCE. Like root, they are exempt from the user's limit.
_EXEMPT = 1 << 21 | 1 << 24


class _TaskLimit(NamedTuple):
    free: int
    most: int
    name: str

    def __str__(self) -> str:
        return f"only {self.free} of {self.most} processes and threads are left here ({self.name})"


def text_or_empty(path: str) -> str:
    try:
        with open(path, errors="surrogateescape") as file:
            return file.read()
    except OSError:
        return ""


def _field(name: str, text: str) -> str:
    found = re.search(rf"^{name}\s+(\w+)", text, re.MULTILINE)
    return found[1] if found else "0"


def _user_limits() -> Iterator[_TaskLimit]:
    most = _field("Max processes", text_or_empty("/proc/self/limits"))
    rights = int(_field("CapEff:", text_or_empty("/proc/self/status")), 16)
    # The root of a user namespace, as in a rootless container, is not exempt.
    is_outermost = text_or_empty("/proc/self/uid_map").split() in ([], ["0", "0", "4294967295"])
    is_exempt = is_outermost and (os.getuid() == 0 or rights & _EXEMPT)
    if most.isdigit() and 0 < int(most) < _TASKS_PLENTY and not is_exempt:
        states = map(text_or_empty, glob.glob("/proc/[0-9]*/status"))
        ours = (state for state in states if int(_field("Uid:", state)) == os.getuid())
        used = sum(int(_field("Threads:", state)) for state in ours)
        yield _TaskLimit(max(0, int(most) - used), int(most), "ulimit -u")


def control_groups(controller: str) -> Iterator[tuple[int, str]]:
    """The cgroup version and the directory of this process's group, and of each ancestor."""
    for kind, path in re.findall(r"(?m)^\d+:([\w,]*):(/.*)", text_or_empty("/proc/self/cgroup")):
        if not kind or controller in kind.split(","):
            names = os.path.normpath(f"/sys/fs/cgroup/{kind}{path}").split("/")
            for end in range(4, len(names) + 1):
                yield 1 if kind else 2, "/".join(names[:end])


def _group_limits() -> Iterator[_TaskLimit]:
    for _, group in control_groups("pids"):
        most = text_or_empty(f"{group}/pids.max").strip()
        if most.isdigit():
            free = max(0, int(most) - int(text_or_empty(f"{group}/pids.current") or 0))
            yield _TaskLimit(free, int(most), f"{group}/pids.max, which systemd calls TasksMax")


def _tightest_limit() -> _TaskLimit | None:
    limits = (*_user_limits(), *_group_limits())
    return min((limit for limit in limits if limit.free < _TASKS_PLENTY), default=None)


def require_room_for_agent() -> None:
    limit = _tightest_limit()
    if limit is not None and limit.free < _TASKS_OF_AGENT:
        raise FlockstepError(
            "E_LIMIT",
            f"the process limit is too low: flockstep needs to start {_TASKS_OF_AGENT} threads, "
            f"but {limit}",
        )


def with_task_limit(reason: str) -> str:
    """The reason why a process or thread has not started, with the limit that may be behind it."""
    limit = _tightest_limit()
    return reason if limit is None else f"{reason}; {limit}"
