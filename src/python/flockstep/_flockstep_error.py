"""The error that has a code, and the texts that the agent takes for a failure."""
from __future__ import annotations

from typing import Any

REASON_CHARACTERS_MAX = 512


class FlockstepError(Exception):
    def __init__(self, code: str, text: str, reason: str | None = None) -> None:
        super().__init__(f"{text} [{code}]")
        self.code, self.text, self.reason = code, text, reason

    def __reduce__(self) -> tuple[Any, ...]:
        return type(self), (self.code, self.text, self.reason)


def without_middle(text: str, limit: int) -> str:
    """A traceback ends with its cause. The result has only characters that a record can hold."""
    cut = " [...] "
    half = (limit - len(cut)) // 2
    text = text.encode(errors="backslashreplace").decode().replace("\0", "?")
    return text if len(text) <= limit else text[:half] + cut + text[-half:]
