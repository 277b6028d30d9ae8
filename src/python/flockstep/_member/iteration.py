"""The client's side of `Master.iterate`. The agent has the rules, and gives instructions."""
from __future__ import annotations

import functools
import hashlib
import io
import types
from typing import Any, Callable, Iterable

from .._flockstep_error import REASON_CHARACTERS_MAX, FlockstepError, without_middle
from .collectives import Collectives
from .lines import Lines
from .messages import Place
from .pack import Json, Parts
from .transfer import Transfer, value_of
from .unpack import unpack

_LITERALS = int, float, complex, str, bytes, slice


class IterationError(Exception):
    """`step` or `until` has raised an exception on `rank`. There, it is the `__cause__`.

    `name` is the name of its class, and `message` its text.
    """

    def __init__(self, rank: int, host: str, name: str, message: str) -> None:
        super().__init__(rank, host, name, message)
        self.rank, self.host, self.name, self.message = rank, host, name, message

    def __str__(self) -> str:
        return f"rank {self.rank} on {self.host} has raised {self.name}: {self.message}"


class Iterations:
    def __init__(self, lines: Lines, transfer: Transfer, collectives: Collectives) -> None:
        self._lines, self._transfer, self._collectives = lines, transfer, collectives
        # The members of the round whose step is running.
        self.round: Place | None = None

    def run(
        self, first: object, step: Callable[[Any, int, int], object],
        until: Callable[[Any], object], version: object, store_interval: float,
    ) -> Any:
        if not callable(step) or not callable(until):
            raise FlockstepError("E_USAGE", "iterate: `step` and `until` are functions")
        if not isinstance(store_interval, (int, float)) or not 0 <= store_interval < 1e9:
            raise FlockstepError("E_USAGE", "iterate: `store_interval` is a number of seconds")
        packed = b"".join(_packed("the first state", first))
        program = {
            "first": _digest([packed]),
            "step": _digest([_text_of(step).encode(errors="backslashreplace")]),
            "version": _digest(_packed("version", version)),
        }
        report = {"program": program, "storeIntervalMs": int(1000 * store_interval)}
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
                    report = self._run_step(instruction, functools.partial(step, state))
                    continue
                given = instruction.get("state")
                if given is None:
                    state = unpack(io.BytesIO(first), len(first))
                else:
                    state = value_of(given["payload"], given.get("packed"))
                is_reading = False
                report = {"isLast": bool(until(state))}
            except Exception as error:
                raised[rank] = error
                is_damaged = isinstance(error, FlockstepError) and error.code == "E_RECORD"
                report = {"error": _fields_of(error), "isUnreadable": is_reading and is_damaged}

    def _run_step(self, instruction: Json, step: Callable[[int, int], object]) -> Json:
        rank, members = instruction["rank"], tuple(instruction["members"])
        self._collectives.note_recovery(instruction["recovery"])
        self.round = Place(rank, len(members), instruction["view"], members)
        try:
            following = step(rank, len(members))
        finally:
            self.round = None
        if rank == 0 and following is None:
            raise FlockstepError("E_USAGE", "the step of rank 0 must return the next state")
        return self._transfer.fields("payload", following) if rank == 0 else {}


def _packed(name: str, value: object) -> list[bytes | memoryview]:
    try:
        return Parts(value).packed()
    except FlockstepError as error:
        raise FlockstepError(error.code, f"iterate: {name}: {error.text}") from None


def _digest(chunks: Iterable[bytes | memoryview]) -> str:
    digest = hashlib.sha256()
    for chunk in chunks:
        digest.update(chunk)
    return digest.hexdigest()


def _text_of(function: Any) -> str:
    """Describes the code that runs. Its source file may have changed since Python has read it."""
    while isinstance(function, functools.partial):
        function = function.func
    texts = []
    if hasattr(function, "__wrapped__"):
        texts.append(_text_of(function.__wrapped__))
    if not hasattr(function, "__code__"):
        function = type(function).__call__
    if hasattr(function, "__code__"):
        defaults = function.__defaults__, tuple((function.__kwdefaults__ or {}).items())
        texts.append(_text_of_constant((function.__code__, defaults)))
    return " ".join(texts)


def _text_of_constant(value: object) -> str:
    if isinstance(value, types.CodeType):
        value = value.co_code, value.co_names, value.co_freevars, value.co_consts
    if isinstance(value, tuple):
        return repr([_text_of_constant(each) for each in value])
    if isinstance(value, frozenset):
        return repr(sorted(map(_text_of_constant, value)))
    # The text of another object may hold its address.
    return repr(value) if isinstance(value, _LITERALS) else type(value).__name__


def _fields_of(error: Exception) -> Json:
    texts = {"name": type(error).__name__, "message": str(error)}
    return {key: without_middle(text, REASON_CHARACTERS_MAX) for key, text in texts.items()}
