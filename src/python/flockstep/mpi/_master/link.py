"""Carries frames between masters, as messages of a group. Its threads report through one queue."""
from __future__ import annotations

import contextlib
import json
import os
import queue
import threading
from collections.abc import Iterable
from typing import Union

from ..._flockstep_error import FlockstepError
from ..._member.lines import in_background
from ..._member.master import Master
from .._frames import MESSAGE, NOTICE, Frame, Json, Parser, head_of, notice_frame

# A frame with the master that has sent it, or the reason why the link has failed.
Arrival = Union[tuple[int, Frame], FlockstepError]

# One message carries at most this much of the stream to a master.
_MESSAGE_BYTES_MAX = 256 * 1024 * 1024
# A larger value travels as a file.
_FILE_BYTES_MIN = 32 * 1024
# A longer wait would make `status` and `why` take the masters for a deadlock while ranks compute.
_RECEIVE_SECONDS = 1.5
_FLUSH_SECONDS = 30


class Link:
    def __init__(self, master: Master, wake: int) -> None:
        """`wake` gets a byte for each arrival."""
        self._master, self._wake = master, wake
        self._group = master.communicator()
        self.rank, self.size = self._group.rank, self._group.size
        self.arrivals: queue.SimpleQueue[Arrival] = queue.SimpleQueue()
        self._changed = threading.Condition()
        # What waits for each master. A master has an entry while a thread sends to it.
        self._outboxes: dict[int, list[bytes]] = {}
        # The frames for all masters that wait for the next round.
        self._shared: list[bytes] = []
        self._rounds_wanted = 0
        in_background(self._receive)
        in_background(self._take_part_in_rounds)

    @property
    def gone(self) -> list[int]:
        members = self._master.members
        return [rank for rank, each in enumerate(self._group.members) if each not in members]

    def tell(self, masters: Iterable[int], notice: Json) -> None:
        for master in masters:
            self._send(master, notice_frame(notice))

    def forward(self, ranks_by_master: dict[int, list[int]], body: bytes) -> None:
        """Only a collective has several receivers. Its tag is unique, so its order is free."""
        is_for_all = len(ranks_by_master) == self.size - 1 > 1
        if is_for_all and _FILE_BYTES_MIN < len(body) < _MESSAGE_BYTES_MAX:
            ranks = [rank for each in ranks_by_master.values() for rank in each]
            with self._changed:
                self._shared.append(head_of(MESSAGE, ranks, len(body)) + body)
                self._changed.notify_all()
        else:
            for master, ranks in ranks_by_master.items():
                self._send(master, head_of(MESSAGE, ranks, len(body)), body)

    def flush(self) -> None:
        with self._changed:
            self._changed.wait_for(lambda: not self._outboxes, _FLUSH_SECONDS)

    def _send(self, master: int, *parts: bytes) -> None:
        with self._changed:
            if master not in self._outboxes:
                in_background(self._send_all, master)
            self._outboxes.setdefault(master, []).extend(parts)

    def _send_all(self, master: int) -> None:
        while True:
            with self._changed:
                parts, self._outboxes[master] = self._outboxes[master], []
                if not parts:
                    del self._outboxes[master]
                    self._changed.notify_all()
                    return
            stream = b"".join(parts)
            try:
                for at in range(0, len(stream), _MESSAGE_BYTES_MAX):
                    self._group.send(master, 0, stream[at:at + _MESSAGE_BYTES_MAX])
            except FlockstepError as error:
                self._report_unless_gone(error)

    def _receive(self) -> None:
        parsers = [Parser() for _ in range(self.size)]
        current = self._group
        while True:
            try:
                source, _, data = current.receive(deadline=_RECEIVE_SECONDS)
            except FlockstepError as error:
                if self._is_about_newcomer(error):
                    current = self._master.communicator()
                elif error.reason != "deadline":
                    return self._report(error)
                continue
            for frame in parsers[source].feed(data):
                notice = json.loads(frame.body) if frame.kind == NOTICE else {}
                if notice.get("type") != "round":
                    self._report((source, frame))
                    continue
                with self._changed:
                    self._rounds_wanted = max(self._rounds_wanted, notice["number"])
                    self._changed.notify_all()

    def _take_part_in_rounds(self) -> None:
        """In a round of the group, a large frame is written once and read by all."""
        others = [master for master in range(self.size) if master != self.rank]
        done = 0
        while True:
            with self._changed:
                self._changed.wait_for(lambda: self._shared or self._rounds_wanted > done)
                own = self._shared.pop(0) if self._shared else None
            done += 1
            if own is not None:
                self.tell(others, {"type": "round", "number": done})
            try:
                given = self._exchange(own)
            except FlockstepError as error:
                return self._report_unless_gone(error)
            for master in others:
                for frame in Parser().feed(given[master] or b""):
                    self._report((master, frame))

    def _exchange(self, own: bytes | None) -> list[bytes | None]:
        while True:
            try:
                return self._master.exchange(own)
            except FlockstepError as error:
                if not self._is_about_newcomer(error):
                    raise

    def _is_about_newcomer(self, error: FlockstepError) -> bool:
        """A master that was started once too often joins the group, and leaves it at once."""
        return error.reason == "view" and not self.gone

    def _report_unless_gone(self, error: FlockstepError) -> None:
        """Only a receive tells a master that is lost from one that has finished."""
        if error.reason != "view":
            self._report(error)

    def _report(self, arrival: Arrival) -> None:
        self.arrivals.put(arrival)
        with contextlib.suppress(BlockingIOError):
            os.write(self._wake, b"\0")
