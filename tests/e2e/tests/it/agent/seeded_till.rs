//! A till with UUID keys parks, edits, deletes, back-dates and purges receipts, while web orders are collected and the link and the agent
//! fail. The cluster and the till's own stock must end up equal to the simulated shelf. `HOLDFAST_TILL_SEED` selects another day.
//!
//! Then its database is restored, staff key in stock that no source reports, and its zone is wrong. Each row must equal the shelf, or be
//! named at the centre.

use std::time::{Duration, Instant};

use holdfast_kit::scenario::store::{OPENING, Store, now_ms, time, until};
use holdfast_kit::{Engine, TillDatabase, WAIT_LIMIT, by_length};
use reqwest::Method;
use serde_json::json;
use uuid::Uuid;

use super::folders::Sources;
use super::write_back::{WRITE_BACK, collect, paid_order};

/// Each item, and how many of Holdfast's units make one of the till's.
const ITEMS: [(&str, f64); 3] = [("A", 1.0), ("B", 1.0), ("CHEESE", 1000.0)];
const HOUR_MS: i64 = 3_600_000;
const STEP_KINDS: usize = 16;

struct Receipt {
    id: Uuid,
    item: usize,
    qty: i64,
}

struct Shop {
    till: TillDatabase,
    store: Store,
    random: fastrand::Rng,
    /// The units of each item that have left the shelf.
    gone: [i64; 3],
    parked: Vec<Receipt>,
    paid: Vec<Receipt>,
}

fn sql_time(age_ms: i64) -> String {
    time(now_ms() - age_ms)[..19].replace('T', " ")
}

impl Shop {
    async fn open(till: TillDatabase, sources: &Sources, seed: u64) -> Self {
        let (key, time_type) = match till.engine {
            Engine::Postgres => ("uuid", "timestamp"),
            Engine::Sqlite | Engine::Mariadb => ("char(36)", "datetime"),
        };
        till.execute(&format!(
            "CREATE TABLE receipts (id {key} PRIMARY KEY, opened_at {time_type}, state varchar(9), note varchar(40));
             CREATE INDEX by_time ON receipts (opened_at);
             CREATE TABLE receipt_lines (receipt {key} PRIMARY KEY, product varchar(9), units decimal(12, 3));
             CREATE TABLE stock (product varchar(9) PRIMARY KEY, units double precision);
             INSERT INTO stock VALUES ('A', {OPENING}), ('B', {OPENING}), ('CHEESE', {OPENING} / 1000)"
        ))
        .await;
        let file = sources.write(&format!(
            "{}since = {}\ntime_zone = 'UTC'\nquantities = 'decimal'\noverlap_seconds = 0\nreconcile_seconds = 1\n\
             follow_changes = true\n\
             query = \"SELECT id, opened_at AS occurred_at, product AS item_id, units AS qty, note AS reference \
             FROM receipts JOIN receipt_lines ON receipt = id WHERE state = 'paid'\"\n{WRITE_BACK}",
            till.settings(),
            time(now_ms() - 100 * HOUR_MS)
        ));
        let mut store = Store::prepare(&["--sources", &file]).await;
        let (entry, path) = (json!({"unit": {"name": "kg", "decimals": 3}}), "/catalog/CHEESE");
        store.centre.send(Method::PUT, path, &[], Some(entry)).await.expect(200);
        let row = json!({"op": "createSku", "storeId": "S1", "itemId": "CHEESE", "available": OPENING});
        store.centre.post("/batch", json!({"atomic": true, "commands": [row]})).await.expect(200);
        store.start().await;
        Self {
            till,
            store,
            random: fastrand::Rng::with_seed(seed),
            gone: [0; 3],
            parked: Vec::new(),
            paid: Vec::new(),
        }
    }

    async fn park(&mut self, age_ms: i64) -> Receipt {
        let (id, item, qty) =
            (Uuid::from_u128(self.random.u128(..)), self.random.usize(..3), self.random.i64(1..40));
        let ((product, per_unit), at) = (ITEMS[item], sql_time(age_ms));
        self.till
            .execute(&format!(
                "INSERT INTO receipts VALUES ('{id}', '{at}', 'parked', '{id}');
                 INSERT INTO receipt_lines VALUES ('{id}', '{product}', {})",
                qty as f64 / per_unit
            ))
            .await;
        Receipt { id, item, qty }
    }

    /// Runs a statement of the till for which `qty` units leave the shelf.
    async fn take(&mut self, item: usize, qty: i64, statement: &str) {
        let (product, units) = (ITEMS[item].0, qty as f64 / ITEMS[item].1);
        let lower = format!("UPDATE stock SET units = units - ({units}) WHERE product = '{product}'");
        self.till.execute(&format!("BEGIN; {statement}; {lower}; COMMIT")).await;
        self.gone[item] += qty;
    }

    async fn pay(&mut self, Receipt { id, item, qty }: &Receipt) {
        self.take(*item, *qty, &format!("UPDATE receipts SET state = 'paid' WHERE id = '{id}'")).await;
    }

    async fn sell(&mut self, age_ms: i64) -> Receipt {
        let receipt = self.park(age_ms).await;
        self.pay(&receipt).await;
        receipt
    }

    async fn web_order(&mut self, fulfillment: &str, is_handed_over: bool, is_rung_up: bool) {
        let receipt = self.park(0).await;
        let (reference, item) = (receipt.id.to_string(), ITEMS[receipt.item].0);
        let order = paid_order(&self.store.centre, &reference, fulfillment, item, receipt.qty).await;
        if is_handed_over {
            collect(&self.store.centre, &order).await;
        }
        if is_rung_up {
            self.pay(&receipt).await;
        } else {
            self.gone[receipt.item] += receipt.qty;
        }
    }

    async fn step(&mut self, kind: usize) {
        match kind {
            0 => {
                let receipt = self.park(0).await;
                self.parked.push(receipt);
            }
            1 if !self.parked.is_empty() => {
                let receipt = self.parked.remove(0);
                self.pay(&receipt).await;
                self.paid.push(receipt);
            }
            2 | 3 if !self.paid.is_empty() => {
                let Receipt { id, item, qty } = self.paid.swap_remove(self.random.usize(..self.paid.len()));
                self.take(
                    item,
                    qty,
                    &format!("UPDATE receipt_lines SET units = 2 * units WHERE receipt = '{id}'"),
                )
                .await;
                self.paid.push(Receipt { id, item, qty: 2 * qty });
            }
            4 if !self.paid.is_empty() => {
                let Receipt { id, item, qty } = self.paid.swap_remove(self.random.usize(..self.paid.len()));
                self.take(item, -qty, &format!("DELETE FROM receipts WHERE id = '{id}'")).await;
            }
            5 => self.web_order("DEFERRED", true, false).await,
            6 => self.web_order("DEFERRED", false, true).await,
            7 => self.web_order("DEFERRED", true, true).await,
            8 => self.web_order("IMMEDIATE", false, true).await,
            9 => self.store.link.cut(self.random.bool()),
            10 => self.store.crash_and_restart().await,
            _ => {
                let age_ms = if kind == 11 { self.random.i64(0..20 * HOUR_MS) } else { 0 };
                let receipt = self.sell(age_ms).await;
                self.paid.push(receipt);
            }
        }
    }

    /// Trades, and then goes back to a copy of the database from before that.
    async fn restore(&mut self) {
        let each = |sql: &str| {
            ["receipts", "receipt_lines", "stock"].map(|table| sql.replace('@', table)).join("; ")
        };
        self.till.execute(&each("CREATE TABLE old_@ AS SELECT * FROM @")).await;
        for _ in 0..8 {
            let kind = self.random.choice([1, 2, 5, 11, 12]).unwrap();
            self.step(kind).await;
        }
        for _ in 0..2 {
            self.sell(-1000).await;
        }
        self.until_all_agree().await;
        self.till
            .execute(&format!("BEGIN; {}; COMMIT", each("DELETE FROM @; INSERT INTO @ SELECT * FROM old_@")))
            .await;
        self.paid.clear();
        self.parked.clear();
    }

    /// The units of each item that have gone according to the cluster, and according to the till.
    async fn books(&self) -> (Vec<i64>, Vec<i64>) {
        let stock = self.till.rows("SELECT units FROM stock ORDER BY product").await.concat();
        let (mut cluster, mut till) = (Vec::new(), Vec::new());
        for ((item, per_unit), units) in ITEMS.into_iter().zip(stock) {
            cluster.push(self.store.gone(item).await);
            till.push(OPENING - (units.parse::<f64>().unwrap() * per_unit).round() as i64);
        }
        (cluster, till)
    }

    async fn until_each_wrong_row_is_named(&self) {
        holdfast_kit::eventually("each row equals the shelf or has a notice and is listed", || async {
            let ((cluster, till), letters) = (self.books().await, self.store.letters().await);
            let listed =
                self.store.centre.get("/stores/S1").await.body["agent"]["comparison"]["largest"].take();
            let is_accounted_for = |at: usize| {
                let names = |it: &serde_json::Value| it["itemId"] == ITEMS[at].0;
                let is_listed = listed.as_array().is_some_and(|all| all.iter().any(names));
                [cluster[at], till[at]] == [self.gone[at]; 2] || (is_listed && letters.iter().any(names))
            };
            (0..ITEMS.len()).all(is_accounted_for).then_some(())
        })
        .await;
    }

    async fn until_all_agree(&self) {
        let deadline = Instant::now() + WAIT_LIMIT;
        loop {
            let (cluster, till) = self.books().await;
            if cluster == self.gone && till == self.gone {
                return;
            }
            if Instant::now() > deadline {
                let (status, letters) =
                    (self.store.agent.http().get("/status").await.text, self.store.letters().await);
                panic!(
                    "gone from the shelf {:?}, the cluster {cluster:?}, the till {till:?}\n{status}\n{letters:#?}",
                    self.gone
                );
            }
            tokio::time::sleep(Duration::from_millis(100)).await;
        }
    }
}

async fn trade_on(engine: Engine) {
    let Some(till) = TillDatabase::start(engine).await else { return };
    let seed =
        std::env::var("HOLDFAST_TILL_SEED").map_or(1, |seed| seed.parse().expect("the seed is a number"));
    let sources = Sources::new();
    let mut shop = Shop::open(till, &sources, seed).await;
    for hours in [90, 80, 70, 60, 30] {
        shop.sell(hours * HOUR_MS).await;
    }
    shop.until_all_agree().await;

    until(&shop.store.centre, "/stores/S1", |status| status["agreesSince"].is_string()).await;
    let steps = STEP_KINDS * by_length(2, 6);
    let mut kinds = Vec::from_iter((0..steps).map(|step| step % STEP_KINDS));
    shop.random.shuffle(&mut kinds);
    for (step, kind) in kinds.into_iter().enumerate() {
        if step == steps / 2 {
            shop.till
                .execute(&format!("DELETE FROM receipts WHERE opened_at < '{}'", sql_time(48 * HOUR_MS)))
                .await;
        }
        shop.step(kind).await;
        tokio::time::sleep(Duration::from_millis(shop.random.u64(..100))).await;
    }
    shop.store.link.cut(false);
    shop.until_all_agree().await;
    // Only a further reconciliation finds this sale, and that must change nothing else.
    shop.sell(29 * HOUR_MS).await;
    shop.until_all_agree().await;
    assert_eq!(json!(shop.store.letters().await), json!([]));
    let status = until(&shop.store.centre, "/stores/S1", |status| status["agreesSince"].is_string()).await;
    assert_eq!([&status["warning"], &status["agent"]["mode"]], [&json!(null), &json!("LIVE")]);

    shop.restore().await;
    let (keyed_item, keyed_qty) = (shop.random.usize(..3), shop.random.i64(100..200));
    shop.take(keyed_item, -keyed_qty, "DELETE FROM old_stock").await;
    for seconds in 0..3 {
        shop.sell(3 * HOUR_MS + seconds * 5000).await;
    }
    until(&shop.store.centre, "/stores/S1", |status| status["warning"].to_string().contains("-03:00")).await;
    shop.until_each_wrong_row_is_named().await;
    let mut reported = shop.gone;
    reported[keyed_item] += keyed_qty;
    assert_eq!(shop.books().await.0, reported, "only the keyed stock is missing from the cluster");
    assert!(shop.store.letters().await.iter().any(|letter| letter["cause"] == "till_restored"));
    shop.store.cluster.audit().await;
}

#[tokio::test]
async fn the_shelf_the_cluster_and_a_sqlite_till_agree() {
    trade_on(Engine::Sqlite).await;
}

#[tokio::test]
async fn the_shelf_the_cluster_and_a_postgres_till_agree() {
    trade_on(Engine::Postgres).await;
}

#[tokio::test]
async fn the_shelf_the_cluster_and_a_mariadb_till_agree() {
    trade_on(Engine::Mariadb).await;
}
