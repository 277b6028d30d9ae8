"""Intercommunicators, graphs and handles as programs use them. It runs with five ranks."""
import typing
import unittest

import mpi4py
import mpi4py.typing
import numpy as np
from mpi4py import MPI
from mpi4py.util import pkl5

world = MPI.COMM_WORLD
rank, size = world.rank, world.size
left, right = (rank - 1) % size, (rank + 1) % size
# Above the size at which a message travels in pieces.
LARGE = 40_000


class Intercommunicators(unittest.TestCase):
    """The odd ranks face the even ranks in reverse, so the groups differ in size and order."""

    def setUp(self):
        self.is_odd = rank % 2 == 1
        groups = [[4, 2, 0], [1, 3]]
        self.own, self.others = groups[self.is_odd], groups[not self.is_odd]
        self.local = world.Split(self.is_odd, self.own.index(rank))
        bridge = world if self.local.rank == 1 else MPI.COMM_NULL
        self.comm = self.local.Create_intercomm(1, bridge, self.others[1], tag=7)
        # Rank 3 is the root.
        self.root = 1 if not self.is_odd else MPI.ROOT if rank == 3 else MPI.PROC_NULL

    def tearDown(self):
        self.comm.Free()
        self.local.Disconnect()

    def test_messages_address_the_remote_group(self):
        comm, status = self.comm, MPI.Status()
        requests = [comm.isend(rank, peer) for peer in range(comm.remote_size)]
        for _ in self.others:
            sender = comm.recv(status=status)
            self.assertEqual(sender, self.others[status.source])
        MPI.Request.waitall(requests)
        self.assertEqual(comm.remote_group.Translate_ranks(), self.others)
        self.assertRaises(MPI.Exception, comm.send, 0, comm.remote_size)

    def test_rooted_collectives_on_objects(self):
        comm, root, is_root = self.comm, self.root, rank == 3
        self.assertEqual(comm.bcast(rank, root), None if self.is_odd else 3)
        self.assertEqual(comm.gather(rank, root), [4, 2, 0] if is_root else None)
        self.assertEqual(comm.scatter([4, 2, 0], root), None if self.is_odd else rank)
        self.assertEqual(comm.reduce([rank], root=root), [4, 2, 0] if is_root else None)

    def test_rooted_collectives_on_large_buffers(self):
        own, rows, total = np.full(LARGE, float(rank)), np.zeros((3, LARGE)), np.zeros(LARGE)
        self.comm.Igather(own, rows, self.root).Wait()
        self.comm.Reduce(own, total, root=self.root)
        self.comm.Bcast(total, self.root)
        self.comm.Scatter(rows + 10, own, self.root)
        self.assertEqual(set(total), {0 if rank == 1 else 6})
        self.assertEqual(set(own), {rank if self.is_odd else rank + 10})

    def test_each_group_gets_the_values_of_the_other(self):
        comm, others = self.comm, self.others
        self.assertEqual(comm.allgather(rank), others)
        self.assertEqual(comm.allreduce([rank]), others)
        pairs = comm.alltoall([(rank, other) for other in others])
        self.assertEqual(pairs, [(other, rank) for other in others])
        share = np.zeros(6 // comm.size, int)
        comm.Reduce_scatter_block(np.arange(6) * rank, share)
        expected = np.split(np.arange(6) * sum(others), comm.size)[comm.rank]
        self.assertEqual(share.tolist(), expected.tolist())

    def test_a_persistent_reduction_can_be_repeated(self):
        own, total = np.zeros(1), np.zeros(1)
        request = self.comm.Allreduce_init(own, total)
        for factor in (1, 2):
            own[0] = factor * rank
            request.Start()
            request.Wait()
            self.assertEqual(total[0], factor * sum(self.others))
        request.Free()

    def test_merge_puts_the_high_group_last(self):
        self.assertEqual(self.comm.Merge(self.is_odd).allgather(rank), [4, 2, 0, 1, 3])
        self.assertEqual(self.comm.Merge(not self.is_odd).allgather(rank), [1, 3, 4, 2, 0])

    def test_split_and_create_pair_up_subgroups(self):
        pair = self.comm.Split(self.comm.rank)
        if rank == 0:
            self.assertEqual(pair, MPI.COMM_NULL)
        else:
            self.assertEqual(pair.allgather(rank), [self.others[self.comm.rank]])
        firsts = self.comm.Create(self.comm.group.Incl([0]))
        self.assertEqual(bool(firsts), rank in (1, 4))
        if firsts:
            self.assertEqual(pkl5.Intercomm(firsts.Dup()).allreduce(rank), self.others[0])

    def test_calls_that_need_an_intracommunicator_are_rejected(self):
        self.assertRaises(TypeError, MPI.Intracomm, self.comm)
        self.assertRaises(MPI.Exception, self.comm.scan, 1)
        self.assertRaises(MPI.Exception, MPI.Win.Allocate, 8, comm=self.comm)


class Graphs(unittest.TestCase):
    def test_a_graph_may_leave_ranks_out(self):
        star = world.Create_graph([2, 3, 4], [1, 2, 0, 0])
        self.assertEqual(bool(star), rank < 3)
        if star:
            self.assertEqual(star.neighbor_allgather(rank), [0] if rank else [1, 2])
            self.assertEqual((star.topology, star.dims), (MPI.GRAPH, (3, 4)))

    def test_parallel_edges_keep_their_order_and_degrees_may_differ(self):
        sources, destinations = ([], [1, 2, 1]) if rank == 0 else ([0] * max(0, 3 - rank), [])
        graph = world.Create_dist_graph_adjacent(sources, destinations).Dup()
        received = np.zeros(len(sources), int)
        graph.Ineighbor_alltoall(np.arange(len(destinations)) + 7, received).Wait()
        self.assertEqual(received.tolist(), {1: [7, 9], 2: [8]}.get(rank, []))

    def test_any_rank_may_supply_the_edges_of_others(self):
        nodes = list(range(size)) if rank == 2 else []
        ring = world.Create_dist_graph(
            nodes, [1] * len(nodes), [(node + 1) % size for node in nodes],
            [10 * node for node in nodes] or MPI.WEIGHTS_EMPTY,
        )
        self.assertEqual(ring.Get_dist_neighbors(), ([left], [right], ([10 * left], [10 * rank])))
        self.assertEqual(ring.neighbor_alltoall([rank]), [left])

    def test_an_edge_to_a_missing_rank_is_rejected(self):
        self.assertRaises(MPI.Exception, world.Create_dist_graph_adjacent, [size], [])
        self.assertRaises(MPI.Exception, world.Create_graph, [1], [1])


class Exchanges(unittest.TestCase):
    def test_isendrecv_shifts_a_ring(self):
        own, received, status = np.full(LARGE, float(rank)), np.zeros(LARGE), MPI.Status()
        world.Isendrecv(own, right, 3, received, left).Wait(status)
        self.assertEqual((set(received), status.source, status.tag), ({left}, left, 3))
        world.Isendrecv_replace(own, left, source=right).Wait()
        self.assertEqual(set(own), {right})

    def test_get_status_leaves_the_requests_active(self):
        requests = [MPI.COMM_SELF.irecv(tag=tag) for tag in (0, 1)]
        self.assertEqual(MPI.Request.Get_status_any(requests), (MPI.UNDEFINED, False))
        MPI.COMM_SELF.send("b", 0, 1)
        self.assertEqual(MPI.Request.Get_status_some(requests), [1])
        self.assertFalse(MPI.Request.Get_status_all(requests))
        MPI.COMM_SELF.send("a", 0, 0)
        self.assertEqual(MPI.Request.waitall(requests), ["a", "b"])


class Names(unittest.TestCase):
    def test_copies_share_a_handle_and_no_handle_is_reused(self):
        self.assertEqual(MPI._handleof(MPI.Comm(world)), world.py2f())
        self.assertEqual(len(set(world.allgather((world.handle, MPI.SUM.handle)))), 1)
        kept, handles = world.Create_cart([size]), set()
        number = kept.handle
        for _ in range(600):
            duplicate = MPI.COMM_SELF.Dup()
            handles.add(duplicate.handle)
            duplicate.Free()
        self.assertEqual(len(handles - {number}), 600)
        self.assertEqual(MPI.Comm.f2py(number).dims, [size])
        self.assertRaises(ValueError, MPI.Comm.f2py, min(handles))
        self.assertRaises(ValueError, MPI.Datatype.f2py, number)

    def test_the_names_of_mpi4py_4_1_exist(self):
        def annotated(buffer: "mpi4py.typing.BufSpec"):
            pass

        self.assertEqual(mpi4py.__version__[:4], "4.1.")
        self.assertIn("buffer", typing.get_type_hints(annotated))
        self.assertEqual((MPI.FLOAT32_T.size, bool(MPI.SESSION_NULL)), (4, False))
        self.assertGreaterEqual(world.Get_attr(MPI.UNIVERSE_SIZE), size)
        with pkl5._bigmpi as bigmpi:
            self.assertEqual(bigmpi(b"abc")[1:], (3, MPI.BYTE))


unittest.main()
