"""`-m mpi4py.futures PROGRAM`: rank 0 runs the program, and the others work for its executors."""
import atexit
import functools
import sys

from flockstep.mpi._rank import program
from flockstep.mpi._rank.communicators import COMM_WORLD
from flockstep.mpi._rank.executors import shared_pool
from flockstep.mpi._rank.pool import Pool, Worker, import_as_worker

given = program.program_of(sys.argv[1:])
program.prepare(given)
comm = COMM_WORLD.Dup()
if comm.rank == 0:
    shared_pool.append(Pool(comm))
    # It runs after the program's own handlers, which may still submit.
    atexit.register(shared_pool[0].close)
    program.run(given)
else:
    Worker(functools.partial(import_as_worker, given.flag, given.name)).serve(comm, 0)
