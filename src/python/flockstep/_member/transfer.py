"""Chooses how a value travels: as JSON, packed into the request, or packed into a file."""
from __future__ import annotations

import base64
import contextlib
import errno
import functools
import io
import itertools
import os
import time
from typing import Any, Dict, Iterator, Sequence

from .._constants import INLINE_BYTES_MAX
from .._flockstep_error import FlockstepError
from .._outages import through_full_disk, through_outages
from .file_calls import FileCall
from .lines import Lines
from .pack import Json, Parts
from .unpack import Checksums, copy_of, unpack

# By the path of its file, each large value that this member will get back from a round.
Copies = Dict[str, Any]

_NO_SPACE = (errno.ENOSPC, errno.EDQUOT, errno.EFBIG)


class Transfer:
    def __init__(self, lines: Lines) -> None:
        # The agent names it in `open`.
        self.prefix = ""
        self.lines, self._numbers = lines, itertools.count(1)
        self._began = time.monotonic()

    def fields(
        self, name: str, value: object, bytes_max: int = INLINE_BYTES_MAX,
        wrapper: str | None = None, copies: Copies | None = None,
    ) -> Json:
        """The fields of a request that carry a value. It may write a file."""
        return self.fields_of_parts(name, Parts(value, wrapper), bytes_max, copies)

    def fields_of_parts(
        self, name: str, parts: Parts, bytes_max: int = INLINE_BYTES_MAX,
        copies: Copies | None = None, with_sha256: bool = False,
    ) -> Json:
        self.lines.check_process()
        needs_object = name in ("arguments", "result")
        if parts.is_exact_json(bytes_max) and (isinstance(parts.json, dict) or not needs_object):
            return {name: parts.json}
        packed = self.carry(parts.packed(), bytes_max, copies, with_sha256)
        return {name: {} if needs_object else None, "packed": packed}

    def carry(
        self, chunks: Sequence[bytes | memoryview], bytes_max: int = INLINE_BYTES_MAX,
        copies: Copies | None = None, with_sha256: bool = False,
    ) -> Json:
        """The field `packed` of a request. A value that may be stored needs `with_sha256`."""
        if sum(map(len, chunks)) <= bytes_max:
            return {"base64": base64.b64encode(b"".join(chunks)).decode()}
        return self._write(chunks, copies, ["crc32", "sha256"] if with_sha256 else ["crc32"])

    def shares(self, values: Sequence[object], own_rank: int, copies: Copies) -> list[Json]:
        shares: list[Json] = []
        bytes_max = INLINE_BYTES_MAX // len(values)
        try:
            for rank, value in enumerate(values):
                kept = copies if rank == own_rank else None
                shares.append(self.fields("payload", value, bytes_max, copies=kept))
        except BaseException:
            _remove_files(shares)
            raise
        return shares

    def ask(self, deadline: float | None, **request: Any) -> Json:
        """Removes the request's files if it is invalid. Otherwise they belong to the agent."""
        try:
            return self.lines.ask(deadline, **request)
        except FlockstepError as error:
            if error.code == "E_USAGE":
                _remove_files([request, *request.get("shares", ())])
            raise

    def value(self, answer: Json, name: str) -> Any:
        with self._receipt(answer) as receipt:
            value = value_of(answer[name], answer.get("packed"))
            receipt["ok"] = True
            return value

    @contextlib.contextmanager
    def holding(self, answer: Json, copies: Copies) -> Iterator[tuple[list[Any], Json]]:
        """Gives the payloads of a round, and their receipt, which is sent at the block's end."""
        packed: list[Any] = answer.get("packed") or [None] * len(answer["payloads"])
        with self._receipt(answer) as receipt:
            values = []
            for inline, each in zip(answer["payloads"], packed):
                is_own = each is not None and each.get("path") in copies
                values.append(copies.pop(each["path"]) if is_own else value_of(inline, each))
            receipt["ok"] = True
            yield values, receipt

    @contextlib.contextmanager
    def _receipt(self, answer: Json) -> Iterator[Json]:
        receipt: Json = {"ok": False}
        try:
            yield receipt
        finally:
            if "receipt" in answer:
                self.lines.say(None, type="read", receipt=answer["receipt"], **receipt)

    def _write(
        self, chunks: Sequence[bytes | memoryview], copies: Copies | None, algorithms: list[str]
    ) -> Json:
        tried: list[str] = []

        def write_new_file() -> Json:
            tried.append(f"{self.prefix}{next(self._numbers)}.value")
            return _write_value(tried[-1], chunks, copies, Checksums(algorithms))

        def write_again() -> Json:
            while tried:
                _remove_file(tried.pop())
            return through_outages(self.prefix, write_new_file, writes=True)

        try:
            packed = through_full_disk(write_again, time.monotonic() - self._began)
            tried.pop()
            return packed
        except OSError as error:
            code = "E_NO_SPACE" if error.errno in _NO_SPACE else "E_STORE"
            raise FlockstepError(code, f"cannot write {tried[-1]}: {error.strerror}") from error
        finally:
            # A partial file cannot be removed before the outage is over.
            for path in tried:
                _remove_file(path)


def _write_value(
    path: str, chunks: Sequence[bytes | memoryview], copies: Copies | None, checksums: Checksums
) -> Json:
    size = sum(map(len, chunks))

    def append(chunk: bytes | memoryview) -> None:
        checksums.update(chunk)
        file.write(chunk)

    with FileCall("write", path, size), open(path, "xb") as file:
        if copies is None:
            for chunk in chunks:
                append(chunk)
        else:
            copies[path] = copy_of(chunks, append)
    return {"path": path, "bytes": size, **checksums.fields()}


def value_of(inline: object, packed: Json | None) -> Any:
    """Raises E_RECORD for a missing or damaged file."""
    if packed is None:
        return inline
    if "base64" in packed:
        data = base64.b64decode(packed["base64"])
        return unpack(io.BytesIO(data), len(data))
    try:
        return through_outages(packed["path"], functools.partial(_read_value_file, packed))
    except OSError as error:
        text = (
            f"cannot read the data file of a message or saved state ({packed['path']}: "
            f"{error.strerror}). Check that the shared directory is accessible and that nothing "
            "deletes its files"
        )
        raise FlockstepError("E_RECORD", text) from error


def _read_value_file(packed: Json) -> Any:
    with FileCall("read", packed["path"], packed["bytes"]), open(packed["path"], "rb") as file:
        return unpack(file, packed["bytes"], packed)


def _remove_files(carriers: Sequence[Json]) -> None:
    for carrier in carriers:
        if "path" in carrier.get("packed", ()):
            _remove_file(carrier["packed"]["path"])


def _remove_file(path: str) -> None:
    with contextlib.suppress(OSError), FileCall("remove", path):
        os.remove(path)
