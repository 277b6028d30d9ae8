"""One-sided communication: `MPI.Win`."""
