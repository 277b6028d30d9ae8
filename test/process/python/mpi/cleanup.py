"""Communicates while the interpreter exits, with a file and a window open. It needs three ranks."""
import atexit

# It runs after any handler that importing mpi4py registers.
atexit.register(lambda: log.write("handler"))

import array  # noqa: E402
import logging  # noqa: E402
import sys  # noqa: E402
import threading  # noqa: E402
import time  # noqa: E402

from mpi4py import MPI  # noqa: E402

comm = MPI.COMM_WORLD
rank = comm.rank


class Log:
    def __init__(self):
        self.file = MPI.File.Open(comm, "log", MPI.MODE_WRONLY | MPI.MODE_CREATE)
        self.window = MPI.Win.Create(array.array("i", [40 + rank]), comm=comm)

    def write(self, text):
        self.file.Write_shared(f"{text} {rank}\n".encode())

    def __del__(self):
        if rank == 2:
            comm.send("late", 1)
            seen = array.array("i", [0])
            self.window.Lock(0)
            self.window.Get(seen, 0)
            self.window.Unlock(0)
            self.write(f"window {seen[0]} read by")
        self.write("finalizer")
        self.file.Close()
        if rank == 2:
            # The other ranks have nothing left to do, except to serve the window. After a second,
            # they report what their threads wait for.
            time.sleep(1.5)
            self.window.Lock(1)
            self.window.Get(seen, 1)
            self.window.Unlock(1)
            print(seen[0])


log = Log()
if "held" in sys.argv:
    # With this, the program's globals outlive the interpreter's garbage collection.
    logging.getLogger().addFilter(lambda _: True)
if rank == 1:
    log.write(comm.recv(source=2))
# The interpreter freezes this thread within its call.
threading.Thread(target=comm.recv, kwargs={"tag": 9}, daemon=True).start()
