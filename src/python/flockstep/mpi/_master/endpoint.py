"""What a master knows about one of its ranks: what it does, and how it has ended."""
from __future__ import annotations

import math
import os
import time
from collections.abc import Sequence

from ..._inference.notices import printable
from .._blocks import rank_name
from .._notices import ENDED, IN_VAIN_SECONDS, RUNNING, Waiting
from .children import Child
from .wrapped import Wrapped


class Endpoint:
    def __init__(
        self, rank: int, child: Child, program: int = 0, parents: Sequence[int] = ()
    ) -> None:
        """A spawned rank has parents, and counts as part of their current program."""
        self.rank, self.child, self.parents = rank, child, parents
        self.name = f"{rank_name(rank)} on {os.uname().nodename}"
        self.stage = RUNNING + 2 * program
        # Whether it waits for all ranks to reach its stage.
        self.awaits_others = False
        # How many programs its wrapper has run before the current one.
        self.program = program
        # When it has exited with a status other than 0. Its threads and exit handlers may go on.
        self.exited_at: float | None = None
        # The checksums of its collectives, once its interpreter has ended in order.
        self.collectives: dict[str, int] | None = None
        # The rank's last notice of a wait, until its next frame or `expire_wait`.
        self.wait: Waiting | None = None
        self.wrapped: Wrapped | None = None
        self.is_attached = False
        self.crash_hint = ""
        self._wait_expires_at = math.inf

    @property
    def has_ended(self) -> bool:
        return self.stage == ENDED

    @property
    def is_in_program(self) -> bool:
        """Whether its interpreter still runs, or has ended by a crash or `os._exit`."""
        return self.is_attached and self.collectives is None

    @property
    def has_finalized(self) -> bool:
        return self.stage == 2 * self.program + 1

    @property
    def lingers(self) -> bool:
        """A thread or an exit handler may keep a rank alive for ever after `sys.exit`."""
        return self.exited_at is not None and time.monotonic() >= self.exited_at + IN_VAIN_SECONDS

    @property
    def activity(self) -> str:
        if self.has_ended:
            return "ended"
        return "computing or polling" if self.wait is None else printable(self.wait.text)

    def attach(self, pid: int) -> None:
        if self.is_attached:
            self.program += 1
            self.stage, self.awaits_others = 2 * self.program, True
        self.is_attached, self.collectives = True, None
        self.wrapped = None if pid == self.child.pid else Wrapped(pid, self.child.pid)

    def finalize(self) -> None:
        self.stage, self.awaits_others = 2 * self.program + 1, True

    def note_wait(self, wait: Waiting) -> None:
        self.wait = wait
        self._wait_expires_at = time.monotonic() + (wait.valid_seconds or math.inf)

    def expire_wait(self, bytes_queued: int) -> None:
        """A frame that the rank had not read yet may end its wait."""
        has_unread = self.wait is not None and self.wait.bytes_read != bytes_queued
        if has_unread or time.monotonic() >= self._wait_expires_at:
            self.wait = None

    def warn(self, number: int) -> None:
        """Passes on a signal after which the run goes on."""
        if self.wrapped is None or not self.wrapped.signal_alone(number):
            self.send_signal(number)

    def send_signal(self, number: int) -> None:
        self.child.send_signal(number)
        if self.wrapped is not None:
            self.wrapped.signal_if_outside_group(number)
