"""The programs of mpi-memory.test.ts. The first argument names one."""
import array
import contextlib
import glob
import os
import resource
import sys

from mpi4py import MPI

comm = MPI.COMM_WORLD
rank, size, last = comm.rank, comm.size, comm.size - 1
# Large messages wait at the master, and the others in the rank. Each kind exceeds its bound.
LENGTHS = [1_000_001, 250_000, 250_000, 7] * 40


def block(number, length):
    return (b"%6d," % number * (length // 7 + 1))[:length]


def unnamed_files(pid):
    found = []
    for path in glob.glob(f"/proc/{pid}/fd/*"):
        with contextlib.suppress(FileNotFoundError):
            if os.readlink(path).endswith("(deleted)") and os.stat(path).st_size > 1_000_000:
                found.append(os.stat(path).st_mode & 0o777)
    return found


def flood():
    if rank == 0:
        for number, length in enumerate(LENGTHS):
            comm.Send(block(number, length), last, number % 3)
    comm.barrier()
    if rank != last:
        return
    assert unnamed_files(os.getpid()) == [0o600] and 0o600 in unnamed_files(os.getppid())
    status = MPI.Status()
    for number in sorted(range(len(LENGTHS)), key=lambda number: number % 3 != 2):
        message = comm.Mprobe(tag=2 if number % 3 == 2 else MPI.ANY_TAG, status=status)
        target = bytearray(status.Get_count())
        message.Recv(target)
        assert target == block(number, LENGTHS[number]), number
    assert unnamed_files(os.getpid()) == unnamed_files(os.getppid()) == []


def full(who):
    if rank == last:
        resource.prlimit(os.getppid() if who == "master" else 0, resource.RLIMIT_FSIZE, (999, 999))
    comm.barrier()
    flood()


def truncation():
    if rank == 0:
        comm.Ssend(block(1, 600_000), last)
    if rank == last:
        target = bytearray(300_000)
        try:
            comm.Recv(target)
        except MPI.Exception as error:
            assert error.Get_error_class() == MPI.ERR_TRUNCATE and target == block(1, 300_000)
        else:
            raise AssertionError("no error")


def many_tags():
    for number in range(9000):
        comm.send(number, rank, number % 4500)
    for tag in reversed(range(4500)):
        assert [comm.recv(source=rank, tag=tag) for _ in range(2)] == [tag, tag + 4500]


def collectives():
    """Large and small parts are mixed."""
    def part(source, target=0):
        return block(10 * source + target, 300_000 if (source + target) % 3 else 5)

    parts = [part(each) for each in range(size)]
    assert comm.gather(part(rank), 1) == (parts if rank == 1 else None)
    assert comm.allgather(part(rank)) == parts
    assert comm.scatter(parts, 1) == part(rank)
    row = [part(rank, each) for each in range(size)]
    assert comm.alltoall(row) == [part(each, rank) for each in range(size)]
    assert comm.reduce(part(rank), root=1) == (b"".join(parts) if rank == 1 else None)
    assert comm.exscan(part(rank)) == (b"".join(parts[:rank]) or None)
    table = bytearray().join(block(10 * rank + each, 300_000) for each in range(size))
    comm.Ialltoall(MPI.IN_PLACE, table).Wait()
    assert table == b"".join(block(10 * each + rank, 300_000) for each in range(size))
    comm.Allgather(memoryview(table)[:300_000], table)
    assert table == b"".join(block(each, 300_000) for each in range(size))
    numbers = array.array("q", [rank]) * 40_000
    comm.Allreduce(MPI.IN_PLACE, numbers)
    assert set(numbers) == {sum(range(size))}


def everything():
    for check in (flood, truncation, collectives):
        check()
        comm.barrier()
    if rank == 0:
        many_tags()
        print("checked")


globals()[sys.argv[1]](*sys.argv[2:])
