"""The index of one sender's messages that no receive has matched yet."""
from __future__ import annotations

import array
import bisect
import collections

from .constants import ANY_TAG

# A search visits every page, and a change moves the entries of one.
_PAGE_MESSAGES = 4096


class _Page:
    """Consecutive messages. Arrays need 24 bytes for each, where objects would need hundreds."""

    def __init__(self) -> None:
        self.keys = array.array("q")
        # The same messages, sorted by tag and then by arrival.
        self.tags, self.keys_by_tag = array.array("q"), array.array("q")


class Backlog:
    """A message is given by its key in the store, which grows with each arrival."""

    def __init__(self) -> None:
        self._pages: collections.deque[_Page] = collections.deque()

    def __bool__(self) -> bool:
        return bool(self._pages)

    def append(self, tag: int, key: int) -> None:
        if not self._pages or len(self._pages[-1].keys) >= _PAGE_MESSAGES:
            self._pages.append(_Page())
        page = self._pages[-1]
        position = bisect.bisect_right(page.tags, tag)
        page.keys.append(key)
        page.tags.insert(position, tag)
        page.keys_by_tag.insert(position, key)

    def find(self, tag: int) -> int | None:
        """The key of the earliest message with this tag."""
        for page in self._pages:
            if tag == ANY_TAG:
                return page.keys[0]
            position = bisect.bisect_left(page.tags, tag)
            if position < len(page.tags) and page.tags[position] == tag:
                return page.keys_by_tag[position]
        return None

    def remove(self, tag: int, key: int) -> None:
        """The message must be the earliest with its tag."""
        page = next(page for page in self._pages if key <= page.keys[-1])
        position = bisect.bisect_left(page.tags, tag)
        del page.tags[position], page.keys_by_tag[position]
        del page.keys[bisect.bisect_left(page.keys, key)]
        if not page.keys:
            self._pages.remove(page)
