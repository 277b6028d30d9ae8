"""python python_calls.py TOOL WORKERS CALLS SECONDS: times calls that sleep, and prints JSON.

Every tool has worker processes of one thread, and uses only the loopback interface.
"""
import contextlib
import json
import sys
import time


def call(number, seconds):
    if seconds:
        import time

        time.sleep(seconds)
    return number


@contextlib.contextmanager
def with_flockstep(workers):
    import flockstep

    with flockstep.Executor("out", workers) as pool:
        yield "", lambda *columns: list(pool.map(call, *columns))


@contextlib.contextmanager
def with_dask(workers):
    import distributed

    cluster = distributed.LocalCluster(
        n_workers=workers,
        threads_per_worker=1,
        host="127.0.0.1",
        # The scheduler serves its health pages even without a dashboard.
        scheduler_kwargs={"dashboard": False, "dashboard_address": "127.0.0.1:0"},
        dashboard_address=None,
        local_directory=".",
    )
    with cluster, distributed.Client(cluster) as client:
        yield distributed.__version__, lambda *it: client.gather(client.map(call, *it, pure=False))


@contextlib.contextmanager
def with_parsl(workers):
    import parsl

    executor = parsl.HighThroughputExecutor(address="127.0.0.1", max_workers_per_node=workers)
    config = parsl.Config(executors=[executor], usage_tracking=0, initialize_logging=False)
    with parsl.load(config):
        app = parsl.python_app(call)
        yield parsl.__version__, lambda *it: [future.result() for future in list(map(app, *it))]


def main(tool, workers, calls, seconds):
    began = time.monotonic()
    with globals()[f"with_{tool}"](workers) as (version, run):
        run([-1], [0])
        start_seconds = time.monotonic() - began
        # These calls are slow enough to reach every worker.
        run(range(-4 * workers, 0), [0.2] * 4 * workers)
        began = time.monotonic()
        results = run(range(calls), [seconds] * calls)
        per_second = calls / (time.monotonic() - began)
    assert results == list(range(calls))
    print(json.dumps({"version": version, "startSeconds": start_seconds, "perSecond": per_second}))


if __name__ == "__main__":
    # Every tool can then send the function by its name, which is the cheapest way.
    import python_calls

    python_calls.main(sys.argv[1], int(sys.argv[2]), int(sys.argv[3]), float(sys.argv[4]))
