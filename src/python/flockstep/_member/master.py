"""Makes a Python program a member of a flockstep group. It needs only Python 3.9 or newer.

    with Master(dir="/shared/job", output="/shared/out", create=True) as master:
        total = master.allreduce(master.rank, operator.add)

docs/reference/api-python.md describes each class and method.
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

from .._durations import outage_timeout_seconds
from .._flags import flags_of
from .._flockstep_error import FlockstepError
from .._held_lock import HeldLock
from .._outages import note_working, set_outage_timeout
from .._runtime_command import find_command
from .collectives import Collectives, Group
from .items import Item, Items, base64_of, failure_of
from .iteration import IterationError, Iterations
from .lines import Lines, in_background
from .locks import Locks, NamedLock
from .messages import Communicator, Membership, Message, Messages, RelayCommunicator
from .pack import Json
from .procedures import Journal, Marked, Procedure, effect_class_of, response_to
from .program import Script
from .transfer import Copies, Transfer

__all__ = [
    "Communicator", "FlockstepError", "Group", "HeldLock", "Item", "IterationError", "Journal",
    "Marked", "Master", "Message",
]

_T = TypeVar("_T")
_Self = TypeVar("_Self", bound="Master")
_Path = Union[str, "os.PathLike[str]"]
# A text has a unit, as in "10m".
_Seconds = Union[float, str]


class Master(Messages):
    """A member of a group of programs that share a directory.

    The constructor blocks until the group has formed. All tasks of a launcher such as `srun` form
    one group. Without a launcher, the program joins the running members, or starts alone. Leaving a
    `with` block calls `close`. See docs/reference/groups.md for details.

    A separate process, the agent, writes the heartbeats, so your program may compute for as long as
    it needs. Threads may share a `Master`. The program may fork, as `multiprocessing` does, but
    only the parent may use the `Master`.

    After the member has stopped, blocking methods raise `FlockstepError`. The code is `E_EVICTED`
    if the other members evicted it, `E_CONTROL` if its agent died or the lock failed, and
    `E_INTERRUPTED` after `leave` or `stop`.

    A method that transfers a value can also raise `E_BUDGET` if the value is too large, or
    `E_RECORD` if its file is damaged. See docs/reference/groups.md#large-values.

    Durations passed to the constructor are seconds, or strings such as `"10m"`.

    Example:
        >>> import flockstep
        >>> master = flockstep.Master("job", "out", create=True, quiet=True)
        >>> master.rank, master.size
        (0, 1)

    Args:
        dir: The coordination directory, which must be accessible to all members.
        output: The directory for the results of items.
        command: The command line that starts flockstep. Defaults to the command installed with the
            package, or else `flockstep` in `PATH`.
        serve: The procedures that members may `call` here, by name. Each is a `Journal`, a
            `Marked`, or a function that receives the call's arguments and its source, such as
            `"rank-0"`. Each call runs in its own thread.
        effect: The effect class of the functions in `serve`. With `"none"`, a function only reads,
            and may run again after a crash. With `"outside"`, it never runs again.
        on_event: A callback for each message from the agent, such as `view` or `stopping`. It runs
            in the thread that reads the agent's replies, so it must not call a blocking method of
            this `Master`. See docs/reference/agent.md#messages.
        create: Creates both directories if they do not exist.
        quiet: Suppresses the agent's messages on standard error, even if the member fails.
        size: The number of members to wait for, up to 1024. Defaults to the launcher's value.
        rank: This member's rank, starting at 0. By default, it comes from the launcher or is
            assigned automatically.
        join: Ignores the launcher, and joins the running members or starts alone.
        fail_fast: Stops all members as soon as one of them is lost or leaves.
        run_id: The name by which the members of one run find each other. The default is the
            launcher's job and step, or else `"default"`.
        member_ttl: A member that is silent for this long counts as lost. The default is 30 s.
        outage_timeout: How long to wait for a file server that does not respond. The default is
            30 minutes, but about one `member_ttl` with `fail_fast` or a shortened `member_ttl`.
        join_timeout: How long to wait for the other members to start. The default is 60 s.
        renew_interval: The interval between proofs that the file lock works. The default is 60 s.
            With 0, the lock is proved only when the membership changes.
        lock: The kind of lock: `"flock"`, `"fcntl"`, or `"names"` for a mount whose locks do not
            reach other hosts. The default, `"auto"`, tries the first two.
        input: A directory whose files become items, a file with one path per line, or a list of
            these.
        workers: How many items the program may hold or wait for at once. The default is 64.
        timeout: Revokes the claim on an item that is not finished within this time. With a list,
            the item's next attempt uses the next value. Unlimited by default.
        max_attempts: The number of attempts before an item counts as failed. The default is 3.
        feedback: Creates a new item from each file that the program leaves in `Item.out`.
        compare_code: If False, the member may claim items even if a different program has computed
            the job's results. See docs/reference/groups.md#items.
        **options: Any other option of `flockstep agent`: `retry_delay=10` means `--retry-delay 10`.
            See docs/reference/api-python.md#further-options-of-master.

    Attributes:
        id: This member's id, which never changes.
        view: A number that increases whenever the membership changes.
        generation: The number of the last successful proof of the lock, as a string.
        exit_code: What `close` returns, or None while the member runs.
        error: The `code` and `message` of the error that stopped the member, or None.
        failed_renewal: None, unless a failed proof of the lock stopped the member. It then contains
            that proof's `generation`, and the counts `attempts`, `successes` and `failures`.

    Raises:
        FlockstepError: The usual codes are `E_USAGE` for an invalid option, `E_DIRECTORY` for a
            directory that cannot be used, `E_IN_USE` if another run uses it, `E_RENDEZVOUS` if the
            group does not form in time, `E_NOT_QUALIFIED` if the lock does not work, and
            `E_COMMAND` if the command `flockstep` is not found.
    """

    # What the greeting tells the agent about this client.
    _TRAITS = {"readsPacked": True, "readsCrc32": True, "outlivesSignals": True, "keepsRanks": True}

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
        outage_timeout: _Seconds | None = None,
        join_timeout: _Seconds | None = None,
        renew_interval: _Seconds | None = None,
        lock: str | None = None,
        input: _Path | Sequence[_Path] | None = None,
        workers: int | None = None,
        timeout: _Seconds | Sequence[_Seconds] | None = None,
        max_attempts: int | None = None,
        feedback: bool = False,
        compare_code: bool = True,
        **options: object,
    ) -> None:
        options.update(
            dir=dir, output=output, create=create, quiet=quiet, size=size, rank=rank, join=join,
            fail_fast=fail_fast, run_id=run_id, member_ttl=member_ttl, join_timeout=join_timeout,
            renew_interval=renew_interval, lock=lock, input=input, workers=workers,
            timeout=timeout, max_attempts=max_attempts, feedback=feedback,
            outage_timeout=outage_timeout,
        )
        self._dir = os.path.realpath(dir)
        set_outage_timeout(outage_timeout_seconds(options))
        if size in (None, 1):
            _warn_of_open_master(self._dir)
        self.id: str = ""
        self.view: int = 0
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
        # None once the agent has accepted it.
        self._script: Script | None = Script()
        self._compare_code = compare_code
        # The agent suggests a name for a misspelled flag only if the value is a word of its own.
        flags = [word for flag in flags_of(options) for word in flag.split("=", 1)]
        words = [*(command or [find_command()]), "agent", *flags]
        self._lines = lines = Lines(words, self._take, self._announce)
        Messages.__init__(self, Transfer(lines), None, None)
        self._collectives = Collectives(self._transfer)
        self._iterations = Iterations(self._transfer, self._collectives)
        self._locks = Locks(lines)
        lines.on_gone = self._locks.lose_all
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
        """This member's rank, starting at 0.

        It stays the same when another member finishes, but can decrease when one dies. See
        docs/reference/groups.md#ranks-and-ids.
        """
        place = self._membership
        self._view_of_rank = place.view
        return place.rank

    @rank.setter
    def rank(self, rank: int) -> None:
        self._membership = self._membership._replace(rank=rank)

    @property
    def size(self) -> int:
        """The length of `members`.

        If another member joins after you have read `size`, your first collective fails, because you
        may have divided the work by the old number. See
        docs/reference/groups.md#which-members-a-collective-expects.
        """
        return self._read_members().size

    @size.setter
    def size(self, size: int) -> None:
        self._membership = self._membership._replace(size=size)

    @property
    def members(self) -> tuple[str, ...]:
        """The ids of the members, by rank. They may include members that have finished."""
        return self._read_members().members

    @members.setter
    def members(self, members: tuple[str, ...]) -> None:
        self._membership = self._membership._replace(members=members)

    def __enter__(self: _Self) -> _Self:
        return self

    def __exit__(self, _type: object, error: BaseException | None, _traceback: object) -> None:
        self._close(error)

    def close(self, timeout: float | None = None) -> int:
        """Leaves the group, waits for the agent to exit, and returns its exit status.

        The status is 0 if no items remain, 1 if some failed, and 75 if some are unfinished. If the
        member itself failed, the status corresponds to its `error`.

        Items that the program still holds are released. If you call `close` while an `Exception` is
        being handled, their attempts fail instead.

        Example:
            >>> master.close()
            0

        Args:
            timeout: How many seconds to wait for the agent's last message, and then for its exit.

        Raises:
            subprocess.TimeoutExpired: The agent did not exit in time.
        """
        return self._close(sys.exc_info()[1], timeout)

    def claim(self) -> Item | None:
        """Waits for the next item, and holds it until the program completes, fails or releases it.

        Returns None once the job has finished, this member has left, or a stop signal has arrived.
        The job finishes when no items remain and every member is waiting for one. This also stops
        the member, so call any collectives first. See docs/reference/groups.md#items.

        Raises:
            FlockstepError: `E_USAGE` if the program already holds or waits for `workers` items, and
                `E_OUTDATED` if a different program has computed the job's results.
        """
        self._compare_program()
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
        """Yields items from `claim` until it returns None.

        If `break` or an exception leaves a `for` loop over the items, you have 5 s to finish the
        current item. After that, its attempt fails.

        This limit does not apply if you wrap `items()` in another iterator, such as `enumerate`.
        For example, you can take eight items with `list(islice(master.items(), 8))` and finish them
        much later. If you discard such an iterator and still hold its last item after 5 s, you only
        get a warning.

        Example:
            >>> for item in master.items():
            ...     print(item.name, item.complete(stdout=item.read().upper()))
            greeting published
        """
        return Items(self.claim)

    def publish(
        self,
        name: str | None,
        content: bytes | str | None = None,
        path: str | os.PathLike[str] | None = None,
    ) -> bool:
        """Adds an item to the job. Returns False if the job already has this content.

        See docs/reference/agent.md#republishing-an-input for a name whose content changes.

        Example:
            >>> master.publish("greeting", content="hello")
            True

        Args:
            name: The name under which the results list the item.
            content: The item's input, up to 1 MiB.
            path: A file with the input, in place of `content`. It may be larger.

        Raises:
            FlockstepError: `E_USAGE` if the input is missing or too large.
        """
        source: Json = {}
        if path is not None:
            source["path"] = os.path.abspath(path)
        elif content is not None:
            source["contentBase64"] = base64_of(content)
        return bool(self._lines.ask(type="publish", name=name, **source)["added"])

    def hold(self, on: bool | None) -> None:
        """Controls whether the job may finish when no items remain.

        Args:
            on: True keeps the job open, so that you can publish more items later. None restores the
                default: the job may finish only while this member waits for an item. False lets the
                job finish even while this member does something else.

        Raises:
            FlockstepError: `E_USAGE` for any other value.
        """
        if on is not None and not isinstance(on, bool):
            raise FlockstepError("E_USAGE", f"`on` must be True, False or None, not {on!r}")
        self._lines.say(None, type="hold", on=on)

    def leave(self) -> None:
        """Leaves the group as a finished member, without waiting.

        The other members continue. The program may still complete the items that it holds.
        """
        self._lines.say(None, type="leave", finished=True)

    def stop(self, kind: str = "drain") -> None:
        """Tells all members to stop, and returns immediately. A later run resumes the job.

        Args:
            kind: With `"drain"`, the members may still complete the items that they hold. With
                `"now"`, their claims are revoked.

        Raises:
            FlockstepError: `E_USAGE` for any other value.
        """
        if kind not in ("drain", "now"):
            raise FlockstepError("E_USAGE", f"`kind` must be 'drain' or 'now', not {kind!r}")
        self._lines.say(None, type="stop", kind=kind)

    def call(
        self, peer: int | str, procedure: str, arguments: Any, deadline: float | None = None
    ) -> Json:
        """Calls a procedure that a member serves, and waits for the outcome.

        A failed call raises no exception, so check `ok` in the returned dictionary. If it is true,
        `result` is the procedure's return value. Otherwise, `status` and `text` describe the
        failure. `outcome` is `"replied"`, `"refused"` or `"unknown"`. See
        docs/reference/calls.md#outcomes.

        Example:
            >>> serve = {"double": lambda number, source: 2 * number}
            >>> with flockstep.Master("rpc", "rpc-out", serve=serve, create=True) as server:
            ...     answer = server.call(0, "double", 21)
            >>> answer["ok"], answer["result"]
            (True, 42)

        Args:
            peer: The member's rank or id.
            procedure: A name in that member's `serve`.
            arguments: The value passed to the procedure.
            deadline: The maximum time to wait, in seconds, or None for no limit.

        Raises:
            FlockstepError: `E_USAGE` if there is no such rank, or the arguments cannot be sent.
        """
        fields = self._transfer.fields("arguments", arguments)
        answer = self._transfer.ask(deadline, type="call", peer=peer, procedure=procedure, **fields)
        result = self._transfer.value(answer, "result")
        outcome = {key: value for key, value in answer.items() if key not in ("packed", "receipt")}
        return {**outcome, "result": result}

    def exchange(
        self, payload: Any = None, deadline: float | None = None, kind: str = "exchange"
    ) -> list[Any]:
        """Returns the values of all members, by rank, on every member. MPI calls this allgather.

        Example:
            >>> master.exchange({"rank": master.rank})
            [{'rank': 0}]

        Args:
            payload: This member's value.
            deadline: The maximum time to wait, in seconds, or None for no limit.
            kind: A name for this collective, which must be the same on all members. It has up to 32
                lowercase letters, digits, dots and hyphens, and starts with a letter.

        Raises:
            FlockstepError: `E_EXCHANGE` if the collective fails, and `E_USAGE` if the value cannot
                be sent.
        """
        return self._round(kind, self._membership, None, deadline, payload)

    def barrier(self, deadline: float | None = None, kind: str = "barrier") -> list[Any]:
        """Waits until all members have called it. Returns a list with None for each member.

        Args:
            deadline: The maximum time to wait, in seconds, or None for no limit.
            kind: A name for this collective, as for `exchange`.

        Raises:
            FlockstepError: `E_EXCHANGE` if the collective fails.
        """
        return self.exchange(None, deadline, kind)

    def broadcast(self, value: Any, root: int = 0, deadline: float | None = None) -> Any:
        """Returns a copy of one member's value on every member.

        Example:
            >>> master.broadcast({"rate": 0.1} if master.rank == 0 else None)
            {'rate': 0.1}

        Args:
            value: The value to send. It is ignored on the other members.
            root: The rank that sends.
            deadline: The maximum time to wait, in seconds, or None for no limit.

        Raises:
            FlockstepError: `E_EXCHANGE` if the collective fails, and `E_USAGE` if the value cannot
                be sent.
        """
        place = self._membership
        is_root = place.rank == root
        payloads = self._round("broadcast", place, root, deadline, value if is_root else None)
        # The root gets a copy too, so that the members stay alike if they change what they get.
        return copy.deepcopy(value) if is_root else payloads[root]

    def gather(self, value: _T, root: int = 0, deadline: float | None = None) -> list[_T] | None:
        """Returns the values of all members, by rank, on one member. The others get None.

        Example:
            >>> master.gather(f"part {master.rank}")
            ['part 0']

        Args:
            value: This member's value.
            root: The rank that receives the values.
            deadline: The maximum time to wait, in seconds, or None for no limit.

        Raises:
            FlockstepError: `E_EXCHANGE` if the collective fails, and `E_USAGE` if the value cannot
                be sent.
        """
        place = self._membership
        values = self._round("gather", place, root, deadline, value)
        return values if place.rank == root else None

    def scatter(
        self, values: Sequence[_T] | None, root: int = 0, deadline: float | None = None
    ) -> _T:
        """Distributes one member's list, and returns the value at this member's rank.

        Example:
            >>> master.scatter([f"part {rank}" for rank in range(master.size)])
            'part 0'

        Args:
            values: One value per member. Ignored except on `root`.
            root: The rank that sends.
            deadline: The maximum time to wait, in seconds, or None for no limit.

        Raises:
            FlockstepError: `E_EXCHANGE` if the collective fails, and `E_USAGE` if the list has the
                wrong length or cannot be sent.
        """
        place = self._membership

        def contribute(copies: Copies) -> Json:
            if place.rank != root:
                return {}
            if values is None or isinstance(values, Mapping) or len(values) != place.size:
                text = f"the root of a scatter needs a list of {place.size} values, one per member"
                raise FlockstepError("E_USAGE", text)
            return {"shares": self._transfer.shares(values, place.rank, copies)}

        view = self._seen_view(place)
        share: _T = self._collectives.run("scatter", view, root, deadline, contribute)[root]
        return share

    def allreduce(
        self, value: _T, reducer: Callable[[_T, _T], _T], deadline: float | None = None
    ) -> _T:
        """Reduces the values of all members in rank order, and returns the result on every member.

        For values above 32 KiB, rank 0 runs the reducer for all members, which is faster. It does
        so only if the reducer gives the same result everywhere, as `numpy.add` does. To benefit,
        avoid random numbers, files and your program's own objects in a reducer.

        Example:
            >>> share = sum(range(master.rank, 100, master.size))
            >>> master.allreduce(share, lambda a, b: a + b)
            4950

        Args:
            value: This member's value.
            reducer: A function that combines two values, such as `max` or `numpy.add`. With three
                members, the result is `reducer(reducer(v0, v1), v2)`. It receives copies, which it
                may modify. Its exceptions propagate to the caller, and do not require `recover`.
            deadline: The maximum time to wait, in seconds, or None for no limit.

        Raises:
            FlockstepError: `E_EXCHANGE` if the collective fails, and `E_USAGE` if the value cannot
                be sent.
        """
        place = self._membership
        view = self._seen_view(place)
        result: _T = self._collectives.allreduce(value, reducer, place, view, deadline)
        return result

    def recover(self, deadline: float | None = None) -> Group:
        """Rebuilds the group after a failed collective. All members must call it.

        See docs/reference/groups.md#recovery.

        Args:
            deadline: The maximum time to wait, in seconds, or None for no limit.

        Raises:
            FlockstepError: `E_EXCHANGE` if the deadline passes, or with the reason `mismatch` if a
                member is one collective behind the others. Call `recover` again.
        """
        return self._collectives.recover(deadline)

    def iterate(
        self, first: _T, step: Callable[[_T, int, int], _T], *, until: Callable[[_T], object],
        version: object = None, store_interval: float = 0, compare_code: bool = True,
    ) -> _T:
        """Computes in rounds, and returns the last state on every member.

        If the membership changes, the current members repeat the round. States are stored, so the
        next run of the program resumes from the latest one. It restarts from scratch if you change
        `first`, `version` or the code of `step`. See docs/reference/iterate.md.

        Example:
            >>> def step(total, rank, size):
            ...     share = sum(range(rank, 10, size))
            ...     return total + master.allreduce(share, lambda a, b: a + b)
            >>> master.iterate(0, step, until=lambda total: total > 100)
            135

        Args:
            first: The initial state. A state can be any picklable object.
            step: All members call `step(state, rank, size)` in each round. What it returns on rank
                0 is the next state, and must not be None.
            until: Called with each state, including the first. Returns True to stop.
            version: Changing this value restarts the computation from scratch. Include what
                flockstep cannot compare, such as the files that `step` opens.
            store_interval: The minimum interval between stored states, in seconds. The final state
                is always stored.
            compare_code: If False, stored rounds are kept when you edit `step` or change a value
                that it uses.

        Raises:
            IterationError: `step` or `until` raised an exception on some member, or a state cannot
                be pickled or loaded.
            FlockstepError: `E_USAGE` for an invalid argument, `E_IN_USE` if the other members run a
                different program, `E_OUTDATED` if the stored state comes from other code or values,
                and `E_RECORD` if both stored states are damaged.
        """
        last: _T = self._iterations.run(first, step, until, version, store_interval, compare_code)
        return last

    def communicator(self) -> Communicator:
        """Returns a `Communicator`, in which `members` keep their ranks.

        In a step of `iterate`, it contains the members of that round.

        `Master` has `send`, `receive` and `probe` too, but their ranks shift when a member dies.
        If rank 1 dies and rank 2 takes its number, your next `Master.send` to rank 1 fails with
        `E_EXCHANGE`, so that the wrong member does not get the message. Later sends go to the new
        rank 1. Sending to a rank that does not exist raises the same error. `Master.receive` skips
        the messages from before the last `recover`.

        Example:
            >>> world = master.communicator()
            >>> world.send((world.rank + 1) % world.size, tag=7, data="hello")
            >>> world.receive(tag=7)
            Message(source=0, tag=7, data='hello')
        """
        place = self._iterations.round or self._read_members()
        return Communicator(self._transfer, place, self._collectives.recovery)

    def lock(
        self, name: str, deadline: float | None = None
    ) -> contextlib.AbstractContextManager[HeldLock]:
        """Returns a reusable context manager that holds a named lock during a `with` block.

        Members and their threads get the lock in the order of their requests. A holder that is
        paused or cut off can lose the lock before `lost` shows it, so have the resource check
        `token` where that matters. See docs/reference/groups.md#locks.

        Example:
            >>> with master.lock("model", deadline=60) as held:
            ...     print(held.name, held.lost)
            model False

        Args:
            name: Any string of 1 to 1024 characters. It is not a path.
            deadline: The maximum time to wait, in seconds, or None for no limit. 0 tries once.

        Raises:
            FlockstepError: `E_EXCHANGE` with the reason `deadline` if the lock was not acquired in
                time, and `E_USAGE` if the name is invalid or this thread already holds the lock. If
                the lock was lost, the end of the block raises `E_EVICTED`, `E_CONTROL` or
                `E_INTERRUPTED`.
        """
        return NamedLock(self._locks, name, deadline)

    def _compare_program(self) -> None:
        """If the member stops meanwhile, the claim that follows reports that."""
        try:
            if script := self._script:
                used = script.describe()
                self._lines.ask(type="compare", used=used, compareCode=self._compare_code)
        except FlockstepError as error:
            if error.code != "E_INTERRUPTED":
                raise
        self._script = None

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
        def contribute(copies: Copies) -> Json:
            gets_own = root is None or (kind == "gather" and place.rank == root)
            return self._transfer.fields("payload", value, copies=copies if gets_own else None)

        return self._collectives.run(kind, self._seen_view(place), root, deadline, contribute)

    def _close(self, error: BaseException | None, timeout: float | None = None) -> int:
        if os.getpid() != self._lines.pid:
            return 0
        is_finished = error is None or (isinstance(error, SystemExit) and error.code in (None, 0))
        # Otherwise the agent limits the wait, which may include an outage of the file server.
        if timeout is None and not is_finished:
            timeout = 60
        # A process that C code has forked may keep the pipe open, so closing it is not enough.
        self._lines.say(None, type="leave", finished=is_finished or None)
        self._abandon(list(self._held.values()), error)
        self._locks.await_other_threads()
        try:
            if is_finished and self._serve:
                self._lines.drain(timeout)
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
            self.view, self.id = message["view"], message["members"][message["rank"]]
        if kind in ("joined", "ranks" if self._TRAITS["keepsRanks"] else "view"):
            members = tuple(message["members"])
            self._membership = Membership(
                message["rank"], message["size"], message["view"], members
            )
        elif kind == "stopping" and message.get("endsClaims"):
            self._claims_end = FlockstepError("E_INTERRUPTED", message["why"])
            self._lines.items.put(self._claims_end)
        elif kind in ("qualified", "renewed"):
            self.generation = message["generation"]
        elif kind == "notice" and message["kind"] == "iterate":
            with contextlib.suppress(OSError, ValueError):
                print(f"flockstep: {message['text']}", file=sys.stderr, flush=True)
        elif kind == "locks-lost":
            self._locks.lose_all(FlockstepError(
                "E_INTERRUPTED", "this member left the group, so it can no longer hold locks"
            ))
        elif kind == "open":
            self._transfer.prefix = message["valuePrefix"]
            note_working(os.path.dirname(self._transfer.prefix), is_writable=True)
            note_working(self._dir)
        elif kind in ("settled", "revoked"):
            self._held.pop(("item", message["item"], message["token"]), None)
        elif kind == "request":
            in_background(self._respond, message)
        elif kind == "ended":
            self.exit_code, self.error = message["exitCode"], message["error"]
            self.failed_renewal = message.get("failedRenewal")
            end = self.error or {
                "code": "E_INTERRUPTED", "message": "this process has left the group"
            }
            self._locks.lose_all(FlockstepError(end["code"], end["message"]))

    def _respond(self, request: Json) -> None:
        response = response_to(request, self._serve[request["procedure"]], self._transfer)
        self._lines.say(None, type="respond", id=request["id"], **response)


class RelayMaster(Master):
    """A member that carries the messages of other processes, which may compute while it waits."""

    _TRAITS = {**Master._TRAITS, "relays": True, "isIrreplaceable": True, "keepsRanks": False}

    def give_up(self) -> None:
        """Leaves without having finished, so that a receive fails on every other member."""
        self._lines.say(None, type="leave", finished=False)

    def communicator(self) -> RelayCommunicator:
        place = self._read_members()
        return RelayCommunicator(self._transfer, place, self._collectives.recovery)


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
            f"this process already has an open Master in {directory}, perhaps because a notebook "
            "cell ran twice. Call close() on the earlier Master, or collectives will wait for it."
        )
        warnings.warn(text, RuntimeWarning, stacklevel=3)
