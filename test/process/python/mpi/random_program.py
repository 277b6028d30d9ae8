"""Runs the random programs of some seeds, and prints what each rank has seen.

    random_program.py FIRST_SEED SEEDS

All ranks draw the same numbers, so they know what the others do. MPI determines every result.
"""
import functools
import hashlib
import random
import sys

import numpy as np
from mpi4py import MPI

import random_datatypes
import random_windows

TAGS = (0, 1, 5, 32767)
TYPES = ("i1", "u2", "i4", "i8", "f4", "f8", "c16")
STEPS = 30


def text_of(value):
    if isinstance(value, np.ndarray):
        return f"{value.dtype} {hashlib.sha256(value).hexdigest()[:12]} {value[:4].tolist()}"
    return repr(value)[:200]


class Program:
    def __init__(self, seed):
        self.random, self.seen = random.Random(seed), []
        # COMM_NULL stands for a communicator that lacks this rank.
        self.comms = [MPI.COMM_WORLD.Dup()]

    def run(self):
        steps = [self.messages] * 4 + [self.objects, self.vectors, self.reductions, self.derive]
        for module in (random_datatypes, random_windows):
            steps += [functools.partial(step, self) for step in module.STEPS]
        for _ in range(STEPS):
            step, comm = self.random.choice(steps), self.random.choice(self.comms)
            # The ranks of one communicator draw alike, and leave the common numbers alone.
            dice = random.Random(self.random.random())
            if comm != MPI.COMM_NULL or step == self.derive:
                step(comm, dice)
        for comm in self.comms:
            if comm != MPI.COMM_NULL:
                comm.Free()

    def note(self, *values):
        self.seen.append(" ".join(map(text_of, values)))

    def array(self, dice, count, kind, salt):
        return ((np.arange(count) * dice.randrange(1, 9) + salt) % 7).astype(kind)

    def derive(self, comm, dice):
        made = MPI.COMM_NULL
        if comm != MPI.COMM_NULL:
            ranks = dice.sample(range(comm.size), dice.randint(1, comm.size))
            colors = [dice.choice((0, 0, 3, MPI.UNDEFINED)) for _ in range(comm.size)]
            keys = [dice.randrange(-1, 2) for _ in range(comm.size)]
            how = dice.choice(("Dup", "Split", "Split", "Create", "Create_group"))
            if how == "Dup":
                made = comm.Dup()
            elif how == "Split":
                made = comm.Split(colors[comm.rank], keys[comm.rank])
            elif how == "Create" or comm.rank in ranks:
                made = getattr(comm, how)(comm.group.Incl(ranks))
            self.note(how, made and (made.rank, made.size) or None)
        self.comms.append(made)

    def messages(self, comm, dice):
        """One rank sends. Another posts some receives early, and a collective comes in between."""
        sender, receiver = dice.randrange(comm.size), dice.randrange(comm.size)
        tags = [dice.choice(TAGS) for _ in range(dice.randint(1, 8))]
        sizes = [dice.choice((0, 1, 3, 3, 20_000)) for _ in tags]
        left, wanted = list(tags), []
        while left:
            tag = dice.choice((MPI.ANY_TAG, dice.choice(left)))
            left.remove(left[0] if tag == MPI.ANY_TAG else tag)
            wanted.append((dice.choice((sender, MPI.ANY_SOURCE)), tag))
        early = dice.randint(0, len(wanted))
        modes = [dice.choice(("Isend", "Isend", "Issend")) for _ in tags]
        rooms = [np.full(20_001, -1, "i4") for _ in wanted]
        posted, sent = [], []
        if comm.rank == receiver:
            posted = [comm.Irecv(room, *each) for room, each in zip(rooms, wanted[:early])]
        self.note(comm.allgather(comm.rank))
        data = [np.full(size, number, "i4") for number, size in enumerate(sizes)]
        if comm.rank == sender:
            sent = [getattr(comm, mode)(*each) for mode, *each in zip(
                modes, data, [receiver] * len(tags), tags)]
        self.note(comm.bcast(comm.rank, dice.randrange(comm.size)))
        if comm.rank == receiver:
            status = MPI.Status()
            for room, each in zip(rooms[early:], wanted[early:]):
                comm.Probe(*each, status)
                self.note(status.source, status.tag, status.Get_count(MPI.INT))
                comm.Recv(room, *each)
            for request in reversed(posted):
                request.Wait(status)
                self.note(status.source, status.tag, status.Get_count(MPI.INT), bool(request))
            self.note(*rooms)
        MPI.Request.Waitall(sent)
        comm.Barrier()

    def objects(self, comm, dice):
        rank, size, root = comm.rank, comm.size, dice.randrange(comm.size)
        own = [rank, "x" * dice.choice((1, 1, 50_000))][:dice.randint(1, 2)]
        row = [(rank, other) for other in range(size)]
        self.note(dice.choice((
            lambda: comm.gather(own, root),
            lambda: comm.scatter(row if rank == root else None, root),
            lambda: comm.alltoall(row),
            lambda: comm.reduce([rank], root=root),
            lambda: len(comm.allreduce(own)),
            lambda: comm.allreduce((rank % 2, rank), MPI.MAXLOC),
            lambda: comm.allreduce(str(rank), lambda left, right: left + right),
            lambda: (comm.scan([rank]), comm.exscan([rank])),
            lambda: comm.sendrecv(own, (rank + 1) % size, source=(rank - 1) % size),
            lambda: comm.sendrecv(own, MPI.PROC_NULL, source=MPI.PROC_NULL),
        ))())

    def vectors(self, comm, dice):
        rank, size, root = comm.rank, comm.size, dice.randrange(comm.size)
        kind = dice.choice(TYPES)
        counts = [dice.randint(0, 4) for _ in range(size)]
        starts = [5 * each for each in dice.sample(range(size), size)]
        whole = self.array(dice, 5 * size, kind, rank)
        part = self.array(dice, counts[rank], kind, 3 * rank)
        room = np.ones(5 * size, kind)
        large = self.array(dice, dice.choice((2, 40_000)), kind, rank)
        step = dice.choice((
            lambda: comm.Gatherv(part, [whole, (counts, starts)], root),
            lambda: comm.Scatterv([whole, (counts, starts)], part, root),
            lambda: comm.Allgatherv(part, [whole, counts]),
            lambda: comm.Allgather(MPI.IN_PLACE, whole),
            lambda: comm.Alltoall(whole, room),
            lambda: comm.Alltoallv([whole, (counts, starts)], [room, [counts[rank]] * size]),
            lambda: comm.Gather([whole, 2], [room, 2], root),
            lambda: comm.Bcast(large, root),
            lambda: comm.Ibcast(large, root).Wait(),
        ))
        step()
        self.note(whole, part, room, large)

    def reductions(self, comm, dice):
        kind, root = dice.choice(TYPES[2:]), dice.randrange(comm.size)
        names = {"i": "SUM PROD MAX MIN LAND LOR LXOR BAND BOR BXOR", "f": "SUM PROD MAX MIN"}
        op = getattr(MPI, dice.choice(names.get(kind[0], "SUM").split()))
        own = self.array(dice, comm.size * dice.choice((1, 3, 9_000)), kind, comm.rank)
        result = np.zeros_like(own)
        how = dice.choice(("Reduce", "Allreduce", "in place", "Scan", "Iallreduce", "scatter"))
        if how == "Reduce":
            comm.Reduce(own, result if comm.rank == root else None, op, root)
        elif how == "in place":
            comm.Allreduce(MPI.IN_PLACE, own, op)
        elif how == "Iallreduce":
            requests = [comm.Iallreduce(own, result, op), comm.Ibarrier()]
            while not MPI.Request.Testall(requests[::-1]):
                pass
        elif how == "scatter":
            comm.Reduce_scatter_block(own, result[:len(own) // comm.size], op)
        else:
            getattr(comm, how)(own, result, op)
        self.note(how, own, result)


first, count = map(int, sys.argv[1:])
for seed in range(first, first + count):
    program = Program(seed)
    program.run()
    for rank, seen in enumerate(MPI.COMM_WORLD.gather(program.seen) or ()):
        print("\n".join(f"seed {seed} rank {rank}: {line}" for line in seen))
