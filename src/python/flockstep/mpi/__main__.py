"""`python -m flockstep.mpi`. The ranks are forks of the master, so they end here too."""
import sys

from ._master.start import main

if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
