//! Reservation latency while a large number of holds expire at the same moment.

use std::iter::repeat_with;
use std::time::{Duration, Instant};

use holdfast_kit::resident_bytes;
use holdfast_sdk::Client;
use holdfast_sdk::api::BatchCommand;
use holdfast_sdk::model::{
    Command, HoldId, ItemId, Line, MAX_TOTAL, Quantity, Reason, Refusal, Reply, StoreId,
};
use tokio::task::JoinSet;
use tokio::time::sleep_until;
use uuid::Uuid;

use crate::failure::{During, Result, fail};
use crate::holdfast::{Holdfast, STORE};
use crate::open_loop::OpenLoop;
use crate::parts::requests::reserve;
use crate::parts::{Figures, Goal, Part, ROWS};
use crate::room::RunConfig;
use crate::rounds::{Series, merge, print_sample, single_value};
use crate::stats::Spread;

/// The number of holds per batch. It is small because a hold's TTL starts only when its batch becomes a log entry, so a slow batch
/// delays the expiry.
const BATCH: u64 = 2000;
const CONCURRENT_BATCHES: usize = 2;
/// Holds that are created first, to estimate how long creating all of them will take.
const TRIAL: u64 = 20 * BATCH;
/// The safety factor on the estimated time to create all holds, so that they exist well before they expire. Later rounds know how
/// long that has taken, and need less.
const FIRST_MARGIN: f64 = 2.5;
const LATER_MARGIN: f64 = 1.5;
/// The number of adjustments that fills the ledger's 64 MiB cache, when each has a reason of the maximum length.
const ADJUSTMENTS: u64 = 300_000;
const REASON_BYTES: usize = 256;
/// With fewer holds than this, the leader reuses freed memory, so its memory growth does not show the cost of a hold.
const MIN_HOLDS_FOR_MEMORY: u64 = 1_000_000;
/// The number of closed-loop runs that estimate the maximum rate.
const RATE_SAMPLES: usize = 3;
/// The TTL of holds that must not expire during the run.
const LONG_TTL: Duration = Duration::from_secs(3600);
/// How long baseline latency is measured, before the nodes start to index the expiring holds by stock row.
const BASELINE_PERIOD: Duration = Duration::from_secs(4);
/// Nodes start to index expiring holds ahead of their deadline: one second earlier for every this many open holds.
const HOLDS_PER_LEAD_SECOND: f64 = 50_000.0;
/// The start of the baseline period is excluded, because connections are still being opened.
const WARM_UP: Duration = Duration::from_secs(1);
/// The minimum time for which latency is measured while the nodes remove the expired holds.
const MIN_SWEEP_PERIOD: Duration = Duration::from_secs(1);
/// How long after the holds' deadline a reservation that exceeds the stock is sent. By then all holds have expired, but the nodes have
/// removed few of them.
const REFUSED_AFTER: Duration = Duration::from_millis(200);
/// How long the nodes may take to remove all expired holds.
const TIMEOUT: Duration = Duration::from_secs(300);
const POLL_INTERVAL: Duration = Duration::from_millis(25);

pub const BEFORE: &str = "p99 before";
pub const SWEPT: &str = "p99 while they are swept";
const LISTED: &str = "p99 while they are listed";
pub const SECOND_WORST: &str = "p99 while they are swept against before, second worst round";

/// The measurements of the first round, which later rounds reuse.
struct Pace {
    /// Half of the highest rate of reservations.
    rate: f64,
    /// The longest time that creating the holds has taken.
    making: Option<Duration>,
}

pub async fn measure(config: &RunConfig) -> Result<Figures> {
    let (mut all, mut check): (Vec<Series>, String) = Default::default();
    let mut pace = Pace { rate: 0.0, making: None };
    for round in 0..config.rounds {
        let mut holdfast = Holdfast::start(config, 0, ROWS).await?;
        if round == 0 {
            pace.rate = max_rate(&mut holdfast).await? / 2.0;
            fill_caches(&holdfast.client()?).await?;
        }
        let measured = sweep(&mut holdfast, config.due_holds, &mut pace).await?;
        for series in &measured {
            print_sample(round, series, &series.samples[0]);
        }
        merge(&mut all, measured);
        // Expired holds reserve nothing, so the reserved units must match the other acknowledged reservations.
        let is_last = round + 1 == config.rounds;
        check = if is_last { holdfast.check().await? } else { holdfast.check_without_audit().await? };
    }
    let checks = vec![format!("{} holds due at once, in each round", config.due_holds), check];
    let mut figures = Figures::new(Part::Expiry, all, checks);
    figures.compare(SWEPT, BEFORE, Some(Goal::AtMost(3.0)));
    figures.compare(LISTED, BEFORE, Some(Goal::AtMost(3.0)));
    // A median would hide a stall that occurs in a few rounds, and the worst round can be a pause of the machine.
    let (swept, before) = (figures.named(SWEPT).values(), figures.named(BEFORE).values());
    let mut ratios = Vec::from_iter(swept.iter().zip(before).map(|(swept, before)| swept / before));
    ratios.sort_by(f64::total_cmp);
    figures.series.push(single_value(SECOND_WORST, "", ratios[ratios.len().saturating_sub(2)]));
    figures.set_goal(SECOND_WORST, Goal::AtMost(5.0));
    figures.set_goal("memory for an open hold", Goal::AtMost(250.0));
    figures.set_goal("memory for a listed hold", Goal::AtMost(250.0));
    Ok(figures)
}

async fn sweep(holdfast: &mut Holdfast, count: u64, pace: &mut Pace) -> Result<Vec<Series>> {
    let (client, leader) = (holdfast.client()?, holdfast.pid(holdfast.leader).during("a leader")?);
    let memory = || resident_bytes(leader) as f64;
    let (rate, is_first) = (pace.rate, pace.making.is_none());
    let began = Instant::now();
    make_holds(&client, TRIAL, began + LONG_TTL).await?;
    holdfast.acknowledged += TRIAL;
    let making = match pace.making {
        Some(longest) => longest.mul_f64(LATER_MARGIN) + WARM_UP,
        None => began.elapsed().mul_f64(FIRST_MARGIN * (1.0 + count as f64 / TRIAL as f64)),
    };
    let open = (count + holdfast.acknowledged) as f64 + rate * (BASELINE_PERIOD + WARM_UP).as_secs_f64();
    let listing = Instant::now() + making + BASELINE_PERIOD;
    let due = listing + Duration::from_secs_f64(open / HOLDS_PER_LEAD_SECOND);
    let before = memory();
    let last = make_holds(&client, count, due).await?;
    pace.making = pace.making.max(Some(began.elapsed()));
    let each = (memory() - before) / count as f64;
    if Instant::now() + BASELINE_PERIOD > listing {
        return fail(format!("{count} holds were not created in time"));
    }
    sleep_until((listing - BASELINE_PERIOD).into()).await;
    let load = OpenLoop::start(holdfast, ROWS, rate).await?;
    sleep_until(listing.into()).await;
    let unlisted = memory();
    sleep_until(due.into()).await;
    // Subtracts the memory of the holds that the load created in the meantime.
    let lists = memory() - unlisted - each * rate * (due - listing).as_secs_f64();
    let (swept, refused) =
        tokio::join!(until_swept(holdfast, &last, due), refusal(&client, due + REFUSED_AFTER));
    // Even if the expired holds are removed at once, the measurement needs enough reservations for a percentile.
    sleep_until((due + MIN_SWEEP_PERIOD).into()).await;
    let measured = load.end(holdfast).await?;
    let swept = swept?;
    let until = swept.max(due + MIN_SWEEP_PERIOD);
    let normal = listing - BASELINE_PERIOD + WARM_UP;
    let mut series = vec![
        single_value(BEFORE, "ms", measured.millis(normal, listing, 0.99)?),
        single_value(LISTED, "ms", measured.millis(listing, due, 0.99)?),
        single_value(SWEPT, "ms", measured.millis(due, until, 0.99)?),
        single_value("p50 before", "ms", measured.millis(normal, listing, 0.5)?),
        single_value("p50 while they are swept", "ms", measured.millis(due, until, 0.5)?),
        single_value("a refusal for stock meanwhile", "ms", refused?.as_secs_f64() * 1000.0),
        single_value("holds swept", "/s", count as f64 / (swept - due).as_secs_f64()),
        single_value("reservations meanwhile", "/s", rate),
    ];
    if is_first && count >= MIN_HOLDS_FOR_MEMORY {
        series.push(single_value("memory for an open hold", "bytes", each));
        series.push(single_value("memory for a listed hold", "bytes", each + lists / count as f64));
    }
    Ok(series)
}

/// Fills the log and ledger caches with commands that retain no other memory, so that later growth is due to holds alone.
async fn fill_caches(client: &Client) -> Result<()> {
    let adjustment = |_| {
        // A random reason does not compress.
        let reason: String = repeat_with(fastrand::alphanumeric).take(REASON_BYTES).collect();
        let reason = Reason::new(reason).during("a reason")?;
        let (store, item) = any_row()?;
        let command =
            Command::Adjust { store, item, delta: 1, reason, reference: None, expected_version: None };
        Ok(BatchCommand { command, idempotency_key: None })
    };
    for _ in 0..ADJUSTMENTS / BATCH {
        let commands = (0..BATCH).map(adjustment).collect::<Result<Vec<_>>>()?;
        check_no_refusals(&client.batch_as_is(&commands).await.during("adjustments")?)?;
    }
    Ok(())
}

/// Returns the median closed-loop throughput of several runs. The open-loop rate is derived from it, and one run is too noisy for
/// that.
async fn max_rate(holdfast: &mut Holdfast) -> Result<f64> {
    let mut rates = Vec::new();
    for _ in 0..RATE_SAMPLES {
        rates.push(reserve(holdfast, ROWS).await?.value);
    }
    Ok(Spread::of(rates).during("a rate")?.median)
}

/// Creates `count` holds that all expire at `due`, and returns the last hold of each batch.
async fn make_holds(client: &Client, count: u64, due: Instant) -> Result<Vec<HoldId>> {
    let (mut tasks, mut made) = (JoinSet::new(), Vec::new());
    let mut left = count;
    while left > 0 || !tasks.is_empty() {
        if left > 0 && tasks.len() < CONCURRENT_BATCHES {
            let size = left.min(BATCH);
            left -= size;
            let client = client.clone();
            tasks.spawn(async move { make_batch(&client, size, due).await });
        } else if let Some(one) = tasks.join_next().await {
            made.push(one.during("holds")??);
        }
    }
    Ok(made)
}

/// Creates one batch of holds and returns its last hold.
async fn make_batch(client: &Client, count: u64, due: Instant) -> Result<HoldId> {
    let left = u64::try_from(due.saturating_duration_since(Instant::now()).as_millis()).unwrap_or(u64::MAX);
    let ids: Vec<HoldId> = (0..count).map(|_| HoldId::from_uuid(Uuid::now_v7())).collect();
    let commands = ids.iter().map(|&hold| hold_for(hold, 1, left)).collect::<Result<Vec<_>>>()?;
    check_no_refusals(&client.batch(commands).await.during("holds")?)?;
    ids.last().copied().during("a hold")
}

fn check_no_refusals(replies: &[Reply]) -> Result<()> {
    let refusal = replies.iter().find_map(|reply| reply.result.as_ref().err());
    refusal.map_or(Ok(()), |refusal| fail(format!("a command was refused: {refusal:?}")))
}

fn any_row() -> Result<(StoreId, ItemId)> {
    let item = ItemId::new(format!("ITEM-{}", fastrand::u64(0..ROWS))).during("an item")?;
    Ok((StoreId::new(STORE).during("a store")?, item))
}

fn hold_for(hold: HoldId, qty: u64, ttl_ms: u64) -> Result<BatchCommand> {
    let (store, item) = any_row()?;
    let line = Line { store, item, qty: Quantity::new(qty).during("a quantity")? };
    let command =
        Command::Reserve { hold, lines: vec![line], ttl_ms: Some(ttl_ms), allow_partial: false, owner: None };
    Ok(BatchCommand { command, idempotency_key: None })
}

/// Measures the latency of a reservation that exceeds the stock. Before refusing it, a node must release the row's expired holds.
async fn refusal(client: &Client, at: Instant) -> Result<Duration> {
    let too_much = hold_for(HoldId::from_uuid(Uuid::now_v7()), MAX_TOTAL, 1)?;
    sleep_until(at.into()).await;
    let replies = client.batch(vec![too_much]).await.during("a refusal")?;
    match &replies[0].result {
        Err(Refusal::InsufficientStock { .. }) => Ok(at.elapsed()),
        other => fail(format!("a reservation that exceeds the stock returned {other:?}")),
    }
}

/// Waits until the last hold of each batch is marked expired. That covers all holds, because nodes expire them oldest first.
async fn until_swept(holdfast: &Holdfast, last: &[HoldId], due: Instant) -> Result<Instant> {
    for hold in last {
        let path = format!("/holds/{hold}?consistency=local");
        while holdfast.get(holdfast.leader, &path).await?["status"] != "EXPIRED" {
            if due.elapsed() > TIMEOUT {
                return fail("the due holds did not expire in time");
            }
            tokio::time::sleep(POLL_INTERVAL).await;
        }
    }
    Ok(Instant::now())
}
