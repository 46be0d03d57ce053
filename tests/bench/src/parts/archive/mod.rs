//! Measures the cost of a large archive: for writes with new IDs, whose archive lookups miss, and for requests for archived orders.

mod new_ids;
mod old_orders;

use super::growth::single_value;
use super::trading::chain::Chain;
use super::trading::generator::Mix;
use super::{Figures, Goal, Part};
use crate::failure::{Result, fail};
use crate::room::RunConfig;

/// One in this many archived records is a hold with a UUIDv4, so that the ID of a new hold falls inside the archive index's key range.
const RECORDS_PER_HOLD: u64 = 20;
/// The minimum number of orders to archive. The `old_orders` benchmark uses each order only once.
const ORDERS: u64 = 40_000;
/// The largest allowed value of the settings that limit how many bytes of ended records stay in memory.
const MAX_HISTORY_BYTES: u64 = 64 << 30;

/// Runs the archive benchmarks. They reuse `traded`, the cluster that the `trading` benchmark left, if there is one.
pub async fn measure(config: &RunConfig, traded: Option<Chain>) -> Result<Figures> {
    let mut full = match traded {
        Some(chain) => chain,
        None => Chain::start(config, 0).await?,
    };
    let records = fill(&mut full, config.commands).await?;
    let mut series = old_orders::measure(config, &mut full).await?;

    let empty = Chain::start(config, 1).await?;
    empty.configure("recentHistoryBytes", MAX_HISTORY_BYTES).await?;
    empty.configure("eventTableCapBytes", MAX_HISTORY_BYTES).await?;
    let mut chains = [full, empty];
    series.splice(..0, new_ids::measure(config, &mut chains).await?);
    series.push(single_value("archived records before the rounds", "", records as f64));

    let [full, mut empty] = chains;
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
        figures.compare(full, empty, load.is_single().then_some(Goal::AtLeast(0.85)));
    }
    for ([archived, recent], _) in old_orders::CASES {
        figures.compare(archived, recent, Some(Goal::AtMost(5.0)));
    }
    Ok(figures)
}

/// Fills the archive with at least `records` records, and returns their actual number. Orders are sent first, so that the later
/// commands evict them from memory to the archive.
async fn fill(chain: &mut Chain, records: u64) -> Result<u64> {
    eprintln!("  filling the archive to {records} records");
    chain.send(Mix::ORDERS, 3 * ORDERS.saturating_sub(chain.orders.len() as u64)).await?;
    chain.send(Mix::ENDED_HOLDS, 2 * records / RECORDS_PER_HOLD).await?;
    let target = records.max(chain.orders.len() as u64);
    loop {
        let archived = chain.settle().await?.records;
        if archived >= target {
            return Ok(archived);
        }
        chain.send(Mix::SALES, target - archived).await?;
    }
}
