"""Parallel input and output: `MPI.File`."""
