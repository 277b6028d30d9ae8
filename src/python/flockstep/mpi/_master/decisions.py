"""What master 0 decides for all: when the ranks have finalized or ended, and why a run fails."""
from __future__ import annotations

from typing import NamedTuple

from .._frames import Json
from .waits import activity_lines

# The stages of a master, by the least advanced of its ranks.
RUNNING, FINALIZED, ENDED = range(3)


class Failure(NamedTuple):
    status: int
    # One line.
    summary: str
    # What is printed only once, before the summary.
    details: str = ""
    # The ranks get this signal, and time to handle it. With 0, they are killed.
    signal: int = 0

    def notice(self, kind: str) -> Json:
        return {"type": kind, "failure": list(self)}


class Decisions:
    def __init__(self, masters: int) -> None:
        self._stages = [RUNNING] * masters
        self._stage = RUNNING
        self._stuck: dict[int, Json] = {}
        self._has_failed = self._has_warned = False

    def take(self, master: int, report: Json) -> Json | None:
        """Returns the notice for all masters that this report leads to, if any."""
        if self._has_failed:
            return None
        if report["type"] == "failed":
            return self._fail(Failure(*report["failure"]))
        if report["type"] == "runs":
            self._stuck.pop(master, None)
            return None
        if report["type"] == "stuck":
            self._stuck[master] = report
            return self._judge_waits()
        self._stages[master] = report["stage"]
        if min(self._stages) == self._stage:
            return None
        self._stage = min(self._stages)
        return {"type": "all-reached", "stage": self._stage}

    def _fail(self, failure: Failure) -> Json:
        self._has_failed = True
        return failure.notice("all-fail")

    def _judge_waits(self) -> Json | None:
        """The reports are of different moments.

        If each master has received all that the others had sent before their reports, and no more,
        then nothing has woken a rank since.
        """
        stuck = self._stuck
        if len(stuck) < len(self._stages):
            return None
        for sender, report in stuck.items():
            received = [stuck[receiver]["received"][sender] for receiver in range(len(stuck))]
            if report["stage"] != self._stage or report["sent"] != received:
                return None
        if min(self._stages) == ENDED:
            return None
        activities = [(rank, text) for each in stuck.values() for rank, text in each["activities"]]
        lines = "".join(f"  {line}\n" for line in activity_lines(activities))
        if all(each["is_certain"] for each in stuck.values()):
            details = f"flockstep: all ranks wait or have ended\n{lines}"
            return self._fail(Failure(1, "deadlock: no rank can go on", details))
        if self._has_warned:
            return None
        self._has_warned = True
        doubt = "all ranks wait, so this is a deadlock unless another thread or a timer acts"
        return {"type": "warning", "text": f"flockstep: {doubt}\n{lines}".rstrip()}
