"""The programs of mpi-check.test.ts, for three ranks. The first argument names one.

The report of a mistake must name each line of its function that is marked `# here`.
A line marked `# warns:` must get one warning, which starts with the text after the mark.
"""
import atexit
import copy
import pickle
import subprocess
import sys
import threading
import time

import numpy as np
from mpi4py import MPI
from mpi4py.futures import MPICommExecutor
from mpi4py.util import dtlib, pkl5

comm = MPI.COMM_WORLD
rank, size = comm.rank, comm.size
left, right = (rank - 1) % size, (rank + 1) % size
data = np.zeros(6)


def column(width=3):
    return MPI.DOUBLE.Create_vector(2, 1, width)


def record(*types):
    return MPI.Datatype.Create_struct([1, 1], [0, 8], types).Commit()


def open_window(memory):
    window = MPI.Win.Create(memory, memory.itemsize, comm=comm)
    window.Fence()
    return window


def installed(function):
    """Makes the function look like part of an installed package."""
    function.__code__ = function.__code__.replace(co_filename="/lib/site-packages/checked.py")
    return function


@installed
def buffering_in_package():
    comm.Send(bytes(257), right)  # here


def buffering_in_full_attached_buffer():
    MPI.Attach_buffer(bytearray(15_000))
    comm.Bsend(bytes(10_000), right)
    comm.Bsend(bytes(10_000), right)  # here


def buffering_ring():
    comm.Dup().Send(data, right)  # here


def buffering_persistent_send():
    request = comm.Send_init(data, right)  # here
    request.Start()
    request.Wait()  # here


def buffering_reduce():
    if rank == 0:
        comm.recv(source=1)  # here
    comm.reduce(1)  # here
    if rank == 1:
        comm.send(1, 0)


def buffering_nonblocking_broadcast():
    if rank == 1:
        comm.recv(source=0)
    comm.Ibcast(data).Wait()  # here


def buffering_duplicate():
    if rank == 1:
        comm.recv(source=0)
    comm.Dup()  # here


def buffering_polled_send():
    request = comm.Isend(data, right)  # here
    while not request.Get_status():  # here
        time.sleep(0.01)


def buffering_polled_probe():
    if rank == 0:
        comm.send(1, 1, tag=1)  # here
    while not comm.Iprobe(0, tag=2):  # here
        time.sleep(0.01)


def changed_column():
    request = comm.Isend([data, 1, column().Commit()], right)  # here
    data[3] = 1
    comm.Recv(np.empty(2), left)
    request.Wait()  # here


def changed_without_wait():
    comm.Isend(data, right)  # here
    data[0] = 1
    comm.Recv(np.empty(6), left)


def changed_after_free():
    comm.Isend(data, right).Free()  # here
    data[0] = 1
    comm.Recv(np.empty(6), left)  # here


def changed_out_of_band():
    wrapper, large = pkl5.Intracomm(comm), np.zeros(40_000)
    request = wrapper.isend({"field": large}, right)  # here
    large[0] = 1
    wrapper.recv(source=left)
    request.wait()  # here


def changed_after_second_start():
    request = comm.Send_init(data, right)  # here
    for value in (0, 1):
        request.Start()  # here
        data[0] = value
        comm.Recv(np.empty(6), left)
        request.Wait()


def changed_in_place():
    request = comm.Iallreduce(MPI.IN_PLACE, data)  # here
    data[0] = 1
    request.Wait()


def changed_by_receive():
    request = comm.Isend(data, right)  # here
    comm.Recv(data, left)  # here
    request.Wait()


def changed_before_arrival():
    request = comm.Irecv(data, rank)  # here
    data[0] = 1
    comm.Send(np.ones(6), rank)  # here
    request.Wait()


def changed_after_arrival():
    request = comm.Irecv(data, left)  # here
    comm.Send(np.ones(6), right)
    comm.Barrier()
    data[0] = 0
    request.Wait()  # here


def changed_before_fence():
    window = MPI.Win.Allocate(48, comm=comm)
    window.Fence()
    window.Put(data, right)  # here
    data[0] = 1
    window.Fence()  # here


def changed_during_write():
    file = MPI.File.Open(comm, "file", MPI.MODE_CREATE | MPI.MODE_WRONLY)
    request = file.Iwrite_at(48 * rank, data)  # here
    data[0] = 1
    request.Wait()  # here


def aliased_exchange():
    comm.Sendrecv(data[:4], right, recvbuf=data[2:], source=left)  # here


def aliased_reduction():
    comm.Reduce(data, data)  # here


def aliased_nonblocking_scatter():
    comm.Iscatter(data, data[:2]).Wait()  # here


def incomplete_receive():
    comm.Irecv(data, left)  # here
    comm.Send(np.ones(6), right)
    comm.Barrier()


def incomplete_reduction():
    comm.Iallreduce(MPI.IN_PLACE, data)  # here


def unlike_collectives():
    (comm.Bcast if rank else comm.bcast)(data)  # here


def unlike_roots():
    comm.Bcast(data, root=right)  # here


def counts_in_gather():
    comm.Allgather(np.ones(1 if rank else 2), data)  # here


def overlap_of_column_and_row():
    comm.Irecv([data, 1, column().Commit()], left)  # here
    comm.Recv(data[3:], right)  # here


def overlap_of_persistent_receives():
    first = comm.Recv_init(data, left)  # here
    second = comm.Recv_init(data, right)  # here
    MPI.Prequest.Startall([first, second])


def overlap_of_objects():
    room = bytearray(100)
    return [comm.irecv(room, source) for source in (left, right)]  # here


def parts_overlap_in_gather():
    comm.Gatherv(np.ones(2), [data, [2, 2, 2], [0, 1, 4], MPI.DOUBLE])  # here


def overlap_in_window():
    window = MPI.Win.Allocate(48, comm=comm)
    window.Fence()
    window.Get(data, left)  # here
    window.Get(data, right)  # here


def large_object():
    request = comm.isend(bytes(32768), right)  # here
    try:
        comm.irecv().wait()  # here
    except BaseException:
        request.wait()


def large_for_given_buffer():
    MPI.Attach_buffer(bytearray(1000))
    request = comm.irecv(bytearray(50))  # here
    comm.bsend(bytes(50), right)  # here
    request.wait()


def uncommitted_copy():
    comm.Bcast([data, 1, column().Commit().Create_resized(0, 8).Dup()])  # here


def uncommitted_pack():
    column().Pack(data, bytearray(1000), 0, comm)  # here


def uncommitted_view():
    file = MPI.File.Open(comm, "file", MPI.MODE_CREATE | MPI.MODE_WRONLY)
    file.Set_view(0, MPI.DOUBLE, column())  # here


def uncommitted_target():
    window = MPI.Win.Allocate(48, comm=comm)
    window.Fence()
    window.Get(data[:2], right, [0, 1, column()])  # here


def types_in_record():
    comm.Isend([data, 2, record(MPI.DOUBLE, MPI.LONG)], right)  # here
    comm.Mprobe(left).Recv(np.empty(4))  # here


def types_in_broadcast():
    comm.Bcast(data.astype("f4" if rank == 2 else "f8"))  # here


def types_in_reduction():
    comm.Iallreduce(MPI.IN_PLACE, data.astype("i8" if rank == 2 else "f8")).Wait()  # here


def types_among_neighbors():
    comm.Create_cart([size]).Neighbor_alltoall(data, np.empty(6, "i8"))  # here


def types_in_window():
    window = MPI.Win.Allocate(48, comm=comm)
    window.Fence()
    window.Put(data, right, [0, 6, MPI.LONG])  # here


def dtype_in_reduction():
    comm.Allreduce_init(MPI.IN_PLACE, [np.ones(4, "f4"), MPI.DOUBLE]).Start()  # here


def dtype_of_negative_integers():
    comm.Allreduce(MPI.IN_PLACE, [np.full(2, -1, "i8"), MPI.INT])  # here


def dtype_of_integers_as_floats():
    comm.Allreduce(MPI.IN_PLACE, [np.full(2, -1, "i8"), MPI.DOUBLE])  # here


def dtype_in_complex_product():
    comm.Scan(MPI.IN_PLACE, [np.ones(2, complex), MPI.DOUBLE], MPI.PROD)  # here


def dtype_with_counts():
    comm.Allgatherv(np.ones(2, "f4"), [data, [2] * size, MPI.FLOAT])  # here


def dtype_of_sender():
    comm.Sendrecv([np.arange(6), MPI.DOUBLE], right, recvbuf=data)  # here


def dtype_of_window():
    open_window(data).Put(np.ones(6, "f4"), right)  # here


def dtype_with_other_extent():
    comm.Bcast([np.ones(4, "f8,i4"), record(MPI.DOUBLE, MPI.INT)])  # here


def misaligned_in_window():
    window = MPI.Win.Create(data, comm=comm)
    window.Fence()
    window.Put(np.ones(1), right, 1)  # here


def dtype_in_file():
    file = MPI.File.Open(comm, "file", MPI.MODE_CREATE | MPI.MODE_WRONLY)
    file.Write_all([data, 6, MPI.FLOAT])  # here


def pickle_into_array():
    request = comm.Irecv(data, left)  # here
    comm.send(1, right)  # here
    request.Wait()


def dropped_pickle():
    comm.isend(bytes(5000), right)  # here
    comm.recv(source=left)


def dropped_before_its_array():
    values = np.ones(2000)
    comm.Send_init(values[1000:], right).Start()  # here
    comm.Barrier()
    del values
    comm.Barrier()


def epoch_without_fence():
    window = open_window(np.zeros(6))
    window.Accumulate(data, right)  # here
    window.Free()  # here


def epoch_without_unlock():
    window = MPI.Win.Allocate(48, comm=comm)
    window.Lock_all()  # here
    window.Free()  # here


def epoch_at_exit():
    open_window(np.ones(6)).Get(data, right)  # here


def epoch_with_update_after_barrier():
    window = open_window(np.ones(6))
    for _ in range(2):
        comm.Barrier()
        window.Accumulate(data, right)  # here


def unattached_after_detach():
    MPI.Attach_buffer(bytearray(1000))
    MPI.Detach_buffer()
    comm.ibsend(1, right)  # here


def derived_sum():
    comm.Iallreduce(MPI.IN_PLACE, [data, MPI.DOUBLE.Dup()])  # here


def operations_on_objects():
    comm.allreduce(rank, op=MPI.SUM if rank else MPI.MAX)  # here


def pkl5_irecv():
    pkl5.Intracomm(comm).irecv()  # here


def unportable():
    for _ in range(2):
        comm.sendrecv(1, right, 32768)  # warns: uses a tag above 32767
        comm.Bcast(np.zeros((2, 3), order="C" if rank else "F"))  # warns: transfers data between
        comm.Allreduce(MPI.IN_PLACE, [np.ones(2, "i8"), MPI.INT])  # warns: uses an integer datatype
        comm.Bcast([np.ones(1, "i8"), 1, MPI.INT])  # warns: uses an integer datatype
        comm.Bcast([np.ones(4, complex), 4, MPI.DOUBLE])  # warns: transfers only the first
    comm.Allreduce(MPI.IN_PLACE, [np.arange(3), MPI.DOUBLE])  # warns: reduces integers as
    open_window(np.ones(6)).Put(data, right)  # warns: has no closing Fence
    persistent = comm.Recv_init(np.empty(6), rank)  # warns: creates a request that is freed
    persistent.Start()
    comm.Send(data, rank)
    persistent.Free()
    comm.sendrecv(1, right, comm.Get_attr(MPI.TAG_UB) - 1)
    values = np.ones(2000)
    comm.Isend(values[1000:], right)  # warns: is never completed
    request = comm.isend(values, right)  # warns: is never completed
    comm.Recv(np.empty(1000), left)
    comm.recv(source=left)
    comm.Barrier()
    del request, values
    comm.Barrier()
    if rank > 0:
        return
    MPI.COMM_SELF.Bcast(np.zeros(2**31, "u1"))  # warns: has a count
    for _ in range(2001):
        MPI.COMM_SELF.Idup()[0].free()
        MPI.COMM_SELF.Idup()  # warns: creates communicators
        MPI.INT.Dup().Free()
        MPI.INT.Dup()  # warns: creates datatypes
    # A replacement for pickle.dumps gives a huge pickle that takes no memory.
    MPI.pickle.__init__(lambda _: bytes(2**31))
    comm.send(None, MPI.PROC_NULL)  # warns: transfers 2 GB


@installed
def small_sends_in_package():
    token = bytearray(256)
    comm.Send(token, right)
    comm.Isend(token, right)
    token[0] = 1
    for _ in range(2):
        comm.Recv(token, left)
        assert not any(token)


def assert_deferred(complete):
    comm.Barrier()
    assert not data.any()
    complete()
    assert data[0] == 1
    data[:] = 0


def data_arrive_at_completion():
    data[:] = 0
    ones, persistent = np.ones(6), comm.Recv_init(data, left)
    for _ in range(2):
        persistent.Start()
        comm.Send(ones, right)
        assert_deferred(persistent.Wait)
    request = comm.Irecv(data, left)
    comm.Send(np.zeros(3), right)
    request.Wait()
    assert data.tobytes() == bytes(48)
    assert_deferred(comm.Iallreduce(ones, data, MPI.MAX).Wait)
    window = open_window(ones.copy())
    window.Get(data, left)
    assert_deferred(window.Fence)
    window.Lock(left)
    window.Fetch_and_op(ones[:1], data[:1], left)
    assert_deferred(lambda: window.Unlock(left))
    window.Free()
    file = MPI.File.Open(comm, "file", MPI.MODE_CREATE | MPI.MODE_RDWR)
    file.Write_at_all(48 * rank, ones)
    file.Read_at_all_begin(48 * rank, data)
    assert_deferred(lambda: file.Read_at_all_end(data))
    file.Close()
    comm.Irecv(data, left).Free()
    comm.Ssend(ones, right)
    comm.Barrier()
    assert data.all()


def harmless_reinterpretations():
    records = np.ones(3, np.dtype([("id", "i4"), ("position", "f8", 3)], align=True))
    comm.Bcast([records, dtlib.from_numpy_dtype(records.dtype).Commit()])
    comm.Bcast([records, record(MPI.INT, MPI.DOUBLE).Create_resized(0, 32).Commit()])
    comm.Bcast([np.ones(4, "i8"), MPI.INT])
    comm.Allgather([np.ones(2, "f4"), MPI.DOUBLE], [np.ones(6, "f4"), MPI.DOUBLE])
    comm.Allreduce(MPI.IN_PLACE, [np.ones(3, complex), 4, MPI.DOUBLE])
    comm.Allreduce(MPI.IN_PLACE, [np.ones(3, "u8"), MPI.LONG])
    comm.Allreduce(MPI.IN_PLACE, [data, MPI.BYTE], MPI.BOR)
    comm.Bcast(np.zeros((3, 2)) if rank else np.zeros((2, 3), order="F"))
    comm.allreduce(rank, MPI.MAX if rank else max)
    request = comm.Irecv(raw := np.zeros(100, "u1"), left)
    comm.send(rank, right, 32767)
    request.Wait()
    assert pickle.loads(raw) == left


def shared_and_interleaved_buffers():
    sent, strided = np.full(2, float(rank)), column().Commit()
    requests = [comm.Isend(sent, right, tag) for tag in range(3)]
    requests += [comm.Irecv([data[tag:], 1, strided], left, tag) for tag in range(2)]
    comm.Recv([data[2:], 1, strided.Dup()], left, 2)
    MPI.Request.Waitall(requests)
    assert (data == left).all()
    request = comm.Isend([data, 1, pickle.loads(pickle.dumps(strided))], right)
    data[1] = -1
    comm.Recv(sent, left)
    request.Wait()
    comm.Sendrecv_replace(data, right, source=left)


def buffers_after_completion():
    sends = [comm.Send_init(data, right), comm.Bsend_init(data, right)]
    MPI.Attach_buffer(bytearray(10_000))
    for request in sends * 2:
        data[:] = rank
        request.Start()
        comm.Recv(np.empty(6), left)
        while not request.Get_status():
            pass
        data[:] = -1
        request.Wait()
    cancelled = comm.Irecv(data, left, 9)
    cancelled.Cancel()
    cancelled.Wait()
    comm.Isend(data, right).Free()
    comm.Recv(np.empty(6), left)
    comm.Barrier()
    data[:] = rank
    grown = bytearray(8)
    comm.Ibcast(grown).Wait()
    grown += b"more"
    window = MPI.Win.Allocate(48, comm=comm)
    window.Lock(right)
    window.Put(data, right)
    window.Flush_local(right)
    data[:] = 0
    window.Flush(right)
    window.Rget(data, right).Wait()
    window.Get(data, right)
    window.Unlock(right)
    comm.Bcast(data)
    window.Free()


def buffered_and_cancelled_sends():
    comm.bsend(rank, right)
    comm.ibsend(rank, right).wait()
    assert [comm.recv(source=left), comm.recv(source=left)] == [left, left]
    request = comm.Dup().isend(rank, right)
    request.Cancel()
    request.wait()
    request = comm.issend(rank, rank)
    request.Cancel()
    assert not request.Test() and comm.recv(source=rank) == rank
    request.wait()


def large_objects_with_room():
    large = bytes(300_000)
    requests = [comm.isend(large, right) for _ in range(3)]
    assert comm.irecv(400_000, left).wait() == large
    assert comm.irecv(bytearray(400_000), left).wait() == large
    assert comm.mprobe(left).irecv().wait() == large
    MPI.Request.waitall(requests)
    wrapper = pkl5.Intracomm(comm)
    assert wrapper.sendrecv(large, right, recvbuf=bytearray(8), source=left) == large
    request = wrapper.isend(data, right)
    data[0] += 1
    wrapper.recv(source=left)
    request.wait()


def equal_signatures():
    pairs = dtlib.from_numpy_dtype("f8,i8").Commit()
    for sent, wanted in (
        ([data, 3, pairs], [np.empty(6), 3, record(MPI.DOUBLE, MPI.INT64_T)]),
        (data[:1], [np.empty(6), 3, pairs]),
        (data[:0], np.empty(1, "i4")),
        (data, bytearray(48)),
        (data, MPI.Alloc_mem(48)),
        ([data, MPI.PACKED], np.empty(6, "i8")),
        ([data, MPI.TWOINT], np.empty(12, "i4")),
    ):
        comm.Sendrecv(sent, right, recvbuf=wanted, source=left)
    types = [MPI.DOUBLE, MPI.LONG, MPI.UNSIGNED_LONG]
    places = ([1] * size, [0, 8, 16])
    comm.Alltoallw([data, places, types], [np.empty(3), places, [types[rank]] * size])


def collectives():
    data[:] = rank
    parts = np.empty((size, 6))
    requests = [comm.Iallgather(data, parts), comm.Iallreduce(data, total := np.empty(6))]
    MPI.Request.Waitall(requests)
    assert (total == 3).all() and (parts.T == range(size)).all()
    request = comm.Allreduce_init(MPI.IN_PLACE, [data, 3, MPI.DOUBLE])
    for value in (1, 2):
        data[:] = value
        request.Start()
        data[3:] = 0
        request.Wait()
        assert list(data) == [3 * value] * 3 + [0] * 3
    comm.Reduce(data if rank else MPI.IN_PLACE, data)
    comm.Reduce_scatter_block(MPI.IN_PLACE, data)
    comm.Reduce_scatter(data, np.empty(rank + 1), [1, 2, 3])
    comm.Allgatherv(MPI.IN_PLACE, [data, [1, 2, 3]])
    line = comm.Create_cart([size])
    line.Ineighbor_allgather(np.full(3, float(rank)), data).Wait()
    assert line.neighbor_allgather(rank)[0] == (rank - 1 if rank else None)
    if rank > 0:
        comm.Create_group(comm.group.Excl([0])).barrier()
    copy, request = comm.Idup()
    request.Wait()
    with MPICommExecutor(copy) as executor:
        assert executor is None or list(executor.map(abs, [-1, -2, -3])) == [1, 2, 3]


def tolerated_requests():
    comm.isend(rank, right)
    comm.recv(source=left)
    comm.Irecv(np.empty(1), tag=1)
    comm.Irecv(data, left, tag=2).Test()
    comm.Barrier()
    comm.Send(np.ones(6), right, tag=2)
    comm.Barrier()


def near_misses():
    MPI.Attach_buffer(bytearray(1000))
    copy = comm.Dup()
    if rank == 0:
        comm.bsend(0, 1, tag=1)
        copy.Barrier()
    comm.recv(source=0, tag=2)


def after_failed_test():
    # With a test runner loaded, a report takes two seconds longer.
    import unittest

    class Tests(unittest.TestCase):
        def test_first(self):
            self.assertNotEqual(rank, 0, "the cause")
            comm.Bcast(data)

        def test_second(self):
            comm.Bcast(data.astype("i8"))
            comm.Barrier()

    unittest.defaultTestLoader.loadTestsFromTestCase(Tests).run(unittest.TestResult())


def search_between_polls():
    """Rank 0 looks idle for longer than a rank may poll, and holds up the send of rank 1."""
    if rank == 1:
        comm.send(1, 0)
    if rank == 0:
        for _candidate in range(150):
            comm.Iprobe(tag=1)
            time.sleep(0.1)
        comm.recv(source=1)


def poll_until_deadline():
    deadline = time.monotonic() + 15
    while not comm.Iprobe() and time.monotonic() < deadline:
        time.sleep(0.1)


def poll_beside_child():
    if rank == 1:
        comm.send(1, 0)
    if rank == 0:
        child = subprocess.Popen(["sleep", "15"])
        while child.poll() is None and not comm.Iprobe(tag=1):
            time.sleep(0.1)
        comm.recv(source=1)


def finalized_property():
    MPI.Finalize()  # here
    return comm.rank  # here


def finalized_in_exit_handler():
    def report():
        print(MPI.Wtime())  # here

    atexit.register(report)
    MPI.Finalize()  # here


def float_counts():
    comm.Allgatherv(data[:2].copy(), [data, [len(data) / size] * size, MPI.DOUBLE])  # here


def float_dimensions():
    comm.Create_cart([size / 1])  # here


def files_of_each_rank():
    MPI.File.Open(comm, f"part{rank}", MPI.MODE_CREATE | MPI.MODE_WRONLY)  # here


def cancelled_collective():
    request = comm.Ibcast(data)  # here
    request.Cancel()  # here


def edges_missing_at_receiver():
    comm.Create_dist_graph_adjacent([], [right]).neighbor_allgather(rank)  # here


def roots_of_intercommunicator():
    both = comm.Split(min(rank, 1)).Create_intercomm(0, comm, 1 - min(rank, 1))
    both.bcast(rank, root=0)  # here


def unexecutable_script():
    comm.Spawn(__file__)  # here


def null_neighbor():
    ends = comm.Create_cart([size]).Shift(0, 1)
    comm.Create_dist_graph_adjacent(ends, ends).neighbor_allgather(rank)  # here


def float_periods():
    comm.Create_cart([size], np.zeros(1))  # here


def buffering_isendrecv():
    comm.Isendrecv(data, right, source=MPI.PROC_NULL).Wait()  # here


def use_after_free():
    window = MPI.Win.Allocate_shared(8, comm=comm)
    table = np.frombuffer(window.Shared_query(0)[0])
    window.Free()
    return table[0]


def wildcards():
    request = comm.isend(rank, right)
    comm.probe(tag=MPI.ANY_SOURCE)
    comm.recv(source=rank - 1)
    request.wait()


def threads():
    """It runs with a low thread level. Two receives are always pending at once."""
    def receive(tag):
        comm.Get_rank()
        comm.recv(source=left, tag=tag)

    receivers = [threading.Thread(target=receive, args=(tag,)) for tag in (0, 1)]
    for thread in receivers:
        thread.start()
    time.sleep(1)
    for tag, thread in enumerate(receivers):
        comm.send(rank, right, tag)
        thread.join()


def restricted_objects():
    class Tagged(MPI.Intracomm):
        pass

    group, request, status = comm.Get_group(), comm.Ibarrier(), MPI.Status()
    for error, attempt in (
        (TypeError, lambda: {comm}),
        (TypeError, lambda: {MPI.INT: 4}),
        (TypeError, lambda: hash(MPI.SUM)),
        (AttributeError, lambda: setattr(request, "_buffer", data)),
        (AttributeError, lambda: setattr(status, "sender", 0)),
        (ValueError, lambda: pickle.dumps(group)),
        (ValueError, lambda: copy.deepcopy(comm.Dup())),
    ):
        try:
            attempt()
        except error:
            continue
        raise AssertionError(f"no {error.__name__} in line {attempt.__code__.co_firstlineno}")
    request.Wait()
    Tagged(comm).label = status.tag = 1
    pkl5.Intracomm(comm).mprobe(MPI.PROC_NULL).label = 1
    comm.name = "all"
    assert copy.deepcopy([comm, status, MPI.GROUP_EMPTY]) == [comm, status, MPI.GROUP_EMPTY]


def portable_wildcards_and_file_names():
    for source in (MPI.ANY_SOURCE, copy.deepcopy(MPI.ANY_SOURCE), MPI.Status().source):
        comm.sendrecv(rank, right, source=source, recvtag=-1)
    MPI.File.Open(comm, "./" * rank + "common", MPI.MODE_CREATE | MPI.MODE_WRONLY).Close()


def calls_allowed_after_finalize():
    duplicate, status = comm.Dup(), MPI.Status()
    MPI.Finalize()
    duplicate.free()
    assert MPI.Is_finalized() and MPI.Get_version() and status.Get_tag() == MPI.ANY_TAG


def correct():
    shared_and_interleaved_buffers()
    buffers_after_completion()
    buffered_and_cancelled_sends()
    large_objects_with_room()
    equal_signatures()
    collectives()
    small_sends_in_package()
    data_arrive_at_completion()
    harmless_reinterpretations()
    restricted_objects()
    portable_wildcards_and_file_names()
    calls_allowed_after_finalize()


globals()[sys.argv[1]]()
