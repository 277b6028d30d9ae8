"""Turns keyword arguments into the flags of the `flockstep` command."""
from typing import Iterator, Mapping


def flags_of(options: Mapping[str, object]) -> Iterator[str]:
    """`max_attempts=2` is `--max-attempts=2`, True is a bare flag, and most lists are joined."""
    for name, value in options.items():
        flag = "--" + name.replace("_", "-")
        values = value if isinstance(value, (list, tuple)) else [value]
        if value is None or value is False:
            continue
        if value is True:
            yield flag
        elif name in ("input", "include", "exclude", "only"):
            yield from (f"{flag}={each}" for each in values)
        else:
            separator = " " if name in ("batch_option", "sbatch") else ","
            yield f"{flag}={separator.join(map(str, values))}"
