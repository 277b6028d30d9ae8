"""Prints the public names of the package, their members, and the parameters of each."""
import inspect

import flockstep


def parameters_of(function):
    return list(inspect.signature(function).parameters.values())


def constructor_parameters(kind):
    """A constructor that passes `*args` on to its base class also has the parameters of that."""
    own = parameters_of(kind.__init__)
    inherited = kind.__mro__[1].__init__
    for place, each in enumerate(own):
        if each.kind is each.VAR_POSITIONAL and inspect.isfunction(inherited):
            return own[:place] + parameters_of(inherited)[place:] + own[place + 1:]
    return own


def show(path, value, owner=None):
    print(path)
    if inspect.isfunction(value):
        is_constructor = path.endswith(".__init__")
        parameters = constructor_parameters(owner) if is_constructor else parameters_of(value)
        for place, each in enumerate(parameters):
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
                show(f"{name}.{member}", getattr(exported, member, None), exported)
