"""The programs of mpi-tensors-handlers.test.ts, for two ranks. The first argument names one."""
import sys
import unittest
import weakref

import numpy as np
from mpi4py import MPI

comm = MPI.COMM_WORLD
raises = unittest.TestCase().assertRaisesRegex


class Tensor:
    """Like a tensor of PyTorch, it offers DLPack and no buffer protocol."""

    def __init__(self, values, device=1):
        self.__dlpack__ = values.__dlpack__
        self.__dlpack_device__ = lambda: (device, 0)


def tensors():
    for dtype in ("u1", "i4", "i8", "f2", "f4", "c16"):
        for shape, order in (((), "C"), ((0, 2), "C"), ((2, 3), "C"), ((2, 3), "F")):
            values = np.full(shape, 100, dtype, order)
            comm.Allreduce(MPI.IN_PLACE, Tensor(values))
            assert (values == 200).all()
    values = np.full(3, comm.rank)
    comm.Bcast(Tensor(values[1:]), root=1)
    assert list(values) == [comm.rank, 1, 1]
    with raises(BufferError, "not contiguous"):
        comm.Bcast(Tensor(np.ones(4)[::2]))
    with raises(NotImplementedError, "GPU buffers; copy the data to main memory"):
        comm.Bcast(Tensor(np.ones(4), device=2))
    request, reference = comm.Irecv(Tensor(values), comm.rank), weakref.ref(values)
    del values
    assert reference() is not None
    comm.Send(np.arange(3), comm.rank)
    request.Wait()
    assert reference() is None


def handlers():
    original = comm.Get_errhandler()
    comm.Set_errhandler(MPI.ERRORS_ARE_FATAL)
    assert MPI.Comm(comm).Get_errhandler() == MPI.ERRORS_ARE_FATAL
    with raises(MPI.Exception, "ERR_RANK"):
        comm.Dup().send(0, 9)
    with raises(MPI.Exception, "ERR_NO_SUCH_FILE"):
        MPI.File.Open(comm, "missing")
    comm.Set_errhandler(original)
    original.Free()
    assert original == MPI.ERRHANDLER_NULL and MPI.ERRORS_RETURN
    with raises(MPI.Exception, "ERR_RANK"):
        comm.send(0, 9)


def fatal_at_wait():
    private = comm.Dup()
    private.Set_errhandler(MPI.ERRORS_ARE_FATAL)
    requests = [private.Irecv(bytearray(1)), private.Isend(b"long", comm.rank)]
    MPI.Request.Waitall(requests)


def fatal_in_window():
    window = MPI.Win.Allocate(8, comm=comm)
    window.Set_errhandler(MPI.ERRORS_ABORT)
    window.Lock(9)


def checked_under_fatal_handler():
    comm.Set_errhandler(MPI.ERRORS_ARE_FATAL)
    comm.Allreduce(MPI.IN_PLACE, [Tensor(np.ones(2, "f4")), MPI.DOUBLE])


globals()[sys.argv[1]]()
