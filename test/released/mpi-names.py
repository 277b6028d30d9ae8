"""Prints the names of `mpi4py` in a rank of flockstep.mpi, with their members and parameters.

Given a list that it has printed, it looks up only the names in that list, as a program would. So it
does not matter where a name is defined, or whether it is loaded on first use.
"""
import concurrent.futures
import inspect
import sys

import mpi4py.futures
import mpi4py.run
from mpi4py import MPI

MODULES = {"mpi4py": mpi4py, "MPI": MPI, "futures": mpi4py.futures}
NOT_IN_ALL = {
    "mpi4py": ["Rc", "__version__", "futures", "get_config", "get_include", "rc", "run"],
    "MPI": ["_typedict"],
}
# Of any other class, only the name is promised: its use is refused, or Python defines it.
INSTANCES = {
    "mpi4py.Rc": mpi4py.rc,
    "MPI.Comm": MPI.COMM_WORLD,
    "MPI.Datatype": MPI.INT,
    "MPI.Errhandler": MPI.ERRORS_RETURN,
    "MPI.Exception": MPI.Exception(),
    "MPI.Group": MPI.COMM_WORLD.Get_group(),
    "MPI.Message": MPI.MESSAGE_NO_PROC,
    "MPI.Op": MPI.SUM,
    "MPI.Pickle": MPI.pickle,
    "MPI.Request": MPI.REQUEST_NULL,
    "MPI.Status": MPI.Status(),
    "futures.MPICommExecutor": mpi4py.futures.MPICommExecutor(),
    "futures.MPIPoolExecutor": mpi4py.futures.MPIPoolExecutor(),
}
SPECIAL_MEMBERS = ("__bool__", "__call__", "__enter__", "__exit__", "__int__", "_max_workers")
# mpi4py does not have these. They serve the private modules.
INTERNAL = ("MPI.Datatype.code", "MPI.Datatype.layout", "MPI.Op.fold_for", "MPI.Exception text")
# These grow with what is provided.
OPEN_VALUES = ("MPI.VERSION", "MPI.SUBVERSION", "MPI.ERR_LASTCODE")
BASES = (MPI.Comm, RuntimeError, concurrent.futures.Executor)


def all_paths():
    for prefix, module in MODULES.items():
        for name in [*module.__all__, *NOT_IN_ALL.get(prefix, ())]:
            yield f"{prefix}.{name}"
    for prefix, instance in INSTANCES.items():
        # The members of a built-in exception depend on the version of Python.
        for name in set(dir(instance)) - set(dir(RuntimeError)):
            if name[0] != "_" or name in SPECIAL_MEMBERS:
                yield f"{prefix}.{name}"


def look_up(path):
    owner, _, name = path.rpartition(".")
    return getattr({**MODULES, **INSTANCES}[owner], name)


def show_parameters(path, function, skipped=0):
    """Named parameters may replace `*args` and `**kwargs`, so mpi-calls.py covers those."""
    for place, each in enumerate(list(inspect.signature(function).parameters.values())[skipped:]):
        if f"{path} {each.name}" in INTERNAL:
            continue
        if each.kind in (each.POSITIONAL_ONLY, each.POSITIONAL_OR_KEYWORD):
            print(path, each.name, f"position-{place}")
        if each.kind in (each.POSITIONAL_OR_KEYWORD, each.KEYWORD_ONLY):
            print(path, each.name)
        if each.default is not each.empty:
            print(path, each.name, "optional")


def show_class(path, kind):
    for base in BASES:
        if kind is not base and issubclass(kind, base):
            print(path, "extends", base.__name__)
    for constructor in filter(inspect.isfunction, (kind.__new__, kind.__init__)):
        show_parameters(path, constructor, skipped=1)


def show(path, value):
    print(path)
    owner, _, name = path.rpartition(".")
    if path in INSTANCES or path == "MPI.Intracomm":
        show_class(path, value)
    elif name[0] == "_" or owner == "futures" or path in OPEN_VALUES:
        return
    elif inspect.isroutine(value):
        print(path, "callable")
        if owner in INSTANCES and getattr(value, "__self__", None) is not INSTANCES[owner]:
            print(path, "static")
        show_parameters(path, value)
    elif owner == "MPI" and isinstance(value, int):
        print(path, "=", int(value))
    elif owner == "MPI":
        for kind in type(value).__mro__:
            if getattr(MPI, kind.__name__, None) is kind:
                print(path, "is", kind.__name__)


if len(sys.argv) > 1:
    with open(sys.argv[1]) as rows:
        paths = {row.split()[0] for row in rows}
else:
    paths = set(all_paths()).difference(INTERNAL)
# An executor that is shut down can tell its number of workers without a pool.
INSTANCES["futures.MPIPoolExecutor"].shutdown()
for path in sorted(paths):
    try:
        value = look_up(path)
    except AttributeError:
        continue
    show(path, value)
