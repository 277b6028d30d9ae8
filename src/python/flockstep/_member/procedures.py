"""Answers the calls of other members."""
from __future__ import annotations

import json
from typing import Any, Callable, NamedTuple, Union

from .._constants import REASON_CHARACTERS_MAX
from .._flockstep_error import FlockstepError, without_middle
from .pack import Json, Parts
from .transfer import Transfer, value_of

_STORED_BYTES_MAX = 1_000_000


class Journal(NamedTuple):
    """A procedure for `serve` that changes a stored state exactly once, even across a crash.

    The state belongs to the rank, not to the member. See docs/reference/calls.md#effect-classes.

    Example:
        >>> def next_ticket(count, arguments, source):
        ...     return {"ticket": count}, count + 1
        >>> serve = {"ticket": flockstep.Journal(0, next_ticket)}

    Attributes:
        initial_state: The state before the first call. A state is plain JSON of up to 1 MB.
        decide: `decide(state, arguments, source)` returns `(result, new_state)`, and must have no
            side effects.
    """

    initial_state: Any
    decide: Callable[[Any, Any, str], tuple[Any, Any]]


class Marked(NamedTuple):
    """A procedure for `serve` that changes something outside flockstep exactly once.

    It stores the call's unique id, the mark, with the change. See
    docs/reference/calls.md#effect-classes.

    Attributes:
        prepare: `prepare(arguments, source)` returns `(result, effect)`, and must have no side
            effects. The effect is plain JSON of up to 1 MB, or None if there is nothing to do.
        apply: `apply(effect, mark)` makes the change and stores the mark in one atomic step. It is
            called again after a crash or an exception.
        is_applied: `is_applied(effect, mark)` returns whether the mark is stored. If so, `apply` is
            not called.
    """

    prepare: Callable[[Any, str], tuple[Any, Any]]
    apply: Callable[[Any, str], object]
    is_applied: Callable[[Any, str], bool]


Procedure = Union[Callable[[Any, str], Any], Journal, Marked]


def effect_class_of(procedure: Procedure, default: str) -> str:
    if isinstance(procedure, (Journal, Marked)):
        return "journal" if isinstance(procedure, Journal) else "marked"
    if default in ("journal", "marked"):
        raise FlockstepError(
            "E_USAGE", f'with effect="{default}", each procedure must be a {default.title()} object'
        )
    return default


def response_to(request: Json, procedure: Procedure, transfer: Transfer) -> Json:
    """The fields of `respond`. Whatever fails, the caller gets an answer."""
    try:
        result, stored = _run(request, procedure)
        return {"ok": True, **stored, **transfer.fields("result", result)}
    except BaseException as error:
        text = without_middle(str(error), REASON_CHARACTERS_MAX)
        return {"ok": False, "thrown": True, "text": text}


def _run(request: Json, procedure: Procedure) -> tuple[Any, Json]:
    """Returns the result, and the fields that the agent is to store."""
    arguments, source = value_of(request["arguments"], request.get("packed")), request["from"]
    if isinstance(procedure, Journal):
        # `decide` may change the state in place, so it gets a copy of the initial one.
        is_initial = "state" not in request
        state = _stored(procedure.initial_state) if is_initial else _loaded(request, "state")
        before = json.dumps(state)
        result, after = procedure.decide(state, arguments, source)
        after = _stored(after)
        return result, {} if json.dumps(after) == before else _fields_to_store(after)
    if not isinstance(procedure, Marked):
        return procedure(arguments, source), {}
    if request["step"] == "apply":
        effect = _loaded(request, "effect")
        if not procedure.is_applied(effect, request["mark"]):
            procedure.apply(effect, request["mark"])
        return {}, {}
    result, effect = procedure.prepare(arguments, source)
    return result, {} if effect is None else _fields_to_store(_stored(effect))


def _fields_to_store(value: object) -> Json:
    """The agent would turn 1.0 into 1, so it gets the text to store."""
    return {"json": json.dumps(value, ensure_ascii=False, separators=(",", ":"))}


def _loaded(request: Json, name: str) -> Any:
    return json.loads(request["json"]) if "json" in request else request[name]


def _stored(value: object) -> Any:
    """A copy of a state or an effect, which the journal keeps as JSON."""
    parts = Parts(value)
    if not parts.is_json(_STORED_BYTES_MAX):
        raise FlockstepError(
            "E_USAGE",
            f"value{parts.first_marked_place()} cannot be stored: a Journal state or Marked effect "
            "must be plain JSON of at most 1 MB. Use only dicts with string keys, lists, strings, "
            "booleans, None, finite floats and integers up to 2**53",
        )
    return parts.json
