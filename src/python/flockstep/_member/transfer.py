"""Chooses how a value travels: as JSON, packed into the request, or packed into a file."""
from __future__ import annotations

import base64
import contextlib
import errno
import hashlib
import io
import itertools
import os
from typing import Any, Iterator, Sequence

from .._flockstep_error import FlockstepError
from .lines import Lines
from .pack import Json, Parts
from .unpack import unpack

_INLINE_BYTES_MAX = 32 * 1024
_NO_SPACE = (errno.ENOSPC, errno.EDQUOT, errno.EFBIG)


class Transfer:
    def __init__(self, lines: Lines) -> None:
        # The agent names it in `open`.
        self.prefix = ""
        self._lines, self._numbers = lines, itertools.count(1)

    def fields(
        self, name: str, value: object, bytes_max: int = _INLINE_BYTES_MAX,
        wrapper: str | None = None,
    ) -> Json:
        """The fields of a request that carry a value. It may write a file."""
        return self.fields_of_parts(name, Parts(value, wrapper), bytes_max)

    def fields_of_parts(self, name: str, parts: Parts, bytes_max: int = _INLINE_BYTES_MAX) -> Json:
        self._lines.check_process()
        needs_object = name in ("arguments", "result")
        if parts.is_exact_json(bytes_max) and (isinstance(parts.json, dict) or not needs_object):
            return {name: parts.json}
        return {name: {} if needs_object else None, "packed": self.carry(parts.packed(), bytes_max)}

    def carry(
        self, chunks: Sequence[bytes | memoryview], bytes_max: int = _INLINE_BYTES_MAX
    ) -> Json:
        """The field `packed` of a request."""
        if sum(map(len, chunks)) <= bytes_max:
            return {"base64": base64.b64encode(b"".join(chunks)).decode()}
        return self._write(chunks)

    def shares(self, values: Sequence[object]) -> list[Json]:
        shares: list[Json] = []
        try:
            for value in values:
                shares.append(self.fields("payload", value, _INLINE_BYTES_MAX // len(values)))
        except BaseException:
            _remove_files(shares)
            raise
        return shares

    def ask(self, deadline: float | None, **request: Any) -> Json:
        """Removes the request's files if it is invalid. Otherwise they belong to the agent."""
        try:
            return self._lines.ask(deadline, **request)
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
    def holding(self, answer: Json) -> Iterator[tuple[list[Any], Json]]:
        """Gives the payloads of a round, and their receipt, which is sent at the block's end."""
        packed = answer.get("packed") or [None] * len(answer["payloads"])
        with self._receipt(answer) as receipt:
            values = [value_of(*each) for each in zip(answer["payloads"], packed)]
            receipt["ok"] = True
            yield values, receipt

    @contextlib.contextmanager
    def _receipt(self, answer: Json) -> Iterator[Json]:
        receipt: Json = {"ok": False}
        try:
            yield receipt
        finally:
            if "receipt" in answer:
                self._lines.say(None, type="read", receipt=answer["receipt"], **receipt)

    def _write(self, chunks: Sequence[bytes | memoryview]) -> Json:
        path, digest = f"{self.prefix}{next(self._numbers)}.value", hashlib.sha256()
        try:
            with contextlib.ExitStack() as undo:
                with open(path, "xb") as file:
                    undo.callback(_remove_file, path)
                    for chunk in chunks:
                        digest.update(chunk)
                        file.write(chunk)
                undo.pop_all()
        except OSError as error:
            code = "E_NO_SPACE" if error.errno in _NO_SPACE else "E_STORE"
            raise FlockstepError(code, f"cannot write {path}: {error.strerror}") from error
        return {"path": path, "bytes": sum(map(len, chunks)), "sha256": digest.hexdigest()}


def value_of(inline: object, packed: Json | None) -> Any:
    """Raises E_RECORD for a missing or damaged file."""
    if packed is None:
        return inline
    if "base64" in packed:
        data = base64.b64decode(packed["base64"])
        return unpack(io.BytesIO(data), len(data))
    try:
        with open(packed["path"], "rb") as file:
            return unpack(file, packed["bytes"], packed["sha256"])
    except OSError as error:
        text = f"cannot read the value {packed['path']}: {error.strerror}"
        raise FlockstepError("E_RECORD", text) from error


def _remove_files(carriers: Sequence[Json]) -> None:
    for carrier in carriers:
        if "path" in carrier.get("packed", ()):
            _remove_file(carrier["packed"]["path"])


def _remove_file(path: str) -> None:
    with contextlib.suppress(OSError):
        os.remove(path)
