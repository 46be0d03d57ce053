//! Records a release's stored data under `tests/fixtures`, for `holdfast-record`.

mod agent;
mod backups;
mod cluster;
mod history;
mod order_webhooks;
mod phone;
mod recording;
mod webhooks;
mod write_back;

use std::path::Path;

/// The clock of a device while its pending work is recorded: the start of the year 2100. A cluster refuses events and tallies that are
/// too old, but takes a time in the future as now, so the record does not expire.
const OFFLINE_CLOCK_MS: i64 = 4_102_444_800_000;

/// Records the fixtures of the programs in `bin`, and writes them into the directory `out`.
///
/// # Panics
/// When a program does not behave as the history expects.
pub async fn record(bin: &Path, out: &Path) {
    cluster::record(bin, out).await;
    agent::record(bin, out).await;
    phone::record(bin, out).await;
    webhooks::record(bin, out).await;
    order_webhooks::record(bin, out).await;
    write_back::record(bin, out).await;
}
