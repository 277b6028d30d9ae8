"""Lets a thread or an asyncio task sleep through the steps of an acquisition (holding.py)."""
from __future__ import annotations

import threading
from collections.abc import Iterator
from contextlib import suppress

from .holding import TICK_SECONDS, Holding


def run_blocking(holding: Holding, steps: Iterator[None]) -> None:
    changed = threading.Event()
    holding.wake = changed.set
    for _ in steps:
        changed.wait(TICK_SECONDS)
        changed.clear()


async def run_in_loop(holding: Holding, steps: Iterator[None]) -> None:
    # Importing asyncio takes several times as long as acquiring a lock.
    import asyncio

    loop = asyncio.get_running_loop()
    changed = asyncio.Event()

    def wake() -> None:
        # The loop may have been closed since.
        with suppress(RuntimeError):
            loop.call_soon_threadsafe(changed.set)

    holding.wake = wake
    for _ in steps:
        timer = loop.call_later(TICK_SECONDS, changed.set)
        await changed.wait()
        timer.cancel()
        changed.clear()
