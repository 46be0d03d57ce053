"""Emits the blocking and the asynchronous Java method of each row of methods.toml."""

from collections.abc import Iterator

from java_models import Models, block, javadoc, source
from table import Json, Method, Operation, capital, methods

PAGE_SIZE = 1000


def query_type(models: Models, name: str, operation: Operation) -> str | None:
    fields = dict(operation.query)
    if "secrets" in fields:
        fields["secrets"] = {"type": "boolean", "description": "Includes the signing secrets."}
    return models.use({"properties": fields}, True, capital(name.removeprefix("get")) + "Query")[0] if fields else None


def request(models: Models, method: Method, is_flattened: bool) -> tuple[list[str], list[str], str]:
    """Returns the required parameters, the optional ones, and the expression that builds the call."""
    operation = method.operation
    verb, path, ids = operation.verb, operation.path, operation.path_parameters
    required = [f"{'long' if it == 'seq' else 'String'} {it}" for it in ids]
    optional: list[str] = []
    target, body = f'Call.path("{path}", {", ".join(ids)})' if ids else f'"{path}"', "null"
    if is_flattened:
        fields = operation.arguments
        required += [f"{models.use(spec)[0].replace('Long', 'long')} {it}" for it, spec in fields.items()]
        body = "Call.fields(" + ", ".join(f'"{it}", {it}' for it in fields) + ")"
    elif operation.body:
        body = "body"
        is_required = operation.is_body_required or operation.is_flattened
        (required if is_required else optional).append(f"{models.use(operation.body, True)[0]} body")
    if verb == "GET":
        call = f"Call.read({target})"
    elif method.takes_key:
        optional.append("String idempotencyKey")
        generated = "".join(f', "{it}"' for it in method.ids)
        call = f'Call.write("{verb}", {target}, {body}, idempotencyKey{generated})'
    else:
        call = f'Call.unkeyed("{verb}", {target}, {body})'
    if query := query_type(models, method.name, operation):
        (required if operation.required_query else optional).append(f"{query} query")
        call += ".with(query)"
    return required, optional, f"caller.consistent({call})" if operation.takes_consistency else call


def overloads(models: Models, method: Method, is_async: bool, is_flattened: bool) -> Iterator[str]:
    name, operation = method.name, method.operation
    required, optional, call = request(models, method, is_flattened)
    if page := operation.page:
        java, decoder = models.use({"$ref": method.item} if method.item else page.item)
        size = method.page_size or PAGE_SIZE
        value = f'new AsyncPages<>(caller, {call}, "{page.member}", "{page.cursor}", {size}, {decoder})'
        java, value = (f"AsyncPages<{java}>", value) if is_async else (f"Pages<{java}>", f"new Pages<>({value})")
    else:
        java, decoder = models.use(operation.responses[0])
        value = f"caller.send(() -> {call}, {decoder})"
        java, value = (f"CompletableFuture<{java}>", value) if is_async else (java, f"Caller.await({value})")
    doc = javadoc(f"{operation.summary.rstrip('.')}: `{operation.verb} {operation.path}`.")
    # A body in the place of the flattened overload's key would make a null key ambiguous.
    is_ambiguous = operation.is_flattened and not is_flattened and not operation.arguments
    for count in range(int(is_ambiguous), len(optional) + 1):
        parameters = required + optional[:count]
        arguments = [it.rpartition(" ")[2] for it in parameters] + ["null"]
        result = value if count == len(optional) else f"{name}({', '.join(arguments)})"
        yield block(f"{doc}public {java} {name}({', '.join(parameters)})", [f"return {result};"])


def files(models: Models, document: Json) -> dict[str, str]:
    query_type(models, "feed", Operation(document, "feed"))
    result = {}
    for name, is_async in (("BlockingMethods", False), ("AsyncMethods", True)):
        members = ["protected final Caller caller;", f"protected {name}(Caller caller) {{ this.caller = caller; }}"]
        for method in methods(document, "java"):
            members += overloads(models, method, is_async, method.operation.is_flattened)
            if method.operation.options:
                members += overloads(models, method, is_async, is_flattened=False)
        body = block(f"/** The methods that map to one route each. */\npublic abstract class {name}", members)
        result[f"generated/{name}.java"] = source("generated", body, "io.holdfast.model.*")
    return result
