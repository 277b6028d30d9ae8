"""Keeps NODE_OPTIONS preloads out of flockstep's processes, as host/process/preloads.ts does."""
from __future__ import annotations

import os
import re

_NODE_ARGUMENT = r'(?s)(?:[^ "]|"(?:\\.|[^"\\])*")+'
_PRELOAD = r"(?:-r|--require|--import|--(?:experimental[-_])?loader)(?:=|$)"
_YARN_RESOLVER = r'\.pnp\.(?:c?js|loader\.mjs)"?$'


def environment_without_preloads() -> dict[str, str] | None:
    """Returns None if the process can inherit the environment unchanged."""
    original = os.environ.get("NODE_OPTIONS")
    if original is None:
        return None
    arguments = iter(re.findall(_NODE_ARGUMENT, original))
    remaining = []
    for option in arguments:
        is_preload = re.match(_PRELOAD, option.replace('"', ""))
        if is_preload and "=" not in option:
            option += " " + next(arguments, "")
        if not is_preload or re.search(_YARN_RESOLVER, option):
            remaining.append(option)
    options = " ".join(remaining)
    if options == original.strip():
        return None
    return {
        **os.environ,
        "NODE_OPTIONS": options,
        "FLOCKSTEP_ORIGINAL_NODE_OPTIONS": original,
    }
