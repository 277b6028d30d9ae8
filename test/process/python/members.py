"""The Python members of python-group.test.ts. Usage: members.py PROGRAM PLAN."""
import array
import contextlib
import json
import operator
import os
import signal
import sys
import threading
import time

import flockstep


def member(**more):
    return flockstep.Master("coordination", "out", **json.loads(sys.argv[2]), **more)


def failure_of(function, *arguments):
    try:
        value = function(*arguments)
    except flockstep.FlockstepError as error:
        return error.code, error.reason
    raise AssertionError(f"{function.__name__} has returned {value!r}")


def text_of_failure(function):
    try:
        return f"it has returned {function()!r}"
    except flockstep.FlockstepError as error:
        return str(error)


def check(got, expected):
    assert repr(got) == repr(expected), repr(got)[:1000]


def beside_typescript():
    import numpy

    def fail(_arguments, _source):
        raise ValueError("not today")

    with member(serve={"sumOf": lambda numbers, _: numbers.sum(), "always_fails": fail}) as m:
        ramp = numpy.arange(2_500_000, dtype="float64")
        assert (m.allreduce(ramp, operator.add) == ramp + 0.5).all()
        check(m.scatter([ramp[:6].reshape(2, 3), ramp[:9000]]).shape, (2, 3))
        check(m.scatter(None, root=1), {"share": b"\0"})
        m.send(m.members[1], 1, {"ramp": ramp[::2]})
        message = m.receive(m.members[1])
        assert message == (1, 2, bytes(100_000)) and message.sender == m.members[1]
        answer = m.call(1, "twice", {"numbers": ramp[:9000]})
        assert (answer["result"] == 2 * ramp[:9000]).all()
        numbers = [time.time_ns() | 1, numpy.random.default_rng().bit_generator.state, -numpy.inf]
        m.broadcast(numbers)
        check(m.broadcast(None, root=1), numbers)
        m.barrier()


def survive():
    with member() as m:
        members, fixed = m.members, m.communicator()
        check(m.allreduce(1000, operator.add), 3000)
        if m.rank == 1:
            m.send(2, 0, "last words")
            os.kill(os.getpid(), signal.SIGKILL)
        while m.size == 3:
            time.sleep(0.02)
        check(failure_of(m.allreduce, 1000, operator.add), ("E_EXCHANGE", "view"))
        group = m.recover()
        check(group[:3], (fixed.rank // 2, 2, members[::2]))
        check(([gone[:2] for gone in group.gone], group.joined), ([(members[1], 1)], ()))
        check((m.id, m.allreduce(1000, operator.add)), (members[fixed.rank], 2000))
        if fixed.rank == 0:
            fixed.send(2, 0, (1.0,))
        else:
            check([fixed.receive(source).data for source in (1, 0)], ["last words", (1.0,)])
        m.barrier()


def own_values():
    opened = []
    sys.addaudithook(lambda event, details: event == "open" and opened.append(details[:2]))
    with member() as m:
        values = [bytearray([rank]) * 50_000 for rank in (0, 1)]
        own = values[m.rank].copy()
        assert m.allreduce(own, operator.iadd) == values[0] + values[1]
        assert m.exchange(own) == values
        assert m.gather(own, root=1) == [None, values][m.rank]
        assert m.scatter(values, root=1) == own
        read = [path for path, mode in opened if mode == "r" and str(path).endswith(".value")]
        check([m.id in path for path in read], [False] * 3)


def fail_rounds():
    with member() as m:
        refusal = failure_of(m.gather, [{1}, 1][m.rank])
        check(refusal[0], ["E_USAGE", "E_EXCHANGE"][m.rank])
        check(failure_of(m.barrier), ("E_EXCHANGE", "broken"))
        check(m.recover().gone, ())
        if m.rank == 0:
            for waits in (m.receive, m.barrier):
                interrupt(waits)
            m.send(1, 0, "interrupted")
            check(m.receive(deadline=60).data, "for the second receive")
        else:
            m.receive()
            m.send(0, 0, "for the second receive")
        check(failure_of(m.barrier)[0], "E_EXCHANGE")
        m.recover()
        sent = {"b": 1, "a": [2.0, {3: None}]}
        check(m.exchange(sent), [sent, sent])
        check(m.exchange({"b": 1, "a": 2}), [{"b": 1, "a": 2}] * 2)


def finish():
    with member() as m:
        fixed, view = m.communicator(), m.view
        m.barrier()
        if fixed.rank == 3:
            sys.exit(0)
        if fixed.rank == 2:
            fixed.receive(0)
            sys.exit(3)
        while m.view == view:
            time.sleep(0.02)
        check((m.rank, m.size), (fixed.rank, 4))
        if fixed.rank == 1:
            fixed.receive(0)
            return
        check(failure_of(fixed.receive, None, None, 1), ("E_EXCHANGE", "deadline"))
        fixed.send(2, 0, None)
        check(failure_of(fixed.receive, None, None, 60), ("E_EXCHANGE", "view"))
        fixed.send(1, 0, None)


def interrupt(waits):
    """Presses Ctrl-C once the main thread waits for the agent's answer."""
    main = threading.get_ident()

    def press():
        while "answers" not in sys._current_frames()[main].f_locals:
            time.sleep(0.01)
        signal.pthread_kill(main, signal.SIGINT)

    signal.signal(signal.SIGINT, signal.default_int_handler)
    threading.Thread(target=press).start()
    try:
        waits()
    except KeyboardInterrupt:
        return
    raise AssertionError("the wait has ended by itself")


def beside_json_client():
    """Rank 0 imitates a client that reads no packed values."""
    if json.loads(sys.argv[2])["rank"] == 0:
        flockstep.Master._TRAITS = {**flockstep.Master._TRAITS, "readsPacked": False}
    with member() as m:
        large = ["x" * 100_000, m.rank]
        assert [rank for _, rank in m.exchange(large)] == [0, 1]
        for unfit in (float("inf"), 2**60 + 1):
            if m.rank == 1:
                m.send(0, 0, unfit)
            else:
                assert "this client reads only JSON" in text_of_failure(m.receive)
        m.barrier()


def keep_effects():
    def take(tickets, arguments, _source):
        tickets.append(arguments["name"])
        return len(tickets), tickets

    def write(text, mark):
        with open(f"mark-{mark}", "w") as file:
            file.write(text)

    def is_written(text, mark):
        return text == "noted before" or os.path.exists(f"mark-{mark}")

    note = flockstep.Marked(lambda text, _: (array.array("b", [1]), text), write, is_written)
    swap = flockstep.Journal(None, lambda state, value, _: (state, value))
    with member(serve={"take": flockstep.Journal([], take), "note": note, "swap": swap}) as m:
        swapped = [m.call(0, "swap", value)["result"] for value in (1.0, {"2": -0.0, "1": 1}, None)]
        assert repr(swapped) == "[None, 1.0, {'2': -0.0, '1': 1}]", swapped
        tickets = [m.call(m.id, "take", {"name": name})["result"] for name in "ab"]
        for text in ("noted", "noted before"):
            check(m.call(0, "note", text)["result"], array.array("b", [1]))
        check(m.call(0, "take", {"name": b"no JSON"})["ok"], False)
        print(tickets)


def leave_loop():
    with member(max_attempts=2) as m:
        m.publish("a", "1")
        try:
            for item in m.items():
                raise ValueError
        except ValueError:
            pass
        check([(item.token, item.complete()) for item in m.items()], [(2, "published")])


def fail_fast():
    with member(fail_fast=True) as m:
        check(m.exchange(int(os.environ["OMPI_COMM_WORLD_RANK"])), [0, 1])
        if m.rank == 1:
            while not os.path.exists("exchanged"):
                time.sleep(0.02)
            os.kill(os.getpid(), signal.SIGKILL)
        os.mkdir("exchanged")
        while m.exit_code is None and m.size == 2:
            time.sleep(0.02)
        check((m.exit_code, m.size), (75, 2))


def reduce_large():
    calls, opened = [], []

    def note_read(event, arguments):
        if event == "open" and str(arguments[0]).endswith(".value") and "r" in arguments[1]:
            opened.append(arguments[0])

    sys.addaudithook(note_read)

    def join_texts(left, right):
        calls.append(None)
        return left + right

    with member() as m:
        text = "abc"[m.rank] * 40_000
        joined, rank = "a" * 40_000 + "b" * 40_000 + "c" * 40_000, m.rank
        for reducer in (operator.add, lambda left, right: "".join(map(str, [left, right]))):
            opened.clear()
            assert m.allreduce(text, reducer) == joined
            check(len(opened), 2 if rank == 0 else 1)
        assert m.allreduce(text, join_texts) == joined
        check(len(calls), 2)
        check(m.allreduce(text, lambda *_: rank), rank)
        check(m.allreduce(text, lambda *_: {1}), {1})
        check(m.allreduce(text, min if m.rank == 0 else max)[0], "a" if m.rank == 0 else "c")
        with contextlib.suppress(ZeroDivisionError):
            check(m.allreduce(text, lambda *_: 1 / 0), "an exception")
        with contextlib.suppress(ImportError):
            import numpy

            numpy.random.seed(rank)
            drawn = m.allreduce(text, lambda *_: numpy.random.random())
            check(drawn, float(numpy.random.RandomState(rank).random(2)[1]))
            with numpy.errstate(all="raise" if rank == 1 else "ignore"):
                with contextlib.suppress(FloatingPointError):
                    m.allreduce(numpy.ones(9_000), lambda left, right: (left + right) / 0)
                    assert rank != 1
        m.barrier()


def count_in_rounds():
    """Prints the last state. Only the `until` of rank 0 knows the limit."""
    limit, by = json.loads(os.environ["ROUNDS"])
    with member() as m:

        def step(state, rank, size):
            if rank == 1 and state == 2 and os.path.exists("broken"):
                raise KeyError("no such point")
            return state + m.allreduce(by, operator.add) // size

        try:
            print(m.iterate(0, step, until=lambda it: m.rank > 0 or it >= limit, version=by))
        except flockstep.IterationError as error:
            print(error.rank, error.name, error.__cause__ is not None)
        except flockstep.FlockstepError as error:
            print(error.code)
        m.barrier()


def tell_steps_apart():
    """Prints the last state of each of two lambdas on one line, and of two default values."""
    steps = [lambda it, *_: it + 1, lambda it, *_: it + 2]
    steps += [lambda it, *_, by=by: it + by for by in (3, 4)]
    with member() as m:
        print(m.iterate(0, steps[int(os.environ["STEP"])], until=bool))


globals()[sys.argv[1]]()
