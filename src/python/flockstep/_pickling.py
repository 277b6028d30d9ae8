"""Finds the names under which pickles and fingerprints refer to values.

Stored pickles name functions of this module. It needs only the standard library.
"""
from __future__ import annotations

import functools
import logging
import random
import sys
import types
from typing import Any

from ._user_code import variables_of

CachedFunction: Any = type(functools.lru_cache(len))
DEFINITIONS = (type, types.FunctionType, CachedFunction)
METHODS = (types.MethodType, types.BuiltinMethodType)
# Their functions are methods of one generator. A copy of it would repeat in every worker.
RANDOM_MODULES = ("random", "numpy.random")
# Those generators, which objects such as the distributions of scipy hold too.
GLOBAL_GENERATORS = {"Random": ("random", "_inst"), "RandomState": ("numpy.random.mtrand", "_rand")}


def look_up(module: str, name: str) -> Any:
    __import__(module)
    return functools.reduce(getattr, name.split("."), sys.modules[module])


def module_of(definition: Any) -> str | None:
    """The module in which a function or class is found under its own name, if there is one."""
    module: str = definition.__module__
    try:
        is_found = module in sys.modules and look_up(module, definition.__qualname__) is definition
    except AttributeError:
        return None
    return module if is_found else None


def random_module_of(method: Any) -> str | None:
    for module in RANDOM_MODULES:
        if getattr(sys.modules.get(module), getattr(method, "__name__", ""), None) is method:
            return module
    return None


def global_generator_of(value: object) -> tuple[str, str] | None:
    place = GLOBAL_GENERATORS.get(type(value).__name__)
    return place if place and getattr(sys.modules.get(place[0]), place[1], None) is value else None


def is_own_generator(value: object) -> bool:
    kind = type(value)
    is_numpy = kind.__name__ in ("Generator", "RandomState") and kind.__module__.startswith("numpy")
    return (is_numpy or kind is random.Random) and global_generator_of(value) is None


def has_identity(value: object) -> bool:
    """False if a copy is as good as the value, or if pickle names the value anyway."""
    kind = type(value)
    if value is None or issubclass(kind, (*DEFINITIONS, types.ModuleType, logging.Logger)):
        return False
    return kind.__hash__ in (None, object.__hash__) and not hasattr(kind, "__get__")


def exporter_of(name: str, value: object) -> str | None:
    """The first module from which the script can have imported the value under this name."""
    for key, module in list(sys.modules.items()):
        variables = variables_of(module)
        if variables.get(name) is value and variables.get("__spec__") is not None:
            if key not in ("__main__", "__mp_main__", "builtins"):
                return key
    return None


def replaces_same_name(value: Any) -> bool:
    """Whether a function of the script has the name of a module's, as after `functools.wraps`."""
    is_of_script = isinstance(value, types.FunctionType) and value.__globals__ is main_variables()
    return is_of_script and module_of(value) not in (None, "__main__")


def main_variables() -> dict[str, Any]:
    return vars(sys.modules["__main__"])


def with_cache(function: Any, parameters: dict[str, Any]) -> Any:
    return functools.lru_cache(**parameters)(function)
