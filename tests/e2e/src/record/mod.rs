//! Records a release's stored data under `tests/fixtures`, for `holdfast-record`.

mod agent;
mod cluster;
pub mod faults;
mod history;
pub mod office;
mod phone;
mod recording;
mod schedule;
mod webhooks;
mod write_back;

use std::path::Path;

use holdfast_kit::Http;
use holdfast_kit::compat::faults::Fault;
use holdfast_model::{SHOP_FLOOR_VERSION, VERSION_9};

/// The clock of a device while its pending work is recorded: the start of the year 2100. A cluster refuses events and tallies that are
/// too old, but takes a time in the future as now, so the record does not expire.
const OFFLINE_CLOCK_MS: i64 = 4_102_444_800_000;

/// Records the fixtures of the programs in `bin`, and writes them into the directory `out`.
///
/// # Panics
/// When a program does not behave as the history expects.
pub async fn record(bin: &Path, out: &Path) {
    let model_version = cluster::record(bin, out).await;
    if model_version >= SHOP_FLOOR_VERSION {
        agent::record(bin, out).await;
        phone::record(bin, out).await;
    }
    if model_version >= VERSION_9 {
        webhooks::record(bin, out).await;
        write_back::record(bin, out).await;
    }
    if model_version == SHOP_FLOOR_VERSION {
        for fault in [Fault::StrandedUnits, Fault::FarDate, Fault::ZeroPayment] {
            faults::record(fault, bin, out).await;
        }
    }
}

/// Sends every request on stock, holds, transfers and orders that the cluster's model version has, in the new store `store`.
pub async fn trade(leader: &Http, store: &str) {
    let mut history = history::History::new(leader.clone()).await;
    history.widen_windows().await;
    history.trade(store).await;
}
