"""Runs a master until all ranks have ended, or one failure has ended them."""
from __future__ import annotations

import contextlib
import errno
import json
import math
import os
import signal
import time
from collections.abc import Sequence

from ..._flockstep_error import FlockstepError
from .._blocks import Blocks
from .._frames import MESSAGE, Json
from .decisions import ENDED, FINALIZED, RUNNING, Decisions, Failure
from .endpoint import Endpoint
from .link import Link
from .meeting import Meeting
from .router import Router
from .waits import activity_lines, ranks_text

STOP_SIGNALS = (signal.SIGHUP, signal.SIGINT, signal.SIGTERM)
_FORWARDED_SIGNALS = (signal.SIGUSR1, signal.SIGUSR2)
# How long a rank may take for its own end, or for handling a stop signal.
_GRACE_SECONDS = 3
# How long a master that has failed waits for the word of master 0, and for its killed ranks.
_LAST_WAIT_SECONDS = 15
# How long the other ranks may run after a `sys.exit` with a bad status.
_EXIT_SECONDS = 10
_TICK_SECONDS = 1


def stopped_by(number: int) -> Failure:
    summary = f"the master on {os.uname().nodename} was stopped by {signal.Signals(number).name}"
    return Failure(128 + number, summary, signal=number)


class Supervisor:
    def __init__(self, blocks: Blocks, endpoints: Sequence[Endpoint], meeting: Meeting | None):
        self._blocks, self._endpoints, self._meeting = blocks, endpoints, meeting
        self._router = Router(blocks, endpoints, self)
        woken, self._wake = os.pipe2(os.O_NONBLOCK | os.O_CLOEXEC)
        self._router.watch(woken, self._take_wakeups)
        self._link = None if meeting is None else Link(meeting.master, self._wake)
        self._number = blocks.master_of(endpoints[0].rank)
        self._decisions = Decisions(blocks.masters)
        # The messages of ranks that have passed to and from each master.
        self._sent, self._received = [0] * blocks.masters, [0] * blocks.masters
        self._own_stage = self._stage_of_all = RUNNING
        self._last_state: Json = {"type": "runs"}
        self._last_lines: list[str] = []
        self._failure: Failure | None = None
        # When the first `sys.exit` with a bad status ends the other ranks.
        self._exit: tuple[float, Failure] | None = None
        self._is_decided = False
        self._kill_at = self._give_up_at = math.inf

    def run(self) -> int:
        """Returns the exit status."""
        signal.set_wakeup_fd(self._wake, warn_on_full_buffer=False)
        for number in (signal.SIGCHLD, *STOP_SIGNALS, *_FORWARDED_SIGNALS):
            if signal.getsignal(number) != signal.SIG_IGN:
                signal.signal(number, lambda *_: None)
        for endpoint in self._endpoints:
            self._router.tell(endpoint, {"rank": endpoint.rank, "blocks": list(self._blocks)})
        self._check_children()
        tick_at = time.monotonic()
        while not self._is_over():
            if time.monotonic() >= tick_at:
                tick_at = time.monotonic() + _TICK_SECONDS
                self._tick()
            self._router.turn(max(0, tick_at - time.monotonic()))
        self._finish()
        return 0 if self._failure is None else self._failure.status

    def _is_over(self) -> bool:
        if self._failure is None:
            return self._stage_of_all == ENDED
        have_ended = all(endpoint.has_ended for endpoint in self._endpoints)
        return (self._is_decided and have_ended) or time.monotonic() >= self._give_up_at

    def _tick(self) -> None:
        if time.monotonic() >= self._kill_at:
            self._signal_ranks(signal.SIGKILL)
        if self._exit is not None and time.monotonic() >= self._exit[0]:
            self._fail(self._exit[1])
        if self._failure is not None:
            return
        activities = self._activities()
        lines = activity_lines(activities)
        if self._meeting is not None and lines != self._last_lines:
            self._meeting.publish(lines)
        self._last_lines = lines
        waits = [each.wait for each in self._endpoints if not each.has_ended]
        state: Json = {"type": "runs"}
        if None not in waits:
            state = {
                "type": "stuck",
                "stage": self._stage_of_all,
                "activities": activities,
                "is_certain": all(wait and wait["is_certain"] for wait in waits),
                "sent": self._sent.copy(),
                "received": self._received.copy(),
            }
        if state != self._last_state:
            self._last_state = state
            self._report(state)

    def _activities(self) -> list[tuple[int, str]]:
        return [(each.rank, _activity_of(each)) for each in self._endpoints]

    def _finish(self) -> None:
        if self._failure is not None:
            self._signal_ranks(signal.SIGKILL)
            self._decide(self._failure, is_own=True)
        self._router.drain_outputs()
        try:
            self._router.stdout.flush()
            self._router.stderr.flush()
        except OSError as error:
            self._failure = self._failure or _lost_output(error)
        for endpoint in self._endpoints:
            endpoint.child.release()
        if self._link is not None and self._meeting is not None:
            if self._failure is None:
                self._meeting.publish(activity_lines(self._activities()))
            self._link.flush()
            self._meeting.end(is_good=self._failure is None)

    # --- What the router reports ---

    def take_of_rank(self, endpoint: Endpoint, notice: Json) -> None:
        if notice["type"] == "waits":
            endpoint.note_wait(notice)
        elif notice["type"] == "finalizes":
            endpoint.has_finalized = True
            self._check_stage()
        elif notice["type"] == "fails":
            summary = f"{_name_of(endpoint)} {notice['what']}"
            self._fail(Failure(notice["status"], summary, notice["details"]), spared=endpoint)
        elif notice["type"] == "exits":
            summary = f"{_name_of(endpoint)} {notice['what']}"
            self._note_exit(endpoint, Failure(notice["status"], summary, notice["details"]))
        elif notice["type"] == "collectives":
            endpoint.collectives = notice["checksum"]

    def forward(self, ranks_by_master: dict[int, list[int]], body: bytes) -> None:
        assert self._link is not None
        if self._failure is None:
            for master in ranks_by_master:
                self._sent[master] += 1
            self._link.forward(ranks_by_master, body)

    def lose_output(self, error: OSError) -> None:
        self._fail(_lost_output(error))

    def _take_wakeups(self, numbers: bytes) -> None:
        for number in sorted(set(numbers), key=lambda each: each == signal.SIGCHLD):
            if number in STOP_SIGNALS:
                self._fail(stopped_by(number))
            elif number in _FORWARDED_SIGNALS:
                self._signal_ranks(number)
            elif number == signal.SIGCHLD:
                self._check_children()
        while self._link is not None and not self._link.arrivals.empty():
            arrival = self._link.arrivals.get()
            if isinstance(arrival, FlockstepError):
                self._lose_link(arrival)
                continue
            master, (kind, ranks, body) = arrival
            if kind == MESSAGE:
                self._received[master] += 1
                self._router.deliver(ranks, body)
            else:
                self._take_of_master(master, json.loads(body))

    def _check_children(self) -> None:
        for endpoint in self._endpoints:
            status = None if endpoint.has_ended else endpoint.child.check()
            if status is not None:
                self._router.drain(endpoint)
            if status and not endpoint.has_exited:
                self._fail(_ended_badly(endpoint, status))
        self._check_stage()

    def _check_stage(self) -> None:
        stage = min(
            ENDED if each.has_ended else FINALIZED if each.has_finalized else RUNNING
            for each in self._endpoints
        )
        if stage > self._own_stage and self._failure is None:
            self._own_stage = stage
            checksums = [(each.rank, each.collectives) for each in self._endpoints]
            self._report({"type": "reached", "stage": stage, "checksums": checksums})

    def _note_exit(self, endpoint: Endpoint, failure: Failure) -> None:
        """Under MPI this rank would wait for the others, which may still print the reason."""
        endpoint.has_exited = True
        if self._exit is None:
            self._exit = (time.monotonic() + _EXIT_SECONDS, failure)
            self._report(failure.notice("exited"))

    # --- Between masters ---

    def _report(self, report: Json) -> None:
        if self._link is not None and self._number != 0:
            self._link.tell([0], report)
        else:
            self._take_of_master(0, report)

    def _take_of_master(self, master: int, notice: Json) -> None:
        if self._number == 0:
            decision = self._decisions.take(master, notice)
            if decision is None:
                return
            # A launcher ends all tasks when one has failed, so the cause is printed first.
            self._follow(decision)
            if self._link is not None and decision["type"] != "warning":
                self._link.tell(range(1, self._blocks.masters), decision)
        else:
            self._follow(notice)

    def _follow(self, decision: Json) -> None:
        if decision["type"] == "warning":
            self._say(decision["text"])
        elif decision["type"] == "all-fail":
            self._decide(Failure(*decision["failure"]), is_own=self._number == 0)
        else:
            if self._number == 0 and decision["warning"]:
                self._say(decision["warning"])
            self._stage_of_all = decision["stage"]
            for endpoint in self._endpoints:
                if endpoint.has_finalized:
                    self._router.tell(endpoint, {"type": "finalized"})

    def _lose_link(self, error: FlockstepError) -> None:
        assert self._link is not None and self._meeting is not None
        if self._stage_of_all == ENDED:
            return
        gone = self._link.gone if error.reason == "view" else []
        summary = str(error)
        if gone:
            ranks = ranks_text([rank for each in gone for rank in self._blocks.ranks_of(each)])
            hosts = ", ".join(dict.fromkeys(self._meeting.hosts[each] for each in gone))
            summary = f"the master of {ranks} on {hosts} is gone"
        failure = self._failure or Failure(self._meeting.master.exit_code or 1, summary)
        # If only a message has failed, the others can still be told.
        if not gone and self._meeting.master.exit_code is None:
            self._fail(failure)
        else:
            self._decide(failure, is_own=True)

    # --- Failures ---

    def _fail(self, failure: Failure, spared: Endpoint | None = None) -> None:
        """Master 0 chooses one of the failures, so that all masters end with its status."""
        if self._failure is None:
            self._end_ranks(failure, spared)
            self._report(failure.notice("failed"))

    def _decide(self, failure: Failure, is_own: bool) -> None:
        if self._is_decided:
            return
        self._is_decided = True
        if self._failure is None:
            self._end_ranks(failure, None)
        self._failure = failure
        self._router.drain_outputs()
        if is_own:
            self._say(f"{failure.details}flockstep: {failure.summary}")
            if self._meeting is not None:
                self._meeting.publish([failure.summary, *self._last_lines], has_failed=True)
        elif self._meeting is not None and not self._meeting.placement.is_launched:
            where = f"; see the master on {self._meeting.hosts[0]}" if failure.details else ""
            self._say(f"flockstep: {failure.summary}{where}")

    def _end_ranks(self, failure: Failure, spared: Endpoint | None) -> None:
        """A rank that has reported its own failure may still close its files."""
        self._failure = failure
        self._kill_at = time.monotonic() + _GRACE_SECONDS
        self._give_up_at = time.monotonic() + _LAST_WAIT_SECONDS
        for endpoint in self._endpoints:
            if endpoint is not spared:
                endpoint.child.send_signal(failure.signal or signal.SIGKILL)

    def _signal_ranks(self, number: int) -> None:
        for endpoint in self._endpoints:
            endpoint.child.send_signal(number)

    def _say(self, text: str) -> None:
        with contextlib.suppress(OSError):
            self._router.stderr.say(text)


def _name_of(endpoint: Endpoint) -> str:
    return f"rank {endpoint.rank} on {os.uname().nodename}"


def _activity_of(endpoint: Endpoint) -> str:
    if endpoint.has_ended:
        return "ended"
    return "computing or polling" if endpoint.wait is None else f"waiting {endpoint.wait['text']}"


def _ended_badly(endpoint: Endpoint, status: int) -> Failure:
    if status > 0:
        return Failure(status, f"{_name_of(endpoint)} has ended with status {status}")
    number = -status
    summary = f"{_name_of(endpoint)} was ended by signal {number} ({signal.strsignal(number)})"
    # A batch system sends its signal to all ranks, and the others may be handling it.
    return Failure(128 + number, summary, signal=number if number in STOP_SIGNALS else 0)


def _lost_output(error: OSError) -> Failure:
    status = 128 + signal.SIGPIPE if error.errno == errno.EPIPE else 1
    return Failure(status, f"the output of the ranks cannot be written: {error.strerror}")
