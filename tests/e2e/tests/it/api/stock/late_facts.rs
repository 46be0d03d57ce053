//! Tests the ledger records that result when sales, receipts and stock counts arrive late, twice or out of order. The requests go
//! through real nodes and the sync service.

use std::process::Command;
use std::time::{SystemTime, UNIX_EPOCH};

use holdfast_api::time::rfc3339;
use holdfast_kit::{Cluster, Http, Sync, binary, eventually};
use holdfast_model::{MAX_LOOKUP_MOVEMENTS, MODEL_VERSION, UtcMillis};
use serde_json::{Value, json};

struct Shop {
    cluster: Cluster,
    /// A client of a follower, so that every write is forwarded to the leader.
    node: Http,
    sync: Sync,
}

fn minutes_ago(minutes: i64) -> String {
    let now = i64::try_from(SystemTime::now().duration_since(UNIX_EPOCH).unwrap().as_millis()).unwrap();
    rfc3339(UtcMillis(now - minutes * 60_000))
}

fn event(item: &str, kind: &str, units: u64, minutes: i64) -> Value {
    let mut event = json!({
        "eventId": format!("{item}-{kind}-{minutes}"), "occurredAt": minutes_ago(minutes), "type": kind, "itemId": item,
    });
    event[if kind == "COUNT" { "counted" } else { "qty" }] = json!(units);
    event
}

fn path(item: &str, action: &str) -> String {
    format!("/inventory/S1/items/{item}{action}")
}

impl Shop {
    async fn open(nodes: u64) -> Self {
        let mut cluster = Cluster::start(nodes).await;
        let node = if nodes > 1 { cluster.follower_http().await } else { cluster.leader_http().await };
        let sync = Sync::start(&cluster, &[]).await;
        Self { cluster, node, sync }
    }

    /// Creates a row and returns the sequence number of its `CREATED` movement.
    async fn create(&self, item: &str, on_hand: u64) -> Value {
        let row = json!({"storeId": "S1", "itemId": item, "available": on_hand});
        self.node.post("/admin/newSKU", row).await.expect(201).body["lastSeq"].clone()
    }

    async fn report(&self, events: Value) {
        self.sync.http().post("/stores/S1/events", events).await.expect(200);
    }

    async fn row(&self, item: &str) -> Value {
        self.node.get(&path(item, "")).await.expect(200).body
    }

    /// Returns a row's movements, newest first.
    async fn history(&self, item: &str) -> Value {
        self.node.get(&path(item, "/movements")).await.expect(200).body["movements"].clone()
    }

    /// Waits until the sync service's view of a row has caught up with the cluster, and returns the row from the view.
    async fn synced(&self, item: &str) -> Value {
        let (last_seq, http) = (self.row(item).await["lastSeq"].clone(), self.sync.http());
        eventually("the view has the row's last movement", || async {
            Some(http.get(&format!("/state/S1/{item}")).await.body).filter(|row| row["lastSeq"] == last_seq)
        })
        .await
    }

    fn cli(&self, args: &[&str]) -> String {
        let mut command = Command::new(binary("holdfast"));
        let output =
            command.args(["--endpoints", &self.cluster.nodes[0].http_address]).args(args).output().unwrap();
        assert!(output.status.success(), "{output:?}");
        String::from_utf8(output.stdout).unwrap()
    }
}

#[tokio::test]
async fn a_new_cluster_starts_at_the_newest_model_version_before_any_write() {
    let mut cluster = Cluster::start(3).await;
    let http = cluster.follower_http().await;
    eventually("the cluster is at the newest model version", || async {
        (http.get("/cluster").await.body["modelVersion"] == MODEL_VERSION).then_some(())
    })
    .await;
}

#[tokio::test]
async fn the_balance_depends_on_when_facts_occurred_and_not_on_their_arrival() {
    let mut shop = Shop::open(3).await;
    for (item, counted) in [("fewer", 7), ("more", 15)] {
        let count = json!({"counted": counted, "asOfSeq": shop.create(item, 10).await});
        for _ in 0..2 {
            shop.node.post(&path(item, "/count"), count.clone()).await.expect(200);
        }
    }
    let one_by_one = [
        ("late-sale", 10, [("COUNT", 7, 10), ("SALE", 3, 20)]),
        ("late-receipt", 0, [("COUNT", 12, 10), ("RECEIPT", 12, 20)]),
        ("old-count", 10, [("COUNT", 2, 10), ("COUNT", 9, 24 * 60)]),
        ("late-count", 10, [("SALE", 4, 10), ("COUNT", 10, 20)]),
    ];
    for (item, opening, events) in one_by_one {
        shop.create(item, opening).await;
        for (kind, units, minutes) in events {
            shop.report(event(item, kind, units, minutes)).await;
        }
    }
    let mut count = event("outage", "COUNT", 8, 10);
    count["asOfSeq"] = shop.create("outage", 10).await;
    shop.report(json!([event("outage", "SALE", 2, 20), count])).await;
    shop.create("no-times", 10).await;
    let commands = json!([
        {"op": "count", "storeId": "S1", "itemId": "no-times", "counted": 10},
        {"op": "sale", "storeId": "S1", "itemId": "no-times", "qty": 3},
    ]);
    shop.node.post("/batch", json!({"commands": commands})).await.expect(200);

    for (item, on_hand, sold, received) in [
        ("fewer", 7, 0, 0),
        ("more", 15, 0, 0),
        ("late-sale", 7, 3, 0),
        ("late-receipt", 12, 0, 12),
        ("old-count", 2, 0, 0),
        ("late-count", 6, 4, 0),
        ("outage", 8, 2, 0),
        ("no-times", 7, 3, 0),
    ] {
        let row = shop.row(item).await;
        assert_eq!(
            json!([row["onHand"], row["sold"], row["received"]]),
            json!([on_hand, sold, received]),
            "{item}"
        );
        assert_eq!(shop.synced(item).await["onHand"], on_hand, "{item}");
    }
    shop.cluster.equal_digests().await;
    shop.cluster.audit().await;
}

#[tokio::test]
async fn occurred_at_needs_no_event_id_and_appears_in_movements_with_the_receipt_kind() {
    let shop = Shop::open(1).await;
    shop.create("A", 10).await;
    let returned = json!({"qty": 1, "kind": "RETURN", "occurredAt": "2024-01-31T00:30:00.25+05:30"});
    let first = shop.node.post_with_key(&path("A", "/receive"), "k", returned.clone()).await.expect(200);
    let retry = shop.node.post_with_key(&path("A", "/receive"), "k", returned).await.expect(200);
    assert_eq!((retry.header("idempotency-replayed"), &retry.body), ("true", &first.body));
    shop.node.post(&path("A", "/receive"), json!({"qty": 1})).await.expect(200);
    shop.cli(&["sku", "count", "S1", "A", "5", "--occurred-at", "2024-01-30T12:00:00-03:00"]);
    let mut sale = event("A", "SALE", 1, 5);
    let utc = sale["occurredAt"].as_str().unwrap().to_owned();
    sale["occurredAt"] = json!(utc.replace('Z', "+00:00"));
    shop.report(sale.clone()).await;
    sale["occurredAt"] = json!(utc);
    shop.report(sale).await;
    assert_eq!(shop.row("A").await["onHand"], 6, "5 counted, 2 received, and one sale that was sent twice");

    let summary =
        |movement: &Value| json!([movement["kind"], movement["occurredAt"], movement["receiptKind"]]);
    let expected = [
        json!(["SOLD", utc, null]),
        json!(["COUNTED", "2024-01-30T15:00:00.000Z", null]),
        json!(["RECEIVED", null, "DELIVERY"]),
        json!(["RECEIVED", "2024-01-30T19:00:00.250Z", "RETURN"]),
        json!(["CREATED", null, null]),
    ];
    assert_eq!(shop.history("A").await.as_array().unwrap().iter().map(summary).collect::<Vec<_>>(), expected);
    let feed = shop.cli(&["watch", "--after", "0", "--count", "5", "-o", "json"]);
    assert!(feed.contains(r#""occurredAt":"2024-01-30T19:00:00.250Z","receiptKind":"RETURN""#), "{feed}");
    let export = shop.cli(&["export", "movements"]);
    let later_columns = "committed,blocked,lowStockAt,signals,incoming,fulfillmentId,refundId,returnId,lines,\
                         reversesSeq,reversedKind,alreadyCounted,firstSeq,corrects,reasonCode,runId,bookEntry,counted,superseded,\
                         staff,preordered,signalBasis,editId,storeIds,sellable,reporter,cost,deficit,lot,expiresOn,lots";
    assert!(export.contains(&format!(",occurredAt,receiptKind,{later_columns}\n")), "{export}");
    assert!(
        export.contains(",2024-01-30T19:00:00.250Z,RETURN,,,,,,,,,,,,,,,,,,,,,,,,,11,,,,,,\n"),
        "{export}"
    );

    for body in [json!({"qty": 1, "eventId": "e"}), json!({"qty": 1, "occurredAt": "2024-01-31T00:30:00"})] {
        let refused = shop.node.post(&path("A", "/sale"), body).await.expect_problem(400, "malformed");
        assert!(refused.text.contains("occurredAt"), "{}", refused.text);
    }
}

#[tokio::test]
async fn a_count_beyond_the_lookup_limit_is_dead_lettered_and_the_rest_of_its_batch_is_applied() {
    const BATCH: u64 = 10_000;
    let shop = Shop::open(1).await;
    shop.create("busy", 1_000_000).await;
    shop.create("quiet", 10).await;
    let sales = vec![json!({"op": "sale", "storeId": "S1", "itemId": "busy", "qty": 1}); BATCH as usize];
    for _ in 0..=MAX_LOOKUP_MOVEMENTS / BATCH {
        shop.node.post("/batch", json!({"commands": sales})).await.expect(200);
    }
    let before = shop.row("busy").await;
    let events = json!([event("busy", "COUNT", 5, 60), event("quiet", "COUNT", 4, 60)]);
    let results =
        shop.sync.http().post("/stores/S1/events", events).await.expect(207).body["results"].clone();
    assert_eq!(json!([results[0]["status"], results[1]["status"]]), json!(["DEAD_LETTERED", "APPLIED"]));
    let problem = &results[0]["problem"];
    assert_eq!(problem["code"], "cursor_compacted");
    assert!(problem["detail"].as_str().unwrap().contains("count again"), "{problem}");
    assert_eq!((shop.row("busy").await, &shop.row("quiet").await["onHand"]), (before, &json!(4)));

    let within = json!({"counted": 500_000, "asOfSeq": problem["oldestSeq"].as_u64().unwrap() - 1});
    let row = shop.node.post(&path("busy", "/count"), within).await.expect(200).body;
    assert_eq!(row["onHand"], 500_000 - MAX_LOOKUP_MOVEMENTS, "every sale since that sequence is kept");
}

#[tokio::test]
async fn a_retired_row_sells_nothing_new_until_it_is_reactivated() {
    let shop = Shop::open(1).await;
    shop.create("A", 9).await;
    let lines = json!([{"storeId": "S1", "itemId": "A", "qty": 1}]);
    let order = shop.node.post("/orders", json!({"lines": lines, "ttlSeconds": 1})).await.expect(201).body;
    let order = format!("/orders/{}", order["orderId"].as_str().unwrap());
    eventually("the order expires", || async {
        (shop.node.get(&order).await.body["status"] == "EXPIRED").then_some(())
    })
    .await;

    assert_eq!(shop.node.post(&path("A", "/retire"), json!({})).await.expect(200).body["sellable"], 0);
    assert_eq!(shop.synced("A").await["sellable"], 0);
    let payment = json!({"paymentId": "p1", "outcome": "SUCCEEDED", "reacquire": true});
    let paid = shop.node.post(&format!("{order}/payment"), payment).await;
    assert_eq!(paid.body["payments"][0]["status"], "REFUND_DUE", "{paid:?}");
    assert_eq!(shop.row("A").await["sold"], 0);

    shop.cli(&["sku", "reactivate", "S1", "A"]);
    let synced = shop.synced("A").await;
    assert_eq!(json!([synced["retired"], synced["sellable"]]), json!([false, 9]));
    assert_eq!(shop.history("A").await[0]["kind"], "REACTIVATED");
    shop.node.post(&path("A", "/reserve"), json!({"qty": 1})).await.expect(201);
    shop.node.post(&path("A", "/retire"), json!({})).await.expect(200);
    assert_eq!(shop.synced("A").await["retired"], true, "a second retirement does not remove the row");
}

#[tokio::test]
async fn a_refusal_reports_the_current_status_of_the_hold() {
    let shop = Shop::open(1).await;
    shop.create("A", 10).await;
    let sdk = holdfast_sdk::Client::new([&shop.cluster.nodes[0].http_address], Default::default()).unwrap();
    for (ttl_seconds, code) in [(600, "hold_released"), (2, "hold_expired")] {
        let id = format!("H-{}", uuid::Uuid::now_v7());
        let hold = format!("/holds/{id}");
        let line = |qty| json!([{"storeId": "S1", "itemId": "A", "qty": qty}]);
        let commands = json!([
            {"op": "reserve", "holdId": id, "lines": line(5), "ttlSeconds": ttl_seconds},
            {"op": "confirm", "holdId": id, "lines": line(2), "idempotencyKey": id},
        ]);
        shop.node.post("/batch", json!({"commands": commands})).await.expect(200);
        if code == "hold_released" {
            shop.node.post(&format!("{hold}/release"), json!({})).await.expect(200);
        }
        eventually("the hold ends", || async {
            (shop.node.get(&hold).await.body["status"] == "CONFIRMED").then_some(())
        })
        .await;

        let confirm = shop.node.post(&format!("{hold}/confirm"), json!({})).await.body;
        let extend = shop.node.post(&format!("{hold}/extend"), json!({"ttlSeconds": 5})).await.body;
        let batch =
            shop.node.post("/batch", json!({"commands": [{"op": "confirm", "holdId": id}]})).await.body;
        let whole = holdfast_api::HoldConfirmation::new();
        let Err(holdfast_sdk::Error::Refused(coalesced)) =
            sdk.confirm_hold(id.parse().unwrap(), &whole).await
        else {
            panic!("the confirmation is refused")
        };
        for problem in [&confirm, &extend, &batch["outcomes"][0]["body"], &json!(coalesced)] {
            assert_eq!(json!([problem["code"], problem["state"]]), json!([code, "CONFIRMED"]));
        }
    }
}
