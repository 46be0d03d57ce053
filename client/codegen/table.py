"""Joins the rows of methods.toml with their OpenAPI operations, for the emitter of each language."""

import re
import tomllib
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

Json = dict[str, Any]

SOURCE = "client/codegen/methods.toml and the OpenAPI documents"
RETRY = re.compile(r"key|read|repeatable|unkeyed|idempotent( with(out)? \w+)?")
# The fields of these bodies are passed as arguments, and their optional fields as options.
FLATTENED = ("Extend", "ExtendOrder", "GroupStores", "LatePosting", "Redemption", "Retire")
# A call's options set `consistency`, `rowAt` sets `atSeq`, and only browsers need a `ticket`.
HIDDEN_PARAMETERS = ("consistency", "atSeq", "ticket")


def capital(name: str) -> str:
    return name[0].upper() + name[1:]


def schema_name(schema: Json) -> str:
    """Returns the name that a schema refers to, or "" if it is inline."""
    return str(schema.get("$ref", "")).rpartition("/")[2]


def json_schema(message: Json) -> Json:
    return dict(message["content"]["application/json"]["schema"])


def option_value(schema: Json, schemas: Json) -> Json:
    """Returns the schema of an optional field's value. A named enumeration is inlined."""
    if "anyOf" in schema:
        (value,) = (it for it in schema["anyOf"] if it.get("type") != "null")
        named = schemas.get(schema_name(value), {})
        return dict(named if "enum" in named else value)
    return without_null(schema)


def without_null(schema: Json) -> Json:
    if not isinstance(schema.get("type"), list):
        return schema
    (kind,) = set(schema["type"]) - {"null"}
    return {**schema, "type": kind}


@dataclass(frozen=True)
class Page:
    """A list's response: the member with the items, their schema, and the query parameter that takes `next`."""

    member: str
    item: Json
    cursor: str


class Operation:
    def __init__(self, document: Json, operation_id: str) -> None:
        paths, schemas = document["paths"], document["components"]["schemas"]
        routes = {it["operationId"]: (verb, path, it) for path in paths for verb, it in paths[path].items()}
        if operation_id not in routes:
            raise ValueError(f"the node has no operation {operation_id}")
        verb, path, spec = routes[operation_id]
        self.verb: str = verb.upper()
        self.path: str = path
        self.summary: str = spec.get("summary", operation_id)
        self.path_parameters: list[str] = re.findall("{(.*?)}", path)
        query = {
            it["name"]: {**it["schema"], "description": it.get("description", "")}
            for it in spec.get("parameters", [])
            if it.get("in") == "query"
        }
        self.takes_consistency = "consistency" in query
        self.query: Json = {name: it for name, it in query.items() if name not in HIDDEN_PARAMETERS}
        self.required_query: list[str] = [
            it["name"] for it in spec.get("parameters", []) if it.get("in") == "query" and it.get("required")
        ]
        self.body = json_schema(spec["requestBody"]) if "requestBody" in spec else {}
        self.is_body_required = bool(spec.get("requestBody", {}).get("required"))
        self.is_flattened = schema_name(self.body) in FLATTENED
        self.body_fields: Json = schemas.get(schema_name(self.body), {}).get("properties", {})
        required = schemas.get(schema_name(self.body), {}).get("required", [])
        flattened = self.body_fields if self.is_flattened else {}
        self.arguments: Json = {name: it for name, it in flattened.items() if name in required}
        self.options: Json = {name: option_value(it, schemas) for name, it in flattened.items() if name not in required}
        self._success: Json = next(it for status, it in spec["responses"].items() if status.startswith("2"))
        self._schemas: Json = schemas

    @property
    def responses(self) -> list[Json]:
        """The schemas of a success. Only a hidden parameter selects any but the first."""
        schema = json_schema(self._success)
        return list(schema.get("anyOf", [schema]))

    @property
    def page(self) -> Page | None:
        schema = self._schemas[schema_name(self.responses[0])]
        members = schema["properties"]
        # A route without a cursor can share the response of one that has pages.
        if "next" not in members or not self.query.keys() & {"after", "before"}:
            return None
        (member,) = (name for name in schema["required"] if "items" in members[name])
        return Page(member, members[member]["items"], "after" if "after" in self.query else "before")


@dataclass(frozen=True)
class Method:
    """A row of methods.toml, which describes the fields."""

    name: str
    operation: Operation
    doc: str = ""
    notes: Mapping[str, str] = field(default_factory=dict)
    retry: str = "key"
    ids: Sequence[str] = ()
    page_size: int | None = None
    item: str | None = None
    requires_body: bool = False
    handwritten: Sequence[str] = ()

    def __post_init__(self) -> None:
        if not RETRY.fullmatch(self.retry):
            raise ValueError(f"retry must match {RETRY.pattern}")
        if self.ids and self.retry != "key":
            raise ValueError("a write that generates ids needs a key, so remove retry")
        if unknown := {*self.ids, *self.retry.split()[2:]} - self.operation.body_fields.keys():
            raise ValueError(f"the request body has no {', '.join(sorted(unknown))}")
        if not {*self.notes, *self.handwritten} <= {"python", "typescript"}:
            raise ValueError("notes and handwritten take only python and typescript")
        if not self.doc and set(self.handwritten) != {"python", "typescript"}:
            raise ValueError("doc is missing")

    @property
    def is_read(self) -> bool:
        return self.operation.verb == "GET" or self.retry == "read"

    @property
    def takes_key(self) -> bool:
        return not self.is_read and self.retry not in ("repeatable", "unkeyed")

    def doc_for(self, language: str) -> str:
        return f"{self.doc} {self.notes.get(language, '')}".strip()


def methods(document: Json, language: str) -> list[Method]:
    """Returns the methods that are generated in a language, given the node's OpenAPI document."""
    result = []
    for name, row in tomllib.loads(Path(__file__).with_name("methods.toml").read_text("utf-8")).items():
        try:
            operation = Operation(document, row.pop("operation", name))
            result.append(Method(name, operation, **row))
        except (TypeError, ValueError) as error:
            raise SystemExit(f"methods.toml: {name}: {error}") from error
    return [it for it in result if language not in it.handwritten]
