"""When a master sends the messages that it holds for other masters, with a simulated clock."""
import unittest

from flockstep.mpi._frames import MESSAGE, PIECE, Frame
from flockstep.mpi._master.batching import LIMIT_SECONDS, Batcher


class Batching(unittest.TestCase):
    def setUp(self):
        self.now, self.batches, self.active = 0.0, [], set()
        self.batcher = Batcher(self.forward, self.active, lambda: self.now)

    def forward(self, frames):
        self.batches.append([frame.body for _, frame in frames])

    def advance(self, seconds):
        until = self.now + seconds
        if self.batcher.due_at <= until:
            self.now = max(self.now, self.batcher.due_at)
            self.batcher.end_burst()
        self.now = until

    def send(self, rank, body, kind=MESSAGE):
        self.active.add(rank)
        self.now += 1e-6
        self.batcher.add({1: [9]}, Frame(kind, (9,), body))
        self.advance(0)

    def block(self, rank):
        self.active.discard(rank)
        self.advance(0)

    def take_step(self, messages):
        """Returns the number of sends."""
        self.batches.clear()
        for _ in range(messages):
            self.send(0, b"")
        self.block(0)
        return len(self.batches)

    def test_a_step_leaves_as_soon_as_its_ranks_have_blocked(self):
        self.take_step(2)
        self.batches.clear()
        self.active.add(1)
        self.send(0, b"a")
        self.block(0)
        self.advance(LIMIT_SECONDS / 2)
        self.send(1, b"b")
        self.assertEqual(self.batches, [])
        self.block(1)
        self.assertEqual(self.batches, [[b"a", b"b"]])

    def test_lone_messages_leave_before_their_sender_blocks(self):
        for messages in (2, 1, 1):
            self.take_step(messages)
        for _ in range(3):
            self.send(0, b"a")
            self.assertEqual(self.batches.pop(), [b"a"])
            self.advance(LIMIT_SECONDS / 2)
            self.block(0)

    def test_a_lone_message_between_steps_does_not_end_the_batching(self):
        sends = [self.take_step(messages) for messages in (2, 1, 2, 1, 2)]
        self.assertEqual(sends, [2, 1, 1, 1, 1])

    def test_a_send_before_a_computation_is_delayed_only_once(self):
        self.take_step(2)
        self.send(0, b"a")
        self.advance(LIMIT_SECONDS * 1.01)
        self.assertEqual(self.batches[-1], [b"a"])
        for _ in range(3):
            self.take_step(2)
            self.send(0, b"b")
            self.assertEqual(self.batches[-1], [b"b"])
            self.advance(1)

    def test_a_large_message_leaves_at_once_and_overtakes_nothing(self):
        self.take_step(2)
        self.send(0, b"a")
        self.send(0, b"b", PIECE)
        self.assertEqual(self.batches[-1], [b"a", b"b"])

    def test_a_lone_message_after_a_large_one_is_not_held(self):
        for _ in range(3):
            self.send(0, b"", PIECE)
        self.block(0)
        self.send(0, b"a")
        self.assertEqual(self.batches[-1], [b"a"])


unittest.main()
