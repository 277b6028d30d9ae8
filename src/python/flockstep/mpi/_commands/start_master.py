"""`mpiexec` as a script, for an interpreter that need not have flockstep in its path."""
import os
import sys

# flockstep/_standard_first.py looks for this name.
IS_FLOCKSTEP_MPIEXEC = True


def _main() -> int:
    for entry in bytes.fromhex(os.environ.pop("FLOCKSTEP_MPI_DROPPED", "")).split(b"\0"):
        name, _, value = entry.partition(b"=")
        if name:
            os.environb[name] = value
    root = os.path.abspath(os.path.join(__file__, "../../../.."))
    sys.path.insert(0, root)
    from flockstep.mpi._master.start import main

    sys.path.remove(root)
    return main(sys.argv[1:], is_mpiexec=True)


if __name__ == "__main__":
    sys.exit(_main())
