"""Makes sends wait for their receives, and compares both sides when they match."""
from __future__ import annotations

import json
from collections.abc import Sequence
from typing import Any

from ..._frames import Bytes
from ..._notices import CHECK_MARK
from .. import messages
from ..constants import PROC_NULL
from ..context import Context
from ..engine import Engine
from ..matching import Message, Operation, Receive
from ..world import world
from . import attached_buffer
from .calls import Call, Kind, call_of, current, within
from .deadlocks import labels
from .hooks import hook
from .limits import INLINE_BYTES
from .reports import Mistake, fail, with_rank
from .signatures import Signature, compare, signature_of

# The context of the note that precedes each message with its sender's line and element types.
_NOTE_CONTEXT = 8

_TOO_LARGE = Mistake(
    "an object is too large for its receive buffer",
    "mpi4py reserves the space before the message arrives, and fails with MPI_ERR_TRUNCATE",
    "use recv() without a buffer, or pass a larger one, as in irecv(bytearray(size))",
)
_PICKLE_AS_NUMBERS = Mistake(
    "a pickled object is received as an array of numbers",
    "lowercase methods such as send() transfer a pickle, which is garbage when read as numbers",
    "pair send() with recv(), or Send() with Recv()",
)


@hook(Context, "send")
def _send(
    send: Any, context: Context, data: Bytes, dest: int, tag: int, is_synchronous: bool = False
) -> Any:
    call = current.call
    if call is None or call.kind is not Kind.MESSAGE:
        return send(context, data, dest, tag, is_synchronous)
    if call.name in ("Sendrecv", "Isendrecv"):
        call.refuse_aliasing()
    dest, tag = context.checked_destination(dest, tag)
    is_buffered = "bsend" in call.name.lower() and dest != PROC_NULL
    if is_buffered:
        attached_buffer.reserve(len(data), call.site)
    # The user cannot change an installed package, and must get past it to their own mistakes.
    call.is_eager = call.is_in_package and len(data) <= INLINE_BYTES
    operation = send(context, data, dest, tag, is_synchronous=True)
    operation.terms = labels.get(context, "")
    if is_buffered:
        attached_buffer.occupy(operation, len(data))
    if is_buffered or (call.is_eager and not is_synchronous):
        return Operation(is_done=True)
    call.unbuffered_bytes = len(data)
    if not is_synchronous:
        started = f" from {call.site}" if call.is_nonblocking else ""
        operation._awaited += f"{started} {CHECK_MARK}"
        operation.held_for = operation.peers
        call.held = None if call.is_nonblocking else operation
    return operation


class _Joined:
    """The receive of an `Isendrecv`, which is complete only once its send is too."""

    def __init__(self, sent: Operation, receive: Receive) -> None:
        self._sent, self._receive = sent, receive

    @property
    def _pending(self) -> Operation:
        return self._sent if self._receive.is_done else self._receive

    def __getattr__(self, name: str) -> Any:
        is_progress = name in ("is_done", "describe", "peers", "held_for")
        return getattr(self._pending if is_progress else self._receive, name)


@hook(messages, "_joined")
def _join_send(_: Any, sent: Operation, receive: Receive) -> Any:
    return receive if sent.is_done else _Joined(sent, receive)


@hook(Engine, "send")
def _send_with_note(
    send: Any, engine: Engine, ranks: Sequence[int], context: int, source: int, tag: int,
    data: Bytes, token: int = 0,
) -> None:
    """The token of a synchronous send identifies its note. In context 0, it confirms a match."""
    call = current.call
    if call is not None and token != 0 and context != 0:
        if call.has_objects:
            signature = Signature(with_rank(call.site), len(data))
        else:
            signature = signature_of((call.sources or call.targets)[0].buffer, call.site)
        send(engine, ranks, _NOTE_CONTEXT, world.rank, token, json.dumps(signature).encode())
    send(engine, ranks, context, source, tag, data, token)


@hook(Receive, "__init__")
def _note_receive(create: Any, receive: Receive, *arguments: Any) -> None:
    create(receive, *arguments)
    if current.call is not None and "recv" in current.call.name.lower():
        call_of[receive] = current.call


@hook(Engine, "match")
def _match(match: Any, engine: Engine, receive: Receive, message: Message) -> None:
    note = None
    if message.token != 0:
        with within(None), engine._lock:
            wanted = Receive(_NOTE_CONTEXT, message.origin, message.token, message.origin)
            note = engine._matcher.find(wanted, takes=True)
    if call := call_of.get(receive):
        if note is not None:
            _check_message(call, Signature.from_json(json.loads(bytes(note.data))))
        call.note_arrival(message.size)
        # A method in lowercase returns its object only from a wait or a test.
        call.has_data = not call.has_objects and any(each.high for each in call.targets)
    match(engine, receive, message)


def _check_message(call: Call, sent: Signature) -> None:
    if call.room is not None and sent.size > call.room:
        room = with_rank(f"{call.site} has room for only {call.room} bytes")
        fail(_TOO_LARGE, f"{sent.side} sends {sent.size} bytes", room)
    if not call.targets:
        return
    wanted = signature_of(call.targets[0].buffer, call.site)
    if sent.array is not None:
        compare(sent, wanted, call.site)
        return
    for name, code, _ in wanted.pattern:
        if code and code not in "bB":
            receiver = f"{wanted.side} expects MPI.{name}"
            fail(_PICKLE_AS_NUMBERS, f"{sent.side} sends a pickle", receiver)
