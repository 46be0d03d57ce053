//! Checks that a deferred order (one whose stock leaves at fulfillment, not at payment) survives the upgrade. Also checks that the old
//! release's CLI can use a stock row in which some units are committed to that order and others are blocked from sale.

use holdfast_kit::{Cli, Http};
use serde_json::{Value, json};
use uuid::Uuid;

/// The store and item that `holdfast bench --hot` writes to. The test uses them because no other command of the old CLI changes an
/// existing row through the binary batch encoding.
const STORE: &str = "BENCH";
const ITEM: &str = "ITEM-0";

const OPENING: u64 = 1_000_000;
const ORDERED: u64 = 5;
const BLOCKED: u64 = 2;
/// The number of commands in one batch. They come in pairs: one reserves a unit, and the next confirms that reservation.
const BATCH_SIZE: u64 = 4;

/// The test's state: the id of the order, the id of the hold that blocks some units from sale, and the expected stock on hand.
pub struct DeferredOrder {
    order: String,
    block: String,
    on_hand: u64,
}

impl DeferredOrder {
    /// Creates the row.
    pub async fn prepare(leader: &Http) -> Self {
        let row = json!({"storeId": STORE, "itemId": ITEM, "available": OPENING});
        leader.post("/admin/newSKU", row).await.expect(201);
        Self {
            order: format!("O-{}", Uuid::now_v7()),
            block: format!("H-{}", Uuid::now_v7()),
            on_hand: OPENING,
        }
    }

    /// Checks that an upgraded leader refuses the order and changes nothing. Call it while another member still runs a release that
    /// does not support deferred orders.
    pub async fn expect_refusal(&self, leader: &Http) {
        leader.post("/orders", self.body()).await.expect_problem(422, "model_version");
        leader.get(&format!("/orders/{}", self.order)).await.expect(404);
        self.check_row(leader, 0, 0).await;
    }

    /// Places and pays the order, which commits its units. Then blocks other units of the same stock row from sale, as damaged.
    pub async fn commit_and_block(&self, leader: &Http) {
        let placed = leader.post("/orders", self.body()).await.expect(201).body;
        let payment = json!({"paymentId": "p1", "outcome": "SUCCEEDED", "holdId": placed["holdId"]});
        let paid = leader.post(&format!("/orders/{}/payment", self.order), payment).await.expect(200).body;
        assert_eq!((&paid["status"], &paid["fulfillment"]), (&json!("PAID"), &json!("DEFERRED")), "{paid}");
        let block = json!({"holdId": self.block, "lines": lines(BLOCKED), "reason": "damaged"});
        leader.post("/blocks", block).await.expect(201);
        self.check_row(leader, ORDERED, BLOCKED).await;
    }

    /// Uses the old release's CLI to sell from, adjust, count and read the stock row. The `reserved` quantity that it prints must
    /// include the units committed to the order and the blocked units.
    pub async fn change_with_released_cli(&mut self, cli: &Cli, leader: &Http) {
        let size = BATCH_SIZE.to_string();
        let load = ["--connections", "1", "--rate", "10", "--seconds", "1"];
        let bench =
            cli.json(&[&["bench", "batch", "--hot", "--sell", "--size", &size][..], &load].concat()).await;
        let batches = bench["requests"].as_u64().expect("a number");
        assert!(batches > 0, "{bench}");
        self.on_hand -= batches * BATCH_SIZE / 2;

        cli.json(&["sku", "adjust", STORE, ITEM, "3", "--reason", "found"]).await;
        self.on_hand += 3;
        let counted = cli.json(&["sku", "count", STORE, ITEM, &self.on_hand.to_string()]).await;
        assert_eq!(counted["counted"], 0, "the count corrected the row: {counted}");

        let row = cli.json(&["sku", "get", STORE, ITEM]).await;
        assert_eq!(
            (&row["onHand"], &row["reserved"]),
            (&json!(self.on_hand), &json!(ORDERED + BLOCKED)),
            "{row}"
        );
        assert_eq!(cli.json(&["order", "get", &self.order]).await["status"], "PAID");
        self.check_row(leader, ORDERED, BLOCKED).await;
    }

    /// Fulfils the order, and writes off the blocked units as lost.
    pub async fn complete(mut self, cli: &Cli, leader: &Http) {
        self.check_row(leader, ORDERED, BLOCKED).await;
        let path = format!("/orders/{}/fulfillments", self.order);
        leader.post(&path, json!({"fulfillmentId": "f1"})).await.expect(200);
        leader.post(&format!("/blocks/{}/write-off", self.block), json!({})).await.expect(200);
        self.on_hand -= ORDERED + BLOCKED;
        self.check_row(leader, 0, 0).await;
        assert_eq!(cli.json(&["order", "get", &self.order]).await["status"], "FULFILLED");
    }

    fn body(&self) -> Value {
        json!({"orderId": self.order, "lines": lines(ORDERED), "fulfillment": "DEFERRED"})
    }

    async fn check_row(&self, leader: &Http, committed: u64, blocked: u64) {
        let row = leader.get(&format!("/inventory/{STORE}/items/{ITEM}")).await.expect(200).body;
        let found = ["onHand", "reserved", "committed", "blocked"].map(|field| row[field].as_u64());
        assert_eq!(found, [self.on_hand, committed + blocked, committed, blocked].map(Some), "{row}");
    }
}

fn lines(qty: u64) -> Value {
    json!([{"storeId": STORE, "itemId": ITEM, "qty": qty}])
}
