"""Messages from one member to another."""
from __future__ import annotations

import base64
from typing import Any, NamedTuple

from .._flockstep_error import FlockstepError
from .pack import Json
from .transfer import Transfer

_BASE64_BYTES_MAX = 24 * 1024


class _MessageFields(NamedTuple):
    source: int
    tag: int
    data: Any


class Message(_MessageFields):
    """`source` is -1 if the sender has left and has no rank. `sender` is always its id."""

    sender = ""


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
        """Returns when the message is in the receiver's inbox."""
        address = self._address("to", to, tag)
        if isinstance(data, bytes) and len(data) <= _BASE64_BYTES_MAX:
            fields = {"data": {"base64": base64.b64encode(data).decode()}}
        else:
            fields = self._transfer.fields("data", data, wrapper="json")
        self._transfer.ask(deadline, type="send", **address, **fields)

    def receive(
        self, source: int | str | None = None, tag: int | None = None, deadline: float | None = None
    ) -> Message:
        """Waits for the first message that fits. None fits every source, or every tag."""
        wanted = self._address("from", source, tag)
        answer = self._transfer.ask(deadline, type="receive", recovery=self._recovery, **wanted)
        wrapped = self._transfer.value(answer, "data")
        data = base64.b64decode(wrapped["base64"]) if "base64" in wrapped else wrapped.get("json")
        message = Message(answer["from"], answer["tag"], data)
        message.sender = answer["sender"]
        return message

    def probe(self, source: int | str | None = None, tag: int | None = None) -> Any:
        """A dict with `from`, `tag` and `bytes` of the first message that fits, or None.

        It fails as `receive` does if the sender is lost or is recovering, and if the program
        polls for nothing but members that have finished.
        """
        wanted = self._address("from", source, tag)
        return self._transfer.ask(None, type="probe", recovery=self._recovery, **wanted)["message"]

    def _address(self, rank_field: str, peer: int | str | None, tag: int | None) -> Json:
        for name, number in (("rank", None if isinstance(peer, str) else peer), ("tag", tag)):
            if number is not None and not (hasattr(number, "__index__") and number >= 0):
                text = f"there is no {name} {repr(number)[:80]}; a {name} is a whole number from 0"
                raise FlockstepError("E_USAGE", text)
        field = "member" if isinstance(peer, str) else rank_field
        return {field: peer, "tag": tag, "view": self._view}


class Communicator(Messages):
    """Sends and receives with the ranks of one moment, which stay when members leave or join."""

    def __init__(self, transfer: Transfer, place: Membership, recovery: int) -> None:
        super().__init__(transfer, place.view, recovery)
        self.rank, self.size, self.members = place.rank, place.size, place.members
