"""Messages from one member to another."""
from __future__ import annotations

import base64
from typing import Any, Iterator, NamedTuple

from .._flockstep_error import FlockstepError
from .pack import Json
from .transfer import Transfer

_BASE64_BYTES_MAX = 24 * 1024


class _MessageFields(NamedTuple):
    source: int
    tag: int
    data: Any


class Message(_MessageFields):
    """The result of `receive`. It unpacks as `source, tag, data`.

    Attributes:
        source: The sender's rank, or -1 if the sender has left and has no rank.
        tag: The tag passed to `send`.
        data: The value that was sent.
        sender: The sender's id.
    """

    sender: str = ""


class Membership(NamedTuple):
    rank: int
    size: int
    view: int
    members: tuple[str, ...]


class Messages:
    """A member is given by its id, or by its rank in `view`. None is the current view.

    Messages that were sent before `recovery` are left out. None is the last recovery.
    """

    def __init__(self, transfer: Transfer, view: int | None, recovery: int | None) -> None:
        self._transfer, self._view, self._recovery = transfer, view, recovery

    def send(self, to: int | str, tag: int, data: Any, deadline: float | None = None) -> None:
        """Sends a message, and returns when it is in the receiver's inbox.

        Args:
            to: The receiver's rank or id.
            tag: An integer from 0 to `2**31 - 1` that the receiver can use to select messages.
            data: The value to send. See docs/reference/groups.md#values.
            deadline: The maximum time to wait, in seconds, or None for no limit.

        Raises:
            FlockstepError: `E_EXCHANGE` if the receiver is gone or the deadline passes, and
                `E_USAGE` for an invalid tag or rank, or a value that cannot be sent.
        """
        address = self._address("to", to, tag)
        if isinstance(data, bytes) and len(data) <= _BASE64_BYTES_MAX:
            fields = {"data": {"base64": base64.b64encode(data).decode()}}
        else:
            fields = self._transfer.fields("data", data, wrapper="json")
        self._transfer.ask(deadline, type="send", **address, **fields)

    def receive(
        self, source: int | str | None = None, tag: int | None = None, deadline: float | None = None
    ) -> Message:
        """Waits for the first matching message, and removes it from the inbox.

        Args:
            source: The sender's rank or id. None matches every sender.
            tag: The message's tag. None matches every tag.
            deadline: The maximum time to wait, in seconds, or None for no limit.

        Raises:
            FlockstepError: `E_EXCHANGE` if the sender is gone or is recovering, or the deadline
                passes, and `E_USAGE` for an invalid rank or tag. Without `source`, see
                docs/reference/groups.md#receiving-from-any-sender.
        """
        wanted = self._address("from", source, tag)
        answer = self._transfer.ask(deadline, type="receive", recovery=self._recovery, **wanted)
        return self._message_in(answer)

    def probe(self, source: int | str | None = None, tag: int | None = None) -> Any:
        """Describes the first matching message without removing it from the inbox.

        Returns a dictionary with `from`, `tag` and `bytes`, or None if there is no such message.

        Args:
            source: The sender's rank or id. None matches every sender.
            tag: The message's tag. None matches every tag.

        Raises:
            FlockstepError: `E_EXCHANGE` if the sender has died or is recovering, or if the program
                polls only members that have left. See docs/reference/groups.md#polling.
        """
        wanted = self._address("from", source, tag)
        return self._transfer.ask(None, type="probe", recovery=self._recovery, **wanted)["message"]

    def _message_in(self, answer: Json) -> Message:
        wrapped = self._transfer.value(answer, "data")
        data = base64.b64decode(wrapped["base64"]) if "base64" in wrapped else wrapped.get("json")
        message = Message(answer["from"], answer["tag"], data)
        message.sender = answer["sender"]
        return message

    def _address(self, rank_field: str, peer: int | str | None, tag: int | None) -> Json:
        for name, number in (("rank", None if isinstance(peer, str) else peer), ("tag", tag)):
            if number is not None and not (hasattr(number, "__index__") and number >= 0):
                text = (
                    f"invalid {name} {repr(number)[:80]}; a {name} must be a non-negative "
                    "integer"
                )
                raise FlockstepError("E_USAGE", text)
        field = "member" if isinstance(peer, str) else rank_field
        return {field: peer, "tag": tag, "view": self._view}


class Communicator(Messages):
    """Sends and receives with fixed ranks, which stay valid when members leave or join.

    Create one with `Master.communicator`. See docs/reference/groups.md#messages.

    Attributes:
        rank: This member's rank.
        size: The number of members.
        members: The ids of the members, by rank.
    """

    def __init__(self, transfer: Transfer, place: Membership, recovery: int) -> None:
        super().__init__(transfer, place.view, recovery)
        self.rank: int = place.rank
        self.size: int = place.size
        self.members: tuple[str, ...] = place.members


class RelayCommunicator(Communicator):
    """The communicator of a member that takes every message, in a thread of its own."""

    def receive_several(self, count: int) -> Iterator[Message]:
        """Gives up to `count` messages as they arrive, for one request to the agent."""
        answers = self._transfer.lines.ask_for_several(
            type="receive", count=count, view=self._view, recovery=self._recovery
        )
        return map(self._message_in, answers)
