"""`--check`: fails the run at the first mistake that a real MPI need not tolerate.

`install` wraps the public methods, so that each call of the program has a `_Call`. The import
itself hooks the steps that these methods share, so only `--check` imports this module.
"""
from __future__ import annotations

import bisect
import contextlib
import copy
import functools
import itertools
import json
import numbers
import os
import re
import sys
import threading
import time
import traceback
import weakref
import zlib
from collections.abc import Callable, Iterable, Iterator, Sequence
from typing import Any, NamedTuple, NoReturn

from .._frames import Bytes
from .._notices import CHECK_MARK, Waiting
from . import buffer_steps, matching, neighbors, requests
from .addresses import address_of
from .buffers import Buffer, buffer_of
from .communicators import Cartcomm, Comm, Intracomm, Topocomm
from .constants import ANY_TAG, PROC_NULL
from .context import Context
from .datatypes import BYTE, Datatype, code_of, definition_of
from .definitions import Definition, Derived
from .engine import Engine, Task
from .errors import MpiError
from .files.file import File
from .files.views import View
from .matching import Message, Operation, Receive
from .messages import Message as MatchedMessage
from .pipe import Pipe
from .requests import Request
from .rounds import Round
from .waits import SAMPLE_MS, is_own
from .windows.origin import Origin
from .windows.transfers import _Access
from .windows.win import Win
from .world import World, world

# The context of the note that precedes each message with its sender's line and element types.
_NOTE_CONTEXT = 8
_LINES_SHOWN = 5


# --- Reports ---

class _Mistake(NamedTuple):
    what: str
    why: str
    fix: str


_CHANGED = _Mistake(
    "a buffer changes while a nonblocking operation uses it",
    "MPI may read or write the buffer at any time until the operation completes",
    "complete the operation first (Wait, or Flush for a window), or use a separate buffer",
)
_OVERLAP = _Mistake(
    "pending receives overlap in memory",
    "MPI may write them in any order, so the result is undefined",
    "give each receive its own part of the array, or wait for the first one",
)
_TOO_LARGE = _Mistake(
    "an object is too large for its receive",
    "mpi4py reserves the space before the message arrives, and fails with MPI_ERR_TRUNCATE",
    "use recv() without a buffer, or pass a larger one, as in irecv(bytearray(size))",
)
_UNCOMMITTED = _Mistake(
    "a datatype is used without Commit",
    "MPI rejects it with MPI_ERR_TYPE",
    "call Commit() on the datatype before its first use",
)
_TYPES_DIFFER = _Mistake(
    "sender and receiver disagree on the element type",
    "MPI copies the bytes without converting them, so the values are garbage",
    "use the same dtype on both sides, or MPI.BYTE for raw bytes",
)
_NEVER_COMPLETED = _Mistake(
    "a request that receives data is never completed",
    "MPI need not fill the buffer before Wait, so the program may see the old values",
    "keep the request, and call Wait before you use the buffer",
)
_ALIASED = _Mistake(
    "the send buffer and the receive buffer of a call overlap",
    "MPI may reject the call, or overwrite values before it has sent them",
    "use separate buffers, MPI.IN_PLACE in a collective, or Sendrecv_replace",
)
_UNLIKE = _Mistake(
    "ranks disagree on a collective or its root",
    "MPI matches collectives by their order alone, so it may hang or deliver the wrong data",
    "call the same methods in the same order on all ranks, with the same root",
)
_COUNTS_DIFFER = _Mistake(
    "ranks disagree on the amount of data in a collective",
    "MPI requires equal amounts, and may hang, fail or leave part of the buffer unfilled",
    "make the counts agree; for parts of different sizes, pass each count to a call like Gatherv",
)


def _program_lines() -> Iterator[tuple[str, str]]:
    """Each "file.py:line" on the program's stack, innermost first, with the method it called."""
    name = ""
    for frame, line in traceback.walk_stack(sys._getframe()):
        if not is_own(frame) and frame.f_globals.get("__name__") not in ("runpy", "weakref"):
            yield name, f"{os.path.basename(frame.f_code.co_filename)}:{line}"
        name = frame.f_code.co_name


def _site() -> str:
    """For example "Isend at halo.py:12"."""
    return next((f"{name} at {line}" for name, line in _program_lines()), "a call at exit")


def _side(text: str) -> str:
    return f"rank {world.rank}: {text}"


def _fail(mistake: _Mistake, *sides: str) -> NoReturn:
    """Exits instead of raising, because the program may catch exceptions."""
    lines = [*sides, f"Why: {mistake.why}.", f"Fix: {mistake.fix}."]
    stack = [line for _, line in itertools.islice(_program_lines(), _LINES_SHOWN)]
    if len(stack) > 1:
        lines.append(f"Stack of rank {world.rank}: {', from '.join(stack)}")
    details = f"flockstep: {mistake.what}\n" + "".join(f"  {line}\n" for line in lines)
    _show_failed_tests()
    world.report_failure(1, f"failed --check: {mistake.what}", details)
    os._exit(1)


def _show_failed_tests() -> None:
    """A failed test on any rank may be the cause. Other ranks show theirs once they wait."""
    engine = world._engine
    has_runner = "pytest" in sys.modules or "unittest" in sys.modules
    if has_runner and engine is not None and world.has_master and not world.is_exiting:
        # The lock keeps the other threads from ending the rank meanwhile.
        with engine._lock:
            engine._waits.tell_failures()
            time.sleep(2 * SAMPLE_MS / 1000)


# --- Datatypes ---

# A predefined type's name, its representation ("" matches anything), and a length in bytes.
_Run = tuple[str, str, int]


def _require_commit(datatype: Datatype) -> None:
    if not definition_of(datatype).is_committed:
        _fail(_UNCOMMITTED, _side(_site() if _current.call is None else _current.call.site))


def _pattern_of(definition: Definition) -> list[_Run]:
    """The type signature is a repetition of these runs."""
    if not isinstance(definition, Derived):
        name, codes = definition.symbol, code_of(Datatype._for(definition))
        if name in ("BYTE", "PACKED"):
            return [(name, "", 1)]
        return [(name, code, Datatype.fromcode(code).size) for code in codes]
    members = [(count, member) for count, member in definition.members if count * member.size]
    if len(members) == 1:
        return _pattern_of(members[0][1])
    runs: list[_Run] = []
    for count, member in members:
        pattern, size = _pattern_of(member), count * member.size
        if len(pattern) == 1:
            runs.append((*pattern[0][:2], size))
        else:
            runs += pattern * (size // _length_of(pattern))
    return runs


def _length_of(pattern: Sequence[_Run]) -> int:
    return sum(length for _, _, length in pattern)


class _Signature(NamedTuple):
    """One side of a transfer. It travels as JSON."""

    side: str
    size: int = 0
    pattern: Sequence[_Run] = ()


def _compare(sent: _Signature, wanted: _Signature) -> None:
    # Two periodic sequences that agree over the sum of their periods agree everywhere.
    size = min(sent.size, wanted.size, _length_of(sent.pattern) + _length_of(wanted.pattern))
    sent_runs, wanted_runs = itertools.cycle(sent.pattern), itertools.cycle(wanted.pattern)
    sent_end = wanted_end = 0
    while (position := min(sent_end, wanted_end)) < size:
        if sent_end == position:
            sent_name, sent_code, length = next(sent_runs)
            sent_end += length
        if wanted_end == position:
            wanted_name, wanted_code, length = next(wanted_runs)
            wanted_end += length
        if sent_code and wanted_code and sent_code != wanted_code:
            sender = f"{sent.side} sends MPI.{sent_name}"
            _fail(_TYPES_DIFFER, sender, f"{wanted.side} expects MPI.{wanted_name}")


# --- Buffers ---

class _Region:
    """The memory of one buffer of a call."""

    def __init__(self, buffer: Buffer, site: str, is_used: bool = True) -> None:
        self.buffer, self.site = buffer, site
        self.low = self.high = 0
        if is_used and buffer.size > 0:
            memory, self._layout, origin = buffer.location()
            self._base = base = address_of(memory) + origin
            self.low, self.high = base + self._layout.true_lb, base + self._layout.true_ub

    @functools.cached_property
    def _runs(self) -> list[tuple[int, int]]:
        return sorted((self._base + at, self._base + at + size) for at, size in self._layout.runs())

    def first_overlap(self, others: Iterable[_Region]) -> _Region | None:
        near = (other for other in others if other.low < self.high and self.low < other.high)
        return next((other for other in near if self._shares_bytes_with(other)), None)

    def _shares_bytes_with(self, other: _Region) -> bool:
        runs, index = other._runs, 0
        for start, end in self._runs:
            while index < len(runs) and runs[index][1] <= start:
                index += 1
            if index < len(runs) and runs[index][0] < end:
                return True
        return False

    def checksum(self) -> int:
        return zlib.crc32(self.buffer.read()) if self.high else 0

    def signature(self) -> _Signature:
        datatype, exporter = self.buffer.datatype, self.buffer._start[0]
        # mpi4py infers UNSIGNED_CHAR for raw memory, although the program named no element type.
        is_array = hasattr(exporter, "dtype") or hasattr(exporter, "typecode")
        if not is_array and definition_of(datatype).symbol == "UNSIGNED_CHAR":
            datatype = BYTE
        return _Signature(_side(self.site), self.buffer.size, _pattern_of(definition_of(datatype)))


class _Pending:
    """Regions sorted by address, because a program may have thousands of requests."""

    def __init__(self) -> None:
        self._entries: list[tuple[int, int, _Region]] = []
        self._longest = 0

    def add(self, regions: Iterable[_Region]) -> None:
        for region in regions:
            self._longest = max(self._longest, region.high - region.low)
            bisect.insort(self._entries, (region.low, id(region), region))

    def remove(self, regions: Iterable[_Region]) -> None:
        for region in regions:
            self._entries.remove((region.low, id(region), region))

    def overlap_with(self, region: _Region) -> _Region | None:
        start = bisect.bisect(self._entries, (region.low - self._longest,))
        end = bisect.bisect(self._entries, (region.high,))
        return region.first_overlap(other for _, _, other in self._entries[start:end])


# What nonblocking operations read and write, until the program completes them.
_being_read, _being_written = _Pending(), _Pending()


class _Call:
    """One call of the program, or one start of a persistent request."""

    def __init__(self, name: str, site: str, is_collective: bool, peers: Sequence[int]) -> None:
        """`peers` are the neighbors, in a collective among neighbors."""
        self.name, self.site, self.is_collective, self.peers = name, site, is_collective, peers
        self.is_nonblocking = name[0] in "Ii" or name.endswith("_init")
        self.sources: list[_Region] = []
        self.targets: list[_Region] = []
        # The bytes that mpi4py would reserve for an object.
        self.room: int | None = None
        # What the call must also wait for: the match of its send, or the ranks of its collective.
        self.held: Operation | None = None
        self.is_in_place = False
        # Whether its request has data for a buffer, and whether a wait or a test has included it.
        self.has_data = self.is_awaited = False
        self._is_watched = False
        self._checksums: dict[_Region, int] = {}
        self._staged: list[tuple[Buffer, Buffer]] = []

    def add(self, buffer: Buffer) -> None:
        # Once the operation has begun, a buffer is no argument of the call, but one of an `Op`.
        if not self._is_watched and not (self.is_collective and self.held is not None):
            (self._add_target if buffer.is_written else self._add_source)(buffer)

    def _add_source(self, buffer: Buffer) -> None:
        region = _Region(buffer, self.site)
        if writer := _being_written.overlap_with(region):
            _fail(_CHANGED, _side(f"{writer.site} writes it"), _side(f"{self.site} reads it"))
        self.sources.append(region)

    def _add_target(self, buffer: Buffer) -> None:
        is_used = not self.peers or self.peers[len(self.targets)] != PROC_NULL
        region = _Region(copy.copy(buffer), self.site, is_used)
        if writer := _being_written.overlap_with(region) or region.first_overlap(self.targets):
            _fail(_OVERLAP, _side(writer.site), _side(self.site))
        if reader := _being_read.overlap_with(region):
            _fail(_CHANGED, _side(f"{reader.site} reads it"), _side(f"{self.site} writes it"))
        self.targets.append(region)
        if self.is_collective and self.is_nonblocking and is_used:
            # The collective works on a copy, so any change of an IN_PLACE buffer is the program's.
            buffer.view = memoryview(bytearray(buffer.read()))
            self._staged.append((buffer, region.buffer))

    def refuse_aliasing(self) -> None:
        if not self.is_in_place and any(each.first_overlap(self.targets) for each in self.sources):
            _fail(_ALIASED, _side(self.site))

    def watch(self) -> None:
        """From now until `release`, the buffers belong to MPI."""
        if self._is_watched:
            return
        self._is_watched = True
        watched = self.sources + self.targets if self.is_collective else self.sources
        self._checksums = {region: region.checksum() for region in watched}
        _being_read.add(self.sources)
        _being_written.add(self.targets)

    def watch_target(self, receive: Receive) -> None:
        """The buffer of a receive may change only while its message arrives."""
        if self._is_watched and (receive.message is None or receive.is_done):
            self._checksums = {region: region.checksum() for region in self.targets}

    def admit_message(self) -> None:
        self._verify()
        self._checksums = {}
        # A method in lowercase returns its object only from a wait or a test.
        self.has_data = not self.name.islower() and any(each.high for each in self.targets)

    def deliver(self) -> None:
        """Copies the results of a nonblocking collective to the program's buffers."""
        self._verify()
        while self._staged:
            private, buffer = self._staged.pop()
            buffer.write(private.read())
        self._checksums = {region: region.checksum() for region in self._checksums}

    def release(self) -> None:
        if self._is_watched:
            self._verify()
            sources, targets = self.sources, self.targets
            self.sources, self.targets, self._checksums = [], [], {}
            _being_read.remove(sources)
            _being_written.remove(targets)

    def _verify(self) -> None:
        if not world.is_rank or world.has_failed:
            return
        if any(region.checksum() != checksum for region, checksum in self._checksums.items()):
            now = next((line for _, line in _program_lines()), "the end of the program")
            _fail(_CHANGED, _side(f"{self.site} uses it"), _side(f"it changed before {now}"))


class _Current(threading.local):
    call: _Call | None = None


_current = _Current()
# The call that started each receive and each nonblocking operation.
_calls: weakref.WeakKeyDictionary[Operation, _Call] = weakref.WeakKeyDictionary()
# The transfers to each rank of a window since its last flush.
_unflushed: dict[tuple[Origin, int], list[_Call]] = {}
# The sends whose requests were freed since the last arrival.
_freed: list[_Call] = []
# The calls whose requests the program has not completed, cancelled or freed, in their order.
_incomplete: dict[_Call, None] = {}
os.register_at_fork(after_in_child=_incomplete.clear)
# For example "communicator from Dup at halo.py:12".
_labels: weakref.WeakKeyDictionary[Context, str] = weakref.WeakKeyDictionary()
_irecv_bytes = 32768


@contextlib.contextmanager
def _within(call: _Call | None) -> Iterator[None]:
    outer, _current.call = _current.call, call
    try:
        yield
    finally:
        _current.call = outer


# --- The public methods ---

def _checked(name: str, method: Callable[..., Any], is_collective: bool) -> Callable[..., Any]:
    def checked(self: Any, *arguments: Any, **named: Any) -> Any:
        caller = sys._getframe().f_back
        if not world.is_rank or (caller is not None and is_own(caller)):
            return method(self, *arguments, **named)
        call = _Call(name, _site(), is_collective, self.inedges if "eighbor" in name else ())
        if name.endswith("_init"):
            return _persistent(call, functools.partial(method, self, *arguments, **named))
        with _within(call):
            if isinstance(self, Comm):
                _note_object_buffers(call, self, dict(enumerate(arguments), **named))
            elif isinstance(self, Datatype):
                _require_commit(self)
            try:
                result = method(self, *arguments, **named)
            except MpiError:
                # A truncation may come from different types, which make the better report.
                if is_collective and call.held is not None:
                    world.engine().wait(call.held)
                raise
            _conclude(call, self, result)
        return result

    # Reports show the name of the code.
    checked.__code__ = checked.__code__.replace(co_name=name)
    return functools.wraps(method)(checked)


def _conclude(call: _Call, handle: Any, result: Any) -> None:
    # A new communicator needs no message here, but it does in a real MPI.
    if call.is_collective and (among := result if call.name == "Create_group" else handle):
        _begin_collective(among._context)
    if isinstance(result, Request):
        _track_request(call, result._operation)
    elif call.name.endswith("_begin"):
        _track(call, handle._require().split)
    elif call.held is not None:
        world.engine().wait(call.held)


def _track(call: _Call, operation: Operation | None) -> None:
    """If the program drops the request, the buffers are checked when the operation ends."""
    assert operation is not None
    call.watch()
    _calls[operation] = call
    weakref.finalize(operation, call.release)


def _track_request(call: _Call, operation: Operation | None) -> None:
    _track(call, operation)
    _incomplete[call] = None
    if isinstance(operation, Receive):
        with world.engine()._lock:
            call.watch_target(operation)
    elif call.is_collective:
        call.has_data = any(each.high for each in call.targets)


def _persistent(initial: _Call, create: Callable[[], Any]) -> Any:
    """The buffers of an inactive request belong to the program."""
    buffers: list[Buffer] = []
    setattr(initial, "add", buffers.append)
    with _within(initial):
        request = create()
    start = request._start

    def restart() -> Operation:
        site = f"{initial.site} ({_site()})"
        call = _Call(initial.name, site, initial.is_collective, initial.peers)
        for buffer in buffers:
            call.add(buffer)
        with _within(call):
            operation: Operation = start()
        _track_request(call, operation)
        return operation

    request._start = restart
    return request


def _note_object_buffers(call: _Call, comm: Comm, arguments: dict[Any, Any]) -> None:
    """`arguments` are by position or keyword. A communicator of pkl5 has room for any object."""
    if hasattr(comm, "_out_of_band"):
        if call.name in ("isend", "ibsend", "issend"):
            for memory in comm._out_of_band(arguments.get(0, arguments.get("obj"))):
                buffer_of(memory)
    elif call.name in ("recv", "irecv", "sendrecv"):
        index, keyword = (3, "recvbuf") if call.name == "sendrecv" else (0, "buf")
        given = arguments.get(index, arguments.get(keyword))
        if given is None:
            call.room = _irecv_bytes if call.name == "irecv" else None
        elif isinstance(given, numbers.Integral):
            call.room = int(given)
        else:
            call.room = buffer_of([given, BYTE], is_written=True).size


def _begin_collective(context: Context, root: int = 0) -> None:
    """Holds the call with an exchange of signatures, which ends after all ranks have begun it."""
    call = _current.call
    if call is None or not call.is_collective or call.held is not None:
        return
    call.refuse_aliasing()
    kind, sources, targets = call.name.lower(), call.sources, call.targets
    if not sources and targets:
        sources = [targets[context.rank]] if "gather" in kind else targets
    if re.match("i?(bcast|scatter)", kind) and context.rank != root:
        sources = []
    # For each receiver, the index of its target and the signature of what it gets.
    offers: list[list[tuple[int, _Signature]]] = [[] for _ in context.members]
    for index, rank in enumerate(call.peers or range(context.size)):
        if sources and rank != PROC_NULL:
            slot = index ^ 1 if call.peers else context.rank
            offers[rank].append((slot, sources[index % len(sources)].signature()))
    wanted = [target.signature() for target in targets]
    has_root = re.fullmatch("i?(bcast|gatherv?|scatterv?|reduce)(_init)?", kind)
    side = _side(f"{call.site} with root {root}" if has_root else call.site)
    purpose = [re.sub("^Clone|^Dup.*", "Dup", call.name), root]
    pieces = [json.dumps([purpose, side, each]).encode() for each in offers]

    def steps(exchange: Round) -> Iterator[Receive]:
        arrived = [json.loads(bytes(piece)) for piece in (yield from exchange.alltoall(pieces))]
        for other_purpose, other_side, _ in arrived:
            if other_purpose != purpose:
                _fail(_UNLIKE, other_side, side)
        for _, _, offered in arrived if wanted else ():
            for slot, sent in offered:
                _compare_parts(kind, _Signature(*sent), wanted[slot % len(wanted)])

    with _within(None):
        call.held = world.engine().start(steps(Round(context, "check")))
    started = f" {call.site}" if call.is_nonblocking else " it"
    call.held._awaited = f"all ranks to call{started} {CHECK_MARK}"
    call.held.held_for = ()
    call.held.terms = _labels.get(context, "")


def _compare_parts(kind: str, sent: _Signature, wanted: _Signature) -> None:
    _compare(sent, wanted)
    # The result of a scattered reduction is only a part of what each rank contributes.
    if sent.size != wanted.size and "reduce_scatter" not in kind:
        sender = f"{sent.side} sends {sent.size} bytes"
        _fail(_COUNTS_DIFFER, sender, f"{wanted.side} expects {wanted.size}")


# --- Hooks. Each gets the function that it replaces, and then that function's arguments. ---

def _hook(owner: object, *names: str) -> Callable[[Callable[..., Any]], None]:
    def replace(hook: Callable[..., Any]) -> None:
        original = getattr(owner, names[0])
        for name in names:
            setattr(owner, name, lambda *arguments, **named: hook(original, *arguments, **named))

    return replace


@_hook(View, "__init__")
def _set_view(create: Any, view: View, *arguments: Any) -> None:
    create(view, *arguments)
    for datatype in arguments[1:3]:
        _require_commit(datatype)


@_hook(Buffer, "__init__")
def _take_buffer(create: Any, buffer: Buffer, *arguments: Any) -> None:
    create(buffer, *arguments)
    _require_commit(buffer.datatype)
    if _current.call is not None:
        _current.call.add(buffer)


@_hook(buffer_steps, "is_in_place")
def _note_in_place(is_in_place: Any, given: object) -> Any:
    answer = is_in_place(given)
    if answer and _current.call is not None:
        _current.call.is_in_place = True
    return answer


@_hook(Context, "derive")
def _label(derive: Any, parent: Context, *arguments: Any) -> Any:
    """Ranks that wait in the same call on different communicators must look different."""
    context, site = derive(parent, *arguments), _site()
    if context is not None and re.match("Clone|Create|Dup|Idup|Split|Sub", site):
        _labels[context] = f"communicator from {site}"
    return context


@_hook(Context, "wanted")
def _label_receive(wanted: Any, context: Context, *arguments: Any) -> Any:
    receive = wanted(context, *arguments)
    receive.terms = _labels.get(context, "")
    return receive


@_hook(Receive, "describe")
def _name_other_tag(describe: Any, receive: Receive) -> Any:
    if matching.is_collective(receive.context) or receive.message is not None:
        return describe(receive)
    engine = world.engine()
    with _within(None), engine._lock:
        any_tag = Receive(receive.context, receive.source, ANY_TAG, receive.source)
        other = engine._matcher.find(any_tag, takes=False)
    return describe(receive) + ("" if other is None else f" (one with tag {other.tag} has arrived)")


@_hook(Context, "send")
def _send(
    send: Any, context: Context, data: Bytes, dest: int, tag: int, is_synchronous: bool = False
) -> Any:
    call = _current.call
    if call is None or call.is_collective:
        return send(context, data, dest, tag, is_synchronous)
    if call.name == "Sendrecv":
        call.refuse_aliasing()
    operation = send(context, data, dest, tag, is_synchronous=True)
    operation.terms = _labels.get(context, "")
    if "bsend" in call.name.lower():
        return Operation(is_done=True)
    if not is_synchronous:
        started = f" from {call.site}" if call.is_nonblocking else ""
        operation._awaited += f"{started} {CHECK_MARK}"
        operation.held_for = operation.peers
        call.held = None if call.is_nonblocking else operation
    return operation


@_hook(Engine, "send")
def _send_with_note(
    send: Any, engine: Engine, ranks: Sequence[int], context: int, source: int, tag: int,
    data: Bytes, token: int = 0,
) -> None:
    """The token of a synchronous send identifies its note. In context 0, it confirms a match."""
    call = _current.call
    if call is not None and token != 0 and context != 0:
        signature = call.sources[0].signature() if call.sources else _Signature(_side(call.site))
        send(engine, ranks, _NOTE_CONTEXT, world.rank, token, json.dumps(signature).encode())
    send(engine, ranks, context, source, tag, data, token)


@_hook(Receive, "__init__")
def _note_receive(create: Any, receive: Receive, *arguments: Any) -> None:
    create(receive, *arguments)
    if _current.call is not None and "recv" in _current.call.name.lower():
        _calls[receive] = _current.call


@_hook(Engine, "match")
def _match(match: Any, engine: Engine, receive: Receive, message: Message) -> None:
    note = None
    if message.token != 0:
        with _within(None), engine._lock:
            wanted = Receive(_NOTE_CONTEXT, message.origin, message.token, message.origin)
            note = engine._matcher.find(wanted, takes=True)
    call = _calls.get(receive)
    if call is not None and note is not None:
        sent = _Signature(*json.loads(bytes(note.data)))
        if call.room is not None and message.size > call.room:
            room = _side(f"{call.site} has room for {call.room}")
            _fail(_TOO_LARGE, f"{sent.side} sends {message.size} bytes", room)
        if call.targets:
            _compare(sent, call.targets[0].signature())
    if call is not None:
        call.admit_message()
    match(engine, receive, message)


@_hook(Receive, "_complete")
def _watch_received_data(complete: Any, receive: Receive, message: Message) -> None:
    complete(receive, message)
    if call := _calls.get(receive):
        call.watch_target(receive)


@_hook(Round, "__init__")
def _begin_round(create: Any, this: Round, *arguments: Any) -> None:
    create(this, *arguments)
    this._terms = ", ".join(filter(None, (this._terms, _labels.get(this._context))))
    _begin_collective(this._context, this._root)


@_hook(neighbors, "_exchange")
def _begin_exchange(exchange: Any, context: Context, pieces: Sequence[Bytes]) -> Any:
    steps = exchange(context, pieces)
    _begin_collective(context)
    return steps


@_hook(Engine, "start")
def _start_collective(start: Any, engine: Engine, steps: Iterator[Operation]) -> Any:
    def checked_steps(call: _Call) -> Iterator[Operation]:
        call.watch()
        yield from steps
        call.deliver()
        assert call.held is not None
        yield call.held

    return start(engine, steps if _current.call is None else checked_steps(_current.call))


@_hook(Task, "advance")
def _advance(advance: Any, task: Task) -> None:
    """A collective advances within unrelated calls."""
    with _within(None):
        advance(task)
    if isinstance(task._needed, Task):
        task._awaited, task.held_for = task._needed.describe(), task._needed.held_for


@_hook(requests, "_operations_of")
def _note_awaited(operations_of: Any, given: Sequence[Request]) -> Any:
    operations = operations_of(given)
    for call in filter(None, map(_calls.get, operations)):
        call.is_awaited = True
    return operations


@_hook(requests, "describe")
def _complete(describe: Any, status: object, operation: Operation | None) -> None:
    """Each call that reports a request as complete fills in its status."""
    _release(operation)
    describe(status, operation)


@_hook(Request, "Cancel", "cancel")
def _cancel(cancel: Any, request: Request) -> None:
    """A wait for a cancelled send must return, so that send counts as buffered."""
    cancel(request)
    operation = request._operation
    if operation is not None and not isinstance(operation, Task):
        operation.is_done |= operation.held_for is not None
        if operation.is_done:
            _release(operation)


@_hook(Request, "free")
def _free(free: Any, request: Request) -> None:
    operation = request._operation
    if operation is not None and (call := _calls.get(operation)):
        _incomplete.pop(call, None)
        if not isinstance(operation, (Receive, Task)):
            _freed.append(call)
    free(request)


@_hook(Engine, "_take")
def _take_frames(take: Any, engine: Engine, frames: object) -> None:
    """The program may learn from any message that a freed send is complete."""
    while _freed:
        _freed.pop().release()
    take(engine, frames)


def _release(operation: Operation | None) -> None:
    """One thread may cancel a request while another waits for it."""
    if operation is not None and (call := _calls.pop(operation, None)):
        _incomplete.pop(call, None)
        call.release()


@_hook(_Access, "__init__")
def _access_window(
    create: Any, access: _Access, window: Any, rank: int, target: object, buffer: Buffer
) -> None:
    create(access, window, rank, target, buffer)
    _require_commit(access._datatype)
    pattern = _pattern_of(definition_of(access._datatype))
    remote = _Signature(f"rank {window.context.members[rank]}: the window", access._size, pattern)
    local = _Region(buffer, _site()).signature()
    _compare(*((remote, local) if buffer.is_written else (local, remote)))
    if _current.call is not None:
        _current.call.watch()
        _unflushed.setdefault((window.origin, rank), []).append(_current.call)


@_hook(Origin, "flush_local")
def _flush(flush: Any, origin: Origin, ranks: Sequence[int]) -> None:
    for rank in ranks:
        for call in _unflushed.pop((origin, rank), ()):
            call.release()
    flush(origin, ranks)


@_hook(Pipe, "tell")
def _tell(tell: Any, pipe: Pipe, notice: Any) -> None:
    """A world of one has no master that would report its deadlock."""
    is_held = isinstance(notice, Waiting) and notice.is_certain and notice.held_for is not None
    if is_held and not world.has_master:
        world.report_failure(1, f"failed --check: deadlock, {notice.text}")
        os._exit(1)
    tell(pipe, notice)


@_hook(Comm, "Abort")
def _abort(abort: Any, comm: Comm, errorcode: int = 0) -> None:
    _show_failed_tests()
    abort(comm, errorcode)


@_hook(World, "end")
def _report_incomplete(end: Any, this: World) -> None:
    """Real MPIs usually tolerate a dropped send, or a receive that the program has given up on."""
    for call in _incomplete:
        if call.has_data and not call.is_awaited:
            _fail(_NEVER_COMPLETED, _side(call.site))
    for site in list(dict.fromkeys(call.site for call in _incomplete))[:_LINES_SHOWN]:
        what = f"{_side(site)} is never completed, so mpi4py may free a buffer that is in use"
        os.write(2, f"flockstep: warning: {what}; keep the request and call Wait\n".encode())
    end(this)


def install(irecv_bytes: str) -> None:
    """`irecv_bytes` is the setting `irecv_bufsz`, which mpi4py ignores unless it is a number."""
    global _irecv_bytes
    if irecv_bytes.isdecimal():
        _irecv_bytes = int(irecv_bytes)
    for kind, pattern, is_collective in (
        (Comm, r"(?i)i?[brs]?(send|recv).*", False),
        (MatchedMessage, r"(?i)i?recv", False),
        (Datatype, r"Pack|Unpack", False),
        (Win, r"(?i)r?(put|get|accumulate)", False),
        (File, r"I(read|write).*|[RW].*_begin", False),
        (Comm, r"(?i)i?(bcast|gather|scatter|reduce|scan|exscan).*", True),
        (Comm, r"(All|Iall).*|Dup.*|Clone|Create|Create_group", True),
        (Topocomm, r"(?i)i?neighbor_.*", True),
        (Intracomm, r"Create_cart", True),
        (Cartcomm, r"Sub", True),
    ):
        for name in filter(re.compile(pattern).fullmatch, dir(kind)):
            setattr(kind, name, _checked(name, getattr(kind, name), is_collective))
