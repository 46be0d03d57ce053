"""Proves the checker: each test plants one fault in a correct history."""

import unittest

from harness.checks import History, violations
from harness.workload import Json, Order, Receipt, Row

ROW = Row("S1", "A")
IDS = {"storeId": "S1", "itemId": "A"}


def stored_order(order_id: str, reference: str) -> Json:
    return {
        "orderId": order_id,
        "reference": reference,
        "status": "PAID",
        "lines": [{**IDS, "reserved": 2}],
        "payments": [{"paymentId": f"pay-{reference}", "status": "ACCEPTED"}],
    }


class CheckerTest(unittest.TestCase):
    def setUp(self) -> None:
        self.history = History(
            opening={ROW: 3},
            operations=[Order("r1", {ROW: 2}), Order("r2", {ROW: 2}), Receipt("d3", ROW, 5)],
            outcomes={
                "r1": {"outcome": "paid", "orderId": "O-1"},
                "r2": {"outcome": "refused", "code": "insufficient_stock"},
                "d3": {"outcome": "ok"},
            },
            after=1,
            feed=[2, 3, 4, 5, 6],
            orders=[stored_order("O-1", "r1")],
            rows=[{**IDS, "sold": 0, "received": 5, "onHand": 8, "reserved": 2}],
            ledger=[
                {"seq": 2, "kind": "RESERVED", **IDS, "qty": 2, "available": 1},
                {"seq": 3, "kind": "ORDER_PLACED"},
                {"seq": 4, "kind": "COMMITTED", **IDS, "qty": 2, "available": 1},
                {"seq": 5, "kind": "ORDER_PAID"},
                {"seq": 6, "kind": "RECEIVED", **IDS, "qty": 5, "available": 6, "reference": "d3"},
            ],
        )

    def assert_rejected(self, reason: str) -> None:
        self.assertIn(reason, "\n".join(violations(self.history)))

    def test_a_correct_history_passes(self) -> None:
        self.assertEqual(violations(self.history), [])

    def test_a_duplicated_order(self) -> None:
        self.history.orders.append(stored_order("O-2", "r1"))
        self.assert_rejected("order r1 was reported as paid, and exists 2 times")

    def test_a_lost_order(self) -> None:
        self.history.orders.clear()
        self.assert_rejected("order r1 was reported as paid, and exists 0 times")

    def test_a_refused_order_that_exists(self) -> None:
        self.history.orders.append(stored_order("O-2", "r2"))
        self.assert_rejected("order r2 was reported as refused, but exists as O-2")

    def test_an_order_that_nobody_placed(self) -> None:
        self.history.orders.append(stored_order("O-9", "r9"))
        self.assert_rejected("unknown reference r9")

    def test_a_second_payment(self) -> None:
        self.history.orders[0]["payments"].append({"paymentId": "pay-again", "status": "REFUND_DUE"})
        self.assert_rejected("order r1 has the payments")

    def test_a_refusal_with_another_code(self) -> None:
        self.history.outcomes["r2"]["code"] = "order_exists"
        self.assert_rejected("order r2 was neither paid nor refused for lack of stock")

    def test_an_error_outcome(self) -> None:
        self.history.outcomes["d3"] = {"outcome": "error", "detail": "timed out"}
        self.assert_rejected("receipt d3 failed")

    def test_a_doubled_receipt(self) -> None:
        self.history.ledger.append({**self.history.ledger[-1], "seq": 7})
        self.assert_rejected("receipt d3 was booked 2 times")

    def test_a_lost_receipt(self) -> None:
        self.history.ledger.pop()
        self.assert_rejected("receipt d3 was booked 0 times")

    def test_a_balance_that_differs_from_the_tally(self) -> None:
        self.history.rows[0]["onHand"] = 11
        self.assert_rejected("row S1/A has onHand 11, expected 8")

    def test_stock_that_is_reserved_without_a_paid_order(self) -> None:
        self.history.rows[0]["reserved"] = 4
        self.assert_rejected("row S1/A has reserved 4, expected 2")

    def test_a_row_that_was_oversold_for_a_moment(self) -> None:
        self.history.ledger[0]["available"] = -1
        self.assert_rejected("row S1/A was oversold at seq 2")

    def test_a_feed_gap(self) -> None:
        self.history.feed.remove(4)
        self.assert_rejected("the feed has a gap: it delivered seq 5 after 3")

    def test_a_duplicate_feed_record(self) -> None:
        self.history.feed.insert(2, 3)
        self.assert_rejected("the feed repeats a record: it delivered seq 3 after 3")

    def test_a_feed_that_ends_early(self) -> None:
        self.history.feed.pop()
        self.assert_rejected("the feed ends at seq 5, and the ledger at 6")
