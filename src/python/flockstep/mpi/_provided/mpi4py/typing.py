"""The names of `mpi4py.typing`, for annotations that are evaluated at run time."""
import importlib
from typing import Any, Protocol, Sequence, SupportsIndex, TypeVar, Union

from flockstep.mpi._rank.datatypes import Datatype
from flockstep.mpi._rank.exporters import BottomType, InPlaceType

__all__ = [
    "Aint", "Bottom", "BufSpec", "BufSpecB", "BufSpecV", "BufSpecW", "Buffer", "Count", "Displ",
    "InPlace", "Offset", "SupportsBuffer", "SupportsCAI", "SupportsDLPack", "TargetSpec",
    "TypeSpec",
]

# As in mpi4py, importing this module initializes MPI.
importlib.import_module("mpi4py.MPI")


class SupportsBuffer(Protocol):
    def __buffer__(self, flags: int, /) -> memoryview: ...


class SupportsDLPack(Protocol):
    def __dlpack__(self, /, *, stream: Any = None) -> object: ...

    def __dlpack_device__(self) -> tuple[int, int]: ...


class SupportsCAI(Protocol):
    @property
    def __cuda_array_interface__(self) -> dict[str, Any]: ...


Buffer = Union[SupportsBuffer, SupportsDLPack, SupportsCAI]
Bottom = Union[BottomType, None]
InPlace = Union[InPlaceType, None]
Aint = Count = Displ = Offset = SupportsIndex
TypeSpec = Union[Datatype, str]

# A specification is a buffer, followed by optional counts, displacements and datatypes.
_Listed = Union[tuple[Any, ...], list[Any]]
BufSpec = Union[Buffer, _Listed]
BufSpecB = BufSpecV = BufSpec
BufSpecW = Sequence[Any]
TargetSpec = Union[SupportsIndex, _Listed]

S = TypeVar("S")
T = TypeVar("T")
U = TypeVar("U")
V = TypeVar("V")
