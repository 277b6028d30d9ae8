"""The name of `_member.master` in stored pickles. The import puts that module here."""
from . import _stored_names  # noqa: F401
