//! Describes the history that `holdfast cluster config set` gives up.

use std::time::Duration;

use holdfast_engines::cluster::members::discover_live;
use holdfast_engines::output::confirm::Loss;
use holdfast_engines::output::failure::Failure;
use holdfast_sdk::Client;
use holdfast_sdk::api::{Settings, crossed_retention_floor, lowers_retention};
use holdfast_sdk::model::Setting;
use indicatif::DecimalBytes;

use crate::cluster::ledger_extent::{LedgerExtent, is_unreadable};
use crate::cluster::setting_change::{Change, value_after};

const DAY_MS: u64 = 24 * 60 * 60 * 1000;

/// The longest of these is the least time for which an archived record is kept.
const WINDOWS: [Setting; 3] = [Setting::KeyWindowMs, Setting::EventWindowMs, Setting::EndedWindowMs];

/// Works out which history the valid `changes`, whose values are `wanted`, give up.
pub async fn loss_of(
    client: &Client,
    current: &Settings,
    wanted: &Settings,
    changes: &[Change],
) -> Result<Loss, Failure> {
    let has_archive = current.contains_key(Setting::RecentHistoryBytes.name());
    let mut loss = Loss::default();
    if has_archive {
        loss.sentences.extend(archive_loss(client, current, wanted).await?);
    }
    for setting in Setting::all() {
        let Some(change) = changes.iter().find(|change| change.name == setting.name()) else { continue };
        let (before, value) = (current.get(&change.name).copied().unwrap_or_default(), change.value);
        if !lowers_retention(before, value) {
            continue;
        }
        if let Some(floor) = crossed_retention_floor(setting, before, value) {
            loss.sentences.push(below_floor(setting, change, floor));
            loss.needs_consent = true;
        }
        let shown = show(setting, value);
        loss.sentences.extend(match setting {
            Setting::LedgerRetentionMs | Setting::LedgerRetentionBytes => {
                ledger_loss(client, setting, value).await?
            }
            Setting::KeyWindowMs => Some(format!(
                "Idempotency keys are forgotten after {shown}, so a later retry takes effect again."
            )),
            Setting::EventWindowMs => {
                Some(format!("A new store event that arrives more than {shown} late is refused."))
            }
            Setting::EndedWindowMs if has_archive => Some(format!(
                "Ended holds, orders and transfers leave the lists for the archive after {shown}."
            )),
            Setting::EndedWindowMs => {
                Some(format!("Ended holds, orders and transfers are permanently deleted after {shown}."))
            }
            _ => None,
        });
    }
    Ok(loss)
}

fn below_floor(setting: Setting, Change { name, value, text }: &Change, floor: u64) -> String {
    let is_age = setting == Setting::LedgerRetentionMs;
    let advice = match (text.parse::<u64>().is_ok(), is_age) {
        (true, true) => format!("Give the value a unit, as in {name}=400d."),
        (true, false) => format!("Give the value a unit, as in {name}=500GB."),
        (false, true) => "Check the unit: m is minutes, h is hours and d is days.".to_owned(),
        (false, false) => "Check the unit: 1 GB is 1000 MB.".to_owned(),
    };
    format!(
        "{name}={text} is {}, which is below the floor of {}. {advice}",
        show(setting, *value),
        show(setting, floor)
    )
}

/// Describes what a lower longest window does to the archive. Only a node knows the ages of the records, so the count is an upper
/// bound, and the node decides whether the change needs consent.
async fn archive_loss(
    client: &Client,
    current: &Settings,
    wanted: &Settings,
) -> Result<Option<String>, Failure> {
    let longest =
        |wanted| WINDOWS.map(|window| value_after(current, wanted, window)).into_iter().fold(0, u64::max);
    let (before, after) = (longest(current), longest(wanted));
    if after >= before {
        return Ok(None);
    }
    let [before, after] = [before, after].map(|window_ms| show(Setting::EventWindowMs, window_ms));
    let rule = format!(
        "Archived orders, holds, transfers and event ids are permanently deleted after {after} instead of {before}, once the \
         ledger is trimmed past them."
    );
    let is_trimmed = match LedgerExtent::read(client).await {
        Err(failure) if is_unreadable(&failure) => true,
        ledger => ledger?.start > 1,
    };
    let limits = [Setting::LedgerRetentionMs, Setting::LedgerRetentionBytes];
    if !is_trimmed && limits.into_iter().all(|limit| value_after(current, wanted, limit) == 0) {
        return Ok(Some(format!("{rule} It has not been trimmed, so none is deleted now.")));
    }
    Ok(Some(match archived_records(client).await {
        Some(0) => format!("{rule} The archive is empty."),
        Some(records) => {
            format!("{rule} This ledger is trimmed, so up to {records} archived records are lost.")
        }
        None => format!("{rule} This ledger is trimmed, so an unknown number of archived records is lost."),
    }))
}

/// The number of records in the archive of the first member that reports it.
async fn archived_records(client: &Client) -> Option<u64> {
    for (endpoint, _) in discover_live(client).await.into_iter().filter(|(_, status)| status.is_ok()) {
        if let Ok(archive) = client.archive_status_of(&endpoint).await {
            return Some((archive.last + 1).saturating_sub(archive.start));
        }
    }
    None
}

/// Describes the records that a ledger retention of `value` deletes at once.
async fn ledger_loss(client: &Client, setting: Setting, value: u64) -> Result<Option<String>, Failure> {
    let records = async {
        let ledger = LedgerExtent::read(client).await?;
        if setting == Setting::LedgerRetentionMs {
            ledger.describe_before(ledger.start_within_age(Duration::from_millis(value)).await?).await
        } else {
            let records = ledger.describe_before(ledger.start_within_size(value)).await?;
            Ok(records.map(|records| format!("about {records}")))
        }
    };
    let records = match records.await {
        Err(failure) if is_unreadable(&failure) => {
            Some(format!("an unknown number of records ({})", failure.text()))
        }
        records => records?,
    };
    let shown = show(setting, value);
    Ok(records.map(|records| format!("A retention of {shown} permanently deletes {records}.")))
}

fn show(setting: Setting, value: u64) -> String {
    if setting.name().ends_with("Bytes") {
        DecimalBytes(value).to_string()
    } else if value.is_multiple_of(DAY_MS) {
        format!("{}d", value / DAY_MS)
    } else {
        humantime::format_duration(Duration::from_millis(value)).to_string()
    }
}
