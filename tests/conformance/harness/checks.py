"""Compares what a driver was told and what it reported with what the cluster holds. It does no I/O."""

from collections import Counter, defaultdict
from collections.abc import Iterator
from dataclasses import dataclass

from .workload import Json, Operation, Order, Receipt, Row


@dataclass
class History:
    """One run, as the driver and the cluster saw it."""

    opening: dict[Row, int]
    operations: list[Operation]
    # The driver's `order` and `receive` events, by reference.
    outcomes: dict[str, Json]
    # The driver's feed started after this sequence number.
    after: int
    feed: list[int]
    # The cluster's orders and rows, and its ledger after `after`.
    orders: list[Json]
    rows: list[Json]
    ledger: list[Json]


def violations(history: History) -> list[str]:
    return [*_check_orders(history), *_check_receipts(history), *_check_rows(history), *_check_feed(history)]


def _check_orders(history: History) -> Iterator[str]:
    stored: defaultdict[str, list[Json]] = defaultdict(list)
    for body in history.orders:
        stored[body["reference"]].append(body)
    for order in (operation for operation in history.operations if isinstance(operation, Order)):
        outcome, found = history.outcomes.get(order.reference, {}), stored.pop(order.reference, [])
        if outcome.get("outcome") == "paid":
            if len(found) == 1:
                yield from _check_paid_order(order, outcome, found[0])
            else:
                yield f"order {order.reference} was reported as paid, and exists {len(found)} times"
        elif outcome.get("outcome") == "refused" and outcome.get("code") == "insufficient_stock":
            if found:
                yield f"order {order.reference} was reported as refused, but exists as {found[0]['orderId']}"
        else:
            yield f"order {order.reference} was neither paid nor refused for lack of stock: {outcome}"
    for reference in stored:
        yield f"the cluster has an order with the unknown reference {reference}"


def _check_paid_order(order: Order, outcome: Json, body: Json) -> Iterator[str]:
    payments = [(payment["paymentId"], payment["status"]) for payment in body["payments"]]
    for name, actual, expected in [
        ("id", body["orderId"], outcome.get("orderId")),
        ("status", body["status"], "PAID"),
        ("payments", payments, [(f"pay-{order.reference}", "ACCEPTED")]),
        ("reserved lines", {Row.of(line): line["reserved"] for line in body["lines"]}, order.lines),
    ]:
        if actual != expected:
            yield f"order {order.reference} has the {name} {actual}, expected {expected}"


def _check_receipts(history: History) -> Iterator[str]:
    booked: defaultdict[str | None, list[tuple[Row, int]]] = defaultdict(list)
    for record in history.ledger:
        if record["kind"] == "RECEIVED":
            booked[record.get("reference")].append((Row.of(record), record["qty"]))
    for receipt in (operation for operation in history.operations if isinstance(operation, Receipt)):
        outcome, found = history.outcomes.get(receipt.reference, {}), booked.pop(receipt.reference, [])
        if outcome.get("outcome") != "ok":
            yield f"receipt {receipt.reference} failed: {outcome}"
        elif len(found) != 1:
            yield f"receipt {receipt.reference} was booked {len(found)} times"
        elif found != [(receipt.row, receipt.qty)]:
            yield f"receipt {receipt.reference} was booked as {found[0]}, expected {receipt.qty} of {receipt.row}"
    for reference in booked:
        yield f"the ledger has a receipt with the unknown reference {reference}"


def _check_rows(history: History) -> Iterator[str]:
    paid: Counter[Row] = Counter()
    received: Counter[Row] = Counter()
    for operation in history.operations:
        if isinstance(operation, Receipt):
            received[operation.row] += operation.qty
        elif history.outcomes.get(operation.reference, {}).get("outcome") == "paid":
            paid.update(operation.lines)
    bodies = {Row.of(body): body for body in history.rows}
    for row, opening in history.opening.items():
        tallies = {"sold": 0, "received": received[row], "onHand": opening + received[row], "reserved": paid[row]}
        for field, expected in tallies.items():
            if (actual := bodies.get(row, {}).get(field)) != expected:
                yield f"row {row} has {field} {actual}, expected {expected}"
    for record in history.ledger:
        if record.get("available", 0) < 0:
            yield f"row {Row.of(record)} was oversold at seq {record['seq']}"


def _check_feed(history: History) -> Iterator[str]:
    """Reports only the first fault, because every later position is then wrong too."""
    expected, last = history.after + 1, history.after + len(history.ledger)
    for seq in history.feed:
        if seq != expected:
            fault = "has a gap" if seq > expected else "repeats a record"
            yield f"the feed {fault}: it delivered seq {seq} after {expected - 1}"
            return
        expected += 1
    if expected - 1 != last:
        yield f"the feed ends at seq {expected - 1}, and the ledger at {last}"
