//! The clock of expiry: a great many holds are due at once and are swept while reservations go on.

use std::time::{Duration, Instant};

use holdfast_sdk::Client;
use holdfast_sdk::api::BatchCommand;
use holdfast_sdk::model::{Command, HoldId, ItemId, Line, MAX_TOTAL, Quantity, Refusal, StoreId};
use tokio::task::JoinSet;
use uuid::Uuid;

use super::peers::{ROWS, reserve};
use super::{Figures, Goal, Part};
use crate::failure::{During, Result, fail};
use crate::holdfast::{Holdfast, STORE};
use crate::open_loop::OpenLoop;
use crate::process::resident_bytes;
use crate::room::Room;
use crate::rounds::{Sample, Series, merge, tell};
use crate::stats::Spread;

/// Holds in a batch: few, since they are due as much too late as the batch takes until it is an entry.
const BATCH: u64 = 2000;
/// Batches under way at once.
const MAKERS: usize = 2;
/// Making all of them is given so many times as long as a batch by itself says, so that all are there before they are due.
const MARGIN: f64 = 3.0;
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
const LOOK_AGAIN: Duration = Duration::from_millis(5);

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
    figures.hold("memory for an open hold", Goal::AtMost(250.0));
    Ok(figures)
}

async fn sweep(holdfast: &mut Holdfast, count: u64) -> Result<Vec<Series>> {
    let rate = possible(holdfast).await? / 2.0;
    holdfast.acknowledged += BATCH;
    let memory = || holdfast.pid(holdfast.leader).map(resident_bytes).during("a leader");
    let began = Instant::now();
    make(&holdfast.client()?, BATCH, began + LONG).await?;
    let making = began.elapsed().mul_f64(MARGIN * (1.0 + count as f64 / BATCH as f64));
    let open = (count + holdfast.acknowledged) as f64 + rate * (BEFORE + WARM_UP).as_secs_f64();
    let listing = Instant::now() + making + BEFORE;
    let due = listing + Duration::from_secs_f64(open / HOLDS_PER_LEAD_SECOND);
    let mut last = make_holds(&holdfast.client()?, count / 2, due).await?;
    // The caches of the log and the ledger are full by now, and what a hold takes is seen by itself.
    let before = memory()?;
    last.extend(make_holds(&holdfast.client()?, count - count / 2, due).await?);
    let each = memory()?.saturating_sub(before) as f64 / (count - count / 2) as f64;
    if Instant::now() + BEFORE > listing {
        return fail(format!("{count} holds were not made in time"));
    }
    tokio::time::sleep_until((listing - BEFORE).into()).await;
    let load = OpenLoop::start(holdfast, ROWS, rate);
    let client = holdfast.client()?;
    let (swept, refused) =
        tokio::join!(until_swept(holdfast, &last, due), refusal(&client, due + REFUSED_AFTER));
    // A sweep that is over at once is seen against as many reservations as are needed for a percentile.
    tokio::time::sleep_until((due + AT_LEAST).into()).await;
    let seen = load.end(holdfast).await?;
    let swept = swept?;
    let until = swept.max(due + AT_LEAST);
    let normal = listing - BEFORE + WARM_UP;
    let one =
        |name: &str, unit, value| Series { samples: vec![Sample::of(value)], ..Series::new(name, unit) };
    Ok(vec![
        one("p99 before", "ms", seen.millis(normal, listing, 0.99)?),
        one("p99 while they are listed", "ms", seen.millis(listing, due, 0.99)?),
        one("p99 while they are swept", "ms", seen.millis(due, until, 0.99)?),
        one("p50 before", "ms", seen.millis(normal, listing, 0.5)?),
        one("p50 while they are swept", "ms", seen.millis(due, until, 0.5)?),
        one("a refusal for stock meanwhile", "ms", refused?.as_secs_f64() * 1000.0),
        one("holds swept", "/s", count as f64 / (swept - due).as_secs_f64()),
        one("reservations meanwhile", "/s", rate),
        one("memory for an open hold", "bytes", each),
    ])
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
    let store = StoreId::new(STORE).during("a store")?;
    let ids: Vec<HoldId> = (0..count).map(|_| HoldId::from_uuid(Uuid::now_v7())).collect();
    let commands = ids.iter().map(|&hold| hold_for(&store, hold, 1, left)).collect::<Result<Vec<_>>>()?;
    let replies = client.batch(commands).await.during("holds")?;
    if let Some(refusal) = replies.iter().find_map(|reply| reply.result.as_ref().err()) {
        return fail(format!("a hold was refused: {refusal:?}"));
    }
    ids.last().copied().during("a hold")
}

fn hold_for(store: &StoreId, hold: HoldId, qty: u64, ttl_ms: u64) -> Result<BatchCommand> {
    let item = ItemId::new(format!("ITEM-{}", fastrand::u64(0..ROWS))).during("an item")?;
    let line = Line { store: store.clone(), item, qty: Quantity::new(qty).during("a quantity")? };
    let command =
        Command::Reserve { hold, lines: vec![line], ttl_ms: Some(ttl_ms), allow_partial: false, owner: None };
    Ok(BatchCommand { command, idempotency_key: None })
}

/// How long it takes to refuse more than there is. No refusal may rest on a hold that is over, so those of its row are looked for.
async fn refusal(client: &Client, at: Instant) -> Result<Duration> {
    let store = StoreId::new(STORE).during("a store")?;
    let too_much = hold_for(&store, HoldId::from_uuid(Uuid::now_v7()), MAX_TOTAL, 1)?;
    tokio::time::sleep_until(at.into()).await;
    let replies = client.batch(vec![too_much]).await.during("a refusal")?;
    match &replies[0].result {
        Err(Refusal::InsufficientStock { .. }) => Ok(at.elapsed()),
        other => fail(format!("more than there is was answered with {other:?}")),
    }
}

/// Waits until the last hold of each batch has expired: what is due is swept oldest first, and a batch is due at once.
async fn until_swept(holdfast: &Holdfast, last: &[HoldId], due: Instant) -> Result<Instant> {
    tokio::time::sleep_until(due.into()).await;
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
