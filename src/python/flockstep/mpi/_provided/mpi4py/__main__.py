"""`-m mpi4py` is the same as `-m mpi4py.run`."""
from .run import main

if __name__ == "__main__":
    main()
