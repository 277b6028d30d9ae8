"""`-m mpi4py.futures PROGRAM`: rank 0 runs the program, and the others work for its executors."""
import os
import sys

from flockstep.mpi._rank import program
from flockstep.mpi._rank.communicators import COMM_WORLD
from flockstep.mpi._rank.executors import shared_pool
from flockstep.mpi._rank.pool import Pool
from flockstep.mpi._rank.pool_channels import channel_to, serve
from flockstep.mpi._rank.pool_worker import Main

given = program.program_of(sys.argv[1:])
program.prepare(given)
comm = COMM_WORLD.Dup()
if comm.rank == 0:
    shared_pool.append(Pool(channel_to(comm)))
    program.run(given)
else:
    module = given.name if given.flag == "-m" else None
    serve(comm, 0, Main(module, None if given.flag else os.path.abspath(given.name)))
