"""Emits the Python SDK's _async/methods.py for client/python/tools/generate.py, which formats it."""

import re
import textwrap
from collections.abc import Container

from table import SOURCE, Json, Method, methods, schema_name

ID_PREFIXES = {
    "holdId": "H",
    "orderId": "O",
    "transferId": "T",
    "stocktakeId": "ST",
    "subscriptionId": "W",
    "deadLetterId": "D",
}
SCALARS = {"string": "str", "integer": "int", "boolean": "bool"}
# The path parameters that are not ids.
PATH_TYPES = {"seq": "int", "name": "str"}
# The parameter and the value of each filter whose form does not follow from its schema.
FILTERS = {
    "from": ("first_day: str | date | None = None", "first_day"),
    "to": ("last_day: str | date | None = None", "last_day"),
    "expiresBy": ("expires_by: str | date | None = None", "expires_by"),
    "kind": ("kind: str | None = None", "kind"),
    "status": ("status: str | None = None", "status"),
    "prefix": ("prefix: str | None = None", "prefix or None"),
    "secrets": ("with_secrets: bool = False", "1 if with_secrets else None"),
}
# The SDK's line length, less a docstring's indentation and quotes.
DOC_WIDTH = 96
METHODS_HEADER = f"# Generated from {SOURCE}.\n# Do not edit: run scripts/sdk-python generate.\n"
PREAMBLE = f'''{METHODS_HEADER}\
"""The methods that map to one route each."""

from collections.abc import Iterable
from datetime import date, datetime
from typing import Literal

from holdfast import inputs, types
from holdfast._async.base import PAGE_SIZE, AsyncBase
from holdfast._async.pages import AsyncPages
from holdfast._core.calls import Call, Id, as_list, encode, route, with_query, write

class AsyncMethods(AsyncBase):
'''


def snake(name: str) -> str:
    return re.sub("(?=[A-Z])", "_", name).lower()


def dictionary(expressions: dict[str, str]) -> str:
    return "{" + ", ".join(f"{name!r}: {it}" for name, it in expressions.items()) + "}"


def value_type(schema: Json) -> str:
    if "enum" in schema:
        return f"Literal{schema['enum']}"
    if "items" in schema:
        return "{0} | Iterable[{0}]".format(value_type(schema["items"]))
    if schema.get("format") == "date-time":
        return "str | datetime"
    return "Id" if "$ref" in schema else SCALARS[schema["type"]]


def query_filter(name: str, schema: Json) -> tuple[str, str]:
    if schema.get("type") == "boolean":
        return f"{snake(name)}: bool = False", f"{snake(name)} or None"
    return FILTERS.get(name) or (f"{snake(name)}: {value_type(schema)} | None = None", snake(name))


def docstring(method: Method) -> str:
    text, operation = method.doc_for("python"), method.operation
    for name in operation.body_fields if operation.is_flattened else operation.query:
        text = text.replace(f"`{name}`", f"`{snake(name)}`")
    text = re.sub(r"`\w+\(\)`", lambda function: snake(function[0]), text)
    if len(text) > DOC_WIDTH:
        paragraphs = re.split(r"(?<=\.) ", text, maxsplit=1)
        text = "\n\n".join(textwrap.fill(it, DOC_WIDTH, break_on_hyphens=False) for it in paragraphs) + "\n"
    return f'"""{text}"""'


def read(method: Method, target: str) -> tuple[list[str], str]:
    """Returns a read's parameters after those of the path, and its call or, for a list, its paging arguments."""
    operation, page = method.operation, method.operation.page
    paging = (page.cursor, "limit") if page else ()
    filters = {name: query_filter(name, it) for name, it in operation.query.items() if name not in paging}
    for name in operation.required_query:
        filters[name] = f"{snake(name)}: {value_type(operation.query[name])}", snake(name)
    keywords = [parameter for parameter, _ in filters.values()]
    query = dictionary({name: value for name, (_, value) in filters.items()})
    if page:
        keywords += ["cursor: str | int | None = None", f"page_size: int = {method.page_size or 'PAGE_SIZE'}"]
        cursor_name = "" if page.cursor == "after" else f", {page.cursor!r}"
        return ["*", *keywords], f"{target}, {page.member!r}, {query}, page_size, cursor{cursor_name}"
    if filters:
        return ["*", *keywords], f"self._read({target}, {query})"
    return [], f"self._read({target})" if operation.takes_consistency else f"Call('GET', {target})"


def write(method: Method, target: str, inputs: Container[str]) -> tuple[list[str], str]:
    """Returns a write's parameters after those of the path, and its call."""
    operation = method.operation
    if method.is_read:
        raise SystemExit(f"methods.toml: {method.name}: only a GET can read; mark it handwritten")
    options = {name: query_filter(name, it) for name, it in (operation.options | operation.query).items()}
    keywords = [parameter for parameter, _ in options.values()]
    if operation.query:
        target = f"with_query({target}, {dictionary({name: options[name][1] for name in operation.query})})"
    parameters, body = [], "None"
    if operation.is_flattened:
        fields = operation.arguments.items()
        parameters = [f"{snake(name)}: {value_type(it)}" for name, it in fields]
        values = {name: f"as_list({snake(name)})" if "items" in it else snake(name) for name, it in fields}
        parts = [dictionary(values)] if values else []
        for name in operation.options:
            parts.append(f"({{}} if {snake(name)} is None else {dictionary({name: snake(name)})})")
        body = " | ".join(parts) or "None"
    elif operation.body:
        name = schema_name(operation.body)
        default = "" if operation.is_body_required or method.requires_body else " | None = None"
        parameters, body = [f"body: {'inputs' if name in inputs else 'types'}.{name}{default}"], "body"
    if not method.takes_key:
        repeatable = ", is_repeatable=True" if method.retry == "repeatable" else ""
        parameters += ["*", *keywords] if keywords else []
        return parameters, f"Call({operation.verb!r}, {target}, encode({body}), is_write=True{repeatable})"
    prefixes = ", " + repr({it: ID_PREFIXES[it] for it in method.ids}) if method.ids else ""
    call = f"write({operation.verb!r}, {target}, {body}, idempotency_key{prefixes})"
    return [*parameters, "*", *keywords, "idempotency_key: Id | None = None"], call


def definition(method: Method, inputs: Container[str]) -> str:
    operation = method.operation
    ids = [snake(it) for it in operation.path_parameters]
    target = repr(re.sub("{.*?}", "{}", operation.path))
    if ids:
        target = f"route({target}, {', '.join('str(seq)' if it == 'seq' else it for it in ids)})"
    rest, call = read(method, target) if operation.verb == "GET" else write(method, target, inputs)
    parameters = ["self", *(f"{it}: {PATH_TYPES.get(it, 'Id')}" for it in ids), *rest]
    head = f"def {snake(method.name)}({', '.join(parameters)})"
    if page := operation.page:
        item = f"types.{method.item or schema_name(page.item)}"
        head, body = f"{head} -> AsyncPages[{item}]", f"return self._pages({item}, {call})"
    else:
        result = f"types.{schema_name(operation.responses[0])}"
        head, body = f"async {head} -> {result}", f"call = {call}\nreturn await self._send({result}, call)"
    return f"{head}:\n" + textwrap.indent(f"{docstring(method)}\n{body}\n", "    ")


def methods_module(document: Json, inputs: Container[str]) -> str:
    """`inputs` names the request bodies that holdfast.inputs defines."""
    return PREAMBLE + textwrap.indent("\n".join(definition(it, inputs) for it in methods(document, "python")), "    ")
