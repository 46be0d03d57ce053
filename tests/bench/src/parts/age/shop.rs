//! A chain on one node: its trade, its nightly file, and its own tally of every shelf.

use std::fs::File;
use std::io::{BufWriter, Write};
use std::ops::Range;
use std::process::Stdio;
use std::time::{Duration, Instant};

use chrono::{DateTime, TimeDelta, Utc};
use futures_util::{StreamExt, TryStreamExt, stream};
use holdfast_kit::peak_resident_bytes;
use holdfast_sdk::Client;
use holdfast_sdk::api::BatchCommand;
use holdfast_sdk::model::{Event, Fact, FactKind, Occurred, Quantity, UtcMillis};
use serde_json::{Value, json};
use uuid::Uuid;

use crate::failure::{During, Result, fail};
use crate::http::Http;
use crate::parts::chain::data::{item_id, line, payment, store_id};
use crate::parts::state::single_node::SingleNode;

const BATCH_COMMANDS: usize = 2500;
const CONCURRENT_REQUESTS: usize = 3;
/// More than any row sells during a run.
const OPENING_UNITS: i64 = 500;

/// One store's trade of a day.
#[derive(Clone, Copy)]
pub struct Trade {
    pub sales: usize,
    pub orders: usize,
    pub counts: usize,
    /// The sales occur within this time before they are reported.
    pub hours: i64,
}

pub struct Shop<'a> {
    pub node: SingleNode<'a>,
    items: Vec<String>,
    /// The units on hand, by store and item.
    shelves: Vec<Vec<i64>>,
    rng: fastrand::Rng,
    /// The reference of the last order.
    pub reference: String,
}

/// A finished run of `holdfast`.
pub struct Ran {
    pub report: Value,
    pub millis: f64,
    pub peak_bytes: u64,
}

/// Sends sales, all of which must be booked.
pub async fn sell(client: &Client, sales: Vec<BatchCommand>) -> Result<()> {
    let replies = client.batch_repeatable(&sales).await.during("sales")?;
    replies
        .iter()
        .find(|reply| reply.result.is_err())
        .map_or(Ok(()), |refused| fail(format!("a sale: {refused:?}")))
}

impl<'a> Shop<'a> {
    pub fn new(node: SingleNode<'a>, items: usize) -> Self {
        let items = (0..items).map(item_id).collect();
        Self { node, items, shelves: Vec::new(), rng: fastrand::Rng::with_seed(1), reference: String::new() }
    }

    pub fn stores(&self) -> Range<usize> {
        0..self.shelves.len()
    }

    pub fn rows(&self) -> usize {
        self.shelves.len() * self.items.len()
    }

    pub fn url(&self, path: &str) -> String {
        format!("http://{}{path}", self.node.http)
    }

    /// Adds stores, which the next file creates. Returns their numbers.
    pub fn add_stores(&mut self, count: usize) -> Range<usize> {
        let first = self.shelves.len();
        self.shelves.resize(first + count, vec![OPENING_UNITS; self.items.len()]);
        first..first + count
    }

    /// Sends the sales of the hours before `now`, then orders that are paid and handed over, and then counts.
    pub async fn trade(&mut self, stores: Range<usize>, trade: Trade, now: DateTime<Utc>) -> Result<()> {
        let (http, client) = (Http::new(None)?, self.node.new_client()?);
        // The stores take turns, so no store's records lie together.
        let turns =
            (0..trade.sales).flat_map(|sale| stores.clone().map(move |store| (store, trade.sales - sale)));
        let sales = turns.map(|(store, left)| {
            self.sale(
                store,
                now - TimeDelta::milliseconds(trade.hours * 3_600_000 * left as i64 / trade.sales as i64),
            )
        });
        let batches = stream::iter(sales).chunks(BATCH_COMMANDS).map(|batch| sell(&client, batch));
        batches.buffered(CONCURRENT_REQUESTS).try_collect::<()>().await?;
        let mut commands = Vec::new();
        for store in stores {
            (0..trade.orders).for_each(|_| commands.extend(self.order(store)));
            (0..trade.counts).for_each(|_| commands.push(self.count(store)));
        }
        for batch in commands.chunks(BATCH_COMMANDS) {
            let response = http.post(&self.url("/batch"), &json!({"commands": batch})).await?;
            let results = response["outcomes"].as_array().during("a batch's outcomes")?;
            if let Some(refused) = results.iter().find(|result| result["status"].as_u64() >= Some(300)) {
                return fail(format!("a command was refused: {refused}"));
            }
        }
        Ok(())
    }

    fn take_one(&mut self, store: usize) -> usize {
        let item = self.rng.usize(..self.items.len());
        self.shelves[store][item] -= 1;
        item
    }

    /// A till's event.
    pub fn sale(&mut self, store: usize, at: DateTime<Utc>) -> BatchCommand {
        let item = self.take_one(store);
        let id = format!("till-{:016x}", fastrand::u64(..)).parse().expect("a valid id");
        let occurred = Occurred::Event(Event { id, occurred_at: UtcMillis(at.timestamp_millis()) });
        let (store, item) =
            (store_id(store).parse().expect("a valid id"), self.items[item].parse().expect("a valid id"));
        let sale =
            Fact::new(store, item, FactKind::Sale(Quantity::new(1).expect("a valid quantity")), occurred);
        BatchCommand { command: sale.into_command(), idempotency_key: None }
    }

    fn order(&mut self, store: usize) -> [Value; 3] {
        let (id, item) = (format!("O-{}", Uuid::now_v7()), self.take_one(store));
        self.reference = format!("WEB-{:012x}", self.rng.u64(..1 << 48));
        let place = json!({"op": "placeOrder", "orderId": id, "fulfillment": "DEFERRED", "reference": self.reference,
            "lines": [line(store, item)]});
        [place, payment(&id), json!({"op": "fulfilOrder", "orderId": id, "fulfillmentId": "f1"})]
    }

    /// Every other count finds a unit missing.
    fn count(&mut self, store: usize) -> Value {
        let item = self.rng.usize(..self.items.len());
        self.shelves[store][item] -= self.rng.i64(0..2);
        json!({"op": "count", "storeId": store_id(store), "itemId": self.items[item], "counted": self.shelves[store][item]})
    }

    /// Imports the ERP's whole file, in which `percent` of the rows differ from the records.
    pub async fn import(&mut self, stores: Range<usize>, percent: u8) -> Result<Ran> {
        self.import_as_of(stores, percent, "now").await
    }

    /// Like [`Self::import`], for a file that was true at the time `as_of`.
    pub async fn import_as_of(&mut self, stores: Range<usize>, percent: u8, as_of: &str) -> Result<Ran> {
        let path = self.node.dir.with_extension("csv");
        let mut csv = BufWriter::new(File::create(&path).during(path.display())?);
        writeln!(csv, "store,item,quantity").during("the file")?;
        for store in stores {
            let id = store_id(store);
            for (item, units) in self.items.iter().zip(&mut self.shelves[store]) {
                *units += 12 * i64::from(self.rng.u8(..100) < percent);
                writeln!(csv, "{id},{item},{units}").during("the file")?;
            }
        }
        csv.flush().during("the file")?;
        let ran = self.cli(&["import", &path.to_string_lossy(), "--mode", "set", "--as-of", as_of]).await?;
        std::fs::remove_file(&path).during(path.display())?;
        Ok(ran)
    }

    /// Runs `holdfast`, which must succeed.
    pub async fn cli(&self, arguments: &[&str]) -> Result<Ran> {
        let (began, mut command) = (Instant::now(), self.node.cli(arguments));
        command.stdin(Stdio::null()).stdout(Stdio::piped()).stderr(Stdio::piped()).kill_on_drop(true);
        let child = command.spawn().during("holdfast")?;
        let (pid, mut peak_bytes) = (child.id(), 0);
        let watch_memory = async {
            loop {
                peak_bytes = pid.and_then(peak_resident_bytes).unwrap_or(peak_bytes);
                tokio::time::sleep(Duration::from_millis(5)).await;
            }
        };
        let output = tokio::select! {
            output = child.wait_with_output() => output.during("holdfast")?,
            never = watch_memory => never,
        };
        let millis = began.elapsed().as_secs_f64() * 1000.0;
        if !output.status.success() {
            let said = [output.stderr, output.stdout].concat();
            return fail(format!("holdfast {}: {:.800}", arguments[0], String::from_utf8_lossy(&said)));
        }
        Ok(Ran { report: serde_json::from_slice(&output.stdout).unwrap_or_default(), millis, peak_bytes })
    }

    /// Compares every row with the tally.
    pub async fn check(&self) -> Result<String> {
        let (http, mut matched) = (Http::new(None)?, 0);
        for (store, shelves) in self.shelves.iter().enumerate() {
            let mut after = String::new();
            loop {
                let page = http
                    .get(&self.url(&format!("/inventory/{}/items?limit=1000{after}", store_id(store))))
                    .await?;
                for row in page["rows"].as_array().during("rows")? {
                    let item =
                        self.items.binary_search_by(|item| Some(item.as_str()).cmp(&row["itemId"].as_str()));
                    if item.ok().map(|item| shelves[item]) != row["onHand"].as_i64() {
                        return fail(format!("a row differs from the tally: {row}"));
                    }
                    matched += 1;
                }
                let Some(next) = page["next"].as_u64() else { break };
                after = format!("&after={next}");
            }
        }
        if matched != self.rows() {
            return fail(format!("the node has {matched} of {} rows", self.rows()));
        }
        Ok(format!("Holdfast: {matched} rows match the tally"))
    }
}
