"""The conformance driver. It reads operations from standard input and prints results, as JSON lines.

It uses only the SDK's public API and has no retry loop: surviving the harness's faults is the SDK's job.
"""

import argparse
import asyncio
import json
import sys
import threading
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from typing import Any

import planted_bug

import holdfast
from holdfast import types

TIMEOUT_SECONDS = 60

Operation = dict[str, Any]

_output_lock = threading.Lock()


def emit(**event: object) -> None:
    with _output_lock:
        print(json.dumps(event), flush=True)


def emit_feed(event: holdfast.FeedEvent) -> None:
    if event.record:
        emit(event="feed", seq=event.record["seq"])


@contextmanager
def reporting(operation: Operation) -> Iterator[dict[str, str]]:
    """Prints the result that the block fills in, or the block's error."""
    result: dict[str, str] = {}
    try:
        yield result
    except Exception as error:
        if operation["op"] == "order" and isinstance(error, holdfast.InsufficientStockError):
            result = {"outcome": "refused", "code": error.code}
        else:
            result = {"outcome": "error", "detail": f"{type(error).__name__}: {error}"}
    emit(event=operation["op"], reference=operation["reference"], **result)


def order_of(operation: Operation) -> types.PlaceOrder:
    return {"reference": operation["reference"], "lines": operation["lines"]}


def payment_of(operation: Operation) -> types.PayOrder:
    return {"paymentId": f"pay-{operation['reference']}", "outcome": "SUCCEEDED"}


def receipt_of(operation: Operation) -> types.Receive:
    return {"qty": operation["qty"], "kind": "DELIVERY", "reference": operation["reference"]}


def result_of(order: types.Order) -> dict[str, str]:
    if order["status"] != "PAID":
        raise ValueError(f"{order['orderId']} is {order['status']} after its payment")
    return {"outcome": "paid", "orderId": order["orderId"]}


def run_blocking(buyers: int, after: str) -> None:
    def execute(operation: Operation) -> None:
        with reporting(operation) as result:
            if operation["op"] == "order":
                order = client.place_order(order_of(operation))
                result.update(result_of(client.pay_order(order["orderId"], payment_of(operation))))
            else:
                client.receive(operation["storeId"], operation["itemId"], receipt_of(operation))
                result.update(outcome="ok")

    def follow() -> None:
        try:
            for event in feed:
                emit_feed(event)
        except holdfast.HoldfastError as error:
            print(f"the feed failed: {error}", file=sys.stderr)
            raise

    with holdfast.Client.from_env(timeout=TIMEOUT_SECONDS) as client, ThreadPoolExecutor(1) as follower:
        with client.subscribe(after) as feed, ThreadPoolExecutor(buyers) as workers:
            emit(event="ready")
            following = follower.submit(follow)
            for line in sys.stdin:
                workers.submit(execute, json.loads(line))
        following.result()


async def run_async(buyers: int, after: str, coalesce: bool) -> None:
    slots = asyncio.Semaphore(buyers)

    async def execute(operation: Operation) -> None:
        async with slots:
            with reporting(operation) as result:
                if operation["op"] == "order":
                    order = await client.place_order(order_of(operation))
                    result.update(result_of(await client.pay_order(order["orderId"], payment_of(operation))))
                else:
                    await client.receive(operation["storeId"], operation["itemId"], receipt_of(operation))
                    result.update(outcome="ok")

    async def follow() -> None:
        try:
            async for event in feed:
                emit_feed(event)
        except holdfast.HoldfastError as error:
            print(f"the feed failed: {error}", file=sys.stderr)
            raise

    options: dict[str, Any] = {} if coalesce else {"coalesce": False}
    async with holdfast.AsyncClient.from_env(timeout=TIMEOUT_SECONDS, **options) as client:
        async with client.subscribe(after) as feed, asyncio.TaskGroup() as workers:
            emit(event="ready")
            following = asyncio.create_task(follow())
            while line := await asyncio.to_thread(sys.stdin.readline):
                workers.create_task(execute(json.loads(line)))
        await following


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--async", dest="is_async", action="store_true", help="use AsyncClient")
    parser.add_argument("--coalesce", action="store_true", help="leave coalescing on; needs --async")
    parser.add_argument("--planted-bug", action="store_true", help="retry with new ids, to test the harness")
    arguments = parser.parse_args()
    if arguments.planted_bug:
        planted_bug.retry_with_new_ids()
    if arguments.coalesce and not arguments.is_async:
        parser.error("--coalesce needs --async, because the blocking client does not coalesce")
    setup = json.loads(sys.stdin.readline())
    if arguments.is_async:
        asyncio.run(run_async(setup["buyers"], setup["after"], arguments.coalesce))
    else:
        run_blocking(setup["buyers"], setup["after"])


if __name__ == "__main__":
    main()
