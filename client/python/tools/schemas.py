"""Adapts the OpenAPI schemas to the Python values that the SDK accepts, for generate.py."""

import json
import re
from collections.abc import Iterator
from typing import Any

# The generator maps every string format to str, so these schemas stand in for the Python classes.
PLACEHOLDERS = {"PythonUuid": "UUID", "PythonDatetime": "datetime", "PythonDay": "date"}
DATES = ("expiresOn",)
IDENTIFIER = re.compile(r"\w+Id|Owner|Reference")


def objects_in(value: Any) -> Iterator[dict[str, Any]]:
    if isinstance(value, dict):
        yield value
        value = list(value.values())
    if isinstance(value, list):
        for member in value:
            yield from objects_in(member)


def references(value: Any) -> set[str]:
    return {it["$ref"].rpartition("/")[2] for it in objects_in(value) if "$ref" in it}


def reachable(document: dict[str, Any], part: str) -> set[str]:
    schemas = document["components"]["schemas"]
    found = references([it.get(part) for path in document["paths"].values() for it in path.values()])
    while more := references([schemas.get(name) for name in found]) - found:
        found |= more
    return found.intersection(schemas)


def widened(member: str, field: dict[str, Any]) -> dict[str, Any]:
    extra: dict[str, Any]
    if any("properties" in it for it in objects_in(field)):
        return field
    if field.get("format") == "date-time":
        extra = {"$ref": "#/components/schemas/PythonDatetime"}
    elif member in DATES:
        extra = {"$ref": "#/components/schemas/PythonDay"}
    elif any(IDENTIFIER.fullmatch(name) for name in references(field)):
        extra = {"$ref": "#/components/schemas/PythonUuid"}
        if "items" in field:
            # Lists are invariant, so list[str | UUID] would refuse a list[str].
            extra = {"type": "array", "items": extra}
    else:
        return field
    outer: dict[str, Any] = {name: field.pop(name) for name in ("description", "default") if name in field}
    return {**outer, "anyOf": [*field.get("anyOf", [field]), extra]}


def accept_python_values(document: bytes) -> bytes:
    """Lets requests have UUID, datetime and date values. Responses keep their strings."""
    parsed = json.loads(document)
    schemas = parsed["components"]["schemas"]
    for name in reachable(parsed, "requestBody") - reachable(parsed, "responses"):
        for schema in list(objects_in(schemas.get(name))):
            for member, field in schema.get("properties", {}).items():
                if isinstance(field, dict):
                    schema["properties"][member] = widened(member, field)
    schemas.update({name: {"type": "string"} for name in PLACEHOLDERS})
    return json.dumps(parsed).encode()


def use_python_classes(source: str) -> str:
    for placeholder, name in PLACEHOLDERS.items():
        source = re.sub(rf"^type {placeholder} = .*\n", "", source, flags=re.M).replace(placeholder, name)
    return source
