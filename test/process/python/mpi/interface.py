"""Datatypes, requests and attributes as programs use them. It runs with two ranks."""
import array
import gc
import pickle
import sys
import unittest

import numpy as np
from mpi4py import MPI

LOADED_AT_START = {name.rpartition(".")[2] for name in sys.modules if name.startswith("flockstep")}
comm = MPI.COMM_WORLD
rank, other = comm.rank, 1 - comm.rank


def exchange(sendbuf, recvbuf, status=None):
    comm.Sendrecv(sendbuf, other, 0, recvbuf, other, 0, status)


def field_of(owner):
    return np.arange(12.0).reshape(3, 4) + 100 * owner


class Datatypes(unittest.TestCase):
    def test_a_column_may_be_named_by_a_slice_of_its_first_row(self):
        field, expected = field_of(rank), field_of(rank)
        column = MPI.DOUBLE.Create_vector(3, 1, 4).Commit()
        request = comm.Irecv([field[0, 3:], 1, column], other)
        comm.Send([field[0, 1:2], 1, column], other)
        column.Free()
        request.Wait()
        expected[:, 3] = field_of(other)[:, 1]
        self.assertEqual(field.tolist(), expected.tolist())

    def test_a_negative_stride_reverses(self):
        numbers, room = array.array("i", range(4)), array.array("i", [0] * 4)
        exchange([memoryview(numbers)[3:], 1, MPI.INT.Create_vector(4, 1, -1).Commit()], room)
        self.assertEqual(room.tolist(), [3, 2, 1, 0])

    def test_a_resized_column_scatters_a_matrix_by_columns(self):
        column = MPI.DOUBLE.Create_vector(3, 1, 4).Create_resized(0, 8).Commit()
        room = np.zeros((2, 3))
        comm.Scatterv([field_of(0), [2, 2], [0, 2], column], room)
        self.assertEqual(room.tolist(), field_of(0).T[2 * rank:2 * rank + 2].tolist())

    def test_a_struct_joins_separate_arrays_by_their_addresses(self):
        for is_absolute in (False, True):
            number, values = np.array([rank], "i"), field_of(rank)
            base = 0 if is_absolute else MPI.Get_address(number)
            offsets = [MPI.Get_address(each) - base for each in (number, values)]
            both = MPI.Datatype.Create_struct([1, 12], offsets, [MPI.INT, MPI.DOUBLE]).Commit()
            comm.Bcast([MPI.BOTTOM if is_absolute else number, 1, both], root=1)
            self.assertEqual((number[0], values.tolist()), (1, field_of(1).tolist()))

    def test_an_empty_buffer_stands_for_its_address(self):
        field, room = field_of(rank), np.zeros(1)
        for base in (MPI.BOTTOM, MPI.Get_address(field)):
            cell = MPI.DOUBLE.Create_hindexed([1], [MPI.Get_address(field[1]) - int(base)]).Commit()
            exchange([MPI.memory.fromaddress(base, 0), 1, cell], room)
            self.assertEqual(room[0], field_of(other)[1, 0])

    def test_a_long_column_is_not_copied_by_elements(self):
        numbers, room, calls = np.arange(9999.0), np.zeros((10000, 2)), []
        backwards = MPI.DOUBLE.Create_vector(9999, 1, -1).Commit()
        longer = MPI.DOUBLE.Create_vector(10000, 1, 2).Commit()
        sys.setprofile(lambda frame, *_: calls.append(frame.f_globals["__name__"]))
        exchange([numbers[-1:], 1, backwards], [room, 1, longer])
        sys.setprofile(None)
        self.assertEqual(room[:, 0].tolist(), [*numbers[::-1], 0])
        self.assertIn(calls.count("flockstep.mpi._rank.layouts"), range(1, 1000))

    def test_an_operation_sees_records_with_their_padding(self):
        dtype = np.dtype([("hits", "i2"), ("best", "f8")], align=True)
        record = MPI.Datatype.Create_struct([1, 1], [0, 8], [MPI.SHORT, MPI.DOUBLE]).Commit()

        def merge(left, right, _):
            left, right = np.frombuffer(left, dtype), np.frombuffer(right, dtype)
            right["hits"] += left["hits"]
            right["best"] = np.maximum(left["best"], right["best"])

        records = np.array([(1, rank), (2, -rank)], dtype)
        comm.Allreduce(MPI.IN_PLACE, [records, record], MPI.Op.Create(merge))
        self.assertEqual(records.tolist(), [(2, 1), (4, 0)])

    def test_packed_values_arrive_as_a_struct(self):
        packed, room = bytearray(12), np.zeros(1, np.dtype("f8,i4", align=True))
        position = MPI.DOUBLE.Pack(np.array([2.5]), packed, 0, comm)
        position = MPI.INT.Pack(np.array([rank], "i"), packed, position, comm)
        exchange([packed, position, MPI.PACKED], [room, MPI.DOUBLE_INT])
        self.assertEqual(room.tolist(), [(2.5, other)])
        number = np.zeros(1, "i")
        self.assertEqual((MPI.INT.Unpack(packed, 8, number, comm), number[0]), (12, rank))
        self.assertRaises(MPI.Exception, MPI.INT.Pack, number, packed, position, comm)

    def test_a_short_message_fills_the_first_elements(self):
        room, status = np.zeros(6), MPI.Status()
        sparse = MPI.DOUBLE.Create_vector(2, 1, 2).Commit()
        exchange(np.ones(3), [room, sparse], status)
        self.assertEqual(room.tolist(), [1, 0, 1, 1, 0, 0])
        self.assertEqual(status.Get_elements(sparse), 3)
        with self.assertRaisesRegex(MPI.Exception, "ERR_TRUNCATE"):
            exchange(np.ones(5), [room, sparse])

    def test_memory_beyond_the_array_is_refused(self):
        column = MPI.DOUBLE.Create_vector(3, 1, 400).Commit()
        for start in (np.zeros((3, 400))[1], MPI.BOTTOM):
            self.assertRaises(ValueError, comm.Irecv, [start, 1, column], other)

    def test_a_subarray_of_any_size_is_described_and_pickled(self):
        huge = MPI.FLOAT.Create_subarray([10**6] * 3, [10**5] * 3, [1, 2, 3])
        self.assertEqual(pickle.loads(pickle.dumps(huge)).size, 4 * 10**15)

    def test_dates_are_a_buffer(self):
        dates = np.asfortranarray(field_of(rank).astype("datetime64[s]"))
        comm.Bcast(dates)
        self.assertEqual(dates.astype(float).tolist(), field_of(0).tolist())

    def test_aliases_are_equal(self):
        self.assertEqual(MPI.BOOL, MPI.C_BOOL)
        self.assertNotEqual(MPI.INT, MPI.INT32_T)


class Requests(unittest.TestCase):
    def test_persistent_collectives_start_in_any_order(self):
        first, second = np.array([1]), np.array([10])
        requests = [comm.Allreduce_init(MPI.IN_PLACE, each) for each in (first, second)]
        for _ in range(2):
            MPI.Prequest.Startall(requests[::-1] if rank else requests)
            MPI.Request.Waitall(requests)
        self.assertEqual((first[0], second[0], all(requests)), (4, 40, True))
        self.assertEqual(MPI.Request.Waitany(requests), MPI.UNDEFINED)

    def test_waitany_drains_a_long_list_in_few_passes(self):
        class Counted(list):
            looks = 0

            def __getitem__(self, index):
                self.looks += 1
                return super().__getitem__(index)

            def __iter__(self):
                return (self[index] for index in range(len(self)))

        requests = Counted(comm.isend(None, MPI.PROC_NULL) for _ in range(500))
        indices = [MPI.Request.Waitany(requests) for _ in range(500)]
        self.assertEqual(indices, list(range(500)))
        self.assertLess(requests.looks, 5 * 500)


class Others(unittest.TestCase):
    def test_one_rank_as_both_neighbours_keeps_the_directions_apart(self):
        grid = comm.Create_cart([2, 1], periods=[True, False])
        arrived = grid.neighbor_alltoall([(rank, "down"), (rank, "up"), "left", "right"])
        self.assertEqual(arrived, [(other, "up"), (other, "down"), None, None])

    def test_attributes_are_copied_and_deleted_with_their_communicator(self):
        deleted = []
        key = MPI.Comm.Create_keyval(lambda *all: all[2] + 1, lambda *all: deleted.append(all[2]))
        first = comm.Dup()
        first.Set_attr(key, 1)
        first.Dup().Free()
        first.Set_attr(key, 5)
        self.assertEqual((deleted, first.Get_attr(key), comm.Get_attr(key)), ([2, 1], 5, None))

    def test_a_communicator_keeps_a_copy_of_its_hints(self):
        info = MPI.Info.Create({"key": "value"})
        duplicate = comm.Dup(info)
        info.clear()
        self.assertEqual(dict(duplicate.info), {"key": "value"})

    def test_allocated_memory_is_a_buffer_with_an_address(self):
        memory = MPI.Alloc_mem(16)
        memory[:] = 1
        numbers = np.frombuffer(memory, "i2")
        numbers[0] = 7
        self.assertEqual(memoryview(memory).cast("h")[:2].tolist(), [7, 257])
        self.assertEqual(memory.address, numbers.ctypes.data)

    def test_a_datatype_reaches_beyond_a_buffer_from_an_address(self):
        matrix = np.arange(6.0) * (1 - rank)
        column = MPI.DOUBLE.Create_vector(3, 1, 2).Commit()
        comm.Bcast([MPI.buffer.fromaddress(matrix.ctypes.data + 8, 24), 1, column])
        self.assertEqual(matrix[1::2].tolist(), [1, 3, 5])
        self.assertRaises(ValueError, comm.Bcast, [MPI.buffer(bytearray(24)), 1, column])

    def test_a_reduction_function_gets_buffers_with_addresses(self):
        def add(given, total, _):
            np.frombuffer(total)[0] += np.frombuffer(MPI.buffer.fromaddress(given.address, 8))[0]

        for datatype in (MPI.DOUBLE, MPI.DOUBLE.Create_resized(0, 16).Commit()):
            values = np.array([rank + 1.0, 0])
            comm.Allreduce(MPI.IN_PLACE, [values, 1, datatype], MPI.Op.Create(add))
            self.assertEqual(values[0], 3)

    def test_operations_and_datatypes_have_distinct_handles(self):
        made = [MPI.Op.Create(max), MPI.Op.Create(max), MPI.INT.Dup(), MPI.INT.Dup()]
        distinct = [MPI.SUM, MPI.MAX, MPI.OP_NULL, MPI.INT, MPI.INT32_T, *made]
        self.assertEqual(len({each.handle for each in distinct}), len(distinct))
        self.assertEqual(len(set(map(MPI._addressof, distinct))), len(distinct))
        self.assertEqual(MPI.Op(MPI.SUM).handle, MPI.SUM.handle)

    def test_the_memory_of_a_window_outlives_its_handle(self):
        address = MPI.Win.Allocate(8).Get_attr(MPI.WIN_BASE)
        gc.collect()
        self.assertEqual(bytes(MPI.memory.fromaddress(address, 8)), bytes(8))

    def test_a_rank_without_shared_memory_may_give_the_unit_0(self):
        window = MPI.Win.Allocate_shared(16 * rank, 8 * rank, comm=comm)
        memory, unit = window.Shared_query(1)
        self.assertEqual((len(memory), unit), (16, 8))
        window.Free()

    def test_an_empty_view_reads_nothing(self):
        file, status = MPI.File.Open(comm, __file__), MPI.Status()
        file.Set_view(0, MPI.BYTE, MPI.BYTE.Create_contiguous(rank).Commit())
        file.Read_all(bytearray(1), status)
        file.Close()
        self.assertEqual(status.count, rank)

    def test_features_are_listed_and_loaded_only_on_use(self):
        self.assertIn("communicators", LOADED_AT_START)
        self.assertFalse(LOADED_AT_START & {"addresses", "checks", "file", "info", "memory", "win"})
        self.assertLessEqual(set(MPI.__all__), set(dir(MPI)))
        names = {}
        exec("from mpi4py.MPI import *", names)
        self.assertIs(names["Cartcomm"], MPI.Cartcomm)


unittest.main()
