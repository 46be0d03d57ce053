//! Chooses each seed's retention settings, and runs the final phase in which some seeds wait for the archive to be trimmed.

use std::time::Duration;

use holdfast_model::{Command, ConfigChange, Request, Seq, Setting};

use crate::clients::client::{ClientContext, write};
use crate::scheduler::process::sim_nanos;
use crate::world::World;

/// One seed in this many waits for the archive to be trimmed. That takes over a minute of virtual time, the minimum retention window.
const TRIMMING_SEEDS: u64 = 32;

/// Whether a seed ends with [`await_archive_trim`].
pub const fn trims_archive(seed: u64) -> bool {
    seed % TRIMMING_SEEDS == 5
}

/// Sets the retention limits. In most seeds, ended records are archived almost immediately. In some, the leader also trims the ledger.
pub async fn configure(context: &ClientContext) {
    let (recent, ledger) = context.world.draw(|rng| {
        let recent = match rng.u8(0..10) {
            0..2 => Some(0),
            2..7 => Some(rng.u64(200..3_000)),
            _ => None,
        };
        let ledger = match rng.u8(0..16) {
            0 => Some((Setting::LedgerRetentionMs, rng.u64(3_000..15_000))),
            1 => Some((Setting::LedgerRetentionBytes, rng.u64(4_000..20_000))),
            _ => None,
        };
        (recent.map(|bytes| (Setting::RecentHistoryBytes, bytes)), ledger)
    });
    set(context, "settings", &Vec::from_iter(recent.into_iter().chain(ledger))).await;
}

/// Shortens every retention to its minimum while the clients are stopped, and waits until the leader has trimmed the archive. One
/// member is down meanwhile. Returns false if no trim is applied by `until_nanos`.
pub async fn await_archive_trim(context: &ClientContext, until_nanos: u64) -> bool {
    let windows = [Setting::KeyWindowMs, Setting::EventWindowMs, Setting::EndedWindowMs];
    let mut settings = vec![(Setting::RecentHistoryBytes, 0), (Setting::LedgerRetentionMs, 1_000)];
    settings.extend(windows.map(|setting| (setting, setting.range().0)));
    context.cluster.kill(context.world.draw(|rng| rng.usize(0..context.cluster.len())));
    while sim_nanos() < until_nanos && context.world.finding().is_none() {
        set(context, &format!("trim-{}", sim_nanos()), &settings).await;
        World::sleep(Duration::from_secs(1)).await;
        if context.oracle.look(|inventory, _| inventory.archive_bounds().start > Seq(1)) {
            return true;
        }
    }
    false
}

/// Submits a configuration change, unless all of `settings` already have the given values.
async fn set(context: &ClientContext, name: &str, settings: &[(Setting, u64)]) {
    let config = context.oracle.look(|inventory, _| inventory.config().clone());
    if settings.iter().any(|&(setting, value)| config.get(setting) != value) {
        let changes = settings.iter().map(|&(setting, value)| ConfigChange { setting, value }).collect();
        let request = Request { command: Command::Configure { changes }, key: None, actor: None };
        write(context, name, &[request], context.cluster.leader().unwrap_or(0)).await;
    }
}
