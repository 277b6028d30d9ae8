"""Checks of MPI.File with four ranks, in the working directory. The arguments name functions."""
import os
import random
import sys
import tracemalloc
from pathlib import Path
from unittest import mock

from mpi4py import MPI

comm = MPI.COMM_WORLD
rank, size = comm.rank, comm.size
CREATE = MPI.MODE_CREATE | MPI.MODE_RDWR


def error_of(call, *arguments):
    try:
        call(*arguments)
    except MPI.Exception as error:
        return error.Get_error_class()


def interleaved(independent=20):
    """Neighbouring bytes come from different ranks, each of which has the old page in its cache."""
    for how, count in (("bytes", 10), ("view", independent), ("self", independent), ("all", 5000)):
        path, expected = Path(how), bytes(1 + index % 251 for index in range(count * size))
        assert not path.exists()
        comm.Barrier()
        file = MPI.File.Open(MPI.COMM_SELF if how == "self" else comm, path, CREATE)
        if rank == 0:
            file.Write_at(0, bytes(len(expected) // 2))
        comm.Barrier()
        file.Read_at(0, bytearray(len(expected)))
        comm.Barrier()
        if how == "bytes":
            for index in range(rank, len(expected), size):
                file.Write_at(index, expected[index:index + 1])
        else:
            file.Set_view(rank, MPI.BYTE, MPI.BYTE.Create_resized(0, size).Commit())
            write, step = file.Write_all if how == "all" else file.Write, count // 4
            for start in range(0, count, step):
                write(expected[rank::size][start:start + step])
        file.Set_view()
        file.Sync()
        comm.Barrier()
        file.Sync()
        assert file.Get_size() == len(expected), how
        seen = bytearray(len(expected))
        file.Read_at(0, seen)
        file.Close()
        for data in (seen, path.read_bytes()):
            arrived = sum(got == wanted for got, wanted in zip(data, expected))
            assert data == expected, f"{how}: {arrived} of {len(expected)} bytes have arrived"
        if rank == 0:
            print(f"{how}: {arrived} bytes")


def interleaved_pages():
    """Independent writes of so many runs take minutes on a FUSE mount."""
    interleaved(5000)


def merged():
    """Without global locks, rank 0 joins the runs of a collective write and skips its gaps."""
    path, rows, width = Path("merged"), 4000, 500
    with mock.patch("flockstep.mpi._rank.files.storage.has_global_locks", return_value=False):
        file = MPI.File.Open(comm, path, CREATE)
    column = MPI.BYTE.Create_contiguous(width).Create_resized(0, 3 * width).Commit()
    # Rank 0 has no data, and rank 2 leaves a gap in the last row.
    counts = [0, rows, rows - 1, rows]
    cells = [[b"%d%4d" % (each, row) * 100 for row in range(counts[each])] for each in range(size)]
    file.Write_at_all((3 * rows - 2) * width, b"-" * width if rank == 0 else b"")
    file.Set_view(max(0, rank - 1) * width, MPI.BYTE, column)
    with mock.patch("os.pwrite", wraps=os.pwrite) as pwrite:
        file.Write_all(b"".join(cells[rank]))
    file.Close()
    assert pwrite.call_count == (3 if rank == 0 else 0), pwrite.call_count
    cells[2].append(b"-" * width)
    assert path.read_bytes() == b"".join(map(b"".join, zip(*cells[1:])))


def shared_pointer():
    path = Path("log")
    for _ in range(2):
        file = MPI.File.Open(comm, path, MPI.MODE_CREATE | MPI.MODE_WRONLY | MPI.MODE_APPEND)
        file.Write_ordered(b"%d" % rank * rank)
        file.Iwrite_shared(b"%d" % rank).Wait()
        file.Close()
    assert path.stat().st_size == 20
    text = path.read_text()
    for half in (text[:10], text[10:]):
        assert (half[:6], sorted(half[6:])) == ("122333", list("0123")), text


def random_filetype(dice):
    """A datatype, and the offsets of its bytes."""
    datatype, offsets = MPI.BYTE, [0]
    for _ in range(dice.randint(0, 3)):
        length, extent = dice.randint(1, 3), datatype.extent
        stride = length * extent + dice.choice((0, 1, 5, 5, 40_000))
        if dice.random() < 0.5:
            starts = [0, stride, 2 * stride]
            datatype = datatype.Create_hvector(3, length, stride)
        else:
            starts = [2, 2 + stride]
            datatype = datatype.Create_hindexed([length] * 2, starts)
        elements = [start + index * extent for start in starts for index in range(length)]
        offsets = [element + offset for element in elements for offset in offsets]
    return datatype.Commit(), offsets


def random_views():
    """Writes, short reads and the end of the file agree with a model of single bytes."""
    dice, status, path = random.Random(rank), MPI.Status(), Path(f"view-{rank}")
    every_other = MPI.BYTE.Create_resized(0, 2).Commit()
    for _ in range(25):
        filetype, tile = random_filetype(dice)
        offsets = [7 + index * filetype.extent + each for index in range(3) for each in tile]
        start, end = sorted(dice.sample(range(len(offsets)), 2))
        data, model = dice.randbytes(2 * (end - start)), bytearray(b"\1") * offsets[-1]
        path.write_bytes(model)
        file = MPI.File.Open(MPI.COMM_SELF, path, MPI.MODE_RDWR | MPI.MODE_DELETE_ON_CLOSE)
        file.Set_view(7, MPI.BYTE, filetype)
        filetype.free()
        file.Write_at(start, [data, end - start, every_other])
        for offset, value in zip(offsets[start:], data[::2]):
            model[offset] = value
        assert path.read_bytes() == model
        assert file.Get_byte_offset(end) == offsets[end]
        file.Set_size(offsets[end])
        file.Seek(0, MPI.SEEK_END)
        assert file.Get_position() == end
        seen = bytearray(b"\2") * len(offsets)
        file.Iread_at(start, seen).Wait(status)
        assert (status.Get_count(), seen) == (end - start, data[::2].ljust(len(seen), b"\2"))
        file.Close()
        assert not path.exists()


def bounded_memory():
    """A subarray goes to a subarray beyond 4 GB, and back, without a whole copy."""
    if rank != 0:
        return
    rows, width = 8000, 4000
    inner = MPI.BYTE.Create_subarray([rows, width + 2], [rows, width], [0, 1]).Commit()
    given = b"".join(b"\0" + row.to_bytes(2, "big") * (width // 2) + b"\0" for row in range(rows))
    seen = bytearray(len(given))
    file = MPI.File.Open(MPI.COMM_SELF, "large", CREATE | MPI.MODE_DELETE_ON_CLOSE)
    file.Set_view(5 << 30, MPI.BYTE, inner)
    tracemalloc.start()
    file.Write_at(0, [given, 1, inner])
    file.Read_at(0, [seen, 1, inner])
    assert tracemalloc.get_traced_memory()[1] < len(given) / 2
    tracemalloc.stop()
    assert seen == given
    file.Close()


def rotated():
    """An NFS client remembers which file a name led to, also behind a symbolic link."""
    if rank == 0:
        os.mkdir("checkpoints")
        os.symlink("checkpoints/state", "latest")
    for step, name in enumerate(["checkpoints/state", "latest"] * 2):
        file = MPI.File.Open(comm, name, CREATE)
        file.Write_at_all(rank, bytes([step]))
        file.Close()
        comm.Barrier()
        if rank == step % comm.size:
            os.rename("checkpoints/state", f"checkpoints/{step}")
        comm.Barrier()
    for step in range(4):
        file, seen = MPI.File.Open(comm, f"checkpoints/{step}"), bytearray(comm.size)
        file.Read_at_all(0, seen)
        assert (file.size, seen) == (comm.size, bytes([step]) * comm.size), (step, seen)
        file.Close()


def refreshes_before_open():
    """Only a real NFS client lets `rotated` fail, so this checks the calls that it relies on."""
    os.makedirs(f"far-{rank}/away")
    os.symlink(f"far-{rank}/away/state", f"link-{rank}")
    with mock.patch("os.open", wraps=os.open) as opens:
        file = MPI.File.Open(MPI.COMM_SELF, f"link-{rank}", CREATE)
    file.Close()
    before = {os.path.relpath(call.args[0]) for call in opens.call_args_list[:-1]}
    assert before >= {"..", ".", f"far-{rank}", f"far-{rank}/away"}, before


def errors():
    assert error_of(MPI.File.Open, comm, "missing") == MPI.ERR_NO_SUCH_FILE
    assert error_of(MPI.File.Open, comm, "new", MPI.MODE_CREATE) == MPI.ERR_AMODE
    MPI.File.Open(comm, "new", CREATE | MPI.MODE_EXCL).Close()
    assert error_of(MPI.File.Open, comm, "new", CREATE | MPI.MODE_EXCL) == MPI.ERR_FILE_EXISTS
    assert error_of(MPI.File.Open, comm, "missing" if rank == 2 else "new") == MPI.ERR_NO_SUCH_FILE
    with mock.patch("flockstep.mpi._rank.files.storage.nfs_file_id", lambda _: rank // 3):
        assert error_of(MPI.File.Open, comm, "new", MPI.MODE_WRONLY) == MPI.ERR_IO
    file = MPI.File.Open(comm, "new")
    assert error_of(file.Write, b"x") == MPI.ERR_READ_ONLY
    assert error_of(file.Read_at_all, -rank, bytearray(1)) == MPI.ERR_ARG
    assert error_of(file.Seek, 0, os.SEEK_END) == MPI.ERR_ARG
    assert error_of(file.Set_view, 0, MPI.INT, MPI.INT, "external32") == MPI.ERR_UNSUPPORTED_DATAREP
    file.Close()
    assert error_of(file.Get_size) == MPI.ERR_FILE


for name in sys.argv[1:]:
    globals()[name]()
