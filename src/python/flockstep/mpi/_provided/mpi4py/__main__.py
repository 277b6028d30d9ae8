"""`-m mpi4py PROGRAM`, with which an exception ends all ranks. Here it always does."""
import sys

from flockstep.mpi._rank import program

given = program.program_of(sys.argv[1:])
program.prepare(given)
program.run(given)
