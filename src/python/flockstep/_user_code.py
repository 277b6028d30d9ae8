"""Tells the user's code from that of Python, of installed packages and of this package."""
from __future__ import annotations

import importlib.util
import os
import sys
import types

# In the single file, which lies among the user's own, this is the path of that file.
PACKAGE_FOLDER = __file__.removesuffix("_user_code.py")
STANDARD_FOLDER = os.path.dirname(os.__file__) + os.sep
# Code that mentions one of these may use any module.
IMPORTING = frozenset({"import_module", "__import__"})


def is_installed(path: str) -> bool:
    return "/site-packages/" in path or "/dist-packages/" in path


def is_library(path: str) -> bool:
    return is_installed(path) or path.startswith((STANDARD_FOLDER, PACKAGE_FOLDER, "<frozen "))


def variables_of(module: object) -> dict[str, object]:
    """Unlike `vars`, this does not make a lazily loaded module load itself."""
    if not issubclass(type(module), types.ModuleType):
        return {}
    variables: dict[str, object] = object.__getattribute__(module, "__dict__")
    return variables


def file_of(module: str) -> str | None:
    path = variables_of(sys.modules.get(module)).get("__file__")
    return path if isinstance(path, str) else None


def is_own_module(module: str) -> bool:
    path = file_of(module)
    return module == "__main__" or (path is not None and not is_library(path))


def calling_frames() -> list[types.FrameType]:
    """The frames between the code of this package that asks, and that which has called them."""
    frames = []
    frame: types.FrameType | None = sys._getframe()
    while frame is not None:
        if not frame.f_code.co_filename.startswith(PACKAGE_FOLDER):
            frames.append(frame)
        elif frames:
            break
        frame = frame.f_back
    return frames


def imports_library(frames: list[types.FrameType]) -> bool:
    """Whether the innermost module that is being imported is not the user's."""
    modules = (frame.f_code for frame in frames if frame.f_code.co_name == "<module>")
    return next((is_library(code.co_filename) for code in modules), False)


def absolute(module: str, package: str | None) -> str:
    try:
        return importlib.util.resolve_name(module, package)
    except ImportError:
        return ""
