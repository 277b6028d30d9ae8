"""A master of a flockstep cluster in Python 3.9+, standard library only.

    with Master(dir="/shared/job", output="/shared/out", size=2, rank=0, create=True) as m:
        for item in m.items():
            item.complete(stdout=work_on(item.read()))

The coordination runs in a process of its own (`flockstep agent`), so heartbeats go on while this
one computes. Options are those of the command: member_ttl=30 is --member-ttl 30, and feedback=True
is --feedback. Threads may share a Master; a forked child may not use it. A failure raises
FlockstepError with a code of docs/reference/errors.md.
"""
from __future__ import annotations

import atexit
import contextlib
import copy
import functools
import os
import sys
import threading
import traceback
import warnings
from typing import Any, Callable, Iterator, Mapping, Sequence, TypeVar, Union

from .._flags import flags_of
from .._flockstep_error import FlockstepError
from .._runtime_command import find_command
from .collectives import Collectives, Group
from .items import Item, Items, base64_of, failure_of
from .iteration import IterationError, Iterations
from .lines import Lines, in_background
from .messages import Communicator, Membership, Message, Messages
from .pack import Json
from .procedures import Journal, Marked, Procedure, effect_class_of, response_to
from .transfer import Transfer

__all__ = [
    "Communicator", "FlockstepError", "Group", "Item", "IterationError", "Journal", "Marked",
    "Master", "Message",
]

_T = TypeVar("_T")
_Self = TypeVar("_Self", bound="Master")
_Path = Union[str, "os.PathLike[str]"]
# A text has a unit, as in "10m".
_Seconds = Union[float, str]


class Master(Messages):
    """One member. `serve` maps names to a Journal, a Marked or a function (arguments, source).

    `rank`, `size` and `members` change when members join or leave. `id` never changes.
    If a failed proof of the lock has ended it, `failed_renewal` has the generation and the counts.

    The keyword arguments are the options of `flockstep agent`, with times in seconds. Those that
    the signature does not name work too.
    """

    # What the greeting tells the agent about this client.
    _TRAITS = {"readsPacked": True, "outlivesSignals": True}

    def __init__(
        self,
        dir: _Path,
        output: _Path,
        command: Sequence[str] = (),
        serve: Mapping[str, Procedure] | None = None,
        effect: str = "none",
        on_event: Callable[[Json], object] | None = None,
        *,
        create: bool = False,
        quiet: bool = False,
        size: int | None = None,
        rank: int | None = None,
        join: bool = False,
        fail_fast: bool = False,
        run_id: str | None = None,
        member_ttl: _Seconds | None = None,
        join_timeout: _Seconds | None = None,
        renew_interval: _Seconds | None = None,
        lock: str | None = None,
        input: _Path | Sequence[_Path] | None = None,
        workers: int | None = None,
        timeout: _Seconds | Sequence[_Seconds] | None = None,
        max_attempts: int | None = None,
        feedback: bool = False,
        **options: object,
    ) -> None:
        options.update(
            dir=dir, output=output, create=create, quiet=quiet, size=size, rank=rank, join=join,
            fail_fast=fail_fast, run_id=run_id, member_ttl=member_ttl, join_timeout=join_timeout,
            renew_interval=renew_interval, lock=lock, input=input, workers=workers,
            timeout=timeout, max_attempts=max_attempts, feedback=feedback,
        )
        self._dir = os.path.realpath(dir)
        if size in (None, 1):
            _warn_of_open_master(self._dir)
        self.id, self.view = "", 0
        self.generation: str | None = None
        self.exit_code: int | None = None
        self.error: Json | None = None
        self.failed_renewal: Json | None = None
        # The reader replaces it whole, so an operation gets a rank and the view that it belongs to.
        self._membership = Membership(0, 1, 0, ())
        # The views in which the program has last read `rank`, and `size` or `members`.
        self._view_of_rank = self._view_of_members = 0
        self._claims_end: FlockstepError | None = None
        self._serve, self._on_event = serve or {}, on_event
        self._held: dict[object, Item] = {}
        # The agent suggests a name for a misspelled flag only if the value is a word of its own.
        flags = [word for flag in flags_of(options) for word in flag.split("=", 1)]
        words = [*(command or [find_command()]), "agent", *flags]
        self._lines = lines = Lines(words, self._take, self._announce)
        Messages.__init__(self, Transfer(lines), None, None)
        self._collectives = Collectives(lines, self._transfer)
        self._iterations = Iterations(lines, self._transfer, self._collectives)
        _watch_program()
        lines.listen()
        _open_masters.add(self)
        try:
            lines.say(lines.opened, type="hello", v=1, pid=lines.pid, **self._TRAITS)
            for name, procedure in self._serve.items():
                kind = effect_class_of(procedure, effect)
                lines.say(lines.opened, type="serve", procedure=name, effect=kind)
            lines.wait(lines.opened, type="join")
        except BaseException:
            self.close()
            raise

    @property
    def rank(self) -> int:
        """This member's position. It shifts when a member of a lower rank is gone."""
        place = self._membership
        self._view_of_rank = place.view
        return place.rank

    @rank.setter
    def rank(self, rank: int) -> None:
        self._membership = self._membership._replace(rank=rank)

    @property
    def size(self) -> int:
        """The first collective fails if a member has joined since the program last read this."""
        return self._read_members().size

    @size.setter
    def size(self, size: int) -> None:
        self._membership = self._membership._replace(size=size)

    @property
    def members(self) -> tuple[str, ...]:
        """The ids of the current members, by rank."""
        return self._read_members().members

    @members.setter
    def members(self, members: tuple[str, ...]) -> None:
        self._membership = self._membership._replace(members=members)

    def __enter__(self: _Self) -> _Self:
        return self

    def __exit__(self, _type: object, error: BaseException | None, _traceback: object) -> None:
        self._close(error)

    def close(self, timeout: float | None = 60) -> int:
        """Leaves, and returns the agent's exit status.

        Items that are still held are released. During an exception, their attempts fail instead.
        """
        return self._close(sys.exc_info()[1], timeout)

    def claim(self) -> Item | None:
        """The next item; None once the job is over or was left, or a stop signal has come."""
        answer = self._lines.say(self._lines.items, type="claim", count=1).get()
        if isinstance(answer, dict):
            item = Item(self, answer)
            self._held[item._key] = item
            return item
        if answer is self._lines.gone or answer is self._claims_end:
            self._lines.items.put(answer)  # Other threads may wait too.
        if answer.code != "E_INTERRUPTED":
            raise answer
        return None

    def items(self) -> Iterator[Item]:
        """If a loop is left early, its item must end within 5 s, or the attempt fails."""
        return Items(self.claim)

    def publish(
        self,
        name: str | None,
        content: bytes | str | None = None,
        path: str | os.PathLike[str] | None = None,
    ) -> bool:
        """Adds an input. Returns False if the job has this content already."""
        source: Json = {}
        if path is not None:
            source["path"] = os.path.abspath(path)
        elif content is not None:
            source["contentBase64"] = base64_of(content)
        return bool(self._lines.ask(type="publish", name=name, **source)["added"])

    def hold(self, on: bool | None) -> None:
        """True: the job must not end yet. False: it may. None: it may while a claim waits."""
        self._lines.say(None, type="hold", on=on)

    def leave(self) -> None:
        """Ends this member. The items that it holds may still be completed."""
        self._lines.say(None, type="leave", finished=True)

    def stop(self, kind: str = "drain") -> None:
        """Ends the whole job. The kind "now" also takes back the items that members hold."""
        self._lines.say(None, type="stop", kind=kind)

    def call(
        self, peer: int | str, procedure: str, arguments: Any, deadline: float | None = None
    ) -> Json:
        """Calls a member by its rank or id. The answer has `outcome`, `ok`, `text` and `result`."""
        fields = self._transfer.fields("arguments", arguments)
        answer = self._transfer.ask(deadline, type="call", peer=peer, procedure=procedure, **fields)
        result = self._transfer.value(answer, "result")
        outcome = {key: value for key, value in answer.items() if key not in ("packed", "receipt")}
        return {**outcome, "result": result}

    def exchange(
        self, payload: Any = None, deadline: float | None = None, kind: str = "exchange"
    ) -> list[Any]:
        """Gives every member the payloads of all members, by rank."""
        return self._round(kind, self._membership, None, deadline, payload)

    def barrier(self, deadline: float | None = None, kind: str = "barrier") -> list[Any]:
        """Returns when all members have called it."""
        return self.exchange(None, deadline, kind)

    def broadcast(self, value: Any, root: int = 0, deadline: float | None = None) -> Any:
        """Gives every member the value of the member `root`."""
        place = self._membership
        is_root = place.rank == root
        payloads = self._round("broadcast", place, root, deadline, value if is_root else None)
        # The root gets a copy too, so that the members stay alike if they change what they get.
        return copy.deepcopy(value) if is_root else payloads[root]

    def gather(self, value: _T, root: int = 0, deadline: float | None = None) -> list[_T] | None:
        """Gives the member `root` the values of all members, by rank, and the others None."""
        place = self._membership
        values = self._round("gather", place, root, deadline, value)
        return values if place.rank == root else None

    def scatter(
        self, values: Sequence[_T] | None, root: int = 0, deadline: float | None = None
    ) -> _T:
        """Gives each member one of the values of the member `root`, by rank."""
        place = self._membership

        def contribute() -> Json:
            if place.rank != root:
                return {}
            if values is None or isinstance(values, Mapping) or len(values) != place.size:
                text = f"the root of a scatter needs a list of {place.size} values, one a member"
                raise FlockstepError("E_USAGE", text)
            return {"shares": self._transfer.shares(values)}

        view = self._seen_view(place)
        share: _T = self._collectives.run("scatter", view, root, deadline, contribute)[root]
        return share

    def allreduce(
        self, value: _T, reducer: Callable[[_T, _T], _T], deadline: float | None = None
    ) -> _T:
        """Gives every member the values of all members, reduced in the order of their ranks."""
        view = self._seen_view(self._membership)
        result: _T = self._collectives.allreduce(value, reducer, view, deadline)
        return result

    def recover(self, deadline: float | None = None) -> Group:
        """Forms the group anew after a collective has failed. All members must call it."""
        return self._collectives.recover(deadline)

    def iterate(
        self, first: _T, step: Callable[[_T, int, int], _T], *, until: Callable[[_T], object],
        version: object = None, store_interval: float = 0, compare_code: bool = True,
    ) -> _T:
        """Computes in rounds, and returns the first state of which `until` is true.

        In each round, all members call `step(state, rank, size)`, and what rank 0 returns is the
        next state. If members join or are gone, the new ones repeat the round. Each state is
        stored, or one in `store_interval` seconds, and the same program again goes on from it.
        It is the same if `first`, the code of `step` and `version` are. With `compare_code=False`,
        the code does not count. Other values that `step` uses only give a warning if they differ,
        so put the data and the parameters into `version`. A state is anything that pickle takes.

        If `step` or `until` raises an exception, every member gets an IterationError.
        """
        last: _T = self._iterations.run(first, step, until, version, store_interval, compare_code)
        return last

    def communicator(self) -> Communicator:
        """Sends and receives with the current ranks, or in a step with those of its round.

        They stay valid after other members have left.
        """
        place = self._iterations.round or self._read_members()
        return Communicator(self._transfer, place, self._collectives.recovery)

    def _read_members(self) -> Membership:
        place = self._membership
        self._view_of_members = place.view
        return place

    def _seen_view(self, place: Membership) -> int:
        """A rank stays the same when members join, so reading it again shows nothing new."""
        return self._view_of_members or self._view_of_rank or place.view

    def _round(
        self, kind: str, place: Membership, root: int | None, deadline: float | None, value: object
    ) -> list[Any]:
        contribute = functools.partial(self._transfer.fields, "payload", value)
        return self._collectives.run(kind, self._seen_view(place), root, deadline, contribute)

    def _close(self, error: BaseException | None, timeout: float | None = 60) -> int:
        if os.getpid() != self._lines.pid:
            return 0
        is_finished = error is None or (isinstance(error, SystemExit) and error.code in (None, 0))
        # A process that C code has forked may keep the pipe open, so closing it is not enough.
        self._lines.say(None, type="leave", finished=is_finished or None)
        self._abandon(list(self._held.values()), error)
        try:
            return self._lines.close(timeout)
        finally:
            _open_masters.discard(self)

    def _abandon(self, items: Sequence[Item], error: BaseException | None) -> None:
        """KeyboardInterrupt and SystemExit are no Exception, and no fault of an item."""
        request: Json = {"type": "release"}
        if isinstance(error, Exception):
            request = failure_of(f"{type(error).__name__}: {error}", error)
        for item in items:
            self._lines.say(None, item=item.id, token=item.token, **request)

    def _announce(self, message: Json) -> None:
        """The reader must outlive a failing listener, because every answer depends on it."""
        try:
            if self._on_event is not None:
                self._on_event(message)
        except Exception:
            traceback.print_exc()

    def _take(self, message: Json) -> None:
        kind = message["type"]
        if kind in ("joined", "view"):
            members = tuple(message["members"])
            self._membership = Membership(
                message["rank"], message["size"], message["view"], members
            )
            self.view, self.id = message["view"], members[message["rank"]]
        elif kind == "stopping" and message.get("endsClaims"):
            self._claims_end = FlockstepError("E_INTERRUPTED", message["why"])
            self._lines.items.put(self._claims_end)
        elif kind in ("qualified", "renewed"):
            self.generation = message["generation"]
        elif kind == "notice" and message["kind"] == "iterate":
            with contextlib.suppress(OSError, ValueError):
                print(f"flockstep: {message['text']}", file=sys.stderr, flush=True)
        elif kind == "open":
            self._transfer.prefix = message["valuePrefix"]
        elif kind in ("settled", "revoked"):
            self._held.pop(("item", message["item"], message["token"]), None)
        elif kind == "request":
            in_background(self._respond, message)
        elif kind == "ended":
            self.exit_code, self.error = message["exitCode"], message["error"]
            self.failed_renewal = message.get("failedRenewal")

    def _respond(self, request: Json) -> None:
        response = response_to(request, self._serve[request["procedure"]], self._transfer)
        self._lines.say(None, type="respond", id=request["id"], **response)


class RelayMaster(Master):
    """A member that carries the messages of other processes, which may compute while it waits."""

    _TRAITS = {**Master._TRAITS, "relays": True}


_open_masters: set[Master] = set()


@functools.lru_cache(maxsize=None)
def _watch_program() -> None:
    """Once: keeps a fork, the end of a thread and the end of the program from holding items."""
    earlier_hook = threading.excepthook

    def after_fork() -> None:
        while _open_masters:
            _open_masters.pop()._lines.close_in_child()

    def after_thread(failure: threading.ExceptHookArgs) -> None:
        for master in list(_open_masters):
            own = [item for item in list(master._held.values()) if item._thread is failure.thread]
            master._abandon(own, failure.exc_value)
        earlier_hook(failure)

    def at_exit() -> None:
        # An interactive session also keeps the exceptions that it has survived.
        error = None if hasattr(sys, "ps1") else getattr(sys, "last_value", None)
        for master in list(_open_masters):
            master._close(error)

    os.register_at_fork(after_in_child=after_fork)
    threading.excepthook = after_thread
    atexit.register(at_exit)


def _warn_of_open_master(directory: str) -> None:
    if any(each._dir == directory and each._lines.gone is None for each in list(_open_masters)):
        text = (
            f"this process already has an open Master in {directory}, as after a notebook's cell "
            "has run twice. Collectives wait for that member too, so close() it first."
        )
        warnings.warn(text, RuntimeWarning, stacklevel=3)
