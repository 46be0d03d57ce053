"""Takes a shop on Tryton through shadow, cut-over, a restore and roll-back. scripts/tryton runs it.

Each step continues from the one before, so the run ends at the first failure. The oracle is the tally of the shelf.
"""

import datetime as dt
import os
import signal
import sys
import time
import traceback
from collections import Counter
from contextlib import ExitStack
from decimal import Decimal

from servers import STORE, Holdfast, Postgres, temporary_directory, wait_for
from shop import OPENING_STOCK, UNCODED, Shop, create, create_tables

# The least that the preset needs.
GRANTS = """
  CREATE ROLE holdfast LOGIN;
  GRANT SELECT ON company_company, product_cost_price, product_product, product_template, product_uom, sale_point,
    sale_point_payment, sale_point_sale, sale_point_sale_line, stock_inventory, stock_inventory_line, stock_location,
    stock_move, stock_shipment_out, stock_shipment_out_return TO holdfast;
  GRANT INSERT ON stock_move TO holdfast;
"""
SOURCES = """
[[source]]
name = "pos"
preset = "{preset}"
postgres = "{url}tryton"
since = {since}
poll_ms = 200
reconcile_seconds = 1

[write_back]
source = "pos"
shadow = {shadow}
interval_ms = 500
ready_after_seconds = 2
"""
# A correct state must last this long, which is several rounds of write-back and of reconciliation.
STABLE_SECONDS = 3
GRAMS_PER_KG = 1000

STEPS = []


def step(method):
    STEPS.append(method)
    return method


def now():
    return dt.datetime.now(dt.UTC).isoformat(timespec="milliseconds")


class Scenario:
    def __init__(self, stack):
        self.directory = temporary_directory(stack)
        self.postgres = Postgres(stack)
        create_tables(self.postgres, self.directory)
        self.postgres.execute(GRANTS)
        self.shop = Shop(self.postgres)
        stack.callback(self.shop.disconnect)
        # The units by which Tryton is expected to exceed the shelf, because write-back has not told it.
        self.excess = Counter()

        self.holdfast = Holdfast(stack)
        self.cli = self.holdfast.cli
        self.cli("catalog", "put", "CHEESE", "--unit=kg", "--decimals=3")
        stock = self.directory / "stock.csv"
        stock.write_text("item,quantity\n" + "".join(f"{item},{qty}\n" for item, qty in OPENING_STOCK.items()))
        self.cli("import", stock, "--store", STORE)
        self.since = now()

    def configure(self, shadow):
        # HOLDFAST_TRYTON_PRESET names a file, to try a change of the preset without building the agent.
        preset = os.environ.get("HOLDFAST_TRYTON_PRESET", "tryton")
        url = self.postgres.url("holdfast")
        self.holdfast.configure_agent(SOURCES.format(preset=preset, url=url, since=self.since, shadow=shadow))

    def restart_agent(self, mode):
        if self.holdfast.agent:
            self.holdfast.agent.stop()
        self.configure(shadow="true" if mode == "SHADOW" else "false")
        self.holdfast.start_agent()
        wait_for(mode, lambda: self.store().get("agent", {}).get("mode"))

    def store(self):
        return self.cli("store", "status", STORE)

    def notices(self):
        return sorted(letter["cause"] for letter in self.cli("dead-letter", "list"))

    def discard(self, cause):
        self.cli("dead-letter", "settle", "--cause", cause, "--store", STORE, "--discard", "--yes")

    def observe(self):
        rows = self.cli("sku", "list", "--store", STORE)
        cluster = {row["itemId"]: Decimal(row["onHand"]) for row in rows}
        cluster["CHEESE"] /= GRAMS_PER_KG
        store = self.store()
        comparison = store.get("agent", {}).get("comparison")
        return {
            "cluster": cluster,
            "tryton": self.shop.stock(),
            "differing": comparison and sorted(row["itemId"] for row in comparison.get("largest", [])),
            "notices": self.notices(),
            "problems": store.get("problems", []) + store.get("warnings", []),
        }

    def check(self, notices=()):
        """Waits until the cluster and Tryton match the shelf, and requires that they stay so."""
        shelf, unposted = self.shop.shelf, self.shop.unposted
        expected = {
            "cluster": dict(shelf),
            "tryton": {item: shelf[item] + unposted[item] + self.excess[item] for item in shelf},
            "differing": sorted(item for item in shelf if self.excess[item]),
            "notices": sorted(notices),
            "problems": [],
        }
        wait_for(expected, self.observe)
        deadline = time.monotonic() + STABLE_SECONDS
        while time.monotonic() < deadline:
            time.sleep(0.5)
            assert (observed := self.observe()) == expected, f"expected {expected}\nobserved {observed}"

    def place_web_order(self, reference, item, qty):
        order = self.cli("order", "place", f"{STORE}/{item}={qty}", "--deferred", "--reference", reference)["orderId"]
        self.cli("order", "pay", order, f"payment-{reference}")
        return order

    def collect_web_order(self, reference, item, qty):
        """Hands over an order that Tryton never sees."""
        order = self.place_web_order(reference, item, qty)
        self.cli("order", "fulfil", order)
        self.shop.shelf[item] -= Decimal(qty) / GRAMS_PER_KG if item == "CHEESE" else qty
        return order

    @step
    def shadow_store_agrees_and_becomes_ready(self):
        self.configure(shadow="true")
        self.holdfast.run_agent("--try-write")
        self.restart_agent("SHADOW")
        self.shop.sell({"MUG": 2, "EGG": 1, "CHEESE": Decimal("0.35"), UNCODED: 1, "WRAPPING": 1})
        self.shop.sell({"TEA": 3})
        self.check()
        wait_for(True, lambda: self.store().get("readyToCutOver"))

    @step
    def posting_a_sale_books_nothing_again(self):
        self.shop.post_sales()
        self.check()

    @step
    def parked_sale_is_booked_when_it_is_paid(self):
        parked = self.shop.park({"POT": 2})
        self.shop.park({"POT": 5}).click("cancel")
        self.shop.sell({"MUG": 1})
        self.check()
        self.shop.pay(parked, {"POT": 2})
        self.check()

    @step
    def returns_and_exchanges_are_booked(self):
        self.shop.sell({"TEA": -1})
        self.shop.sell({"MUG": -1, "POT": 1})
        self.check()

    @step
    def delivery_is_booked_when_it_is_done(self):
        announced = self.shop.announce_delivery({"MUG": 24, "EGG": 60})
        self.shop.deliver({"TEA": 10})
        self.check()
        self.shop.receive(announced, {"MUG": 24, "EGG": 60})
        self.check()

    @step
    def shipments_across_the_boundary_are_booked(self):
        shop = self.shop
        shop.return_to_supplier({"TEA": 4})
        shop.ship({"POT": 3})
        shop.take_back({"POT": 1})
        shop.transfer({"MUG": 6}, shop.storage, shop.outside)
        shop.transfer({"MUG": 2}, shop.outside, shop.storage)
        self.check()

    @step
    def count_keeps_a_sale_made_before_its_confirmation(self):
        self.shop.post_sales()
        self.shop.shelf["TEA"] -= 2
        inventory = self.shop.enter_count({"TEA": self.shop.shelf["TEA"], "POT": self.shop.shelf["POT"]})
        self.shop.sell({"TEA": 1})
        inventory.click("confirm")
        self.check()

    @step
    def new_cost_price_books_nothing_again(self):
        rewritten = self.shop.change_cost_price("MUG") + self.shop.change_cost_price("TEA")
        assert {move.effective_date == self.shop.today for move in rewritten} == {False, True}
        self.check()

    @step
    def shadow_names_a_difference_and_writes_nothing(self):
        self.collect_web_order("WEB-1", "MUG", 2)
        self.excess["MUG"] = 2
        self.check()
        assert not self.store().get("readyToCutOver")

    @step
    def cut_over_corrects_tryton(self):
        self.restart_agent("LIVE")
        self.excess.clear()
        self.check()

    @step
    def web_orders_lower_the_stock_in_tryton(self):
        self.shop.sell({"MUG": 1, "EGG": 2})
        self.collect_web_order("WEB-2", "MUG", 3)
        self.collect_web_order("WEB-3", "CHEESE", 425)
        self.collect_web_order("WEB-4", "EGG", 5)
        self.collect_web_order("WEB-5", UNCODED, 1)
        self.shop.sell({"MUG": 2, "CHEESE": Decimal("0.2")})
        self.check()

    @step
    def return_outside_tryton_raises_its_stock(self):
        order = self.collect_web_order("WEB-6", "MUG", 1)
        self.check()
        self.cli("order", "return", order, f"{STORE}/MUG=1")
        self.shop.shelf["MUG"] += 1
        self.check()

    @step
    def shipment_with_an_order_number_is_its_hand_over(self):
        order = self.place_web_order("WEB-7", "POT", 2)
        self.shop.ship({"POT": 2}, reference="WEB-7")
        self.check()
        assert self.cli("order", "get", order)["status"] == "FULFILLED"

    @step
    def cancelled_sale_and_undone_delivery_are_taken_back(self):
        sale = self.shop.sell({"MUG": 4, "TEA": 1})
        delivery = self.shop.deliver({"POT": 12, "TEA": 6})
        self.check()
        self.shop.cancel(sale, {"MUG": 4, "TEA": 1})
        self.shop.undo_delivery(delivery, {"POT": 12, "TEA": 6})
        self.check()

    @step
    def cancelled_moves_that_tryton_deletes_are_taken_back(self):
        shop = self.shop
        delivery = shop.deliver({"POT": 24})
        self.check()
        # The agent is stopped, so it never sees the moves as cancelled.
        self.holdfast.agent.stop()
        shop.undo_delivery(delivery, {"POT": 24})
        delivery.click("draft")
        # Tryton would put the cancelled line into stock again.
        delivery.incoming_moves.remove(delivery.incoming_moves[0])
        shop.fill_move(delivery.incoming_moves.new(), "POT", 12, delivery.supplier_location, delivery.warehouse_input)
        delivery.save()
        shop.receive(delivery, {"POT": 12})
        self.restart_agent("LIVE")
        deliveries = [shop.deliver({"TEA": 5}) for _ in range(3)]
        self.check()
        self.holdfast.agent.stop()
        for delivery in deliveries:
            shop.undo_delivery(delivery, {"TEA": 5})
            delivery.delete()
        self.restart_agent("LIVE")
        self.check()

    @step
    def tryton_works_with_the_moves_of_write_back(self):
        self.shop.post_sales()
        self.shop.validate_moves()
        rewritten = self.shop.change_cost_price("MUG")
        assert any(move.create_uid is None for move in rewritten)
        self.shop.close_yesterday()
        self.shop.shelf["MUG"] -= 1
        self.shop.enter_count({"MUG": self.shop.shelf["MUG"]}).click("confirm")
        self.collect_web_order("WEB-8", "TEA", 1)
        self.check()

    @step
    def count_before_posting_is_named_and_corrected(self):
        self.shop.sell({"TEA": 2})
        self.check()
        # Tryton takes the sold units for a loss, and subtracts them again when the sale is posted.
        self.shop.enter_count({"TEA": self.shop.shelf["TEA"]}).click("confirm")
        self.shop.post_sales()
        self.excess["TEA"] = -2
        self.check(["unexplained_stock"])
        self.discard("unexplained_stock")
        self.excess.clear()
        self.check()

    @step
    def restore_keeps_lost_sales_and_books_reused_ids(self):
        shop, backup = self.shop, self.directory / "backup"
        self.postgres.dump(backup)
        lost = [shop.sell({item: 2}).lines[0].id for item in ["MUG", "TEA", "POT"]]
        self.check()

        shop.disconnect()
        self.postgres.restore(backup)
        shop.unposted.clear()
        self.excess.update({"MUG": 2, "TEA": 2, "POT": 2})
        notices = ["till_restored", *3 * ["unexplained_stock"]]
        self.check(notices)

        reused = [shop.sell({item: 1}).lines[0].id for item in ["MUG", "POT", "EGG", "TEA"]]
        assert reused[:3] == lost
        self.check(notices)

        self.discard("till_restored")
        self.discard("unexplained_stock")
        self.excess.clear()
        self.check()

    @step
    def count_of_one_of_several_locations_books_its_difference(self):
        shop = self.shop
        shop.post_sales()
        window = create("stock.location", name="Window", type="storage", parent=shop.storage)
        shop.transfer({"MUG": 10}, shop.storage, window)
        shop.shelf["MUG"] -= 1
        shop.enter_count({"MUG": 9}, window).click("confirm")
        self.check()

    @step
    def roll_back_takes_back_the_writes_and_keeps_the_sales(self):
        start = now()
        self.collect_web_order("WEB-9", "MUG", 3)
        self.collect_web_order("WEB-10", "CHEESE", 250)
        self.check()
        self.shop.sell({"MUG": 1})
        self.check()
        self.holdfast.agent.stop()
        self.holdfast.run_agent("--roll-back", start)
        self.restart_agent("SHADOW")
        self.excess.update({"MUG": 3, "CHEESE": Decimal("0.25")})
        self.check()

    @step
    def second_cut_over_asks_before_repeating_those_writes(self):
        self.restart_agent("LIVE")
        self.check(2 * ["unexplained_stock"])
        self.discard("unexplained_stock")
        self.excess.clear()
        self.check()

    @step
    def return_to_shadow_stops_writing_and_keeps_booking(self):
        self.restart_agent("SHADOW")
        self.shop.sell({"POT": 1})
        self.collect_web_order("WEB-11", "TEA", 2)
        self.excess["TEA"] = 2
        self.check()

    @step
    def preview_has_no_warning(self):
        self.configure(shadow="false")
        preview = self.holdfast.run_agent("--preview")
        assert preview.stderr == "", preview.stderr

    @step
    def restore_keeps_a_single_lost_delivery(self):
        backup = self.directory / "backup"
        self.postgres.dump(backup)
        self.shop.deliver({"POT": 12})
        self.shop.sell({"MUG": 1})
        self.shop.sell({"MUG": 1})
        self.check()
        self.shop.disconnect()
        self.postgres.restore(backup)
        self.shop.unposted["MUG"] -= 2
        self.excess.update({"MUG": 2, "POT": -12})
        self.check(2 * ["till_restored"])

    @step
    def restore_that_loses_only_a_delivery_is_no_deletion(self):
        self.discard("till_restored")
        backup = self.directory / "backup"
        self.postgres.dump(backup)
        self.shop.deliver({"TEA": 7})
        self.check()
        self.shop.disconnect()
        self.postgres.restore(backup)
        self.excess["TEA"] -= 7
        self.check(["till_restored"])

    def print_diagnosis(self):
        print(*(letter["reason"] for letter in self.cli("dead-letter", "list")), self.store(), sep="\n")
        for log in self.holdfast.directory.glob("agent.log"):
            print(log.read_text()[-4000:])


def main():
    # The time limit of scripts/test sends SIGTERM, after which the servers must still be stopped.
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    with ExitStack() as stack:
        scenario = Scenario(stack)
        for passed, method in enumerate(STEPS):
            try:
                method(scenario)
            except Exception:
                print(f"test {method.__name__} ... FAILED\n{traceback.format_exc()}")
                print(f"test result: FAILED. {passed} passed; 1 failed", flush=True)
                scenario.print_diagnosis()
                return 1
            print(f"test {method.__name__} ... ok", flush=True)
    print(f"test result: ok. {len(STEPS)} passed; 0 failed")
    return 0


if __name__ == "__main__":
    sys.exit(main())
