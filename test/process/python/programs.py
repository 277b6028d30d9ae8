"""The Python programs of hung-groups.test.ts and group-endings.test.ts.

Usage: programs.py PROGRAM PLAN.
"""
import inspect
import itertools
import json
import operator
import os
import signal
import sys
import threading
import time
import warnings

import flockstep


def member(**more):
    return flockstep.Master("coordination", "out", **json.loads(sys.argv[2]), **more)


def failure_of(function, *arguments, **keywords):
    try:
        value = function(*arguments, **keywords)
    except flockstep.FlockstepError as error:
        return error
    raise AssertionError(f"{function.__name__} has returned {value!r}")


def await_file(name):
    while not os.path.exists(name):
        time.sleep(0.02)


def forgotten_barrier():
    with member() as m:
        world = m.communicator()
        if world.rank == 1:
            world.receive(0)
        else:
            m.barrier()


def mutual_receives():
    with member() as m:
        world = m.communicator()
        world.receive(1 - world.rank, 7)


def slow_rank():
    with member() as m:
        if m.rank == 1:
            await_file("never")
        m.allreduce(1, operator.add)


def computing_worker():
    """With a receive open, the worker first sleeps and then computes, each until a file appears."""
    with member() as m:
        world = m.communicator()
        if world.rank == 0:
            print(world.receive().data)
            world.send(1, 0, "stop")
        else:
            listener = threading.Thread(target=world.receive)
            listener.start()
            await_file("compute")
            while not os.path.exists("go-on"):
                pass
            world.send(0, 0, "result")
            listener.join()


def warned():
    for number in (signal.SIGTERM, signal.SIGUSR2):
        signal.signal(number, lambda *_: None)
    stopping = threading.Event()
    with member(on_event=lambda event: event["type"] == "stopping" and stopping.set()) as m:
        for name in "abc":
            m.publish(f"{name}{m.rank}", f"{name}{m.rank}")
        outcomes = []
        for item in m.items():
            open(f"holds-{m.rank}", "w").close()
            stopping.wait()
            outcomes.append(item.complete())
        open(f"ended-loop-{m.rank}", "w").close()
        await_file("go-on")
        assert m.claim() is None
        print(m.exchange(outcomes))
    print(m.exit_code)


def warned_while_waiting():
    signal.signal(signal.SIGTERM, lambda *_: None)
    with member() as m:
        open("joined", "w").close()
        print(failure_of(m.receive).code)


def fail_fast():
    with member(fail_fast=True) as m:
        m.barrier()
        if m.rank == 1:
            await_file("computing")
            raise SystemExit(3)
        open("computing", "w").close()
        while m._lines.gone is None:
            time.sleep(0.02)
        print(failure_of(m.barrier).text)


def first_collective():
    with member() as first:
        assert first.size == 1
        with warnings.catch_warnings(record=True) as caught, member() as second:
            assert "already has an open Master" in str(caught[0].message)
            assert caught[0].filename == __file__
            while first.view != second.view:
                time.sleep(0.02)
            assert first.rank == 0
            assert failure_of(first.allreduce, 1, operator.add).reason == "view"
            assert failure_of(first.communicator().receive, 2).code == "E_USAGE"
            assert "invalid rank -1" in failure_of(first.communicator().receive, -1).text


def options():
    assert "member_ttl" in inspect.signature(flockstep.Master).parameters
    error = failure_of(member, max_atempts=2)
    assert error.code == "E_USAGE" and "max-atempts" in error.text, error
    for name in "ab":
        os.mkdir(name)
        with open(f"{name}/{name}", "w") as file:
            file.write(name)
    with member(input=["a", "b"], timeout=[600, 900]) as m:
        assert failure_of(m.stop, "typo").code == failure_of(m.hold, 1).code == "E_USAGE"
        m.hold(None)
        with warnings.catch_warnings(record=True) as caught:
            (batched,) = itertools.islice(m.items(), 1)
            for _, kept in enumerate(m.items()):
                break
            while not caught:
                time.sleep(0.02)
            assert "still holds an item" in str(caught[0].message)
        assert [batched.complete(), kept.complete()] == ["published"] * 2


globals()[sys.argv[1]]()
