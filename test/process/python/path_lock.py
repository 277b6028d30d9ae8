"""Tests `flockstep.Lock` within one process. process/host/path-lock runs it."""
import asyncio
import errno
import os
import pickle
import signal
import subprocess
import sys
import tempfile
import threading
import time
import unittest
from unittest import mock

from flockstep import FlockstepError, Lock

real_rename = os.rename


class LockTest(unittest.TestCase):
    def setUp(self):
        self.path = os.path.join(tempfile.mkdtemp(dir=os.getcwd()), "a.lock")

    def state(self):
        [name] = os.listdir(self.path)
        return name.split(",")[1]

    def fails(self, code, lock):
        with self.assertRaises(FlockstepError) as caught, lock:
            pass
        self.assertEqual(caught.exception.code, code)
        return caught.exception

    def hold_in_thread(self):
        acquired, done = threading.Event(), threading.Event()

        def hold():
            with Lock(self.path):
                acquired.set()
                done.wait()

        thread = threading.Thread(target=hold)
        thread.start()
        acquired.wait()
        self.addCleanup(done.set)
        return lambda: (done.set(), thread.join())

    def test_threads_and_tasks_that_share_a_lock_take_turns(self):
        lock, events = Lock(self.path), []

        def in_thread():
            with lock as held:
                events.append(held.token)
                time.sleep(0.01)
                events.append(held.token)

        async def in_task():
            async with lock as held:
                events.append(held.token)
                await asyncio.sleep(0.01)
                events.append(held.token)

        async def main():
            threads = [asyncio.to_thread(in_thread) for _ in range(5)]
            await asyncio.gather(*threads, *(in_task() for _ in range(5)))

        in_thread()
        events.clear()
        descriptors = os.listdir("/proc/self/fd")
        asyncio.run(main())
        self.assertEqual(events, [events[0] + index // 2 for index in range(20)])
        self.assertEqual(os.listdir("/proc/self/fd"), descriptors)

    def test_a_nested_request_fails_even_under_another_name(self):
        os.symlink("a.lock", f"{self.path}.link")
        with Lock(self.path), Lock(f"{self.path}.other"):
            self.fails("E_USAGE", Lock(f"{self.path}.link"))

    def test_a_blocking_wait_for_a_task_of_the_same_loop_fails(self):
        async def main():
            acquired = asyncio.Event()

            async def hold():
                async with Lock(self.path):
                    acquired.set()
                    await asyncio.Event().wait()

            task = asyncio.create_task(hold())
            await acquired.wait()
            self.fails("E_USAGE", Lock(self.path))
            task.cancel()
            await asyncio.wait([task])

        asyncio.run(main())

    def test_a_cancelled_or_interrupted_wait_holds_nothing(self):
        async def wait():
            async with Lock(self.path):
                self.fail()

        release = self.hold_in_thread()
        with self.assertRaises(asyncio.TimeoutError):
            asyncio.run(asyncio.wait_for(wait(), 0.1))
        signal.signal(signal.SIGALRM, signal.default_int_handler)
        with self.assertRaises(KeyboardInterrupt):
            signal.setitimer(signal.ITIMER_REAL, 0.1)
            with Lock(self.path):
                self.fail()
        release()
        join_lock_threads()
        self.assertEqual(self.state(), "free")

    def test_a_deadline_ends_a_hung_claim_whose_late_success_is_undone(self):
        with Lock(self.path):
            pass
        resume = threading.Event()
        with mock.patch("os.rename", lambda *paths: resume.wait() and real_rename(*paths)):
            self.assertEqual(self.fails("E_EXCHANGE", Lock(self.path, deadline=0.1)).reason,
                             "deadline")
            resume.set()
            join_lock_threads()
        self.assertEqual(self.state(), "free")

    def test_each_rename_may_report_failure_although_it_succeeded(self):
        for failing in range(4):
            calls = []

            def rename(*paths):
                real_rename(*paths)
                calls.append(paths)
                if len(calls) == failing + 1:
                    raise OSError(errno.ENOENT, "retransmitted")

            path = f"{self.path}{failing}"
            with mock.patch("os.rename", rename):
                for _ in range(2):
                    with Lock(path, deadline=0):
                        pass
            self.assertGreater(len(calls), failing)
            self.assertRegex(" ".join(os.listdir(path)), r"^v1,free,\S+$")

    def test_a_release_is_retried_and_reported_as_a_loss_if_it_never_succeeds(self):
        errors = [OSError(errno.EIO, "outage")] * 2

        def rename(*paths):
            if errors:
                raise errors.pop()
            real_rename(*paths)

        with mock.patch("os.rename", real_rename), Lock(self.path):
            os.rename = rename
        self.assertEqual((errors, self.state()), ([], "free"))
        with self.assertRaisesRegex(FlockstepError, "did not confirm"):
            with mock.patch("os.rename", real_rename), Lock(self.path, ttl=1):
                os.rename = mock.Mock(side_effect=OSError(errno.EIO, "outage"))
        join_lock_threads()
        self.assertEqual(self.state(), "free")

    def test_silence_does_not_count_while_the_waiter_cannot_write(self):
        os.mkdir(self.path)
        open(f"{self.path}/v1,held,7,,3,0,1000,ada,gone,,9,9,,process,0123456789ab", "x").close()
        with mock.patch("os.open", side_effect=OSError(errno.EROFS, "read-only")):
            self.assertIn("EROFS", self.fails("E_EXCHANGE", Lock(self.path, deadline=2)).text)

    def test_a_forked_child_neither_holds_nor_releases_the_lock(self):
        lock = Lock(self.path)
        with lock as held:
            if (child := os.fork()) == 0:
                try:
                    self.fails("E_EXCHANGE", Lock(self.path, deadline=0))
                    lock.__exit__(None, None, None)
                    os._exit(7 if held.lost else 1)
                finally:
                    os._exit(1)
            self.assertEqual(os.waitpid(child, 0)[1], 7 << 8)
            self.assertEqual((held.lost, self.state()), (False, "held"))

    def test_a_forked_child_does_not_keep_the_lock_of_a_dead_parent(self):
        program = f"""import flockstep, os
with flockstep.Lock({self.path!r}, ttl=3600):
    os._exit(0) if os.fork() else os.read(0, 1)"""
        with subprocess.Popen([sys.executable, "-c", program], stdin=subprocess.PIPE) as parent:
            parent.wait()
            for _ in range(6000):
                if self.state() == "free":
                    break
                time.sleep(0.01)
            self.assertEqual(self.state(), "free")

    def test_acquire_and_release_work_across_threads_and_a_deadline_is_a_timeout(self):
        lock = Lock(self.path)
        thread = threading.Thread(target=lock.acquire)
        thread.start()
        thread.join()
        with self.assertRaises(TimeoutError) as caught:
            Lock(self.path, deadline=0).acquire()
        self.assertEqual(pickle.loads(pickle.dumps(caught.exception)).reason, "deadline")
        lock.release()
        self.assertEqual(self.state(), "free")
        self.assertRaisesRegex(FlockstepError, "is not held", lock.release)

    def test_the_keeper_is_no_child_of_the_program(self):
        with Lock(self.path), Lock(f"{self.path}.short", ttl=1):
            self.assertRaises(ChildProcessError, os.waitpid, -1, os.WNOHANG)

    def test_an_embedding_program_gets_a_real_interpreter_or_no_lock(self):
        program = f"""import flockstep, sys
sys.executable, sys.base_exec_prefix = "/bin/true", sys.argv[1]
flockstep.Lock({self.path!r}, ttl=1).acquire()"""
        for prefix, status in [(sys.base_exec_prefix, 0), ("/none", 1)]:
            ended = subprocess.run([sys.executable, "-c", program, prefix], capture_output=True)
            self.assertEqual((ended.returncode, b"E_PLATFORM" in ended.stderr), (status, status))

    def test_a_hung_mount_delays_no_lock_on_another(self):
        elsewhere = tempfile.TemporaryDirectory(dir="/dev/shm")
        self.addCleanup(elsewhere.cleanup)
        hung, resume = threading.Event(), threading.Event()

        def rename(old, new):
            if old.startswith(self.path):
                hung.set()
                resume.wait()
            real_rename(old, new)

        with Lock(self.path, ttl=1), mock.patch("os.rename", rename):
            try:
                hung.wait()
                with Lock(f"{elsewhere.name}/a.lock", deadline=60):
                    pass
            finally:
                resume.set()

    def test_a_lock_survives_an_outage_that_reports_missing_files(self):
        stale = mock.Mock(side_effect=OSError(errno.ESTALE, "outage"))
        with Lock(self.path, ttl=1) as held:
            with mock.patch.multiple("os", rename=stale, listdir=stale, statvfs=stale):
                self.assertFalse(held.wait_lost(0.6))

    def test_a_single_try_ends_if_every_rename_reports_a_stale_handle(self):
        stale = mock.Mock(side_effect=OSError(errno.ESTALE, "outage"))
        quick_polls = mock.patch("flockstep._lock.waiter.POLL_GROWTH", 1)
        for _ in ("the lock is new", "the lock is free"):
            with mock.patch("os.rename", stale), quick_polls:
                with self.assertRaisesRegex(FlockstepError, "reports ESTALE"):
                    with Lock(self.path, deadline=0):
                        pass
            with Lock(self.path, deadline=60):
                pass

    def test_an_emptied_lock_works_where_rename_never_replaces_a_directory(self):
        def rename(old, new):
            if os.path.isdir(new):
                raise OSError(errno.EEXIST, "exists")
            real_rename(old, new)

        os.mkdir(self.path)
        with mock.patch("os.rename", rename), Lock(self.path, deadline=60):
            pass

    def test_a_claim_renews_the_times_of_the_state(self):
        with Lock(self.path):
            pass
        os.utime(f"{self.path}/{os.listdir(self.path)[0]}", (0, 0))
        with Lock(self.path):
            pass
        self.assertGreater(os.stat(f"{self.path}/{os.listdir(self.path)[0]}").st_mtime, 0)

    def test_a_file_that_takes_the_place_of_the_keepers_pipe_is_left_alone(self):
        program = f"""import contextlib, flockstep, os
with contextlib.suppress(flockstep.FlockstepError), flockstep.Lock({self.path!r}):
    os.closerange(3, 256)
    files = [open({self.path!r} + str(number), "w") for number in range(4)]
print(sum(os.fstat(file.fileno()).st_size for file in files))"""
        self.assertEqual(subprocess.check_output([sys.executable, "-c", program]), b"0\n")

    def test_invalid_arguments_are_refused(self):
        for path, options in [("", {}), (3, {}), ("a\0", {}), ("a", {"deadline": -1}),
                              ("a", {"deadline": "5"}), ("a", {"deadline": True}),
                              ("a", {"ttl": 0}), ("a", {"ttl": float("nan")})]:
            with self.assertRaisesRegex(FlockstepError, "E_USAGE"):
                Lock(path, **options)

    def test_the_lock_loads_no_other_part_and_stored_names_still_resolve(self):
        self.assertNotIn("flockstep._member", sys.modules)
        for module, name in [("_runtime_command", "Master"), ("_messages", "Message"),
                             ("_items", "Item"), ("_collectives", "Group"), ("_reads", "reads"),
                             ("_procedures", "Journal")]:
            data = b"cflockstep.%s\n%s\n." % (module.encode(), name.encode())
            program = f"import pickle; print(pickle.loads({data!r}).__module__)"
            printed = subprocess.check_output([sys.executable, "-c", program], text=True)
            self.assertEqual(printed, f"flockstep.{module}\n")
        error = pickle.loads(pickle.dumps(FlockstepError("E_LOCK", "text", "lost")))
        self.assertEqual(error.reason, "lost")


def join_lock_threads():
    for thread in threading.enumerate():
        if thread.name == "flockstep-lock":
            thread.join()


unittest.main(argv=["path_lock"])
