"""Runs an unchanged mpi4py program without MPI.

    python -m flockstep.mpi -n 4 program.py

Each started process is a master, whose ranks are its children. The ranks of one master talk through
pipes, and the masters through a shared directory. Only the ranks can import this `mpi4py`, unless
`--env` has given it to a shell.
"""
from .. import _stored_names  # noqa: F401
