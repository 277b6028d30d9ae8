"""A member that iterates, written for release d545acc. Prints what it got as one JSON object."""
import json
import sys

from flockstep import IterationError, Master

command, options, last = json.loads(sys.argv[1])
said = {"ran": []}


def step(state, rank, size):
    said["ran"].append(state["round"])
    # Too large for a line, so it travels in a file.
    greatest = m.allreduce(bytes([rank + 1]) * 1_000_000, max)
    assert greatest[-1] == size
    return {"round": state["round"] + 1, "total": state["total"] + size}


def fail(_state, rank, _size):
    if rank == 0:
        raise ValueError("no")


with Master(command=command, **options) as m:
    said["total"] = m.iterate(
        {"round": 0, "total": 0}, step, until=lambda state: state["round"] >= last,
        version=("data", 1), store_interval=0,
    )["total"]
    try:
        m.iterate(0, fail, until=bool)
    except IterationError as error:
        said["error"] = [error.rank, bool(error.host), error.name, error.message]
# The class does not have these, so names.py cannot list them.
for name in ("id", "view", "generation", "exit_code", "error", "failed_renewal"):
    getattr(m, name)
print(json.dumps(said))
