"""One suite for this executor and for the standard library's."""
import concurrent.futures as futures
import os
import threading
import unittest

import flockstep
from support import held, lines, note, python, releasing_held, until

# More calls than ProcessPoolExecutor hands to its two workers in advance.
FILLERS = 8


class Suite:
    def test_one_pool_submits_maps_waits_cancels_and_shuts_down(self):
        with self.executor(max_workers=2) as pool, releasing_held():
            self.submit_and_map_give_results_and_exceptions(pool)
            self.wait_and_as_completed_keep_their_timeouts(pool)
            self.only_a_waiting_call_can_be_cancelled(pool)
            self.a_call_that_has_just_begun_cannot_be_cancelled(pool)
            self.shutdown_cancels_waiting_calls_and_lets_running_ones_end(pool)
        self.assertEqual(lines("ran"), [])

    def fill(self, pool, name):
        """Occupies both workers first, because calls start only approximately in order."""
        running = [pool.submit(held, name) for _ in range(2)]
        until(lambda: running[0].running() and lines("begun").count(name) == 2)
        return running + [pool.submit(held, name) for _ in range(FILLERS - 2)]

    def submit_and_map_give_results_and_exceptions(self, pool):
        self.assertEqual(pool.submit(dict, fn=1, self=(2,)).result(), {"fn": 1, "self": (2,)})
        self.assertEqual(list(pool.map(pow, range(9), [2, 3, 4], chunksize=2)), [0, 1, 16])
        self.assertEqual(list(pool.map(abs, [])), [])
        self.assertRaises(ValueError, pool.map, abs, [1], chunksize=0)
        results = pool.map(divmod, [7, 1, 1], [2, 0, 1])
        self.assertEqual(next(results), (3, 1))
        self.assertRaises(ZeroDivisionError, next, results)
        error = pool.submit(note, "no/such").exception()
        self.assertEqual((type(error), error.filename), (FileNotFoundError, "no/such"))
        self.assertIn("in note", str(error.__cause__))
        self.assertIsInstance(pool.submit(id, threading.Lock()).exception(), TypeError)
        self.assertIsInstance(pool.submit(threading.Lock).exception(), TypeError)
        self.assertEqual(pool.submit(os.sys.exit, 3).exception().code, 3)
        self.assertEqual(len(set(pool.map(os.urandom, [16] * 5))), 5)
        self.assertEqual(list(pool.map([1, 2, 3].pop, [0] * 3)), [1, 1, 1])
        chained = []
        pool.submit(abs, -1).add_done_callback(lambda _: chained.append(pool.submit(abs, -2)))
        until(lambda: chained)
        self.assertEqual(chained[0].result(), 2)
        self.assertRaises(ValueError, self.executor, max_workers=0)

    def wait_and_as_completed_keep_their_timeouts(self, pool):
        slow, quick = pool.submit(held, "a"), pool.submit(abs, 1)
        first = futures.wait([slow, quick], return_when=futures.FIRST_COMPLETED)
        self.assertEqual(first, ({quick}, {slow}))
        bad = pool.submit(int, "x")
        first = futures.wait([slow, bad], return_when=futures.FIRST_EXCEPTION)
        self.assertEqual(first, ({bad}, {slow}))
        self.assertEqual(futures.wait([slow], timeout=0.05).not_done, {slow})
        self.assertRaises(futures.TimeoutError, slow.result, 0.05)
        self.assertRaises(futures.TimeoutError, slow.exception, 0.05)
        self.assertRaises(futures.TimeoutError, next, futures.as_completed([slow], 0.05))
        self.assertRaises(futures.TimeoutError, next, pool.map(held, "a", timeout=0.05))
        order = futures.as_completed([slow, quick])
        self.assertIs(next(order), quick)
        note("a")
        self.assertEqual(list(order), [slow])

    def only_a_waiting_call_can_be_cancelled(self, pool):
        waiting = self.fill(pool, "w")
        victim = pool.submit(note, "ran")
        # The pool of Python 3.9 does not cancel the call that has timed out.
        abandoned = pool.map(note, ["timed out", "ran", "ran"], timeout=0)
        self.assertFalse(waiting[0].cancel())
        self.assertRaises(futures.TimeoutError, next, abandoned)
        self.assertTrue(victim.cancel() and victim.cancelled() and victim.cancel())
        self.assertRaises(futures.CancelledError, victim.result)
        self.await_cancellations()
        note("w")
        self.assertFalse(futures.wait([victim, *waiting]).not_done)
        self.assertFalse(waiting[-1].cancel())

    def a_call_that_has_just_begun_cannot_be_cancelled(self, pool):
        for name in "bcd":
            begun = pool.submit(held, name)
            until(lambda: name in lines("begun"), pause=0.001)
            is_cancelled = begun.cancel()
            note(name)
            self.assertEqual((is_cancelled, begun.result()), (False, name))

    def shutdown_cancels_waiting_calls_and_lets_running_ones_end(self, pool):
        calls = self.fill(pool, "s")
        pool.shutdown(wait=False, cancel_futures=True)
        self.assertRaises(RuntimeError, pool.submit, abs, 1)
        self.assertRaises(RuntimeError, pool.map, abs, [1])
        until(calls[-1].cancelled)
        self.assertFalse(calls[0].done())
        note("s")
        self.assertEqual(calls[0].result(), "s")
        pool.shutdown()

    def test_the_end_of_a_block_or_of_the_program_awaits_the_calls(self):
        with self.assertRaises(KeyError), self.executor(max_workers=1) as pool:
            call = pool.submit(os.getpid)
            raise KeyError
        self.assertRaises(ProcessLookupError, os.kill, call.result(0), 0)
        kind = self.executor
        python(f"""
            import {kind.__module__} as module, support
            if __name__ == "__main__":
                pool = module.{kind.__name__}(max_workers=1)
                pool.submit(support.note, "ran", 1)
        """)
        self.assertEqual(lines("ran"), ["1"])

    def test_a_failed_initializer_breaks_the_calls(self):
        with self.executor(max_workers=1, initializer=int, initargs=("x",)) as pool:
            self.assertRaises(futures.BrokenExecutor, pool.submit(abs, 1).result)


class Standard(Suite, unittest.TestCase):
    executor = futures.ProcessPoolExecutor

    def await_cancellations(self):
        pass


class Flockstep(Suite, unittest.TestCase):
    executor = flockstep.Executor

    def await_cancellations(self):
        """An abandoned call of `map` may begin until its cancellation has reached the master."""
        job = flockstep.Job("flockstep-out")

        def open_items():
            items = job.status()["items"]
            return items["pending"] + items["leased"]

        until(lambda: open_items() == FILLERS, pause=1)
