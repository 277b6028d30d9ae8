"""Checks of MPI.Win with four ranks. The arguments name the functions to run."""
import signal
import sys
import threading
import time
from array import array

from mpi4py import MPI

comm = MPI.COMM_WORLD
rank, size = comm.rank, comm.size


def numbers(*values):
    return array("q", values)


def error_of(call, *arguments):
    try:
        call(*arguments)
    except MPI.Exception as error:
        return error.Get_error_class()


def target_computes():
    """Rank 0 makes no MPI call until all others have had its lock."""
    count = numbers(0)
    window = MPI.Win.Create(count, comm=comm)
    if rank == 0:
        while count[0] < size - 1:
            pass
    else:
        seen = numbers(0)
        window.Lock(0)
        window.Get(seen, 0)
        window.Put(numbers(seen[0] + 1), 0)
        window.Unlock(0)
    window.Free()
    assert threading.active_count() == 1


def one_swap_wins():
    window, old = MPI.Win.Create(numbers(-1), comm=comm), numbers(0)
    window.Lock_all()
    window.Compare_and_swap(numbers(rank), numbers(-1), old, 1)
    window.Unlock_all()
    seen = comm.allgather(old[0])
    assert sorted(seen) == [-1] + [seen.index(-1)] * (size - 1), seen
    window.Free()


def flush_completes_large_requests():
    length, right = 1 << 20, (rank + 1) % size
    window = MPI.Win.Allocate(length, comm=comm)
    large, small = bytearray(length), bytearray(1)
    window.Lock(right)
    window.Put(bytes([rank + 1]) * length, right)
    requests = [window.Rget(large, right), window.Rget(small, right)]
    window.Unlock(right)
    assert large + small == bytes([rank + 1]) * (length + 1)
    MPI.Request.Waitall(requests)
    window.Free()


def reader_passes_blocked_writer():
    """The writer waits for rank 1, which keeps its shared lock until rank 2 has had one too."""
    window = MPI.Win.Create(None, comm=comm)
    if rank == 1:
        window.Lock(0, MPI.LOCK_SHARED)
    comm.Barrier()
    if rank == 0:
        window.Lock(0)
    elif rank == 1:
        comm.recv(source=2)
    elif rank == 2:
        time.sleep(0.2)
        window.Lock(0, MPI.LOCK_SHARED)
        comm.send(None, 1)
    if rank <= 2:
        window.Unlock(0)
    window.Free()


def shared():
    window = MPI.Win.Allocate_shared(rank, comm=comm)
    memoryview(window)[:] = bytes([rank]) * rank
    window.Fence()
    parts = [window.Shared_query(each)[0] for each in range(size)]
    assert b"".join(parts) == b"\1\2\2\3\3\3"
    assert parts[3].address == window.Shared_query(MPI.PROC_NULL)[0].address + 3
    with open("/proc/self/maps") as maps:
        (mapping,) = (line for line in maps if "flockstep-window-" in line)
    assert mapping.endswith("(deleted)\n")
    window.Free()
    assert error_of(MPI.Win.Allocate_shared, 1 << 60, 1, MPI.INFO_NULL, comm) == MPI.ERR_NO_MEM


def dynamic():
    window, cells = MPI.Win.Create_dynamic(comm=comm), numbers(0, 0)
    others = [numbers(0) for _ in range(20)]
    for each in (*others, cells):
        window.Attach(each)
    for each in others[::2]:
        window.Detach(each)
    assert error_of(window.Detach, others[0]) == MPI.ERR_BASE
    address = comm.bcast(MPI.Get_address(cells), 2)
    window.Fence()
    window.Accumulate(numbers(rank), 2, address + cells.itemsize)
    window.Fence()
    assert cells == numbers(0, 6 if rank == 2 else 0)
    window.Detach(cells)
    window.Free()


def errors():
    window, one = MPI.Win.Allocate(16, 8, comm=comm), numbers(1)
    assert error_of(window.Put, one, 0) == MPI.ERR_RMA_SYNC
    assert error_of(window.Unlock, 0) == MPI.ERR_RMA_SYNC
    window.Fence()
    assert error_of(window.Put, one, 0, 2) == MPI.ERR_RMA_RANGE
    assert error_of(window.Put, one, size) == MPI.ERR_RANK
    assert error_of(window.Get, one, 0, (0, 2)) == MPI.ERR_TRUNCATE
    assert error_of(window.Accumulate, one, 0, (0, 1, MPI.DOUBLE)) == MPI.ERR_TYPE
    assert error_of(window.Accumulate, array("d", [1]), 0, 0, MPI.BOR) == MPI.ERR_OP
    window.Free()
    assert error_of(window.Fence) == MPI.ERR_WIN


def signal_handler_runs():
    window = MPI.Win.Create(None, comm=comm)
    signal.signal(signal.SIGALRM, lambda *_: comm.send("rung", rank))
    signal.setitimer(signal.ITIMER_REAL, 0.05)
    assert comm.recv(source=rank) == "rung"
    window.Free()


def target_has_ended():
    window, seen = MPI.Win.Create(numbers(42), comm=comm), numbers(0)
    if rank == size - 1:
        time.sleep(0.5)
        window.Lock(0)
        window.Get(seen, 0)
        window.Unlock(0)
        print(seen[0])


def stuck():
    window = MPI.Win.Create(None, comm=comm)
    if rank == 0:
        window.Lock(3)
    comm.Barrier()
    if rank == 0:
        window.Fence()
    elif rank == 1:
        window.Lock(3, MPI.LOCK_SHARED)
    elif rank == 2:
        window.Post(comm.group.Incl([0]))
        window.Wait()


for name in sys.argv[1:]:
    globals()[name]()
