"""Keeps the module names that stored pickles and the fingerprints of calls hold."""
from . import _master, _runtime_command

vars(_runtime_command)["Master"] = _master.Master
_master.Master.__module__ = _runtime_command.__name__
