"""Gives a worker the levels, filters and formats of the script's logging.

A handler cannot leave its process, and appending to one file from several hosts loses lines. So
each handler's lines go to the call's standard error. The description holds only built-in types,
because a worker of any release must be able to load the record that has it.
"""
from __future__ import annotations

import contextlib
import logging
import sys
import time
import warnings
import weakref
from typing import Any

from .logging_objects import ScriptFilter, belongs_to_library, copy_filters, copy_of, load_copy
from .notices import Notices

STYLES: dict[type, str] = {logging.StrFormatStyle: "{", logging.StringTemplateStyle: "$"}
STANDARD_LEVELS = (0, 10, 20, 30, 40, 50)
ROOT = ""
# A script may set these for all formatters.
FORMATTER_DEFAULTS = {
    "converter": time.localtime,
    "default_time_format": "%Y-%m-%d %H:%M:%S",
    "default_msec_format": "%s,%03d",
}
WITHOUT_IT = "the workers log without it"

Description = dict[str, Any]


def describe_handler(
    handler: logging.Handler, logger: logging.Logger, notices: Notices
) -> Description:
    formatter = handler.formatter
    text = getattr(formatter, "_fmt", None)
    is_copied = formatter is not None and not belongs_to_library(formatter, logger)
    return {
        "level": handler.level,
        "filters": copy_filters(handler, logger, notices),
        "formatter": copy_of(formatter, notices, WITHOUT_IT) if is_copied else None,
        "format": text if isinstance(text, str) else None,
        "date_format": getattr(formatter, "datefmt", None),
        "style": STYLES.get(type(getattr(formatter, "_style", None)), "%"),
    }


def may_rewrite(handler: logging.Handler) -> bool:
    return bool(handler.filters) or type(handler.formatter) not in (logging.Formatter, type(None))


def reaches_only_null_handlers(logger: logging.Logger) -> bool:
    if not all(isinstance(each, logging.NullHandler) for each in logger.handlers):
        return False
    parent = logger.parent if logger.propagate else None
    return parent is None or reaches_only_null_handlers(parent)


def describe_logger(logger: logging.Logger, notices: Notices) -> Description | None:
    """None if the logger is like a new one."""
    handlers = [each for each in logger.handlers if not isinstance(each, logging.NullHandler)]
    if logger.handlers and reaches_only_null_handlers(logger):
        # A handler that takes no line keeps `logging.lastResort` from printing in the worker.
        handlers = [logging.NullHandler(sys.maxsize)]
    first_level = logging.WARNING if logger is logging.root else logging.NOTSET
    filters = copy_filters(logger, logger, notices)
    is_unchanged = logger.level == first_level and logger.propagate and not logger.disabled
    if is_unchanged and not handlers and not filters:
        return None
    # The first handler that takes a line writes it, so those that may hide secrets come first.
    handlers.sort(key=lambda each: (not may_rewrite(each), each.level))
    return {
        "level": int(logger.level),
        "propagate": bool(logger.propagate),
        "disabled": bool(logger.disabled),
        "has_own_class": type(logger) not in (logging.Logger, logging.RootLogger),
        "filters": filters,
        "handlers": [describe_handler(each, logger, notices) for each in handlers],
    }


def captures_warnings() -> bool:
    return getattr(warnings.showwarning, "__module__", None) == "logging"


def describe_logging(notices: Notices) -> Description:
    manager = logging.root.manager
    loggers = [*manager.loggerDict.copy().items(), (ROOT, logging.root)]
    described = {
        name: describe_logger(logger, notices)
        for name, logger in loggers
        if isinstance(logger, logging.Logger)
    }
    names = dict(logging._levelToName).items()
    return {
        "loggers": {name: it for name, it in described.items() if it is not None},
        "disabled_up_to": int(manager.disable),
        "level_names": {int(level): name for level, name in names if level not in STANDARD_LEVELS},
        "captures_warnings": captures_warnings(),
        "record_factory": copy_of(logging.getLogRecordFactory(), notices, WITHOUT_IT),
        "formatter_defaults": {
            name: copy_of(vars(logging.Formatter)[name], notices, WITHOUT_IT)
            for name, first in FORMATTER_DEFAULTS.items() if vars(logging.Formatter)[name] != first
        },
    }


class ScriptHandler(logging.Handler):
    """Stands for a handler that a logger has in the script."""

    # A record passes the handlers of several loggers, which all write to the same stream here.
    written: weakref.WeakSet[logging.LogRecord] = weakref.WeakSet()

    def __init__(self, logger: logging.Logger, described: Description) -> None:
        super().__init__(described["level"])
        self._logger = logger
        for copy in described.get("filters", ()):
            self.addFilter(ScriptFilter(self, copy))
        # A subclass of Formatter may have a format that only it understands.
        with contextlib.suppress(ValueError):
            self.formatter = load_copy(described.get("formatter")) or logging.Formatter(
                described["format"], described["date_format"], described["style"]
            )

    def is_printed_by_another(self, record: logging.LogRecord) -> bool:
        """A module that the worker imports may add its handler here as it did in the script."""
        return any(
            getattr(each, "stream", None) in (sys.stdout, sys.stderr)
            and record.levelno >= each.level
            for each in self._logger.handlers
        )

    def format(self, record: logging.LogRecord) -> str:
        try:
            return super().format(record)
        except (KeyError, ValueError):
            # The format has a field that this record lacks.
            return logging.Formatter(logging.BASIC_FORMAT).format(record)

    def emit(self, record: logging.LogRecord) -> None:
        if record in self.written or self.is_printed_by_another(record):
            return
        self.written.add(record)
        try:
            sys.stderr.write(self.format(record) + "\n")
            sys.stderr.flush()
        except Exception:
            self.handleError(record)


def apply_to_logger(
    logger: logging.Logger, described: Description, undo: contextlib.ExitStack
) -> None:
    undo.callback(logger.setLevel, logger.level)
    logger.setLevel(described["level"])
    for name in ("propagate", "disabled"):
        undo.callback(setattr, logger, name, getattr(logger, name))
        setattr(logger, name, described[name])
    # The initializer has got the logging that the script had at that time.
    for earlier in [each for each in logger.handlers if isinstance(each, ScriptHandler)]:
        undo.callback(logger.addHandler, earlier)
        logger.removeHandler(earlier)
    for stale in [each for each in logger.filters if isinstance(each, ScriptFilter)]:
        undo.callback(logger.addFilter, stale)
        logger.removeFilter(stale)
    for copy in described.get("filters", ()):
        added = ScriptFilter(logger, copy)
        undo.callback(logger.removeFilter, added)
        logger.addFilter(added)
    # A record of 0.2.0 has only `handler`.
    single = [] if described.get("handler") is None else [described["handler"]]
    for of_handler in described.get("handlers", single):
        handler = ScriptHandler(logger, of_handler)
        undo.callback(logger.removeHandler, handler)
        logger.addHandler(handler)


def apply_to_module(described: Description, undo: contextlib.ExitStack) -> None:
    """A record of 0.2.0 has none of these settings."""
    if described.get("captures_warnings") and not captures_warnings():
        undo.callback(logging.captureWarnings, False)
        logging.captureWarnings(True)
    factory = load_copy(described.get("record_factory"))
    if factory not in (None, logging.LogRecord):
        undo.callback(logging.setLogRecordFactory, logging.getLogRecordFactory())
        logging.setLogRecordFactory(factory)
    for name, copy in described.get("formatter_defaults", {}).items():
        value = load_copy(copy)
        # None also stands for a failed copy, and is valid only as the format of milliseconds.
        if value is not None or name == "default_msec_format":
            undo.callback(setattr, logging.Formatter, name, vars(logging.Formatter)[name])
            setattr(logging.Formatter, name, value)


def apply_logging(
    described: Description, calls_basic_config: bool, undo: contextlib.ExitStack
) -> None:
    """`basicConfig` does nothing once root has a handler, so code that calls it gets none there."""
    manager = logging.root.manager
    for level, name in described["level_names"].items():
        logging.addLevelName(level, name)
    undo.callback(logging.disable, manager.disable)
    logging.disable(described["disabled_up_to"])
    apply_to_module(described, undo)
    for name, of_logger in described["loggers"].items():
        if name == ROOT and calls_basic_config:
            of_logger = {**of_logger, "handlers": []}
        # A library that has a class for its logger must be the one that creates it.
        exists = name == ROOT or isinstance(manager.loggerDict.get(name), logging.Logger)
        if exists or not of_logger["has_own_class"]:
            apply_to_logger(logging.getLogger(name), of_logger, undo)
