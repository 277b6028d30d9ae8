"""The outcome of a call, which is the last line of its item's standard output.

The line is a JSON object with `result` or `error`. If it also has `pickle`, those two are only
for people. `flockstep results --fields` and the report read it like any other last line.
"""
from __future__ import annotations

import contextlib
import json
import linecache
import math
import pickle
import re
import traceback
from typing import Any

from .._errors import CallFailed, RemoteTraceback
from .._pickler import Reduced, dumps
from .._store import PLAIN_VALUES_MAX, Store, plain_json
from .calls import brief

SUMMARY_CHARACTERS_MAX = 300
SUMMARY_DEPTH_MAX = 3
FRAME_WITHOUT_SOURCE = re.compile(r'^  File "(.*)", line (\d+), in .*\n(?!    )', re.MULTILINE)


def of_result(store: Store, value: object) -> dict[str, object]:
    if plain_json(value) is not None and fits_columns(value):
        return {"result": value}
    return {"result": summary_of(value), "pickle": store.pack(dumps(value))}


def fits_columns(value: object) -> bool:
    """Whether `Job.results` can rebuild the value. In a row, None also means an absent key."""
    return not isinstance(value, dict) or all(
        key.isidentifier() and each is not None and not isinstance(each, dict)
        for key, each in value.items()
    )


def summary_of(value: Any, depth: int = 0) -> object:
    """Plain JSON for tables, in which one numpy number or NaN must not empty the whole row."""
    if plain_json(value) is not None:
        return value
    summary = value
    if type(value).__module__ == "numpy" and getattr(value, "shape", None) == ():
        if hasattr(value, "dtype") and value.dtype.kind in "biufU":
            summary = value.item()
    elif isinstance(value, dict) and len(value) < PLAIN_VALUES_MAX and depth < SUMMARY_DEPTH_MAX:
        summary = {key: summary_of(each, depth + 1) for key, each in value.items()}
    if isinstance(summary, float) and math.isnan(summary):
        return None
    return summary if plain_json(summary) is not None else brief(summary)[:SUMMARY_CHARACTERS_MAX]


def of_error(store: Store, error: BaseException, trace: str) -> dict[str, object]:
    """The exception has a pickle of its own, so that its traceback arrives in any case."""
    summary = "".join(traceback.format_exception_only(type(error), error)).strip()
    packed = store.pack(dumps((pickle_of(error), trace)))
    return {"error": summary[:SUMMARY_CHARACTERS_MAX], "pickle": packed}


def new_error(kind: type[BaseException], args: tuple[Any, ...]) -> BaseException:
    error = kind.__new__(kind)
    error.args = args
    return error


def pickle_of(error: BaseException) -> bytes:
    """Prefers the form that keeps the message. Empty if the exception cannot be pickled."""
    usable = b""
    # The second form suits an exception whose constructor takes other arguments than its `args`.
    for form in (error, Reduced(new_error, (type(error), error.args), vars(error))):
        with contextlib.suppress(Exception):
            content = dumps(form)
            if str(pickle.loads(content)) == str(error):
                return content
            usable = usable or content
    return usable


def parse(line: str) -> dict[str, Any]:
    """Empty if the line is no outcome."""
    with contextlib.suppress(ValueError):
        outcome = json.loads(line)
        if isinstance(outcome, dict):
            return outcome
    return {}


def result_in(store: Store, outcome: dict[str, Any]) -> Any:
    return store.unpack(outcome["pickle"]) if "pickle" in outcome else outcome["result"]


def with_source(frame: re.Match[str]) -> str:
    """The cells of a notebook are no files, so only the kernel has their lines."""
    line = linecache.getline(frame[1], int(frame[2])).strip()
    return f"{frame[0]}    {line}\n" if line else frame[0]


def error_in(store: Store, outcome: dict[str, Any], where: str) -> BaseException:
    content, trace = store.unpack(outcome["pickle"])
    trace = FRAME_WITHOUT_SOURCE.sub(with_source, trace)
    error: BaseException
    try:
        error = pickle.loads(content)
    except Exception:
        error = CallFailed(f"{where} raised {outcome['error']}")
    # Plain assignment fails for a frozen dataclass.
    BaseException.__setattr__(error, "__cause__", RemoteTraceback(f"{where}\n{trace.rstrip()}"))
    return error
