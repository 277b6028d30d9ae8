"""Makes the packed form of a value: one line of JSON, then the bytes of its arrays.

The line has the value as far as JSON can hold it, and a mark for each place where JSON cannot.
A value that would arrive as another is refused.
"""
from __future__ import annotations

import array
import decimal
import json
import math
import pickle
import re
import sys
from typing import Any, Dict, NoReturn

from .._constants import VALUE_BYTES_MAX, VALUE_DEPTH_MAX
from .._flockstep_error import FlockstepError

Json = Dict[str, Any]

# Each element type, with its size and its code for array.array if there is one.
ELEMENTS = {
    "int8": (1, "b"), "int16": (2, "h"), "int32": (4, "i"), "int64": (8, "q"),
    "uint8": (1, "B"), "uint16": (2, "H"), "uint32": (4, "I"), "uint64": (8, "Q"),
    "float16": (2, ""), "float32": (4, "f"), "float64": (8, "d"),
    "bool": (1, ""), "complex64": (8, ""), "complex128": (16, ""),
}

# Python may be set to refuse the decimal digits of a longer integer.
_DECIMAL_BITS_MAX = 2048
# The limit of JavaScript's bigint.
_INTEGER_BITS_MAX = 2**30
# An envelope adds levels of its own to a value, and the agent limits their sum.
_INLINE_DEPTH_MAX = 24
# A subclass of one of these would arrive without its own behaviour.
_BUILT_IN_TYPES = bool, int, float, str, list, tuple, dict, bytes, bytearray, array.array
_SENDABLE_TYPES = frozenset({type(None), *_BUILT_IN_TYPES})
_SURROGATE = re.compile("[\ud800-\udfff]")
_SURROGATE_PAIR = re.compile("[\ud800-\udbff][\udc00-\udfff]")


class Parts:
    """A value taken apart. Raises E_USAGE for a value that would change, or E_BUDGET."""

    def __init__(self, value: object, wrapper: str | None = None, for_digest: bool = False) -> None:
        """With `wrapper`, the parts are those of a dict that has the value under this key.

        With `for_digest`, a subclass counts as its built-in type. Stored digests depend on that.
        """
        self._for_digest = for_digest
        self._own_steps = 0 if wrapper is None else 1
        self._marks: list[Json] = []
        self._arrays: list[memoryview] = []
        self._array_bytes = self._text_bytes = 0
        # The marks of integers whose digits the agent would write again.
        self._spare_marks = 0
        self._path: list[str | int] = []
        # Whether the agent would refuse the JSON, and whether it would write it another way.
        self._is_refused = self._is_rewritten = False
        self._numpy: Any = sys.modules.get("numpy")
        self.json = self._visit(value if wrapper is None else {wrapper: value})
        self._text = _json_bytes(self.json)

    def is_json(self, bytes_max: int) -> bool:
        """Whether the JSON alone, as a part of a request, brings an equal value to the agent."""
        is_plain = not self._is_refused and len(self._marks) == self._spare_marks
        return is_plain and len(self._text) <= bytes_max and b'"__proto__":' not in self._text

    def first_marked_place(self) -> str:
        """The first part that JSON cannot hold, such as `['a'][0]`."""
        return "".join(f"[{key!r}]" for mark in self._marks[:1] for key in mark["path"])

    def is_exact_json(self, bytes_max: int) -> bool:
        return self.is_json(bytes_max) and not self._is_rewritten

    def packed(self) -> list[bytes | memoryview]:
        """The chunks of the packed form. They share the memory of arrays where they can."""
        header = b'{"value":%b,"marks":%b}\n' % (self._text, _json_bytes(self._marks))
        _check_size(len(header) + self._array_bytes)
        return [header, *self._arrays]

    def _visit(self, value: object) -> Any:
        if type(value) not in _SENDABLE_TYPES and not self._for_digest:
            if self._numpy and type(value) is self._numpy.float64:
                self._visit_numpy(value)
                return None
            self._refuse_subclass(value, "a")
        if value is None or isinstance(value, bool):
            return value
        if isinstance(value, float):
            return self._visit_float(value)
        if isinstance(value, int):
            return self._visit_integer(value)
        if isinstance(value, str):
            return self._visit_text(value)
        if isinstance(value, (list, tuple, dict)):
            return self._visit_container(value)
        if isinstance(value, (bytes, bytearray)):
            kind = {"class": "bytearray"} if isinstance(value, bytearray) else {}
            self._mark_bytes(len(value), type="bytes", **kind)
            self._arrays.append(memoryview(value))
        elif isinstance(value, pickle.PickleBuffer):
            self._mark_bytes(value.raw().nbytes, type="bytes", **{"class": "bytearray"})
            self._arrays.append(value.raw())
        elif isinstance(value, array.array):
            self._visit_array(value)
        elif self._numpy and isinstance(value, (self._numpy.ndarray, self._numpy.generic)):
            self._visit_numpy(value)
        else:
            self._refuse(
                f"a {type(value).__name__}", "send dicts, lists, arrays, strings or numbers"
            )
        return None

    def _refuse_subclass(self, value: object, article: str) -> None:
        for base in _BUILT_IN_TYPES:
            if isinstance(value, base):
                self._refuse(f"{article} {type(value).__name__}", f"use a plain {base.__name__}")

    def _visit_float(self, value: float) -> float | str:
        if not math.isfinite(value):
            text = json.dumps(value)
            self._mark(type="float", number=text)
            return text
        if value.is_integer():
            self._is_rewritten = True
        return value

    def _visit_integer(self, value: int) -> int | str:
        """It needs no mark if a double holds it, and JavaScript prints that with these digits."""
        size = abs(int(value))
        if size <= 2**53:
            return value
        if size < 10**21 and decimal.Decimal(repr(float(size))) == size:
            if float(size) == size:
                return value
            self._spare_marks += 1
            self._is_rewritten = True
        if size.bit_length() > _INTEGER_BITS_MAX:
            self._refuse("an integer of more than 128 MiB", "send it as bytes")
        # A reader that ignores `number` gets the digits, or fails to make a float of the text.
        has_digits = size.bit_length() <= _DECIMAL_BITS_MAX
        self._mark(type="integer" if has_digits else "float", number=hex(value))
        return value if has_digits else f"an integer of more than {_DECIMAL_BITS_MAX} bits"

    def _visit_text(self, value: str) -> str:
        # Many references to one string take little memory until they are encoded.
        is_ascii = value.isascii()
        self._text_bytes += len(value if is_ascii else value.encode(errors="replace"))
        _check_size(self._text_bytes + self._array_bytes)
        if not is_ascii and _SURROGATE.search(value):
            self._is_refused = True
            if _SURROGATE_PAIR.search(value):
                self._refuse(
                    "an invalid Unicode string (it contains surrogate code points)",
                    'send it as bytes, using .encode(errors="surrogatepass")',
                )
        return value

    def _visit_container(self, value: list[Any] | tuple[Any, ...] | dict[Any, Any]) -> Any:
        if len(self._path) - self._own_steps >= VALUE_DEPTH_MAX:
            raise FlockstepError(
                "E_USAGE",
                f"the value contains itself, or is nested deeper than {VALUE_DEPTH_MAX} levels",
            )
        if len(self._path) >= _INLINE_DEPTH_MAX:
            self._is_refused = True
        if isinstance(value, dict):
            return self._visit_dict(value)
        if isinstance(value, tuple):
            self._mark(type="tuple")
        return [self._visit_at(index, each) for index, each in enumerate(value)]

    def _visit_dict(self, value: dict[Any, Any]) -> Json:
        visited: Json = {}
        for key, each in value.items():
            text = self._text_of_key(key)
            if text in visited:
                self._refuse(
                    f"a dict with two keys that both convert to the string {text!r}",
                    "use keys of one type",
                )
            visited[text] = self._visit_at(text, each)
        if not all(isinstance(key, str) for key in value):
            self._mark(type="keys", keys=list(value))
        return visited

    def _text_of_key(self, key: object) -> str:
        if type(key) not in _SENDABLE_TYPES and not self._for_digest:
            self._refuse_subclass(key, "a dict with a key of the type")
        if isinstance(key, str):
            # JavaScript moves such keys to the front of their object.
            if key.isdigit():
                self._is_rewritten = True
            return self._visit_text(key)
        if key is None or isinstance(key, int) or (isinstance(key, float) and math.isfinite(key)):
            try:
                return json.dumps(key)
            except ValueError:
                self._refuse("a dict with an integer key that has too many digits", "use hex(key)")
        self._refuse(f"a dict with the key {key!r}", "use strings or finite Python numbers as keys")

    def _visit_at(self, key: str | int, value: object) -> Any:
        self._path.append(key)
        visited = self._visit(value)
        self._path.pop()
        return visited

    def _visit_array(self, value: array.array[Any]) -> None:
        dtype = element_type_of(value.typecode)
        if dtype is None:
            self._refuse("an array of characters", "send it as a string")
        mark = {"dtype": dtype, "shape": [len(value)], "class": f"array{value.typecode}"}
        self._mark_bytes(len(value) * value.itemsize, type="array", **mark)
        if sys.byteorder == "big":
            value = value[:]
            value.byteswap()
        self._arrays.append(memoryview(value).cast("B"))

    def _visit_numpy(self, value: Any) -> None:
        numpy, dtype = self._numpy, value.dtype
        is_scalar = isinstance(value, numpy.generic)
        if not is_scalar and type(value) is not numpy.ndarray:
            self._refuse(f"a {type(value).__name__}", "convert it with numpy.asarray")
        if dtype.name not in ELEMENTS or dtype.names is not None:
            self._refuse(f"of the NumPy type {dtype}", "send numbers or booleans")
        kind = {"class": "scalar"} if is_scalar else {}
        self._mark_bytes(value.nbytes, type="array", dtype=dtype.name, shape=value.shape, **kind)
        rows = numpy.ascontiguousarray(value, dtype.newbyteorder("<"))
        self._arrays.append(memoryview(rows.reshape(-1).view("uint8")))

    def _mark_bytes(self, size: int, **mark: object) -> None:
        """Checks the limit before an array is copied."""
        self._array_bytes += size
        _check_size(self._text_bytes + self._array_bytes)
        self._mark(**mark, bytes=size)

    def _mark(self, **mark: object) -> None:
        self._marks.append({"path": list(self._path), **mark})

    def _refuse(self, what: str, remedy: str) -> NoReturn:
        place = "".join(f"[{key!r}]" for key in self._path[self._own_steps:])
        raise FlockstepError(
            "E_USAGE", f"value{place} is {what}, which cannot be sent unchanged: {remedy}"
        )


def element_type_of(typecode: str) -> str | None:
    """The element type of an array.array on this host."""
    for name, codes in (("int", "bhilq"), ("uint", "BHILQ"), ("float", "fd")):
        if typecode in list(codes):
            return f"{name}{8 * array.array(typecode).itemsize}"
    return None


def _json_bytes(value: object) -> bytes:
    """A lone surrogate becomes its escape, which is the same in Python and in JSON."""
    text = json.dumps(value, ensure_ascii=False, separators=(",", ":"))
    return text.encode(errors="backslashreplace")


def _check_size(size: int) -> None:
    if size > VALUE_BYTES_MAX:
        raise FlockstepError(
            "E_BUDGET",
            f"the value has at least {size} bytes, but the limit is 2 GiB: send it in parts",
        )
