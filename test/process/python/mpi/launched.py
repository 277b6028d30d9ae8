"""Small programs that run under Open MPI's mpiexec and under ours. They report through files."""
import atexit
import os
import signal
import subprocess
import sys
import time

from mpi4py import MPI

comm = MPI.COMM_WORLD
rank = comm.rank


def leave(name, *values):
    with open(f"{name}.{rank}", "w") as file:
        print(*values, end="", file=file)


def compute():
    """The test gives an hour to a rank that must be killed, so no outcome depends on speed."""
    time.sleep(float(os.environ.get("WORK_SECONDS", 3600)))
    leave("result")


def surroundings(*arguments):
    numbers = ("RANK", "SIZE", "LOCAL_RANK", "LOCAL_SIZE", "NODE_RANK")
    names = [f"OMPI_COMM_WORLD_{name}" for name in numbers]
    leave("variables", comm.size, comm.Get_attr(MPI.APPNUM), *map(os.getenv, [*names, "GIVEN"]))
    leave("arguments", arguments)
    leave("input", sys.stdin.read())
    leave("child", subprocess.getoutput("echo $OMPI_COMM_WORLD_RANK"))
    atexit.register(lambda: leave("exit", comm.allreduce(1)))


def fails(statement):
    comm.barrier()
    if rank == 1:
        exec(statement)
    compute()


def signalled(name, reaction):
    arrived = []
    if reaction != "dies":
        signal.signal(signal.Signals[name], lambda *_: arrived.append(name))
    comm.barrier()
    if rank == 0:
        os.kill(int(os.environ["LAUNCHER_PID"]), signal.Signals[name])
    while not arrived:
        time.sleep(0.02)
    comm.barrier()
    compute()


def deadlock():
    if rank == 0:
        comm.recv(source=1)


def describe_worker():
    return __name__, comm.size, globals().get("given")


def pool():
    from mpi4py.futures import MPIPoolExecutor

    with MPIPoolExecutor(2, globals={"given": 5}) as executor:
        leave("pool", comm.size, executor.submit(describe_worker).result())


def worker_dies():
    from mpi4py.futures import MPIPoolExecutor

    with MPIPoolExecutor(1) as executor:
        leave("error", type(executor.submit(os._exit, 5).exception()).__name__)


def utilities():
    import numpy
    from mpi4py.util import dtlib, pkl5

    fields = [("id", "i2"), ("place", "f8", (2, 3)), ("flags", "?", (3,))]
    for align in (False, True):
        records = numpy.full(2, 1 - rank, numpy.dtype(fields, align=align))
        datatype = dtlib.from_numpy_dtype(records.dtype).Commit()
        comm.Bcast([records, datatype])
        leave(f"records-{align}", records, datatype.extent, dtlib.to_numpy_dtype(datatype).descr)
    leave("vector", dtlib.to_numpy_dtype(MPI.INT.Create_vector(2, 3, 5)).descr)
    leave("pickled", pkl5.Intracomm(comm).bcast(numpy.arange(rank, 3)))


if __name__ == "__main__":
    globals()[sys.argv[1]](*sys.argv[2:])
