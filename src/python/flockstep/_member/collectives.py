"""Runs the rounds of collectives, so that a round that fails here fails for every member."""
from __future__ import annotations

import contextlib
import functools
import operator
import re
from typing import Any, Callable, Iterator, NamedTuple

from .._constants import RANK_MAX, REASON_CHARACTERS_MAX
from .._flockstep_error import FlockstepError, without_middle
from .messages import Membership
from .pack import Json
from .reduction import arrives_unchanged, reducer_digest
from .transfer import Copies, Transfer

_KIND = re.compile("[a-z][a-z0-9.-]{0,31}")
# From this size of the group on, the agent lets rank 0 reduce large values for all members.
_SHARED_REDUCTION_SIZE_MIN = 3
_DEADLINE_SECONDS_MAX = (2**31 - 1) / 1000


class GoneMember(NamedTuple):
    id: str
    # In the former group.
    rank: int
    host: str


class Group(NamedTuple):
    """The members after `Master.recover`, as a named tuple.

    Attributes:
        rank: This member's new rank.
        size: The new number of members.
        members: The ids of the members, by rank.
        gone: The members that left or were lost since the last completed operation. Each has its
            `id`, its former `rank` and its `host`.
        joined: The ids of the new members. A new member runs its program from the beginning, so
            send it your state.
    """

    rank: int
    size: int
    members: tuple[str, ...]
    gone: tuple[GoneMember, ...]
    joined: tuple[str, ...]


class Collectives:
    def __init__(self, transfer: Transfer) -> None:
        self._lines, self._transfer = transfer.lines, transfer
        # After an interrupt the agent may have counted a round whose result the program lacks.
        self._was_interrupted = False
        # Identifies the last recovery.
        self.recovery = 0

    def run(
        self, kind: str, view: int, root: int | None, deadline: float | None,
        contribute: Callable[[Copies], Json],
    ) -> list[Any]:
        """Returns the payloads by rank. `contribute` gives the fields with this member's value."""
        copies: Copies = {}
        with self._noting_interrupt():
            answer = self._exchange(kind, view, root, deadline, lambda: contribute(copies))
            with self._transfer.holding(answer, copies) as (values, _):
                return values

    def allreduce(
        self, value: object, reducer: Callable[[Any, Any], Any], place: Membership, view: int,
        deadline: float | None,
    ) -> Any:
        copies: Copies = {}

        def contribute() -> Json:
            digest = reducer_digest(reducer)
            reduces = digest is None or place.rank == 0 or place.size < _SHARED_REDUCTION_SIZE_MIN
            fields = self._transfer.fields("payload", value, copies=copies if reduces else None)
            return {"reducer": digest, **fields}

        with contextlib.ExitStack() as stack:
            with self._noting_interrupt():
                answer = self._exchange("allreduce", view, None, deadline, contribute)
                values, receipt = stack.enter_context(self._transfer.holding(answer, copies))
            if answer.get("reduction") == "wanted":
                # An exception of the reducer is the program's, and leaves the group intact.
                result = functools.reduce(reducer, values)
                receipt["result"] = self._shared(result)
                return result
        return functools.reduce(reducer, values)

    def recover(self, deadline: float | None) -> Group:
        answer = self._lines.ask(deadline, type="recover")
        group = answer["group"]
        self.note_recovery(answer["recovery"])
        gone = tuple(GoneMember(each["id"], each["rank"], each["host"]) for each in group["gone"])
        members, joined = tuple(group["members"]), tuple(group["joined"])
        return Group(group["rank"], group["size"], members, gone, joined)

    def note_recovery(self, recovery: int) -> None:
        self.recovery, self._was_interrupted = recovery, False

    @contextlib.contextmanager
    def _noting_interrupt(self) -> Iterator[None]:
        try:
            yield
        except FlockstepError:
            raise
        except BaseException:
            self._was_interrupted = True
            raise

    def _shared(self, result: object) -> Json | None:
        """None if the others would get another value than they compute, or it cannot be written."""
        with contextlib.suppress(FlockstepError, RecursionError):
            if arrives_unchanged(result):
                return self._transfer.fields("payload", result)
        return None

    def _exchange(
        self, kind: str, view: int, root: int | None, deadline: float | None,
        contribute: Callable[[], Json],
    ) -> Json:
        """The request gets only valid fields, because an invalid line would count as no round."""
        request: Json = {"type": "exchange", "kind": "exchange", "view": view, "payload": None}
        limit = None
        try:
            limit = _valid_deadline(deadline)
            request["kind"] = _valid_kind(kind)
            request["root"] = None if root is None else _valid_root(root)
            if self._was_interrupted:
                text = "an earlier collective was interrupted: all members must call recover()"
                raise FlockstepError("E_EXCHANGE", text, "broken")
            request.update(contribute())
        except Exception as error:
            text = error.text if isinstance(error, FlockstepError) else repr(error)
            request["refused"] = without_middle(text, REASON_CHARACTERS_MAX)
            with contextlib.suppress(FlockstepError):
                self._lines.ask(limit, **request)
            if isinstance(error, FlockstepError):
                raise
            raise FlockstepError("E_USAGE", text) from error
        return self._transfer.ask(limit, **request)


def _valid_deadline(deadline: float | None) -> float | None:
    if deadline is not None and not 0 <= deadline <= _DEADLINE_SECONDS_MAX:
        raise FlockstepError("E_USAGE", f"`deadline` must be from 0 s to 24 days, not {deadline}")
    return deadline


def _valid_kind(kind: str) -> str:
    if not _KIND.fullmatch(kind):
        raise FlockstepError(
            "E_USAGE",
            f"invalid `kind` {kind!r}: use up to 32 lowercase letters, digits, dots and hyphens, "
            "starting with a letter",
        )
    return kind


def _valid_root(root: int) -> int:
    if not 0 <= operator.index(root) <= RANK_MAX:
        raise FlockstepError("E_USAGE", f"`root` must be a valid rank, not {root}")
    return int(root)
