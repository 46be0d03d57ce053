//! The made-up chain of `holdfast dev up --sample`: its stores and items, four weeks of history, today's open work and problems, and the
//! process that keeps it trading.
//!
//! Everything goes through the public API. Every id derives from the time at which loading began, so an interrupted load resumes.

mod callers;
mod chain;
mod head_office;
mod history;
mod lots;
mod today;
pub mod trade;
mod web_shop;

use std::fs;

use futures_util::TryStreamExt;
use futures_util::future::try_join_all;
use holdfast_engines::clock;
use holdfast_engines::output::Output;
use holdfast_engines::output::failure::{CliResult, Failure};
use holdfast_sdk::api::ErrorCode;
use holdfast_sdk::{CatalogQuery, Client, MovementQuery};
use serde::{Deserialize, Serialize};

pub use self::callers::Callers;
use self::chain::STORES;
use self::web_shop::WebShop;
use super::component::Component;
use super::directory::claim;
use super::layout::Layout;
use super::welcome::dev_command;

const HOUR_MS: i64 = 3_600_000;
const DAY_MS: i64 = 24 * HOUR_MS;
/// On a busy machine, the leader of an unoptimised build can change during a load.
const LOAD_ATTEMPTS: u32 = 3;

/// Records that a cluster has been given the sample.
#[derive(Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
struct Marker {
    /// A restore or a recovery puts another cluster into the directory.
    epoch: String,
    started_at_ms: i64,
    is_complete: bool,
}

impl Marker {
    async fn of(layout: &Layout, client: &Client) -> Result<(String, Option<Self>), Failure> {
        let epoch =
            client.store_status(&chain::id(STORES[0].id)).await?.cluster.map(|it| it.epoch.to_string());
        let marker: Option<Self> =
            fs::read(layout.sample_file()).ok().and_then(|it| serde_json::from_slice(&it).ok());
        let marker = marker.filter(|marker| Some(&marker.epoch) == epoch.as_ref());
        Ok((epoch.unwrap_or_default(), marker))
    }

    fn save(&self, layout: &Layout) -> CliResult {
        let text = serde_json::to_string(self).expect("the marker has string keys");
        super::credentials::write(&layout.sample_file(), &text)
    }
}

/// Whether the running cluster has the whole sample.
pub async fn is_loaded(layout: &Layout) -> Result<bool, Failure> {
    let (_, marker) = Marker::of(layout, Callers::new(layout)?.admin()).await?;
    Ok(marker.is_some_and(|marker| marker.is_complete))
}

/// Loads the sample into an empty cluster, or finishes loading it.
pub async fn load(layout: &Layout, out: &Output) -> CliResult {
    let mut result = load_once(layout, out).await;
    for _ in 1..LOAD_ATTEMPTS {
        let Err(Failure::Sdk(error)) = &result else { return result };
        out.note(&format!("loading was interrupted, and continues: {error}"));
        result = load_once(layout, out).await;
    }
    if matches!(result, Err(Failure::Sdk(_))) {
        out.note(&format!(
            "the cluster is still running with a part of the sample; load the rest with: {}",
            dev_command(layout, "up --sample")
        ));
    }
    result
}

async fn load_once(layout: &Layout, out: &Output) -> CliResult {
    let callers = Callers::new(layout)?;
    let refuse = |why: &str| {
        Failure::Check(format!(
            "the cluster in {} {why}, so no sample data was added: choose another --dir and --base-port, or first delete that \
             cluster with: {}",
            layout.dir.display(),
            dev_command(layout, "wipe")
        ))
    };
    let (mut marker, is_resumed) = match Marker::of(layout, callers.admin()).await? {
        (_, Some(marker)) if marker.is_complete => return Ok(()),
        // Its oldest events would be outside the event window by now.
        (_, Some(marker)) if clock::now().0 - marker.started_at_ms > DAY_MS => {
            return Err(refuse("has a part of an old sample"));
        }
        (_, Some(marker)) => (marker, true),
        (_, None) if !is_empty(callers.admin()).await? => return Err(refuse("has other data")),
        (epoch, None) => (Marker { epoch, started_at_ms: clock::now().0, is_complete: false }, false),
    };
    claim(layout, Component::Trade)?;
    marker.save(layout)?;
    out.note("loading the sample chain");
    let load = Load { shop: WebShop::new(&callers), callers, now_ms: marker.started_at_ms, is_resumed };
    load.callers.create_keys().await?;
    history::open_stores(&load).await?;
    let shelves = try_join_all(STORES.iter().map(|store| history::trade_four_weeks(&load, store))).await?;
    head_office::add(&load, &shelves).await?;
    lots::add(&load).await?;
    today::add(&load, &shelves).await?;
    marker.is_complete = true;
    marker.save(layout)
}

async fn is_empty(client: &Client) -> Result<bool, Failure> {
    let (mut movements, mut catalog) = (MovementQuery::default(), CatalogQuery::default());
    (movements.limit, catalog.limit) = (Some(1), Some(1));
    let has_ledger = match client.find_movements(&movements).await {
        Err(error) if error.code() == Some(ErrorCode::CursorCompacted) => true,
        page => !page?.movements.is_empty(),
    };
    Ok(!has_ledger
        && client.catalog(&catalog).await?.items.is_empty()
        && client.groups().await?.is_empty()
        && client.dead_letter_groups(None, 1).await?.groups.is_empty()
        && client.subscriptions(None, false).try_next().await?.is_none())
}

/// One attempt to load the sample.
struct Load {
    callers: Callers,
    shop: WebShop,
    /// The sample's present, which is the same in every attempt.
    now_ms: i64,
    is_resumed: bool,
}

impl Load {
    /// Applies batch commands. A resumed load expects refusals, such as that of a row which exists.
    async fn apply(&self, client: &Client, commands: Vec<serde_json::Value>) -> CliResult {
        match callers::apply(client, commands).await {
            Err(Failure::Check(_)) if self.is_resumed => Ok(()),
            result => result,
        }
    }

    /// The id of the `number`th record with `prefix`. They sort by their number, like ids that are generated one after another.
    fn id(&self, prefix: &str, number: usize) -> String {
        let mut random = fastrand::Rng::with_seed((self.now_ms as u64) ^ ((number as u64) << 44));
        let bytes = std::array::from_fn(|_| random.u8(..));
        format!(
            "{prefix}-{}",
            uuid::Builder::from_unix_timestamp_millis(self.now_ms as u64 + number as u64, &bytes).into_uuid()
        )
    }
}
