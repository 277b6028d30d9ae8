"""Lists the values and functions that a step of `iterate` uses, each under its name in the code.

Members often keep their rank, or the number of rounds, beside the parameters. So a part of a
module, an object or a dictionary counts only if the code that the step reaches can read it.
"""
from __future__ import annotations

import collections
import functools
import inspect
import os
import sys
import types
from typing import Any, Mapping, NamedTuple

from .._user_code import absolute, is_own_module, variables_of
from .byte_code import loads_in
from .fingerprint import ENVIRONMENT_NAMES, INCIDENTAL, mentioned_in, names_in
from .portable_fingerprint import PortableFingerprint, contents_of, is_users
from .sources import source_digests
from .value_parts import INDIRECT, PARTS_MAX, parts_of
from .without_printing import only_printed, without_printing

_READS_ALL_ATTRIBUTES = INDIRECT | {"asdict", "astuple", "_asdict"}


class _Owner(NamedTuple):
    """A module, class, object or dictionary, with the parts that do not count so far."""

    label: str
    name: object
    value: Any
    unread: dict[Any, object]


def _separate_parts(value: Any) -> Mapping[Any, object] | None:
    """None for a value that counts as a whole."""
    kind = type(value)
    if issubclass(kind, types.ModuleType):
        variables = variables_of(value)
        if not is_own_module(str(variables.get("__name__"))):
            return None
        return {name: part for name, part in variables.items() if not name.startswith("__")}
    if hasattr(kind, "__dataclass_fields__") and not hasattr(value, "__dict__") and is_users(kind):
        return {name: getattr(value, name, None) for name in kind.__dataclass_fields__}
    return None if issubclass(kind, (type, types.FunctionType)) else parts_of((), value)


class StepValues:
    def __init__(self, step: Any, step_functions: list[Any], state_definitions: list[Any]) -> None:
        """The code of `step_functions` is left out, because it identifies the computation."""
        self.values: dict[str, bytes] = {}
        self._step_functions = step_functions
        self._mentioned: set[str] = set()
        self._imports: set[str] = set()
        # By the name of a dictionary: the keys that are read. None stands for any key.
        self._keys: dict[object, set[str | None]] = collections.defaultdict(set)
        self._arrays: dict[int, Any] = {}
        self._owners: list[_Owner] = []
        self._definitions: list[Any] = [it for it in step_functions if inspect.isfunction(it)]
        self._definitions += state_definitions
        # Holds each value too, because the id of a freed object is used again.
        self._seen: dict[tuple[object, int], object] = {}
        self._add_bound_values(step)
        self._follow()
        self._add_process_values()
        # A module that a function imports may not be loaded yet, so its whole source counts.
        for module, digest in sorted(source_digests(self._imports).items()):
            self.values[f"the module `{module}`"] = digest.encode()

    def _follow(self) -> None:
        """Each function may mention further parts, and each part may lead to further functions."""
        count = -1
        while count < len(self._seen):
            count = len(self._seen)
            while self._definitions:
                self._add_definition(self._definitions.pop(0))
            for owner in list(self._owners):
                for key in [key for key in owner.unread if self._is_read(owner, key)]:
                    suffix = f"[{key!r}]" if type(owner.value) is dict else f".{key}"
                    self._add(owner.label + suffix, key, owner.unread.pop(key))
        for owner in self._owners:
            if type(owner.value) is dict:
                keys = sorted(repr(key) for key in owner.value if key not in owner.unread)
                self._record(f"the set of keys of `{owner.label}`", keys)

    def _is_read(self, owner: _Owner, key: Any) -> bool:
        if type(owner.value) is dict:
            keys = self._keys[owner.name]
            return not keys or None in keys or key in keys
        if key in self._mentioned or not _READS_ALL_ATTRIBUTES.isdisjoint(self._mentioned):
            return True
        if not isinstance(owner.value, type) or not inspect.isfunction(owner.unread[key]):
            return False
        if key in ("__init__", "__post_init__"):
            return owner.value.__name__ in self._mentioned
        # Python calls special methods, and a library's class those that override its own.
        bases = [base for base in owner.value.__mro__ if not is_users(base)]
        return key.startswith("__") or any(key in vars(base) for base in bases)

    def _is_new(self, name: object, value: object) -> bool:
        is_new = (name, id(value)) not in self._seen
        self._seen[name, id(value)] = value
        return is_new

    def _record(self, label: str, value: object) -> None:
        """A value that cannot be pickled, such as an open file, belongs to its process."""
        part = PortableFingerprint(value, self._arrays)
        self._definitions += part.definitions.values()
        if part.digest is None:
            return
        # Different scopes may have variables of one name.
        earlier = self.values.setdefault(label, part.digest)
        if part.digest not in earlier:
            self.values[label] = earlier + part.digest

    def _add(self, label: str, name: object, value: Any) -> None:
        if not self._is_new(label, value):
            return
        if inspect.ismethod(value) and is_users(value.__func__):
            self._add(f"{label}.__self__", None, value.__self__)
            value = value.__func__
        parts = _separate_parts(value) if len(self._seen) < PARTS_MAX else None
        if parts is None:
            self._record(f"`{label}`", value)
            return
        self._record(f"`{label}`", type(value))
        if not any(owner.value is value and owner.name == name for owner in self._owners):
            self._owners.append(_Owner(label, name, value, dict(parts)))

    def _add_bound_values(self, step: Any) -> None:
        while isinstance(step, functools.partial):
            code = getattr(step.func, "__code__", None)
            skipped = int(isinstance(step.func, types.MethodType))
            names = code.co_varnames[skipped:code.co_argcount] if code else ()
            bound = {
                names[index] if index < len(names) else f"step.args[{index}]": value
                for index, value in enumerate(step.args)
            }
            printed = only_printed(code) if code else set()
            for name, value in {**bound, **step.keywords}.items():
                if name not in printed:
                    self._add(name, name, value)
            step = step.func
        if not isinstance(step, types.FunctionType):
            self._add("self", "self", getattr(step, "__self__", step))

    def _add_definition(self, definition: Any) -> None:
        if not self._is_new(None, definition):
            return
        if isinstance(definition, type):
            self._add_class(definition)
        # The step itself may be in an installed package.
        elif is_users(definition) or definition in self._step_functions[:1]:
            self._add_function(definition)

    def _add_class(self, kind: type) -> None:
        self._definitions += filter(is_users, kind.__bases__)
        is_dataclass = hasattr(kind, "__dataclass_fields__")
        parts = {}
        for name, part in vars(kind).items():
            if not inspect.isfunction(part):
                is_generated = name.startswith(("__", "_abc_"))
            else:
                # The methods that Python adds to a dataclass mention all its fields.
                code = getattr(getattr(part, "__wrapped__", part), "__code__", part.__code__)
                is_generated = is_dataclass and name[:2] == "__" and code.co_filename == "<string>"
            if not is_generated and name not in INCIDENTAL:
                parts[name] = part
        self._owners.append(_Owner(kind.__name__, None, kind, parts))

    def _add_function(self, function: types.FunctionType) -> None:
        code, scope = function.__code__, function.__globals__
        if function not in self._step_functions:
            name = function.__qualname__.rpartition("<locals>.")[2]
            self._record(f"the function `{name}`", code)
        computing = without_printing(code)
        self._mentioned |= mentioned_in(computing) | set(computing.co_freevars)
        for name, key in loads_in(computing):
            self._keys[name].add(key)
        variables, imports = names_in(computing)
        used = {name: scope[name] for name in variables if name in scope and name[:2] != "__"}
        used.update(zip(code.co_freevars, map(contents_of, function.__closure__ or ())))
        parameters = code.co_varnames[:code.co_argcount]
        used.update(zip(reversed(parameters), reversed(function.__defaults__ or ())))
        used.update(function.__kwdefaults__ or {})
        for imported in (absolute(name, scope.get("__package__")) for name in imports):
            self._imports.add(imported)
            module = imported.rpartition(".")[0]
            if module in sys.modules and is_own_module(module):
                used.setdefault(module, sys.modules[module])
        for name in sorted(used.keys() - only_printed(code)):
            self._add(name, name, used[name])

    def _add_process_values(self) -> None:
        if "argv" in self._mentioned:
            self._record("`sys.argv[1:]`", sys.argv[1:])
        if not ENVIRONMENT_NAMES.isdisjoint(self._mentioned):
            for name in sorted(self._mentioned):
                if name.isupper() or name in os.environ:
                    self._record(f"`${name}`", os.environ.get(name))
