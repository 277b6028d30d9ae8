"""k-means on a group of members, which goes on when one of them dies.

    mpirun --enable-recovery -n 3 python3 kmeans.py points.txt 4

The file has one point a line, as numbers between spaces. Its first k points are the first centres.
"""
import sys

import numpy as np
from flockstep import FlockstepError, Master


def sums_of(share, centres):
    """For each centre: the number of points that are nearest to it, then their sum on each axis."""
    nearest = np.linalg.norm(share[:, np.newaxis] - centres, axis=2).argmin(axis=1)
    sums = np.zeros((len(centres), 1 + centres.shape[1]))
    np.add.at(sums, nearest, np.insert(share, 0, 1, axis=1))
    return sums


def kmeans(master, points, k):
    rank, size = master.rank, master.size

    def say(*words):
        if rank == 0:
            print(*words, flush=True)

    # Every member gets the same sums, so all have the same centres and stop in the same round.
    centres, moved, rounds = points[:k], np.inf, 0
    while rounds < 100 and moved > 1e-6:
        try:
            sums = master.allreduce(sums_of(points[rank::size], centres), np.add)
        except FlockstepError as error:
            if error.code != "E_EXCHANGE":
                raise
            # The survivors share the points anew and repeat the round.
            group = master.recover()
            if group.joined:
                raise RuntimeError("a new member lacks the centres")
            rank, size = group.rank, group.size
            for gone in group.gone:
                say(f"rank {gone.rank} on {gone.host} is gone")
            continue
        counts = sums[:, :1]
        means = np.divide(sums[:, 1:], counts, out=centres.copy(), where=counts > 0)
        moved = np.linalg.norm(means - centres, axis=1).max()
        centres, rounds = means, rounds + 1
        say(f"round {rounds}: group of {size}, moved {moved:.4f}")
    for centre in centres:
        say(*(f"{x:.4f}" for x in centre))


if __name__ == "__main__":
    _, file, k = sys.argv
    points = np.loadtxt(file, ndmin=2)
    with Master(dir="job", output="out", create=True, quiet=True) as master:
        kmeans(master, points, int(k))
