"""Predefined operations on datatypes and arrays that they do not fit."""
from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from ..._frames import Bytes
from ..buffers import Buffer
from ..datatypes import BY_CODE, Datatype, code_of
from ..operations import OPERATIONS, Op
from ..rounds import Fold
from .arrays import Element, array_in, element_of, is_opaque
from .calls import Call, Kind, current, within
from .dtypes import DTYPE_DIFFERS, WIDTH_DIFFERS, describe_mismatch
from .hooks import hook
from .reports import Mistake, fail, warn, with_rank

_DERIVED = Mistake(
    "a predefined operation cannot be used with a derived datatype",
    "a real MPI rejects this call with MPI_ERR_OP",
    "pass the base type, such as MPI.DOUBLE, with a larger count, or define your own operation "
    "with MPI.Op.Create",
)
_OPAQUE = Mistake(
    "a reduction uses a tensor dtype that MPI does not support, such as bfloat16",
    "MPI rejects it with MPI_ERR_OP, or computes garbage from the individual bytes",
    "convert the tensor to float32 first",
)
_INTEGERS_AS_FLOATS = WIDTH_DIFFERS._replace(what="reduces integers as floating-point numbers")
# Their result does not depend on where the elements begin.
_BITWISE = [OPERATIONS[name] for name in ("BAND", "BOR", "BXOR")]


@hook(Op, "fold_for")
def _check_operands(fold_for: Any, op: Op, datatype: Datatype) -> Fold:
    fold: Fold = fold_for(op, datatype)
    call = current.call
    if call is None or not op.is_predefined:
        return fold
    # Accumulate allows derived datatypes, and passes their element type to this function.
    if not datatype.is_predefined:
        fail(_DERIVED, with_rank(f"{call.site} with {op!r}"))
    if op not in _BITWISE:
        for region in call.sources[:1] + call.targets[:1]:
            fold = _check_dtype(call, op, region.buffer, fold)
    return fold


def _check_dtype(call: Call, op: Op, buffer: Buffer, fold: Fold) -> Fold:
    if is_opaque(buffer):
        fail(_OPAQUE, with_rank(call.site))
    actual, code = array_in(buffer).element, code_of(buffer.datatype)
    if actual is None or buffer.size == 0:
        return fold
    declared = element_of(buffer.datatype)
    mismatch = describe_mismatch(actual, buffer)
    report = with_rank(f"{call.site} reduces {mismatch} with {op!r}")
    if declared is None:
        if not _fits_bytes_or_pairs(actual, code):
            fail(DTYPE_DIFFERS, report)
        return fold
    # Small integers add up exactly as subnormal numbers. Only a collective shows all operands, and
    # ensures that the result is read as integers too.
    if not (actual.is_integer and (declared.is_integer or call.is_collective)):
        is_wrong_product = op == OPERATIONS["PROD"] and actual.is_complex != declared.is_complex
        if is_wrong_product or not actual.is_like(declared):
            fail(DTYPE_DIFFERS, report)
        return fold
    if code == code_of(BY_CODE[actual.code]):
        return fold
    if not actual.is_like(declared):
        warn(call.site, _INTEGERS_AS_FLOATS if declared.is_float else WIDTH_DIFFERS, mismatch)
    compared = _compared_with_dtype(fold, op, actual, report)
    if call.kind in (Kind.ONE_SIDED, Kind.ATOMIC):
        # The other operand is in the target's window, so the origin's values stand in for it.
        compared([buffer.read()] * 2)
    return compared


def _fits_bytes_or_pairs(actual: Element, code: str) -> bool:
    if len(code) == 1:
        return actual.size == 1
    return any(actual.is_like(Element(each)) for each in code)


def _compared_with_dtype(fold: Fold, op: Op, actual: Element, report: str) -> Fold:
    """Integers reduced as another type often give the right result, so the values decide."""
    with within(None):
        correct = op.fold_for(BY_CODE[actual.code])

    def compared(values: Sequence[Bytes]) -> Bytes:
        result = fold(values)
        if len(result) % actual.size == 0 and result != correct(values):
            fail(DTYPE_DIFFERS, report)
        return result

    return compared
