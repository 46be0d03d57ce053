//! A cluster that models a retail chain, with the stock rows of the recorded week of sales and a tally of the commands sent to it.

use std::collections::{BTreeSet, HashMap};
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use futures_util::TryStreamExt;
use futures_util::future::{try_join, try_join_all};
use holdfast_sdk::Client;
use holdfast_sdk::api::BatchCommand;
use holdfast_sdk::model::{Command, Reply};
use tokio::task::JoinSet;

use super::generator::{Generator, Mix, RowTotals, Sent, WebOrder};
use super::week::Week;
use crate::failure::{During, Result, fail};
use crate::holdfast::Holdfast;
use crate::http::eventually;
use crate::load::output;
use crate::requester::Requester;
use crate::room::RunConfig;

/// The number of batches in flight: enough to keep the leader busy while responses are checked.
pub const CLIENTS: u64 = 4;
/// A row's opening stock, as a multiple of its weekly sales. Even the longest run does not sell out.
const OPENING_WEEKS: u64 = 100_000;
const ROWS_PER_BATCH: usize = 5000;

/// A running cluster that models a retail chain, with the state that it is expected to have.
pub struct Chain {
    pub cluster: Holdfast,
    pub client: Client,
    pub week: Arc<Week>,
    /// The expected counters of each stock row, in the order of `Week::rows`.
    pub totals: Vec<RowTotals>,
    /// The fulfilled orders, roughly oldest first.
    pub orders: Vec<WebOrder>,
    pub sent: Sent,
    /// The number of acknowledged commands. It advances while [`Self::send`] runs.
    pub acknowledged: Arc<AtomicU64>,
    tills: u64,
}

/// The size of the leader's archive.
#[derive(Debug, Clone, Copy)]
pub struct ArchiveSize {
    pub records: u64,
    pub bytes: u64,
    pub index_bytes: u64,
}

impl Chain {
    /// Starts the `number`th cluster of this run at default settings, and creates a stock row for each store and item in the sales
    /// data.
    pub async fn start(config: &RunConfig, number: u8) -> Result<Self> {
        let week = Arc::new(Week::load()?);
        let cluster = Holdfast::start(config, number, 1).await?;
        let client = cluster.client()?;
        for rows in week.rows.chunks(ROWS_PER_BATCH) {
            let commands = rows.iter().map(|row| {
                let (store, item, opening) =
                    (row.store.clone(), row.item.clone(), row.weekly_units * OPENING_WEEKS);
                BatchCommand { command: Command::CreateSku { store, item, opening }, idempotency_key: None }
            });
            check_replies(&client.batch_as_is(&commands.collect::<Vec<_>>()).await.during("new rows")?, 0)?;
        }
        let (totals, sent) = (vec![RowTotals::default(); week.rows.len()], Sent::default());
        Ok(Self {
            cluster,
            client,
            week,
            totals,
            orders: Vec::new(),
            sent,
            acknowledged: Arc::default(),
            tills: 0,
        })
    }

    /// Changes a replicated setting.
    pub async fn configure(&self, setting: &str, value: u64) -> Result<()> {
        let change = format!("{setting}={value}");
        output(self.cluster.command(&["cluster", "config", "set", &change]), &[0]).await.map(drop)
    }

    /// Sends at least `commands` commands in binary batches, and pays and fulfils every order that they place. Fails if a command is
    /// refused, or if a retry is not reported as an idempotent replay.
    pub async fn send(&mut self, mix: Mix, commands: u64) -> Result<()> {
        let mut clients = JoinSet::new();
        for _ in 0..CLIENTS {
            self.tills += 1;
            let generator = Generator::new(self.week.clone(), mix, self.tills);
            let (client, acknowledged) = (self.client.clone(), self.acknowledged.clone());
            clients.spawn(drive(client, generator, commands.div_ceil(CLIENTS), acknowledged));
        }
        let mut orders = Vec::new();
        while let Some(done) = clients.join_next().await {
            let generator = done.during("a client")??;
            self.sent += generator.sent;
            for (total, more) in self.totals.iter_mut().zip(generator.totals) {
                total.sold += more.sold;
                total.received += more.received;
                total.reserved += more.reserved;
            }
            orders.extend(generator.fulfilled.into_iter().enumerate());
        }
        orders.sort_by_key(|&(age, _)| age);
        self.orders.extend(orders.into_iter().map(|(_, order)| order));
        Ok(())
    }

    /// Waits until every node has applied the same entries and indexed its whole archive.
    pub async fn settle(&mut self) -> Result<ArchiveSize> {
        self.cluster.find_leader().await?;
        self.cluster.until_converged().await?;
        let cluster = &self.cluster;
        eventually("indexed archives", async || {
            let statuses = try_join_all(cluster.members().map(|node| cluster.get(node, "/archive"))).await?;
            let leader = &statuses[cluster.leader];
            if let Some(behind) = statuses.iter().find(|status| status["indexed"] != leader["last"]) {
                return fail(format!("a node reports {behind}, and the leader {leader}"));
            }
            let number = |name: &str| leader[name].as_u64().during(name);
            Ok(ArchiveSize {
                records: number("last")?,
                bytes: number("sizeBytes")?,
                index_bytes: number("indexSizeBytes")?,
            })
        })
        .await
    }

    /// Returns the numeric field `name` of the leader's response to `GET /cluster`.
    pub async fn status(&self, name: &str) -> Result<u64> {
        self.cluster.status(self.cluster.leader).await?[name].as_u64().during(name)
    }

    /// The sum of the leader's samples of a metric, among those that have `label`.
    pub async fn metric(&self, name: &str, label: &str) -> Result<u64> {
        let mut requester = Requester::connect(&self.cluster.leader_endpoint()?).await?;
        sum_of(&String::from_utf8_lossy(requester.get("/metrics").await?), name, label).during(name)
    }

    /// Returns the number of the leader's archive lookups that had this `result`: `hit` or `miss`.
    pub async fn lookups(&self, result: &str) -> Result<u64> {
        self.metric("holdfast_archive_lookups_total", &format!("result=\"{result}\"")).await
    }

    /// Checks that every row has its expected counters, and that all nodes have the same digest. It skips the audit, which would
    /// replay the whole ledger.
    pub async fn check(&self) -> Result<String> {
        let stores: BTreeSet<_> = self.week.rows.iter().map(|row| &row.store).collect();
        let mut found = HashMap::new();
        for store in stores {
            for row in self.client.rows_of_store(store).try_collect::<Vec<_>>().await.during("rows")? {
                let totals = RowTotals { sold: row.sold, received: row.received, reserved: row.reserved };
                found.insert((store, row.item_id), totals);
            }
        }
        for (row, expected) in self.week.rows.iter().zip(&self.totals) {
            let found = found.get(&(&row.store, row.item.to_string()));
            if found != Some(expected) {
                return fail(format!("row {}/{} has {found:?}, expected {expected:?}", row.store, row.item));
            }
        }
        self.cluster.until_digests_agree().await?;
        Ok(format!(
            "sold, received and reserved match what was sent on all {} rows; digests equal",
            found.len()
        ))
    }
}

async fn drive(
    client: Client,
    mut generator: Generator,
    quota: u64,
    acknowledged: Arc<AtomicU64>,
) -> Result<Generator> {
    while let Some(batch) = generator.next_batch(quota) {
        let reads = try_join_all(batch.reads.iter().map(|query| client.availability(query)));
        // Every command has an ID or an idempotency key, so retrying the batch is safe.
        let (replies, _) =
            try_join(client.batch_repeatable(&batch.commands), reads).await.during("a batch")?;
        check_replies(&replies, batch.retries)?;
        acknowledged.fetch_add(replies.len() as u64, Ordering::Relaxed);
    }
    Ok(generator)
}

/// Fails unless every command succeeded and the last `retries` commands were reported as idempotent replays.
pub fn check_replies(replies: &[Reply], retries: usize) -> Result<()> {
    if let Some(refusal) = replies.iter().find_map(|reply| reply.result.as_ref().err()) {
        return fail(format!("a command was refused: {refusal:?}"));
    }
    match replies.iter().rev().take(retries).find(|reply| !reply.replayed) {
        Some(reply) => fail(format!("a retry was applied as a new command: {reply:?}")),
        None => Ok(()),
    }
}

/// Returns `None` if the Prometheus text does not have the metric at all.
fn sum_of(text: &str, name: &str, label: &str) -> Option<u64> {
    let samples = text.lines().filter_map(|line| line.strip_prefix(name)?.strip_prefix('{'));
    let values = samples
        .filter(|sample| sample.contains(label))
        .map(|sample| sample.rsplit_once(' ')?.1.parse::<u64>().ok());
    text.contains(&format!("# TYPE {name} ")).then(|| values.sum::<Option<u64>>())?
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_missing_metric_is_not_zero() {
        let text =
            "# TYPE a counter\na{x=\"1\",y=\"1\"} 3\na{x=\"1\",y=\"2\"} 4\na{x=\"2\"} 9\nab{x=\"1\"} 9\n";
        assert_eq!(sum_of(text, "a", "x=\"1\""), Some(7));
        assert_eq!(sum_of(text, "a", "x=\"3\""), Some(0));
        assert_eq!(sum_of(text, "b", "x=\"1\""), None);
    }
}
