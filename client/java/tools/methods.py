"""Emits the blocking and the asynchronous method of each operation in OPERATIONS."""

import re
from collections.abc import Iterator

from models import Json, Models, block, capital, javadoc, source

# Each is `method`, or `method=operationId` if they differ. The names are those of the other SDKs.
OPERATIONS = """
    createSku row rowsOfStore rowsOfItem oversoldRows adjust count sale=recordSale receive setPolicy retire reactivate
    removeSku=removeRow availability setGroup group groups deleteGroup
    putCatalogItem catalogItem catalog deleteCatalogItem
    hold=createHold reserve getHold=hold holds=openHolds confirm=confirmHold release=releaseHold confirmLine=confirm
    releaseLine=release extend=extendHold replaceHoldLines block=createBlock releaseBlock writeOff
    placeOrder getOrder=order orders ordersAtRisk replaceOrderLines extendOrder payOrder commitOrder rerouteOrder
    pickOrder cancelOrder refundOrder fulfilOrder returnOrder
    transfer=createTransfer getTransfer=transfer transfers changeTransfer receiveTransfer closeTransfer cancelTransfer
    openStocktake addTallies stocktakeLines=stocktake stocktakes postStocktake cancelStocktake
    heartbeat stopMonitoring storeStatus storeStatuses createEnrolment redeemEnrolment revokeKey=revokeApiKey whoAmI
    movements history reverseMovement report
    addSubscription=createSubscription getSubscription=subscription subscriptions removeSubscription
    keepDeadLetter getDeadLetter=deadLetter deadLetters requeueDeadLetter removeDeadLetter
"""
# The ids that the SDK derives from the idempotency key, in an order that must never change.
IDS = {
    **dict.fromkeys(["hold", "reserve", "block", "replaceOrderLines"], ("holdId",)),
    "placeOrder": ("orderId", "holdId"),
    "transfer": ("transferId",),
    "openStocktake": ("stocktakeId",),
    "addSubscription": ("subscriptionId",),
    "keepDeadLetter": ("deadLetterId",),
}
# These are safe to retry without an idempotency key.
UNKEYED = ("availability", "heartbeat", "createEnrolment", "redeemEnrolment")
# The fields of these bodies are passed as arguments.
FLATTENED = ("Extend", "GroupStores", "Redemption", "Retire")
PAGE_SIZE = 1000
# A group may have 1,000 stores, and a dead letter 256 KiB.
PAGE_SIZES = {"groups": 100, "deadLetters": 20}


def json_schema(message: Json) -> Json:
    return dict(message["content"]["application/json"]["schema"])


def query_type(models: Models, name: str, operation: Json) -> str | None:
    fields = {
        it["name"]: {**it["schema"], "description": it.get("description", "")}
        for it in operation.get("parameters", [])
        if it.get("in") == "query" and it["name"] not in ("consistency", "atSeq", "ticket")
    }
    if "secrets" in fields:
        fields["secrets"] = {"type": "boolean", "description": "Includes the signing secrets."}
    return models.use({"properties": fields}, True, capital(name.removeprefix("get")) + "Query")[0] if fields else None


def request(models: Models, name: str, verb: str, path: str, operation: Json) -> tuple[list[str], list[str], str]:
    """Returns the required parameters, the optional ones, and the expression that builds the call."""
    ids = re.findall("{(.*?)}", path)
    required = [f"{'long' if it == 'seq' else 'String'} {it}" for it in ids]
    optional: list[str] = []
    target, body = f'Call.path("{path}", {", ".join(ids)})' if ids else f'"{path}"', "null"
    if "requestBody" in operation:
        schema = json_schema(operation["requestBody"])
        schema_name, resolved, _ = models.resolve(schema)
        if schema_name in FLATTENED:
            fields = resolved.get("properties", {})
            required += [f"{models.use(spec)[0].replace('Long', 'long')} {it}" for it, spec in fields.items()]
            body = "Call.fields(" + ", ".join(f'"{it}", {it}' for it in fields) + ")"
        else:
            body = "body"
            (required if operation["requestBody"].get("required") else optional).append(
                f"{models.use(schema, True)[0]} body"
            )
    if verb == "GET":
        call = f"Call.read({target})"
        if query := query_type(models, name, operation):
            optional.append(f"{query} query")
            call += ".with(query)"
    elif name in UNKEYED:
        call = f'Call.unkeyed("{verb}", {target}, {body})'
    else:
        optional.append("String idempotencyKey")
        generated = "".join(f', "{it}"' for it in IDS.get(name, ()))
        call = f'Call.write("{verb}", {target}, {body}, idempotencyKey{generated})'
    if any(it.get("name") == "consistency" for it in operation.get("parameters", [])):
        call = f"caller.consistent({call})"
    return required, optional, call


def overloads(models: Models, name: str, verb: str, path: str, operation: Json, is_async: bool) -> Iterator[str]:
    required, optional, call = request(models, name, verb, path, operation)
    response = json_schema(next(it for status, it in operation["responses"].items() if status.startswith("2")))
    response = response.get("anyOf", [response])[0]
    fields = models.resolve(response)[1]["properties"]
    if "next" in fields:
        (field,) = (it for it, spec in fields.items() if "items" in spec)
        java, decoder = models.use({"$ref": "Movement"} if name == "history" else fields[field]["items"])
        pages, cursor = "AsyncPages" if is_async else "Pages", "before" if name == "history" else "after"
        size = PAGE_SIZES.get(name, PAGE_SIZE)
        java, value = f"{pages}<{java}>", f'new AsyncPages<>(caller, {call}, "{field}", "{cursor}", {size}, {decoder})'
        value = value if is_async else f"new Pages<>({value})"
    else:
        java, decoder = models.use(response)
        value = f"caller.send(() -> {call}, {decoder})"
        java, value = (f"CompletableFuture<{java}>", value) if is_async else (java, f"Caller.await({value})")
    doc = javadoc(f"{operation.get('summary', name).rstrip('.')}: `{verb} {path}`.")
    for count in range(len(optional) + 1):
        parameters = required + optional[:count]
        arguments = [it.rpartition(" ")[2] for it in parameters] + ["null"]
        result = value if count == len(optional) else f"{name}({', '.join(arguments)})"
        yield block(f"{doc}public {java} {name}({', '.join(parameters)})", [f"return {result};"])


def files(models: Models, paths: Json) -> dict[str, str]:
    routes = {it["operationId"]: (verb.upper(), path, it) for path in paths for verb, it in paths[path].items()}
    query_type(models, "feed", routes["feed"][2])
    result = {}
    for name, is_async in (("BlockingMethods", False), ("AsyncMethods", True)):
        members = ["protected final Caller caller;", f"protected {name}(Caller caller) {{ this.caller = caller; }}"]
        for entry in OPERATIONS.split():
            members += overloads(models, entry.split("=")[0], *routes[entry.split("=")[-1]], is_async)
        body = block(f"/** The methods that map to one route each. */\npublic abstract class {name}", members)
        result[f"generated/{name}.java"] = source("generated", body, "io.holdfast.model.*")
    return result
