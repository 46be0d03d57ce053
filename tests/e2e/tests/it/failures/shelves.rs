//! Compares the cluster with the shelf oracle, a simulation of the physical stock in a chain of stores. The stores report through
//! the sync service while the leader is killed repeatedly, with and without online orders.

use std::collections::BTreeMap;

use futures_util::future::join_all;
use holdfast_api::time;
use holdfast_kit::{Cluster, Http, Sync, eventually};
use holdfast_model::UtcMillis;
use holdfast_oracles::chain::operation::{
    Action, Books, Operation, Supply, Units, Verdict, Wanted, shelf_of,
};
use holdfast_oracles::chain::{Central, Chain, Day, Habits, ITEMS, Observed, Report, Shelf, Step};
use serde_json::{Value, json};
use uuid::Uuid;

/// The parameters of one simulated day of store activity. The simulation runs in real time, because the cluster timestamps the head
/// office's commands with its own clock when it commits them.
const DAY: Day = Day { happenings: 600, max_gap_ms: 3, undated_counts: false, online: None };

const ONLINE: Day =
    Day { happenings: 500, online: Some(Habits { ttl_seconds: None, damages_shelves: true }), ..DAY };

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
    async fn catch_up_with(&self, chain: &Chain) {
        eventually("the cluster's time passes", || async {
            (self.now_ms().await > chain.now_ms()).then_some(())
        })
        .await;
    }

    /// Sends the online shop's operations to the cluster. Checks their outcomes and the resulting balances against the simulation.
    async fn trade(&mut self, operations: &[Operation], chain: &mut Chain) {
        let commands: Vec<Value> =
            operations.iter().map(|operation| self.online_command(operation, chain.shelves())).collect();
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
        let at_ms = self.now_ms().await;
        for (operation, outcome) in operations.iter().zip(&outcomes) {
            let verdict = match outcome["status"].as_u64().unwrap() {
                _ if outcome["replayed"] == true && !is_retry => Verdict::Skipped,
                200 | 201 => Verdict::Applied(reserved(&outcome["body"], chain.shelves())),
                _ => Verdict::Refused,
            };
            let settled = chain.settle(operation, &verdict, outcome["seq"].as_u64().unwrap(), at_ms);
            assert_eq!(settled, Ok(()), "{outcome}");
            let mut returns = outcome["body"]["returns"].as_array().into_iter().flatten();
            let own = returns.find(|it| it["returnId"].as_str() == Some(&operation.id.to_string()));
            self.blocks.extend(own.map(|it| (operation.id, it["blockId"].clone())));
        }
        self.check_books(chain).await;
    }

    async fn row(&self, Shelf { store, item, .. }: &Shelf) -> Value {
        let path = format!("/inventory/{store}/items/{item}");
        let row = eventually("the row is read", || async {
            Some(self.http.get(&path).await).filter(|it| it.status != 503)
        });
        row.await.expect(200).body
    }

    async fn check_books(&self, chain: &mut Chain) {
        let (node, (front, shelves)) = (&self.http, chain.storefront());
        let items: Vec<&String> = shelves[..ITEMS].iter().map(|shelf| &shelf.item).collect();
        let stores: Vec<&String> = shelves.iter().step_by(ITEMS).map(|shelf| &shelf.store).collect();
        let availability = eventually("availability is read", || async {
            let response = node.post("/availability", json!({"itemIds": items, "storeIds": stores})).await;
            (response.status != 503).then_some(response)
        });
        let availability = availability.await.expect(200).body;
        // Concurrent linearizable reads share a round of heartbeats.
        let rows = join_all(shelves.iter().map(|shelf| self.row(shelf))).await;
        for (index, row) in rows.iter().enumerate() {
            let pair = &availability["items"][index % ITEMS]["stores"][index / ITEMS];
            let books = Books {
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
            assert_eq!(front.check_books(shelves, index, books), Ok(()), "{row}");
        }
    }

    fn online_command(&self, operation: &Operation, shelves: &[Shelf]) -> Value {
        let (number, name) = (operation.id, operation.id.to_string());
        let store = |store: usize| shelves[shelf_of(store, 0)].store.as_str();
        let fixed = |lines: &[Units]| -> Value {
            let line = |it: &Units| json!({"storeId": shelves[it.shelf].store, "itemId": shelves[it.shelf].item, "qty": it.qty});
            lines.iter().map(line).collect()
        };
        let sourced = |lines: &[Wanted]| -> Value {
            let line = |&Wanted { item, from, qty }: &Wanted| match from {
                Supply::Store(from) => {
                    json!({"storeId": store(from), "itemId": shelves[item].item, "qty": qty})
                }
                Supply::Group { group, may_split } => json!({
                    "groupId": format!("G{group}"), "allowSplit": may_split, "itemId": shelves[item].item, "qty": qty,
                }),
            };
            lines.iter().map(line).collect()
        };
        match operation.action {
            Action::SetGroup { group, ref stores } => {
                let stores: Vec<&str> = stores.iter().copied().map(store).collect();
                json!({"op": "setGroup", "groupId": format!("G{group}"), "storeIds": stores})
            }
            Action::SetLevel { shelf, level } => json!({
                "op": "policy", "storeId": shelves[shelf].store, "itemId": shelves[shelf].item, "lowStockAt": level,
            }),
            Action::Cart { ref lines, .. } => {
                json!({"op": "reserve", "holdId": id("H", number), "lines": sourced(lines)})
            }
            Action::EditCart { cart, ref lines } => {
                json!({"op": "replaceHoldLines", "holdId": id("H", cart), "lines": sourced(lines)})
            }
            Action::DropCart { cart } => json!({"op": "release", "holdId": id("H", cart)}),
            Action::CheckOut { cart } => json!({
                "op": "placeOrder", "orderId": id("O", cart), "fromHoldId": id("H", cart), "fulfillment": "DEFERRED",
            }),
            Action::Order { ref lines, is_deferred, .. } => json!({
                "op": "placeOrder", "orderId": id("O", number), "holdId": id("H", number), "lines": sourced(lines),
                "fulfillment": if is_deferred { "DEFERRED" } else { "IMMEDIATE" },
            }),
            Action::Extend { order, ttl_seconds } => {
                json!({"op": "extendOrder", "orderId": id("O", order), "ttlSeconds": ttl_seconds})
            }
            Action::ReplaceLines { order, ref lines } => json!({
                "op": "replaceOrderLines", "orderId": id("O", order), "holdId": id("H", number), "lines": sourced(lines),
            }),
            Action::Pay { order, hold } => json!({
                "op": "payOrder", "orderId": id("O", order), "holdId": id("H", hold), "paymentId": name,
                "outcome": "SUCCEEDED",
            }),
            Action::Fulfil { order, ref lines } => json!({
                "op": "fulfilOrder", "orderId": id("O", order), "fulfillmentId": name, "lines": fixed(lines),
            }),
            Action::Cancel { order, ref lines } => json!({
                "op": "cancelOrder", "orderId": id("O", order), "refundId": name, "lines": lines.as_deref().map(fixed),
            }),
            Action::Refund { order, refund } => {
                json!({"op": "refundOrder", "orderId": id("O", order), "refundId": refund.to_string()})
            }
            Action::Return { order, units, to, is_damaged } => json!({
                "op": "returnOrder", "orderId": id("O", order), "returnId": name, "lines": fixed(&[units]),
                "toStoreId": to.map(store), "blocked": is_damaged,
            }),
            Action::Block { units } => {
                json!({"op": "block", "holdId": id("H", number), "lines": fixed(&[units]), "reason": "damaged"})
            }
            Action::Unblock { block, units, write_off } => json!({
                "op": if write_off { "writeOff" } else { "releaseBlock" }, "lines": fixed(&[units]),
                "holdId": self.blocks.get(&block).cloned().unwrap_or_else(|| id("H", block).into()),
            }),
            Action::Ship { from, units } => json!({
                "op": "transfer", "transferId": id("T", number), "itemId": shelves[units.shelf].item,
                "toStoreId": shelves[units.shelf].store, "qty": units.qty, "expectedAt": "2030-01-01T08:00:00Z",
                "fromStoreId": from.map(store), "supplier": from.is_none().then_some("wholesaler"),
            }),
            Action::Arrive { shipment, qty } => {
                json!({"op": "receiveTransfer", "transferId": id("T", shipment), "qty": qty})
            }
            Action::Close { shipment } => {
                json!({"op": "closeTransfer", "transferId": id("T", shipment), "reason": "never arrived"})
            }
        }
    }
}

/// The units that the hold or order in a response body reserves. The result is empty for any other body.
fn reserved(body: &Value, shelves: &[Shelf]) -> Vec<Units> {
    let units = body["lines"].as_array().into_iter().flatten().map(|line| Units {
        shelf: shelves
            .iter()
            .position(|it| line["storeId"] == it.store && line["itemId"] == it.item)
            .unwrap(),
        qty: line["reserved"].as_u64().unwrap(),
    });
    units.filter(|units| units.qty > 0).collect()
}

fn id(prefix: &str, id: u64) -> String {
    format!("{prefix}-{}", Uuid::from_u128(id.into()))
}

fn commands(operation: Central, shelves: &[Shelf]) -> Value {
    match operation {
        Central::Order { id: number, shelf, qty } => {
            let lines = json!([{"storeId": shelves[shelf].store, "itemId": shelves[shelf].item, "qty": qty}]);
            json!([
                {"op": "placeOrder", "orderId": id("O", number), "lines": lines},
                {"op": "payOrder", "orderId": id("O", number), "paymentId": "card", "outcome": "SUCCEEDED"},
            ])
        }
        Central::Ship { id: number, from, to, qty } => json!([{
            "op": "transfer", "transferId": id("T", number), "itemId": shelves[from].item,
            "fromStoreId": shelves[from].store, "toStoreId": shelves[to].store, "qty": qty,
        }]),
        Central::Arrive { id: number, .. } => {
            json!([{"op": "receiveTransfer", "transferId": id("T", number)}])
        }
        Central::Adjust { id, shelf, delta } => json!([{
            "op": "adjust", "storeId": shelves[shelf].store, "itemId": shelves[shelf].item,
            "delta": delta, "reason": format!("report {id}"),
        }]),
    }
}

fn event(report: &Report, shelves: &[Shelf]) -> Value {
    let mut event = match report.observed {
        Observed::Sale(qty) => json!({"type": "SALE", "qty": qty}),
        Observed::Delivery(qty) => json!({"type": "RECEIPT", "qty": qty}),
        Observed::Return(qty) => json!({"type": "RETURN", "qty": qty}),
        Observed::Count { units, as_of_seq } => {
            json!({"type": "COUNT", "counted": units, "asOfSeq": as_of_seq})
        }
    };
    event["eventId"] = json!(report.id.to_string());
    event["itemId"] = json!(shelves[report.shelf].item);
    event["occurredAt"] = json!(time::rfc3339(UtcMillis(report.at_ms.expect("every report has a time"))));
    event
}

/// Sends a batch until the sync service acknowledges it, as a store does after a 503.
async fn deliver(sync: &Http, reports: &[Report], shelves: &[Shelf]) {
    let path = format!("/stores/{}/events", shelves[reports[0].shelf].store);
    let events: Vec<Value> = reports.iter().map(|report| event(report, shelves)).collect();
    let response = eventually("the batch is acknowledged", || async {
        Some(sync.post(&path, json!(events)).await).filter(|response| response.status != 503)
    });
    response.await.expect(200);
}

#[tokio::test]
async fn balances_match_the_simulated_shelves_after_late_reports_and_leader_kills() {
    run_day(DAY).await;
}

#[tokio::test]
async fn no_unit_is_promised_twice_and_returns_never_exceed_fulfillments() {
    let mut chain = run_day(ONLINE).await;
    let situations = &chain.storefront().0.situations;
    for situation in
        ["promise checked against the shelf", "partial fulfillment", "return", "shipment arrived"]
    {
        assert!(situations.contains_key(situation), "{situation} is not in {situations:?}");
    }
}

async fn run_day(day: Day) -> Chain {
    let cluster = Cluster::start(3).await;
    let mut office = HeadOffice { http: cluster.http(0), cluster, node: 0, blocks: BTreeMap::new() };
    let sync = Sync::start(&office.cluster, &[]).await;
    let mut chain = Chain::new(1, day);
    let create = |store: &str, item: &str, units| json!({"op": "createSku", "storeId": store, "itemId": item, "available": units});
    let creates = chain.shelves().iter().map(|shelf| create(&shelf.store, &shelf.item, shelf.units));
    office.commit(creates.chain([create("clock", "clock", 0)]).collect()).await;
    chain.wait_until(office.now_ms().await + 1);

    let (mut batches, mut kills) = (0, 0);
    while let Some(step) = chain.next_step() {
        office.catch_up_with(&chain).await;
        match step {
            Step::Commit(operation) => {
                let outcome = office.commit(commands(operation, chain.shelves())).await;
                if outcome["status"].as_u64() < Some(300) {
                    chain.committed(operation, outcome["seq"].as_u64().unwrap(), office.now_ms().await);
                }
            }
            Step::Trade(operations) => office.trade(&operations, &mut chain).await,
            Step::Deliver(reports) => {
                batches += 1;
                let http = sync.http();
                let delivery = deliver(&http, &reports, chain.shelves());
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
    office.check_books(&mut chain).await;

    let (node, view) = (office.cluster.leader_http().await, sync.http());
    for Shelf { store, item, units, sold, received, .. } in chain.shelves() {
        let row = node.get(&format!("/inventory/{store}/items/{item}")).await.expect(200).body;
        assert_eq!(
            json!([row["onHand"], row["sold"], row["received"]]),
            json!([units, sold, received]),
            "{row}"
        );
        let synced = eventually("the view has the row's last movement", || async {
            Some(view.get(&format!("/state/{store}/{item}")).await.body)
                .filter(|synced| synced["lastSeq"] == row["lastSeq"])
        });
        assert_eq!(synced.await["onHand"], *units);
    }
    assert_eq!(node.get("/cluster").await.body["deadLetters"], 0);
    office.cluster.equal_digests().await;
    office.cluster.audit().await;
    chain
}
