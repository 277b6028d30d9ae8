"""Digests that recognise a call in a later run.

A pickle cannot do that: it depends on hash seeds, on which equal strings are one object, on
random ids of classes, and on file names and line numbers. A fingerprint covers what a pickle
would carry, without those.

A function or class enters a digest only by its name. Its code and the globals that it uses make
the *version*, so that an edit can be told from another call. A lambda has no name, so all of it
enters the digest, as do the variables that a nested function has captured, and the attributes of
a nested class. Where different functions share a name, the version also says which stands where.
"""
from __future__ import annotations

import collections
import contextlib
import enum
import functools
import hashlib
import importlib
import os
import sys
import types
import typing
from typing import Any, Iterable, NamedTuple

from .._pickling import DEFINITIONS, METHODS, CachedFunction, exporter_of, global_generator_of
from .._pickling import is_own_generator, module_of, random_module_of
from .._user_code import absolute
from .byte_code import codes_in, instructions_of

ENVIRONMENT_NAMES = frozenset({"environ", "getenv"})
ATOMS = frozenset({type(None), bool, float, complex})
# Python fills these in by itself, some only on first use, or with addresses and line numbers.
INCIDENTAL = frozenset(
    {
        "__annotate_func__", "__annotations__", "__annotations_cache__", "__dict__", "__doc__",
        "__firstlineno__", "__slotnames__", "__static_attributes__", "__weakref__", "_abc_impl",
        "_value2member_map_",
    }
)
CODE_FIELDS = (
    "co_code", "co_consts", "co_names", "co_varnames", "co_freevars", "co_cellvars", "co_flags",
    "co_argcount", "co_posonlyargcount", "co_kwonlyargcount", "co_exceptiontable",
)


def combine(kind: str, parts: Iterable[bytes]) -> bytes:
    """Each part ends itself, so no two lists of parts give the same bytes."""
    return b"#" + hashlib.sha256(kind.encode() + b"\0" + b"".join(parts)).digest()


@functools.lru_cache(maxsize=4096)
def names_in(code: types.CodeType) -> tuple[frozenset[str], frozenset[str]]:
    """The globals that the code or its nested functions use, and the modules that they import."""
    variables: set[str] = set()
    modules: set[str] = set()
    steps = [step for each in codes_in(code) for step in instructions_of(each)]
    for at, step in enumerate(steps):
        if step.opname in ("LOAD_GLOBAL", "LOAD_NAME", "STORE_GLOBAL"):
            variables.add(step.argval)
        elif step.opname == "IMPORT_NAME":
            level, members = steps[at - 2].argval, steps[at - 1].argval
            prefix = "." * level + (f"{step.argval}." if step.argval else "")
            modules.update(prefix + member for member in members or ["*"])
    return frozenset(variables), frozenset(modules)


@functools.lru_cache(maxsize=4096)
def mentioned_in(code: types.CodeType) -> frozenset[str]:
    """The globals, attributes and texts by which the code can reach a variable of a module."""
    names = set(code.co_names)
    for constant in code.co_consts:
        if isinstance(constant, types.CodeType):
            names |= mentioned_in(constant)
        elif isinstance(constant, str) and constant.isidentifier():
            names.add(constant)
    return frozenset(names)


def is_copied(module: str | None) -> bool:
    """Whether cloudpickle sends the module's definitions, instead of their names."""
    cloudpickle = sys.modules.get("cloudpickle")
    copied = ["__main__", *(cloudpickle.list_registry_pickle_by_value() if cloudpickle else ())]
    return module is None or any(f"{module}.".startswith(f"{name}.") for name in copied)


def copied_variables(module: types.ModuleType) -> list[tuple[str, object]]:
    """cloudpickle also copies a module that was loaded from a path without an import."""
    name = module.__name__
    if name == "__main__" or (name in sys.modules and not is_copied(name)):
        return []
    return sorted(item for item in vars(module).items() if not item[0].startswith("__"))


def stable_parts(value: Any) -> tuple[object, ...] | None:
    """Replaces the pickled state of a library's object that has a random id or an address in it."""
    module = str(type(value).__module__)
    if module.startswith("numba.core.types."):
        return module, str(value)
    if module.startswith("numba.") and hasattr(value, "_reduce_states"):
        return module, {**value._reduce_states(), "uuid": None}
    if module.startswith("torch") and type(value).__name__ in ("Tensor", "Parameter"):
        with contextlib.suppress(TypeError, RuntimeError):  # numpy lacks some kinds of tensor.
            return module, str(value.device), value.requires_grad, value.detach().cpu().numpy()
    return global_generator_of(value)


class Global(NamedTuple):
    name: str
    value: object


class Fingerprint:
    """Digests values, and collects the definitions and modules that they depend on."""

    def __init__(self, by_code: frozenset[int] = frozenset()) -> None:
        """The definitions with the ids `by_code` enter digests as lambdas do."""
        self._by_code = by_code
        self._duplicate_names: frozenset[int] = frozenset()
        self._accessors: set[int] = set()
        self.definitions: dict[int, Any] = {}
        self.modules: set[str] = set()
        self.names: set[str] = set()
        # The names of the script's globals that the definitions use.
        self.global_names: set[str] = set()
        # The globals that are random generators of the script.
        self.generators: set[str] = set()
        # These two let a notice name what has changed.
        self.code_digests: dict[str, bytes] = {}
        self.variable_digests: dict[str, bytes] = {}
        # Holds each value too, because the id of a freed object is used again.
        self._known: dict[int, tuple[bytes, object]] = {}

    def of(self, value: Any) -> bytes:
        kind = type(value)
        if kind is int:
            return b"i%x;" % value
        if kind in ATOMS:
            return b"a%r;" % value
        if kind is str:
            text = value.encode("utf-8", "surrogatepass")
            return b"s%d:%b" % (len(text), text)
        if kind is bytes or kind is bytearray:
            return combine(kind.__name__, [hashlib.sha256(value).digest()])
        if kind is tuple:
            return combine("tuple", map(self.of, value))
        if kind is Global:
            return self._of_global(*value)
        if id(value) not in self._known:
            # A cycle that leads back to the value finds this number.
            self._known[id(value)] = (b"^%d;" % len(self._known), value)
            self._known[id(value)] = (self._of_object(value), value)
        return self._known[id(value)][0]

    def version(self) -> bytes:
        """Digests the definitions that were met, and those that they use."""
        digests: dict[int, bytes] = {}
        while len(digests) < len(self.definitions):
            for key, definition in list(self.definitions.items()):
                if key not in digests:
                    digests[key] = self.of((definition.__qualname__, self._body(definition)))
                    if isinstance(definition, types.FunctionType):
                        label = f"the function {definition.__qualname__}"
                        self.code_digests[label] = self.of(definition.__code__)
        self._duplicate_names = self._find_duplicate_names(digests)
        return combine("version", sorted(set(digests.values())))

    def include(self, other: Fingerprint) -> None:
        self.definitions.update(other.definitions)
        self.modules |= other.modules
        self.names |= other.names
        self.global_names |= other.global_names
        self.generators |= other.generators

    def with_duplicate_names(self, version: bytes, value: object) -> bytes:
        """Adds the places of same-named functions in `value` to its version. Follows `version`."""
        if not self._duplicate_names:
            return version
        exact = Fingerprint(self._duplicate_names)
        return combine("version", [version, exact.of(value), exact.version()])

    def _find_duplicate_names(self, bodies: dict[int, bytes]) -> frozenset[int]:
        """The ids of the definitions that have the digest of another, but not its body."""
        groups = collections.defaultdict(list)
        for key in bodies:
            definition = self.definitions[key]
            # Same-named functions of properties, dataclasses and singledispatch have fixed places.
            is_fixed = "__create_fn__" in definition.__qualname__ or definition.__name__ == "_"
            if not is_fixed and key not in self._accessors:
                groups[self.of(definition)].append(key)
        mixed = [keys for keys in groups.values() if len({bodies[key] for key in keys}) > 1]
        return frozenset(key for keys in mixed for key in keys)

    def _of_global(self, name: str, value: object) -> bytes:
        """An imported generator, `environ` and an object without a pickle count by their module."""
        is_of_process = is_own_generator(value) or value is os.environ
        exporter = exporter_of(name, value) if is_of_process else None
        if exporter is None:
            try:
                digest = self.variable_digests[f"the variable {name}"] = self.of((name, value))
            except Exception:
                if (exporter := exporter_of(name, value)) is None:
                    raise
            else:
                if is_own_generator(value):
                    self.generators.add(name)
                return digest
        self.modules.add(exporter)
        return self.of(("imported", exporter, name))

    def _of_object(self, value: Any) -> bytes:
        kind = type(value)
        if kind is list:
            return combine("list", map(self.of, value))
        if kind is dict:
            return combine("dict", map(self.of, value.items()))
        if isinstance(value, (set, frozenset)):
            head = self.of((kind, getattr(value, "__dict__", None)))
            return combine("set", [head, *sorted(map(self.of, value))])
        return combine("object", map(self.of, self._parts(value)))

    def _parts(self, value: Any) -> tuple[object, ...]:
        if isinstance(value, DEFINITIONS):
            return self._name(value)
        if isinstance(value, types.ModuleType):
            self.modules.add(value.__name__)
            return "module", value.__name__, copied_variables(value)
        if isinstance(value, types.CodeType):
            return ("code", *(getattr(value, field, None) for field in CODE_FIELDS))
        if isinstance(value, METHODS) and random_module_of(value) is not None:
            return "random", random_module_of(value), value.__name__
        if isinstance(value, functools.cached_property):
            return "cached property", value.func
        if type(value) is typing.TypeVar:
            return "type variable", repr(value)
        if isinstance(value, property):
            self._accessors.update(map(id, (value.fget, value.fset, value.fdel)))
        if parts := stable_parts(value):
            return "stable", parts
        reducer = self._reducers().get(type(value))
        reduced = reducer(value) if reducer else value.__reduce_ex__(4)
        if isinstance(reduced, str):
            module = getattr(value, "__module__", None) or ""
            self.modules.add(module)
            self.names.add(reduced)
            return "global", module, reduced, getattr(value, "__wrapped__", None)
        return (*reduced[:3], *(list(items or ()) for items in reduced[3:5]))

    def _reducers(self) -> Any:
        """`iterate` uses this module without cloudpickle, so the import waits until here."""
        return importlib.import_module("cloudpickle").CloudPickler.dispatch_table

    def _name(self, value: Any) -> tuple[object, ...]:
        module = module_of(value)
        name = ("definition", value.__module__, value.__qualname__)
        if not is_copied(module) or (isinstance(value, type) and value.__module__ == "builtins"):
            self.modules.add(value.__module__)
            self.names.add(value.__qualname__.partition(".")[0])
            return name
        if value.__name__ == "<lambda>" or id(value) in self._by_code:
            return (*name, self._body(value))
        self.definitions[id(value)] = value
        if module is not None:
            return name
        if isinstance(value, enum.EnumMeta):
            members: dict[str, enum.Enum] = dict(value.__members__)
            return (*name, [(key, member.value) for key, member in members.items()])
        if isinstance(value, type):
            return (*name, self._body(value))
        return (*name, value.__wrapped__ if type(value) is CachedFunction else captured(value))

    def _body(self, value: Any) -> object:
        if type(value) is CachedFunction:
            return value.__wrapped__
        attributes = sorted(item for item in vars(value).items() if item[0] not in INCIDENTAL)
        if isinstance(value, type):
            return type(value), value.__bases__, attributes
        variables, modules = names_in(value.__code__)
        scope = value.__globals__
        self.modules.update(absolute(name, scope.get("__package__")) for name in modules)
        self.names |= mentioned_in(value.__code__)
        used = [Global(name, scope[name]) for name in sorted(variables) if name in scope]
        self.global_names.update(name for name, _ in used)
        for _, each in used:
            if isinstance(each, types.ModuleType):
                self._add_submodules(each.__name__, value.__code__)
        return value.__code__, used, captured(value), attributes

    def _add_submodules(self, package: str, code: types.CodeType) -> None:
        """After `import a.b`, a function that calls `a.b.f` has only `a` among its globals."""
        for each in codes_in(code):
            for name in each.co_names:
                if f"{package}.{name}" in sys.modules:
                    self.modules.add(f"{package}.{name}")
                    self._add_submodules(f"{package}.{name}", each)


def captured(function: types.FunctionType) -> object:
    return function.__closure__, function.__defaults__, function.__kwdefaults__


def sharing_in(value: object) -> str:
    """Tells `[[0]] * 2` from `[[0], [0]]`, whose fingerprints are equal. Empty without sharing."""
    mutable = {list, dict, set, bytearray, getattr(sys.modules.get("numpy"), "ndarray", list)}
    kinds = mutable | {tuple}
    containers: list[Any] = [value]
    places: dict[int, int] = {}
    repeats = []
    for place, each in enumerate(containers):
        kind = type(each)
        if kind in mutable and places.setdefault(id(each), place) != place:
            repeats.append((place, places[id(each)]))
        elif kind in (list, tuple, dict):
            parts = each.values() if kind is dict else each
            containers.extend(part for part in parts if type(part) in kinds)
    return hashlib.sha256(repr(repeats).encode()).hexdigest()[:16] if repeats else ""
