"""The steps of random_program.py that use windows."""
import numpy as np
from mpi4py import MPI

SLOT = 6
UPDATES = 8


def neighbours(program, comm, dice):
    """Each rank writes into the window of one neighbour, and then reads that of the other."""
    kind, datatype = dice.choice((("i4", MPI.INT), ("f8", MPI.DOUBLE)))
    unit = dice.choice((1, datatype.size))
    window = MPI.Win.Allocate(2 * SLOT * datatype.size, unit, comm=comm)
    memory = np.frombuffer(window.tomemory(), kind)
    memory[:] = np.arange(2 * SLOT) + comm.rank
    comm.Barrier()
    shift, count = dice.randrange(comm.size), dice.randint(1, SLOT // 2)
    right, left = (comm.rank + shift) % comm.size, (comm.rank - shift) % comm.size
    start = dice.randrange(SLOT) * datatype.size // unit
    strided = datatype.Create_vector(count, 1, 2).Commit()
    target = dice.choice((start, (start, count, datatype), (start, 1, strided)))
    given, fetched = np.arange(count, dtype=kind) + 3 * comm.rank, np.zeros(count, kind)
    op = dice.choice((None, None, MPI.SUM, MPI.MAX, MPI.PROD, MPI.REPLACE))

    def epoch(rank, accessor, access):
        how = dice.choice(("Fence", "Lock", "Lock_all", "Start"))
        if how == "Start":
            window.Post(comm.group.Incl([accessor]))
            window.Start(comm.group.Incl([rank]))
            access()
            window.Complete()
            window.Wait()
        elif how == "Fence":
            window.Fence()
            access()
            window.Fence(MPI.MODE_NOSUCCEED)
        elif how == "Lock":
            window.Lock(rank)
            access()
            window.Unlock(rank)
        else:
            window.Lock_all()
            access()
            window.Unlock_all()
        if how.startswith("Lock"):
            comm.Barrier()
        program.note(how, memory.copy(), fetched)
        comm.Barrier()

    if op is None:
        epoch(right, left, lambda: window.Put(given, right, target))
    else:
        epoch(right, left, lambda: window.Accumulate(given, right, target, op))
    epoch(left, right, lambda: window.Get(fetched, left, target))
    strided.Free()
    window.Free()


def contention(program, comm, dice):
    """All ranks update the same counters at once. Only the totals are determined."""
    owner = dice.randrange(comm.size)
    window = MPI.Win.Allocate(3 * 8, 8, comm=comm)
    counters = np.frombuffer(window.tomemory(), "i8")
    counters[:] = 0
    step, ticket, locked = np.array([comm.rank + 1], "i8"), np.zeros(1, "i8"), np.zeros(1, "i8")
    window.Lock_all()
    comm.Barrier()
    for _ in range(UPDATES):
        window.Accumulate(step, owner, 0)
    one = np.ones(1, "i8")
    window.Fetch_and_op(one, ticket, owner, 1)
    window.Unlock_all()
    tickets = sorted(comm.allgather(int(ticket[0])))
    window.Lock(owner)
    window.Rget(locked, owner, 2).Wait()
    locked += step
    window.Put(locked, owner, 2)
    window.Unlock(owner)
    comm.Barrier()
    program.note("contention", counters.copy(), tickets)
    window.Free()


STEPS = [neighbours, contention]
