"""Derives holdfast/inputs.py from types that accept UUID and datetime values, for generate.py.

The fields are read-only and therefore covariant, so each type also accepts its namesake in types.py.
"""

import ast
import re

PREAMBLE = '''"""Request bodies that also take `UUID`, `datetime` and `date` values in place of strings.

Each type also accepts its namesake in `holdfast.types`, whose fields are mutable and hold strings.
"""
from collections.abc import Sequence
from datetime import date, datetime
from typing import Any, Literal, NotRequired, ReadOnly, TypedDict
from uuid import UUID
'''


def definitions_in(source: str) -> dict[str, ast.stmt]:
    definitions: dict[str, ast.stmt] = {}
    for node in ast.parse(source).body:
        if isinstance(node, ast.ClassDef):
            definitions[node.name] = node
        elif isinstance(node, ast.TypeAlias):
            definitions[node.name.id] = node
    return definitions


def dependents(definitions: dict[str, ast.stmt], roots: set[str]) -> set[str]:
    uses = {
        name: {it.id for it in ast.walk(node) if isinstance(it, ast.Name) and isinstance(it.ctx, ast.Load)}
        for name, node in definitions.items()
    }
    found = set(roots)
    while more := {name for name in uses if uses[name] & found} - found:
        found |= more
    return found - roots


def inputs_module(source: str) -> str:
    definitions, lines = definitions_in(source), source.splitlines()
    widened = dependents(definitions, {"UUID", "date", "datetime"})
    kept = [node for name, node in definitions.items() if name in widened]
    for node in kept:
        for field in node.body if isinstance(node, ast.ClassDef) else ():
            if isinstance(field, ast.AnnAssign):
                # Without a formatter, the generator writes each field on one line.
                name, annotation = ast.unparse(field.target), ast.unparse(field.annotation)
                lines[field.lineno - 1] = f"    {name}: ReadOnly[{annotation}]"
    body = "\n".join(line for node in kept for line in lines[node.lineno - 1 : node.end_lineno])
    # Lists of ids stay lists, because a single string is a Sequence[str].
    body = re.sub(rf"\blist(?=\[({'|'.join(widened)})\b)", "Sequence", body)
    return f"{PREAMBLE}from holdfast.types import {', '.join(definitions.keys() - widened)}\n{body}\n"
