"""The exceptions and the warning of an executor."""
import concurrent.futures

from ._flockstep_error import FlockstepError


class BrokenExecutor(FlockstepError, concurrent.futures.BrokenExecutor):
    """The job cannot run the call: it was stopped, or the initializer or a master has failed."""


class CallFailed(RuntimeError):
    """A call of an `Executor` has no result, and no exception of its own to raise.

    The call has killed its worker or reached a limit, its stored result is lost, or its exception
    cannot be rebuilt in this process.
    """


class ResumeWarning(UserWarning):
    """An `Executor` has returned a stored result that is outdated, or a stored failure.

    If a filter turns this warning into an error, the future of each such call raises it.
    """


class RemoteTraceback(Exception):
    """The `__cause__` of an exception from a worker, so that Python prints both tracebacks."""
