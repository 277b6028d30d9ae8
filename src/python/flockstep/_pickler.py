"""Pickles values so that the script and its workers agree on what `__main__` defines.

cloudpickle copies a class of `__main__` into each pickle, under a random id. A result of an
earlier run would then be an instance of another class than the script's, and loading a result
would replace the methods of the script's class. So only the record of a function holds copies.
Arguments and results name the definitions, and each side looks them up in its own `__main__`.
"""
from __future__ import annotations

import functools
import io
import sys
from typing import Any

import cloudpickle  # type: ignore[import]

from ._pickling import (
    DEFINITIONS, METHODS, CachedFunction, global_generator_of, look_up, main_variables, module_of,
    random_module_of, replaces_same_name, with_cache,
)

PROTOCOL = 5


class Reduced:
    """Is pickled as the given result of `__reduce__`: a function, its arguments and any state."""

    def __init__(self, *reduction: object) -> None:
        self._reduction = reduction

    def __reduce__(self) -> Any:
        return self._reduction


class Pickler(cloudpickle.CloudPickler):  # type: ignore[misc]
    def __init__(self, file: io.BytesIO, scope: dict[str, Any] | None) -> None:
        """Without `scope`, it copies the script's definitions into the reader's `__main__`."""
        super().__init__(file, PROTOCOL)
        self.copies_main = scope is None
        # The copied functions of `__main__` get what this is unpickled to as their globals.
        variables = Reduced(main_variables, ()) if scope is None else scope
        self.globals_ref[id(main_variables())] = variables

    def reducer_override(self, value: Any) -> Any:
        if isinstance(value, METHODS) and random_module_of(value) is not None:
            return look_up, (random_module_of(value), value.__name__)
        if isinstance(value, DEFINITIONS):
            return self.reduce_definition(value)
        if generator := global_generator_of(value):
            return look_up, generator
        if type(value).__module__ == "dataclasses":
            # That module compares its markers by identity, and cloudpickle copies some of them.
            for name, marker in vars(sys.modules["dataclasses"]).items():
                if marker is value:
                    return look_up, ("dataclasses", name)
        if isinstance(value, functools.cached_property):
            return functools.cached_property, (value.func,), {"attrname": value.attrname}
        return super().reducer_override(value)

    def reduce_definition(self, value: Any) -> Any:
        module = module_of(value)
        if module == "__main__" and not self.copies_main:
            return look_up, (module, value.__qualname__)
        if self.copies_main and replaces_same_name(value):
            return self._dynamic_function_reduce(value)
        if type(value) is CachedFunction and module in ("__main__", None):
            return with_cache, (value.__wrapped__, value.cache_parameters())
        return super().reducer_override(value)


def dumps(value: object) -> bytes:
    file = io.BytesIO()
    Pickler(file, {}).dump(value)
    return file.getvalue()
