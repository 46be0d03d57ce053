//! The admission step that refuses a ledger retention below its floor, unless the request accepts the loss.

use axum::http::Uri;
use holdfast_api::{ACCEPT_DATA_LOSS, ErrorCode, Problem, crossed_retention_floor};
use holdfast_model::{Command, ConfigChange, Request};

use crate::http::App;
use crate::http::read_path::parse_query;

/// Checks the settings that `requests` change.
///
/// # Errors
/// If one is lowered below its floor, and `uri` does not allow that.
pub fn check(app: &App, uri: &Uri, requests: &[Request]) -> Result<(), Problem> {
    for request in requests {
        let Command::Configure { changes } = &request.command else { continue };
        for &ConfigChange { setting, value } in changes {
            let (current, first, last) = app.replica().read(|inventory| {
                (inventory.config().get(setting), inventory.ledger_start(), inventory.last_seq())
            });
            let Some(floor) = crossed_retention_floor(setting, current, value) else { continue };
            if parse_query(uri, &[ACCEPT_DATA_LOSS])?.boolean(ACCEPT_DATA_LOSS)? {
                continue;
            }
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
    }
    Ok(())
}
