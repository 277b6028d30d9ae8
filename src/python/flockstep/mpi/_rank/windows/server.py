"""The thread that executes other ranks' calls on this rank's windows, while it has any."""
from __future__ import annotations

import contextlib
import os
import pickle
import signal
import struct
import threading
from collections.abc import Iterator, Sequence

from ..._notices import Finalizes
from ..constants import ANY_SOURCE, ANY_TAG
from ..context import Context
from ..matching import Message, Operation, Receive
from ..rounds import Round
from ..world import world
from .target import Call, Target

_SERVER_CONTEXT = 6
# The window's context, and the length of the pickled method and arguments. The data follow these.
_HEADER = struct.Struct("<QQ")


def send_call(
    context: Context, rank: int, method: str, call: Call, arguments: Sequence[object]
) -> None:
    pickled = pickle.dumps((method, arguments))
    body = b"".join([_HEADER.pack(context.number, len(pickled)), pickled, call.data])
    world.engine().send([context.members[rank]], _SERVER_CONTEXT, call.origin, call.tag, body)


@contextlib.contextmanager
def _ending_run_on_error() -> Iterator[None]:
    try:
        yield
    except Exception as error:
        world.report_failure(
            1,
            "was the target of a one-sided operation (such as Put or Get) that failed, so the run "
            f"was aborted: {str(error) or repr(error)}",
        )
        os._exit(1)


class Server:
    def __init__(self) -> None:
        self._targets: dict[int, Target] = {}
        self._thread: threading.Thread | None = None
        self._changing = threading.RLock()

    def add(self, target: Target) -> None:
        with self._changing:
            self._targets[target.context.number] = target
            if world.window_server is None:
                self._start()

    def remove(self, target: Target) -> None:
        with self._changing:
            self._targets.pop(target.context.number, None)
            if not self._targets and world.window_server is not None:
                self._stop()
                world.window_server = None

    def _start(self) -> None:
        self._engine, world.window_server = world.engine(), self
        if world.is_exiting:
            return self.leave_thread()
        self._thread = threading.Thread(target=self._serve, name="MPI windows", daemon=True)
        # The thread inherits this mask, so signals still interrupt the program's own calls.
        blocked = signal.pthread_sigmask(signal.SIG_BLOCK, signal.valid_signals())
        try:
            self._thread.start()
        finally:
            signal.pthread_sigmask(signal.SIG_SETMASK, blocked)

    def _stop(self) -> None:
        self._engine.send([world.rank], _SERVER_CONTEXT, 0, 0, b"")
        thread, self._thread = self._thread, None
        if thread is not None:
            thread.join()

    def leave_thread(self) -> None:
        """From now on, the windows are served whenever the program waits in MPI."""
        if self._thread is not None:
            self._stop()
        self._engine.start(self._steps())

    def serve_until_all_end(self) -> None:
        """The program has ended without freeing a window, which other ranks may still use."""
        self.serve_other_worlds()
        self._engine.pipe.tell(Finalizes())
        awaited = Operation(
            awaited="the other ranks, because its program ended with a window or file still open"
        )
        self._engine.wait_until(lambda: self._engine.finalization.is_done, [awaited])

    def serve_other_worlds(self) -> None:
        """Waits for the ranks that share a window with this one, but not its `Finalize`."""
        barriers = [
            self._engine.start(Round(target.context, "Finalize").barrier())
            for target in list(self._targets.values())
            if not all(member in world.members for member in target.context.members)
        ]
        for barrier in barriers:
            barrier._awaited = "the other ranks of a window or file that is still open"
            self._engine.wait(barrier)

    def _serve(self) -> None:
        self._engine.mark_server_thread()
        with _ending_run_on_error():
            for receive in self._steps():
                self._engine.wait(receive)

    def _steps(self) -> Iterator[Receive]:
        while True:
            receive = Receive(_SERVER_CONTEXT, ANY_SOURCE, ANY_TAG, ANY_SOURCE)
            yield self._engine.post(receive)
            assert receive.message is not None
            with _ending_run_on_error():
                if not self._execute(receive.message):
                    return

    def _execute(self, message: Message) -> bool:
        """Returns False for the empty message that stops the server."""
        body = message.data
        if not body:
            return False
        number, length = _HEADER.unpack_from(body)
        end = _HEADER.size + length
        method, arguments = pickle.loads(body[_HEADER.size:end])
        target = self._targets.get(number)
        # No origin waits for an unlock, so one may arrive after its window was freed.
        if target is not None:
            target.execute(method, Call(message.source, message.tag, body[end:]), arguments)
        return True


server = Server()
