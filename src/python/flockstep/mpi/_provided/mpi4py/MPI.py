"""The names of `mpi4py.MPI` that flockstep.mpi provides. Any other is refused."""
from __future__ import annotations

import importlib as _importlib
import os as _os
import sys as _sys
from typing import Any as _Any

from flockstep.mpi._rank import cartesian as _cartesian
from flockstep.mpi._rank import communicators as _communicators
from flockstep.mpi._rank import constants as _constants
from flockstep.mpi._rank import datatypes as _datatypes
from flockstep.mpi._rank import environment as _environment
from flockstep.mpi._rank import error_handlers as _error_handlers
from flockstep.mpi._rank import errors as _errors
from flockstep.mpi._rank import exporters as _exporters
from flockstep.mpi._rank import groups as _groups
from flockstep.mpi._rank import messages as _messages
from flockstep.mpi._rank import numbering as _numbering
from flockstep.mpi._rank import operations as _operations
from flockstep.mpi._rank import persistent as _persistent
from flockstep.mpi._rank import pickling as _pickling
from flockstep.mpi._rank import refused as _refused
from flockstep.mpi._rank import requests as _requests
from flockstep.mpi._rank import status as _status
from flockstep.mpi._rank import variables as _variables

_EXPORTED = {
    _cartesian: "Compute_dims",
    _communicators: (
        "Cartcomm Comm Distgraphcomm Graphcomm Intercomm Intracomm Topocomm "
        "COMM_NULL COMM_SELF COMM_WORLD"
    ),
    _constants: " ".join(filter(str.isupper, vars(_constants))),
    _datatypes: "Datatype",
    _environment: (
        "Attach_buffer Detach_buffer Finalize Get_abi_version Get_library_version "
        "Get_processor_name Get_version Init Init_thread Is_finalized Is_initialized "
        "Is_thread_main Pcontrol Query_thread Wtick Wtime get_vendor"
    ),
    _error_handlers: "Errhandler",
    _errors: "Get_error_class Get_error_string",
    _exporters: "BottomType BufferAutomaticType InPlaceType BOTTOM BUFFER_AUTOMATIC IN_PLACE",
    _groups: "Group GROUP_EMPTY GROUP_NULL",
    _messages: "Message MESSAGE_NO_PROC MESSAGE_NULL",
    _operations: "Op",
    _persistent: "Prequest",
    _pickling: "Pickle pickle",
    _requests: "Request",
    _status: "Status",
}
# These modules are imported when a program first uses one of their names.
_LAZY = {
    "addresses": "Aint_add Aint_diff Get_address",
    "files.file": "File FILE_NULL",
    "info": "Info INFO_ENV INFO_NULL",
    "memory": "Alloc_mem Free_mem buffer memory",
    "windows.win": "Win WIN_NULL",
}
_MODULE_OF = {name: module for module, names in _LAZY.items() for name in names.split()}
_NAMES: dict[str, _Any] = {
    **{name: vars(module)[name] for module, names in _EXPORTED.items() for name in names.split()},
    **_datatypes.DATATYPES,
    **_error_handlers.HANDLERS,
    **_operations.OPERATIONS,
    **_refused.CLASSES,
    "Exception": _errors.MpiError,
    "REQUEST_NULL": _requests.Request(),
    "SESSION_NULL": _refused.CLASSES["Session"](),
}
_C_NAMES = ("__pyx_capi__", "_sizeof")

__all__ = sorted([*_NAMES, *_MODULE_OF])
globals().update(_NAMES)
_numbering.number_predefined(
    each for each in _NAMES.values() if isinstance(each, _numbering.Numbered)
)
# It is not documented, but many programs find the datatype of an array with it.
_typedict = _datatypes.BY_CODE


def _handleof(arg: object) -> int:
    if isinstance(arg, _status.Status):
        return id(arg)
    if not isinstance(arg, _numbering.Numbered):
        raise TypeError(f"expecting an MPI object, got {type(arg).__name__}")
    return _numbering.Numbered.toint(arg)


def _addressof(arg: object) -> int:
    """Returns a key for a datatype or an operation. Only compiled code needs other addresses."""
    if not isinstance(arg, (_datatypes.Datatype, _operations.Op)):
        raise _errors.UnsupportedName(_errors.refusal_text(*_refused.C_INTERFACE))
    return _handleof(arg)


def __dir__() -> list[str]:
    return sorted({*globals(), *_MODULE_OF})


def __getattr__(name: str) -> _Any:
    if name in _MODULE_OF:
        module = _importlib.import_module(f"flockstep.mpi._rank.{_MODULE_OF[name]}")
        return globals().setdefault(name, getattr(module, name))
    if name in _C_NAMES:
        raise _errors.UnsupportedName(_errors.refusal_text(*_refused.C_INTERFACE))
    raise _errors.refuse_name("MPI", name)


def _initialize(rc: _Any) -> None:
    def setting(name: str) -> str:
        return str(_os.environ.get(f"MPI4PY_RC_{name.upper()}") or getattr(rc, name)).lower()

    off = ("0", "false", "n", "no", "off")
    if _variables.is_checking():
        from flockstep.mpi._rank.checks import install

        install(_sys.modules[__name__], setting("irecv_bufsz"))
    _error_handlers.set_default(setting("errors"))
    if setting("initialize") not in off:
        level = "single" if setting("threads") in off else setting("thread_level")
        _environment.Init_thread(_NAMES[f"THREAD_{level.upper()}"])


_initialize(_sys.modules["mpi4py"].rc)
