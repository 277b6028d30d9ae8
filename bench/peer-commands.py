"""Runs a command on each file of a list with Dask, Parsl or TaskVine, and prints the outputs.

    python3 peer-commands.py TOOL WORKERS LIST DIRECTORY COMMAND...

LIST has paths separated by zero bytes. The tool keeps its own files in DIRECTORY.
"""
from __future__ import annotations

import os
import shlex
import subprocess
import sys
from importlib import import_module
from pathlib import Path

LOOPBACK = '127.0.0.1'


def with_dask(commands: list[list[str]], workers: int) -> list[bytes]:
    distributed = import_module('distributed')
    with distributed.Client(n_workers=workers, threads_per_worker=1, host=LOOPBACK,
                            dashboard_address=None, local_directory='.') as client:
        return list(client.gather(client.map(subprocess.check_output, commands, pure=False)))


def with_parsl(commands: list[list[str]], workers: int) -> list[bytes]:
    parsl = import_module('parsl')
    executor = parsl.HighThroughputExecutor(address=LOOPBACK, max_workers_per_node=workers)
    with parsl.load(parsl.Config(executors=[executor], initialize_logging=False)):
        app = parsl.python_app(subprocess.check_output)
        futures = [app(command) for command in commands]
        return [future.result() for future in futures]


def with_taskvine(commands: list[list[str]], workers: int) -> list[bytes]:
    vine = import_module('ndcctools.taskvine')
    manager = vine.Manager(port=0)
    worker = subprocess.Popen(['vine_worker', f'--cores={workers}', '--workspace=worker',
                               LOOPBACK, str(manager.port)], stdout=subprocess.DEVNULL)
    outputs = []
    try:
        for command in commands:
            manager.submit(vine.Task(shlex.join(command), cores=1))
        while not manager.empty():
            task = manager.wait(5)
            if task is None:
                continue
            if not task.successful():
                sys.exit(f'{task.command}: {task.result}')
            outputs.append((task.output or '').encode())
    finally:
        worker.terminate()
        worker.wait()
    return outputs


def main(tool: str, workers: str, listed: str, directory: str, *command: str) -> None:
    paths = Path(listed).read_text().split('\0')
    commands = [[*command, os.path.abspath(path)] for path in paths]
    os.chdir(directory)
    run = {'Dask': with_dask, 'Parsl': with_parsl, 'TaskVine': with_taskvine}[tool]
    outputs = run(commands, int(workers))
    if len(outputs) != len(commands):
        sys.exit(f'{len(outputs)} outputs of {len(commands)} commands')
    sys.stdout.buffer.writelines(outputs)


if __name__ == '__main__':
    main(*sys.argv[1:])
