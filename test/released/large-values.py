"""One of two members that exchange values in files. Either may lack `readsCrc32`."""
import glob
import json
import sys

from flockstep import FlockstepError, Master

command, options, reads_crc32 = json.loads(sys.argv[1])
Master._TRAITS = {**Master._TRAITS, "readsCrc32": reads_crc32}
# The agent hashes a value of this size in several parts.
VALUES = [bytes(range(rank, 251)) * 10_000 for rank in range(2)]


def send_damaged(m):
    pattern = f"{options['dir']}/payloads/{m.id}.*.value"
    earlier = set(glob.glob(pattern))
    m.send(1 - m.rank, 0, VALUES[m.rank])
    [path] = set(glob.glob(pattern)) - earlier
    with open(path, "r+b") as file:
        file.seek(2_000_000)
        file.write(b"\xff")


def step(state, _rank, _size):
    return [*state, VALUES[len(state)]]


with Master(command=command, **options) as m:
    assert m.exchange(VALUES[m.rank]) == VALUES
    send_damaged(m)
    m.barrier()
    try:
        m.receive(1 - m.rank, 0)
    except FlockstepError as error:
        print(error.code)
    assert m.iterate([], step, until=lambda state: len(state) == 2) == VALUES
