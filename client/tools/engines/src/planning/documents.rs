//! Groups the lines of a plan of replenishment into documents, one for each route and for each supplier and store, and values them at cost.

use std::collections::{BTreeMap, HashMap};

use comfy_table::Table;
use holdfast_planner::Suggestion;
use holdfast_sdk::api::{CatalogItem, Money, MoneyTotals};
use holdfast_sdk::model::{Cost, Currency, Reference, Unit, name_key};
use serde::Serialize;
use sha2::{Digest, Sha256};

use super::ordered::{DayTotals, Ordered};
use crate::output::amounts;
use crate::output::tables::sparse_table;

/// The suppliers and costs of the items.
#[derive(Default)]
pub struct Terms {
    items: HashMap<String, ItemTerms>,
    /// The first spelling of each supplier, since the catalog takes names that differ in case or accents for one.
    spellings: HashMap<String, Reference>,
}

struct ItemTerms {
    supplier: Option<Reference>,
    cost: Option<Cost>,
    unit: Option<Unit>,
}

impl Terms {
    pub fn add(&mut self, entry: CatalogItem) {
        let cost = entry.exact();
        if entry.supplier.is_none() && cost.is_none() {
            return;
        }
        let supplier =
            entry.supplier.map(|name| self.spellings.entry(name_key(name.as_str())).or_insert(name).clone());
        let terms = ItemTerms { supplier, cost, unit: entry.unit };
        self.items.insert(entry.item_id.to_string(), terms);
    }

    fn supplier(&self, line: &Suggestion<String>) -> Option<&str> {
        let terms = self.items.get(&line.item_id).filter(|_| line.from_store_id.is_none())?;
        terms.supplier.as_ref().map(Reference::as_str)
    }

    fn value(&self, line: &Suggestion<String>) -> Option<Money> {
        let terms = self.items.get(&line.item_id)?;
        Some(Money::of(line.qty.try_into().unwrap_or(i64::MAX), terms.cost?, terms.unit.as_ref()))
    }
}

/// A suggestion with its document and its value, in the shape of `-o json`.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Line<'a> {
    #[serde(flatten)]
    pub suggestion: Suggestion<String>,
    supplier: Option<&'a str>,
    value_minor: Option<i64>,
    currency: Option<Currency>,
    pub reference: Reference,
    /// The day's order totals once this plan is accepted.
    pub day_totals: DayTotals,
}

/// The documents of one day's plan.
pub struct Documents<'a> {
    terms: &'a Terms,
    ordered: &'a Ordered,
}

impl<'a> Documents<'a> {
    pub const fn new(terms: &'a Terms, ordered: &'a Ordered) -> Self {
        Self { terms, ordered }
    }

    /// `row_need` is the sum of the plan's suggestions for the same row.
    pub fn line(&self, suggestion: Suggestion<String>, row_need: u64) -> Line<'a> {
        let earlier = self.ordered.totals(&suggestion);
        let (supplier, value) = (self.terms.supplier(&suggestion), self.terms.value(&suggestion));
        Line {
            reference: self.reference(suggestion.from_store_id.as_deref().or(supplier), &suggestion.store_id),
            day_totals: DayTotals {
                from_source: earlier.from_source.saturating_add(suggestion.qty),
                for_row: earlier.for_row.saturating_add(row_need),
            },
            suggestion,
            supplier,
            value_minor: value.as_ref().map(|value| value.amount_minor),
            currency: value.map(|value| value.currency),
        }
    }

    /// Names the source and the destination, or their hash if the names are too long.
    fn reference(&self, source: Option<&str>, store: &str) -> Reference {
        let route = source.map_or_else(|| store.to_owned(), |source| format!("{source}>{store}"));
        Reference::new(format!("{} {route}", self.ordered.prefix))
            .or_else(|_| {
                Reference::new(format!(
                    "{} {:x}",
                    self.ordered.prefix,
                    base16ct::HexDisplay(&Sha256::digest(&route)[..8])
                ))
            })
            .expect("a date and a hash are a valid reference")
    }
}

/// The totals of the suggested deliveries, by supplier.
#[derive(Default)]
pub struct SupplierTotals<'a>(BTreeMap<Option<&'a str>, Sums>);

#[derive(Default)]
struct Sums {
    deliveries: u64,
    value: MoneyTotals,
    without_cost: u64,
}

/// One supplier's totals, in the shape of `-o json`.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
pub struct SupplierTotal<'a> {
    supplier: Option<&'a str>,
    deliveries: u64,
    value: Vec<Money>,
    without_cost: u64,
}

impl<'a> SupplierTotals<'a> {
    /// Adds a line, unless it is a transfer.
    pub fn add(&mut self, line: &Suggestion<String>, terms: &'a Terms) {
        if line.from_store_id.is_some() {
            return;
        }
        let sums = self.0.entry(terms.supplier(line)).or_default();
        sums.deliveries += 1;
        match terms.value(line) {
            Some(value) => sums.value.add(&value),
            None => sums.without_cost += 1,
        }
    }

    /// The totals by name, and last those of the items without a supplier.
    pub fn to_vec(&self) -> Vec<SupplierTotal<'a>> {
        let mut totals = Vec::from_iter(self.0.iter().map(|(&supplier, sums)| SupplierTotal {
            supplier,
            deliveries: sums.deliveries,
            value: sums.value.to_vec(),
            without_cost: sums.without_cost,
        }));
        totals.sort_by_cached_key(|total| (total.supplier.is_none(), total.supplier.map(name_key)));
        totals
    }

    /// The totals as a table, unless the catalog has neither a supplier nor a cost for any of the deliveries.
    pub fn table(&self) -> Option<Table> {
        let totals = self.to_vec();
        let cells = totals.iter().map(|total| {
            vec![
                total.supplier.unwrap_or("(none)").to_owned(),
                total.deliveries.to_string(),
                amounts::values(&total.value),
                if total.without_cost > 0 { total.without_cost.to_string() } else { String::new() },
            ]
        });
        let is_known = totals.iter().any(|total| total.supplier.is_some() || !total.value.is_empty());
        is_known.then(|| {
            sparse_table(&["supplier", "deliveries"], &["at cost", "without a cost"], cells.collect())
        })
    }
}

#[cfg(test)]
mod tests {
    use holdfast_sdk::model::UtcMillis;

    use super::*;
    use crate::planning::ordered::reference_prefix;

    #[test]
    fn routes_with_long_names_get_valid_and_distinct_references() {
        let (terms, source) = (Terms::default(), "s".repeat(256));
        let ordered = Ordered::new(reference_prefix(UtcMillis(0)));
        let documents = Documents::new(&terms, &ordered);
        assert_eq!(documents.reference(Some("York"), "Leeds").as_str(), "PLAN-1970-01-01 York>Leeds");
        assert_ne!(documents.reference(Some(&source), "Leeds"), documents.reference(Some(&source), "Hull"));
    }
}
