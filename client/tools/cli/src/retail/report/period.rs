//! `holdfast report period`.

use std::path::PathBuf;

use clap::Args;
use comfy_table::Table;
use holdfast_engines::export::period_report::{self, Line, LineKind};
use holdfast_engines::output::failure::CliResult;
use holdfast_engines::output::tables::{numbers, or_blank, sparse_table};
use holdfast_engines::output::{Output, quantity};
use holdfast_files::money;
use holdfast_sdk::Client;
use holdfast_sdk::api::{PeriodReport, PeriodValue};
use holdfast_sdk::model::StoreId;
use serde::Serialize;

use super::Period;

/// Arguments of `holdfast report period`.
#[derive(Debug, Args)]
pub struct PeriodArgs {
    /// Report only on this store
    #[arg(long)]
    store: Option<StoreId>,
    #[command(flatten)]
    period: Period,
    /// Also write the table's lines to this file: .csv, .xlsx, .jsonl or .parquet
    #[arg(long)]
    file: Option<PathBuf>,
}

/// The report, in the shape of `-o json`.
#[derive(Serialize)]
struct WithTotals<'a> {
    #[serde(flatten)]
    report: &'a PeriodReport,
    totals: Vec<&'a Line>,
}

impl PeriodArgs {
    pub async fn run(self, client: &Client, out: &Output) -> CliResult {
        let Period { from, to, time_zone } = &self.period;
        let report = client
            .period_report(self.store.as_ref(), from.as_deref(), to.as_deref(), time_zone.as_deref())
            .await?;
        let lines = period_report::lines(&report);
        if let Some(path) = &self.file {
            period_report::save_lines(path, &report, &lines)?;
        }
        let status = if report.closed { "closed" } else { "open" };
        out.line(&format!("{} to {}, in {}: {status}\n", report.from, report.to, report.time_zone))?;
        let totals = lines.iter().filter(|line| line.kind != LineKind::Store).collect();
        out.print(&WithTotals { report: &report, totals }, |_| table(&lines))?;
        if !report.closed && report.closed_through.as_ref() >= Some(&report.from) && !out.is_json() {
            note_closed_periods(client, out, &report).await;
        }
        warn(out, &report);
        Ok(())
    }
}

/// Names the days of a period. The first one has no start.
pub fn days(from: Option<&str>, through: &str) -> String {
    from.map_or_else(|| format!("all days through {through}"), |from| format!("{from} to {through}"))
}

/// Explains why a report on days that are closed is open.
async fn note_closed_periods(client: &Client, out: &Output, report: &PeriodReport) {
    out.note("note: these days are not exactly whole closed periods, so their figures can still change");
    // The report is complete without the list, so a failure to read it is no error.
    for period in client.periods().await.map_or_default(|list| list.periods) {
        if period.from.as_ref() <= Some(&report.to) && period.through >= report.from {
            out.note(&format!(
                "  the closed period is {}, in {}; see holdfast report period --to {}",
                days(period.from.as_deref(), &period.through),
                period.time_zone,
                period.through
            ));
        }
    }
}

/// Warns of what the report leaves out, and of balances that suggest wrong dates.
pub fn warn(out: &Output, report: &PeriodReport) {
    let without_cost: u64 = report.stores.iter().map(|store| store.items_without_cost).sum();
    if without_cost > 0 {
        let rows = quantity(without_cost, "row", "rows");
        out.note(&format!(
            "warning: the values leave out {rows} without a cost; see holdfast catalog put --cost"
        ));
    }
    warn_if_negative(out, report);
    if let Some(start) = &report.ledger_starts_at {
        out.note(&format!(
            "warning: the ledger was trimmed before the close, so movements before {start} are part of the opening value"
        ));
    }
}

fn warn_if_negative(out: &Output, report: &PeriodReport) {
    let warn = |balance: fn(&PeriodValue) -> i64, subject: &str, cause: &str| {
        let stores = report.stores.iter().filter(|store| store.values.iter().any(|it| balance(it) < 0));
        let stores = Vec::from_iter(stores.map(|store| store.store_id.as_str())).join(", ");
        if !stores.is_empty() {
            out.note(&format!("warning: {subject} {stores} is negative; {cause}"));
        }
    };
    warn(
        |it| it.figures.closing,
        "the closing value of",
        "sales may be dated before the opening stock or a delivery",
    );
    warn(
        |it| it.in_transit_closing,
        "the value in transit to",
        "a transfer's receipt may be dated before its shipment",
    );
}

/// The columns are in the order of the sum, and a rare one appears only if a line has such a movement.
pub fn table(lines: &[Line]) -> Table {
    let cells = |line: &Line| {
        let it = &line.figures;
        let always = |amount: i64| money::decimal(amount, line.currency);
        let if_any = |amount: i64| or_blank((amount != 0).then(|| always(amount)));
        vec![
            match line.kind {
                LineKind::Store => or_blank(line.store_id.as_ref()),
                LineKind::InTransit => "(in transit)".to_owned(),
                LineKind::Total => "(total)".to_owned(),
            },
            line.currency.to_string(),
            always(it.opening),
            if_any(line.earlier_periods),
            always(it.received),
            if_any(line.price_variance),
            if_any(it.returned),
            if_any(it.transferred_in),
            if_any(it.transferred_out),
            always(it.sold),
            always(it.lost),
            if_any(it.found),
            if_any(it.to_supplier),
            if_any(it.corrected),
            always(line.revaluation),
            always(it.closing),
            if_any(line.negative_closing),
            if_any(it.opening_stock),
            if_any(it.transfer_cancelled),
        ]
    };
    let titles = [
        "opening",
        "earlier periods",
        "received",
        "price variance",
        "returned",
        "transferred in",
        "transferred out",
        "sold",
        "lost",
        "found",
        "to supplier",
        "corrected",
        "revaluation",
        "closing",
        "negative balances",
        "opening stock",
        "cancelled transfers",
    ];
    numbers(sparse_table(&["store", "currency"], &titles, lines.iter().map(cells).collect()), 2)
}
