//! Simulates a store that uses an agent, barcodes and kits, voids, reversals, stocktakes, and orders
//! that are committed with a deposit, edited and picked.

use std::cell::Cell;

use holdfast_kit::compat::agent::wait_for_delivery;
use holdfast_kit::{Http, eventually};
use serde_json::{Value, json};
use uuid::Uuid;

use crate::load::{post, post_once};

pub const STORE: &str = "FLOOR";
const OPENING: u64 = 1_000_000;
const CASE_CODE: &str = "14006381333938";
const PENS_PER_CASE: u64 = 12;
const CUPS_PER_KIT: u64 = 4;

pub struct ShopFloor {
    nodes: Vec<Http>,
    agent: Http,
    rounds: Cell<u64>,
}

impl ShopFloor {
    /// Creates the store's rows and catalog entries.
    pub async fn open(nodes: Vec<Http>, agent: Http) -> Self {
        let row = |item| json!({"op": "createSku", "storeId": STORE, "itemId": item, "available": OPENING});
        let commands = json!([
            row("PEN"), row("CUP"), row("TALLIED"),
            {"op": "putCatalogItem", "itemId": "PEN", "codes": [{"code": CASE_CODE, "qty": PENS_PER_CASE}]},
            {"op": "putCatalogItem", "itemId": "CUP-SET", "components": [{"itemId": "CUP", "qty": CUPS_PER_KIT}]},
        ]);
        nodes[0].post("/batch", json!({"commands": commands})).await.expect(200);
        Self { nodes, agent, rounds: Cell::default() }
    }

    /// Sells one case of pens and two kits of cups, and finds that one unit of a third item is missing.
    pub async fn round(&self) {
        self.rounds.set(self.rounds() + 1);
        let order = self.picked_order().await;
        self.report(&order).await;
        let mistake = json!({"delta": -9, "reason": "broken"});
        let row = post_once(&self.nodes, &format!("/inventory/{STORE}/items/PEN/adjust"), mistake).await;
        let reversal = format!("/movements/{}/reverse", row["lastSeq"]);
        post_once(&self.nodes, &reversal, json!({"reason": "a mistake"})).await;
        self.stocktake().await;
    }

    pub async fn check(&self, node: &Http) {
        for (item, per_round) in [("PEN", PENS_PER_CASE), ("CUP", 2 * CUPS_PER_KIT), ("TALLIED", 1)] {
            let row = node.get(&format!("/inventory/{STORE}/items/{item}")).await.expect(200).body;
            let on_hand = OPENING - per_round * self.rounds();
            assert_eq!((&row["onHand"], &row["reserved"]), (&json!(on_hand), &json!(0)), "{row}");
            eventually("the agent shows the cluster's balance", || async {
                (self.agent.get(&format!("/state/{STORE}/{item}")).await.body["onHand"] == on_hand)
                    .then_some(())
            })
            .await;
        }
    }

    pub const fn rounds(&self) -> u64 {
        self.rounds.get()
    }

    async fn picked_order(&self) -> String {
        let order = format!("O-{}", Uuid::now_v7());
        let kits = |qty: u64| json!([{"storeId": STORE, "itemId": "CUP-SET", "qty": qty}]);
        let commands = json!([
            {"op": "placeOrder", "orderId": order, "lines": kits(1), "fulfillment": "DEFERRED", "metadata": {"channel": "app"}},
            {"op": "payOrder", "orderId": order, "paymentId": "deposit", "outcome": "SUCCEEDED", "partial": true,
                "amountMinor": 500, "currency": "EUR"},
            {"op": "commitOrder", "orderId": order},
            {"op": "replaceOrderLines", "orderId": order, "editId": "e1", "lines": kits(2)},
            {"op": "pickOrder", "orderId": order},
        ]);
        post_once(&self.nodes, "/batch", json!({"atomic": true, "commands": commands})).await;
        order
    }

    /// Reports the hand-over of an order, a sale and a voided write-off through the agent.
    async fn report(&self, order: &str) {
        let mut events = [
            json!({"type": "WASTE", "itemId": "PEN", "qty": 5}),
            json!({"type": "SALE", "code": CASE_CODE, "qty": 1}),
            json!({"type": "FULFILLMENT", "orderId": order, "lines": [{"itemId": "CUP", "qty": 2 * CUPS_PER_KIT}]}),
            json!({"type": "VOID", "voidsEventId": format!("{order}-0")}),
        ];
        for (number, event) in events.iter_mut().enumerate() {
            event["eventId"] = json!(format!("{order}-{number}"));
            // Equal times mean that the event occurs now, whatever the till's clock says.
            for field in ["occurredAt", "sentAt"] {
                event[field] = json!("2001-01-01T00:00:00Z");
            }
        }
        self.agent.post(&format!("/stores/{STORE}/events"), json!(events)).await.expect(200);
        wait_for_delivery(&self.agent).await;
    }

    async fn stocktake(&self) {
        let id = format!("ST-{}", Uuid::now_v7());
        post(
            &self.nodes,
            "/stocktakes",
            json!({"stocktakeId": id, "storeId": STORE, "itemIds": ["TALLIED"]}),
        )
        .await;
        let act = async |action: &str, body: Value| {
            post(&self.nodes, &format!("/stocktakes/{id}/{action}"), body).await
        };
        act("tallies", json!([{"tallyId": "t1", "itemId": "TALLIED", "qty": OPENING - self.rounds()}])).await;
        eventually("the stocktake is posted", || async {
            (act("post", json!({"uncounted": "KEEP"})).await["status"] == "POSTED").then_some(())
        })
        .await;
    }
}
