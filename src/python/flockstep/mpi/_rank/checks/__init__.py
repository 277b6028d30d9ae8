"""`--check`: fails where a common MPI would hang, crash, raise an error or deliver wrong data, and
warns where a program only depends on an implementation's limits.

`install` wraps the public methods, so that each call of the program has a `Call`. Importing a
module hooks the steps that these methods share, so only `--check` imports this package.
"""
from . import files, freed_memory, point_to_point, reductions, spawns  # noqa: F401
from .methods import install

__all__ = ["install"]
