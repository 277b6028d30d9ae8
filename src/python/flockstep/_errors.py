"""The exceptions and the warning of an executor."""
import concurrent.futures

from ._flockstep_error import FlockstepError


class BrokenExecutor(FlockstepError, concurrent.futures.BrokenExecutor):
    """The job cannot run the call: it was stopped, or the initializer or a master has failed."""


class CallFailed(RuntimeError):
    """A call has neither returned nor raised, or its exception cannot be rebuilt here."""


class ResumeWarning(UserWarning):
    """A stored outcome is returned, although running the call again might give another."""


class RemoteTraceback(Exception):
    """The `__cause__` of an exception from a worker, so that Python prints both tracebacks."""
