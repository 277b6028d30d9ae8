"""What master 0 decides for all: when the ranks have finalized or ended, and why a run fails."""
from __future__ import annotations

from collections.abc import Callable

from ..._inference.notices import printable
from .._blocks import rank_name
from .._notices import (
    CHECK_MARK, ENDED, RUNNING, AllReached, CheckWarning, Decision, Exited, Failure, GivesUp,
    Leaves, Notice, PeerExited, Reached, Running, Signalled, Stuck,
)
from .._rank.variables import is_checking
from .waits import activity_lines, ranks_text

_CHECK_EXPLANATION = f"""\
  The calls marked {CHECK_MARK} block only because of --check, but may hang or fail in a real MPI.
  Why: MPI may block a send until it is received, and a collective until all ranks have called it.
  Fix: unless a hint above applies, use Sendrecv or Isend, receive every message, and call
  collectives in the same order on all ranks.
"""


def unlike_collectives(checksums: dict[int, dict[str, int] | None]) -> Failure | None:
    """A rank that only sends in a collective does not wait, so no deadlock shows its error."""
    groups: dict[str, list[tuple[int, int]]] = {}
    for rank in sorted(checksums):
        for group, checksum in (checksums[rank] or {}).items():
            groups.setdefault(group, []).append((rank, checksum))
    for (first, expected), *rest in groups.values():
        if others := [rank for rank, checksum in rest if checksum != expected]:
            return Failure(
                1,
                f"{ranks_text(others)} did not call the same collectives as {rank_name(first)}. "
                "Every rank of a communicator must make the same calls, with the same `root`",
            )
    return None


class Decisions:
    def __init__(self, masters: int, say: Callable[[str], None]) -> None:
        self._say = say
        self._stages = [RUNNING] * masters
        self._stage = RUNNING
        self._stuck: dict[int, Stuck] = {}
        self._has_failed = self._has_warned = self._has_parent_left = False
        # The first `sys.exit` with a bad status. It ends the run once no rank computes.
        self._exit: Failure | None = None
        self._exit_texts = {""}
        # The first TERM or HUP. A run whose ranks have handled it must not look complete.
        self._stop: Failure | None = None
        self._checksums: dict[int, dict[str, int] | None] = {}
        self._warning_keys: set[str] = set()

    def take(self, master: int, report: Notice) -> Decision | None:
        """Returns the notice for all masters that this report leads to, if any."""
        if self._has_failed:
            return None
        if isinstance(report, Failure):
            return self._fail(report)
        if isinstance(report, Exited):
            return self._note_exit(report)
        if isinstance(report, GivesUp):
            return self._fail(self._exit)
        if isinstance(report, Leaves):
            self._has_parent_left = True
            return report
        if isinstance(report, Signalled):
            self._stop = self._stop or Failure(128 + report.signal, report.summary)
            return report
        if isinstance(report, CheckWarning):
            if report.key not in self._warning_keys:
                self._warning_keys.add(report.key)
                self._say(printable(report.text))
            return None
        if isinstance(report, Running):
            self._stuck.pop(master, None)
            return None
        if isinstance(report, Stuck):
            self._stuck[master] = report
            return self._judge_waits()
        assert isinstance(report, Reached)
        return self._note_stage(master, report)

    def _note_exit(self, report: Exited) -> PeerExited:
        """The text of `sys.exit` is printed now, because the other ranks may go on for hours."""
        self._exit = self._exit or Failure(report.status, report.summary)
        if report.details not in self._exit_texts:
            self._exit_texts.add(report.details)
            self._say(report.details.removesuffix("\n"))
        return PeerExited(report.rank)

    def _note_stage(self, master: int, report: Reached) -> Decision | None:
        self._stages[master] = report.stage
        self._checksums.update(report.checksums)
        if min(self._stages) == self._stage:
            return None
        self._stage = min(self._stages)
        if self._stage == ENDED:
            if failure := self._exit or self._stop or unlike_collectives(self._checksums):
                return self._fail(failure)
        return AllReached(self._stage)

    def _fail(self, failure: Failure | None) -> Failure:
        assert failure is not None
        self._has_failed = True
        return failure

    def _judge_waits(self) -> Failure | None:
        """The reports are of different moments.

        If each master has received all that the others had sent before their reports, and no more,
        then nothing has woken a rank since.
        """
        stuck = self._stuck
        if len(stuck) < len(self._stages):
            return None
        for sender, report in stuck.items():
            received = [stuck[receiver].received[sender] for receiver in range(len(stuck))]
            if report.stage != self._stage or report.sent != received:
                return None
        if min(self._stages) == ENDED:
            return None
        if self._exit is not None:
            return self._fail(self._exit)
        activities = [(rank, text) for each in stuck.values() for rank, text in each.activities]
        lines = "".join(f"  {line}\n" for line in activity_lines(activities))
        if self._has_parent_left:
            summary = "the parent is exiting, so its idle spawned ranks were terminated"
            details = f"flockstep: all spawned ranks are waiting or polling\n{lines}"
            # With 0, the parent keeps its own exit status as under MPICH. Nobody knows it yet.
            status = int(is_checking())
            if not all(each.is_certain for each in stuck.values()):
                status, summary = 1, f"{summary}, although a thread or timer was still active"
            return self._fail(self._stop or Failure(status, summary, details))
        held = {rank for each in stuck.values() for rank in each.held}
        pollers = {rank for each in stuck.values() for rank in each.pollers}
        if pollers and not held:
            return None
        if held:
            lines += _CHECK_EXPLANATION
        # A rank that polls may wait for a file or a child, so it must take part in a held call.
        is_deadlock = not pollers or not pollers.isdisjoint(held)
        if is_deadlock and all(each.is_certain for each in stuck.values()):
            details = f"flockstep: all ranks are waiting or have exited\n{lines}"
            return self._fail(
                self._stop or Failure(1, "deadlock: no rank can make progress", details)
            )
        if not self._has_warned:
            self._has_warned = True
            doubt = (
                "all ranks are waiting, so this is a deadlock unless another thread or a timer "
                "unblocks one of them"
            )
            self._say(f"flockstep: {doubt}\n{lines}".rstrip())
        return None
