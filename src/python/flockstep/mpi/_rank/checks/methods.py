"""Wraps the public methods, so that the other checks know which call of the program is running."""
from __future__ import annotations

import functools
import numbers
import os
import re
import sys
from collections.abc import Callable
from types import ModuleType
from typing import Any

from ..buffers import Buffer, buffer_of
from ..communicators import Cartcomm, Comm, Intercomm, Intracomm, Topocomm
from ..datatypes import BYTE, Datatype
from ..error_handlers import caller_of
from ..errors import MpiError
from ..files.file import File
from ..matching import Operation
from ..messages import Message
from ..operations import SUM, Op
from ..requests import Request
from ..waits import is_own
from ..windows.win import Win
from ..world import world
from ..wrappers import replace_method
from . import one_sided
from .arguments import require_commit
from .calls import Call, Kind, within
from .collectives import begin_collective
from .completion import track, track_request
from .dropped_sends import Claim
from .guards import guard_calls
from .limits import note_created
from .objects import allow_attributes, restrict_objects
from .reports import Mistake, call_site, fail, with_rank

_PKL5_IRECV = Mistake(
    "irecv is called on a communicator of mpi4py.util.pkl5",
    "mpi4py does not support it, and raises RuntimeError",
    "use recv(), or call improbe() and then irecv() on the message that it returns",
)
_METHODS = (
    (Comm, r"(?i)i?[brs]?(send|recv).*", Kind.MESSAGE),
    (Message, r"(?i)i?recv", Kind.MESSAGE),
    (Comm, r"(?i)i?(all|bcast|gather|scatter|reduce|scan|exscan).*", Kind.COLLECTIVE),
    (Comm, r"Dup.*|Clone|Create|Create_group", Kind.COLLECTIVE),
    (Topocomm, r"(?i)i?neighbor_.*", Kind.COLLECTIVE),
    (Intracomm, r"Create_(cart|graph|dist_graph.*)", Kind.COLLECTIVE),
    (Intercomm, r"Merge", Kind.COLLECTIVE),
    (Cartcomm, r"Sub", Kind.COLLECTIVE),
    (Win, r"(?i)r?(put|get|accumulate)", Kind.ONE_SIDED),
    (Win, r"(?i)r?get_accumulate|Fetch_and_op|Compare_and_swap", Kind.ATOMIC),
    (File, r"(?i)i?(read|write).*(?<!_end)", Kind.FILE),
    (Comm, r"Idup.*|Split.*", Kind.OTHER),
    (Intracomm, r"Create_intercomm|Spawn.*", Kind.OTHER),
    (Datatype, r"Pack|Unpack|Commit|Dup|Resized|Create_(?!keyval).*", Kind.OTHER),
    (Op, r"Reduce_local", Kind.OTHER),
)

_irecv_bytes = 32768


def install(module: ModuleType, irecv_bytes: str) -> None:
    """`irecv_bytes` is the setting `irecv_bufsz`, which mpi4py ignores unless it is a number."""
    global _irecv_bytes
    if irecv_bytes.isdecimal():
        _irecv_bytes = int(irecv_bytes)
    guard_calls(module)
    restrict_objects()
    for owner, pattern, kind in _METHODS:
        for name in filter(re.compile(pattern).fullmatch, dir(owner)):
            replace_method(owner, name, functools.partial(_checked, name, kind))


def _checked(name: str, kind: Kind, method: Callable[..., Any]) -> Callable[..., Any]:
    def checked(self: Any, *arguments: Any, **named: Any) -> Any:
        caller = caller_of(sys._getframe())
        if not world.is_rank or (caller is not None and is_own(caller)):
            return method(self, *arguments, **named)
        is_in_package = caller is not None and _is_installed(caller.f_code.co_filename)
        peers = self.inedges if "eighbor" in name else ()
        call = Call(name, call_site(), kind, peers, is_in_package)
        if name.endswith("_init"):
            return _persistent(call, functools.partial(method, self, *arguments, **named))
        with within(call):
            if isinstance(self, Comm) and call.has_objects:
                _note_object_arguments(call, self, dict(enumerate(arguments), **named))
            elif isinstance(self, Win):
                call.defers_data = one_sided.defers_data(self)
            elif name in ("Pack", "Unpack"):
                require_commit(self)
            try:
                result = method(self, *arguments, **named)
            except MpiError:
                # A truncation may come from different types, which make the better report.
                if call.is_collective and call.held is not None:
                    world.engine().wait(call.held)
                raise
            _conclude(call, self, result)
        return result

    return checked


@functools.cache
def _is_installed(path: str) -> bool:
    return not {"site-packages", "dist-packages"}.isdisjoint(path.split(os.sep))


def _conclude(call: Call, handle: Any, result: Any) -> None:
    # A new communicator needs no message here, but it does in a real MPI.
    if call.is_collective and (among := result if call.name == "Create_group" else handle):
        begin_collective(among._context)
    if not call.has_objects:
        note_created(result)
    if isinstance(result, Request) and call.is_pkl5:
        allow_attributes(result)
    if isinstance(result, Request) and result._operation is not None:
        track_request(call, result._operation)
        Claim(result).begin(call, result._operation)
    elif call.name.endswith("_begin"):
        track(call, handle._require().split)
    elif call.held is not None:
        world.engine().wait(call.held)


def _persistent(initial: Call, create: Callable[[], Any]) -> Any:
    """The buffers of an inactive request belong to the program."""
    buffers: list[Buffer] = []
    setattr(initial, "add", buffers.append)
    with within(initial):
        request = create()
    start, claim = request._start, Claim(request)

    def restart() -> Operation:
        site = f"{initial.site} ({call_site()})"
        call = Call(initial.name, site, initial.kind, initial.peers, initial.is_in_package)
        for buffer in buffers:
            call.add(buffer)
        with within(call):
            operation: Operation = start()
        track_request(call, operation)
        claim.begin(call, operation)
        return operation

    request._start = restart
    return request


def _note_object_arguments(call: Call, comm: Comm, arguments: dict[Any, Any]) -> None:
    """`arguments` are by position or keyword. A communicator of pkl5 has room for any object."""
    if call.name in ("reduce", "allreduce", "scan", "exscan"):
        op = arguments.get(1, arguments.get("op", SUM))
        call.op = repr(op) if isinstance(op, Op) and op.is_predefined else None
    elif hasattr(comm, "_out_of_band"):
        call.is_pkl5 = True
        if call.name == "irecv":
            fail(_PKL5_IRECV, with_rank(call.site))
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
