//! The books in money: past values that stay, and closed periods. Days are counted back from today, so the tests work on any date.

mod clocks;
mod closing;
mod lots;
mod past;

use holdfast_kit::compat::current_bin;
use holdfast_kit::scenario::requests::{assert_fields, create, put};
use holdfast_kit::scenario::store::{now_ms, time};
use holdfast_kit::{Cli, Cluster, Http, HttpResponse, eventually};
use serde_json::{Value, json};
use tempfile::TempDir;
use tokio::process::Command;

use crate::cli::support::output;

const HOUR_MS: i64 = 3_600_000;
const DAY_MS: i64 = 24 * HOUR_MS;

/// A cluster with access control, and an administrator's client.
struct Books {
    cluster: Cluster,
    node: Http,
    dir: TempDir,
    /// The start of the day on which the test began, in UTC.
    today_ms: i64,
}

impl Books {
    async fn start(nodes: u64) -> Self {
        Self::of(Cluster::start_with_auth(nodes, &[]).await).await
    }

    async fn of(mut cluster: Cluster) -> Self {
        let node = cluster.leader_http().await;
        Self { cluster, node, dir: TempDir::new().unwrap(), today_ms: now_ms() / DAY_MS * DAY_MS }
    }

    fn noon(&self, days_ago: i64) -> String {
        time(self.today_ms - days_ago * DAY_MS + 12 * HOUR_MS)
    }

    fn day(&self, days_ago: i64) -> String {
        self.noon(days_ago)[..10].to_owned()
    }

    async fn post(&self, path: &str, body: Value) -> Value {
        let response = self.node.post(path, body).await;
        assert!(matches!(response.status, 200 | 201), "{path}: {}", response.text);
        response.body
    }

    async fn get(&self, path: &str) -> Value {
        read(&self.node, path).await.expect(200).body
    }

    async fn set_time_zone(&self, zone: &str) {
        put(&self.node, "/time-zone", json!({"timeZone": zone})).await.expect(200);
    }

    async fn set_cost(&self, item: &str, cost: Value, days_ago: i64) -> HttpResponse {
        put(&self.node, &format!("/catalog/{item}"), json!({"cost": cost, "costFrom": self.noon(days_ago)}))
            .await
    }

    /// Gives an item a cost from 30 days ago, and the store East a delivery of it 20 days ago.
    async fn stock(&self, item: &str, cost: Value, qty: u64) {
        self.set_cost(item, cost, 30).await.expect(200);
        create(&self.node, "East", item, 0).await;
        self.report(item, "receive", json!({"qty": qty}), 20).await;
    }

    /// Reports a sale, a receipt or a count in East, and returns the row.
    async fn report(&self, item: &str, verb: &str, mut body: Value, days_ago: i64) -> Value {
        body["occurredAt"] = self.noon(days_ago).into();
        self.post(&format!("/inventory/East/items/{item}/{verb}"), body).await
    }

    /// The path of the report for these days. Without a last day, it ends today.
    fn period(&self, first: i64, last: Option<i64>) -> String {
        let to = last.map_or_default(|last| format!("&to={}", self.day(last)));
        format!("/report/period?from={}{to}", self.day(first))
    }

    /// East's figures for these days.
    async fn figures(&self, first: i64, last: Option<i64>) -> Value {
        self.get(&self.period(first, last)).await["stores"][0]["values"][0].take()
    }

    /// Asserts that both reports give East's stock this value at the end of a day.
    async fn assert_value(&self, days_ago: i64, centavos: i64) {
        let report = self.get(&format!("/report/stock-value?storeId=East&at={}", self.day(days_ago))).await;
        assert_fields(&report, json!({"stores": [{"value": [pesos(centavos)]}]}));
        assert_fields(&self.figures(25, Some(days_ago)).await, json!({"closing": centavos}));
    }

    /// Trims every record but the last.
    async fn trim(&self) {
        let body = json!({"storeId": "East", "itemId": "last", "available": 0});
        let last = self.post("/admin/newSKU", body).await["lastSeq"].take();
        self.post("/ledger/trim", json!({"before": last})).await;
    }

    fn command(&self, line: &str) -> Command {
        Cli::new(&current_bin(), &self.cluster, self.dir.path()).command(&Vec::from_iter(line.split(' ')))
    }

    async fn run(&self, line: &str) -> String {
        output(&mut self.command(line), 0).await
    }

    async fn import(&self, text: &str, flags: &str) {
        std::fs::write(self.dir.path().join("file.csv"), text).unwrap();
        self.run(&format!("import file.csv {flags}")).await;
    }
}

/// Retries while the node has no leader or is building its books.
async fn read(node: &Http, path: &str) -> HttpResponse {
    eventually(path, || async { Some(node.get(path).await).filter(|it| !matches!(it.status, 0 | 503)) }).await
}

fn pesos(centavos: i64) -> Value {
    json!({"amountMinor": centavos, "currency": "MXN"})
}
