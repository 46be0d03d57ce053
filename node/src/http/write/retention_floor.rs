//! The admission step that refuses settings that delete history by surprise, unless the request accepts the loss: a ledger
//! retention below its floor, or windows that no longer protect archived records.

use axum::http::Uri;
use holdfast_api::{ACCEPT_DATA_LOSS, ErrorCode, Problem, crossed_retention_floor};
use holdfast_model::{Command, ConfigChange, Request, Setting};

use crate::http::App;
use crate::http::read_path::parse_query;

/// Records that a change deletes within an hour count as its loss, because nobody could correct a slip sooner.
const LOSS_HORIZON_MS: u64 = 60 * 60 * 1000;

/// The longest of these is the least time for which an archived record is kept.
const WINDOWS: [Setting; 3] = [Setting::KeyWindowMs, Setting::EndedWindowMs, Setting::EventWindowMs];

/// Checks the settings that `requests` change.
///
/// # Errors
/// If they delete history and `uri` does not allow that, or if `uri` has an unknown parameter.
pub fn check(app: &App, uri: &Uri, requests: &[Request]) -> Result<(), Problem> {
    // A batch cannot change settings, so such a command is alone in its request.
    let [request] = requests else { return Ok(()) };
    let Command::Configure { changes } = request.command.plain() else { return Ok(()) };
    if parse_query(uri, &[ACCEPT_DATA_LOSS])?.boolean(ACCEPT_DATA_LOSS)? {
        return Ok(());
    }
    check_floors(app, changes).and_then(|()| check_archive(app, changes))
}

fn check_archive(app: &App, changes: &[ConfigChange]) -> Result<(), Problem> {
    let config = app.replica().read(|inventory| inventory.config().clone());
    // The state machine refuses a value that is out of range, so it deletes nothing.
    let lowest = |setting: Setting| {
        let (min, max) = setting.range();
        let values = changes.iter().filter(|change| change.setting == setting).map(|change| change.value);
        values.filter(|value| (min..=max).contains(value)).min().unwrap_or(config.get(setting))
    };
    let current_ms = config.min_archive_retention_ms();
    let window_ms = WINDOWS.map(lowest).into_iter().fold(0, u64::max);
    let mut retention = config.retention;
    retention.ledger_ms = lowest(Setting::LedgerRetentionMs);
    retention.ledger_bytes = lowest(Setting::LedgerRetentionBytes);
    let records = app.replica().archived_records_lost_by(window_ms, retention, LOSS_HORIZON_MS);
    let longest = WINDOWS.into_iter().rfind(|setting| config.get(*setting) == current_ms);
    let Some(setting) = longest.filter(|_| records > 0) else { return Ok(()) };
    let detail = format!(
        "lowering the longest window from {current_ms} to {window_ms} ms would permanently delete {records} archived records \
         (ended holds, orders and transfers, event ids and keys) now or within an hour, because the ledger is trimmed past \
         them; keep {}, or send PUT /config?{ACCEPT_DATA_LOSS}=true",
        setting.name()
    );
    Err(Problem::new(ErrorCode::SettingOutOfRange, detail)
        .with("setting", setting.name())
        .with("min", current_ms)
        .with("max", setting.range().1)
        .with("records", records))
}

fn check_floors(app: &App, changes: &[ConfigChange]) -> Result<(), Problem> {
    for &ConfigChange { setting, value } in changes {
        let (current, first, last) = app.replica().read(|inventory| {
            (inventory.config().get(setting), inventory.ledger_start(), inventory.last_seq())
        });
        let Some(floor) = crossed_retention_floor(setting, current, value) else { continue };
        let (name, records) = (setting.name(), last.next().0.saturating_sub(first.0));
        let detail = format!(
            "{name} must be 0 or at least {floor}: {value} would permanently delete up to {records} ledger records now, and \
                 later ones as they exceed it; check the unit, or send PUT /config?{ACCEPT_DATA_LOSS}=true"
        );
        return Err(Problem::new(ErrorCode::SettingOutOfRange, detail)
            .with("setting", name)
            .with("min", floor)
            .with("max", setting.range().1));
    }
    Ok(())
}
