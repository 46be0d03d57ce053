//! `holdfast period` and `holdfast time-zone`.

use std::time::{Duration, Instant};

use clap::{Args, Subcommand};
use comfy_table::Table;
use holdfast_engines::cluster::time_zone::{self, end_of_last_month, parse_date};
use holdfast_engines::export::period_report::{self, LineKind};
use holdfast_engines::output::Output;
use holdfast_engines::output::confirm::Loss;
use holdfast_engines::output::failure::{CliResult, Failure};
use holdfast_engines::output::progress::Progress;
use holdfast_engines::output::tables::{or_blank, sparse_table};
use holdfast_sdk::api::{Period, PeriodClose, PeriodList, PeriodStatus};
use holdfast_sdk::{Client, Error};
use serde_json::json;

use super::report::period::{days, table};

const POLL_INTERVAL: Duration = Duration::from_millis(250);
/// How long the cluster may be unavailable before a command stops waiting. It outlasts an election and the restart of a node.
const MAX_OUTAGE: Duration = Duration::from_secs(120);

/// Arguments of `holdfast time-zone`.
#[derive(Debug, Args)]
pub struct TimeZoneArgs {
    /// The new zone, such as Europe/Madrid. Setting it needs the admin role
    #[arg(value_parser = time_zone::parse_name)]
    zone: Option<String>,
}

impl TimeZoneArgs {
    pub async fn run(self, client: &Client, out: &Output) -> CliResult {
        let zone = match self.zone {
            Some(zone) => client.set_time_zone(&zone).await.map(|_| Some(zone))?,
            None => client.time_zone().await?,
        };
        if out.is_json() {
            return out.json(&json!({"timeZone": zone}));
        }
        out.line(zone.as_deref().unwrap_or("not set, so dates are in UTC"))
    }
}

/// Subcommands of `holdfast period`.
#[derive(Debug, Subcommand)]
pub enum PeriodCommand {
    /// List the closed periods, oldest first
    List,
    /// Close the days since the last close for the whole chain, so that their report never changes
    ///
    /// Says first which days it closes, and asks if it runs at a terminal. Then it waits, and prints the period's totals. The
    /// cluster finishes the close even if this command is interrupted, and it is safe to repeat.
    ///
    /// Example: holdfast period close --through 2026-12-31
    Close(CloseArgs),
    /// Reopen the last closed period. Needs the admin role
    Reopen {
        /// Last day of that period. With it, a repeated command cannot reopen a second period [default: that of the last period]
        #[arg(long, value_name = "DATE", value_parser = date)]
        through: Option<String>,
    },
}

/// Arguments of `holdfast period close`.
#[derive(Debug, Args)]
pub struct CloseArgs {
    /// Last day of the period [default: the last day of last month]
    #[arg(long, value_name = "DATE", value_parser = date)]
    through: Option<String>,
    /// Proceed without asking
    #[arg(long)]
    yes: bool,
    /// Start the close and exit. holdfast period list shows its progress
    #[arg(long)]
    no_wait: bool,
    /// Close the period even if the ledger is trimmed into it, so that its report lacks those movements
    #[arg(long)]
    accept_data_loss: bool,
}

/// Returns a date as the cluster writes it, so that dates compare as text.
fn date(text: &str) -> Result<String, &'static str> {
    parse_date(text).map(|day| day.to_string())
}

impl PeriodCommand {
    pub async fn run(self, client: &Client, out: &Output) -> CliResult {
        let list = client.periods().await?;
        match self {
            Self::List if list.periods.is_empty() && !out.is_json() => out.line("no period is closed"),
            Self::List => out.print(&list, list_table),
            Self::Close(args) => args.run(client, out, &list).await,
            Self::Reopen { through } => reopen(client, out, through, &list).await,
        }
    }
}

impl CloseArgs {
    async fn run(self, client: &Client, out: &Output, before: &PeriodList) -> CliResult {
        let zone = before.time_zone.as_deref().ok_or_else(|| {
            Failure::Check("the chain has no time zone; set it first with holdfast time-zone ZONE".to_owned())
        })?;
        let through = match self.through {
            Some(day) => day,
            None => end_of_last_month(&time_zone::named(zone)?).to_string(),
        };
        let closed_through = before.periods.last().map(|last| &last.through);
        // Any other request is a repetition, or is refused.
        if closed_through < Some(&through) {
            let from = closed_through.and_then(|day| parse_date(day).ok()?.tomorrow().ok());
            let days = days(from.map(|day| day.to_string()).as_deref(), &through);
            let sentence = format!(
                "This closes {days}, in {zone}, for the whole chain. Only an administrator can reopen a period."
            );
            Loss { sentences: vec![sentence], needs_consent: false }.confirm(out, self.yes)?;
        }
        let mut request = PeriodClose::new(through.clone());
        request.accept_data_loss = self.accept_data_loss;
        let mut list = client.close_period(&request).await?;
        if self.no_wait {
            out.line(&format!(
                "the close through {through} is accepted; holdfast period list shows its progress"
            ))?;
            return if out.is_json() { out.json(&find(&list, &through)) } else { Ok(()) };
        }
        list = wait(client, out, list, &through, PeriodStatus::Closing).await?;
        let period =
            find(&list, &through).filter(|it| it.status == PeriodStatus::Closed).ok_or_else(|| {
                Failure::Check(format!(
                    "the period through {through} has been reopened; see holdfast period list"
                ))
            })?;
        let report = client.period_report(None, None, Some(&through), None).await?;
        let mut totals = period_report::lines(&report);
        totals.retain(|line| line.kind != LineKind::Store);
        let was_closed = find(before, &through).is_some_and(|it| it.status == PeriodStatus::Closed);
        let verb = if was_closed { "already closed:" } else { "closed" };
        out.line(&format!("{verb} {}, in {}\n", days(period.from.as_deref(), &through), period.time_zone))?;
        let mut result = json!(period);
        result["totals"] = json!(totals);
        out.print(&result, |_| table(&totals))?;
        super::report::period::warn(out, &report);
        Ok(())
    }
}

async fn reopen(client: &Client, out: &Output, through: Option<String>, before: &PeriodList) -> CliResult {
    let through = through
        .or_else(|| before.periods.last().map(|last| last.through.clone()))
        .ok_or_else(|| Failure::Check("no period is closed, so there is none to reopen".to_owned()))?;
    let list = client.reopen_period(&through).await?;
    let list = wait(client, out, list, &through, PeriodStatus::Reopening).await?;
    if out.is_json() {
        return out.json(&list);
    }
    let from = find(before, &through).and_then(|period| period.from.as_deref());
    out.line(&format!("reopened {}", days(from, &through)))
}

fn find<'a>(list: &'a PeriodList, through: &str) -> Option<&'a Period> {
    list.periods.iter().find(|period| period.through == through)
}

/// Polls until the period that ends on `through` no longer has `status`, and returns that list.
async fn wait(
    client: &Client,
    out: &Output,
    mut list: PeriodList,
    through: &str,
    status: PeriodStatus,
) -> Result<PeriodList, Failure> {
    let mut progress = Progress::new(out, 100, label(status));
    let mut last_response = Instant::now();
    while let Some(period) = find(&list, through).filter(|period| period.status == status) {
        progress.set(period.progress_percent.into());
        tokio::time::sleep(POLL_INTERVAL).await;
        match client.periods().await {
            Ok(current) => (list, last_response) = (current, Instant::now()),
            Err(error @ (Error::Unavailable { .. } | Error::OutcomeUnknown(_))) => {
                if last_response.elapsed() > MAX_OUTAGE {
                    let advice = "it continues when the cluster is back; see holdfast period list";
                    return Err(Error::OutcomeUnknown(format!("{error}; {advice}")).into());
                }
            }
            Err(error) => return Err(error.into()),
        }
    }
    Ok(list)
}

const fn label(status: PeriodStatus) -> &'static str {
    match status {
        PeriodStatus::Closing => "closing",
        PeriodStatus::Closed => "closed",
        PeriodStatus::Reopening => "reopening",
    }
}

fn list_table(list: &PeriodList) -> Table {
    let line = |period: &Period| {
        let status = match period.status {
            PeriodStatus::Closed => label(period.status).to_owned(),
            status => format!("{} ({}%)", label(status), period.progress_percent),
        };
        vec![
            period.from.as_deref().unwrap_or("(start)").to_owned(),
            period.through.clone(),
            period.time_zone.clone(),
            status,
            period.closed_at.clone(),
            or_blank(period.closed_by.as_ref()),
            or_blank(period.ledger_starts_at.as_ref()),
        ]
    };
    let titles = ["from", "through", "time zone", "status", "closed at"];
    sparse_table(&titles, &["by", "ledger starts at"], list.periods.iter().map(line).collect())
}
