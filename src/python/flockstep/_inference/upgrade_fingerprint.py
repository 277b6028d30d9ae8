"""A fingerprint that survives an upgrade of Python or of a library, as far as that is safe.

A pickle names private modules and has private forms. Here a library's definition counts by its
public name, and the objects that are known to change their form count by their public content.
"""
from __future__ import annotations

import enum
import pathlib
import sys
from typing import Any

from .portable_fingerprint import PortableFingerprint, is_users


def _public_module(module: str, name: str, definition: object) -> str:
    """The outermost package that exports the definition."""
    words = module.split(".")
    for count in range(1, len(words)):
        package = ".".join(words[:count])
        if getattr(sys.modules.get(package), "__dict__", {}).get(name) is definition:
            return package
    return ".".join(word.lstrip("_") for word in words)


def _is_instance(value: object, module: str, name: str) -> bool:
    return isinstance(value, getattr(sys.modules.get(module), name, ()))


def _public_content(value: Any) -> object:
    """None for an object that counts by its pickled form."""
    if isinstance(value, enum.Enum):
        return None if isinstance(value, enum.Flag) else value.name, value.value
    # A subclass of the user may hold more.
    if is_users(type(value)):
        return None
    if isinstance(value, pathlib.PurePath) or _is_instance(value, "fractions", "Fraction"):
        return str(value)
    if _is_instance(value, "numpy", "dtype") and value.metadata is None:
        return str(value)
    if _is_instance(value, "numpy", "ufunc"):
        return value.__name__ if vars(sys.modules["numpy"]).get(value.__name__) is value else None
    if _is_instance(value, "numpy.random", "Generator"):
        return value.bit_generator
    if _is_instance(value, "numpy.random", "RandomState"):
        return value.get_state(legacy=False)
    if any(_is_instance(value, "numpy.random", name) for name in ("BitGenerator", "SeedSequence")):
        return value.state
    return None


def _without_release(state: object) -> object:
    """scikit-learn adds its release to the pickled state of each estimator."""
    if type(state) is not dict or "_sklearn_version" not in state:
        return state
    return {name: part for name, part in state.items() if name != "_sklearn_version"}


class UpgradeFingerprint(PortableFingerprint):
    def _name(self, value: Any) -> tuple[object, ...]:
        module, *rest = super()._name(value)
        if not is_users(value):
            module = _public_module(str(module), value.__qualname__, value)
        return module, *rest

    def _parts(self, value: Any) -> tuple[object, ...]:
        if (content := _public_content(value)) is not None:
            # The classes of NumPy's dtypes have had several names.
            return "dtype" if _is_instance(value, "numpy", "dtype") else type(value), content
        parts: Any = super()._parts(value)
        if len(parts) == 4 and type(parts[0]) is str and parts[0] == "global":
            return _public_module(parts[1], parts[2], value), *parts[2:]
        return tuple(map(_without_release, parts))
