"""Gives a worker the levels and formats of the script's logging.

A handler cannot leave its process, and appending to one file from several hosts loses lines. So
each handler's lines go to the call's standard error. The description holds only built-in types,
because a worker of any release must be able to load the record that has it.
"""
from __future__ import annotations

import contextlib
import logging
import sys
import weakref
from typing import Any

STYLES: dict[type, str] = {logging.StrFormatStyle: "{", logging.StringTemplateStyle: "$"}
STANDARD_LEVELS = (0, 10, 20, 30, 40, 50)
ROOT = ""

Description = dict[str, Any]


def describe_handler(handler: logging.Handler) -> Description:
    formatter = handler.formatter
    text = getattr(formatter, "_fmt", None)
    return {
        "level": handler.level,
        "format": text if isinstance(text, str) else None,
        "date_format": getattr(formatter, "datefmt", None),
        "style": STYLES.get(type(getattr(formatter, "_style", None)), "%"),
    }


def describe_logger(logger: logging.Logger) -> Description | None:
    """None if the logger is like a new one. Of its handlers, the one that takes most counts."""
    handlers = [each for each in logger.handlers if not isinstance(each, logging.NullHandler)]
    first_level = logging.WARNING if logger is logging.root else logging.NOTSET
    if not handlers and logger.level == first_level and logger.propagate and not logger.disabled:
        return None
    handler = min(handlers, key=lambda each: each.level, default=None)
    return {
        "level": int(logger.level),
        "propagate": bool(logger.propagate),
        "disabled": bool(logger.disabled),
        "has_own_class": type(logger) not in (logging.Logger, logging.RootLogger),
        "handler": None if handler is None else describe_handler(handler),
    }


def describe_logging() -> Description:
    manager = logging.root.manager
    loggers = [*manager.loggerDict.copy().items(), (ROOT, logging.root)]
    described = {
        name: describe_logger(logger)
        for name, logger in loggers
        if isinstance(logger, logging.Logger)
    }
    names = dict(logging._levelToName).items()
    return {
        "loggers": {name: it for name, it in described.items() if it is not None},
        "disabled_up_to": int(manager.disable),
        "level_names": {int(level): name for level, name in names if level not in STANDARD_LEVELS},
    }


class ScriptHandler(logging.Handler):
    """Stands for the handlers that one logger has in the script."""

    # A record passes the handlers of several loggers, which all write to the same stream here.
    written: weakref.WeakSet[logging.LogRecord] = weakref.WeakSet()

    def __init__(self, logger: logging.Logger, described: Description) -> None:
        super().__init__(described["level"])
        self._logger = logger
        # A subclass of Formatter may have a format that only it understands.
        with contextlib.suppress(ValueError):
            self.formatter = logging.Formatter(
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
            # The format has a field that one of the script's filters adds.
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
    if described["handler"] is not None:
        handler = ScriptHandler(logger, described["handler"])
        undo.callback(logger.removeHandler, handler)
        logger.addHandler(handler)


def apply_logging(
    described: Description, calls_basic_config: bool, undo: contextlib.ExitStack
) -> None:
    """`basicConfig` does nothing once root has a handler, so code that calls it gets none there."""
    manager = logging.root.manager
    for level, name in described["level_names"].items():
        logging.addLevelName(level, name)
    undo.callback(logging.disable, manager.disable)
    logging.disable(described["disabled_up_to"])
    for name, of_logger in described["loggers"].items():
        if name == ROOT and calls_basic_config:
            of_logger = {**of_logger, "handler": None}
        # A library that has a class for its logger must be the one that creates it.
        exists = name == ROOT or isinstance(manager.loggerDict.get(name), logging.Logger)
        if exists or not of_logger["has_own_class"]:
            apply_to_logger(logging.getLogger(name), of_logger, undo)
