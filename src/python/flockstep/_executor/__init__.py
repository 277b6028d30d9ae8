"""A `concurrent.futures.Executor` whose calls are the items of a job."""
from __future__ import annotations

import atexit
import collections
import concurrent.futures
import contextlib
import hashlib
import itertools
import os
import shlex
import sys
import threading
import time
import warnings
from collections.abc import Callable, Iterable, Iterator
from concurrent.futures import Future
from typing import Any, Literal, TypeVar

from .._constants import ENTRIES_MAX
from .._durations import outage_timeout_seconds
from .._errors import BrokenExecutor, CallFailed, RemoteTraceback, ResumeWarning
from .._file_stamp import FILES_MAX
from .._flockstep_error import FlockstepError, with_code
from .._inference.environment_variables import JobFacts
from .._inference.notices import Notices, changed_text
from .._outages import note_working, set_outage_timeout
from .._store import REMEDY, Store
from .._stored_names import keep_stored_names
from . import job, outcome
from .calls import Calls
from .connection import Connection
from .functions import Functions
from .job import job_path
from .outcome import error_in, parse, result_in
from .starts import Starts
from .worker_output import report_warnings

keep_stored_names(job, outcome)

T = TypeVar("T")

# The outputs of the calls that executors with `touch=True` have seen in this process.
TOUCHED_OUTPUTS: set[str] = set()

CAUSES = {
    "sharing": "the way the arguments share objects (such as [[0]] * 2 versus [[0], [0]])",
    "argv": "the command line",
}
# With any of these keys, the value in a finished call's outcome must not be returned.
OBJECTIONS = ("failure", "loss", "doubt", "editedOutput")
CAUTIONS = {
    "library": (
        "a call uses {}, and flockstep cannot see which files that library reads; to detect "
        "changes to those files, declare each one with flockstep.reads(path) in the call"
    ),
    "large": (
        f"the directory {{}} has more than {ENTRIES_MAX} entries, so changes in it do not make "
        "results outdated; declare the files that a call needs with flockstep.reads(path)"
    ),
    "changed": (
        "files in {} changed during a call to {function}(), so flockstep assumes that the call "
        'wrote them. If you edited one, the result may be stale: pass rerun="all", and declare '
        "the file with flockstep.reads(path)"
    ),
    "failure": (
        "a file that a call uses could not be tracked ({}), so changes to it may go unnoticed; if "
        'it changes, pass rerun="all"'
    ),
}
DEFAULT_OUTPUT = "flockstep-out"


def check_count(name: str, value: object) -> None:
    if value is not None and not isinstance(value, int):
        raise TypeError(f"{name} must be an integer or None")
    if value is not None and value < 1:
        raise ValueError(f"{name} must be None or > 0")


def names_in(only: str | Iterable[str] | None) -> list[str] | None:
    """Returns the value of `only` as a list. An empty one is refused, lest every call run."""
    if only is None:
        return None
    names = [only] if isinstance(only, str) else list(only)
    if not all(isinstance(name, str) for name in names):
        raise TypeError('only must be a name such as "f(1)", or a list of names')
    if not names:
        raise ValueError("only must name at least one call")
    return names


def is_outdated_error(error: BaseException | None) -> bool:
    return isinstance(error, FlockstepError) and error.code == "E_OUTDATED"


class CallFuture(Future[T]):
    """Sets `on_read`, if there is one, when the script reads the outcome."""

    on_read: threading.Event | None = None

    def result(self, timeout: float | None = None) -> T:
        try:
            return super().result(timeout)
        finally:
            if self.on_read is not None:
                self.on_read.set()
            # Otherwise an exception's traceback would keep its own future alive.
            del self


class SubmittedFuture(CallFuture[T]):
    """`cancel` succeeds only after `prevent` has made sure that the call never begins."""

    def __init__(self, prevent: Callable[[], bool]) -> None:
        super().__init__()
        self._prevent = prevent

    def cancel(self) -> bool:
        is_prevented = self._prevent()
        is_cancelled = super().cancel()
        if is_prevented:
            self.set_running_or_notify_cancel()
        return is_cancelled


class Executor(concurrent.futures.Executor):
    """Runs calls in worker processes, and stores their results in a directory.

    In a later run, the same calls return the stored results, and those that are outdated or lost
    run again. Leaving a `with` block waits for pending calls. See docs/reference/python-package.md
    for what a worker sees and which calls are rerun.

    Anyone with write access to the directory can run code in this program and its workers.

    Example:
        >>> with flockstep.Executor("powers", workers=1) as pool:
        ...     print(pool.submit(pow, 2, 10).result())
        ...     print(list(pool.map(pow, [2, 3], [2, 2])))
        1024
        [4, 9]

    Args:
        output: The job directory. An integer is interpreted as `workers`, as in `Executor(4)`.
        workers: The number of worker processes per host. Defaults to the number of available CPUs.
        initializer: A function that each worker runs before its first call.
        initargs: The arguments of `initializer`.
        nodes: Runs the calls in this many batch jobs, which keep running after this program exits.
            See docs/reference/python-package.md#with-nodes.
        rerun: By default, a call runs again if its result is outdated or lost. If you have edited a
            file that it wrote, its future raises `FlockstepError` with the code `E_OUTDATED`
            instead. `"changed"` runs such a call too, and backs up the file. `"failed"` adds the
            failed calls to the default, and `"all"` runs every call.
        only: Restricts running or `touch` to the calls with these names, such as `"simulate(10)"`,
            or to those that match a glob with `*` or `?`. The calls that depend on them run too:
            those that read their files, and those with new arguments that the script submits after
            reading their results. Any other future has the stored outcome. It raises `CallFailed`
            if there is none, and `E_OUTDATED` if the result is outdated. If a name has matched no
            call, `shutdown` raises `FlockstepError`.
        touch: Runs nothing, and accepts outdated results as up to date, along with any edits to
            their output files. A call that reads an edited output stays outdated and raises
            `E_OUTDATED`, unless `only` is `"*"` or names that call alone. This overrides
            `rerun="changed"`. The future of a call without a stored outcome raises `CallFailed`.
        max_workers: An alias for `workers`.
        max_tasks_per_child: Replaces each worker after this many calls. Unlimited by default.
        mp_context: Ignored. Accepted for compatibility with `ProcessPoolExecutor`.
        **options: Options of `flockstep run`, and with `nodes` of `flockstep submit`, such as
            `timeout="1h"`, `gpus_per_item=1`, `retry_failed=True` or `progress="live"`. See
            docs/reference/api-python.md#further-options-of-executor.

    Raises:
        FlockstepError: The job cannot be opened. The code is `E_USAGE` if an option is invalid or
            does not apply to an executor, such as `input` or `cluster_key`.
        ValueError: `workers` or `max_tasks_per_child` is below 1, or `only` is empty.
        TypeError: `initializer` is not callable, or `max_tasks_per_child` is not an integer.
    """

    def __init__(
        self,
        output: str | os.PathLike[str] | int | None = DEFAULT_OUTPUT,
        workers: int | None = None,
        *,
        initializer: Callable[..., object] | None = None,
        initargs: Iterable[Any] = (),
        nodes: int | None = None,
        rerun: Literal["changed", "failed", "all"] | None = None,
        only: str | Iterable[str] | None = None,
        touch: bool = False,
        max_workers: int | None = None,
        max_tasks_per_child: int | None = None,
        mp_context: object = None,
        **options: object,
    ) -> None:
        if output is None or isinstance(output, int):
            # As in `ProcessPoolExecutor(4)`.
            max_workers = max_workers if output is None else output
            output = DEFAULT_OUTPUT
        workers = max_workers if workers is None else workers
        if workers is not None and workers <= 0:
            raise ValueError("max_workers must be greater than 0")
        check_count("max_tasks_per_child", max_tasks_per_child)
        if initializer is not None and not callable(initializer):
            raise TypeError("initializer must be a callable")
        names = names_in(only)
        self._output = job_path(output)
        self._store = Store(self._output)
        self._starts = Starts(self._store)
        self._has_nodes = nodes is not None
        self._pid = os.getpid()
        self._lock = threading.RLock()
        self._numbers = itertools.count()
        self._open: dict[int, CallFuture[Any]] = {}
        self._selected_was_read = threading.Event()
        self._identities: dict[int, str] = {}
        self._occurrences: collections.Counter[str] = collections.Counter()
        self._versions: set[str] = set()
        self._job = JobFacts()
        self._notices = Notices()
        self._warned: set[str] = set()
        self._warning_counts: list[int | None] = []
        self._is_shut_down = self._is_leaving = False
        self._cause: tuple[str, str] | None = None
        self._refusal: FlockstepError | None = None
        self._ready, self._ended = threading.Event(), threading.Event()
        caller = sys._getframe(1)
        self._place = (caller.f_code.co_filename, caller.f_lineno)
        options = {**options, "workers": workers, "nodes": nodes, "rerun": rerun}
        set_outage_timeout(outage_timeout_seconds(options))
        options.update(only=names, touch=bool(touch))
        self._connection = Connection(self._output, options)
        self._reader = threading.Thread(target=self._read, name="flockstep-reader", daemon=True)
        atexit.register(self._at_exit)
        self._reader.start()
        with self._leaving_on_error():
            self._ready.wait()
            if self._cause is not None:
                raise FlockstepError(*self._cause)
            note_working(self._output, is_writable=True)
            self._starts.clear()
            if touch:
                self._connection.send(type="written", paths=list(TOUCHED_OUTPUTS))
            self._functions = Functions(
                self._store, self._notices, initializer, tuple(initargs), max_tasks_per_child,
                self._job,
            )

    def submit(self, fn: Callable[..., T], /, *args: Any, **kwargs: Any) -> Future[T]:
        """Adds the call `fn(*args, **kwargs)` to the job, and returns its future.

        The future raises the call's own exception, or a pickling error. See
        docs/reference/python-package.md#call-outcomes for the other cases.

        To get results in completion order, pass the futures to `concurrent.futures.as_completed`.
        `concurrent.futures.wait` also works.

        Args:
            fn: A function defined in the script, a notebook or a module.
            *args: Its positional arguments.
            **kwargs: Its keyword arguments.

        Raises:
            BrokenExecutor: The job was stopped, or its master failed.
            RuntimeError: The executor was shut down, or this process is a forked child.
        """
        return self._submit(Calls(self._functions, fn), args, kwargs, is_exposed=True)[1]

    def map(
        self,
        fn: Callable[..., T],
        *iterables: Iterable[Any],
        timeout: float | None = None,
        chunksize: int = 1,
        buffersize: int | None = None,
    ) -> Iterator[T]:
        """Submits a call for each set of arguments, and returns an iterator over the results.

        Results are yielded in argument order. If a call fails, the iterator raises the exception of
        its future. Unless `nodes` is set, this cancels the remaining calls, as does breaking out of
        a loop over the results. After `E_OUTDATED`, they still run.

        For completion order, use `submit` and `concurrent.futures.as_completed`.

        Args:
            fn: A function defined in the script, a notebook or a module.
            *iterables: One iterable for each parameter of `fn`, as for the built-in `map`.
            timeout: How long to wait for all results, in seconds. To limit each call, pass
                `timeout` to the executor instead.
            chunksize: Ignored, because each call is a separate item.
            buffersize: How many calls are submitted ahead of the result that you read. By default,
                all are submitted at once.

        Raises:
            concurrent.futures.TimeoutError: The next result is not available within `timeout`.
            ValueError: `chunksize` or `buffersize` is below 1.
        """
        if chunksize < 1:
            raise ValueError("chunksize must be >= 1.")
        check_count("buffersize", buffersize)
        self._functions.states.check_large_values()
        deadline = None if timeout is None else time.monotonic() + timeout
        calls = Calls(self._functions, fn)
        unsubmitted = (self._submit(calls, args, {}) for args in zip(*iterables))
        submitted = collections.deque(itertools.islice(unsubmitted, buffersize))

        def results() -> Iterator[T]:
            is_outdated = False
            try:
                while submitted:
                    submitted.extend(itertools.islice(unsubmitted, 1))
                    left = None if deadline is None else deadline - time.monotonic()
                    is_outdated = is_outdated_error(submitted[0][1].exception(left))
                    yield submitted.popleft()[1].result()
            finally:
                # The rest may include the calls that `only` names.
                if not self._has_nodes and not is_outdated:
                    rest = [number for number, future in submitted if future.cancel()]
                    self._cancel(rest, kind="abandon")

        return results()

    def shutdown(self, wait: bool = True, *, cancel_futures: bool = False) -> None:
        """Stops accepting calls, and shuts down once the submitted calls have finished.

        Args:
            wait: If False, returns immediately. Unless `nodes` is set, the program still waits for
                the calls before it exits.
            cancel_futures: Cancels the calls that have not started. Right after `submit`, that may
                be every call.

        Raises:
            FlockstepError: A name in `only` has matched no call, or the results that `touch` has
                accepted cannot be stored.
        """
        if os.getpid() != self._pid:
            return
        with self._leaving_on_error():
            with self._lock:
                self._is_shut_down = True
                cancelled = list(self._open.items()) if cancel_futures else []
            self._cancel([number for number, future in cancelled if future.cancel()])
            self._connection.send(type="close")
            self._functions.states.check_large_values()
            if wait:
                self._await_end()
        refusal, self._refusal = self._refusal, None
        if refusal is not None:
            raise refusal

    def __exit__(self, kind: type[BaseException] | None, *_: object) -> None:
        if kind is not None and (self._has_nodes or issubclass(kind, KeyboardInterrupt)):
            self._leave()
        elif not self._is_shut_down:
            self.shutdown()

    def _at_exit(self) -> None:
        if self._has_nodes or getattr(sys, "last_type", None) is KeyboardInterrupt:
            self._leave()
        else:
            self.shutdown()

    def _leave(self) -> None:
        """Ends the work on this host. The open calls stay in the job."""
        if os.getpid() == self._pid:
            self._is_shut_down = self._is_leaving = True
            self._connection.send(type="leave")
            try:
                self._await_end()
            except KeyboardInterrupt:
                # The process may be waiting for the file server, and exits by itself afterwards.
                self._ended.set()
                raise

    @contextlib.contextmanager
    def _leaving_on_error(self) -> Iterator[None]:
        try:
            yield
        except BaseException as error:
            self._leave()
            raise with_code(error)

    def _await_end(self) -> None:
        # A callback of a future runs in the reader.
        if threading.current_thread() is not self._reader:
            self._ended.wait()

    def _submit(
        self, calls: Calls, args: tuple[Any, ...], kwargs: dict[str, Any], is_exposed: bool = False
    ) -> tuple[int, Future[Any]]:
        self._check_open()
        number = next(self._numbers)
        future: CallFuture[Any] = CallFuture()
        try:
            if is_exposed:
                self._starts.prepare()
                future = SubmittedFuture(lambda: self._prevent(number))
            call = calls.describe(args, kwargs)
        except Exception as error:
            future.set_exception(with_code(error))
            return number, future
        with self._lock:
            self._check_open()
            self._identities[number] = call["identity"] = self._numbered(call["identity"])
            self._open[number] = future
            if self._selected_was_read.is_set():
                call["followsSelected"] = True
            version, sources = call["version"], call.pop("sources")
            if version not in self._versions:
                self._versions.add(version)
                self._connection.send(type="sources", version=version, files=sources)
            self._connection.send(type="call", id=number, **call)
        return number, future

    def _numbered(self, identity: str) -> str:
        """The n-th of several equal calls has the same identity in each run."""
        self._occurrences[identity] += 1
        return hashlib.sha256(f"{identity} {self._occurrences[identity]}".encode()).hexdigest()[:32]

    def _check_open(self) -> None:
        if os.getpid() != self._pid:
            raise RuntimeError("cannot use an executor in a forked process")
        if self._is_shut_down:
            raise RuntimeError("cannot schedule new futures after shutdown")
        if self._cause is not None:
            raise BrokenExecutor(*self._cause)

    def _prevent(self, number: int) -> bool:
        """Takes a waiting call back. One that turns out to have begun is marked as running."""
        if os.getpid() != self._pid:
            return False
        with self._lock:
            if number not in self._open or self._open[number].running():
                return False
            try:
                is_prevented = self._starts.prevent(self._identities[number])
            except OSError as error:
                raise with_code(error)
            if not is_prevented:
                self._start(number)
                return False
            self._connection.send(type="cancel", ids=[number])
            del self._open[number], self._identities[number]
            return True

    def _cancel(self, numbers: list[int], kind: str = "cancel") -> None:
        for number in numbers:
            self._start(number)
        if numbers:
            self._connection.send(type=kind, ids=numbers)

    def _start(self, number: int) -> bool:
        """Marks an open call as running. If it is cancelled, tells `wait` so, exactly once."""
        with self._lock:
            future = self._open.get(number)
            if future is not None and (future.running() or future.set_running_or_notify_cancel()):
                return True
            self._open.pop(number, None)
            self._identities.pop(number, None)
            return False

    def _take(self, number: int) -> CallFuture[Any] | None:
        with self._lock:
            return self._open.pop(number) if self._start(number) else None

    def _read(self) -> None:
        try:
            for message in self._connection.messages():
                if message["type"] == "ready":
                    self._job = JobFacts(
                        message["isResumed"], message["hasBatchJobs"], message["setup"]
                    )
                    self._ready.set()
                elif message["type"] == "running":
                    self._start(message["id"])
                elif message["type"] == "rerun":
                    self._notices.count_rerun(self._causes_of(message))
                elif message["type"] == "ended":
                    self._settle(message)
                elif message["type"] == "written":
                    TOUCHED_OUTPUTS.update(message["paths"])
                elif message["type"] == "refused":
                    self._refusal = FlockstepError(message["code"], message["text"])
                    if self._is_leaving:
                        print(f"flockstep: {self._refusal}", file=sys.stderr)
                else:
                    self._cause = (message["code"], message["text"])
        finally:
            self._end()

    def _end(self) -> None:
        with self._lock:
            if self._cause is not None and self._is_leaving:
                # Nobody waits for the futures that would report this.
                print(f"flockstep: {FlockstepError(*self._cause)}", file=sys.stderr)
            self._cause = self._cause or (
                "E_INTERRUPTED", (
                    "the background flockstep process that manages this Executor's job has "
                    "exited; run the script again to resume the job"
                )
            )
        try:
            for future in filter(None, map(self._take, list(self._open))):
                future.set_exception(BrokenExecutor(*self._cause))
            # A node may still hold a cancelled call.
            if self._starts.is_used and not (self._has_nodes and self._starts.has_prevented):
                self._starts.clear()
        finally:
            self._notices.flush()
            report_warnings(self._output, self._warning_counts)
            atexit.unregister(self._at_exit)
            self._ready.set()
            self._ended.set()

    def _settle(self, ended: dict[str, Any]) -> None:
        with self._lock:
            future, identity = self._take(ended["id"]), self._identities.pop(ended["id"], "")
        if future is None:
            return
        self._starts.forget(identity)
        if "isSelected" in ended:
            future.on_read = self._selected_was_read
        outcome = parse(ended["line"])
        try:
            self._report_cautions(ended, outcome)
            if ended.keys().isdisjoint(OBJECTIONS) and "result" in outcome:
                return future.set_result(result_in(self._store, outcome))
            failure = self._error_of(ended, outcome)
        except BaseException as error:
            failure = with_code(error)
        if not future.done():
            future.set_exception(failure)

    def _report_cautions(self, ended: dict[str, Any], outcome: dict[str, Any]) -> None:
        function = ended["name"].partition("(")[0]
        # With nodes, a call may have run while no script was there to report it.
        if "warnings" in ended and ("isNew" in ended or self._has_nodes):
            self._warning_counts.append(ended["warnings"])
        if "unwatched" in outcome:
            self._notices.say(
                f"a call to {function}() uses more files than can be tracked "
                f"(at most {FILES_MAX}); "
                'if an untracked file changes, pass rerun="all"'
            )
        for kind, name in outcome.get("cautions", ()):
            if kind in CAUTIONS and (kind != "changed" or "isNew" in ended):
                self._notices.say(CAUTIONS[kind].format(name, function=function), once_for=kind)
        if ended.get("doubt") == "failure":
            self._warn(
                f'calls to {function}() failed in an earlier run; rerun="failed" runs them again'
            )

    def _causes_of(self, message: dict[str, Any]) -> list[str]:
        if message["doubt"] == "code":
            return self._functions.changes_between(*message["functions"])
        return [CAUSES.get(message["doubt"]) or message["file"]]

    def _warn(self, text: str) -> None:
        """If a filter turns the warning into an error, every such call raises it."""
        if text not in self._warned:
            warnings.warn_explicit(text, ResumeWarning, *self._place)
            self._warned.add(text)

    def _why_outdated(self, ended: dict[str, Any]) -> str:
        name = ended["name"]
        if "editedOutput" in ended:
            return (
                f"{name} did not run again, because it would overwrite {ended['editedOutput']}, "
                'which has been edited; pass rerun="changed" to run it and back up the file, or '
                f"run once with touch=True, only={name!r} to keep the file and the stored result"
            )
        if "withheldBy" not in ended:
            return (
                f"the result of {name} is outdated, because a module that it uses was edited after "
                "the call was submitted; run the script again"
            )
        option = ended["withheldBy"]
        return (
            f"the result of {name} is outdated, because {changed_text(self._causes_of(ended))}, "
            f"and {option}= keeps it from running; run the script without {option}="
        )

    def _error_of(self, ended: dict[str, Any], outcome: dict[str, Any]) -> BaseException:
        if "editedOutput" in ended or ("doubt" in ended and "failure" not in ended):
            return FlockstepError("E_OUTDATED", self._why_outdated(ended))
        if "withheldBy" in ended and ended.keys().isdisjoint(OBJECTIONS):
            return CallFailed(
                f"{ended['name']} has no stored result, and {ended['withheldBy']}= keeps it from "
                "running"
            )
        if "failure" not in ended:
            cause = ended.get("loss", "its record is missing")
            return CallFailed(f"the result of {ended['name']} is lost: {cause}; {REMEDY}")
        failure = ended["failure"]
        where = ended["name"] + (f" on {failure['host']}" if failure["host"] else "")
        if failure["isCancelled"]:
            return concurrent.futures.CancelledError(f"{ended['name']} was cancelled on request")
        error: BaseException
        if "error" not in outcome:
            logs = shlex.join(["flockstep", "logs", self._output, failure["item"]])
            error = CallFailed(f"{where} failed: {failure['reason']}; see `{logs}`")
            if failure["stderr"]:
                error.__cause__ = RemoteTraceback(f"{where}\n{failure['stderr']}")
        elif "initializer" in outcome:
            error = BrokenExecutor("E_SETUP", f"the initializer raised {outcome['error']}")
            error.__cause__ = error_in(self._store, outcome, where)
        else:
            error = error_in(self._store, outcome, where)
        return error
