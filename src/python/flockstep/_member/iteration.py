"""The client's side of `Master.iterate`. The agent has the rules, and gives instructions."""
from __future__ import annotations

import functools
import io
from typing import Any, Callable

from .._constants import REASON_CHARACTERS_MAX
from .._flockstep_error import FlockstepError, without_middle
from .collectives import Collectives
from .messages import Membership
from .pack import Json
from .program import describe_program, digest_of_until
from .states import decode_state, encode_state
from .transfer import Transfer, value_of
from .unpack import unpack


class IterationError(Exception):
    """Raised on every member when `step` or `until` of `Master.iterate` raises an exception.

    On the member where it occurred, the original exception is the `__cause__`.

    Attributes:
        rank: The rank of that member.
        host: The host of that member.
        name: The name of the original exception's class.
        message: The message of the original exception.
    """

    def __init__(self, rank: int, host: str, name: str, message: str) -> None:
        super().__init__(rank, host, name, message)
        self.rank: int = rank
        self.host: str = host
        self.name: str = name
        self.message: str = message

    def __str__(self) -> str:
        return f"rank {self.rank} on {self.host} raised {self.name}: {self.message}"


class Iterations:
    def __init__(self, transfer: Transfer, collectives: Collectives) -> None:
        self._lines, self._transfer, self._collectives = transfer.lines, transfer, collectives
        # The members of the round whose step is running.
        self.round: Membership | None = None

    def run(
        self, first: object, step: Callable[[Any, int, int], object],
        until: Callable[[Any], object], version: object, store_interval: float, compare_code: bool,
    ) -> Any:
        if not callable(step) or not callable(until):
            raise FlockstepError("E_USAGE", "iterate: `step` and `until` must be functions")
        if not isinstance(store_interval, (int, float)) or not 0 <= store_interval < 1e9:
            raise FlockstepError("E_USAGE", "iterate: `store_interval` must be a number of seconds")
        if not isinstance(compare_code, bool):
            raise FlockstepError("E_USAGE", "iterate: `compare_code` must be True or False")
        try:
            packed = b"".join(encode_state(first).packed())
            report = describe_program(first, step, version)
            report["until"] = digest_of_until(until)
        except FlockstepError as error:
            raise FlockstepError(error.code, f"iterate: {error.text}") from error.__cause__
        interval = int(1000 * store_interval)
        report.update(compareCode=compare_code, canHold=True, storeIntervalMs=interval)
        try:
            return self._follow(report, packed, step, until)
        except (FlockstepError, IterationError):
            raise
        except BaseException:
            self._lines.say(None, type="iterate-end")
            raise

    def _follow(
        self, report: Json, first: bytes, step: Callable[[Any, int, int], object],
        until: Callable[[Any], object],
    ) -> Any:
        """Each attempt at a round reads its state anew, so a step may change the one it gets."""
        state: Any = None
        # What a step has returned becomes the held state only once the agent accepts its round.
        held = returned = first
        raised: dict[int, Exception] = {}
        while True:
            instruction = self._transfer.ask(None, type="iterate", **report)["instruction"]
            action, rank = instruction["action"], instruction.get("rank")
            if action == "return":
                return state
            if action == "throw":
                name, message = instruction["error"]["name"], instruction["error"]["message"]
                raise IterationError(rank, instruction["host"], name, message) from raised.get(rank)
            is_reading, raised = action == "until", {}
            try:
                if action == "step":
                    report, returned = self._run_step(instruction, functools.partial(step, state))
                    continue
                if action == "send":
                    packed = self._transfer.carry([held], with_sha256=True)
                    report = {"payload": None, "packed": packed}
                    continue
                # The former state is freed before the next one is read. Rank 0 reads its own state
                # back too, because keeping a copy would double its peak memory.
                state, held = None, returned if instruction.get("isHeld") else first
                state = _read_state(instruction.get("state"), held)
                is_reading = False
                report = {"isLast": bool(until(state))}
            except Exception as error:
                raised[rank] = error
                is_damaged = isinstance(error, FlockstepError) and error.code == "E_RECORD"
                report = {"error": _fields_of(error), "isUnreadable": is_reading and is_damaged}

    def _run_step(
        self, instruction: Json, step: Callable[[int, int], object]
    ) -> tuple[Json, bytes]:
        """Returns the report, and the packed state if this client is to hold it."""
        rank, members = instruction["rank"], tuple(instruction["members"])
        self._collectives.note_recovery(instruction["recovery"])
        self.round = Membership(rank, len(members), instruction["view"], members)
        try:
            following = step(rank, len(members))
        finally:
            self.round = None
        if rank != 0:
            return {}, b""
        if following is None:
            raise FlockstepError(
                "E_USAGE", "`step` must return the next state on rank 0, but returned None"
            )
        parts = encode_state(following)
        if instruction.get("hold"):
            return {}, b"".join(parts.packed())
        return self._transfer.fields_of_parts("payload", parts, with_sha256=True), b""


def _read_state(given: Json | None, held: bytes) -> Any:
    if given is None:
        return decode_state(unpack(io.BytesIO(held), len(held)))
    return decode_state(value_of(given["payload"], given.get("packed")))


def _fields_of(error: Exception) -> Json:
    texts = {"name": type(error).__name__, "message": str(error)}
    return {key: without_middle(text, REASON_CHARACTERS_MAX) for key, text in texts.items()}
