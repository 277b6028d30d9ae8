"""Pickles functions and arguments, which unlike results may refer to things outside their pickle.

An object of a module is named, so that the function and that module's code use the same one. A
large array is a file of its own, which all calls share and of which each gets a private copy.
"""
from __future__ import annotations

import functools
import io
import pickle
import sys
import types
from collections.abc import Mapping
from typing import Any

from .._constants import ARRAY_PREFIX
from .._inference.fingerprint import names_in
from .._inference.module_variables import KeyPath, value_at
from .._inference.notices import print_notice
from .._inference.value_parts import PartFingerprint
from .._pickler import PROTOCOL, Pickler, dumps
from .._pickling import exporter_of, has_identity, look_up
from .._store import Store
from .._user_code import file_of, is_installed, is_own_module

SHARED_BYTES_MIN = 64 * 1024
SHARED_ELEMENTS_MIN = 8192
ELEMENTS = frozenset({type(None), bool, int, float, complex, str, bytes})


def is_large_and_flat(value: Any) -> bool:
    """numpy pickles arrays of objects as such lists, and some other arrays as bytes."""
    kind = type(value)
    if kind is bytes and ARRAY_PREFIX.encode() in value:
        return False  # The pickle of a partial must stay where `gc` searches it.
    if kind in (bytes, bytearray, str):
        return len(value) >= SHARED_BYTES_MIN
    if kind not in (list, tuple) or len(value) < SHARED_ELEMENTS_MIN:
        return False
    return ELEMENTS.issuperset(map(type, value))


@functools.cache
def say_that_mapping_is_copied(path: object) -> None:
    print_notice(
        f"calls get a copy of the memory-mapped array {path}, so their writes do not change the "
        'file; open the file inside the call, or use mode "r" if the calls only read it'
    )


class InputPickler(Pickler):
    def __init__(
        self,
        file: io.BytesIO,
        scope: dict[str, Any] | None,
        store: Store,
        paths: Mapping[int, KeyPath],
    ) -> None:
        super().__init__(file, scope)
        self._store = store
        self._paths = paths
        # Holds each value too, because the id of a freed object is used again.
        self._references: dict[int, tuple[object, object]] = {}

    def reducer_override(self, value: Any) -> Any:
        if type(value) is getattr(sys.modules.get("numpy"), "memmap", None):
            if value.mode in ("r+", "w+"):
                say_that_mapping_is_copied(value.filename)
        return super().reducer_override(value)

    def reduce_definition(self, value: Any) -> Any:
        reduced = super().reduce_definition(value)
        is_copied = reduced is not NotImplemented and reduced[0] is not look_up
        if is_copied and isinstance(value, types.FunctionType):
            for name in names_in(value.__code__)[0] & value.__globals__.keys():
                each = value.__globals__[name]
                if has_identity(each) and id(each) not in self._references:
                    if reference := self._refer_to_global(name, each):
                        self._references[id(each)] = (reference, each)
        return reduced

    def _refer_to_global(self, name: str, value: object) -> object:
        if id(value) in self._paths:
            return "variable", self._paths[id(value)]
        module = exporter_of(name, value)
        if module is None or is_own_module(module):
            return None
        if is_installed(file_of(module) or "") and (digest := PartFingerprint(value).digest):
            return "installed", (module, name), digest, dumps(value)
        return "variable", (module, name)

    def persistent_id(self, value: Any) -> object:
        if id(value) in self._references:
            return self._references[id(value)][0]
        # An argument is a copy, unless it is a marker that has nothing but its identity.
        if id(value) in self._paths and (self.copies_main or type(value) is object):
            return "variable", self._paths[id(value)]
        if type(value) is pickle.PickleBuffer and value.raw().nbytes >= SHARED_BYTES_MIN:
            return "buffer", ARRAY_PREFIX + self._store.share(value.raw()), value.raw().readonly
        if is_large_and_flat(value):
            name = ARRAY_PREFIX + self._store.share(pickle.dumps(value, PROTOCOL))
            self._references[id(value)] = (("flat", name, len(self._references)), value)
            return self._references[id(value)][0]
        return None


@functools.cache
def first_digest_at(path: KeyPath) -> bytes | None:
    return PartFingerprint(value_at(path)).digest


class InputUnpickler(pickle.Unpickler):
    def __init__(self, content: bytes, store: Store) -> None:
        super().__init__(io.BytesIO(content))
        self._store = store
        self._loaded: dict[object, object] = {}

    def persistent_load(self, reference: Any) -> Any:
        kind, name, *details = reference
        if kind == "buffer":
            buffer = self._store.private_copy(name.removeprefix(ARRAY_PREFIX))
            return buffer.toreadonly() if details[0] else buffer
        # An object of an installed package is a copy if the script has changed it.
        if kind == "variable" or (kind == "installed" and first_digest_at(name) == details[0]):
            return value_at(name)
        if reference not in self._loaded:
            is_flat = kind == "flat"
            content = self._store.read(name.removeprefix(ARRAY_PREFIX)) if is_flat else details[1]
            self._loaded[reference] = pickle.loads(content)
        return self._loaded[reference]


def dump_function(value: object, store: Store, paths: Mapping[int, KeyPath]) -> bytes:
    """Copies the definitions of the script. `paths` has the objects of modules, by their ids."""
    file = io.BytesIO()
    InputPickler(file, None, store, paths).dump(value)
    return file.getvalue()


def dump_with_scope(value: object, store: Store, paths: Mapping[int, KeyPath]) -> bytes:
    """Also gives the globals of the value's lambdas, to which a worker adds the initializer's."""
    file = io.BytesIO()
    scope: dict[str, Any] = {}
    InputPickler(file, scope, store, paths).dump((value, scope))
    return file.getvalue()
