"""Of `mpi4py.util`, flockstep.mpi provides `dtlib`, `pkl5` and `pool`."""
