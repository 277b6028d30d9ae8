"""`Master.lock` with a real agent. process/docs/locks.test.ts runs it in an empty directory."""
from __future__ import annotations

import asyncio
import os
import signal
import sys
import time
import unittest
from concurrent.futures import ThreadPoolExecutor
from typing import Any

from flockstep import FlockstepError, Master


def open_master(name: str) -> Master:
    return Master(name, f"{name}-out", create=True, quiet=True)


class Locks(unittest.TestCase):
    master: Master

    @classmethod
    def setUpClass(cls) -> None:
        cls.master = open_master("shared")
        cls.addClassCleanup(cls.master.close)

    def take(self, name: Any, deadline: Any = 0) -> int:
        with self.master.lock(name, deadline) as held:
            return held.token

    def test_threads_take_turns(self) -> None:
        tokens: list[int] = []
        lock = self.master.lock("turns")

        def enter(_: int) -> None:
            with lock as held:
                tokens.append(held.token)
                time.sleep(0.002)
                tokens.append(held.token)

        with ThreadPoolExecutor(4) as pool:
            list(pool.map(enter, range(20)))
        self.assertEqual((tokens, len(set(tokens))), (sorted(tokens), 20))

    def test_misuse_does_not_end_the_member(self) -> None:
        names: list[Any] = ["", "x" * 1025, b"x", None, "\ud800", "outer"]
        deadlines: list[Any] = [-1, float("nan"), "1m", 1e10]
        cases = [(name, None) for name in names] + [("x", deadline) for deadline in deadlines]
        with self.master.lock("outer"):
            for name, deadline in 3 * cases:
                with self.assertRaisesRegex(FlockstepError, "E_USAGE"):
                    self.take(name, deadline)
            self.take("\N{LOCK}" * 1024, float("inf"))

    def test_an_exception_releases_the_lock(self) -> None:
        for kind in (ValueError, KeyboardInterrupt):
            with self.assertRaises(kind), self.master.lock("raised"):
                raise kind
            self.take("raised")

    def test_an_interrupted_wait_leaves_no_lock(self) -> None:
        block = self.master.lock("interrupted")
        with ThreadPoolExecutor(1) as pool:
            pool.submit(block.__enter__).result()
        signal.signal(signal.SIGALRM, signal.default_int_handler)
        with self.assertRaises(KeyboardInterrupt):
            signal.setitimer(signal.ITIMER_REAL, 0.2)
            self.take("interrupted", None)
        block.__exit__(None, None, None)
        self.take("interrupted")

    def test_a_forked_child_does_not_release_the_lock(self) -> None:
        child = None
        try:
            with self.master.lock("forked"), ThreadPoolExecutor(1) as pool:
                child = os.fork()
                if child != 0:
                    self.assertEqual(os.waitpid(child, 0)[1], 0)
                    with self.assertRaisesRegex(FlockstepError, "E_EXCHANGE"):
                        pool.submit(self.take, "forked").result()
        finally:
            if child == 0:
                os._exit(0 if sys.exc_info()[1] is None else 1)

    def test_a_discarded_context_manager_keeps_its_lock(self) -> None:
        self.master.lock("discarded").__enter__()
        with ThreadPoolExecutor(1) as pool, self.assertRaisesRegex(FlockstepError, "E_EXCHANGE"):
            pool.submit(self.take, "discarded").result()

    def test_tasks_fail_instead_of_hanging(self) -> None:
        async def sibling() -> None:
            self.take("tasks", 60)

        async def main() -> None:
            task = asyncio.create_task(sibling())
            with self.master.lock("tasks"):
                with self.assertRaisesRegex(FlockstepError, "to_thread"):
                    await task
                with self.assertRaisesRegex(FlockstepError, "not reentrant"):
                    await asyncio.to_thread(self.take, "tasks", 60)

        asyncio.run(main())

    def test_a_dead_agent_loses_the_lock(self) -> None:
        with open_master("killed") as master:
            with self.assertRaisesRegex(FlockstepError, "E_CONTROL"), master.lock("x") as held:
                observed = [held.lost]
                master._lines.agent.kill()
                observed.append(held.wait_lost(60))
                sys.exit(0)
        self.assertEqual(observed, [False, True])


if __name__ == "__main__":
    unittest.main()
