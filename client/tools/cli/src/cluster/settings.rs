//! `holdfast cluster config`: shows and changes the replicated settings.

use clap::Subcommand;
use holdfast_engines::output::Output;
use holdfast_engines::output::confirm::Loss;
use holdfast_engines::output::failure::{CliResult, Failure};
use holdfast_engines::output::tables::{numbers, table};
use holdfast_sdk::api::{ErrorCode, Settings};
use holdfast_sdk::{Client, Error};

use crate::cluster::setting_change::{Change, change, unknown_setting, validate};
use crate::cluster::setting_loss::loss_of;
use crate::confirmation::Confirmation;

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
    /// ledger retention below 1 day or 100 MB, and for lower windows that delete archived records.
    ///
    /// Example: holdfast cluster config set ledgerRetentionMs=400d ledgerRetentionBytes=500GB
    Set {
        /// Settings to change, each as NAME=VALUE. A name that ends in Ms also takes a duration, as in maxTtlMs=7d, and one that
        /// ends in Bytes a size, as in 3GB or 64MiB. requireKnownStores takes true or false
        #[arg(required = true, value_parser = change)]
        changes: Vec<Change>,
        #[command(flatten)]
        confirmation: Confirmation,
    },
}

impl ConfigCommand {
    pub async fn run(self, client: &Client, out: &Output) -> CliResult {
        let settings = match self {
            Self::Get { names } => chosen(client.settings().await?, &names)?,
            Self::Set { changes, confirmation } => {
                let Some(settings) = set(client, out, &changes, &confirmation).await? else { return Ok(()) };
                settings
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

/// Applies `changes` and returns all settings, or `None` after a dry run.
async fn set(
    client: &Client,
    out: &Output,
    changes: &[Change],
    confirmation: &Confirmation,
) -> Result<Option<Settings>, Failure> {
    let wanted: Settings = changes.iter().map(|change| (change.name.clone(), change.value)).collect();
    if wanted.len() < changes.len() {
        return Err(Failure::Usage("a setting is given more than once".to_owned()));
    }
    let current = client.settings().await?;
    validate(&current, &wanted)?;
    let loss = loss_of(client, &current, &wanted, changes).await?;
    if !confirmation.ask(out, &loss)? {
        return Ok(None);
    }
    if !loss.needs_consent && !confirmation.is_given() {
        let records = match client.configure(&wanted).await {
            Ok(settings) => return Ok(Some(settings)),
            Err(error) => archived_records_at_risk(&error).ok_or(error)?,
        };
        let sentence = format!(
            "This permanently deletes {records} archived records now or within an hour. Such an order can no longer be read, \
             paid or returned, and its id counts as new."
        );
        confirmation.ask(out, &Loss { sentences: vec![sentence], needs_consent: true })?;
    }
    Ok(Some(client.configure_accepting_data_loss(&wanted).await?))
}

/// The number of archived records for whose loss the node demands consent, if that is why it refused.
fn archived_records_at_risk(error: &Error) -> Option<u64> {
    let problem = error.problem().filter(|problem| problem.code == ErrorCode::SettingOutOfRange)?;
    problem.more.get("records")?.as_u64()
}

fn chosen(all: Settings, names: &[String]) -> Result<Settings, Failure> {
    if let Some(unknown) = names.iter().find(|name| !all.contains_key(*name)) {
        return Err(Failure::Usage(unknown_setting(unknown)));
    }
    Ok(all.into_iter().filter(|(name, _)| names.is_empty() || names.contains(name)).collect())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn settings_are_chosen_by_name() {
        let all: Settings = [("a".to_owned(), 1), ("b".to_owned(), 2)].into();
        assert_eq!(chosen(all.clone(), &[]).ok(), Some(all.clone()));
        assert_eq!(chosen(all.clone(), &["b".to_owned()]).ok(), Some([("b".to_owned(), 2)].into()));
        assert!(chosen(all, &["c".to_owned()]).is_err());
    }
}
