"""Keeps the released module names, which stored pickles and the fingerprints of calls hold."""
import sys
import types

from . import _errors, _runtime_command
from ._inference import reads
from ._member import collectives, items, master, messages, procedures


def rename_definitions(scope: object, present: str, stored: str) -> None:
    for value in vars(scope).values():
        if isinstance(value, (type, types.FunctionType)) and value.__module__ == present:
            value.__module__ = stored
            rename_definitions(value, present, stored)


def keep_stored_names(*modules: types.ModuleType) -> None:
    for module in modules:
        stored_name = "flockstep._" + module.__name__.rpartition(".")[2]
        sys.modules[stored_name] = module
        rename_definitions(module, module.__name__, stored_name)


keep_stored_names(collectives, items, master, messages, procedures, reads)
rename_definitions(_errors, _errors.__name__, "flockstep")
master.Master.__module__ = _runtime_command.__name__
