"""Uses of the request types that mypy must accept. test_package.py checks this file."""

from datetime import datetime

from holdfast import Client, sync_service_types, types


def read_strings(line: types.LineBody, event: sync_service_types.StoreEvent) -> tuple[str, datetime]:
    return line["itemId"].upper(), datetime.fromisoformat(event["occurredAt"])


def change_and_send(client: Client, query: types.AvailabilityQuery, order: types.PlaceOrder) -> None:
    query["itemIds"].append("A")
    client.availability(query)
    order["owner"] = "buyer"
    client.place_order(order)


def send_lists(
    client: Client, lines: list[types.SourcedLineBody], commands: list[types.BatchCommand]
) -> None:
    client.hold({"lines": lines})
    client.batch(commands)
