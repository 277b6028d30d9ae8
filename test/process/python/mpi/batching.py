"""When a master sends the messages that it holds for other masters, with a simulated clock."""
import unittest

from flockstep.mpi._frames import MESSAGE, PIECE, Frame
from flockstep.mpi._master.batching import Activity, Batcher

SEND_SECONDS = 0.005


class Batching(unittest.TestCase):
    send_seconds = SEND_SECONDS

    def setUp(self):
        self.now, self.batches = 0.0, []
        self.activity = Activity(lambda: self.now)
        self.batcher = Batcher(self, self.activity)

    def forward(self, frames):
        self.batches.append([frame.body for _, frame in frames])

    def advance(self, seconds):
        until = self.now + seconds
        if self.batcher.due_at <= until:
            self.now = max(self.now, self.batcher.due_at)
            self.batcher.end_burst()
        self.now = until

    def send(self, rank, body, kind=MESSAGE):
        self.activity.note_active(rank)
        self.now += 1e-6
        self.batcher.add({1: [9]}, Frame(kind, (9,), body))
        self.advance(0)

    def block(self, rank):
        self.activity.note_idle(rank)
        self.advance(0)

    def take_short_steps(self):
        for _ in range(2):
            self.send(0, b"")
            self.block(0)
            self.advance(1)
        self.batches.clear()

    def test_a_step_leaves_as_soon_as_its_ranks_have_blocked(self):
        self.take_short_steps()
        self.activity.note_active(1)
        self.send(0, b"a")
        self.block(0)
        self.advance(SEND_SECONDS / 2)
        self.send(1, b"b")
        self.assertEqual(self.batches, [])
        self.block(1)
        self.assertEqual(self.batches, [[b"a", b"b"]])

    def test_a_rank_that_has_long_been_computing_delays_nothing(self):
        self.activity.note_active(1)
        self.advance(1)
        self.take_short_steps()
        self.send(0, b"a")
        self.block(0)
        self.assertEqual(self.batches, [[b"a"]])

    def test_a_send_before_a_computation_is_delayed_only_once(self):
        self.take_short_steps()
        self.send(0, b"a")
        self.advance(SEND_SECONDS * 1.01)
        self.assertEqual(self.batches, [[b"a"]])
        for _ in range(3):
            self.send(0, b"b")
            self.block(0)
            self.send(0, b"c")
            self.assertEqual(self.batches[-1], [b"c"])
            self.advance(1)

    def test_a_large_message_leaves_at_once_and_overtakes_nothing(self):
        self.take_short_steps()
        self.send(0, b"a")
        self.send(0, b"b", PIECE)
        self.assertEqual(self.batches, [[b"a", b"b"]])

    def test_slow_sends_during_an_outage_do_not_lengthen_the_delay(self):
        self.take_short_steps()
        self.send_seconds = 60
        self.send(0, b"a")
        self.advance(1)
        self.assertEqual(self.batches, [[b"a"]])


unittest.main()
