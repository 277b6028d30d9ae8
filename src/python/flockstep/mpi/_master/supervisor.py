"""Runs a master until all ranks have ended, or one failure has ended them."""
from __future__ import annotations

import collections
import contextlib
import errno
import math
import os
import signal
import threading
import time
from collections.abc import Sequence

from ..._flockstep_error import FlockstepError
from ..._inference.notices import printable
from .._blocks import Blocks
from .._frames import NOTICE, Frame
from .._notices import (
    ENDED, OUTLIVED, RUNNING, AllReached, Attached, CheckWarning, Collectives, CrashHint, Exited,
    Exits, Fails, Failure, Finalizes, GivesUp, Leaves, Notice, PeerExited, Proceed, Reached, Report,
    RoundWanted, Running, Signalled, Spawn, Stuck, TestFailed, notice_in,
)
from .._rank.variables import RANK_VARIABLE
from .._store import STORE_FAILED_STATUS, Store
from .batching import Batcher
from .decisions import Decisions, unlike_collectives
from .endpoint import Endpoint
from .link import Link
from .meeting import Meeting
from .options import in_own_terms
from .router import Router
from .signals import (
    PASSED_SIGNALS, STOP_SECONDS, STOP_SIGNALS, WARNING_SIGNALS, PendingSignals, exit_soon,
    handle_unless_ignored,
)
from .spawns import Spawns
from .waits import activity_lines, ranks_text
from .wrapped import has_real_mpi4py

# How long a rank of a failed run may take for its own end, or for handling a stop signal.
_GRACE_SECONDS = 3
# How long a master that has failed waits for the word of master 0, and for its killed ranks.
_LAST_WAIT_SECONDS = 15
_LAST_WAIT_SECONDS_IF_STOPPED = 5
# Waiting messages beyond this lie in files.
_MEMORY_BYTES = 32 * 1024 * 1024
_TICK_SECONDS = 1
# A real MPI takes longer than this to initialize, so even the shortest program is seen.
_SEARCH_SECONDS_MIN = 0.01
# The share of a CPU that the search for it may use, in a rank with many or large processes.
_SEARCH_SHARE_MAX = 0.02


def stopped_by(number: int) -> Failure:
    summary = f"the master on {os.uname().nodename} was stopped by {signal.Signals(number).name}"
    return Failure(128 + number, summary, signal=number)


class Supervisor:
    def __init__(
        self, blocks: Blocks, endpoints: Sequence[Endpoint], meeting: Meeting | None,
        earlier_spawns: int = 0,
    ):
        self._blocks, self._initial, self._meeting = blocks, endpoints, meeting
        self._store = Store(_MEMORY_BYTES)
        self._router = Router(blocks, endpoints, self._store, self)
        woken, self._wake = os.pipe2(os.O_NONBLOCK | os.O_CLOEXEC)
        self._router.watch(woken, self._take_wakeups)
        self._link = None if meeting is None else Link(meeting.master, self._store, self._wake)
        self._number = blocks.master_of(endpoints[0].rank)
        self._batcher = (
            None if self._link is None else Batcher(self._link.forward, self._router.active_ranks)
        )
        self._spawns = Spawns(blocks, self._number, self._router, earlier_spawns)
        # The checksums of spawned ranks that have ended, for the comparison with their parents.
        self._spawned_checksums: dict[int, dict[str, int] | None] = {}
        self._decisions = Decisions(blocks.masters, self._say)
        # The frames of ranks that have passed to and from each master.
        self._sent, self._received = [0] * blocks.masters, [0] * blocks.masters
        self._own_stage = self._stage_of_all = RUNNING
        self._last_stuck: Stuck | None = None
        self._last_lines: list[str] = []
        self._exited_peers: list[PeerExited | Leaves] = []
        self._failure: Failure | None = None
        # How often this master has got each stop signal, and the last one that its ranks have got.
        self._signals_got: collections.Counter[int] = collections.Counter()
        self._signals_passed: dict[int, Signalled] = {}
        self._pending_signals = PendingSignals()
        self._is_decided = False
        self._search_at = 0 if self._number == 0 and blocks.ranks > 1 else math.inf
        self._kill_at = self._give_up_at = math.inf

    @property
    def _endpoints(self) -> list[Endpoint]:
        return [*self._initial, *self._spawns]

    @property
    def failure(self) -> Failure | None:
        return self._failure

    def run(self) -> int:
        """Returns the exit status."""
        signal.set_wakeup_fd(self._wake, warn_on_full_buffer=False)
        handle_unless_ignored((signal.SIGCHLD, *PASSED_SIGNALS), lambda *_: None)
        handle_unless_ignored(STOP_SIGNALS, self._limit_writes)
        for endpoint in self._endpoints:
            self._router.start(endpoint)
        self._check_children()
        tick_at = time.monotonic()
        while not self._is_over():
            now = time.monotonic()
            batch_at = math.inf if self._batcher is None else self._batcher.due_at
            if self._batcher is not None and now >= batch_at:
                self._batcher.end_burst()
            elif now >= tick_at:
                tick_at = now + _TICK_SECONDS
                self._tick()
            elif now >= self._pending_signals.due_at:
                self._pass_due_signal()
            elif now >= self._search_at:
                self._search_for_real_mpi()
            else:
                due_at = min(tick_at, batch_at, self._pending_signals.due_at, self._search_at)
                self._router.turn(due_at - now)
            if self._store.error is not None:
                summary = f"the master on {os.uname().nodename} {self._store.error}"
                self._fail(Failure(STORE_FAILED_STATUS, summary))
        self._finish()
        return 0 if self._failure is None else self._failure.status

    def _limit_writes(self, number: int, _frame: object) -> None:
        """Handles a stop signal, which the loop cannot see while a write blocks it."""
        handle_unless_ignored(STOP_SIGNALS, lambda *_: None)
        outputs = self._router.stdout, self._router.stderr

        def exit_if_blocked() -> None:
            time.sleep(STOP_SECONDS)
            while time.monotonic() - min(each.writing_since for each in outputs) < STOP_SECONDS:
                time.sleep(_TICK_SECONDS)
            os._exit(128 + number)

        threading.Thread(target=exit_if_blocked, daemon=True).start()

    def _is_over(self) -> bool:
        if self._failure is None:
            return self._stage_of_all == ENDED
        have_ended = all(endpoint.has_ended for endpoint in self._endpoints)
        return (self._is_decided and have_ended) or time.monotonic() >= self._give_up_at

    def _tick(self) -> None:
        if time.monotonic() >= self._kill_at:
            self._signal_ranks(signal.SIGKILL)
        # No SIGCHLD tells of a program that has outlived its wrapper.
        self._check_children()
        if self._failure is not None:
            return
        for endpoint in self._endpoints:
            endpoint.expire_wait(self._router.bytes_queued(endpoint))
        activities = self._activities()
        lines = activity_lines(activities)
        if self._meeting is not None and lines != self._last_lines:
            self._meeting.publish(lines)
        self._last_lines = lines
        stuck = self._stuck(activities)
        if stuck != self._last_stuck:
            self._last_stuck = stuck
            self._report(stuck or Running())
        if stuck is not None:
            self._stop_if_stalled()

    def _stop_if_stalled(self) -> None:
        """Ranks that have handled TERM or HUP, and now wait, must not wait for a silent master."""
        stop = next(iter(self._signals_passed.values()), None)
        if stop and self._link is not None and self._link.stalled_seconds >= STOP_SECONDS:
            self._fail(Failure(128 + stop.signal, stop.summary, signal=stop.signal))

    def _search_for_real_mpi(self) -> None:
        """Watches the first rank until it has imported flockstep's mpi4py."""
        first, cpu_before = self._initial[0], time.thread_time()
        if first.is_attached or first.has_ended or self._failure is not None:
            self._search_at = math.inf
            return
        if has_real_mpi4py(first.child.pid):
            what = (
                "imported the real mpi4py, so each rank would run alone as rank 0 of 1. In your "
                "command, append to PYTHONPATH instead of replacing it, and do not use "
                "python -I or -E"
            )
            self._fail(Failure(1, f"{first.name} {what}"))
        pause = (time.thread_time() - cpu_before) / _SEARCH_SHARE_MAX
        self._search_at = time.monotonic() + max(pause, _SEARCH_SECONDS_MIN)

    def _stuck(self, activities: list[tuple[int, str]]) -> Stuck | None:
        # After TERM or HUP, an exit handler may be writing the checkpoint.
        waits = [
            each.wait
            for each in self._endpoints
            if not each.has_ended and (self._signals_passed or not each.lingers)
        ]
        if None in waits:
            return None
        is_certain = all(wait and wait.is_certain for wait in waits)
        sent, received = self._sent.copy(), self._received.copy()
        pollers, held = [], []
        for each in self._endpoints:
            if each.wait is not None and not each.has_ended:
                if each.wait.is_polling:
                    pollers.append(each.rank)
                if each.wait.held_for is not None:
                    held += [each.rank, *each.wait.held_for]
        return Stuck(self._stage_of_all, activities, is_certain, sent, received, pollers, held)

    def _activities(self) -> list[tuple[int, str]]:
        activities = [(each.rank, each.activity) for each in self._endpoints]
        return activities + [(rank, "ended") for rank in self._spawns.last_ended]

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
        self._pending_signals.close()
        if self._link is not None and self._meeting is not None:
            if self._failure is None:
                self._meeting.publish(activity_lines(self._activities()))
            self._exit_on_stop()
            # The ranks of other masters may still need these messages.
            seconds = self._meeting.call_deadline_seconds if self._failure is None else 0
            # A master that has not heard of the run's end would otherwise wait forever.
            if not self._link.flush(seconds):
                self._meeting.master.give_up()
            self._meeting.end(is_good=self._failure is None)

    def _exit_on_stop(self) -> None:
        """The ranks are gone, so a stop signal cuts short the waits for masters and the server."""
        handle_unless_ignored((signal.SIGINT,), signal.SIG_DFL)
        if not self._signals_got:
            return handle_unless_ignored(STOP_SIGNALS, signal.SIG_DFL)
        is_repeated = self._signals_got[signal.SIGINT] > 1
        status = 0 if self._failure is None else self._failure.status
        exit_soon(status, _GRACE_SECONDS if is_repeated else STOP_SECONDS)

    # --- What the router reports ---

    def take_of_rank(self, endpoint: Endpoint, notice: Notice) -> None:
        if endpoint.has_ended:
            return
        if isinstance(notice, Attached):
            self._attach(endpoint, notice.pid)
        elif isinstance(notice, Finalizes):
            endpoint.finalize()
            self._check_stage()
        elif isinstance(notice, (Fails, Exits)):
            failure = Failure(notice.status, f"{endpoint.name} {notice.what}", notice.details)
            if isinstance(notice, Fails):
                self._fail(failure._replace(is_abort=notice.is_abort), spared=endpoint)
            else:
                self._note_exit(endpoint, failure)
        elif isinstance(notice, TestFailed):
            self._say(
                f"flockstep: {endpoint.name} failed a test and is now blocked in an MPI call. "
                f"The test runner may never report this failure:\n{notice.text}"
            )
        elif isinstance(notice, (CheckWarning, GivesUp)):
            self._report(notice)
        elif isinstance(notice, Collectives):
            endpoint.collectives = notice.checksums
        elif isinstance(notice, Spawn) and self._failure is None:
            self._spawns.start(endpoint, notice, len(self._endpoints))
        elif isinstance(notice, CrashHint):
            endpoint.crash_hint = notice.text
        elif isinstance(notice, Leaves):
            endpoint.child.status = 0
            self._report(notice)
            os.write(self._wake, bytes([signal.SIGCHLD]))

    def _attach(self, endpoint: Endpoint, pid: int) -> None:
        if endpoint.is_in_program:
            what = (
                "imported MPI in a second Python process while the first was still running or had "
                "crashed, so the run was aborted. Use MPI in only one process per rank at a time"
            )
            return self._fail(Failure(1, f"{endpoint.name} {what}"))
        if endpoint.is_attached and endpoint.parents:
            what = "started a second MPI program, but a spawned command can run only one"
            return self._fail(Failure(1, f"{endpoint.name} {what}"))
        endpoint.attach(pid)
        if endpoint.parents:
            for each in self._spawns.note_attached(endpoint):
                self._start_late(each)
        elif endpoint.program > 0:
            self._start_late(endpoint)
            self._check_stage()

    def _start_late(self, endpoint: Endpoint) -> None:
        self._router.start(endpoint)
        for notice in self._exited_peers:
            self._router.tell(endpoint, notice)

    def forward(self, ranks_by_master: dict[int, list[int]], frame: Frame) -> None:
        assert self._batcher is not None
        if self._failure is None:
            for master in ranks_by_master:
                self._sent[master] += 1
            self._batcher.add(ranks_by_master, frame)

    def lose_output(self, error: OSError) -> None:
        self._fail(_lost_output(error))

    def _take_wakeups(self, numbers: bytes) -> None:
        for number in sorted(set(numbers), key=lambda each: each == signal.SIGCHLD):
            if number == signal.SIGINT:
                self._signals_got[number] += 1
                self._fail(stopped_by(number))
            elif number in STOP_SIGNALS:
                self._signals_got[number] += 1
                signalled = Signalled(number, self._signals_got[number], stopped_by(number).summary)
                self._pass_on(signalled)
                self._report(signalled)
            elif number in WARNING_SIGNALS:
                self._pending_signals.add(number)
            elif number == signal.SIGCHLD:
                self._pending_signals.check_sentinel()
                self._check_children()
        if self._link is not None:
            try:
                self._take_arrivals(self._link)
            except FlockstepError as error:
                self._lose_link(error)

    def _pass_on(self, signalled: Signalled) -> None:
        """A signal that has reached several masters is passed to each rank once."""
        last = self._signals_passed.get(signalled.signal)
        if last is None or signalled.times > last.times:
            self._signals_passed[signalled.signal] = signalled
            self._pending_signals.add(signalled.signal)

    def _pass_due_signal(self) -> None:
        number = self._pending_signals.take_due()
        if number is None:
            return
        if number not in WARNING_SIGNALS:
            return self._signal_ranks(number)
        for endpoint in self._endpoints:
            endpoint.warn(number)

    # --- The ends of ranks ---

    def _check_children(self) -> None:
        for endpoint in self._endpoints:
            status = None if endpoint.has_ended else endpoint.child.check()
            if status is None:
                continue
            self._router.drain(endpoint)
            # A signal that kills a shell leaves its program alive, if that handles it.
            if -status in PASSED_SIGNALS and endpoint.wrapped and endpoint.wrapped.is_alive():
                continue
            self._router.drain(endpoint)
            self._router.close(endpoint)
            is_unfinished = endpoint.is_in_program and not endpoint.has_finalized
            endpoint.stage = ENDED
            if self._spawns.takes_end(endpoint, _describe_end(status)):
                continue
            if status != 0 and endpoint.exited_at is None:
                self._judge_bad_end(endpoint, status)
            elif status == 0 and endpoint.wrapped and is_unfinished:
                self._fail(Failure(1, f"the program of {endpoint.name} crashed or was killed"))
        for ended in self._spawns.remove_ended():
            is_orderly = self._failure is None and all(each.exited_at is None for each in ended)
            checksums = {each.rank: each.collectives for each in ended}
            if is_orderly:
                self._spawned_checksums.update(checksums)
                if failure := unlike_collectives(checksums):
                    self._fail(failure)
        self._check_stage()

    def _judge_bad_end(self, endpoint: Endpoint, status: int) -> None:
        """An executed command cannot announce its `sys.exit`, which shows only in its status."""
        failure = _ended_badly(endpoint, status)
        passed = self._signals_passed.get(failure.status - 128)
        if passed is not None:
            failure = Failure(failure.status, passed.summary, signal=passed.signal)
        # The program has ended in order, and the signal has hit its wrapper or its last moment.
        is_late_signal = -status in PASSED_SIGNALS and endpoint.collectives is not None
        if is_late_signal or (status > 0 and not endpoint.is_in_program):
            self._note_exit(endpoint, failure)
        else:
            self._fail(failure)

    def _check_stage(self) -> None:
        self._spawns.release_finalized()
        stage = min(each.stage for each in self._initial)
        if stage == ENDED and not all(each.has_ended for each in self._spawns):
            stage = OUTLIVED
        if stage > self._own_stage and self._failure is None:
            self._own_stage = stage
            checksums = [(each.rank, each.collectives) for each in self._initial]
            self._report(Reached(stage, [*checksums, *self._spawned_checksums.items()]))

    def _note_exit(self, endpoint: Endpoint, failure: Failure) -> None:
        """Under MPI this rank would wait for the others, which may still print the reason."""
        endpoint.exited_at = time.monotonic()
        self._report(Exited(endpoint.rank, failure.status, failure.summary, failure.details))

    # --- Between masters ---

    def _take_arrivals(self, link: Link) -> None:
        for master, frame in link.arrivals():
            if frame.kind != NOTICE:
                self._received[master] += 1
                self._router.deliver(frame)
            elif isinstance(notice := notice_in(frame.body), RoundWanted):
                link.join_round(notice)
            else:
                self._take_of_master(master, notice)

    def _report(self, report: Report) -> None:
        # A rank's last messages must arrive before the news of its exit.
        if self._batcher is not None:
            self._batcher.flush()
        if self._link is not None and self._number != 0:
            self._link.tell([0], report)
        else:
            self._take_of_master(0, report)

    def _take_of_master(self, master: int, notice: Notice) -> None:
        if self._number != 0:
            self._follow(notice)
        elif (decision := self._decisions.take(master, notice)) is not None:
            # A launcher ends all tasks when one has failed, so the cause is printed first.
            self._follow(decision)
            if self._link is not None:
                self._link.tell(range(1, self._blocks.masters), decision)

    def _follow(self, decision: Notice) -> None:
        if isinstance(decision, Failure):
            self._decide(decision, is_own=self._number == 0)
        elif isinstance(decision, Signalled):
            self._pass_on(decision)
        elif isinstance(decision, (PeerExited, Leaves)):
            self._exited_peers.append(decision)
            for endpoint in self._endpoints:
                self._router.tell(endpoint, decision)
        elif isinstance(decision, AllReached):
            self._stage_of_all = decision.stage
            if self._link is not None and decision.stage == ENDED:
                self._link.discard()
            for endpoint in self._initial:
                if endpoint.awaits_others and endpoint.stage <= decision.stage:
                    endpoint.awaits_others = False
                    self._router.tell(endpoint, Proceed())

    def _lose_link(self, error: FlockstepError) -> None:
        assert self._link is not None and self._meeting is not None
        if self._stage_of_all == ENDED:
            return
        gone = self._link.gone if error.reason == "view" else []
        summary = in_own_terms(str(error))
        if gone:
            ranks = ranks_text([rank for each in gone for rank in self._blocks.ranks_of(each)])
            hosts = ", ".join(dict.fromkeys(self._meeting.hosts[each] for each in gone))
            summary = (
                f"the master of {ranks} on {hosts} exited or stopped responding, "
                "so the run was aborted"
            )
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
            self._report(failure)

    def _decide(self, failure: Failure, is_own: bool) -> None:
        if self._is_decided:
            return
        self._is_decided = True
        if self._failure is None:
            self._end_ranks(failure, None)
        self._failure = failure
        self._router.drain_outputs()
        summary = printable(failure.summary)
        if is_own:
            if not _is_told_by_outer_master(failure):
                self._say(f"{failure.details}flockstep: {summary}")
            if self._meeting is not None:
                self._meeting.publish([summary, *self._last_lines], has_failed=True)
        elif self._meeting is not None and not self._meeting.placement.is_launched:
            where = f"; for details, see the output of the master on {self._meeting.hosts[0]}"
            self._say(f"flockstep: {summary}{where if failure.details else ''}")

    def _end_ranks(self, failure: Failure, spared: Endpoint | None) -> None:
        """A rank that has reported its own failure may still close its files."""
        self._failure = failure
        self._kill_at = time.monotonic() + _GRACE_SECONDS
        seconds = _LAST_WAIT_SECONDS_IF_STOPPED if self._signals_got else _LAST_WAIT_SECONDS
        self._give_up_at = time.monotonic() + seconds
        if self._link is not None:
            self._link.discard()
        for endpoint in self._endpoints:
            if endpoint is not spared and failure.signal not in self._signals_passed:
                endpoint.send_signal(failure.signal or signal.SIGKILL)

    def _signal_ranks(self, number: int) -> None:
        for endpoint in self._endpoints:
            endpoint.send_signal(number)

    def _say(self, text: str) -> None:
        with contextlib.suppress(OSError):
            self._router.stderr.say(text)


def _is_told_by_outer_master(failure: Failure) -> bool:
    """A run within a rank, such as that of an executor's workers, gets the signals of that rank."""
    stops = (stopped_by(number).summary for number in STOP_SIGNALS)
    return RANK_VARIABLE in os.environ and failure.summary in stops


def _ended_badly(endpoint: Endpoint, status: int) -> Failure:
    summary = f"{endpoint.name} {_describe_end(status)}"
    # A wrapper script reports the signal as its exit status.
    details = endpoint.crash_hint if signal.SIGSEGV in (-status, status - 128) else ""
    if status > 0:
        return Failure(status, summary, details)
    number = -status
    # A batch system sends its signal to all ranks, and the others may be handling it.
    return Failure(128 + number, summary, details, number if number in STOP_SIGNALS else 0)


def _describe_end(status: int) -> str:
    if status >= 0:
        return f"exited with status {status}"
    return f"was killed by signal {-status} ({signal.strsignal(-status)})"


def _lost_output(error: OSError) -> Failure:
    status = 128 + signal.SIGPIPE if error.errno == errno.EPIPE else 1
    return Failure(status, f"the output of the ranks cannot be written: {error.strerror}")
