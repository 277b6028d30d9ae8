"""Reads the package's definitions from its source.

`inspect` would print annotations differently in each version of Python, would miss the attributes
of instances, and would need cloudpickle.
"""
from __future__ import annotations

import ast
import functools
import re
from collections.abc import Iterator
from pathlib import Path
from typing import NamedTuple


class Field(NamedTuple):
    """A parameter or an attribute."""

    name: str
    type: str
    default: str | None = None


@functools.cache
def parse(path: Path) -> ast.Module:
    return ast.parse(path.read_text(encoding="utf-8"))


def find(path: Path, name: str) -> tuple[Path, ast.AST] | None:
    """Follows imports to a definition or an assigned value. None if it is not the package's."""
    for statement in parse(path).body:
        for node in statement.body if isinstance(statement, ast.If) else [statement]:
            if isinstance(node, (ast.ClassDef, ast.FunctionDef)) and node.name == name:
                return path, node
            if isinstance(node, ast.Assign) and ast.unparse(node.targets[0]) == name:
                return path, node.value
            if isinstance(node, ast.ImportFrom) and node.level and node.module:
                if any(alias.name == name for alias in node.names):
                    stem = path.parents[node.level - 1].joinpath(*node.module.split("."))
                    file = stem / "__init__.py" if stem.is_dir() else stem.with_suffix(".py")
                    return find(file, name)
    return None


def text_of(path: Path, node: ast.AST) -> str:
    """Prints a type or a default, with the package's aliases and constants written out."""

    def expand(word: re.Match[str]) -> str:
        found = find(path, word[0])
        if found is None or not isinstance(found[1], ast.expr):
            return word[0]
        module, value = found
        if isinstance(value, ast.Call) and ast.unparse(value.func) == "TypeVar":
            bounds = [text_of(module, each.value).strip('"') for each in value.keywords]
            return bounds[0] if bounds else word[0].lstrip("_")
        return text_of(module, value)

    if isinstance(node, ast.Subscript) and ast.unparse(node.value) == "Union":
        return " | ".join(text_of(path, each).strip('"') for each in node.slice.elts)
    return re.sub(r"\b_?[A-Z]\w*", expand, ast.unparse(node)).replace("'", '"')


def parameters_of(path: Path, function: ast.FunctionDef) -> list[Field]:
    """The separators `/` and `*` are fields without a type."""

    def field(parameter: ast.arg, default: ast.expr | None = None, stars: str = "") -> Field:
        kind = text_of(path, parameter.annotation) if parameter.annotation else "Any"
        return Field(stars + parameter.arg, kind, default and text_of(path, default))

    given = function.args
    positional = given.posonlyargs + given.args
    defaults = [None] * (len(positional) - len(given.defaults)) + given.defaults
    fields = list(map(field, positional, defaults))
    if given.posonlyargs:
        fields.insert(len(given.posonlyargs), Field("/", ""))
    if given.vararg:
        fields.append(field(given.vararg, stars="*"))
    elif given.kwonlyargs:
        fields.append(Field("*", ""))
    fields += map(field, given.kwonlyargs, given.kw_defaults)
    if given.kwarg:
        fields.append(field(given.kwarg, stars="**"))
    return [each for each in fields if each.name != "self"]


def attributes_in(path: Path, statement: ast.stmt) -> Iterator[Field]:
    """Those that a statement of a class assigns. One without an annotation has the type ""."""
    is_method = isinstance(statement, (ast.FunctionDef, ast.AsyncFunctionDef))
    pattern = r"self\.([a-z]\w*)" if is_method else r"([a-z]\w*)"
    nodes = list(ast.walk(statement))
    types = {node.target: node.annotation for node in nodes if isinstance(node, ast.AnnAssign)}
    for node in nodes:
        is_assigned = isinstance(getattr(node, "ctx", None), ast.Store)
        if is_assigned and (match := re.fullmatch(pattern, ast.unparse(node))):
            yield Field(match[1], text_of(path, types[node]) if node in types else "")
