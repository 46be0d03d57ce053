"""Emits the TypeScript SDK's src/methods.ts."""

import json
import textwrap

from table import SOURCE, Json, Method, capital, methods, schema_name

# TypeScript has a Record.
RENAMED = {"Record": "LedgerRecord"}
SCALARS = {"string": "string", "integer": "number", "boolean": "boolean"}
PREAMBLE = f"""\
// @generated from {SOURCE}. Do not edit: run scripts/sdk-typescript generate.
import {{ BaseClient, type ListQuery, keyUnless }} from "./base-client.js";
import type * as api from "./generated.js";
import * as ids from "./ids.js";
import type {{ CallOptions, ReadOptions, WriteOptions }} from "./options.js";
import type {{ Paginated }} from "./pages.js";

/** The methods that map to one route each. */
export class Methods extends BaseClient {{
"""


def braces(members: list[str], separator: str = ", ") -> str:
    return f"{{ {separator.join(members)} }}" if members else "{}"


def model(schema: Json) -> str:
    name = schema_name(schema)
    return f"api.{RENAMED.get(name, name)}"


def value_type(schema: Json) -> str:
    if "enum" in schema:
        return " | ".join(map(json.dumps, schema["enum"]))
    if "items" in schema:
        return f"{value_type(schema['items'])}[]"
    return "string" if "$ref" in schema else SCALARS[schema["type"]]


def idempotency(method: Method) -> str:
    match method.retry.split():
        case ["key"]:
            return braces([f"{it}: ids.new{capital(it)}" for it in method.ids]) if method.ids else '"key"'
        case ["idempotent", condition, field]:
            return f"keyUnless(body.{field} {'!=' if condition == 'with' else '=='} null)"
        case _:
            return '"inherent"'


def from_options(fields: Json) -> list[str]:
    return [f"...(options?.{name} != null && {{ {name}: options.{name} }})" for name in fields]


def request(method: Method, route: str) -> tuple[list[str], str]:
    """Returns the parameters before the options, and the route's arguments."""
    operation = method.operation
    parameters = [f"{it}: {'number' if it == 'seq' else 'string'}" for it in operation.path_parameters]
    arguments = [f"path: {braces(operation.path_parameters)}"] if parameters else []
    if operation.is_flattened:
        fields = []
        for name, schema in operation.arguments.items():
            parameters.append(f"{name}: {'readonly ' if 'items' in schema else ''}{value_type(schema)}")
            fields.append(f"{name}: {name} as {value_type(schema)}" if "items" in schema else name)
        fields += from_options(operation.options)
        arguments += [f"body: {braces(fields)}"] if fields else []
    elif operation.body:
        default = "" if operation.is_body_required or method.requires_body else " = {}"
        parameters.append(f"body: {model(operation.body)}{default}")
        arguments.append("body")
    if operation.query and not method.is_read:
        arguments.append(f"query: {braces(from_options(operation.query))}")
    elif operation.query:
        marks = {name: "" if name in operation.required_query else "?" for name in operation.query}
        filters = (f"{name}{marks[name]}: {value_type(it)}" for name, it in operation.query.items())
        query = f"ListQuery<{route}>" if operation.page else braces(list(filters), "; ")
        if operation.page and operation.required_query:
            # ListQuery makes every filter optional.
            query += " & " + braces(
                [f"{it}: {value_type(operation.query[it])}" for it in operation.required_query], "; "
            )
        parameters.append(f"query: {query}" + ("" if operation.required_query else " = {}"))
        arguments.append("query")
    return parameters, braces(arguments)


def definition(method: Method) -> str:
    operation = method.operation
    route, response = f'"{operation.verb} {operation.path}"', model(operation.responses[0])
    parameters, arguments = request(method, route)
    result = f"Promise<{response}>"
    options = "ReadOptions" if operation.takes_consistency else "CallOptions"
    if page := operation.page:
        result = f"Paginated<{model(page.item)}, {response}>"
        paging = [f"pageSize: {method.page_size}"] if method.page_size else []
        paging += [f'positionName: "{page.cursor}"'] if page.cursor != "after" else []
        rest = f"options, {braces(paging)}" if paging else "options"
        call = f"list({route}, {arguments}, (page) => page.{page.member}, {rest})"
    elif method.is_read:
        call = f"read({route}, {arguments}, options)" + (f" as {result}" if operation.responses[1:] else "")
    else:
        options = "CallOptions" if method.retry == "unkeyed" else "WriteOptions"
        if extra := operation.options | operation.query:
            members = [f"{name}?: {value_type(it)} | null | undefined" for name, it in extra.items()]
            options += " & " + braces(members, "; ")
        call = f"write({route}, {arguments}, {idempotency(method)}, options)"
    lines = textwrap.wrap(method.doc_for("typescript"), 111, break_on_hyphens=False)
    doc = "\n * ".join(["/**", *lines]) + "\n */" if lines[1:] else f"/** {lines[0]} */"
    signature = ", ".join([*parameters, f"options?: {options}"])
    return f"{doc}\n{method.name}({signature}): {result} {{\n  return this.{call};\n}}\n"


def module(document: Json) -> str:
    return PREAMBLE + textwrap.indent("\n".join(map(definition, methods(document, "typescript"))), "  ") + "}\n"
