"""One of three members, written for release 399451b. Prints what it got as one JSON object."""
import array
import json
import operator
import sys
import threading

sys.dont_write_bytecode = True
from flockstep import FlockstepError, Journal, Master  # noqa: E402

command, options = json.loads(sys.argv[1])
# Too large for a line, so it travels in a file.
RAMP = array.array("d", range(10_000))
TICKETS = Journal(1, lambda state, _arguments, _source: (state, state + 1))
said = {}
one_has_left = threading.Event()


def note(name, value):
    """JSON alone would hide a change of type, as from a tuple to a list."""
    said[name] = repr(value)


def on_event(event):
    """Since 0.7.0, `size` does not change when a member finishes."""
    if event["type"] == "view" and event["size"] == 2:
        one_has_left.set()


def run_collectives(m):
    note("place", (m.rank, m.size, m.members[m.rank] == m.id))
    note("exchanged", m.exchange((m.rank, 1.0)))
    note("sum", m.allreduce(m.rank + 1, operator.add))
    note("gathered", m.gather(array.array("h", [m.rank, -1]), root=2))
    note("share", m.scatter([b"\xff", {1: "a"}, None] if m.rank == 0 else None))
    ramp = m.broadcast(RAMP if m.rank == 1 else None, root=1)
    note("ramp", (ramp.typecode, ramp == RAMP))
    note("tickets", sorted(m.exchange(m.call(0, "ticket", {})["result"])))


def pass_messages(m, world):
    after, before = (world.rank + 1) % 3, (world.rank - 1) % 3
    world.send(after, 1, {"from": array.array("B", [world.rank])})
    world.send(after, 2, RAMP)
    note("large", world.receive(tag=2).data == RAMP)
    waiting = world.probe(source=before)
    note("probed", (waiting["from"], waiting["tag"]))
    message = world.receive(before, 1)
    note("received", (*message, message.sender == world.members[before]))
    note("empty", world.probe())
    m.barrier()


def survive(m, world):
    world.send(1, 3, "leave")
    one_has_left.wait()
    try:
        m.barrier()
    except FlockstepError as error:
        note("failure", (error.code, error.reason))
    group = m.recover()
    note("group", (group.rank, group.size, group.members == world.members[::2], group.joined))
    note("gone", [(gone.rank, gone.id == world.members[1]) for gone in group.gone])
    note("survivors", m.exchange(world.rank))
    # The communicator has the ranks from before the loss.
    note("last", world.receive(1).data if world.rank == 2 else None)
    m.barrier()


with Master(command=command, serve={"ticket": TICKETS}, on_event=on_event, **options) as m:
    run_collectives(m)
    world = m.communicator()
    pass_messages(m, world)
    if world.rank == 1:
        for source in (0, 2):
            world.receive(source, 3)
        world.send(2, 4, "last words")
    else:
        survive(m, world)
print(json.dumps(said))
