//! `holdfast report stock-value` and `holdfast report items`.

use std::path::PathBuf;

use clap::Args;
use comfy_table::Table;
use holdfast_engines::export::stock_reports;
use holdfast_engines::output::failure::CliResult;
use holdfast_engines::output::tables::{numbers, or_blank, sparse_table};
use holdfast_engines::output::{Output, amounts, quantity};
use holdfast_sdk::api::{ItemMovements, MoneyTotals, StockValue, StockValueReport, StoreValue, UnitTotals};
use holdfast_sdk::model::{Reference, StoreId, Unit, to_decimal};
use holdfast_sdk::{Client, ItemReportQuery};
use serde::Serialize;

use super::Period;

/// Arguments of `holdfast report stock-value`.
#[derive(Debug, Args)]
pub struct ValueArgs {
    /// Report only on this store
    #[arg(long)]
    store: Option<StoreId>,
    /// Show the value at this RFC 3339 time, or at the end of this date, at the costs of that time [default: now]
    #[arg(long, value_name = "TIME")]
    at: Option<String>,
    /// Time zone of a date in --at, such as Europe/London [default: the chain's]
    #[arg(long, value_name = "ZONE", requires = "at")]
    time_zone: Option<String>,
    /// Also write a line for each store and category to this file: .csv, .xlsx, .jsonl or .parquet
    #[arg(long)]
    file: Option<PathBuf>,
}

/// Arguments of `holdfast report items`.
#[derive(Debug, Args)]
pub struct ItemArgs {
    /// Store ID
    #[arg(long)]
    store: StoreId,
    /// Report only on the items of this category
    #[arg(long)]
    category: Option<Reference>,
    #[command(flatten)]
    period: Period,
    /// Maximum number of items in the table. -o json and --file always have all of them
    #[arg(long, default_value_t = 100)]
    limit: usize,
    /// Also write a line for each item to this file: .csv, .xlsx, .jsonl or .parquet
    #[arg(long)]
    file: Option<PathBuf>,
}

/// The value of the stock, in the shape of `-o json`.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct Valuation {
    #[serde(skip_serializing_if = "Option::is_none")]
    at: Option<String>,
    stores: Vec<StoreValue>,
    total: StockValue,
    in_transit: StockValue,
}

impl ValueArgs {
    pub async fn run(self, client: &Client, out: &Output) -> CliResult {
        let StockValueReport { at, stores, .. } =
            client.stock_value_at(self.store.as_ref(), self.at.as_deref(), self.time_zone.as_deref()).await?;
        if let Some(path) = &self.file {
            stock_reports::save_stock_value(path, &stores)?;
        }
        if let Some(at) = &at {
            out.line(&format!("at {at}\n"))?;
        }
        let total = total_of(stores.iter().map(|store| &store.total));
        let in_transit = total_of(stores.iter().map(|store| &store.in_transit));
        let valuation = Valuation { at, stores, total, in_transit };
        out.print(&valuation, value_table)?;
        let without_cost = valuation.total.items_without_cost + valuation.in_transit.items_without_cost;
        if without_cost > 0 {
            let rows = quantity(without_cost, "row", "rows");
            out.note(&format!(
                "warning: the value leaves out {rows} without a cost; see holdfast catalog put --cost"
            ));
        }
        Ok(())
    }
}

impl ItemArgs {
    pub async fn run(self, client: &Client, out: &Output) -> CliResult {
        let mut query = ItemReportQuery::default();
        Period { from: query.from, to: query.to, time_zone: query.time_zone } = self.period;
        query.category = self.category;
        let report = client.item_report(&self.store, &query).await?;
        if let Some(path) = &self.file {
            stock_reports::save_items(path, &self.store, &report)?;
        }
        let zone = report.time_zone.as_deref().unwrap_or("UTC");
        out.line(&format!("{}, {} to {}, in {zone}\n", self.store, report.from, report.to))?;
        out.print(&report, |report| item_table(&report.items[..report.items.len().min(self.limit)]))?;
        if report.items.len() > self.limit {
            out.note(&format!(
                "showing the first {} of {} items; raise --limit to see more",
                self.limit,
                report.items.len()
            ));
        }
        Ok(())
    }
}

fn total_of<'a>(stores: impl Iterator<Item = &'a StockValue>) -> StockValue {
    let (mut total, mut value, mut on_hand) =
        (StockValue::default(), MoneyTotals::default(), UnitTotals::default());
    let mut negative = MoneyTotals::default();
    for store in stores {
        store.negative_value.iter().for_each(|amount| negative.add(amount));
        store.value.iter().for_each(|amount| value.add(amount));
        store.on_hand.iter().for_each(|part| on_hand.add(part.qty, part.unit.as_ref()));
        total.items += store.items;
        total.items_without_cost += store.items_without_cost;
        total.negative_items += store.negative_items;
    }
    (total.value, total.on_hand) = (value.to_vec(), on_hand.to_vec());
    total.negative_value = negative.to_vec();
    total
}

fn value_table(valuation: &Valuation) -> Table {
    let line = |store: &str, category: &str, total: &StockValue| {
        let count = |items: u64| or_blank((items > 0).then_some(items));
        vec![
            store.to_owned(),
            category.to_owned(),
            amounts::values(&total.value),
            amounts::by_unit(&total.on_hand),
            total.items.to_string(),
            count(total.items_without_cost),
            count(total.negative_items),
            amounts::values(&total.negative_value),
        ]
    };
    let mut lines = Vec::new();
    for store in &valuation.stores {
        for part in &store.categories {
            let category = part.category.as_ref().map_or("(none)", Reference::as_str);
            lines.push(line(store.store_id.as_str(), category, &part.total));
        }
        if store.categories.len() != 1 {
            lines.push(line(store.store_id.as_str(), "(all)", &store.total));
        }
    }
    if valuation.stores.len() > 1 {
        lines.push(line("(total)", "(all)", &valuation.total));
    }
    if valuation.in_transit.items > 0 {
        lines.push(line("(in transit)", "(all)", &valuation.in_transit));
        let both = total_of([&valuation.total, &valuation.in_transit].into_iter());
        lines.push(line("(with transit)", "(all)", &both));
    }
    numbers(
        sparse_table(
            &["store", "category", "value", "on hand", "rows"],
            &["without cost", "negative", "negative value"],
            lines,
        ),
        2,
    )
}

/// The columns are in the order of the sum, and a rare one appears only if an item has such a movement.
fn item_table(items: &[ItemMovements]) -> Table {
    let cells = |item: &ItemMovements| {
        let (it, decimals) = (&item.figures, item.unit.as_ref().map_or(0, Unit::decimals));
        let always = |qty: i64| to_decimal(qty, decimals);
        let if_any = |qty: i64| or_blank((qty != 0).then(|| always(qty)));
        let lost = item.lost_value.iter().chain(&item.other_lost_values).filter(|it| it.amount_minor != 0);
        vec![
            item.item_id.to_string(),
            or_blank(item.name.as_ref()),
            or_blank(item.unit.as_ref().map(Unit::name)),
            always(it.opening),
            always(it.received),
            if_any(it.returned),
            if_any(it.transferred_in),
            if_any(it.transferred_out),
            always(it.sold),
            always(it.lost),
            if_any(it.found),
            if_any(it.to_supplier),
            if_any(it.corrected),
            always(it.closing),
            if_any(it.lost_in_transit),
            or_blank(item.closing_value.as_ref().map(amounts::value)),
            Vec::from_iter(lost.map(amounts::value)).join(" + "),
            if_any(it.opening_stock),
            if_any(it.transfer_cancelled),
        ]
    };
    let titles = [
        "name",
        "unit",
        "opening",
        "received",
        "returned",
        "transferred in",
        "transferred out",
        "sold",
        "lost",
        "found",
        "to supplier",
        "corrected",
        "closing",
        "lost in transit",
        "closing at cost",
        "lost at cost",
        "opening stock",
        "cancelled transfers",
    ];
    numbers(sparse_table(&["item"], &titles, items.iter().map(cells).collect()), 2)
}
