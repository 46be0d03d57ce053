//! Closing and reopening a period. The first period ends 10 days ago, and the second, which has the invoices, 3 days ago.

use holdfast_kit::scenario::requests::{assert_fields, create};
use holdfast_kit::scenario::store::until;
use serde_json::{Value, json};

use super::{Books, pesos, read};
use crate::cli::support::text_of;
use crate::security::audit_log::lines;
use crate::security::authorization::key;

impl Books {
    /// East opens the second period with 100 bottles at 10.00, buys 100 at 11.00 and sells 50. West buys 200 at 13.50. Their weighted
    /// average is 12.00. Also returns the sale's sequence number.
    async fn with_invoices(nodes: u64) -> (Self, Value) {
        let books = Self::start(nodes).await;
        books.set_time_zone("Europe/Madrid").await;
        books.stock("oil", pesos(1000), 100).await;
        create(&books.node, "West", "oil", 0).await;
        books.close(10).await;
        books.report("oil", "receive", json!({"qty": 100, "cost": pesos(1100)}), 8).await;
        let order = json!({"itemId": "oil", "toStoreId": "West", "qty": 200, "supplier": "Acme", "cost": pesos(1350)});
        let order = text_of(&books.post("/transfers", order).await, "transferId");
        books.post(&format!("/transfers/{order}/receive"), json!({"occurredAt": books.noon(6)})).await;
        let sale = books.report("oil", "sale", json!({"qty": 50}), 5).await["lastSeq"].take();
        (books, sale)
    }

    async fn begin_close(&self, days_ago: i64) {
        self.post("/periods/close", json!({"through": self.day(days_ago)})).await;
    }

    async fn until_last_closed_is(&self, days_ago: i64) {
        until(&self.node, "/periods", |list| {
            let last = list["periods"].as_array().and_then(|periods| periods.last());
            last.is_some_and(|last| last["through"] == self.day(days_ago) && last["status"] == "CLOSED")
        })
        .await;
    }

    async fn close(&self, days_ago: i64) {
        self.begin_close(days_ago).await;
        self.until_last_closed_is(days_ago).await;
    }

    async fn assert_closed_at_the_average(&self) {
        let east = json!({
            "opening": 100_000, "received": 110_000, "priceVariance": 0, "sold": 60_000, "revaluation": 30_000, "closing": 180_000,
        });
        let west = json!({"opening": 0, "received": 270_000, "priceVariance": 0, "revaluation": -30_000, "closing": 240_000});
        let report = json!({"closed": true, "stores": [{"values": [east]}, {"values": [west]}]});
        assert_fields(&self.get(&self.period(9, Some(3))).await, report);
        assert_eq!(self.get("/catalog/oil").await["cost"], pesos(1200));
    }

    async fn assert_every_node_reports(&mut self, closed: &str, when: &str) {
        self.cluster.equal_digests().await;
        for node in &self.cluster.nodes {
            let report = read(&node.http(), &self.period(9, Some(3))).await.expect(200);
            assert_eq!(report.text, closed, "node {} {when}", node.id);
        }
    }
}

#[tokio::test]
async fn a_close_needs_the_chains_time_zone() {
    let books = Books::start(1).await;
    books.stock("oil", pesos(1000), 100).await;
    let refused = books.node.post("/periods/close", json!({"through": books.day(2)})).await;
    refused.expect_problem(409, "period_conflict");
    assert_eq!(books.get("/periods").await["periods"], json!([]));
}

#[tokio::test]
async fn a_close_sets_the_weighted_average_and_an_administrator_can_reopen_it() {
    let (books, _) = Books::with_invoices(1).await;
    let open = books.get(&books.period(9, Some(3))).await;
    let east = json!({"received": 110_000, "priceVariance": 10_000, "sold": 50_000, "closing": 150_000});
    let west = json!({"received": 270_000, "priceVariance": 70_000, "closing": 200_000});
    assert_fields(&open, json!({"stores": [{"values": [east]}, {"values": [west]}]}));

    let clerk = books.node.with_key(Some(&key(&books.node, "clerk", &["read", "stock"], None).await));
    let through = json!({"through": books.day(3)});
    clerk.post("/periods/close", through.clone()).await.expect(200);
    books.until_last_closed_is(3).await;
    books.assert_closed_at_the_average().await;
    books.set_cost("oil", pesos(900), 5).await.expect_problem(409, "period_closed");

    clerk.post("/periods/reopen", through.clone()).await.expect_problem(403, "forbidden");
    books.post("/periods/reopen", through).await;
    books.until_last_closed_is(10).await;
    assert_eq!(books.get("/catalog/oil").await["cost"], pesos(1000));
    assert_eq!(books.get(&books.period(9, Some(3))).await, open);
    books.set_cost("oil", pesos(900), 5).await.expect(200);

    for (change, actor) in [("close_period", "clerk"), ("reopen_period", "administrator")] {
        assert_eq!(lines(&books.cluster, &json!({"change": change, "actor": actor})).len(), 1, "{change}");
    }
}

#[tokio::test]
async fn a_closed_report_never_changes_and_a_late_entry_shows_in_the_open_period() {
    let (mut books, sale) = Books::with_invoices(3).await;
    books.close(3).await;
    books.assert_closed_at_the_average().await;
    let closed = read(&books.node, &books.period(9, Some(3))).await.text;

    books.report("oil", "receive", json!({"qty": 10}), 4).await;
    books.assert_every_node_reports(&closed, "after a late receipt").await;
    let next = json!({"opening": 180_000, "earlierPeriods": 12_000, "received": 0, "closing": 192_000});
    assert_fields(&books.figures(2, None).await, next);

    books.post(&format!("/movements/{sale}/reverse"), json!({"reason": "never sold"})).await;
    books.assert_every_node_reports(&closed, "after a reversal").await;
    let next = json!({"opening": 180_000, "earlierPeriods": 72_000, "closing": 252_000});
    assert_fields(&books.figures(2, None).await, next);

    books.set_cost("olive-oil", pesos(2000), 2).await.expect(200);
    books.post("/catalog/oil/merge", json!({"into": "olive-oil"})).await;
    books.assert_every_node_reports(&closed, "after a merge").await;
    books.trim().await;
    books.assert_every_node_reports(&closed, "after a trim").await;

    for node in &books.cluster.nodes {
        node.http().post("/cluster/snapshot", json!({})).await.expect(200);
    }
    for node in &mut books.cluster.nodes {
        node.kill().await;
    }
    for index in 0..3 {
        books.cluster.start_node(index);
    }
    books.cluster.leader().await;
    books.assert_every_node_reports(&closed, "after a restart from a snapshot").await;
}

#[tokio::test]
async fn a_close_survives_the_kill_of_its_leader() {
    let (mut books, _) = Books::with_invoices(3).await;
    let leader = books.cluster.leader().await;
    books.begin_close(3).await;
    books.cluster.nodes[leader].kill().await;
    books.node = books.cluster.leader_http().await;
    books.until_last_closed_is(3).await;
    books.assert_closed_at_the_average().await;

    let closed = read(&books.node, &books.period(9, Some(3))).await.text;
    books.cluster.start_node(leader);
    books.assert_every_node_reports(&closed, "after the old leader's return").await;
}

#[tokio::test]
async fn purchases_are_at_the_cost_in_the_suppliers_order() {
    let books = Books::start(1).await;
    books.stock("oil", pesos(1000), 1).await;
    let files = [
        "Pedido,SKU,Cantidad,Costo unitario,Costo\nP1,oil,10,12.50,125.00\n",
        "Pedido;SKU;Cantidad;Precio unitario;Importe\nP2;oil;10;12,50;125,00\n",
        "PO number,SKU,Quantity,Cost,Unit price\nP3,oil,10,12.50,19.99\n",
    ];
    for file in files {
        std::fs::write(books.dir.path().join("order.csv"), file).unwrap();
        books.run("transfer import order.csv --as deliveries --to East --supplier Almazara").await;
    }
    // The orders keep their costs when they move to another cluster.
    books.run("export transfers --to open.csv").await;
    let (exported, books) =
        (std::fs::read(books.dir.path().join("open.csv")).unwrap(), Books::start(1).await);
    books.stock("oil", pesos(1000), 1).await;
    std::fs::write(books.dir.path().join("open.csv"), exported).unwrap();
    books.run("transfer import open.csv --as deliveries").await;
    let orders = books.get("/transfers?storeId=East").await;
    for order in orders["transfers"].as_array().unwrap() {
        books.run(&format!("transfer receive {} 10", order["transferId"].as_str().unwrap())).await;
    }
    assert_fields(&books.figures(1, None).await, json!({"received": 37_500, "priceVariance": 7500}));
}
