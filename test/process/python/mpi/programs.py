"""The programs of test/process/python/mpi.test.ts. The first argument names one."""
import array
import atexit
import multiprocessing
import os
import pickle
import signal
import subprocess
import sys
import threading
import time
from dataclasses import dataclass

from mpi4py import MPI

comm = MPI.COMM_WORLD
rank, size, last = comm.rank, comm.size, comm.size - 1


@dataclass
class Square:
    value: int


def raised(function, *arguments):
    try:
        function(*arguments)
    except Exception as error:
        return error
    raise AssertionError(f"{function} has not raised")


def arguments_as_in_mpi4py():
    class Doubling(MPI.Intracomm):
        def send(self, obj, dest, tag=0):
            super().send(2 * obj, dest, tag)

    doubling = Doubling(comm)
    assert doubling.sendrecv(1, rank, source=rank) == 1
    assert type(doubling.Dup()) is Doubling and type(doubling.Split()) is MPI.Intracomm

    assert comm.Split(rank / size).size == size
    own = bytearray(1)
    comm.Scatterv([bytes(range(size)), [1.0] * size, MPI.BYTE], own, root=0.0)
    assert own[0] == rank
    assert isinstance(raised(comm.send, 0, "0"), TypeError)
    assert isinstance(raised(MPI.Request.waitall, iter([])), TypeError)
    mixed = array.array("d", [1] * size), array.array("q", [0])
    assert isinstance(raised(comm.Reduce_scatter_block, *mixed), ValueError)


def signal_handlers():
    """One handler waits within a wait, and others send while a long message is written."""
    def ask(*_):
        comm.send("question", last)
        answers.append(comm.recv(source=last, tag=1))
        comm.send("thanks", last)

    answers = []
    if rank == 0:
        signal.signal(signal.SIGALRM, ask)
        signal.setitimer(signal.ITIMER_REAL, 0.05)
        assert comm.recv(source=last, tag=2) == "thanks" and answers == ["question"]
        signal.signal(signal.SIGALRM, lambda *_: comm.send(None, last, 3))
        signal.setitimer(signal.ITIMER_REAL, 0.001, 0.005)
        comm.Send(bytes(2**23), last, 4)
        signal.setitimer(signal.ITIMER_REAL, 0)
        comm.send("end", last, 3)
    if rank == last:
        for tag in (1, 2):
            comm.send(comm.recv(source=0), 0, tag)
        arrived = bytearray(2**23)
        comm.Recv(arrived, 0, 4)
        assert arrived == bytes(2**23)
        while comm.recv(source=0, tag=3) is None:
            pass
    # In a barrier, a message of another rank could arrive just as the first handler starts.
    comm.bcast(None)


def executor_block():
    from mpi4py.futures import MPICommExecutor

    has_gone_on = False
    with MPICommExecutor(globals=None, env=None) as executor:
        assert executor.submit(abs, -1).result() == 1
        late = []
        future = executor.submit(time.sleep, 0.02)
        future.add_done_callback(lambda _: late.append(time.sleep(0.05)))
        executor.shutdown()
        assert late == [None]
        has_gone_on = True
    assert has_gone_on == (rank == 0)


def semantics():
    arguments_as_in_mpi4py()
    signal_handlers()
    executor_block()
    for function, arguments, expected in (
        (comm.send, (0, size), MPI.ERR_RANK),
        (comm.send, (0, 0, -2), MPI.ERR_TAG),
        (comm.bcast, (0, -1), MPI.ERR_ROOT),
        (MPI.COMM_NULL.Get_size, (), MPI.ERR_COMM),
        (MPI.COMM_NULL.Get_attr, (MPI.TAG_UB,), MPI.ERR_COMM),
        (comm.Allreduce, (MPI.IN_PLACE, array.array("d", [1]), MPI.BOR), MPI.ERR_OP),
    ):
        assert raised(function, *arguments).Get_error_class() == expected
    comm.Send(b"long", rank, 2**31 - 1)
    assert raised(comm.Recv, bytearray(2)).Get_error_class() == MPI.ERR_TRUNCATE
    assert MPI.Request.waitany([MPI.REQUEST_NULL]) == (MPI.UNDEFINED, None)

    assert "numpy" not in sys.modules
    wrapping = array.array("b", [100, -rank])
    comm.Allreduce(MPI.IN_PLACE, wrapping)
    assert wrapping.tolist() == [(100 * size + 128) % 256 - 128, -sum(range(size))]

    synchronous = comm.issend(rank, (rank + 1) % size)
    comm.barrier()
    assert not synchronous.Test()
    comm.barrier()
    assert comm.recv() == (rank - 1) % size and synchronous.Wait()
    assert synchronous == MPI.REQUEST_NULL

    comm.barrier()
    for number in range(3000 if rank == last else 0):
        comm.send(number, 0)
    comm.barrier()
    assert rank != 0 or [comm.recv() for _ in range(3000)] == list(range(3000))

    protocols = []
    MPI.pickle.__init__(lambda *given: protocols.append(given[1]) or pickle.dumps(*given), None, 2)
    own = Square(rank)
    copy = comm.bcast(own)
    assert copy == Square(0) and copy is not own and protocols == [2] * (rank == 0)

    other, answers = comm.Dup(), []
    listener = threading.Thread(target=lambda: answers.append(other.recv()))
    listener.start()
    assert comm.allreduce(1) == size
    other.send("own", rank)
    listener.join()
    assert answers == ["own"]

    lines = comm.gather(sys.stdin.read())
    if rank == 0:
        atexit.register(lambda: print("at exit:", comm.recv(source=last), lines))
    if rank == last:
        atexit.register(comm.send, "last word", 0)
        sys.exit(0)


def refusals():
    class OnGpu:
        __cuda_array_interface__ = {}

    for attempt in (
        lambda: comm.Accept("x"),
        lambda: comm.Psend_init(b"", 1, 0),
        lambda: MPI._sizeof(comm),
        lambda: comm.Send(OnGpu(), 0),
        lambda: MPI.Open_port(),
        lambda: MPI._addressof(comm),
        lambda: __import__("mpi4py").get_include(),
    ):
        print(raised(attempt))
    assert not isinstance(comm, (MPI.Intercomm, MPI.Cartcomm))


def in_child(_):
    return comm.rank, str(raised(comm.barrier))


def children():
    for method in ("fork", "spawn"):
        with multiprocessing.get_context(method).Pool(1) as pool:
            ((seen, text),) = pool.map(in_child, [0])
        assert seen == rank and "a child process of a rank cannot communicate" in text
    code = "from mpi4py import MPI; print(MPI.COMM_WORLD.size)"
    assert subprocess.check_output([sys.executable, "-m", "flockstep.mpi", "-c", code]) == b"1\n"
    if rank == 0:
        MPI.Finalize()
        assert MPI.Is_finalized()


def pieces():
    for _ in range(3):
        print(rank, end="", flush=True)
        comm.barrier()
    print()


def square(number):
    if number < 0:
        raise ValueError("negative")
    return Square(number * number)


def pool():
    from mpi4py.futures import MPICommExecutor, MPIPoolExecutor

    with {"pool": MPIPoolExecutor, "comm": MPICommExecutor}[sys.argv[2]]() as executor:
        if executor is not None:
            assert list(executor.map(square, range(9), chunksize=2)) == list(map(square, range(9)))
            error = executor.submit(square, -1).exception()
            print(executor.num_workers, repr(error), "in square" in str(error.__cause__))


def fails():
    """Rank 1 computes, with a child. The last rank ends as the second argument says."""
    helper = subprocess.Popen(["sleep", "600"]) if rank == 1 else None
    pids = comm.gather([os.getpid(), os.getppid(), *([helper.pid] if helper else [])])
    if rank == 0:
        print(*(pid for each in pids for pid in each))
    comm.barrier()
    how = sys.argv[2]
    if how == "all-raise" or (rank == last and how == "raise"):
        raise ValueError("bad \x1b[2Jinput")
    if rank == last and how == "abort":
        comm.Abort(7)
    if rank == last and how == "exit":
        os._exit(3)
    if rank == last and how in ("crash", "kill-master"):
        os.kill(os.getpid() if how == "crash" else os.getppid(), signal.SIGKILL)
    if rank == last and how in ("SIGINT", "SIGTERM"):
        os.kill(os.getppid(), getattr(signal, how))
    try:
        time.sleep(600) if rank == 1 else comm.recv()
    finally:
        if how != "SIGINT":
            print("never")


def stuck():
    if rank == 0:
        comm.ssend(None, last, 5)
    elif rank == last:
        MPI.Request.waitall([comm.irecv(source=0, tag=6), comm.isend(None, 0)])
    elif rank == 1:
        while len(sys.argv) > 2 and not os.path.exists(sys.argv[2]):
            time.sleep(0.05)
    else:
        comm.Barrier()


if __name__ == "__main__":
    globals()[sys.argv[1]]()
