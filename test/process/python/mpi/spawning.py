"""The programs of mpi-spawn.test.ts. The first argument names one, also in a spawned rank."""
import os
import signal
import sys
import threading
import time
from array import array

from mpi4py import MPI

world, parent = MPI.COMM_WORLD, MPI.Comm.Get_parent()
SCRIPT = os.path.abspath(__file__)


def spawn(comm, name, count, *words, **named):
    return comm.Spawn(sys.executable, [SCRIPT, name, *words], count, **named)


def family():
    """The last rank spawns, so that with two masters the children have parents on both."""
    os.makedirs("elsewhere", exist_ok=True)
    info = MPI.Info.Create({"wdir": "elsewhere", "env": "ROLE=second", "host": "localhost"})
    codes = []
    children = world.Spawn_multiple(
        [sys.executable] * 2, [[SCRIPT, "child"]] * 2, [1, 2], [MPI.INFO_NULL, info],
        root=world.size - 1, errcodes=codes,
    )
    assert codes == [[0], [0, 0]]
    expected = [(0, 0, None, False), (1, 1, "second", True), (2, 1, "second", True)]
    assert children.allgather(world.rank) == expected
    everyone = children.Merge(False)
    assert everyone.allreduce(1) == world.size + 3
    counter = array("q", [0])
    window = MPI.Win.Create(counter, comm=everyone)
    add_one(window)
    window.Free()
    assert everyone.rank != 0 or counter[0] == everyone.size
    children.Disconnect()


def add_one(window):
    window.Lock(0)
    window.Accumulate(array("q", [1]), 0)
    window.Unlock(0)


def child():
    assert int(os.environ["OMPI_COMM_WORLD_RANK"]) == world.rank and world.size == 3
    has_moved = os.path.basename(os.getcwd()) == "elsewhere"
    own = world.rank, world.Get_attr(MPI.APPNUM), os.environ.get("ROLE"), has_moved
    assert parent.allgather(own) == list(range(parent.remote_size))
    everyone = parent.Merge(True)
    everyone.allreduce(1)
    window = MPI.Win.Create(None, comm=everyone)
    add_one(window)
    window.Free()
    grandchild = spawn(world, "echo", 1)
    assert grandchild.allreduce(world.rank) == 10
    grandchild.Disconnect()
    parent.Disconnect()
    assert MPI.Comm.Get_parent() == MPI.COMM_NULL
    MPI.Finalize()
    print("child", own[0], "outlives its parent", end="")


def echo():
    parent.allreduce(10)
    parent.Disconnect()
    MPI.Finalize()


def open_window():
    """The parent's program ends while its child still needs the window."""
    everyone = (parent or spawn(world, "open_window", 1)).Merge(bool(parent))
    window = MPI.Win.Create(array("q", [42]), comm=everyone)
    if parent:
        time.sleep(0.5)
        value = array("q", [0])
        window.Lock(0)
        window.Get(value, 0)
        window.Unlock(0)
        print(value[0])


def loop():
    master = os.getppid()

    def resources():
        with open(f"/proc/{master}/task/{master}/children") as children:
            return len(children.read().split()), len(os.listdir(f"/proc/{master}/fd"))

    before = resources()
    for _ in range(8):
        children = spawn(world, "echo", 2)
        assert children.allreduce(0) == 20
        children.Disconnect()
        try:
            world.Spawn("false", maxprocs=2)
        except MPI.Exception:
            pass
    while resources() != before:
        time.sleep(0.1)


def refusals():
    missing_host = MPI.Info.Create({"host": "another-host.invalid"})
    for attempt in (
        lambda: world.Spawn("no-such-program"),
        lambda: world.Spawn(sys.executable, ["-c", "pass"], 2),
        lambda: world.Spawn_multiple([SCRIPT, "sh"], [["echo"], ["-c", "exit 3"]]),
        lambda: world.Spawn(SCRIPT, maxprocs=0),
        lambda: world.Spawn(SCRIPT, maxprocs=10**6),
        lambda: world.Spawn(SCRIPT, info=missing_host),
    ):
        try:
            attempt()
        except MPI.Exception as error:
            texts = set(world.allgather(str(error)))
            if world.rank == 0:
                print(*texts)
    # Without --check, a script need not be executable.
    children = world.Spawn(SCRIPT, ["echo"])
    children.allreduce(0)
    children.Disconnect()


def one_sided():
    """Only the side that the second argument names calls Disconnect."""
    other = parent or spawn(world, "one_sided", 2, sys.argv[2])
    other.barrier()
    if sys.argv[2] == ("children" if parent else "parents"):
        other.Disconnect()
        print("disconnected")


def two_sided():
    other = parent or spawn(world, "two_sided", 1)
    if parent:
        time.sleep(0.5)
        open("saved", "w").close()
    other.Disconnect()
    assert os.path.exists("saved")


def failing():
    parent.recv()
    raise ValueError("bad input")


def failure_of(call, *arguments):
    try:
        call(*arguments)
    except MPI.Exception as error:
        return str(error)
    raise AssertionError("the call has not failed")


def survivor():
    """Outlives two failed runs, as a test runner or a notebook does."""
    first = spawn(world, "failing", 2)
    first.send(None, 1)
    text = failure_of(first.recv)
    assert "rank 1 of spawn 1" in text and 'raise ValueError("bad input")' in text, text
    assert MPI.COMM_SELF.sendrecv(5, 0) == 5 and not MPI.COMM_SELF.Iprobe()
    second = spawn(world, "echo", 2)
    assert failure_of(first.Iprobe) == failure_of(first.send, None, 0) == text
    assert second.allreduce(0) == 20
    second.Disconnect()
    third = spawn(world, "failing", 1)
    third.send(None, 0)
    assert "rank 0 of spawn 3" in failure_of(third.barrier)
    MPI.Finalize()
    print("survived")


def unnoticed():
    """Like a test runner, it captures standard error while the master starts."""
    original = os.dup(2)
    os.dup2(os.open(os.devnull, os.O_WRONLY), 2)
    spawn(world, "failing", 1).send(None, 0)
    os.dup2(original, 2)


def busy_and_idle():
    """After the parent's end, one child waits for it in vain while the other still works."""
    if not parent:
        spawn(world, "busy_and_idle", 2)
    elif world.rank == 0:
        parent.recv(source=0)
    else:
        for _step in range(300):
            parent.Iprobe()
            time.sleep(0.05)
        print("finished")


def collector():
    """Only another thread of the parent learns that the child has failed."""
    if parent:
        raise ValueError("bad input")
    thread = threading.Thread(target=spawn(world, "collector", 1).recv)
    thread.start()
    thread.join()


def crowded():
    os.sched_setaffinity(0, [min(os.sched_getaffinity(0))])
    for hosts, count in (("1", 3), ("2", 1), ("2", 2), ("2", 2)):
        os.environ["NHOSTS"] = hosts
        children = spawn(world, "echo", count)
        children.allreduce(0)
        children.Disconnect()


def ending():
    """Ends as the second argument says. It first prints the process ids of the children."""
    how = sys.argv[2]
    if parent:
        signal.signal(signal.SIGINT, lambda *_: sys.exit(print("interrupted", file=sys.stderr)))
        parent.gather(os.getpid())
        parent.barrier()
        if world.rank == 1 and how == "child-raises":
            raise ValueError("bad input")
        if world.rank == 1 and how == "child-aborts":
            parent.Abort(7)
        if world.rank == 1 and how == "child-exits":
            sys.exit(3)
        while how == "parent-exits" and not parent.Iprobe():
            time.sleep(0.05)
        return parent.recv(source=0, tag=5) if how in ("deadlock", "child-exits") else wait()
    if how == "ctrl-c":
        os.setpgid(0, 0)
        signal.signal(signal.SIGINT, signal.default_int_handler)
    children = spawn(world, "ending", 2, how, root=world.size - 1)
    pids = children.gather(None, MPI.ROOT if world.rank == 0 else MPI.PROC_NULL)
    if world.rank == 0:
        print(*pids, flush=True)
    children.barrier()
    if how == "parent-raises":
        raise ValueError("bad input")
    if how == "parent-killed":
        os.kill(os.getpid(), signal.SIGKILL)
    if how == "parent-exits":
        sys.exit(3)
    if how == "ctrl-c":
        os.killpg(0, signal.SIGINT)
    if how == "interrupt":
        os.kill(os.getppid(), signal.SIGINT)
    return children.recv(source=1) if how in ("deadlock", "child-exits") else wait()


def wait():
    time.sleep(600)


globals()[sys.argv[1]]()
