"""The steps of random_program.py that use derived datatypes and grids."""
import numpy as np
from mpi4py import MPI

BASICS = (MPI.SIGNED_CHAR, MPI.SHORT, MPI.INT, MPI.DOUBLE, MPI.C_DOUBLE_COMPLEX)


def random_type(dice, depth=2):
    """Its data do not overlap and lie within its bounds, so it can also receive."""
    if depth == 0:
        return dice.choice(BASICS)
    old, other = (random_type(dice, dice.randrange(depth)) for _ in range(2))
    count, length = dice.choice((1, 2, 3, 20)), dice.randint(1, 3)
    stride, order = length + dice.randint(0, 2), dice.choice((MPI.ORDER_C, MPI.ORDER_F))
    lengths = [dice.randint(0, 3), length, dice.randint(0, 3)]
    starts = [3 * each for each in dice.sample(range(5), 3)]
    offsets = [start * old.extent for start in starts]
    subsizes = [dice.randint(1, 3) for _ in range(3)]
    corner = [dice.randint(0, 3 - each) for each in subsizes]
    distributions = dice.choices((MPI.DISTRIBUTE_BLOCK, MPI.DISTRIBUTE_CYCLIC), k=2)
    # In an array, an element starts at 0. In a struct, explicit bounds would hide the other member.
    element, basic = old.Create_resized(0, old.ub), dice.choice(BASICS)
    fields = [element, other.Create_resized(0, other.ub)]
    return dice.choice((
        old.Dup,
        lambda: old.Create_contiguous(count),
        lambda: old.Create_vector(count, length, stride),
        lambda: old.Create_hvector(count, length, stride * old.extent + 16),
        lambda: old.Create_indexed(lengths, starts),
        lambda: old.Create_hindexed(lengths, offsets),
        lambda: old.Create_indexed_block(length, starts),
        lambda: old.Create_hindexed_block(length, offsets),
        lambda: old.Create_resized(0, old.ub + 16),
        lambda: element.Create_subarray([3, 4, 3], subsizes, corner, order),
        lambda: element.Create_darray(
            6, dice.randrange(6), [7, 8], distributions, [MPI.DISTRIBUTE_DFLT_DARG, 3], [2, 3],
            order,
        ),
        lambda: MPI.Datatype.Create_struct([length, 1], [0, 48], [basic, MPI.SIGNED_CHAR]),
        lambda: MPI.Datatype.Create_struct([length, 1], [other.ub, 0], fields),
    ))().Commit()


def memory_for(datatype, count, salt):
    return ((np.arange(datatype.ub * count) + 17 * salt) % 251).astype("u1")


def typed_messages(program, comm, dice):
    """Each rank sends to the next one, which has room for more."""
    datatype, count, status = random_type(dice), dice.randint(0, 3), MPI.Status()
    program.note(datatype.size, datatype.Get_extent(), datatype.Get_true_extent())
    program.note(datatype.combiner, datatype.Get_contents()[:2])
    own, room = memory_for(datatype, 3, comm.rank), memory_for(datatype, 3, -1)
    after, before = (comm.rank + 1) % comm.size, (comm.rank - 1) % comm.size
    sent, triple = [own, count, datatype], datatype.Create_contiguous(3).Commit()
    wanted = dice.choice(([room, 3, datatype], [room, 1, triple]))
    how = dice.choice(("Irecv", "persistent", "packed", "replace"))
    if how == "Irecv":
        request = comm.Irecv(wanted, before)
        comm.Send(sent, after)
        request.Wait(status)
    elif how == "persistent":
        requests = [comm.Recv_init(wanted, before), comm.Send_init(sent, after)]
        for _ in range(2):
            own += 1
            MPI.Prequest.Startall(requests)
            MPI.Request.Waitall(requests, [status])
    elif how == "packed":
        comm.Sendrecv(sent, after, 0, [room, MPI.PACKED], before, 0, status)
    else:
        comm.Sendrecv_replace(sent, after, 0, before, 0, status)
    program.note(how, own, room, status.count, status.Get_count(datatype), status.Get_count(triple))
    program.note(status.Get_elements(datatype))
    comm.Barrier()


def typed_collectives(program, comm, dice):
    rank, size, root = comm.rank, comm.size, dice.randrange(comm.size)
    types = [random_type(dice) for _ in range(size)]
    datatype, widest = types[0], max(types, key=lambda each: each.ub)
    counts = [dice.randint(0, 2) for _ in range(size)]
    starts = [2 * each for each in dice.sample(range(size), size)]
    offsets = [start * widest.ub for start in starts]
    own, room = memory_for(widest, 2 * size, rank), memory_for(widest, 2 * size, -1)
    part, parts = [own, counts[rank], datatype], [room, counts, starts, datatype]
    dice.choice((
        lambda: comm.Ibcast([own, 2, datatype], root).Wait(),
        lambda: comm.Gatherv(part, parts, root),
        lambda: comm.Scatterv(parts, part, root),
        lambda: comm.Allgatherv(part, parts),
        lambda: comm.Allgather(MPI.IN_PLACE, [own, 2, datatype]),
        lambda: comm.Ialltoall([own, 2, datatype], [room, 2, datatype]).Wait(),
        lambda: comm.Alltoallw(
            [own, counts, offsets, types],
            [room, ([counts[rank]] * size, offsets), [types[rank]] * size],
        ),
    ))()
    program.note(own, room)


def grids(program, comm, dice):
    axes = dice.randint(1, 3)
    dims = MPI.Compute_dims(dice.choice((comm.size, dice.randint(1, comm.size))), axes)
    program.note(dims, MPI.Compute_dims(2 * dice.randint(1, 500), [0, 2, 0, 0][:axes + 1]))
    grid = comm.Create_cart(dice.sample(dims, axes), dice.choices((False, True), k=axes))
    if grid == MPI.COMM_NULL:
        return
    program.note(grid.topo, grid.Shift(dice.randrange(axes), dice.randint(-3, 3)), grid.inedges)
    around = np.full(2 * axes, -1)
    grid.Neighbor_allgather(np.array([grid.rank]), around)
    duplicate = grid.Dup()
    part = duplicate.Sub(dice.choices((False, True), k=axes))
    program.note(around, part.topo, part.allgather(grid.Get_cart_rank(grid.coords)))
    for each in (part, duplicate, grid):
        each.Free()


STEPS = [typed_messages, typed_messages, typed_collectives, grids]
