"""The parser of frames, as a function of how the stream is divided into reads."""
import random
import unittest

from flockstep.mpi._frames import (
    MESSAGE, MESSAGE_ID, NOTICE, PIECE, PIECE_BYTES, READ_BYTES, Frame, Parser, head_of,
)

ID = MESSAGE_ID.pack(3, 7)
DATA = random.Random(1).randbytes(2 * PIECE_BYTES + 5)


def parsed(frames, read_bytes, is_eager=False):
    stream = b"".join(head_of(kind, ranks, len(body)) + body for kind, ranks, body in frames)
    parser = Parser(is_eager)
    reads = (stream[at:at + read_bytes] for at in range(0, len(stream), read_bytes))
    return [frame for read in reads for frame in parser.feed(read)]


class Frames(unittest.TestCase):
    def test_a_read_may_end_anywhere(self):
        frames = [Frame(MESSAGE, (1, 2), b"abc"), Frame(PIECE, (4,), ID + b"de")] * 2
        frames.append(Frame(NOTICE, (), b""))
        for read_bytes in range(1, 130):
            self.assertEqual(parsed(frames, read_bytes), frames)

    def test_a_long_piece_is_cut_once_so_that_masters_count_the_same_frames(self):
        message = Frame(MESSAGE, (), DATA)
        starts = range(0, len(DATA), PIECE_BYTES)
        cut = [Frame(PIECE, (1,), ID + DATA[at:at + PIECE_BYTES]) for at in starts] + [message]
        for read_bytes in (1000, READ_BYTES, PIECE_BYTES, 3 * len(DATA)):
            self.assertTrue(parsed([Frame(PIECE, (1,), ID + DATA), message], read_bytes) == cut)
            self.assertTrue(parsed(cut, read_bytes) == cut)

    def test_an_eager_parser_cuts_only_pieces_at_each_read(self):
        frames = [Frame(PIECE, (), ID + DATA), Frame(MESSAGE, (), DATA)]
        *pieces, message = parsed(frames, 1000, is_eager=True)
        self.assertEqual({piece.body[:len(ID)] for piece in pieces}, {ID})
        self.assertEqual(max(len(piece.body) for piece in pieces), len(ID) + 1000)
        self.assertTrue(b"".join(piece.body[len(ID):] for piece in pieces) == message.body == DATA)


unittest.main()
