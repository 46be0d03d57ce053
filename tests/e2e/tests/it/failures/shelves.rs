//! Compares the cluster with the shelf oracle, a simulation of the physical stock in a chain of stores. The stores report through
//! the sync service while the leader is killed repeatedly, with and without online orders.

use std::collections::BTreeMap;

use futures_util::future::join_all;
use holdfast_api::time;
use holdfast_kit::{Cluster, Http, Sync, eventually};
use holdfast_model::UtcMillis;
use holdfast_oracles::shop::traffic::{Day, Step, Traffic};
use holdfast_oracles::shop::world::act::{
    Act, Cancellation, Debt, DeliveryAct, Flow, Operation, OrderAct, PurchaseKind, Shipment, Supply, Verdict,
    Wanted,
};
use holdfast_oracles::shop::world::books::ShownRow;
use holdfast_oracles::shop::world::provider::DueRefund;
use holdfast_oracles::shop::world::reports::{Report, Response};
use holdfast_oracles::shop::world::units::{ITEMS, Product, SHELVES, STORES, Units};
use holdfast_oracles::shop::world::{ALL_STORES, Shelf, Shop};
use serde_json::{Value, json};
use uuid::Uuid;

/// The parameters of one simulated day of store activity. The simulation runs in real time, because the cluster timestamps the head
/// office's commands with its own clock when it commits them.
const DAY: Day = Day { acts: 600, max_gap_ms: 3, has_undated_counts: false, ..Day::TILLS };
const ONLINE: Day = Day { acts: 500, max_gap_ms: 3, has_undated_counts: false, ..Day::ONLINE };
const STORE_IDS: [&str; STORES] = ["S0", "S1", "S2"];
const ITEM_IDS: [&str; ITEMS] = ["I0", "I1"];

/// The number of event batches that stores send between two leader kills. Each kill happens while a batch is in flight.
const BATCHES_PER_KILL: u32 = 30;

/// The head office of the simulated retail chain. It sends commands directly to the cluster, bypassing the sync service.
struct HeadOffice {
    cluster: Cluster,
    /// The node that receives the head office's requests. It is never the one that was just killed.
    node: usize,
    /// A client of that node, which keeps its connections open.
    http: Http,
    /// The ids that the node generated when it blocked damaged returned goods from sale.
    blocks: BTreeMap<u64, Value>,
}

impl HeadOffice {
    /// Sends `commands` as one batch, with an idempotency key so that retries are safe. Returns the outcome of the last command.
    async fn commit(&self, commands: Value) -> Value {
        let (key, body) = (Uuid::now_v7().to_string(), json!({"commands": commands}));
        let response = self.cluster.write(self.node, "/batch", &key, &body).await.expect(200);
        response.body["outcomes"].as_array().unwrap().last().unwrap().clone()
    }

    /// Reads the cluster's clock, by writing to a dummy stock row and returning the timestamp of the resulting ledger record.
    async fn now_ms(&self) -> i64 {
        self.commit(json!([{"op": "receive", "storeId": "clock", "itemId": "clock", "qty": 1}])).await;
        let history = self.http.get("/inventory/clock/items/clock/movements?limit=1").await;
        time::parse(history.expect(200).body["movements"][0]["at"].as_str().unwrap()).unwrap().0
    }

    /// Waits until the cluster's clock is ahead of the simulated stores' clock, so that no store event appears to come from the
    /// future.
    async fn catch_up_with(&self, shop: &Shop) {
        eventually("the cluster's time passes", || async {
            (self.now_ms().await > shop.now_ms).then_some(())
        })
        .await;
    }

    /// Sends the shop's requests to the cluster. Checks their outcomes and the resulting balances against the simulation.
    async fn trade(&mut self, operations: &[Operation], shop: &mut Shop) {
        let commands: Vec<Value> = operations.iter().map(|operation| self.command(operation)).collect();
        let (key, body) =
            (Uuid::now_v7().to_string(), json!({"atomic": commands.len() > 1, "commands": commands}));
        let first = self.http.post_with_key("/batch", &key, body.clone()).await;
        // After a timeout or a 503, the first attempt may have been applied. The retry is then marked as replayed, which must not be
        // mistaken for a duplicate operation.
        let is_retry = matches!(first.status, 0 | 503);
        let response =
            if is_retry { self.cluster.write(self.node, "/batch", &key, &body).await } else { first };
        let outcomes = if operations.len() > 1 && response.body["code"] == "batch_aborted" {
            Vec::new()
        } else {
            response.expect(200).body["outcomes"].as_array().unwrap().clone()
        };
        shop.now_ms = self.now_ms().await;
        for (operation, outcome) in operations.iter().zip(&outcomes) {
            let verdict = match outcome["status"].as_u64().unwrap() {
                _ if outcome["replayed"] == true && !is_retry => Verdict::Replayed,
                200 if lacks_goods(&outcome["body"], &operation.act) => Verdict::LacksGoods,
                200 | 201 => Verdict::Applied {
                    open: reserved(&outcome["body"]),
                    seq: outcome["seq"].as_u64().unwrap(),
                },
                _ => Verdict::Refused,
            };
            assert_eq!(shop.settle(operation, verdict), Ok(()), "{operation:?}: {outcome}");
            if let (Act::OnOrder(order, _), Some(refunds)) =
                (&operation.act, outcome["body"]["refunds"].as_array())
            {
                shop.list_refunds(
                    *order,
                    refunds.iter().filter_map(|refund| due_refund(*order, refund)).collect(),
                );
            }
            let mut returns = outcome["body"]["returns"].as_array().into_iter().flatten();
            let own = returns.find(|it| it["returnId"].as_str() == Some(&operation.id.to_string()));
            self.blocks.extend(own.map(|it| (operation.id, it["blockId"].clone())));
        }
        self.check_books(shop).await;
    }

    async fn row(&self, shelf: usize) -> Value {
        let path = format!("/inventory/{}/items/{}", store(shelf), item(shelf));
        let row = eventually("the row is read", || async {
            Some(self.http.get(&path).await).filter(|it| it.status != 503)
        });
        row.await.expect(200).body
    }

    async fn check_books(&self, shop: &Shop) {
        let availability = eventually("availability is read", || async {
            let response =
                self.http.post("/availability", json!({"itemIds": ITEM_IDS, "storeIds": STORE_IDS})).await;
            (response.status != 503).then_some(response)
        });
        let availability = availability.await.expect(200).body;
        // Concurrent linearizable reads share a round of heartbeats.
        let rows = join_all((0..SHELVES).map(|shelf| self.row(shelf))).await;
        for (index, row) in rows.iter().enumerate() {
            let pair = &availability["items"][index % ITEMS]["stores"][index / ITEMS];
            let shown = ShownRow {
                on_hand: pair["onHand"].as_i64().unwrap(),
                sellable: pair["sellable"].as_i64().unwrap(),
                committed: row["committed"].as_u64().unwrap(),
                blocked: row["blocked"].as_u64().unwrap(),
                incoming: pair["incoming"]
                    .as_array()
                    .into_iter()
                    .flatten()
                    .map(|it| it["qty"].as_u64().unwrap())
                    .sum(),
            };
            assert_eq!(shop.check_row(index, shown), Ok(()), "{row}");
        }
    }

    fn command(&self, &Operation { id: number, ref act }: &Operation) -> Value {
        match *act {
            Act::SetGroup { group, ref stores } => {
                let stores: Vec<&str> = stores.iter().map(|&store| STORE_IDS[store]).collect();
                json!({"op": "setGroup", "groupId": format!("G{group}"), "storeIds": stores})
            }
            Act::SetLevel { shelf, level } => {
                json!({"op": "policy", "storeId": store(shelf), "itemId": item(shelf), "lowStockAt": level})
            }
            Act::Move { flow, shelf, qty } => json!({
                "op": "adjust", "storeId": store(shelf), "itemId": item(shelf), "reason": "recount",
                "delta": if flow == Flow::Found { qty.cast_signed() } else { -qty.cast_signed() },
            }),
            Act::Place(ref cart) if cart.kind == PurchaseKind::Cart => {
                json!({"op": "reserve", "holdId": id("H", number), "lines": sourced(&cart.lines)})
            }
            Act::Place(ref order) => json!({
                "op": "placeOrder", "orderId": id("O", number), "holdId": id("H", number), "lines": sourced(&order.lines),
                "fulfillment": (order.kind == PurchaseKind::Immediate).then_some("IMMEDIATE"),
            }),
            Act::OnOrder(order, ref act) => order_command(number, order, act),
            Act::Block { shelf, qty } => json!({
                "op": "block", "holdId": id("H", number), "lines": fixed(Units::on(shelf, qty)), "reason": "damaged",
            }),
            Act::Unblock { block, shelf, qty, write_off } => json!({
                "op": if write_off { "writeOff" } else { "releaseBlock" }, "lines": fixed(Units::on(shelf, qty)),
                "holdId": self.blocks.get(&block).cloned().unwrap_or_else(|| id("H", block).into()),
            }),
            Act::Ship(Shipment { from, to, qty, due_ms, .. }) => json!({
                "op": "transfer", "transferId": id("T", number), "itemId": item(to), "toStoreId": store(to), "qty": qty,
                "expectedAt": due_ms.map(timestamp), "fromStoreId": from.map(store),
                "supplier": from.is_none().then_some("wholesaler"),
            }),
            Act::OnDelivery(delivery, act) => {
                let mut command = match act {
                    DeliveryAct::Arrive { qty, allows_excess } => {
                        json!({"op": "receiveTransfer", "qty": qty, "allowExcess": allows_excess})
                    }
                    DeliveryAct::Redate(due_ms) => {
                        json!({"op": "changeTransfer", "expectedAt": due_ms.map(timestamp)})
                    }
                    DeliveryAct::Close => json!({"op": "closeTransfer", "reason": "never arrived"}),
                    DeliveryAct::Cancel => json!({"op": "cancelTransfer"}),
                };
                command["transferId"] = json!(id("T", delivery));
                command
            }
            _ => unreachable!("these days do not request {act:?}"),
        }
    }
}

fn order_command(number: u64, order: u64, act: &OrderAct) -> Value {
    let cart = id("H", order);
    let mut command = match *act {
        OrderAct::EditCart(ref lines) => {
            return json!({"op": "replaceHoldLines", "holdId": cart, "lines": sourced(lines)});
        }
        OrderAct::DropCart => return json!({"op": "release", "holdId": cart}),
        OrderAct::CheckOut => json!({"op": "placeOrder", "fromHoldId": cart}),
        OrderAct::Extend { ttl_ms } => json!({"op": "extendOrder", "ttlSeconds": ttl_ms / 1000}),
        OrderAct::ReplaceLines(ref lines) => {
            json!({"op": "replaceOrderLines", "holdId": id("H", number), "lines": sourced(lines)})
        }
        OrderAct::Pay(tender) => {
            json!({"op": "payOrder", "paymentId": tender.payment.to_string(), "outcome": "SUCCEEDED"})
        }
        OrderAct::HandOver { units, .. } => {
            json!({"op": "fulfilOrder", "fulfillmentId": number.to_string(), "lines": units.map(fixed)})
        }
        OrderAct::Cancel(Cancellation { units, .. }) => {
            json!({"op": "cancelOrder", "refundId": number.to_string(), "lines": units.map(fixed)})
        }
        OrderAct::RecordRefund { debt: Debt::Refund(ref refund), .. } => {
            json!({"op": "refundOrder", "refundId": refund})
        }
        OrderAct::Return { origin, to, qty, is_damaged } => json!({
            "op": "returnOrder", "returnId": number.to_string(), "lines": fixed(Units::on(origin, qty)),
            "toStoreId": (to != origin).then(|| store(to)), "blocked": is_damaged,
        }),
        _ => unreachable!("these days do not request {act:?}"),
    };
    command["orderId"] = json!(id("O", order));
    command
}

const fn store(shelf: usize) -> &'static str {
    STORE_IDS[shelf / ITEMS]
}

const fn item(shelf: usize) -> &'static str {
    ITEM_IDS[shelf % ITEMS]
}

fn id(prefix: &str, id: u64) -> String {
    format!("{prefix}-{}", Uuid::from_u128(id.into()))
}

fn timestamp(at_ms: i64) -> Value {
    json!(time::rfc3339(UtcMillis(at_ms)))
}

fn fixed(units: Units) -> Value {
    let line = |(shelf, qty)| json!({"storeId": store(shelf), "itemId": item(shelf), "qty": qty});
    units.lines().into_iter().map(line).collect()
}

fn sourced(lines: &[Wanted]) -> Value {
    let line = |&Wanted { product, from, qty }: &Wanted| {
        let Product::Item(item) = product else { unreachable!("these days have no kits") };
        match from {
            Supply::Store(store) => {
                json!({"storeId": STORE_IDS[store], "itemId": ITEM_IDS[item], "qty": qty})
            }
            Supply::Group { group, may_split } => json!({
                "groupId": format!("G{group}"), "allowSplit": may_split, "itemId": ITEM_IDS[item], "qty": qty,
            }),
        }
    };
    lines.iter().map(line).collect()
}

/// The units that the hold or order in a response body reserves. The result is empty for any other body.
fn reserved(body: &Value) -> Units {
    let mut units = Units::NONE;
    for line in body["lines"].as_array().into_iter().flatten() {
        let shelf = (0..SHELVES).find(|&it| line["storeId"] == store(it) && line["itemId"] == item(it));
        units[shelf.unwrap()] += line["reserved"].as_u64().unwrap();
    }
    units
}

/// Whether `act` is a payment that the order in a response body gives back because its goods are gone.
fn lacks_goods(body: &Value, act: &Act) -> bool {
    let Act::OnOrder(_, OrderAct::Pay(tender)) = act else { return false };
    let id = tender.payment.to_string();
    body["payments"]
        .as_array()
        .into_iter()
        .flatten()
        .any(|it| it["paymentId"] == id && it["cause"] == "INSUFFICIENT_STOCK")
}

/// Payments are reported without amounts here, so no refund has one.
fn due_refund(order: u64, refund: &Value) -> Option<DueRefund> {
    let id = refund["refundId"].as_str().unwrap();
    (refund["status"] == "REFUND_DUE").then(|| DueRefund {
        debt: Debt::Refund(id.to_owned()),
        key: format!("{order}/{id}"),
        payment: refund["paymentId"].as_str().unwrap().parse().unwrap(),
        amount: None,
        units: refund["lines"].as_array().unwrap().iter().map(|line| line["qty"].as_u64().unwrap()).sum(),
        cap: None,
        is_void: false,
    })
}

fn event(report: &Report) -> Value {
    let mut event = match report.act {
        Act::Move { flow: Flow::Sale, qty, .. } => json!({"type": "SALE", "qty": qty}),
        Act::Move { flow: Flow::Delivery, qty, .. } => json!({"type": "RECEIPT", "qty": qty}),
        Act::Move { flow: Flow::WalkInReturn, qty, .. } => json!({"type": "RETURN", "qty": qty}),
        Act::Count { units, as_of_seq, .. } => {
            json!({"type": "COUNT", "counted": units, "asOfSeq": as_of_seq})
        }
        ref act => unreachable!("these days do not report {act:?}"),
    };
    event["eventId"] = json!(report.id.to_string());
    event["itemId"] = json!(item(report.shelf));
    event["occurredAt"] = timestamp(report.at_ms);
    event
}

/// Sends a batch until the sync service acknowledges it, as a store does after a 503.
async fn deliver(sync: &Http, reports: &[Report], shop: &mut Shop) {
    let path = format!("/stores/{}/events", store(reports[0].shelf));
    let events: Vec<Value> = reports.iter().map(event).collect();
    let response = eventually("the batch is acknowledged", || async {
        Some(sync.post(&path, json!(events)).await).filter(|response| response.status != 503)
    });
    response.await.expect(200);
    // An event that was not booked would be a dead letter, which fails the test at its end.
    for report in reports {
        assert_eq!(shop.acknowledge(report, Response::Booked { seq: 0, has_conflict: false }), Ok(()));
    }
}

/// The day with online orders has late reports and leader kills too.
mod full_length {
    #[tokio::test]
    async fn balances_match_the_simulated_shelves_after_late_reports_and_leader_kills() {
        super::run_day(super::DAY).await;
    }
}

#[tokio::test]
async fn no_unit_is_promised_twice_and_returns_never_exceed_fulfillments() {
    let situations = run_day(ONLINE).await.situations;
    for situation in
        ["promise checked against the shelf", "partial fulfillment", "return", "shipment arrived"]
    {
        assert!(situations.times(situation) > 0, "{situation} is not in {situations:?}");
    }
}

async fn run_day(day: Day) -> Shop {
    let cluster = Cluster::start(3).await;
    let mut office = HeadOffice { http: cluster.http(0), cluster, node: 0, blocks: BTreeMap::new() };
    let sync = Sync::start(&office.cluster, &[]).await;
    let mut traffic = Traffic::new(1, day);
    let create = |store: &str, item: &str, units: i64| json!({"op": "createSku", "storeId": store, "itemId": item, "available": units});
    let creates = (0..SHELVES).map(|it| create(store(it), item(it), traffic.shop.shelves[it].units));
    let group = json!({"op": "setGroup", "groupId": format!("G{ALL_STORES}"), "storeIds": STORE_IDS});
    office.commit(creates.chain([create("clock", "clock", 0), group]).collect()).await;
    traffic.shop.now_ms = office.now_ms().await + 1;
    let (mut batches, mut kills) = (0, 0);
    while let Some(step) = traffic.next_step().unwrap() {
        office.catch_up_with(&traffic.shop).await;
        match step {
            Step::Wait => {}
            Step::Request { operations, .. } => office.trade(&operations, &mut traffic.shop).await,
            Step::Deliver(reports) => {
                batches += 1;
                let http = sync.http();
                let delivery = deliver(&http, &reports, &mut traffic.shop);
                if batches % BATCHES_PER_KILL != 0 {
                    delivery.await;
                    continue;
                }
                let leader = office.cluster.leader().await;
                tokio::join!(delivery, office.cluster.nodes[leader].kill());
                office.node = office.cluster.leader().await;
                office.http = office.cluster.http(office.node);
                office.cluster.start_node(leader);
                kills += 1;
            }
        }
    }
    assert!(kills >= 2, "{batches} batches");
    office.check_books(&traffic.shop).await;

    let (node, view) = (office.cluster.leader_http().await, sync.http());
    for (index, Shelf { units, totals, .. }) in traffic.shop.shelves.iter().enumerate() {
        let store = store(index);
        let item = item(index);
        let row = node.get(&format!("/inventory/{store}/items/{item}")).await.expect(200).body;
        assert_eq!(
            json!([row["onHand"], row["sold"], row["received"]]),
            json!([units, totals.sold, totals.received]),
            "{row}"
        );
        let synced = eventually("the view has the row's last movement", || async {
            Some(view.get(&format!("/state/{store}/{item}")).await.body)
                .filter(|synced| synced["lastSeq"] == row["lastSeq"])
        });
        assert_eq!(synced.await["onHand"], *units);
    }
    assert_eq!(node.get("/dead-letters").await.expect(200).body["deadLetters"], json!([]));
    office.cluster.equal_digests().await;
    office.cluster.audit().await;
    traffic.shop
}
