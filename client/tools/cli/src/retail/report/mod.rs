//! `holdfast report`, and its report of promises, counts and losses.

pub mod period;
mod stock;

use clap::{Args, Subcommand};
use holdfast_engines::output::failure::{CliResult, Failure};
use holdfast_engines::output::progress::Progress;
use holdfast_engines::output::tables::{numbers, or_blank, sparse_table};
use holdfast_engines::output::{Output, amounts, quantity};
use holdfast_sdk::api::{LostItem, Report, ReportFigures, ReportLoss, ValuedLosses};
use holdfast_sdk::model::StoreId;
use holdfast_sdk::{Client, RowQuery};

const BAR_WIDTH: usize = 12;

/// The most lost items that the table lists. `-o json` has more.
const MAX_LISTED_ITEMS: usize = 10;

/// Arguments of `holdfast report`.
#[derive(Debug, Args)]
pub struct ReportArgs {
    /// Report only on this store
    #[arg(long)]
    store: Option<StoreId>,
    #[command(flatten)]
    period: Period,
    #[command(subcommand)]
    other: Option<StockReport>,
}

/// The days of a report.
#[derive(Debug, Args)]
struct Period {
    /// First day, such as 2026-11-24, at most 365 days ago unless the period is closed [default: four weeks up to --to]
    #[arg(long, value_name = "DATE")]
    from: Option<String>,
    /// Last day [default: today]
    #[arg(long, value_name = "DATE")]
    to: Option<String>,
    /// Time zone of the days, such as Europe/London [default: the chain's]
    #[arg(long, value_name = "ZONE")]
    time_zone: Option<String>,
}

#[derive(Debug, Subcommand)]
enum StockReport {
    /// Show the value of the stock by store and category, now or at a past time
    ///
    /// Example: holdfast report stock-value --file value.csv
    StockValue(stock::ValueArgs),
    /// Show each item's opening balance, receipts, sales, losses and closing balance in a store
    ///
    /// Example: holdfast report items --store S1 --category Dairy
    Items(stock::ItemArgs),
    /// Show each store's opening value, purchases, sales, losses, revaluation and closing value, with the goods in transit
    ///
    /// Example: holdfast report period --from 2026-12-01 --to 2026-12-31 --file month.csv
    Period(period::PeriodArgs),
}

/// A line of the table of stores or of days.
type Figures<'a> = (&'a str, ReportFigures, &'a ValuedLosses);

impl ReportArgs {
    pub async fn run(self, client: &Client, out: &Output) -> CliResult {
        let Period { from, to, time_zone } = &self.period;
        let has_options = self.store.is_some() || [from, to, time_zone].iter().any(|option| option.is_some());
        match self.other {
            // The parser's own rule for this would also refuse the global options.
            Some(_) if has_options => {
                return Err(Failure::Usage("put the options of a report after its name".to_owned()));
            }
            Some(StockReport::StockValue(args)) => return args.run(client, out).await,
            Some(StockReport::Items(args)) => return args.run(client, out).await,
            Some(StockReport::Period(args)) => return args.run(client, out).await,
            None => {}
        }
        let read =
            || client.report_in(time_zone.as_deref(), self.store.as_ref(), from.as_deref(), to.as_deref());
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

/// The tables have no column for sales.
fn is_blank(mut figures: ReportFigures) -> bool {
    figures.sold_items = 0;
    figures == ReportFigures::default()
}

fn text(report: &Report) -> String {
    let stores = report.stores.iter().filter(|store| !is_blank(store.figures));
    if stores.clone().next().is_none() {
        return format!("no promise, count or loss from {} to {}", report.from, report.to);
    }
    // A store and a day have only one sum of what counts found, which means nothing if it adds grams to pieces.
    let shows_found = report.found_by_unit.iter().all(|total| total.unit.is_none());
    let stores = stores.map(|store| (store.store_id.as_str(), store.figures, &store.valued));
    let days = report.days.iter().map(|day| (day.date.as_str(), day.figures, &day.valued));
    let mut parts = vec![
        format!("{} to {}, in {}", report.from, report.to, report.time_zone.as_deref().unwrap_or("UTC")),
        figures_table(
            "store",
            &Vec::from_iter(stores.chain([("(total)", report.total, &report.valued)])),
            shows_found,
        ),
        figures_table(
            "day",
            &Vec::from_iter(days.skip_while(|(_, figures, _)| is_blank(*figures))),
            shows_found,
        ),
    ];
    if !report.losses.is_empty() {
        let line = |loss: &ReportLoss| {
            vec![
                loss.reason.clone(),
                amounts::by_unit(&loss.valued.lost_by_unit),
                amounts::values(&loss.valued.lost_value),
            ]
        };
        let lines = report.losses.iter().map(line).collect();
        parts.push(numbers(sparse_table(&["reason", "lost"], &["at cost"], lines), 1).trim_fmt());
    }
    if !report.lost_items.is_empty() {
        let line = |item: &LostItem| {
            vec![
                item.item_id.to_string(),
                amounts::in_unit(item.qty, item.unit.as_ref()),
                item.value.as_ref().map_or_else(
                    || "no cost".to_owned(),
                    |value| amounts::values(&[std::slice::from_ref(value), &item.other_values].concat()),
                ),
                or_blank(item.name.as_ref()),
            ]
        };
        let lines = report.lost_items.iter().take(MAX_LISTED_ITEMS).map(line).collect();
        parts.push(
            numbers(sparse_table(&["largest losses", "lost", "at cost"], &["name"], lines), 1).trim_fmt(),
        );
    }
    if !report.found_by_unit.is_empty() {
        let at_cost = (!report.found_value.is_empty())
            .then(|| format!(", at a cost of {}", amounts::values(&report.found_value)));
        let found = amounts::by_unit(&report.found_by_unit);
        parts.push(format!("Counts found {found} beyond the records{}.", or_blank(at_cost)));
    }
    if let Some(items) = report.items_without_cost {
        parts.push(format!(
            "The losses at cost leave out {} without a cost.",
            quantity(items, "item", "items")
        ));
    }
    parts.join("\n\n")
}

fn figures_table(title: &str, lines: &[Figures<'_>], shows_found: bool) -> String {
    let share = |part: i64, whole: i64, scale: f64| (whole > 0).then(|| scale * part as f64 / whole as f64);
    let broken_rate = |figures: &ReportFigures| share(figures.broken, figures.kept + figures.broken, 1000.0);
    let worst = lines.iter().filter_map(|(_, figures, _)| broken_rate(figures)).fold(0.0, f64::max);
    let line = |(name, figures, valued): &Figures<'_>| {
        vec![
            (*name).to_owned(),
            figures.kept.to_string(),
            figures.broken.to_string(),
            with_bar(broken_rate(figures), worst, 1),
            figures.moved.to_string(),
            figures.counts.to_string(),
            with_bar(share(figures.exact_counts, figures.counts, 100.0), 100.0, 0),
            amounts::by_unit(&valued.lost_by_unit),
            amounts::values(&valued.lost_value),
            or_blank(shows_found.then_some(figures.found_units)),
        ]
    };
    let titles = [title, "kept", "broken", "broken per 1,000", "moved", "counts", "% exact", "lost"];
    numbers(sparse_table(&titles, &["lost at cost", "found"], lines.iter().map(line).collect()), 1).trim_fmt()
}

/// A number followed by a bar, whose full width stands for `largest`.
fn with_bar(value: Option<f64>, largest: f64, decimals: usize) -> String {
    let Some(value) = value else { return String::new() };
    let filled = ((value / largest * BAR_WIDTH as f64).ceil() as usize).min(BAR_WIDTH);
    format!("{value:.decimals$} {}{}", "█".repeat(filled), "·".repeat(BAR_WIDTH - filled))
}
