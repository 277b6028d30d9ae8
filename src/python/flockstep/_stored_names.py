"""Keeps the released module names, which stored pickles and the fingerprints of calls hold."""
import importlib.util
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


modules = [collectives, items, master, messages, procedures, reads]
if importlib.util.find_spec("cloudpickle") is not None:
    from ._executor import job, outcome

    modules += [job, outcome]

for module in modules:
    stored_name = "flockstep._" + module.__name__.rpartition(".")[2]
    sys.modules[stored_name] = module
    rename_definitions(module, module.__name__, stored_name)

rename_definitions(_errors, _errors.__name__, "flockstep")
vars(_runtime_command)["Master"] = master.Master
master.Master.__module__ = _runtime_command.__name__
