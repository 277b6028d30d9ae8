"""Rebuilds a value from its packed form. Each array is read into the memory that it keeps."""
from __future__ import annotations

import array
import collections
import hashlib
import importlib
import io
import json
import math
import sys
import zlib
from typing import Any, Callable, Sequence

from .._flockstep_error import FlockstepError
from .pack import ELEMENTS, Json, element_type_of


class Checksums:
    """Computes the named checksums of a value's file: `crc32`, `sha256` or both."""

    def __init__(self, names: Sequence[str]) -> None:
        self._names, self._crc32, self._sha256 = names, 0, hashlib.sha256()

    def update(self, chunk: bytes | memoryview) -> None:
        # zlib restarts from 0 at a null pointer, which an empty buffer may have.
        if "crc32" in self._names and len(chunk) > 0:
            self._crc32 = zlib.crc32(chunk, self._crc32)
        if "sha256" in self._names:
            self._sha256.update(chunk)

    def fields(self) -> Json:
        values = {"crc32": self._crc32, "sha256": self._sha256.hexdigest()}
        return {name: values[name] for name in self._names}


def unpack(stream: io.BufferedIOBase, size: int, expected: Json | None = None) -> Any:
    """Raises E_RECORD unless the stream is a packed value with this size and checksum.

    If `expected` has both checksums, only the cheaper one is verified.
    """
    if expected is None:
        return _read_value(_Source(stream, lambda chunk: None), size, lambda: None)
    name = "crc32" if "crc32" in expected else "sha256"
    checksums, wanted = Checksums([name]), expected[name]

    def check_digest() -> None:
        if checksums.fields()[name] != wanted:
            raise ValueError("its checksum is wrong")

    return _read_value(_Source(stream, checksums.update), size, check_digest)


def copy_of(
    chunks: Sequence[bytes | memoryview], write: Callable[[bytes | memoryview], None]
) -> Any:
    """The value that a reader of the chunks would get. It shares no memory with them.

    `write` gets the packed form from the copy, so both agree even if a thread changes the original.
    """
    with io.BufferedReader(_ChunkStream(chunks)) as stream:
        return _read_value(_Source(stream, write), sum(map(len, chunks)), lambda: None)


def _read_value(source: _Source, size: int, check_digest: Callable[[], None]) -> Any:
    try:
        line = source.line(size)
        header = json.loads(line)
        filled = [mark for mark in header["marks"] if "bytes" in mark]
        sizes = [mark["bytes"] for mark in filled]
        if len(line) + sum(sizes) != size or min(sizes, default=0) < 0:
            raise ValueError("its size differs from the recorded size")
        root = [header["value"]]
        for mark in filled:
            holder, key = _place_of(root, mark)
            holder[key] = (_read_numbers if "dtype" in mark else _read_bytes)(source, mark)
        source.check_end()
        check_digest()
        # The innermost come first, because a path leads through lists and keys that are texts.
        for mark in sorted(header["marks"], key=lambda mark: -len(mark["path"])):
            _restore(root, mark)
        return root[0]
    except (ValueError, LookupError, TypeError, AttributeError) as error:
        text = (
            f"a message or saved state in the shared directory is damaged ({error}). "
            "Check the file system, then run the program again"
        )
        raise FlockstepError("E_RECORD", text) from None


class _ChunkStream(io.RawIOBase):
    def __init__(self, chunks: Sequence[bytes | memoryview]) -> None:
        self._chunks = collections.deque(memoryview(chunk) for chunk in chunks if len(chunk))

    def readable(self) -> bool:
        return True

    def readinto(self, target: Any) -> int:
        if not self._chunks:
            return 0
        chunk = self._chunks.popleft()
        size = min(len(chunk), len(target))
        target[:size] = chunk[:size]
        if size < len(chunk):
            self._chunks.appendleft(chunk[size:])
        return size


class _Source:
    """Reads exact amounts, and passes each to `on_read`."""

    def __init__(
        self, stream: io.BufferedIOBase, on_read: Callable[[bytes | memoryview], None]
    ) -> None:
        self._stream, self._on_read = stream, on_read

    def line(self, size_max: int) -> bytes:
        line = self._stream.readline(size_max)
        self._count(line, line.endswith(b"\n"))
        return line

    def take(self, size: int) -> bytes:
        data = self._stream.read(size)
        self._count(data, len(data) == size)
        return data

    def fill(self, target: Any) -> None:
        with memoryview(target).cast("B") as view:
            self._count(view, self._stream.readinto(view) == len(view))

    def check_end(self) -> None:
        if self._stream.read(1):
            raise ValueError("it has extra bytes at the end")

    def _count(self, data: bytes | memoryview, is_whole: bool) -> None:
        if not is_whole:
            raise ValueError("it is truncated")
        self._on_read(data)


def _place_of(root: list[Any], mark: Json) -> tuple[Any, Any]:
    holder: Any = root
    key = 0
    for step in mark["path"]:
        holder, key = holder[key], step
    return holder, key


def _restore(root: list[Any], mark: Json) -> None:
    """The mark `undefined` needs nothing: its place has null, or is absent."""
    holder, key = _place_of(root, mark)
    if "number" in mark:
        holder[key] = int(mark["number"], 16) if "0x" in mark["number"] else float(mark["number"])
    elif mark["type"] == "negative-zero":
        holder[key] = -0.0
    elif mark["type"] == "float":
        holder[key] = float(holder[key])
    elif mark["type"] == "tuple":
        holder[key] = tuple(holder[key])
    elif mark["type"] == "keys":
        if len(mark["keys"]) != len(holder[key]):
            raise ValueError("a dict in it has missing or extra entries")
        holder[key] = dict(zip(mark["keys"], holder[key].values()))


def _read_bytes(source: _Source, mark: Json) -> bytes | bytearray:
    if mark.get("class") != "bytearray":
        return source.take(mark["bytes"])
    data = bytearray(mark["bytes"])
    source.fill(data)
    return data


def _read_numbers(source: _Source, mark: Json) -> Any:
    dtype, shape, kind = mark["dtype"], mark["shape"], mark.get("class", "")
    size, typecode = ELEMENTS[dtype]
    if math.prod(shape) * size != mark["bytes"]:
        raise ValueError("an array in it has the wrong size for its shape")
    if kind.startswith("array"):
        own = kind[len("array"):]
        return _read_array(source, own if element_type_of(own) == dtype else typecode, shape[0])
    try:
        numpy = importlib.import_module("numpy")
    except ImportError:
        return _read_without_numpy(source, mark)
    numbers = numpy.empty(shape, dtype)
    source.fill(numbers.reshape(-1).view("uint8"))
    if sys.byteorder == "big":
        numbers.byteswap(inplace=True)
    return numbers[()] if kind == "scalar" else numbers


def _read_without_numpy(source: _Source, mark: Json) -> Any:
    dtype, shape, is_scalar = mark["dtype"], mark["shape"], mark.get("class") == "scalar"
    _, typecode = ELEMENTS[dtype]
    if is_scalar and dtype == "bool":
        return source.take(1) != b"\0"
    if is_scalar and typecode:
        return _read_array(source, typecode, 1)[0]
    if len(shape) == 1 and typecode:
        return _read_array(source, typecode, shape[0])
    raise FlockstepError(
        "E_USAGE", f"to receive an array of {dtype} with shape {tuple(shape)}, install NumPy"
    )


def _read_array(source: _Source, typecode: str, length: int) -> array.array[Any]:
    numbers: array.array[Any] = array.array(typecode, [0]) * length
    source.fill(numbers)
    if sys.byteorder == "big":
        numbers.byteswap()
    return numbers
