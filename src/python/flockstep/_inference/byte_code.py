"""Reads from a function's byte code what it does, and how it uses its dictionaries."""
from __future__ import annotations

import dis
import types
from typing import Iterator


def codes_in(code: types.CodeType) -> Iterator[types.CodeType]:
    """Yields the code and all code nested in it."""
    yield code
    for constant in code.co_consts:
        if isinstance(constant, types.CodeType):
            yield from codes_in(constant)


def instructions_of(code: types.CodeType) -> list[dis.Instruction]:
    return [each for each in dis.get_instructions(code) if each.opname != "EXTENDED_ARG"]


def without_docstring(code: types.CodeType) -> tuple[object, ...]:
    """A docstring shifts the indexes of the constants, so each index is replaced by its value."""
    steps = instructions_of(code)
    described = []
    for step, following in zip(steps, [*steps[1:], steps[-1]]):
        operand = code.co_consts[step.arg or 0] if step.opcode in dis.hasconst else step.arg
        # The body of a class assigns its docstring, and since Python 3.13 its line number.
        if following.opname == "STORE_NAME" and following.argval in ("__doc__", "__firstlineno__"):
            continue
        described.append((step.opname, operand))
    return tuple(described), code.co_names, code.co_freevars


def _is_text(step: dis.Instruction) -> bool:
    return step.opname == "LOAD_CONST" and isinstance(step.argval, str)


def _is_subscript(step: dis.Instruction) -> bool:
    return step.opname == "BINARY_SUBSCR" or (step.opname, step.argrepr) == ("BINARY_OP", "[]")


def loads_in(code: types.CodeType) -> Iterator[tuple[str, str | None]]:
    """Yields each variable, attribute or key that is read, with the constant key that follows.

    `a["b"]` and `a.get("b")` yield `("a", "b")`, and any other use of `a` yields `("a", None)`.
    """
    steps = instructions_of(code)
    steps += steps[-1:] * 3
    for at, step in enumerate(steps):
        if "LOAD_" not in step.opname or step.opname == "LOAD_CLOSURE":
            continue
        if isinstance(step.argval, types.CodeType):
            yield from loads_in(step.argval)
        end = at + 1 if _is_text(step) and _is_subscript(steps[at + 1]) else at
        first, second = steps[end + 1:end + 3]
        key = None
        if _is_text(first) and _is_subscript(second):
            key = first.argval
        elif first.argval == "get" and _is_text(second):
            key = second.argval
        if isinstance(step.argval, str):
            yield step.argval, key
        elif isinstance(step.argval, tuple):
            yield from ((name, None) for name in step.argval if isinstance(name, str))
