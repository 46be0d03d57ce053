//! The rate of writes with new random ids, on a cluster with a full archive and on one with an empty archive.

use std::sync::Arc;
use std::time::{Duration, Instant};

use chrono::DateTime;
use futures_util::FutureExt;
use futures_util::future::try_join_all;
use holdfast_sdk::model::HoldId;
use tokio::task::JoinSet;

use crate::failure::{During, Result, fail};
use crate::load::LoadResult;
use crate::parts::trading::chain::Chain;
use crate::parts::trading::generator::{Mix, TTL_SECONDS, random_uuid, till_time};
use crate::parts::trading::requester::Requester;
use crate::parts::trading::week::Week;
use crate::room::RunConfig;
use crate::rounds::{Case, Sample, Series, alternate, with_cpu};

const CONNECTIONS: usize = 64;
/// Enough commands for a flush of the index's write buffer to fall into every measurement.
const BATCHED_COMMANDS: u64 = 500_000;

/// The kind of request that a benchmark case sends.
#[derive(Clone, Copy)]
pub enum Load {
    /// Single reservations with a UUIDv4 as their hold id.
    Holds,
    /// Single sales with random text as their event id.
    Sales,
    /// Binary batches.
    Batches(Mix),
}

impl Load {
    pub fn is_single(self) -> bool {
        !matches!(self, Self::Batches(_))
    }
}

/// Each kind of load, with the names of its results for the full and for the empty archive.
pub const CASES: [([&str; 2], Load); 4] = [
    (["UUIDv4 holds, full archive", "UUIDv4 holds, empty archive"], Load::Holds),
    (["text event ids, full archive", "text event ids, empty archive"], Load::Sales),
    (["batched holds, full archive", "batched holds, empty archive"], Load::Batches(Mix::OPEN_HOLDS)),
    (["batched events, full archive", "batched events, empty archive"], Load::Batches(Mix::SALES)),
];

/// Measures each load alternately on two clusters: `chains[0]` has a full archive, and `chains[1]` an empty one.
pub async fn measure(config: &RunConfig, chains: &mut [&mut Chain; 2]) -> Result<Vec<Series>> {
    let duration = Duration::from_secs(config.seconds);
    let mut cases = Vec::new();
    for (names, load) in CASES {
        for (which, name) in names.into_iter().enumerate() {
            cases.push(Case::rate(name, move |chains: &mut [&mut Chain; 2]| {
                measure_once(chains, which, load, duration).boxed_local()
            }));
        }
    }
    // Only one of the clusters has served requests so far, so both get an unmeasured warm-up load.
    for chain in chains.iter_mut() {
        send_singles(chain, Load::Sales, duration).await?;
    }
    alternate(config.rounds, chains, &cases).await
}

async fn measure_once(
    chains: &mut [&mut Chain; 2],
    which: usize,
    load: Load,
    duration: Duration,
) -> Result<Sample> {
    // The clusters share the CPU cores, so both must finish indexing and compacting before the next measurement.
    for chain in chains.iter_mut() {
        chain.settle().await?;
        chain.until_idle().await?;
    }
    let chain = &mut *chains[which];
    let (processes, misses) = (chain.cluster.processes(), chain.lookups("miss").await?);
    let (result, sample) = match load {
        Load::Batches(mix) => with_cpu(processes, send_batches(chain, mix)).await?,
        Load::Holds | Load::Sales => with_cpu(processes, send_singles(chain, load, duration)).await?,
    };
    let misses = chain.lookups("miss").await? - misses;
    if which == 0 && misses < result.ok {
        return fail(format!("only {misses} of {} new ids were looked up in the archive", result.ok));
    }
    Ok(sample)
}

async fn send_batches(chain: &mut Chain, mix: Mix) -> Result<LoadResult> {
    let (began, before) = (Instant::now(), chain.sent.commands);
    chain.send(mix, BATCHED_COMMANDS).await?;
    Ok(LoadResult {
        ok: chain.sent.commands - before,
        seconds: began.elapsed().as_secs_f64(),
        ..LoadResult::default()
    })
}

async fn send_singles(chain: &mut Chain, load: Load, duration: Duration) -> Result<LoadResult> {
    let endpoint = chain.cluster.leader_endpoint()?;
    let requesters = try_join_all((0..CONNECTIONS).map(|_| Requester::connect(&endpoint))).await?;
    let (began, mut connections) = (Instant::now(), JoinSet::new());
    for requester in requesters {
        connections.spawn(send_until(requester, chain.week.clone(), load, began + duration));
    }
    let mut rows = Vec::new();
    while let Some(done) = connections.join_next().await {
        rows.extend(done.during("a connection")??);
    }
    let result =
        LoadResult { ok: rows.len() as u64, seconds: began.elapsed().as_secs_f64(), ..LoadResult::default() };
    for row in rows {
        let totals = &mut chain.totals[row];
        *(if matches!(load, Load::Holds) { &mut totals.reserved } else { &mut totals.sold }) += 1;
    }
    Ok(result)
}

/// Reserves or sells one unit of a random row at a time, and returns those rows.
async fn send_until(
    mut requester: Requester,
    week: Arc<Week>,
    load: Load,
    end: Instant,
) -> Result<Vec<usize>> {
    let occurred_at = DateTime::from_timestamp_millis(till_time().0).during("the time")?;
    let mut rows = Vec::new();
    while Instant::now() < end {
        let row = fastrand::usize(..week.rows.len());
        let (action, body) = if matches!(load, Load::Holds) {
            let hold = HoldId::from_uuid(random_uuid());
            ("reserve", format!(r#"{{"qty":1,"ttlSeconds":{TTL_SECONDS},"holdId":"{hold}"}}"#))
        } else {
            let event = fastrand::u128(..);
            ("sale", format!(r#"{{"qty":1,"eventId":"till-{event:x}","occurredAt":"{occurred_at:?}"}}"#))
        };
        let (store, item) = (&week.rows[row].store, &week.rows[row].item);
        requester.post(&format!("/inventory/{store}/items/{item}/{action}"), &body).await?;
        rows.push(row);
    }
    Ok(rows)
}
