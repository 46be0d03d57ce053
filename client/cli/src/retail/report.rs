//! `holdfast report`.

use clap::Args;
use holdfast_engines::output::Output;
use holdfast_engines::output::failure::{CliResult, Failure};
use holdfast_engines::output::progress::Progress;
use holdfast_engines::output::tables::{numbers, sparse_table};
use holdfast_sdk::api::{Report, ReportFigures};
use holdfast_sdk::model::StoreId;
use holdfast_sdk::{Client, RowQuery};

const BAR_WIDTH: usize = 12;

/// Arguments of `holdfast report`.
#[derive(Debug, Args)]
pub struct ReportArgs {
    /// Report only on this store
    #[arg(long)]
    store: Option<StoreId>,
    /// First day, such as 2026-11-24, at most 365 days ago [default: four weeks up to --to]
    #[arg(long, value_name = "DATE")]
    from: Option<String>,
    /// Last day [default: today]
    #[arg(long, value_name = "DATE")]
    to: Option<String>,
    /// Time zone of the days, such as Europe/London [default: UTC]
    #[arg(long, value_name = "ZONE")]
    time_zone: Option<String>,
}

impl ReportArgs {
    pub async fn run(self, client: &Client, out: &Output) -> CliResult {
        let zone = self.time_zone.as_deref();
        let read = || client.report_in(zone, self.store.as_ref(), self.from.as_deref(), self.to.as_deref());
        let mut report = read().await?;
        let unread = report.unread_records;
        let mut progress = Progress::new(out, unread, "ledger");
        while !report.complete {
            progress.set(unread.saturating_sub(report.unread_records));
            report = read().await?;
        }
        drop(progress);
        if let Some(store) = self.store.as_ref().filter(|_| report.stores.is_empty())
            && client.find_rows(store, &RowQuery::default()).await?.rows.is_empty()
        {
            return Err(Failure::Check(format!("the store {store} has no rows")));
        }
        if let Some(start) = &report.ledger_starts_at {
            out.note(&format!("warning: the ledger is trimmed, so figures before {start} are missing"));
        }
        if out.is_json() { out.json(&report) } else { out.line(&text(&report)) }
    }
}

fn text(report: &Report) -> String {
    if report.stores.is_empty() {
        return format!("no promise, count or loss from {} to {}", report.from, report.to);
    }
    let stores = report.stores.iter().map(|store| (store.store_id.as_str(), store.figures));
    let days = report.days.iter().map(|day| (day.date.as_str(), day.figures));
    let mut parts = vec![
        format!("{} to {}, in {}", report.from, report.to, report.time_zone.as_deref().unwrap_or("UTC")),
        figures_table("store", &Vec::from_iter(stores.chain([("(total)", report.total)]))),
        figures_table(
            "day",
            &Vec::from_iter(days.skip_while(|(_, figures)| *figures == ReportFigures::default())),
        ),
    ];
    if let Some(largest) = report.losses.iter().map(|loss| loss.units).max() {
        let lines = report
            .losses
            .iter()
            .map(|loss| vec![loss.reason.clone(), with_bar(Some(loss.units as f64), largest as f64, 0)]);
        parts.push(numbers(sparse_table(&["reason", "units lost"], &[], lines.collect()), 1).trim_fmt());
    }
    parts.join("\n\n")
}

fn figures_table(title: &str, lines: &[(&str, ReportFigures)]) -> String {
    let share = |part: i64, whole: i64, scale: f64| (whole > 0).then(|| scale * part as f64 / whole as f64);
    let broken_rate = |figures: &ReportFigures| share(figures.broken, figures.kept + figures.broken, 1000.0);
    let worst = lines.iter().filter_map(|(_, figures)| broken_rate(figures)).fold(0.0, f64::max);
    let line = |(name, figures): &(&str, ReportFigures)| {
        vec![
            (*name).to_owned(),
            figures.kept.to_string(),
            figures.broken.to_string(),
            with_bar(broken_rate(figures), worst, 1),
            figures.moved.to_string(),
            figures.counts.to_string(),
            with_bar(share(figures.exact_counts, figures.counts, 100.0), 100.0, 0),
            figures.lost_units.to_string(),
            figures.found_units.to_string(),
        ]
    };
    let titles = [title, "kept", "broken", "broken per 1,000", "moved", "counts", "% exact", "lost", "found"];
    numbers(sparse_table(&titles, &[], lines.iter().map(line).collect()), 1).trim_fmt()
}

/// A number followed by a bar, whose full width stands for `largest`.
fn with_bar(value: Option<f64>, largest: f64, decimals: usize) -> String {
    let Some(value) = value else { return String::new() };
    let filled = ((value / largest * BAR_WIDTH as f64).ceil() as usize).min(BAR_WIDTH);
    format!("{value:.decimals$} {}{}", "█".repeat(filled), "·".repeat(BAR_WIDTH - filled))
}
