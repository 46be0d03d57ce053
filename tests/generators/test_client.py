"""Calls each service through the clients that openapi-python-client generated."""

import json
import os
import queue
import ssl
import threading
import unittest
from concurrent.futures import ThreadPoolExecutor
from datetime import UTC, datetime
from http.server import BaseHTTPRequestHandler, HTTPServer
from pathlib import Path
from types import ModuleType
from typing import Any

import node_client
import order_client
import sync_client
from node_client import models
from node_client.api.availability import availability
from node_client.api.batches import batch
from node_client.api.blocks import create_block, write_off
from node_client.api.callers import api_keys, create_api_key, who_am_i
from node_client.api.catalog import catalog, put_catalog_item
from node_client.api.cluster import archive_status, audit, nodes, refusals, status
from node_client.api.groups import set_group
from node_client.api.holds import confirm_hold, create_hold, open_holds, release_hold
from node_client.api.movements import history, movements, snapshot
from node_client.api.service import ready
from node_client.api.settings import settings
from node_client.api.stock import adjust, create_sku, receive, remove_row, reserve, row, rows_of_store
from node_client.api.stores import heartbeat, stop_monitoring, store_status, store_statuses
from node_client.api.transfers import change_transfer, create_transfer, receive_transfer
from order_client import models as order_models
from order_client.api.orders import (
    commit_order,
    fulfil_order,
    orders,
    pay_order,
    pick_order,
    place_order,
    replace_order_lines,
)
from sync_client import models as sync_models
from sync_client.api.events import take_events
from sync_client.api.sinks import sinks
from sync_client.api.state import row as view_row
from sync_client.api.subscriptions import subscribe, unsubscribe

ADMIN_KEY = Path(os.environ["HOLDFAST_API_KEY_FILE"]).read_text().strip()
TLS = ssl.create_default_context(cafile=os.environ["HOLDFAST_CA"])
DELIVERY_TIMEOUT_SECONDS = 30


class ClientTest(unittest.TestCase):
    """Gives each test a store of its own, in which item A has 3 units."""

    def setUp(self) -> None:
        self.node = self.connect(node_client, "HOLDFAST_NODE")
        self.store = self._testMethodName[:60]
        created = create_sku.sync(client=self.node, body=models.NewSku(store_id=self.store, item_id="A", available=3))
        self.assertEqual(created.available, 3)

    def connect(self, package: ModuleType, service: str, key: str = ADMIN_KEY) -> Any:
        client = package.AuthenticatedClient(os.environ[service], key, verify_ssl=TLS, raise_on_unexpected_status=True)
        return self.enterContext(client)

    def create_key(self, role: models.Role) -> str:
        return create_api_key.sync(client=self.node, body=models.NewApiKey(name=self.store, roles=[role])).secret

    def assert_problem(self, problem: Any, code: str) -> None:
        self.assertEqual(type(problem).__name__, "Problem")
        self.assertEqual(problem.code.value, code)
        self.assertEqual(problem.additional_properties, {}, "every member is typed")


class Node(ClientTest):
    def test_reserve_until_stock_is_insufficient(self) -> None:
        hold = reserve.sync(self.store, "A", client=self.node, body=models.Reserve(qty=2))
        self.assertEqual(hold.lines[0].reserved, 2)
        problem = reserve.sync(self.store, "A", client=self.node, body=models.Reserve(qty=2))
        self.assert_problem(problem, "insufficient_stock")
        self.assertEqual(problem.lines, [models.ShortLine(store_id=self.store, item_id="A", requested=2, available=1)])

        self.assertEqual(open_holds.sync(client=self.node, store_id=self.store).holds[0].hold_id, hold.hold_id)
        self.assertEqual(
            confirm_hold.sync(hold.hold_id, client=self.node, body=models.ConfirmHold()).status, "CONFIRMED"
        )
        problem = release_hold.sync(hold.hold_id, client=self.node)
        self.assert_problem(problem, "hold_confirmed")
        self.assertEqual(problem.state, "CONFIRMED")

    def test_a_short_line_can_name_a_group(self) -> None:
        set_group.sync("region", client=self.node, body=models.GroupStores([self.store]))
        query = models.AvailabilityQuery(["A"], group_id="region")
        self.assertEqual(availability.sync(client=self.node, body=query).items[0].total, 3)
        line = models.SourcedLineBody(item_id="A", qty=4, group_id="region")
        problem = create_hold.sync(client=self.node, body=models.NewHold([line]))
        self.assert_problem(problem, "insufficient_stock")
        self.assertEqual((problem.lines[0].group_id, problem.lines[0].available), ("region", 3))

    def test_refusals_about_a_row(self) -> None:
        unknown = row.sync(self.store, "B", client=self.node)
        self.assert_problem(unknown, "unknown_item")
        self.assertEqual(unknown.rows, [models.RowRef(store_id=self.store, item_id="B")])
        below = adjust.sync(self.store, "A", client=self.node, body=models.Adjust(delta=-4, reason="broken"))
        self.assert_problem(below, "below_zero")
        self.assertEqual((below.available, below.delta), (3, -4))
        stocked = remove_row.sync(self.store, "A", client=self.node)
        self.assert_problem(stocked, "not_empty")
        self.assertEqual((stocked.row.item_id, stocked.on_hand), ("A", 3))
        ahead = row.sync(self.store, "A", client=self.node, at_seq=10**9)
        self.assert_problem(ahead, "seq_ahead")
        self.assertGreater(ahead.last_seq, 0)
        self.assert_problem(
            reserve.sync(self.store, "A", client=self.node, body=models.Reserve(qty=1, hold_id="1")), "malformed"
        )

    def test_rows_and_their_history(self) -> None:
        received = receive.sync(self.store, "A", client=self.node, body=models.Receive(qty=2))
        self.assertEqual(
            row.sync(self.store, "A", client=self.node, consistency=models.Consistency.LINEARIZABLE), received
        )
        self.assertEqual(rows_of_store.sync(self.store, client=self.node).rows, [received])
        newest, oldest = history.sync(self.store, "A", client=self.node).movements
        self.assertEqual((newest.qty, oldest.qty), (2, 3))
        past = row.sync(self.store, "A", client=self.node, at_seq=oldest.seq)
        self.assertEqual((type(past), past.available), (models.RowAt, 3))
        _head, line, _end = snapshot.sync(client=self.node, store_id=self.store).payload
        self.assertEqual(models.Row.from_dict(json.loads(line)["row"]), received)

    def test_blocks_and_transfers(self) -> None:
        block = create_block.sync(
            client=self.node,
            body=models.NewBlock(lines=[models.LineBody(store_id=self.store, item_id="A", qty=1)], reason="broken"),
        )
        self.assertEqual(write_off.sync(block.hold_id, client=self.node).status, "WRITTEN_OFF")
        create_sku.sync(client=self.node, body=models.NewSku(store_id="destination", item_id="A", available=0))
        body = models.NewTransfer(item_id="A", to_store_id="destination", qty=2, from_store_id=self.store)
        transfer = create_transfer.sync(client=self.node, body=body)
        problem = receive_transfer.sync(
            transfer.transfer_id, client=self.node, body=models.ReceiveTransfer(qty=3), idempotency_key="too-many"
        )
        self.assert_problem(problem, "over_receipt")
        self.assertEqual(problem.remaining, 2)

    def test_a_delivery_is_redated_and_undated(self) -> None:
        body = models.NewTransfer(item_id="A", to_store_id=self.store, qty=2, supplier="Acme")
        transfer_id = create_transfer.sync(client=self.node, body=body).transfer_id
        dated = models.TransferChange(expected_at=datetime(2099, 1, 2, tzinfo=UTC))
        self.assertIn("2099-01-02", str(change_transfer.sync(transfer_id, client=self.node, body=dated).expected_at))
        undated = models.TransferChange(expected_at=None)
        self.assertFalse(change_transfer.sync(transfer_id, client=self.node, body=undated).expected_at)

    def test_a_barcode_finds_its_one_item(self) -> None:
        entry = models.CatalogEntry(name="Mug", codes=[models.ItemCode(code="4006381333931", qty=6)])
        item = put_catalog_item.sync("MUG", client=self.node, body=entry)
        page = catalog.sync(client=self.node, code="04006381333931")
        self.assertEqual((page.items, page.code_qty), ([item], 6))
        problem = put_catalog_item.sync("CUP", client=self.node, body=entry)
        self.assert_problem(problem, "code_in_use")
        self.assertEqual(problem.item_id, "MUG")

    def test_a_silent_store_refuses_a_live_only_hold(self) -> None:
        overdue = models.Heartbeat(complete_through=datetime(2020, 1, 2, tzinfo=UTC), agent_id="till-3")
        silent = heartbeat.sync(self.store, client=self.node, body=overdue)
        self.assertEqual(store_statuses.sync(client=self.node, silent=True).stores, [silent])
        self.assertEqual(store_status.sync(self.store, client=self.node).agents[0].agent_id, "till-3")
        problem = reserve.sync(self.store, "A", client=self.node, body=models.Reserve(qty=1, live_only=True))
        self.assert_problem(problem, "store_silent")
        self.assertEqual(problem.store_id, self.store)
        self.assertFalse(stop_monitoring.sync(self.store, client=self.node).monitored)

    def test_an_aborted_batch_lists_its_failures(self) -> None:
        command = models.ReserveCommand(
            op="reserve", lines=[models.SourcedLineBody(item_id="A", qty=2, store_id=self.store)]
        )
        problem = batch.sync(client=self.node, body=models.BatchBody([command, command], atomic=True))
        self.assert_problem(problem, "batch_aborted")
        [failure] = problem.failures
        self.assert_problem(failure, "insufficient_stock")
        self.assertEqual((failure.index, failure.lines[0].available), (1, 1))
        result = batch.sync(client=self.node, body=models.BatchBody([command, command]))
        self.assertEqual([outcome.status for outcome in result.outcomes], [201, 409])

    def test_cluster_reads(self) -> None:
        self.assertEqual(who_am_i.sync(client=self.node).roles[-1], models.Role.ADMIN)
        for operation, model in [
            (status, models.Status),
            (nodes, models.Nodes),
            (audit, models.Audit),
            (archive_status, models.ArchiveStatus),
            (refusals, models.Refusals),
            (api_keys, models.ApiKeyList),
            (settings, models.SettingsResponse200),
            (ready, models.Ready),
        ]:
            self.assertIsInstance(operation.sync(client=self.node), model)


class OrderService(ClientTest):
    def lines(self, qty: int) -> list[order_models.SourcedLineBody]:
        return [order_models.SourcedLineBody(item_id="A", qty=qty, store_id=self.store)]

    def test_an_order_from_placement_to_fulfillment(self) -> None:
        client = self.connect(order_client, "HOLDFAST_ORDER")
        deferred = order_models.PlaceOrderFulfillmentType0.DEFERRED
        order = place_order.sync(client=client, body=order_models.PlaceOrder(lines=self.lines(2), fulfillment=deferred))
        short = place_order.sync(client=client, body=order_models.PlaceOrder(lines=self.lines(2)))
        self.assert_problem(short, "insufficient_stock")
        self.assertEqual(short.lines[0].available, 1)

        payment = order_models.PayOrder(payment_id="p1", outcome=order_models.PayOrderOutcome.SUCCEEDED)
        self.assertEqual(pay_order.sync(order.order_id, client=client, body=payment).status, "PAID")
        changed = replace_order_lines.sync(
            order.order_id, client=client, body=order_models.ReplaceOrderLines(self.lines(1))
        )
        self.assert_problem(changed, "totals_changed")
        self.assertEqual(changed.items, [order_models.ItemTotal(item_id="A", requested=1, open_=2)])
        fulfilled = fulfil_order.sync(order.order_id, client=client, body=order_models.NewFulfillment("f1"))
        self.assertEqual(orders.sync(client=client, store_id=self.store).orders, [fulfilled])

        records = movements.sync(client=self.node, limit=10_000).movements
        self.assertEqual({type(record) for record in records}, {models.Movement, models.OrderEvent})

    def test_an_order_is_committed_and_picked(self) -> None:
        client = self.connect(order_client, "HOLDFAST_ORDER")
        body = order_models.PlaceOrder(
            lines=self.lines(2),
            fulfillment=order_models.PlaceOrderFulfillmentType0.DEFERRED,
            metadata=order_models.Metadata.from_dict({"channel": "phone"}),
        )
        order_id = place_order.sync(client=client, body=body).order_id
        self.assertEqual(commit_order.sync(order_id, client=client).metadata["channel"], "phone")
        picked = pick_order.sync(order_id, client=client)
        self.assertEqual((picked.lines[0].picked, picked.ready[0].store_id), (2, self.store))
        ready = orders.sync(client=client, store_id=self.store, ready_before=datetime(2099, 1, 2, tzinfo=UTC))
        self.assertEqual(ready.orders, [picked])

    def test_unknown_and_insufficient_credentials(self) -> None:
        body = order_models.PlaceOrder(lines=self.lines(1))
        stranger = self.connect(order_client, "HOLDFAST_ORDER", "unknown")
        self.assert_problem(place_order.sync(client=stranger, body=body), "unauthenticated")
        reader = self.connect(order_client, "HOLDFAST_ORDER", self.create_key(models.Role.READ))
        forbidden = place_order.sync(client=reader, body=body)
        self.assert_problem(forbidden, "forbidden")
        self.assertEqual(forbidden.role, "sell")


class SyncService(ClientTest):
    def setUp(self) -> None:
        super().setUp()
        self.sync = self.connect(sync_client, "HOLDFAST_SYNC", self.create_key(models.Role.ADMIN))

    def start_receiver(self) -> tuple[str, queue.Queue]:
        deliveries: queue.Queue = queue.Queue()

        class Receiver(BaseHTTPRequestHandler):
            def do_POST(self) -> None:
                deliveries.put((self.headers, json.loads(self.rfile.read(int(self.headers["content-length"])))))
                self.send_response_only(204)
                self.end_headers()

        server = self.enterContext(HTTPServer(("127.0.0.1", 0), Receiver))
        threading.Thread(target=server.serve_forever, daemon=True).start()
        self.addCleanup(server.shutdown)
        return f"http://127.0.0.1:{server.server_port}/hook", deliveries

    def next_message(self, deliveries: queue.Queue, model: Any) -> Any:
        headers, body = deliveries.get(timeout=DELIVERY_TIMEOUT_SECONDS)
        webhook = json.loads(Path("sync.json").read_bytes())["webhooks"][body["type"]]["post"]
        required = [header["name"] for header in webhook["parameters"] if header["required"]]
        self.assertCountEqual(required, [name for name in headers if name.startswith("webhook-")])
        message = model.from_dict(body)
        self.assertEqual((message.additional_properties, message.data.additional_properties), ({}, {}))
        return message.data

    def test_webhook_messages_and_store_events(self) -> None:
        url, deliveries = self.start_receiver()
        subscription = subscribe.sync(self.store, client=self.sync, body=sync_models.Wanted(url))
        self.addCleanup(unsubscribe.sync, self.store, subscription.subscription_id, client=self.sync)
        reset = self.next_message(deliveries, sync_models.ResetMessage)
        self.assertEqual([row.on_hand for row in reset.rows], [3])

        sales = [
            sync_models.StoreEvent(
                event_id=f"sale-{item}",
                occurred_at=datetime.now().astimezone(),
                type_=sync_models.StoreEventType.SALE,
                item_id=item,
                qty=1,
            )
            for item in ["A", "B"]
        ]
        applied, refused = take_events.sync(self.store, client=self.sync, body=sales).results
        self.assertEqual(applied.status, sync_models.EventStatus.APPLIED)
        self.assert_problem(refused.problem, "unknown_item")
        moved = self.next_message(deliveries, sync_models.MovementsMessage)
        self.assertEqual((moved.after, moved.movements[0].on_hand), (reset.cursor, 2))

        self.assertEqual(view_row.sync(self.store, "A", client=self.sync).on_hand, 2)
        unknown = view_row.sync(self.store, "B", client=self.sync)
        self.assert_problem(unknown, "unknown_item")
        self.assertGreaterEqual(unknown.seq, applied.seq)

    def test_a_burst_gets_429(self) -> None:
        with ThreadPoolExecutor(4) as pool:
            responses = list(pool.map(lambda _: sinks.sync_detailed(client=self.sync), range(30)))
        by_status = {response.status_code: response for response in responses}
        self.assertEqual(set(by_status), {200, 429})
        self.assertEqual(by_status[200].parsed.sinks, [])
        self.assert_problem(by_status[429].parsed, "rate_limited")
        self.assertEqual((by_status[429].parsed.per_second, by_status[429].headers["retry-after"]), (5, "1"))
