"""Ranks 1 to 3 each fail an assertion, and then wait for ever at another stage of the runner.

Rank 0 waits after a skip, which is no failure.
"""
import unittest

from mpi4py import MPI

comm = MPI.COMM_WORLD


class Uneven(unittest.TestCase):
    def tearDown(self):
        if comm.rank in (0, 2):
            comm.recv()

    def test_1(self):
        if comm.rank == 0:
            self.skipTest("on this rank")
        if comm.rank == 1:
            self.fail("in an earlier test")
        if comm.rank == 2:
            self.fail("before tearDown")

    def test_2(self):
        try:
            if comm.rank == 3:
                self.fail("before finally")
        finally:
            comm.recv()
