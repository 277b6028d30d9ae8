"""The name of `_executor.outcome` in stored pickles. The import puts that module in this place."""
from . import _executor  # noqa: F401
