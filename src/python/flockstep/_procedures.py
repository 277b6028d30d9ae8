"""The name of `_member.procedures` in stored pickles. The import puts that module here."""
from . import _stored_names  # noqa: F401
