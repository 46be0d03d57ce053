//! Measures the cost of a large archive: for writes with new IDs, whose archive lookups miss, and for requests for archived orders.

mod new_ids;
mod old_orders;

use super::peers::ROWS;
use super::trading::chain::{Chain, SHARED_CLUSTER};
use super::trading::generator::Mix;
use super::{Figures, Goal, Part};
use crate::failure::{Result, fail};
use crate::room::RunConfig;
use crate::rounds::single_value;

/// One in this many archived records is a hold with a UUIDv4, so that the ID of a new hold falls inside the archive index's key range.
const RECORDS_PER_HOLD: u64 = 20;
/// The minimum number of orders to archive. The `old_orders` benchmark uses each order only once.
const ORDERS: u64 = 40_000;
/// The largest allowed value of the settings that limit how many bytes of ended records stay in memory.
const MAX_HISTORY_BYTES: u64 = 64 << 30;

/// Returns the cluster with a full archive, which the benchmarks of a run share. It is the one that `trading` left in `shared`, or
/// else a new one. It also has the rows that the load generators address.
pub async fn full<'a>(config: &RunConfig, shared: &'a mut Option<Chain>) -> Result<&'a mut Chain> {
    let chain = match shared {
        Some(chain) => chain,
        None => shared.insert(Chain::start(config, SHARED_CLUSTER).await?),
    };
    if !chain.is_filled {
        fill(chain, config.commands).await?;
        chain.cluster.grow(ROWS).await?;
        chain.is_filled = true;
    }
    chain.cluster.seconds = config.seconds;
    chain.settle().await?;
    chain.until_idle().await?;
    Ok(chain)
}

/// Runs the archive benchmarks on the cluster of [`full`].
pub async fn measure(config: &RunConfig, full: &mut Chain) -> Result<Figures> {
    let records = full.settle().await?.records;
    let mut series = old_orders::measure(config, full).await?;

    let mut empty = Chain::start(config, 1).await?;
    empty.configure("recentHistoryBytes", MAX_HISTORY_BYTES).await?;
    empty.configure("eventTableCapBytes", MAX_HISTORY_BYTES).await?;
    series.splice(..0, new_ids::measure(config, &mut [&mut *full, &mut empty]).await?);
    series.push(single_value("archived records before the rounds", "", records as f64));

    let archived = empty.settle().await?.records;
    if archived > 0 {
        return fail(format!("the archive that had to stay empty has {archived} records"));
    }
    let checks = vec![
        "the leader's look-up counters show that new ids and archived orders were looked up, and recent orders were not".to_owned(),
        format!("full archive: {}", full.check().await?),
        format!("empty archive: still empty; {}", empty.check().await?),
    ];
    let mut figures = Figures::new(Part::Archive, series, checks);
    for ([full, empty], load) in new_ids::CASES {
        figures.compare(full, empty, Some(Goal::AtLeast(if load.is_single() { 0.85 } else { 0.8 })));
    }
    for ([archived, recent], _) in old_orders::CASES {
        figures.compare(archived, recent, Some(Goal::AtMost(5.0)));
    }
    Ok(figures)
}

/// Fills the archive with at least `records` records. Orders are sent first, so that the later
/// commands evict them from memory to the archive.
async fn fill(chain: &mut Chain, records: u64) -> Result<()> {
    eprintln!("  filling the archive to {records} records");
    chain.send(Mix::ORDERS, 3 * ORDERS.saturating_sub(chain.orders.len() as u64)).await?;
    chain.send(Mix::ENDED_HOLDS, 2 * records / RECORDS_PER_HOLD).await?;
    let target = records.max(chain.orders.len() as u64);
    loop {
        let archived = chain.settle().await?.records;
        if archived >= target {
            return Ok(());
        }
        chain.send(Mix::SALES, target - archived).await?;
    }
}
