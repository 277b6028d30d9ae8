"""Settings that Python and the numeric libraries keep for a process, and that a worker must get."""
from __future__ import annotations

import contextlib
import importlib
import sys
import warnings
from collections.abc import Callable, Container
from typing import Any, NamedTuple

from .._errors import ResumeWarning
from .._user_code import file_of, is_library

DECIMAL_FIELDS = ("prec", "rounding", "Emin", "Emax", "capitals", "clamp")
PANDAS_OPTIONS = (
    "mode.chained_assignment", "mode.copy_on_write", "mode.string_storage", "mode.use_inf_as_na",
    "compute.use_bottleneck", "compute.use_numba", "compute.use_numexpr",
    "future.infer_string", "future.no_silent_downcasting",
)
NUMPY_ERRORS = {"divide": "warn", "over": "warn", "under": "ignore", "invalid": "warn"}
NUMPY_PRINTING = {
    "edgeitems": 3, "threshold": 1000, "floatmode": "maxprec", "precision": 8, "suppress": False,
    "linewidth": 75, "nanstr": "nan", "infstr": "inf", "sign": "-", "legacy": False,
}


class Setting(NamedTuple):
    """The first three functions get the module."""

    module: str
    read: Callable[[Any], Any]
    write: Callable[[Any, Any], object]
    default: Callable[[Any], Any]
    # The part of a value that makes a stored result outdated.
    decisive: Callable[[Any], object] = lambda value: value


def decimal_fields(context: Any) -> dict[str, object]:
    traps = [signal for signal, is_on in context.traps.items() if is_on]
    return {"traps": traps, **{field: getattr(context, field) for field in DECIMAL_FIELDS}}


def pandas_defaults(pandas: Any) -> dict[str, object]:
    registered = pandas._config.config._registered_options
    return {name: registered[name].defval for name in PANDAS_OPTIONS if name in registered}


def pandas_options(pandas: Any) -> dict[str, object]:
    """`get_option` would warn about the deprecated ones."""
    groups = pandas._config.config._global_config
    places = {name: name.split(".") for name in pandas_defaults(pandas)}
    return {name: groups[group][key] for name, (group, key) in places.items()}


def set_pandas_options(pandas: Any, options: dict[str, object]) -> None:
    for name, value in options.items() - pandas_options(pandas).items():
        pandas.set_option(name, value)


def numpy_errors(numpy: Any) -> dict[str, str]:
    """The modes "call" and "log" need a handler, which stays in the script."""
    modes = numpy.geterr().items()
    return {kind: "warn" if mode in ("call", "log") else mode for kind, mode in modes}


def raising(modes: dict[str, str]) -> list[str]:
    return sorted(kind for kind, mode in modes.items() if mode == "raise")


def raised_warnings(filters: Any) -> list[str]:
    """Libraries add filters for their own messages and modules when they are imported."""
    return [
        kind.__name__ for action, message, kind, module, _ in filters
        if action == "error" and not message and not module and kind is not ResumeWarning
    ]


def set_filters(module: Any, filters: list[object]) -> None:
    module.resetwarnings()
    module.filters.extend(filters)


SETTINGS = {
    "the recursion limit": Setting(
        "sys",
        read=lambda _: sys.getrecursionlimit(),
        write=lambda _, limit: sys.setrecursionlimit(limit),
        default=lambda _: 1000,
        decisive=lambda _: None,
    ),
    "the decimal context": Setting(
        "decimal",
        read=lambda decimal: decimal_fields(decimal.getcontext()),
        write=lambda decimal, fields: decimal.setcontext(decimal.Context(**fields)),
        default=lambda decimal: decimal_fields(decimal.Context(28, decimal.ROUND_HALF_EVEN)),
    ),
    "numpy.seterr": Setting(
        "numpy",
        read=numpy_errors,
        write=lambda numpy, modes: numpy.seterr(**modes),
        default=lambda _: NUMPY_ERRORS,
        decisive=raising,
    ),
    "numpy.set_printoptions": Setting(
        "numpy",
        read=lambda numpy: {name: numpy.get_printoptions()[name] for name in NUMPY_PRINTING},
        write=lambda numpy, options: numpy.set_printoptions(**options),
        default=lambda _: NUMPY_PRINTING,
        decisive=lambda _: None,
    ),
    "scipy.special.seterr": Setting(
        "scipy.special",
        read=lambda special: {k: mode for k, mode in special.geterr().items() if k != "memory"},
        write=lambda special, modes: special.seterr(**modes),
        default=lambda special: {kind: "ignore" for kind in special.geterr() if kind != "memory"},
        decisive=raising,
    ),
    "the options of pandas": Setting(
        "pandas",
        read=pandas_options,
        write=set_pandas_options,
        default=pandas_defaults,
    ),
    "the precision of mpmath": Setting(
        "mpmath",
        read=lambda mpmath: mpmath.mp.prec,
        write=lambda mpmath, bits: setattr(mpmath.mp, "prec", bits),
        default=lambda _: 53,
    ),
    "the default type of torch": Setting(
        "torch",
        read=lambda torch: torch.get_default_dtype(),
        write=lambda torch, kind: torch.set_default_dtype(kind),
        default=lambda torch: torch.float32,
    ),
    "jax_enable_x64": Setting(
        "jax",
        read=lambda jax: jax.config.jax_enable_x64,
        write=lambda jax, is_on: jax.config.update("jax_enable_x64", is_on),
        default=lambda _: False,
    ),
    "the warning filters": Setting(
        "warnings",
        read=lambda _: list(warnings.filters),
        write=set_filters,
        # Filters matter to a result only if one of them raises.
        default=lambda _: None if raised_warnings(warnings.filters) else warnings.filters,
        decisive=raised_warnings,
    ),
}


def changed_settings(also: Container[str], say: Callable[[str], None]) -> dict[str, object]:
    """The settings that do not have their defaults, and those that `also` names.

    `say` gets a notice for each setting that the installed version of its library does not reveal.
    """
    changed = {}
    for name, setting in SETTINGS.items():
        if (module := sys.modules.get(setting.module)) is not None:
            try:
                value = setting.read(module)
                if name in also or value != setting.default(module):
                    changed[name] = value
            except (AttributeError, KeyError):
                # A module of the user's may have the name of a library, and has no such setting.
                if is_library(file_of(setting.module) or ""):
                    is_standard = setting.module in ("sys", "decimal", "warnings")
                    say(
                        f"cannot read {name} in this version of "
                        f"{'Python' if is_standard else 'the library'}, so the workers use the "
                        "default setting. If you need a different one, set it in the initializer"
                    )
    return changed


def apply_settings(values: dict[str, object], undo: contextlib.ExitStack) -> None:
    modules = {name: importlib.import_module(SETTINGS[name].module) for name in values}
    for name, module in modules.items():
        setting = SETTINGS[name]
        undo.callback(setting.write, module, setting.read(module))
        setting.write(module, values[name])
