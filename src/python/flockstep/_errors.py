"""The exceptions and the warning of an executor."""
import concurrent.futures

from ._flockstep_error import FlockstepError


class BrokenExecutor(FlockstepError, concurrent.futures.BrokenExecutor):
    """The call cannot run, because the job was stopped or the initializer or a master failed."""


class CallFailed(RuntimeError):
    """An `Executor` call has neither a result nor an exception of its own to raise.

    The call killed its worker or exceeded a limit, its stored result is lost, or its exception
    cannot be reconstructed in this process.
    """


class ResumeWarning(UserWarning):
    """An `Executor` reported the stored failure of a call from an earlier run.

    If a filter turns this warning into an error, the future of each such call raises it.
    """


class RemoteTraceback(Exception):
    """The `__cause__` of an exception from a worker, so that Python prints both tracebacks."""
