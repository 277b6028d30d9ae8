"""One of two ranks, written for release d545acc. Gives the parameters that no signature shows."""
import os
import sys
from array import array

import mpi4py.rc

mpi4py.rc(thread_level="serialized")
from mpi4py import MPI
from mpi4py.futures import MPICommExecutor

comm = MPI.COMM_WORLD
rank = comm.rank
assert MPI.Query_thread() == MPI.THREAD_SERIALIZED
assert (os.environ["FLOCKSTEP_MPI_RANK"], os.environ["FLOCKSTEP_MPI_SIZE"]) == (str(rank), "2")

OWN = [[1, 2], [3, 4]][rank]
# The parameters after the buffers, then the result on each rank with them, and without them.
COLLECTIVES = {
    "Bcast": ({"root": 1}, ([3, 4], [3, 4]), ([1, 2], [1, 2])),
    "Gather Gatherv": ({"root": 1}, (None, [1, 2, 3, 4]), ([1, 2, 3, 4], None)),
    "Scatter Scatterv": ({"root": 1}, ([3], [4]), ([1], [2])),
    "Allgather Allgatherv": ({}, ([1, 2, 3, 4],) * 2, ([1, 2, 3, 4],) * 2),
    "Alltoall Alltoallv": ({}, ([1, 3], [2, 4]), ([1, 3], [2, 4])),
    "Reduce": ({"op": MPI.PROD, "root": 1}, (None, [3, 8]), ([4, 6], None)),
    "Allreduce": ({"op": MPI.PROD}, ([3, 8], [3, 8]), ([4, 6], [4, 6])),
    "Scan": ({"op": MPI.PROD}, ([1, 2], [3, 8]), ([1, 2], [4, 6])),
    "Exscan": ({"op": MPI.PROD}, (None, [1, 2]), (None, [1, 2])),
    "Reduce_scatter": ({"recvcounts": [1, 1], "op": MPI.PROD}, ([3], [8]), ([4], [6])),
    "Reduce_scatter_block": ({"op": MPI.PROD}, ([3], [8]), ([4], [6])),
}


def by_name(function, arguments):
    return function(**arguments)


def by_position(function, arguments):
    return function(*arguments.values())


def check_collective(name, call, more, expected):
    if name in ("Bcast", "Ibcast"):
        result = array("i", OWN)
        buffers = {"buf": result}
    else:
        result = array("i", [0] * len(expected or OWN))
        buffers = {"sendbuf": array("i", OWN), "recvbuf": result}
    request = call(getattr(comm, name), {**buffers, **more})
    if name[0] == "I":
        request.Wait()
    assert expected in (None, list(result)), (name, more, result)


def prepare(first, second):
    global prepared
    prepared = first + second


def surroundings(first, second):
    return first + second, prepared, os.environ["GIVEN"], os.getcwd(), "added" in sys.path


comm.Barrier()
comm.Ibarrier().Wait()
for names, (more, given, default) in COLLECTIVES.items():
    for blocking in names.split():
        for name in (blocking, f"I{blocking.lower()}"):
            check_collective(name, by_name, more, given[rank])
            check_collective(name, by_position, more, given[rank])
            check_collective(name, by_position, {}, default[rank])

for name in ("Probe", "Iprobe", "probe", "iprobe"):
    for call in (by_name, by_position):
        comm.send(name, 1 - rank, 7)
        comm.probe(1 - rank, 7)
        status = MPI.Status()
        wanted = {"comm": comm, "source": 1 - rank, "tag": 7, "status": status}
        assert (call(getattr(MPI.Message, name), wanted).recv(), status.tag) == (name, 7)

with MPICommExecutor(
    max_workers=1, initializer=prepare, initargs=(1,), initkwargs={"second": 2},
    globals={"shared": 1}, path=["added"], env={"GIVEN": "yes"}, wdir="/", main=True,
    backoff=0.001, mpi_info={}, python_args=[], python_exe=sys.executable, use_pkl5=False,
) as executor:
    if executor is not None:
        print(executor.submit(surroundings, 3, second=4).result())
        print(list(executor.map(pow, [2, 3], [3, 2])))
