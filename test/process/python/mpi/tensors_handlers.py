"""The programs of mpi-tensors-handlers.test.ts, for two ranks. The first argument names one."""
import ctypes
import struct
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
        self._base = None if values.base is None else Tensor(values.base)


def retyped(values, code, bits, lanes):
    """A tensor with a DLPack dtype that NumPy lacks."""
    def export():
        capsule = values.__dlpack__()
        pointer_in = ctypes.pythonapi.PyCapsule_GetPointer
        pointer_in.restype = ctypes.c_void_p
        dtype = pointer_in(ctypes.py_object(capsule), b"dltensor") + struct.calcsize("Piii")
        ctypes.memmove(dtype, struct.pack("BBH", code, bits, lanes), 4)
        return capsule

    tensor = Tensor(values)
    tensor.__dlpack__ = export
    return tensor


def tensors():
    for dtype in ("u1", "i4", "i8", "f2", "f4", "c16"):
        for shape, order in (((), "C"), ((0, 2), "C"), ((2, 3), "C"), ((2, 3), "F")):
            values = np.full(shape, 100, dtype, order)
            comm.Allreduce(MPI.IN_PLACE, Tensor(values))
            assert (values == 200).all()
    values = np.full(2, 1 + 2j)
    comm.Allreduce(MPI.IN_PLACE, retyped(values, code=2, bits=64, lanes=2))
    assert (values == 2 + 4j).all()
    values = np.full((2, 2), comm.rank, "f8")
    comm.Bcast([Tensor(values[0, 1:]), 1, MPI.DOUBLE.Create_vector(2, 1, 2).Commit()], root=1)
    assert (values == [comm.rank, 1]).all()
    values = np.full(3, comm.rank)
    comm.Bcast(Tensor(values[1:]), root=1)
    assert list(values) == [comm.rank, 1, 1]
    with raises(BufferError, "not contiguous"):
        comm.Bcast(Tensor(np.ones(4)[::2]))
    with raises(NotImplementedError, "GPU buffers; copy the data to main memory"):
        comm.Bcast(Tensor(np.ones(4), device=2))
    tensor = Tensor(values)
    request, reference = comm.Irecv(tensor, comm.rank), weakref.ref(values)
    # After requires_grad_(), PyTorch refuses another export.
    del tensor.__dlpack__, tensor, values
    assert reference() is not None
    comm.Send(np.arange(3), comm.rank)
    request.Wait()
    assert reference() is None


def bfloat16_sum():
    tensor = retyped(np.ones(2, "u2"), code=4, bits=16, lanes=1)
    comm.Bcast(tensor)
    comm.Allreduce(MPI.IN_PLACE, tensor)


def handlers():
    for handle in (comm, MPI.WIN_NULL, MPI.FILE_NULL):
        handle.Set_errhandler(MPI.ERRORS_RETURN)
        assert handle.Get_errhandler() is MPI.ERRORS_RETURN
    original = comm.Get_errhandler()
    comm.Set_errhandler(MPI.ERRORS_ARE_FATAL)
    assert MPI.Comm(comm).Get_errhandler() == MPI.ERRORS_ARE_FATAL
    with raises(MPI.Exception, "ERR_RANK"):
        comm.Dup().send(0, 9)
    with raises(MPI.Exception, "ERR_NO_SUCH_FILE"):
        MPI.File.Open(comm, "missing")
    original.Free()
    comm.Set_errhandler(original)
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
