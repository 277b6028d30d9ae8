"""Prints a JSON object with the Markdown for each public name of the package in argv[1].

Docstrings have Google's style, with the sections Example, Args, Attributes and Raises. A name,
parameter or attribute without a text is an error, and so is a text for one that does not exist.
"""
from __future__ import annotations

import ast
import json
import re
import sys
import textwrap
from collections.abc import Iterator
from pathlib import Path

from source import Field, attributes_in, find, parameters_of, text_of

# A program gets the instances of the other classes from flockstep, or they are named tuples.
CONSTRUCTED = ("Executor", "Lock", "Master")


def sections_of(name: str, node: ast.ClassDef | ast.FunctionDef) -> dict[str, str]:
    docstring = ast.get_docstring(node) or sys.exit(f"{name} has no docstring")
    text, *rest = re.split(r"\n\n(Example|Args|Attributes|Raises):\n", docstring)
    return {"Text": text, **dict(zip(rest[::2], map(textwrap.dedent, rest[1::2])))}


def texts_in(section: str) -> dict[str, str]:
    return dict(line.split(": ", 1) for line in re.sub(r"\n +", " ", section).splitlines())


def field_list(name: str, fields: list[Field], section: str) -> str:
    texts = texts_in(section)
    if unmatched := texts.keys() ^ {field.name for field in fields}:
        sys.exit(f"the docstring of {name} and its code differ in {', '.join(sorted(unmatched))}")
    lines = []
    for field in fields:
        if not field.type:
            sys.exit(f"{name}.{field.name} has no annotation")
        lines.append(f"- `{field.name}` (`{field.type}`): {texts[field.name]}")
    return "\n".join(lines)


def call_of(name: str, parameters: list[Field]) -> str:
    words = (f"{each.name}={each.default}" if each.default else each.name for each in parameters)
    call = f"{name}({', '.join(words)})"
    return textwrap.fill(call, 88, subsequent_indent="    ", break_on_hyphens=False)


def markdown_of(
    name: str, node: ast.ClassDef | ast.FunctionDef, signature: str, parameters: list[Field],
    attributes: list[Field],
) -> str:
    sections = sections_of(name, node)
    blocks = [f"### `{name}`", f"```python\n{signature}\n```"]
    blocks += (paragraph.replace("\n", " ") for paragraph in sections["Text"].split("\n\n"))
    if "Example" in sections:
        blocks.append(f"```pycon\n{sections['Example']}\n```")
    named = [each for each in parameters if each.type]
    if listed := field_list(name, named, sections.get("Args", "")):
        blocks.append(listed)
    if listed := field_list(name, attributes, sections.get("Attributes", "")):
        blocks += ["**Attributes:**", listed]
    for error, text in texts_in(sections.get("Raises", "")).items():
        blocks.append(f"**Raises `{error}`:** {text}")
    return "\n\n".join(blocks)


def function_entries(name: str, path: Path, node: ast.FunctionDef) -> Iterator[tuple[str, str]]:
    decorators = list(map(ast.unparse, node.decorator_list))
    if node.name.startswith("_") or f"{node.name}.setter" in decorators:
        return
    parameters, result = parameters_of(path, node), text_of(path, node.returns)
    head = f"{node.name}:" if "property" in decorators else f"{call_of(node.name, parameters)} ->"
    yield name, markdown_of(name, node, f"{head} {result}", parameters, [])


def class_entries(path: Path, node: ast.ClassDef, public: list[str]) -> Iterator[tuple[str, str]]:
    """The members of a private base class count as the class's own."""
    bases, statements = [], []
    for base in map(ast.unparse, node.bases):
        if base not in public and (found := find(path, base)):
            statements += [(found[0], each) for each in found[1].body]
            bases += map(ast.unparse, found[1].bases)
        else:
            bases.append(base)
    statements += [(path, each) for each in node.body]
    signature = f"class {node.name}" + (f"({', '.join(bases)})" if bases else "")
    parameters: list[Field] = []
    attributes: dict[str, Field] = {}
    for module, statement in statements:
        for field in attributes_in(module, statement):
            attributes.setdefault(field.name, field)
        if isinstance(statement, ast.FunctionDef):
            yield from function_entries(f"{node.name}.{statement.name}", module, statement)
            if statement.name == "__init__" and node.name in CONSTRUCTED:
                parameters = parameters_of(module, statement)
                signature = call_of(node.name, parameters)
    yield node.name, markdown_of(node.name, node, signature, parameters, [*attributes.values()])


def package_entries(start: Path) -> Iterator[tuple[str, str]]:
    public = ast.literal_eval(find(start, "__all__")[1])
    for name in public:
        path, node = find(start, name)
        if isinstance(node, ast.ClassDef):
            yield from class_entries(path, node, public)
        else:
            yield from function_entries(name, path, node)


if __name__ == "__main__":
    print(json.dumps(dict(package_entries(Path(sys.argv[1], "__init__.py")))))
