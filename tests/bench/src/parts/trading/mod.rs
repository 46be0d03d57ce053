//! Runs a retail chain's workload at default settings, for long enough to show whether memory and throughput degrade as history grows.

pub mod chain;
mod footprint;
mod generator;
mod timeline;
mod week;

use std::ops::RangeInclusive;

use holdfast_sdk::OrderQuery;

use self::chain::{CLIENTS, Chain, check_replies};
use self::generator::{Mix, Sent};
use self::timeline::{MIB, Sampler, Timeline};
use super::{Figures, Goal, Part};
use crate::failure::{During, Result, fail};
use crate::room::RunConfig;
use crate::rounds::{Series, single_value};

/// The number of commands in a full run. The performance targets do not apply to a much shorter run, whose in-memory history and
/// caches are still filling a quarter of the way through.
pub const FULL_COMMANDS: u64 = 20_000_000;
/// The windows, as fractions of the run's commands, whose memory use is compared. Single samples would not do, because snapshots
/// make memory oscillate.
const AROUND_ONE_QUARTER: RangeInclusive<f64> = 0.2..=0.3;
const AROUND_HALF: RangeInclusive<f64> = 0.45..=0.55;
const AT_THE_END: RangeInclusive<f64> = 0.9..=1.0;
const EARLY_MEMORY: &str = "memory at one quarter";
pub const MIDDLE_MEMORY: &str = "memory at half";
pub const LATE_MEMORY: &str = "memory at the end";
/// How many of the first orders are read and retried after the run.
const EARLY_ORDERS: usize = 200;
const CAPACITY_REFUSALS: &str = "requests refused for capacity";

pub async fn measure(config: &RunConfig) -> Result<Figures> {
    let by_kind = footprint::by_kind(config, 1).await?;
    let mut chain = Chain::start(config, 0).await?;
    let timeline = Sampler::of(&chain)?.record(chain.send(Mix::TRADING, config.commands)).await?;
    let archive = chain.settle().await?;

    let mut series = rates(&timeline);
    series.extend(memory(&timeline));
    series.push(single_value(CAPACITY_REFUSALS, "", capacity_refusals(&chain).await? as f64));
    series.extend(counts(chain.sent));
    series.push(single_value("ledger records", "", chain.status("appliedSeq").await? as f64));
    series.push(single_value("archived records", "", archive.records as f64));
    let disk_bytes = timeline.end().disk_bytes.iter().copied().max().unwrap_or_default();
    series.push(single_value("all files of a node at the end", "MiB", disk_bytes as f64 / MIB));
    series.extend(by_kind);
    series.extend(footprint::of_run(&chain, archive).await?);
    let is_full = config.commands >= FULL_COMMANDS;
    // Two backups of a full run would take minutes.
    if !is_full {
        series.extend(footprint::of_backup(&chain, archive, &config.dir).await?);
    }

    let sent = format!(
        "binary batches of 1,000 from {CLIENTS} clients: no command was refused, and every retry was replayed"
    );
    let checks = vec![sent, check_early_orders(&chain).await?, chain.check().await?];
    let mut figures = Figures::new(Part::Trading, series, checks);
    figures.set_goal("archive, an order", Goal::AtMost(330.0));
    if is_full {
        figures.set_goal(LATE_MEMORY, Goal::AtMost(350.0));
    }
    figures.compare(LATE_MEMORY, EARLY_MEMORY, is_full.then_some(Goal::AtMost(1.15)));
    figures.compare(LATE_MEMORY, MIDDLE_MEMORY, is_full.then_some(Goal::AtMost(1.05)));
    figures.compare(
        "rate in the last quarter",
        "rate in the second quarter",
        is_full.then_some(Goal::AtLeast(0.9)),
    );
    figures.set_goal(CAPACITY_REFUSALS, Goal::AtMost(0.0));
    Ok(figures)
}

fn rates(timeline: &Timeline) -> Vec<Series> {
    let quarters = ["first", "second", "third", "last"].into_iter().zip([0.0, 0.25, 0.5, 0.75]);
    let quarters = quarters.map(|(name, from)| {
        single_value(&format!("rate in the {name} quarter"), "/s", timeline.rate(from..=from + 0.25))
    });
    quarters.chain([single_value("rate of the whole run", "/s", timeline.rate(0.0..=1.0))]).collect()
}

/// Reports the largest node's median memory in each window, and the highest peak of any node.
fn memory(timeline: &Timeline) -> Vec<Series> {
    let of_nodes = |window: RangeInclusive<f64>| {
        (0..timeline.end().resident_bytes.len()).map(move |node| timeline.memory(node, window.clone()))
    };
    let median = |window| of_nodes(window).map(|spread| spread.median).fold(0.0, f64::max);
    let peak = of_nodes(0.0..=1.0).map(|spread| spread.max).fold(0.0, f64::max);
    vec![
        single_value(EARLY_MEMORY, "MiB", median(AROUND_ONE_QUARTER)),
        single_value(MIDDLE_MEMORY, "MiB", median(AROUND_HALF)),
        single_value(LATE_MEMORY, "MiB", median(AT_THE_END)),
        single_value("peak memory of any node", "MiB", peak),
    ]
}

fn counts(sent: Sent) -> [Series; 8] {
    let on_orders = 100.0 * (3 * sent.orders + sent.retries) as f64 / sent.commands as f64;
    [
        single_value("commands", "", sent.commands as f64),
        single_value("till lines, each with an event id", "", sent.sales as f64),
        single_value("deliveries, each with an idempotency key", "", sent.deliveries as f64),
        single_value("orders, each placed, paid and fulfilled", "", sent.orders as f64),
        single_value("lines of those orders", "", sent.order_lines as f64),
        single_value("retries of earlier orders", "", sent.retries as f64),
        single_value("commands on orders", "%", on_orders),
        single_value("availability reads, not counted as commands", "", sent.reads as f64),
    ]
}

/// Counts the requests that nodes rejected for lack of capacity. The count comes from their metrics, because the SDK retries such
/// requests silently.
async fn capacity_refusals(chain: &Chain) -> Result<u64> {
    let mut refusals = 0;
    for code in ["overloaded", "rate_limited", "storage_low", "ledger_rebuilding"] {
        refusals += chain.metric("holdfast_problems_total", &format!("code=\"{code}\"")).await?;
    }
    Ok(refusals)
}

/// Reads the first orders by id and by reference, and checks that repeating all their commands writes nothing to the ledger.
async fn check_early_orders(chain: &Chain) -> Result<String> {
    let orders = &chain.orders[..EARLY_ORDERS.min(chain.orders.len())];
    let (seq, hits) = (chain.status("appliedSeq").await?, chain.lookups("hit").await?);
    for order in orders {
        let read = chain.client.get_order(order.id).await.during(order.id)?;
        let mut query = OrderQuery::default();
        query.reference = Some(order.reference());
        let listed = chain.client.find_orders(&query).await.during(order.id)?.orders;
        if read.status != "FULFILLED" || !listed.iter().any(|found| found.order_id == read.order_id) {
            return fail(format!(
                "order {} is {}, and its reference finds {listed:?}",
                order.id, read.status
            ));
        }
    }
    let retries: Vec<_> =
        orders.iter().flat_map(|order| [order.place(&chain.week), order.pay(), order.fulfil()]).collect();
    check_replies(&chain.client.batch_repeatable(&retries).await.during("retries")?, retries.len())?;
    let (written, hits) = (chain.status("appliedSeq").await? - seq, chain.lookups("hit").await? - hits);
    if written > 0 {
        return fail(format!("retries of early orders wrote {written} ledger records"));
    }
    Ok(format!(
        "the first {} orders were read, found by reference and retried without effect, with {hits} hits in the leader's archive",
        orders.len()
    ))
}
