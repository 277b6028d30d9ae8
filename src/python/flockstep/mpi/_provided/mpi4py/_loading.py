"""Imports the flockstep that this folder belongs to, which need not be in the path.

The real mpi4py needs few standard modules, so a user may have a `queue.py` or a `token.py`. Then
flockstep gets the standard module, and the program its own. This file imports nothing that a user's
file could replace.
"""
from __future__ import annotations

import os
import sys

_ROOT = os.path.abspath(os.path.join(__file__, "../../../../.."))
_LIBRARY = os.path.dirname(os.__file__)
_STANDARD_FOLDERS = [_LIBRARY, os.path.join(_LIBRARY, "lib-dynload")]
# The interpreter has these before it looks at a user's folder.
_PRELOADED = {"abc", "codecs", "encodings", "io", "os", "site", "stat", *sys.builtin_module_names}


def _names_in(folder: str) -> set[str]:
    try:
        return {entry.partition(".")[0] for entry in os.listdir(folder or os.curdir)}
    except OSError:
        return set()


def _shadowing_files() -> dict[str, str]:
    """The user's files that have the name of a standard module, by that name."""
    standard = set(getattr(sys, "stdlib_module_names", ()))
    standard = standard or standard.union(*map(_names_in, _STANDARD_FOLDERS))
    earlier = sys.path[:sys.path.index(_LIBRARY)] if _LIBRARY in sys.path else []
    return {
        name: path
        for folder in reversed(earlier)
        for name in (_names_in(folder) & standard) - _PRELOADED
        for path in (os.path.join(folder, f"{name}.py"), os.path.join(folder, name, "__init__.py"))
        if os.path.isfile(path)
    }


def _import_flockstep(is_whole: bool) -> None:
    """With `is_whole`, no module is left to import a user's file later."""
    import importlib.machinery
    import importlib.util

    if "flockstep" not in sys.modules:
        spec = importlib.machinery.PathFinder.find_spec("flockstep", [_ROOT])
        assert spec is not None and spec.loader is not None
        sys.modules["flockstep"] = importlib.util.module_from_spec(spec)
        spec.loader.exec_module(sys.modules["flockstep"])
    if is_whole:
        import pkgutil

        folder = os.path.join(_ROOT, "flockstep/mpi/_rank")
        for module in pkgutil.walk_packages([folder], "flockstep.mpi._rank."):
            importlib.import_module(module.name)


def _load() -> None:
    if sys.hexversion < 0x03090000:
        sys.exit(f"flockstep: this mpi4py needs Python 3.9 or newer, but {sys.executable} is older")
    shadowing = _shadowing_files()
    of_user = {
        name: sys.modules.pop(name)
        for name in shadowing
        if not getattr(sys.modules.get(name), "__file__", _LIBRARY).startswith(_LIBRARY)
    }
    sys.path[:0] = _STANDARD_FOLDERS
    try:
        _import_flockstep(is_whole=bool(shadowing))
    finally:
        del sys.path[:len(_STANDARD_FOLDERS)]
        for name, path in shadowing.items():
            # A program does not mean itself when it imports its own name.
            if os.path.realpath(path) != os.path.realpath(sys.argv[0]):
                sys.modules.pop(name, None)
        sys.modules.update(of_user)


_load()
