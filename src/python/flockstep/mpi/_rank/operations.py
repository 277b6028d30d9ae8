"""The operations of reductions, on objects and on buffers."""
from __future__ import annotations

import array
import functools
import importlib
import operator
import struct
import sys
from collections.abc import Callable, Sequence
from typing import Any, NamedTuple

from .._frames import Bytes
from .buffers import operands_of
from .constants import ERR_OP, ERR_TRUNCATE
from .datatypes import Datatype, code_of, definition_of, layout_of
from .errors import MpiError, Unsupported
from .numbering import Numbered

_INTEGERS = "bBhHiIlLqQ"
_REALS = "efdg"
_COMPLEX = "FDG"
# The standard library cannot compute with these.
_NEED_NUMPY = "egFDG"
_PAIRS = "pairs"


def _locate(is_better: Callable[[Any, Any], bool], left: Any, right: Any) -> tuple[Any, Any]:
    """Of two equal values, the one with the lower index wins."""
    (value, index), (other, other_index) = left, right
    if is_better(other, value) or (not is_better(value, other) and other_index < index):
        return other, other_index
    return value, index


class _Kind(NamedTuple):
    on_objects: Callable[[Any, Any], Any]
    # NumPy's name, and the codes of the datatypes that MPI allows.
    ufunc: str = ""
    codes: str = ""


_KINDS = {
    "MAX": _Kind(max, "maximum", _INTEGERS + _REALS),
    "MIN": _Kind(min, "minimum", _INTEGERS + _REALS),
    "SUM": _Kind(operator.add, "add", _INTEGERS + _REALS + _COMPLEX),
    "PROD": _Kind(operator.mul, "multiply", _INTEGERS + _REALS + _COMPLEX),
    "LAND": _Kind(lambda left, right: bool(left) and bool(right), "logical_and", _INTEGERS + "?"),
    "LOR": _Kind(lambda left, right: bool(left) or bool(right), "logical_or", _INTEGERS + "?"),
    "LXOR": _Kind(lambda left, right: bool(left) != bool(right), "logical_xor", _INTEGERS + "?"),
    "BAND": _Kind(operator.and_, "bitwise_and", _INTEGERS),
    "BOR": _Kind(operator.or_, "bitwise_or", _INTEGERS),
    "BXOR": _Kind(operator.xor, "bitwise_xor", _INTEGERS),
    "MAXLOC": _Kind(functools.partial(_locate, operator.gt), codes=_PAIRS),
    "MINLOC": _Kind(functools.partial(_locate, operator.lt), codes=_PAIRS),
    "REPLACE": _Kind(lambda _, right: right),
    "NO_OP": _Kind(lambda left, _: left),
}


class Op(Numbered):
    def __init__(self, op: Op | None = None) -> None:
        # The name of a predefined operation, a program's function, or None.
        self._what: Any = None if op is None else op._what
        self.is_commutative: bool = op is None or op.is_commutative
        self._token: object = object() if op is None else op._token

    @classmethod
    def Create(cls, function: Callable[..., Any], commute: bool = False) -> Op:
        op = cls()
        op._what, op.is_commutative = function, bool(commute)
        return op

    def Free(self) -> None:
        if self.is_predefined:
            raise MpiError(ERR_OP, "a predefined operation cannot be freed")
        self._what = None

    def free(self) -> None:
        if not self.is_predefined:
            self.Free()

    def Is_commutative(self) -> bool:
        return self.is_commutative

    def Reduce_local(self, inbuf: object, inoutbuf: object) -> None:
        left, right = operands_of(inbuf, inoutbuf)
        right.write(self.fold_for(left.datatype)([left.read(), right.read()]))

    @property
    def is_predefined(self) -> bool:
        return not callable(self._what)

    def __call__(self, left: Any, right: Any) -> Any:
        if callable(self._what):
            return self._what(left, right, None)
        return self._kind().on_objects(left, right)

    def __bool__(self) -> bool:
        return self._what is not None

    def __eq__(self, other: object) -> bool:
        return isinstance(other, Op) and self._what == other._what

    def __hash__(self) -> int:
        return hash(self._what)

    def __repr__(self) -> str:
        return f"MPI.{self._what or 'OP_NULL'}" if self.is_predefined else "MPI.Op.Create(...)"

    def fold_for(self, datatype: Datatype) -> Callable[[Sequence[Bytes]], Bytes]:
        """It combines packed values. Every rank raises if the operation does not fit the type."""
        code = code_of(datatype)
        combine: Callable[[Sequence[Bytes]], Bytes]
        if callable(self._what):
            combine = functools.partial(_by_program, self._what, datatype)
        elif self._kind().codes == _PAIRS and len(code) > 1:
            if code[0] in _NEED_NUMPY:
                raise Unsupported(f"{self!r} of MPI.LONG_DOUBLE_INT")
            combine = functools.partial(_of_pairs, self._kind(), f"={code}")
        elif self._kind().codes == _PAIRS or len(code) != 1 or code not in self._kind().codes:
            raise MpiError(ERR_OP, f"{self!r} is not defined for {datatype!r}")
        elif "numpy" in sys.modules or code in _NEED_NUMPY:
            combine = functools.partial(_with_numpy, self._kind(), code)
        else:
            combine = functools.partial(_without_numpy, self._kind(), code)
        return functools.partial(_fold, combine)

    def _identity(self) -> object:
        return self._token

    def _kind(self) -> _Kind:
        if self._what is None:
            raise MpiError(ERR_OP, "OP_NULL is not a valid operation")
        return _KINDS[self._what]


def _fold(combine: Callable[[Sequence[Bytes]], Bytes], values: Sequence[Bytes]) -> Bytes:
    lengths = sorted(set(map(len, values)))
    if len(lengths) > 1:
        text = f"reduction buffers differ across ranks: {lengths[0]} and {lengths[-1]} bytes"
        raise MpiError(ERR_TRUNCATE, text)
    return values[0] if len(values) == 1 or lengths == [0] else combine(values)


def _by_program(function: Callable[..., Any], datatype: Datatype, values: Sequence[Bytes]) -> Bytes:
    from .memory import buffer

    def combine(left: Bytes, total: Bytes) -> None:
        function(buffer(left), buffer(total), datatype)

    if not definition_of(datatype).is_dense:
        return _by_program_with_gaps(combine, datatype, values)
    total = bytearray(values[0])
    for value in values[1:]:
        left, total = total, bytearray(value)
        combine(left, total)
    return total


def _by_program_with_gaps(
    combine: Callable[[Bytes, Bytes], None], datatype: Datatype, values: Sequence[Bytes]
) -> Bytes:
    """The function gets the elements as they lie in the program's memory, a whole extent each."""
    count = len(values[0]) // datatype.size
    layout = layout_of(datatype).repeated(count)
    origin, length = max(0, -layout.true_lb), max(0, count * datatype.extent, layout.true_ub)

    def unpacked(value: Bytes) -> memoryview:
        memory = memoryview(bytearray(origin + length))
        layout.unpack(memory, value, origin)
        return memory

    total = unpacked(values[0])
    for value in values[1:]:
        left, total = total, unpacked(value)
        combine(left[origin:], total[origin:])
    return layout.pack(total, origin)


def _of_pairs(kind: _Kind, code: str, values: Sequence[Bytes]) -> Bytes:
    columns = zip(*(struct.iter_unpack(code, value) for value in values))
    return b"".join(struct.pack(code, *functools.reduce(kind.on_objects, each)) for each in columns)


def _with_numpy(kind: _Kind, code: str, values: Sequence[Bytes]) -> Bytes:
    numpy = importlib.import_module("numpy")
    result = bytearray(values[0])
    total = numpy.frombuffer(result, code)
    with numpy.errstate(all="ignore"):
        for value in values[1:]:
            getattr(numpy, kind.ufunc)(total, numpy.frombuffer(value, code), out=total)
    return result


def _without_numpy(kind: _Kind, code: str, values: Sequence[Bytes]) -> Bytes:
    """Each step is rounded or wraps around, as in C."""
    code = "B" if code == "?" else code
    total = bytes(values[0])
    for value in values[1:]:
        numbers = map(kind.on_objects, array.array(code, total), array.array(code, bytes(value)))
        if code in _INTEGERS:
            mask = (1 << 8 * struct.calcsize(code)) - 1
            total = array.array(code.upper(), (number & mask for number in numbers)).tobytes()
        else:
            total = array.array(code, numbers).tobytes()
    return total


def _predefined(name: str) -> Op:
    op = Op()
    op._what, op.is_commutative = name, name not in ("REPLACE", "NO_OP")
    return op


OPERATIONS = {"OP_NULL": Op(), **{name: _predefined(name) for name in _KINDS}}
SUM = OPERATIONS["SUM"]
