//! The clock of expiry: a great many holds are due at once and are swept while reservations go on.

use std::iter::repeat_with;
use std::time::{Duration, Instant};

use holdfast_sdk::Client;
use holdfast_sdk::api::BatchCommand;
use holdfast_sdk::model::{
    Command, HoldId, ItemId, Line, MAX_TOTAL, Quantity, Reason, Refusal, Reply, StoreId,
};
use tokio::task::JoinSet;
use tokio::time::sleep_until;
use uuid::Uuid;

use super::growth::one;
use super::peers::{ROWS, reserve};
use super::{Figures, Goal, Part};
use crate::failure::{During, Result, fail};
use crate::holdfast::{Holdfast, STORE};
use crate::open_loop::OpenLoop;
use crate::process::resident_bytes;
use crate::room::Room;
use crate::rounds::{Series, merge, tell};
use crate::stats::Spread;

/// Holds in a batch: few, since they are due as much too late as the batch takes until it is an entry.
const BATCH: u64 = 2000;
/// Batches under way at once.
const MAKERS: usize = 2;
/// Holds that are made first, to see how long that takes.
const TRIAL: u64 = 20 * BATCH;
/// Making all of them is given so many times as long as the trial says, so that all are there before they are due.
const MARGIN: f64 = 2.5;
/// Corrections with the longest reason that fill the ledger's cache of 64 MiB, and its length in bytes.
const CORRECTIONS: u64 = 300_000;
const REASON_BYTES: usize = 256;
/// Fewer holds than these lie so much in memory which was freed before that its growth says nothing about them.
const ENOUGH_TO_WEIGH: u64 = 1_000_000;
/// Loads that say what is possible.
const LOOKS: usize = 3;
/// How long holds last that are not to expire.
const LONG: Duration = Duration::from_secs(3600);
/// How long reservations go on before the nodes begin to list the holds by row: what is normal.
const BEFORE: Duration = Duration::from_secs(4);
/// Nodes begin with that a second before holds are due for so many that are open.
const HOLDS_PER_LEAD_SECOND: f64 = 50_000.0;
/// What is left out at the beginning of that: connections are made.
const WARM_UP: Duration = Duration::from_secs(1);
/// How long *while they are swept* is at least.
const AT_LEAST: Duration = Duration::from_secs(1);
/// When a reservation is refused for stock: all holds are due by then, and few of them are swept.
const REFUSED_AFTER: Duration = Duration::from_millis(200);
/// How long a sweep may take.
const PATIENCE: Duration = Duration::from_secs(300);
/// Between two looks at whether it is over.
const LOOK_AGAIN: Duration = Duration::from_millis(25);

/// Measures it.
pub async fn measure(room: &Room) -> Result<Figures> {
    let (mut all, mut check): (Vec<Series>, String) = Default::default();
    for round in 0..room.rounds {
        let mut holdfast = Holdfast::start(room, u8::from(round % 2 == 1), ROWS).await?;
        let seen = sweep(&mut holdfast, room.due_holds).await?;
        for series in &seen {
            tell(round, series, &series.samples[0]);
        }
        merge(&mut all, seen);
        // Those that expired reserve nothing any more: what is there is what was acknowledged beside them.
        check = holdfast.check().await?;
    }
    let checks = vec![format!("{} holds due at once, in each round", room.due_holds), check];
    let mut figures = Figures::new(Part::Expiry, all, checks);
    figures.compare("p99 while they are swept", "p99 before", Some(Goal::AtMost(3.0)));
    figures.compare("p99 while they are listed", "p99 before", Some(Goal::AtMost(3.0)));
    if room.due_holds >= ENOUGH_TO_WEIGH {
        figures.hold("memory for an open hold", Goal::AtMost(250.0));
        figures.hold("memory for a listed hold", Goal::AtMost(250.0));
    }
    Ok(figures)
}

async fn sweep(holdfast: &mut Holdfast, count: u64) -> Result<Vec<Series>> {
    let (client, leader) = (holdfast.client()?, holdfast.pid(holdfast.leader).during("a leader")?);
    let memory = || resident_bytes(leader) as f64;
    let rate = possible(holdfast).await? / 2.0;
    fill_caches(&client).await?;
    let began = Instant::now();
    make_holds(&client, TRIAL, began + LONG).await?;
    holdfast.acknowledged += TRIAL;
    let making = began.elapsed().mul_f64(MARGIN * (1.0 + count as f64 / TRIAL as f64));
    let open = (count + holdfast.acknowledged) as f64 + rate * (BEFORE + WARM_UP).as_secs_f64();
    let listing = Instant::now() + making + BEFORE;
    let due = listing + Duration::from_secs_f64(open / HOLDS_PER_LEAD_SECOND);
    let before = memory();
    let last = make_holds(&client, count, due).await?;
    let each = (memory() - before) / count as f64;
    if Instant::now() + BEFORE > listing {
        return fail(format!("{count} holds were not made in time"));
    }
    sleep_until((listing - BEFORE).into()).await;
    let load = OpenLoop::start(holdfast, ROWS, rate).await?;
    sleep_until(listing.into()).await;
    let unlisted = memory();
    sleep_until(due.into()).await;
    // Reservations have gone on meanwhile.
    let lists = memory() - unlisted - each * rate * (due - listing).as_secs_f64();
    let (swept, refused) =
        tokio::join!(until_swept(holdfast, &last, due), refusal(&client, due + REFUSED_AFTER));
    // A sweep that is over at once is seen against as many reservations as are needed for a percentile.
    sleep_until((due + AT_LEAST).into()).await;
    let seen = load.end(holdfast).await?;
    let swept = swept?;
    let until = swept.max(due + AT_LEAST);
    let normal = listing - BEFORE + WARM_UP;
    let mut series = vec![
        one("p99 before", "ms", seen.millis(normal, listing, 0.99)?),
        one("p99 while they are listed", "ms", seen.millis(listing, due, 0.99)?),
        one("p99 while they are swept", "ms", seen.millis(due, until, 0.99)?),
        one("p50 before", "ms", seen.millis(normal, listing, 0.5)?),
        one("p50 while they are swept", "ms", seen.millis(due, until, 0.5)?),
        one("a refusal for stock meanwhile", "ms", refused?.as_secs_f64() * 1000.0),
        one("holds swept", "/s", count as f64 / (swept - due).as_secs_f64()),
        one("reservations meanwhile", "/s", rate),
    ];
    if count >= ENOUGH_TO_WEIGH {
        series.push(one("memory for an open hold", "bytes", each));
        series.push(one("memory for a listed hold", "bytes", each + lists / count as f64));
    }
    Ok(series)
}

/// Fills the caches of the log and the ledger with what leaves nothing else in memory: then what a hold takes is seen by itself.
async fn fill_caches(client: &Client) -> Result<()> {
    let correction = |_| {
        // One that cannot be compressed.
        let reason: String = repeat_with(fastrand::alphanumeric).take(REASON_BYTES).collect();
        let reason = Reason::new(reason).during("a reason")?;
        let (store, item) = any_row()?;
        let command =
            Command::Adjust { store, item, delta: 1, reason, reference: None, expected_version: None };
        Ok(BatchCommand { command, idempotency_key: None })
    };
    for _ in 0..CORRECTIONS / BATCH {
        let commands = (0..BATCH).map(correction).collect::<Result<Vec<_>>>()?;
        granted(&client.batch_as_is(&commands).await.during("corrections")?)?;
    }
    Ok(())
}

/// What is possible, as for latency; more than one look, since what is asked for all along hangs on it.
async fn possible(holdfast: &mut Holdfast) -> Result<f64> {
    let mut rates = Vec::new();
    for _ in 0..LOOKS {
        rates.push(reserve(holdfast, ROWS, 64).await?.value);
    }
    Ok(Spread::of(rates).during("a rate")?.median)
}

/// Makes holds that are all due at once; returns one of each batch.
async fn make_holds(client: &Client, count: u64, due: Instant) -> Result<Vec<HoldId>> {
    let (mut tasks, mut made) = (JoinSet::new(), Vec::new());
    let mut left = count;
    while left > 0 || !tasks.is_empty() {
        if left > 0 && tasks.len() < MAKERS {
            let size = left.min(BATCH);
            left -= size;
            let client = client.clone();
            tasks.spawn(async move { make(&client, size, due).await });
        } else if let Some(one) = tasks.join_next().await {
            made.push(one.during("holds")??);
        }
    }
    Ok(made)
}

/// Makes a batch of holds; returns the last of them.
async fn make(client: &Client, count: u64, due: Instant) -> Result<HoldId> {
    let left = u64::try_from(due.saturating_duration_since(Instant::now()).as_millis()).unwrap_or(u64::MAX);
    let ids: Vec<HoldId> = (0..count).map(|_| HoldId::from_uuid(Uuid::now_v7())).collect();
    let commands = ids.iter().map(|&hold| hold_for(hold, 1, left)).collect::<Result<Vec<_>>>()?;
    granted(&client.batch(commands).await.during("holds")?)?;
    ids.last().copied().during("a hold")
}

fn granted(replies: &[Reply]) -> Result<()> {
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

/// How long it takes to refuse more than there is. No refusal may rest on a hold that is over, so those of its row are looked for.
async fn refusal(client: &Client, at: Instant) -> Result<Duration> {
    let too_much = hold_for(HoldId::from_uuid(Uuid::now_v7()), MAX_TOTAL, 1)?;
    sleep_until(at.into()).await;
    let replies = client.batch(vec![too_much]).await.during("a refusal")?;
    match &replies[0].result {
        Err(Refusal::InsufficientStock { .. }) => Ok(at.elapsed()),
        other => fail(format!("more than there is was answered with {other:?}")),
    }
}

/// Waits until the last hold of each batch has expired: what is due is swept oldest first, and a batch is due at once.
async fn until_swept(holdfast: &Holdfast, last: &[HoldId], due: Instant) -> Result<Instant> {
    for hold in last {
        let path = format!("/holds/{hold}?consistency=local");
        while holdfast.look(holdfast.leader, &path).await?["status"] != "EXPIRED" {
            if due.elapsed() > PATIENCE {
                return fail("what is due is not swept");
            }
            tokio::time::sleep(LOOK_AGAIN).await;
        }
    }
    Ok(Instant::now())
}
