"""What a function finds in the script's process, and a new process would lack."""
from __future__ import annotations

import dataclasses
import os
import sys
import types
from importlib.machinery import PathFinder
from typing import Any

from .._pickling import is_own_generator
from .._user_code import IMPORTING, is_own_module
from .assignments import Assignments, Comparison, import_order, is_within, running_script
from .command_line import options_digest
from .environment_variables import EnvironmentVariables
from .fingerprint import ENVIRONMENT_NAMES, Fingerprint, combine
from .module_variables import UNSET, ModuleVariables, KeyPath, label_of
from .notices import Notices
from .script_logging import Description, describe_logging
from .settings import SETTINGS, changed_settings
from .sources import source_digests
from .value_parts import PartFingerprint


@dataclasses.dataclass
class ScriptState:
    sources: dict[str, str] = dataclasses.field(default_factory=dict)
    # The names that the function's code mentions, also in the modules.
    names: set[str] = dataclasses.field(default_factory=set)
    # A worker imports these before it assigns anything.
    modules: list[str] = dataclasses.field(default_factory=list)
    assigned: dict[KeyPath, Any] = dataclasses.field(default_factory=dict)
    # The functions and classes of the script that the assigned values use.
    definitions: list[Any] = dataclasses.field(default_factory=list)
    settings: dict[str, object] = dataclasses.field(default_factory=dict)
    # None if the initializer has got the same. It never enters the version.
    logging: Description | None = None
    # None stands for a variable that the script has removed.
    environment: dict[str, str | None] = dataclasses.field(default_factory=dict)
    # By id: the objects that a worker takes from its own modules.
    paths: dict[int, KeyPath] = dataclasses.field(default_factory=dict)
    # Modules may cache what follows from these, so another value needs a new worker process.
    premises: dict[object, bytes] = dataclasses.field(default_factory=dict)
    # What enters the version, by its name in a notice.
    digests: dict[str, bytes] = dataclasses.field(default_factory=dict)


def is_importable(module: str) -> bool:
    """Whether the module is the user's, and a new process finds it by its name."""
    return is_own_module(module) and PathFinder.find_spec(module.partition(".")[0]) is not None


def is_registry(path: KeyPath, value: object) -> bool:
    """A `singledispatch` function shows its registry, but uses the one in its closure."""
    return path[2:] == ("registry",) and isinstance(value, types.MappingProxyType)


def bytes_of_variable(value: str | None) -> bytes:
    """No value of an environment variable has a null byte."""
    return b"\0" if value is None else os.fsencode(value)


class StateReader:
    def __init__(self, notices: Notices, variables: EnvironmentVariables) -> None:
        # A worker gets this before the initializer, whose own changes must then stay.
        self.initial = ScriptState()
        self._notices = notices
        self._large: dict[KeyPath, PartFingerprint] = {}
        self._variables = variables
        self._environment = variables.inherited
        self._given_environment = variables.given
        self._assignments = Assignments(notices, self._environment)

    def read(self, used: Fingerprint, sources: dict[str, str], is_initial: bool) -> ScriptState:
        now = ModuleVariables(self._large)
        state = ScriptState(dict(sources), now.names)
        now.reach(sources, used.names)
        if IMPORTING & now.names:
            now.modules.update(name for name in list(sys.modules) if is_importable(name))
        # The script may have put objects of further modules into the variables.
        searched = set(sources)
        while further := now.modules - searched:
            searched |= further
            state.sources.update(source_digests(further))
            now.reach(state.sources, ())
        state.definitions = now.definitions
        state.modules = import_order(now.variables) if state.sources else []
        compared = self._assignments.compare(now, state.sources)
        if is_initial:
            self.initial.names = now.names
        self._add_assignments(state, now, compared)
        self._add_settings(state)
        if (logging := describe_logging(self._notices)) != self.initial.logging:
            state.logging = logging
        self._add_environment(state, compared)
        if compared.reads_argv:
            state.digests["the command line"] = options_digest().encode()
        if not state.digests:
            # The version does not cover the further modules then, so a worker observes them.
            state.names.update(state.sources)
            state.sources = sources
        self._check_generators(used, now, compared)
        if is_initial:
            self.initial = state
        return state

    def check_large_values(self) -> None:
        """Says so if `submit` has relied on the digest of a value that has changed since."""
        for path, part in list(self._large.items()):
            if part.is_reused and PartFingerprint(part.value).digest != part.digest:
                self._notices.say(
                    f"calls submitted after {label_of(path)} was changed in place may have used "
                    "its old value, because submit() does not recheck large objects. Assign a new "
                    "object instead, or pass the value as an argument"
                )
        self._large.clear()

    def _add_assignments(
        self, state: ScriptState, now: ModuleVariables, compared: Comparison
    ) -> None:
        state.premises.update(dict.fromkeys(now.variables, b""))
        restored = [path for path in self.initial.assigned if path in now.values]
        for path in dict.fromkeys(compared.assigned + restored):
            label = f"the variable {label_of(path)}"
            parts = now.states_within(path)
            if any(part.digest is None for part in parts) or is_registry(path, now.values[path]):
                if path[1] not in self.initial.names:
                    self._notices.say(
                        f"{label} cannot be pickled, so the workers do not get the script's "
                        "value; assign it in the initializer"
                    )
                continue
            state.digests[label] = combine("parts", (ascii(tuple(it)).encode() for it in parts))
            state.premises[path[:2]] += state.digests[label]
            if state.digests[label] != self.initial.digests.get(label):
                state.assigned[path] = now.values[path]
        varying = [path for path in compared.varying if not is_own_generator(now.values[path])]
        for path in varying:
            self._add_varying(state, path, now.values[path])
        copied = [*state.assigned, *varying]
        state.paths = {key: it for key, it in now.paths.items() if not is_within(it, copied)}

    def _add_varying(self, state: ScriptState, path: KeyPath, value: object) -> None:
        """No comparison shows whether the script has changed such a value."""
        if path[1] in self.initial.names:
            return
        if any(path[1] in code.co_names for code in running_script()):
            state.assigned[path] = value
            effect = (
                "flockstep ignores this variable when it checks for outdated results. "
                "If results depend on the value, pass it as an argument"
            )
        elif path[-1] in state.names:
            effect = "each worker has its own value instead of the script's"
        else:
            return
        self._notices.say(
            f"{label_of(path)} gets a different value each time its module is imported, so {effect}"
        )

    def _add_settings(self, state: ScriptState) -> None:
        for name, value in changed_settings(self.initial.settings, self._notices.say).items():
            if decisive := SETTINGS[name].decisive(value):
                state.digests[name] = Fingerprint().of(decisive)
            if value != self.initial.settings.get(name, UNSET):
                state.settings[name] = value
        if state.sources:
            state.premises.update({name: state.digests.get(name, b"") for name in SETTINGS})

    def _add_environment(self, state: ScriptState, compared: Comparison) -> None:
        for name in compared.environment_names:
            if (value := self._environment.get(name)) != self._given_environment.get(name):
                state.digests[f"the value of ${name} at import"] = bytes_of_variable(value)
        for name, digest in self._variables.version_parts(compared.environment_names).items():
            state.digests.setdefault(f"the value of ${name} at import", digest)
        if ENVIRONMENT_NAMES.isdisjoint(state.names):
            return
        # Only a variable that the code names is stored, because others may hold secrets.
        known = {*os.environ, *self._environment, *self._given_environment}
        for name in sorted(state.names & known):
            value = os.environ.get(name)
            if value != self._environment.get(name):
                state.environment[name] = value
            state.premises[f"${name}"] = self._variables.digest(name, value).encode()
            if value != self._given_environment.get(name):
                state.digests[f"${name}"] = bytes_of_variable(value)
        for name, digest in self._variables.version_parts(state.names).items():
            state.digests.setdefault(f"${name}", digest)

    def _check_generators(
        self, used: Fingerprint, now: ModuleVariables, compared: Comparison
    ) -> None:
        if "seed" in now.names:
            return
        generators = {name for name in used.generators if name not in self.initial.names}
        generators.update(
            label_of(path) for path in now.paths.values()
            if is_own_generator(now.values[path]) and path not in compared.varying
            if path[-1] in now.names and path[-1] not in self.initial.names
        )
        for name in sorted(generators):
            self._notices.say(
                f"each worker has a copy of the generator {name}, so calls draw the same random "
                "numbers; give each call a seed"
            )
