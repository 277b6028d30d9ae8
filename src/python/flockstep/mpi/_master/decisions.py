"""What master 0 decides for all: when the ranks have finalized or ended, and why a run fails."""
from __future__ import annotations

from typing import NamedTuple

from .._frames import Json
from .waits import activity_lines, ranks_text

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
        # The first `sys.exit` with a bad status. It ends the run once no rank computes.
        self._exit: Failure | None = None
        self._checksums: dict[int, int | None] = {}

    def take(self, master: int, report: Json) -> Json | None:
        """Returns the notice for all masters that this report leads to, if any."""
        if self._has_failed:
            return None
        if report["type"] == "failed":
            return self._fail(Failure(*report["failure"]))
        if report["type"] == "exited":
            self._exit = self._exit or Failure(*report["failure"])
            return None
        if report["type"] == "runs":
            self._stuck.pop(master, None)
            return None
        if report["type"] == "stuck":
            self._stuck[master] = report
            return self._judge_waits()
        self._stages[master] = report["stage"]
        self._checksums.update(report["checksums"])
        if min(self._stages) == self._stage:
            return None
        self._stage = min(self._stages)
        if self._stage == ENDED and self._exit is not None:
            return self._fail(self._exit)
        warning = self._unlike_collectives() if self._stage == ENDED else ""
        return {"type": "all-reached", "stage": self._stage, "warning": warning}

    def _unlike_collectives(self) -> str:
        """A rank that only sends in a collective does not wait, so no deadlock shows its error."""
        known = sorted(each for each in self._checksums.items() if each[1] is not None)
        others = [rank for rank, checksum in known if checksum != known[0][1]]
        if not others:
            return ""
        return (
            f"flockstep: warning: the collectives of {ranks_text(others)} on COMM_WORLD, or their "
            f"roots, were not those of rank {known[0][0]}, so the results may be wrong"
        )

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
        if self._exit is not None:
            return self._fail(self._exit)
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
