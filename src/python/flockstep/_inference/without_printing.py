"""Compiles a function without its printing and logging, to show what its result can depend on.

The code that this module makes is only inspected, and never runs.
"""
from __future__ import annotations

import ast
import functools
import linecache
import re
import types
import warnings

from .byte_code import codes_in, loads_in
from .fingerprint import mentioned_in

_STREAM = r"(sys\.)?std(out|err)"
_PRINTS = re.compile(
    rf"print|(pprint\.)?pprint|({_STREAM}|tqdm)\.(write|flush)"
    r"|([\w.]*[._])?(?i:log|logger|logging)\.(debug|info|warning|error|critical|log)"
)
# Any other call may change the state, even among the arguments of `print`.
_HAS_NO_EFFECT = re.compile(
    r"abs|divmod|float|format|int|len|max|min|repr|round|str|.*['\"]\.format|.*\.total_seconds"
    r"|((date)?time\.)*(time|monotonic|perf_counter|process_time|now|timedelta|strftime|gmtime)"
)
_FORMULAS = (
    ast.Attribute, ast.BinOp, ast.Compare, ast.Constant, ast.FormattedValue, ast.JoinedStr,
    ast.List, ast.Name, ast.Slice, ast.Subscript, ast.Tuple, ast.UnaryOp,
)


def _effects_within(node: ast.AST) -> list[ast.expr]:
    return [effect for child in ast.iter_child_nodes(node) for effect in _effects_of(child)]


def _effects_of(node: ast.AST) -> list[ast.expr]:
    """The parts of an expression that matter even if nothing reads its value."""
    if not isinstance(node, ast.expr) or isinstance(node, _FORMULAS):
        return _effects_within(node)
    if isinstance(node, ast.Call) and _HAS_NO_EFFECT.fullmatch(ast.unparse(node.func)):
        return _effects_within(node)
    if isinstance(node, (ast.BoolOp, ast.IfExp)) and not _effects_within(node):
        return []
    return [node]


def _is_printing(node: ast.expr) -> bool:
    """What is printed to a file may be the input of a program that the step runs."""
    if not isinstance(node, ast.Call) or not _PRINTS.fullmatch(ast.unparse(node.func)):
        return False
    files = [each.value for each in node.keywords if each.arg in ("file", "stream", None)]
    return all(re.fullmatch(_STREAM, ast.unparse(file)) for file in files)


def _variables_read(function: ast.AST) -> set[str]:
    names = set()
    for node in ast.walk(function):
        if isinstance(node, ast.Name) and isinstance(node.ctx, ast.Load):
            names.add(node.id)
        elif isinstance(node, ast.AugAssign) and isinstance(node.target, ast.Name):
            names.add(node.target.id)
        elif isinstance(node, (ast.Global, ast.Nonlocal)):
            names.update(node.names)
    return names


def _statement_of(effects: list[ast.expr]) -> ast.stmt:
    return ast.Expr(ast.Tuple(effects, ast.Load())) if effects else ast.Pass()


class _PrintingRemover(ast.NodeTransformer):
    def __init__(self) -> None:
        # The variables of the current function that only removed code has read.
        self._unread: set[str] = set()

    def visit_FunctionDef(self, node: ast.FunctionDef) -> ast.AST:
        read = _variables_read(node)
        remover = _PrintingRemover()
        while True:
            unread = read - _variables_read(remover.generic_visit(node))
            if unread == remover._unread or read & {"locals", "vars", "eval", "exec"}:
                return node
            remover._unread = unread

    def visit_ClassDef(self, node: ast.ClassDef) -> ast.AST:
        return _PrintingRemover().generic_visit(node)

    def visit_Expr(self, node: ast.Expr) -> ast.AST:
        return _statement_of(_effects_within(node.value)) if _is_printing(node.value) else node

    def visit_Assign(self, node: ast.Assign) -> ast.AST:
        if all(isinstance(each, ast.Name) and each.id in self._unread for each in node.targets):
            return _statement_of(_effects_of(node.value))
        return node

    def visit_If(self, node: ast.If) -> ast.AST:
        self.generic_visit(node)
        is_empty = all(isinstance(each, ast.Pass) for each in node.body + node.orelse)
        return _statement_of(_effects_of(node.test)) if is_empty else node


def _resolve_getattr(tree: ast.AST) -> ast.AST:
    """A mention of `getattr` makes all attributes count, but one with a constant name reads one."""
    for node in ast.walk(tree):
        if isinstance(node, ast.Call) and getattr(node.func, "id", None) == "getattr":
            if len(node.args) > 1 and isinstance(node.args[1], ast.Constant):
                node.func = ast.Name("hasattr", ast.Load())
    return tree


@functools.lru_cache(maxsize=64)
def _compile_both(source: str) -> list[types.CodeType]:
    """The module with and without its printing. Empty if the source is not valid."""
    try:
        with warnings.catch_warnings():
            warnings.simplefilter("ignore")
            tree = _resolve_getattr(ast.parse(source))
            pruned = ast.fix_missing_locations(_PrintingRemover().visit(tree))
            return [compile(each, "", "exec", dont_inherit=True) for each in (source, pruned)]
    except (SyntaxError, ValueError, RecursionError):
        return []


def _loaded_names(code: types.CodeType) -> set[str]:
    return {name for name, _ in loads_in(code)}


def without_printing(code: types.CodeType) -> types.CodeType:
    """Returns the code itself if its source is missing, or no longer has the same names."""
    found = [
        each
        for module in _compile_both("".join(linecache.getlines(code.co_filename)))
        for each in codes_in(module)
        if (each.co_name, each.co_firstlineno) == (code.co_name, code.co_firstlineno)
    ]
    if len(found) != 2 or code.co_name == "<lambda>":
        return code
    whole, pruned = found
    is_current = (mentioned_in(whole), whole.co_freevars) == (mentioned_in(code), code.co_freevars)
    return pruned if is_current else code


def only_printed(code: types.CodeType) -> set[str]:
    """The names that the code reads for nothing but its printing."""
    return _loaded_names(code) - _loaded_names(without_printing(code))
