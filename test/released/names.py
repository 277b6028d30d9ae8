"""Prints the public names of the package, their members, and the parameters of each."""
import inspect

import flockstep


def show(path, value):
    print(path)
    if inspect.isfunction(value):
        for place, each in enumerate(inspect.signature(value).parameters.values()):
            if each.kind in (each.POSITIONAL_ONLY, each.POSITIONAL_OR_KEYWORD):
                print(path, each.name, f"position-{place}")
            if each.kind is not each.POSITIONAL_ONLY:
                print(path, each.name)
            if each.default is not each.empty:
                print(path, each.name, "optional")


for name in flockstep.__all__:
    exported = getattr(flockstep, name)
    show(name, exported)
    for base in getattr(exported, "__mro__", ()):
        if not base.__module__.startswith("flockstep"):
            print(name, "extends", base.__name__)
            continue
        for member in [*vars(base), *vars(base).get("__annotations__", ())]:
            if member[0] != "_" or member in ("__init__", "__enter__", "__iter__"):
                show(f"{name}.{member}", getattr(exported, member, None))
