"""`-m mpi4py.bench helloworld` and `ringtest`, with which users check an installation."""
from __future__ import annotations

import argparse
import importlib
import sys
from collections.abc import Sequence
from typing import Any

from flockstep.mpi._rank.errors import refusal_text, refuse_name

MPI: Any = importlib.import_module("mpi4py.MPI")

_COMMAND = "python -m mpi4py.bench"


def helloworld(comm: Any, args: Sequence[str] | None = None, verbose: bool = True) -> str:
    options = _parser_for("helloworld").parse_args(args)
    rank = str(comm.rank).rjust(len(str(comm.size - 1)))
    line = f"Hello, World! I am process {rank} of {comm.size} on {MPI.Get_processor_name()}.\n"
    # Lines that several ranks print could appear in any order.
    lines = comm.gather(line)
    if comm.rank == 0 and verbose and not options.quiet:
        print("".join(lines), end="", flush=True)
    return line


def ringtest(comm: Any, args: Sequence[str] | None = None, verbose: bool = True) -> float:
    parser = _parser_for("ringtest")
    parser.add_argument("-n", "--size", type=int, default=1, help="message size in bytes")
    parser.add_argument("-s", "--skip", type=int, default=0, help="number of warm-up loops")
    parser.add_argument("-l", "--loop", type=int, default=1, help="number of timed loops")
    options = parser.parse_args(args)
    if min(options.size, options.skip, options.loop) < 0:
        parser.error("--size, --skip and --loop cannot be negative")
    comm.Barrier()
    _pass_around(comm, options.size, options.skip)
    began = MPI.Wtime()
    _pass_around(comm, options.size, options.loop)
    seconds: float = MPI.Wtime() - began
    if comm.rank == 0 and verbose and not options.quiet:
        ring = f"{comm.size} processes, {options.size} bytes"
        print(f"time for {options.loop} loops = {seconds:g} seconds ({ring})", flush=True)
    return seconds


def _pass_around(comm: Any, size: int, loops: int) -> None:
    sent, received = b"x" * size, bytearray(size)
    following, previous = (comm.rank + 1) % comm.size, (comm.rank - 1) % comm.size
    for _ in range(loops):
        if comm.rank == 0:
            comm.Send(sent, following)
        comm.Recv(received, previous)
        if comm.rank != 0:
            comm.Send(received, following)
    if loops and received != sent:
        raise RuntimeError("the message changed on its way around the ring")


def _parser_for(name: str) -> argparse.ArgumentParser:
    parser = argparse.ArgumentParser(prog=f"{_COMMAND} {name}")
    parser.add_argument("-q", "--quiet", action="store_true", help="print nothing")
    return parser


def main(args: Sequence[str] | None = None) -> None:
    parser = argparse.ArgumentParser(prog=_COMMAND)
    parser.add_argument("command", help="helloworld or ringtest")
    parser.add_argument("options", nargs=argparse.REMAINDER)
    given = parser.parse_args(args)
    if given.command == "helloworld":
        helloworld(MPI.COMM_WORLD, given.options)
    elif given.command == "ringtest":
        ringtest(MPI.COMM_WORLD, given.options)
    elif MPI.COMM_WORLD.rank == 0:
        advice = "use helloworld or ringtest"
        print(refusal_text(f"the benchmark {given.command!r}", advice), file=sys.stderr)
        sys.exit(2)


def __getattr__(name: str) -> Any:
    raise refuse_name("mpi4py.bench", name)


if __name__ == "__main__":
    main()
