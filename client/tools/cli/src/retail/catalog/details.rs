//! The options of `holdfast catalog` for an item's category, supplier, attributes and cost.

use std::collections::BTreeMap;

use clap::Args;
use holdfast_engines::cluster::time_zone::DayOrTime;
use holdfast_engines::output::Output;
use holdfast_engines::output::failure::{CliResult, Failure};
use holdfast_engines::output::tables::table;
use holdfast_files::money;
use holdfast_sdk::api::{CatalogEntry, CatalogItem, time};
use holdfast_sdk::model::{ItemId, MAX_SHELF_LIFE_DAYS, Metadata, Reference, UtcMillis};
use holdfast_sdk::{CatalogQuery, Client};

use crate::retail::args::cost::CostArgs;

/// The details that `holdfast catalog put` can change.
#[derive(Debug, Args)]
pub struct DetailArgs {
    /// Group of goods, such as Dairy
    #[arg(long)]
    category: Option<Reference>,
    /// Remove the category
    #[arg(long, conflicts_with = "category")]
    no_category: bool,
    /// Who supplies the item
    #[arg(long)]
    supplier: Option<Reference>,
    /// Remove the supplier
    #[arg(long, conflicts_with = "supplier")]
    no_supplier: bool,
    /// A pair such as size=M. May be repeated. The pairs with other keys stay
    #[arg(long, value_name = "KEY=VALUE", value_parser = attribute)]
    attribute: Vec<(String, String)>,
    /// Remove all attributes
    #[arg(long, conflicts_with = "attribute")]
    no_attributes: bool,
    #[command(flatten)]
    cost: CostArgs,
    /// The cost applies from this date or RFC 3339 time until the next dated cost. A date begins in the chain's time zone
    /// [default: now]
    #[arg(long, value_name = "DATE|TIME", requires = "cost")]
    cost_from: Option<DayOrTime>,
    /// The dated cost replaces all later ones, and so becomes the current cost
    #[arg(long, requires = "cost_from")]
    replace_later_costs: bool,
    /// Remove the cost from now on
    #[arg(long, conflicts_with_all = ["cost", "cost_from"])]
    no_cost: bool,
    /// Take the item's lots off sale this many days before their date. 0 removes it
    #[arg(long, value_name = "DAYS", value_parser = clap::value_parser!(u32).range(..=i64::from(MAX_SHELF_LIFE_DAYS)))]
    min_shelf_life_days: Option<u32>,
}

/// The conditions of `holdfast catalog list` and `find` on those details.
#[derive(Debug, Args)]
pub struct DetailFilter {
    /// List only the items of this category, whatever its case and accents
    #[arg(long)]
    category: Option<Reference>,
    /// List only the items of this supplier, whatever its case and accents
    #[arg(long)]
    supplier: Option<Reference>,
    /// List only the items that have this attribute. May be repeated
    #[arg(long, value_name = "KEY=VALUE", value_parser = attribute)]
    attribute: Vec<(String, String)>,
    /// List only the items whose sale is stopped
    #[arg(long)]
    stopped: bool,
    /// List only the items with each of these words somewhere in their ID, name or barcodes
    #[arg(long, value_name = "TEXT")]
    contains: Option<String>,
    /// Also list the items that have rows but no catalog entry
    #[arg(long)]
    uncataloged: bool,
}

fn attribute(text: &str) -> Result<(String, String), &'static str> {
    let (key, value) = text
        .split_once('=')
        .filter(|(key, _)| !key.is_empty())
        .ok_or("expected KEY=VALUE, such as size=M")?;
    Ok((key.to_owned(), value.to_owned()))
}

/// The member of a put that removes a value, sets it, or keeps it.
pub fn change<T>(removes: bool, value: Option<T>) -> Option<Option<T>> {
    (removes || value.is_some()).then_some(value)
}

impl DetailArgs {
    pub async fn apply(self, client: &Client, item: &ItemId, entry: &mut CatalogEntry) -> CliResult {
        let mut pairs = BTreeMap::new();
        for (key, value) in self.attribute {
            if pairs.insert(key.clone(), value).is_some() {
                return Err(Failure::Usage(format!("--attribute has the key {key:?} twice")));
            }
        }
        let attributes =
            Metadata::try_from(pairs).map_err(|error| Failure::Usage(format!("--attribute: {error}")))?;
        entry.category = change(self.no_category, self.category);
        entry.supplier = change(self.no_supplier, self.supplier);
        entry.attributes = change(self.no_attributes, Some(attributes).filter(|pairs| !pairs.is_empty()));
        entry.cost = change(self.no_cost, self.cost.of_item(client, item).await?);
        if let Some(from) = self.cost_from {
            entry.cost_from = Some(from.past_start(client, "--cost-from").await?.into());
        }
        entry.min_shelf_life_days = self.min_shelf_life_days;
        entry.replace_later_costs = self.replace_later_costs;
        Ok(())
    }
}

/// Says until when a cost that was dated `from` applies, if `entry` has a later one.
pub fn note_later_cost(out: &Output, entry: &CatalogItem, from: UtcMillis) {
    if let Some(next) = entry.cost_history.iter().find(|it| time::parse(&it.from) > Some(from)) {
        out.note(&format!(
            "the cost applies until {}, and the current cost stays; pass --replace-later-costs to replace the later costs too",
            next.from
        ));
    }
}

/// Prints an entry's costs in table format, if any has a date.
pub fn print_cost_history(out: &Output, entry: &CatalogItem) -> CliResult {
    let mut history = table(&["cost", "from"]);
    for dated in &entry.cost_history {
        let cost = dated.exact().map_or_else(|| "none".to_owned(), money::format_cost);
        history.add_row([
            cost.as_str(),
            if dated.from.starts_with("1970-01-01T00:00:00") { "the start" } else { &dated.from },
        ]);
    }
    if entry.cost_history.is_empty() { Ok(()) } else { out.line(&format!("\n{history}")) }
}

impl DetailFilter {
    pub fn is_empty(&self) -> bool {
        self.category.is_none()
            && self.supplier.is_none()
            && self.attribute.is_empty()
            && !self.stopped
            && self.contains.is_none()
    }

    pub fn apply(self, query: &mut CatalogQuery) {
        (query.category, query.supplier) = (self.category, self.supplier);
        (query.attributes, query.stopped) = (self.attribute, self.stopped);
        query.contains = self.contains;
        query.uncataloged = self.uncataloged;
    }
}
