"""Prints the SDK's public API, one fact per line.

An addition adds lines and removes none, so a later API is compatible with a recorded one if it has all
of its lines.
"""

import inspect
import re
import sys
import typing
from collections.abc import AsyncIterator, Callable, Iterator
from pathlib import Path
from types import ModuleType, UnionType
from typing import Any

sys.path.insert(0, str(Path(__file__).parent.parent / "src"))

import holdfast
from holdfast import sync_service_types, types

PUBLIC_SPECIAL_METHODS = re.compile(r"__(init|a?(enter|exit|iter|next))__")


def type_facts(path: str, annotation: Any) -> Iterator[str]:
    """Each alternative of a union or a literal is a fact of its own, because both may grow."""
    origin, arguments = typing.get_origin(annotation), typing.get_args(annotation)
    if origin in (typing.Union, UnionType):
        for argument in arguments:
            yield from type_facts(path, argument)
    elif origin is typing.Literal:
        yield from (f"{path}: {argument!r}" for argument in arguments)
    elif origin is not None:
        # A class of the SDK is also each of its generic bases: Pages[Order] is an Iterator[Order].
        for base in getattr(origin, "__orig_bases__", ()):
            if typing.get_origin(base) in (Iterator, AsyncIterator):
                yield from type_facts(path, base[arguments])
        for index, argument in enumerate(arguments):
            yield from type_facts(f"{path}: {origin.__name__}[{index}]", argument)
    else:
        # Without the module, so that a class may move between private modules.
        name = "None" if annotation is type(None) else getattr(annotation, "__name__", annotation)
        yield f"{path}: {name}"


def function_facts(path: str, function: Callable[..., Any]) -> Iterator[str]:
    hints = typing.get_type_hints(function)
    parameters = [it for it in inspect.signature(function).parameters.values() if it.name != "self"]
    required = [
        it.name
        for it in parameters
        if it.default is it.empty and it.kind not in (it.VAR_POSITIONAL, it.VAR_KEYWORD)
    ]
    kind = "async def" if inspect.iscoroutinefunction(function) else "def"
    yield f"{path} is {kind}, and requires ({', '.join(required)})"
    for position, parameter in enumerate(parameters, start=1):
        if parameter.kind is parameter.POSITIONAL_OR_KEYWORD:
            yield f"{path}({parameter.name}) is argument {position}"
        yield from type_facts(f"{path}({parameter.name})", hints.get(parameter.name, Any))
    yield from type_facts(f"{path} returns", hints.get("return", Any))


def class_facts(path: str, cls: type) -> Iterator[str]:
    """Includes inherited members, so that a member may move to a base class."""
    for name, annotation in typing.get_type_hints(cls).items():
        if not name.startswith("_"):
            yield from type_facts(f"{path}.{name}", annotation)
    if issubclass(cls, Exception):
        yield from (f"{path} extends {base.__name__}" for base in cls.__mro__[1:])
    for name, member in inspect.getmembers(cls):
        if name.startswith("_") and not PUBLIC_SPECIAL_METHODS.fullmatch(name):
            continue
        if isinstance(member, property):
            yield from type_facts(f"{path}.{name}", typing.get_type_hints(member.fget)["return"])
        elif inspect.isfunction(member) or inspect.ismethod(member):
            yield from function_facts(f"{path}.{name}", member)
    if issubclass(cls, holdfast.HoldfastError):
        yield from (f"{path}.{name}" for name in vars(cls("")) if not name.startswith("_"))


def facts_of(path: str, value: Any) -> Iterator[str]:
    yield path
    if inspect.isfunction(value):
        yield from function_facts(path, value)
    elif inspect.isclass(value) and value.__module__.startswith("holdfast"):
        yield from class_facts(path, value)
    elif not inspect.ismodule(value):
        yield from type_facts(path, value)


def generated_names(module: ModuleType) -> list[str]:
    names = (name for name in vars(module) if name[0].isupper() and name not in ("TypedDict", "UUID"))
    return [name for name in names if getattr(module, name) is not getattr(typing, name, None)]


def main() -> None:
    facts = {fact for name in holdfast.__all__ for fact in facts_of(name, getattr(holdfast, name))}
    for module in (types, sync_service_types):
        prefix = module.__name__.removeprefix("holdfast.")
        for name in generated_names(module):
            facts.update(facts_of(f"{prefix}.{name}", getattr(module, name)))
    print("\n".join(sorted(facts)))


if __name__ == "__main__":
    main()
