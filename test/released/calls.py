"""Makes calls of every kind, and prints the key and the name of each item."""
import collections
import dataclasses
import enum
import functools
import json
import pathlib
import sys

import flockstep

pathlib.Path("own.py").write_text("def get(value): return value\n")
sys.path.append(".")
own = __import__("own")

SCALE = 2
Pair = collections.namedtuple("Pair", "a b")


class Colour(enum.Enum):
    RED = 1


@dataclasses.dataclass
class Point:
    x: int


class Model:
    def predict(self, value):
        return value


def work(*args, **kwargs):
    return SCALE


def make(factor):
    def nested():
        return factor

    return nested


with flockstep.Executor(workers=1, initializer=abs, initargs=(-1,)) as pool:
    pool.map(abs, [1, 1])
    pool.submit(len, [None, True, -0.0, 1j, 2**70, "é", b"b", bytearray(1), range(3)])
    pool.submit(len, {"b": {3, 4}, "a": (frozenset("x"), [[0]] * 2)})
    pool.submit(work, 1, key="value")
    pool.submit(work, Colour, enum.Enum("Local", "A"), Point(1), Pair(1, 2), sys)
    pool.submit(functools.partial(work, 2, key=3), 4)
    pool.submit(Model().predict, 5)
    pool.submit(make(6))
    pool.submit(own.get, 7)
    pool.submit(lambda: SCALE)

print(*sys.version_info[:2], sep=".")
tables = pathlib.Path("flockstep-out/results").glob("*.jsonl")
records = [json.loads(line) for table in tables for line in table.read_bytes().splitlines()]
for record in sorted(records, key=lambda it: int(it["parameters"][0]["value"])):
    key, name = record["item"], record["name"]
    # Classes that the standard library has made contain its code, so their version is left out.
    print(f"{'-' * 12}{key[12:44]}" if "Colour" in name else key, name)
