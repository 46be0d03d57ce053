//! `holdfast cluster config`: shows and changes the replicated settings.

use std::time::Duration;

use clap::Subcommand;
use holdfast_sdk::Client;
use holdfast_sdk::api::{Settings, crossed_retention_floor, lowers_retention};
use holdfast_sdk::model::Setting;
use indicatif::DecimalBytes;

use crate::cluster::ledger_extent::{LedgerExtent, is_unreadable};
use crate::duration;
use crate::output::Output;
use crate::output::confirm::{Confirmation, Loss};
use crate::output::failure::{CliResult, Failure};
use crate::output::tables::{numbers, table};

const DAY_MS: u64 = 24 * 60 * 60 * 1000;

/// Subcommands of `holdfast cluster config`.
#[derive(Debug, Subcommand)]
pub enum ConfigCommand {
    /// Show all settings or the given ones
    Get {
        /// Names of the settings to show
        names: Vec<String>,
    },
    /// Change one or more settings atomically
    ///
    /// If a change deletes history, says first what will be lost, and asks if it runs at a terminal. A script needs --yes for a
    /// ledger retention below 1 day or 100 MB.
    ///
    /// Example: holdfast cluster config set ledgerRetentionMs=400d ledgerRetentionBytes=500GB
    Set {
        /// Settings to change, each as NAME=VALUE. A name that ends in Ms also takes a duration, as in maxTtlMs=7d, and one that
        /// ends in Bytes a size, as in 3GB or 64MiB
        #[arg(required = true, value_parser = change)]
        changes: Vec<(String, u64)>,
        #[command(flatten)]
        confirmation: Confirmation,
    },
}

fn change(text: &str) -> Result<(String, u64), String> {
    let (name, value) = text.split_once('=').ok_or_else(|| format!("expected NAME=VALUE, got {text:?}"))?;
    let value = if name.ends_with("Ms") {
        duration::millis(value)?
    } else if name.ends_with("Bytes") {
        size_bytes(value)?
    } else {
        value.parse().map_err(|_| format!("expected a whole number, got {value:?}"))?
    };
    Ok((name.to_owned(), value))
}

fn size_bytes(text: &str) -> Result<u64, String> {
    let has_unit = text.ends_with(|last: char| last.is_ascii_alphabetic());
    let bytes = if has_unit { parse_size::parse_size(text).ok() } else { text.parse().ok() };
    bytes.ok_or_else(|| {
        format!("expected a size such as 500MB, 3GB or 64MiB, or a whole number of bytes, got {text:?}")
    })
}

impl ConfigCommand {
    pub async fn run(self, client: &Client, out: &Output) -> CliResult {
        let settings = match self {
            Self::Get { names } => chosen(client.settings().await?, &names)?,
            Self::Set { changes, confirmation } => {
                let wanted: Settings = changes.iter().cloned().collect();
                if wanted.len() < changes.len() {
                    return Err(Failure::Usage("a setting is given more than once".to_owned()));
                }
                let loss = loss_of(client, &wanted).await?;
                if !confirmation.ask(out, &loss)? {
                    return Ok(());
                }
                if loss.needs_consent || confirmation.is_given() {
                    client.configure_accepting_data_loss(&wanted).await?
                } else {
                    client.configure(&wanted).await?
                }
            }
        };
        out.print(&settings, |settings| {
            let mut table = table(&["setting", "value"]);
            for (name, value) in settings {
                table.add_row(vec![name.clone(), value.to_string()]);
            }
            numbers(table, 1)
        })
    }
}

/// Works out which history `wanted` gives up. A value that the cluster will refuse gives up none.
async fn loss_of(client: &Client, wanted: &Settings) -> Result<Loss, Failure> {
    let (all, mut loss) = (client.settings().await?, Loss::default());
    for setting in Setting::all() {
        let (name, (min, max)) = (setting.name(), setting.range());
        let current = all.get(name).copied().unwrap_or_default();
        let Some(&value) = wanted.get(name) else { continue };
        if !(min..=max).contains(&value) || !lowers_retention(current, value) {
            continue;
        }
        let shown = show(setting, value);
        if let Some(floor) = crossed_retention_floor(setting, current, value) {
            let unit = if setting == Setting::LedgerRetentionMs { "400d" } else { "500GB" };
            loss.sentences.push(format!(
                "{name}={value} is {shown}, which is below the floor of {}. Give the value a unit, as in {name}={unit}.",
                show(setting, floor)
            ));
            loss.needs_consent = true;
        }
        loss.sentences.extend(match setting {
            Setting::LedgerRetentionMs | Setting::LedgerRetentionBytes => {
                ledger_loss(client, setting, value).await?
            }
            Setting::KeyWindowMs => {
                Some(format!("Idempotency keys are forgotten after {shown}, so a later retry takes effect again."))
            }
            Setting::EventWindowMs => {
                Some(format!("A new store event that arrives more than {shown} late is refused."))
            }
            Setting::EndedWindowMs => Some(format!(
                "Ended holds, orders and transfers leave the lists after {shown}. Below model version 6 they are then deleted."
            )),
            _ => None,
        });
    }
    Ok(loss)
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

fn chosen(all: Settings, names: &[String]) -> Result<Settings, Failure> {
    if let Some(unknown) = names.iter().find(|name| !all.contains_key(*name)) {
        if let Some(newer) = Setting::all().find(|setting| setting.name() == unknown) {
            return Err(Failure::Usage(format!(
                "{unknown} needs model version {}: upgrade every node, then run `holdfast cluster raise-model-version`",
                newer.model_version()
            )));
        }
        let known: Vec<&str> = all.keys().map(String::as_str).collect();
        return Err(Failure::Usage(format!(
            "unknown setting {unknown:?}; the settings are {}",
            known.join(", ")
        )));
    }
    Ok(all.into_iter().filter(|(name, _)| names.is_empty() || names.contains(name)).collect())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_setting_change_is_a_name_and_an_integer_or_duration() {
        assert_eq!(change("maxHoldLines=20"), Ok(("maxHoldLines".to_owned(), 20)));
        assert_eq!(change("maxTtlMs=2h"), Ok(("maxTtlMs".to_owned(), 7_200_000)));
        assert_eq!(change("maxTtlMs=2000"), Ok(("maxTtlMs".to_owned(), 2000)));
        for bad in ["maxHoldLines=2h", "maxHoldLines", "maxHoldLines=", "maxHoldLines=-1", "maxHoldLines=1.5"]
        {
            assert!(change(bad).is_err(), "{bad}");
        }
    }

    #[test]
    fn a_size_takes_decimal_and_binary_units() {
        for (text, bytes) in
            [("3GB", 3_000_000_000), ("1.5 gb", 1_500_000_000), ("64MiB", 64 << 20), ("400", 400)]
        {
            assert_eq!(change(&format!("ledgerRetentionBytes={text}")).map(|(_, value)| value), Ok(bytes));
        }
        for bad in ["", "GB", "1.5", "-3GB", "400d", "3,5GB", "99999999999TB"] {
            assert!(size_bytes(bad).is_err(), "{bad}");
        }
    }

    #[test]
    fn settings_are_chosen_by_name() {
        let all: Settings = [("a".to_owned(), 1), ("b".to_owned(), 2)].into();
        assert_eq!(chosen(all.clone(), &[]).ok(), Some(all.clone()));
        assert_eq!(chosen(all.clone(), &["b".to_owned()]).ok(), Some([("b".to_owned(), 2)].into()));
        let newer = chosen(all.clone(), &["ledgerRetentionMs".to_owned()]);
        assert!(newer.is_err_and(|failure| failure.text().contains("needs model version 6")));
        assert!(chosen(all, &["c".to_owned()]).is_err());
    }
}
