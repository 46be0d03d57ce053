//! Measures the memory of a large catalog, and the latency of reservations while it is being searched.

use std::time::{Duration, Instant};

use futures_util::future::try_join_all;
use holdfast_kit::resident_bytes;
use holdfast_sdk::api::{BatchCommand, Problem};
use holdfast_sdk::model::{CatalogItem, Command, ItemId, Quantity};

use crate::failure::{During, Result, fail};
use crate::holdfast::Holdfast;
use crate::open_loop::OpenLoop;
use crate::parts::peers::ROWS;
use crate::parts::{Figures, Goal, Part};
use crate::room::RunConfig;
use crate::rounds::{Series, merge, print_sample, single_value};

const MEMORY: &str = "memory for an item, beyond its text";
const IDLE: &str = "p99 without searches";
const SEARCHING: &str = "p99 during searches";

const COLOUR: &str = "blue";
const BATCH_SIZE: u64 = 2000;
const SEARCHERS: usize = 4;
/// Reservations per second. The load leaves a core for the searches, as a node in production has.
const RATE: f64 = 2000.0;
const WARM_UP: Duration = Duration::from_secs(1);
const PERIOD: Duration = Duration::from_secs(3);

/// Fills the catalog with `--growth-rows` items, and searches it under load in each round.
pub async fn measure(config: &RunConfig) -> Result<Figures> {
    let (mut cluster, items) = (Holdfast::start(config, 0, ROWS).await?, config.growth_rows);
    // Renaming the first half fills the node's bounded caches and buffers, so further growth is due to items alone.
    for colour in ["grey", "pink", "teal", COLOUR] {
        put_in(&cluster, 0..items / 2, colour).await?;
        cluster.await_snapshots().await?;
    }
    let resident = |cluster: &Holdfast| cluster.pid(cluster.leader).map(resident_bytes).during("a leader");
    let before = resident(&cluster)?;
    let text_bytes = put(&cluster, items / 2..items).await?;
    cluster.await_snapshots().await?;
    let beyond_text = resident(&cluster)?.saturating_sub(before + text_bytes);
    let memory = single_value(MEMORY, "bytes", beyond_text as f64 / (items - items / 2) as f64);
    let mut all = Vec::new();
    for round in 0..config.rounds {
        let measured = search_under_load(&mut cluster, items - 1).await?;
        measured.iter().for_each(|series| print_sample(round, series, &series.samples[0]));
        merge(&mut all, measured);
    }
    all.push(memory);
    let mut figures = Figures::new(Part::Catalog, all, vec![cluster.check().await?]);
    figures.set_goal(MEMORY, Goal::AtMost(200.0));
    figures.compare(SEARCHING, IDLE, None);
    Ok(figures)
}

/// The id of the catalog item with this number.
pub fn item_id(number: u64) -> String {
    format!("ARTICLE-{number}")
}

fn entry(number: u64, colour: &str) -> Result<CatalogItem> {
    let mut entry = CatalogItem::new(ItemId::new(item_id(number)).during("an id")?);
    entry.name = Some(format!("Stoneware mug, {colour}, model {number}").parse().during("a name")?);
    entry.codes = vec![(format!("{number:013}").parse().during("a code")?, Quantity::ONE)];
    Ok(entry)
}

/// Puts the items with these numbers, and returns the bytes of their ids, names and codes.
pub async fn put(cluster: &Holdfast, numbers: std::ops::Range<u64>) -> Result<u64> {
    put_in(cluster, numbers, COLOUR).await
}

async fn put_in(cluster: &Holdfast, numbers: std::ops::Range<u64>, colour: &str) -> Result<u64> {
    let (client, mut text_bytes) = (cluster.client()?, 0);
    for first in numbers.clone().step_by(BATCH_SIZE as usize) {
        let mut commands = Vec::new();
        for number in first..numbers.end.min(first + BATCH_SIZE) {
            let entry = entry(number, colour)?;
            let codes: usize = entry.codes.iter().map(|(code, _)| code.as_str().len()).sum();
            text_bytes +=
                entry.item.as_str().len() + entry.name.as_ref().map_or(0, |name| name.as_str().len()) + codes;
            commands.push(BatchCommand {
                command: Command::PutCatalogItem(Box::new(entry)),
                idempotency_key: None,
            });
        }
        let replies = client.batch(commands).await.during("filling the catalog")?;
        if let Some(refusal) = replies.iter().find_map(|reply| reply.result.as_ref().err()) {
            return fail(format!("an item was refused: {}", Problem::from(refusal).detail));
        }
    }
    Ok(text_bytes as u64)
}

/// Measures open-loop latency before and while clients search the leader for the `last` item, which reads the whole catalog.
async fn search_under_load(cluster: &mut Holdfast, last: u64) -> Result<Vec<Series>> {
    cluster.find_leader().await?;
    let load = OpenLoop::start(cluster, ROWS, RATE).await?;
    tokio::time::sleep(WARM_UP).await;
    let before = Instant::now();
    tokio::time::sleep(PERIOD).await;
    let began = Instant::now();
    let searched = try_join_all((0..SEARCHERS).map(|_| search_until(cluster, last, began + PERIOD))).await;
    let ended = Instant::now();
    let measured = load.end(cluster).await?;
    let searches: u64 = searched?.into_iter().sum();
    Ok(vec![
        single_value(IDLE, "ms", measured.millis(before, began, 0.99)?),
        single_value(SEARCHING, "ms", measured.millis(began, ended, 0.99)?),
        single_value(
            "a search of the whole catalog takes",
            "ms",
            (ended - began).as_secs_f64() * 1000.0 / searches as f64,
        ),
    ])
}

/// Returns the number of searches.
async fn search_until(cluster: &Holdfast, item: u64, end: Instant) -> Result<u64> {
    let (url, mut searches) = (cluster.url(cluster.leader, &format!("/catalog?q=mug+{item}")), 0);
    while Instant::now() < end {
        let page = cluster.http().get(&url).await?;
        if page["items"][0]["itemId"] != item_id(item) {
            return fail(format!("a search for item {item} found {page}"));
        }
        searches += 1;
    }
    Ok(searches)
}
