"""Python's own file calls during an outage in which the server answers with errors."""
import builtins
import contextlib
import errno
import io
import os
import tempfile
import time
import unittest
from unittest import mock

from flockstep import FlockstepError, _outages
from flockstep._durations import outage_timeout_seconds
from flockstep._executor.starts import Starts
from flockstep._file_stamp import is_directory, stamp_of
from flockstep._member.transfer import Transfer, value_of
from flockstep._store import Store
from flockstep.mpi._store import Store as MessageStore

ERRORS = """
    EIO EACCES ESHUTDOWN ENOTCONN ESTALE EROFS ETIMEDOUT EKEYEXPIRED ENODEV EBADF EBADFD
""".split()
ALL_CALLS = ("stat", "open", "mkdir", "unlink", "remove", "fsync", "fdatasync", "pread", "pwrite")
DATA = bytes(range(256)) * 200


class Outages(unittest.TestCase):
    def setUp(self):
        directory = tempfile.TemporaryDirectory()
        self.addCleanup(directory.cleanup)
        self.folder = directory.name
        os.mkdir(f"{self.folder}/python")
        self.transfer = Transfer(mock.Mock())
        self.transfer.prefix = f"{self.folder}/python/member."
        _outages.set_outage_timeout(1800)
        _outages.note_working(self.folder, is_writable=True)

    @contextlib.contextmanager
    def outage(self, seconds, name="EIO", calls=ALL_CALLS, before_failure=lambda *_: None):
        """The calls fail until the code under test has slept for so long."""
        self.slept, self.stderr = 0, io.StringIO()

        def sleep(pause):
            self.slept += pause

        def failing(function):
            def call(*args, **kwargs):
                if self.slept < seconds:
                    before_failure(*args)
                    raise OSError(getattr(errno, name), name)
                return function(*args, **kwargs)
            return call

        with contextlib.ExitStack() as patches:
            patches.enter_context(contextlib.redirect_stderr(self.stderr))
            patches.enter_context(mock.patch("time.sleep", sleep))
            for call in calls:
                patches.enter_context(mock.patch.object(os, call, failing(getattr(os, call))))
            if "open" in calls:
                patches.enter_context(mock.patch.object(builtins, "open", failing(open)))
            yield

    def test_a_value_is_written_and_read_through_each_error(self):
        for name in ERRORS:
            with self.outage(180, name):
                packed = self.transfer.fields("data", DATA)["packed"]
            self.assertEqual(os.listdir(f"{self.folder}/python"), [packed["path"].split("/")[-1]])
            with self.outage(180, name):
                self.assertEqual(value_of(None, packed), DATA)
            self.assertRegex(self.stderr.getvalue(), rf"^.*warning: .*{name}.*29 min 50 s.*\n$")
            os.remove(packed["path"])

    def test_a_value_waits_for_space_as_long_as_the_program_has_run(self):
        with mock.patch("time.monotonic", return_value=time.monotonic() + 60):
            with self.outage(50, "EDQUOT", ("open",)):
                packed = self.transfer.fields("data", DATA)["packed"]
            self.assertEqual(os.listdir(f"{self.folder}/python"), [packed["path"].split("/")[-1]])
            with self.outage(600, "EDQUOT", ("open",)):
                with self.assertRaisesRegex(FlockstepError, "E_NO_SPACE"):
                    self.transfer.fields("data", DATA)
            self.assertIn(self.slept, range(60, 120))

    def test_the_wait_ends_at_the_outage_timeout(self):
        for timeout in (0, 60):
            _outages.set_outage_timeout(timeout)
            with self.outage(600), self.assertRaisesRegex(FlockstepError, "E_STORE"):
                self.transfer.fields("data", DATA)
            self.assertEqual(self.slept, timeout)

    def test_an_error_of_one_file_is_raised_at_once(self):
        step = mock.Mock(side_effect=OSError(errno.EIO, "bad block"))
        with self.outage(0), self.assertRaisesRegex(OSError, "bad block"):
            _outages.through_outages(f"{self.folder}/file", step)
        self.assertEqual(self.slept, 0)

    def test_a_directory_that_never_worked_fails_at_once(self):
        with self.outage(600, "EACCES"), self.assertRaises(PermissionError):
            _outages.through_outages("/never/used", lambda: os.stat("/never/used"))
        self.assertEqual(self.slept, 0)

    def test_a_directory_that_its_mode_closes_fails_at_once(self):
        os.chmod(self.folder, 0o500)
        self.addCleanup(os.chmod, self.folder, 0o700)
        with self.outage(600, "EACCES", calls=["open"]), self.assertRaises(PermissionError):
            _outages.through_outages(f"{self.folder}/new", lambda: open("new", "x"), writes=True)
        self.assertEqual(self.slept, 0)

    def test_the_wait_continues_while_the_file_system_is_unmounted(self):
        def mount_points(_):
            return set() if 10 <= self.slept < 60 else {self.folder}

        with self.outage(10), mock.patch.object(_outages, "_mount_points_above", mount_points):
            self.assertTrue(is_directory(f"{self.folder}/python"))
        self.assertEqual(self.slept, 60)

    def test_an_error_is_not_taken_for_a_missing_file(self):
        with self.outage(60):
            self.assertTrue(is_directory(f"{self.folder}/python"))
        with self.outage(60):
            self.assertEqual(stamp_of(f"{self.folder}/missing"), "absent")
        self.assertEqual(self.slept, 60)
        with self.outage(3600), self.assertRaises(OSError):
            is_directory(f"{self.folder}/python")

    def test_a_file_is_missing_only_while_its_mount_answers(self):
        store = Store(self.folder)
        name = store.write(DATA)
        with self.outage(60, "ENOENT", (*ALL_CALLS, "lstat")):
            self.assertTrue(is_directory(f"{self.folder}/python"))
        with self.outage(60, "ENOENT", (*ALL_CALLS, "lstat")):
            self.assertEqual(store.read(name), DATA)

    def test_a_result_is_written_again_after_a_failed_sync(self):
        def lose_data(descriptor):
            with contextlib.suppress(OSError):
                os.ftruncate(descriptor, 0)

        store = Store(self.folder)
        with self.outage(60, calls=["fsync"], before_failure=lose_data):
            name = store.write(DATA)
        self.assertEqual(os.listdir(store.folder), [name])
        with self.outage(60):
            self.assertEqual(store.read(name), DATA)

    def test_a_call_begins_or_is_cancelled_as_without_the_outage(self):
        starts = Starts(Store(self.folder))
        with self.outage(60):
            starts.prepare()
        with self.outage(60, "ESTALE"):
            self.assertTrue(starts.prevent("cancelled"))
        with self.outage(60, "ESTALE"):
            self.assertFalse(starts.begin("cancelled"))

    def test_spilled_messages_are_written_again_after_a_failed_sync(self):
        store, large = MessageStore(0), DATA * 100
        store._directory = self.folder
        with mock.patch.object(os, "O_TMPFILE", os.O_DIRECTORY):
            first = store.put(DATA)

        def lose_data(descriptor):
            os.ftruncate(descriptor, 0)

        with self.outage(60, calls=["fsync", "fdatasync"], before_failure=lose_data):
            second = store.put(large)
        with self.outage(60):
            self.assertTrue((store.take(first), store.take(second)) == (DATA, large))
        self.assertIsNone(store.error)

    def test_options_that_ask_to_fail_quickly_disable_the_wait(self):
        for options, seconds in [
            ({}, 1800), ({"fail_fast": True}, 0), ({"member_ttl": 5}, 0),
            ({"cluster_timeout": "10s"}, 0), ({"fail_fast": True, "outage_timeout": "2h"}, 7200),
        ]:
            self.assertEqual(outage_timeout_seconds(options), seconds)


if __name__ == "__main__":
    unittest.main()
