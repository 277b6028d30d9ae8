"""Adds the details to a deadlock report that tell similar waits apart."""
from __future__ import annotations

import os
import re
import weakref
from typing import Any

from ..._notices import Waiting
from .. import matching
from ..constants import ANY_TAG
from ..context import Context
from ..matching import Receive
from ..pipe import Pipe
from ..world import world
from .calls import within
from .hooks import hook
from .reports import call_site

# For example "communicator from Dup at halo.py:12".
labels: weakref.WeakKeyDictionary[Context, str] = weakref.WeakKeyDictionary()


@hook(Context, "derive")
def _label(derive: Any, parent: Context, *arguments: Any) -> Any:
    """Ranks that wait in the same call on different communicators must look different."""
    context, site = derive(parent, *arguments), call_site()
    if context is not None and re.match("Clone|Create|Dup|Idup|Merge|Split|Sub", site):
        labels[context] = f"communicator from {site}"
    return context


@hook(Context, "wanted")
def _label_receive(wanted: Any, context: Context, *arguments: Any) -> Any:
    receive = wanted(context, *arguments)
    receive.terms = labels.get(context, "")
    return receive


@hook(Receive, "describe")
def _name_other_tag(describe: Any, receive: Receive) -> Any:
    if matching.is_collective(receive.context) or receive.message is not None:
        return describe(receive)
    engine = world.engine()
    with within(None), engine._lock:
        any_tag = Receive(receive.context, receive.source, ANY_TAG, receive.source)
        other = engine._matcher.find(any_tag, takes=False)
    return describe(receive) + (
        "" if other is None
        else f" (hint: check the tags; the pending message has tag {other.tag})"
    )


@hook(Pipe, "tell")
def _tell(tell: Any, pipe: Pipe, notice: Any) -> None:
    """A world of one has no master that would report its deadlock."""
    is_held = isinstance(notice, Waiting) and notice.is_certain and notice.held_for is not None
    if is_held and not world.has_master:
        world.report_failure(1, f"failed --check: deadlock, {notice.text}")
        os._exit(1)
    tell(pipe, notice)
