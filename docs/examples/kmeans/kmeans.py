"""k-means on a group whose members may come and go.

    mpirun --enable-recovery -n 3 python3 kmeans.py points.txt 4

The file has one point a line, as numbers between spaces. Its first k points are the first centres.
"""
import sys

import numpy as np
from flockstep import Master


def sums_of(share, centres):
    """For each centre: the number of points that are nearest to it, then their sum on each axis."""
    nearest = np.linalg.norm(share[:, np.newaxis] - centres, axis=2).argmin(axis=1)
    sums = np.zeros((len(centres), 1 + centres.shape[1]))
    np.add.at(sums, nearest, np.insert(share, 0, 1, axis=1))
    return sums


def kmeans(master, points, k):
    def step(state, rank, size):
        centres, number = state["centres"], state["round"] + 1
        sums = master.allreduce(sums_of(points[rank::size], centres), np.add)
        counts = sums[:, :1]
        means = np.divide(sums[:, 1:], counts, out=centres.copy(), where=counts > 0)
        moved = np.linalg.norm(means - centres, axis=1).max()
        if rank == 0:
            print(f"round {number}: group of {size}, moved {moved:.4f}", flush=True)
        return {"centres": means, "moved": moved, "round": number}

    def is_last(state):
        return state["moved"] <= 1e-6 or state["round"] >= 100

    first = {"centres": points[:k], "moved": np.inf, "round": 0}
    return master.iterate(first, step, until=is_last, version=points)["centres"]


if __name__ == "__main__":
    _, file, k = sys.argv
    points = np.loadtxt(file, ndmin=2)
    with Master(dir="job", output="out", create=True, quiet=True) as master:
        centres = kmeans(master, points, int(k))
        if master.rank == 0:
            np.savetxt(sys.stdout, centres, fmt="%.4f")
