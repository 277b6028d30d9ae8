"""Reads the newest stored state of `iterate`, without joining its group or changing a file."""
from __future__ import annotations

import hashlib
import json
import os
import pathlib
import re
from typing import Any

from ._constants import DIGEST_PREFIX
from ._flockstep_error import FlockstepError
from ._member.pack import Json
from ._member.states import decode_state
from ._member.transfer import value_of
from ._outages import status_if_present

# coordinator/group/iterate/records.ts has the names, and base/records/envelope.ts the digest.
RECORD_NAME = re.compile(r"([0-9]+-[0-9a-f]{32})\.([0-9]+)\.json")


def newest_numbers(folder: str) -> dict[str, int]:
    """By the key of each computation."""
    numbers: dict[str, int] = {}
    for name in os.listdir(folder) if status_if_present(folder) else []:
        if match := RECORD_NAME.fullmatch(name):
            numbers[match[1]] = max(int(match[2]), numbers.get(match[1], 0))
    return numbers


def read_record(path: str) -> Json:
    try:
        with open(path, "rb") as file:
            body, _, end = file.read().rpartition(b',"digest":"')
    except OSError as error:
        raise FlockstepError("E_RECORD", f"cannot read {path}: {error.strerror}") from error
    if end != hashlib.sha256(DIGEST_PREFIX.encode() + body + b"}").hexdigest().encode() + b'"}\n':
        raise FlockstepError(
            "E_RECORD",
            f"cannot load the latest state that `iterate` saved, because {path} is damaged; "
            "restore that file from a backup, or run the program again",
        )
    record: Json = json.loads(body + b"}")
    return record


def read_value(folder: str, numbers: dict[str, int]) -> Any:
    records = {key: read_record(f"{folder}/{key}.{number}.json") for key, number in numbers.items()}
    key = max(records, key=lambda each: (records[each]["view"], records[each]["call"]))
    value = records[key]["state"].get("value")
    if value is None:
        return None
    if "text" in value:
        return json.loads(value["text"])
    if "file" in value:
        value["path"] = f"{folder}/{key}.{value['file']}"
    return value_of(None, value)


def folder_of_states(directory: str, epoch: str) -> str:
    """`directory` is a coordination directory, or an output directory that leads to one."""
    link = pathlib.Path(directory, ".flockstep-dir")
    is_linked = status_if_present(str(link)) is not None
    linked = os.fsdecode(link.read_bytes().rstrip()) if is_linked else ".flockstep"
    for coordination in directory, os.path.join(directory, linked):
        if status_if_present(folder := os.path.join(coordination, "epochs", epoch)):
            return os.path.join(folder, "iterations")
    raise FlockstepError(
        "E_USAGE",
        "cannot find the coordination directory, which holds the state; "
        "open the directory that was passed to `Master` as `dir`",
    )


def newest_state(directory: str, epoch: str) -> Any:
    folder = folder_of_states(directory, epoch)
    while numbers := newest_numbers(folder):
        try:
            return decode_state(read_value(folder, numbers))
        except FlockstepError as error:
            # A running computation removes a state once it has stored newer ones.
            if error.code != "E_RECORD" or newest_numbers(folder) == numbers:
                raise
    return None
