//! Counts what an import did to the catalog, and prints the result.

use holdfast_files::cell_text::printable;
use holdfast_files::message::{Cause, Message};
use holdfast_files::money;
use holdfast_sdk::api::time::rfc3339;
use holdfast_sdk::api::{CatalogItem, ItemCost};
use holdfast_sdk::model::{ItemId, Metadata, Quantity};
use serde::Serialize;

use super::merge::Change;
use super::table::CatalogProblem;
use crate::output::failure::CliResult;
use crate::output::tables::table;
use crate::output::{Output, quantity};

/// An entry that changed, as the report lists it.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct ListedEntry {
    line: u64,
    /// `None` if the import creates the entry.
    before: Option<CatalogItem>,
    after: CatalogItem,
    #[serde(skip_serializing_if = "Option::is_none")]
    cost_from: Option<String>,
    /// The cost from then on. `after` has the current one.
    #[serde(skip_serializing_if = "Option::is_none")]
    dated_cost: Option<ItemCost>,
    /// The time of the next cost, if there is one.
    #[serde(skip_serializing_if = "Option::is_none")]
    cost_until: Option<String>,
}

/// The results for the catalog, in the shape of `-o json`.
#[derive(Default, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct CatalogReport {
    created: u64,
    changed: u64,
    unchanged: u64,
    /// The number of values that were left out.
    left_out: usize,
    /// The number of items whose sale the import stops.
    stopped: u64,
    /// The number of costs that a dated cost replaces, because they applied from its date or later.
    #[serde(skip_serializing_if = "Option::is_none")]
    costs_replaced: Option<usize>,
    /// The number of items whose dated cost does not become the current one, because they keep a later one.
    #[serde(skip_serializing_if = "Option::is_none")]
    later_costs_kept: Option<u64>,
    /// Why the catalog was not imported at all.
    pub not_imported: Option<String>,
    /// The first changed entries. A dry run lists new entries too.
    changes: Vec<ListedEntry>,
    /// All problems until `finish`, and then the first ones.
    problems: Vec<CatalogProblem>,
    #[serde(skip)]
    dry_run: bool,
    #[serde(skip)]
    max_listed: usize,
}

impl CatalogReport {
    /// Starts a report with the `problems` that reading the file found.
    pub fn new(dry_run: bool, max_listed: usize, problems: Vec<CatalogProblem>) -> Self {
        Self { dry_run, max_listed, problems, ..Self::default() }
    }

    /// The number of entries that were created or changed.
    pub fn written(&self) -> u64 {
        self.created + self.changed
    }

    pub fn is_dry_run(&self) -> bool {
        self.dry_run
    }

    pub(super) fn record(&mut self, change @ Change { line, before, after, dated }: &Change) {
        self.stopped += u64::from(change.new_stop_reason().is_some());
        if before.as_ref() == Some(after) {
            return self.record_unchanged();
        }
        if let (Some(before), Some(dated)) = (before, dated.filter(|it| it.replaces_later)) {
            let later = before.tagged.costs().into_iter().filter(|(since, _)| *since >= dated.from);
            *self.costs_replaced.get_or_insert(0) +=
                later.filter(|(_, cost)| cost.is_some_and(|cost| cost != dated.cost)).count();
        }
        let until = dated.and_then(|dated| {
            after.tagged.costs().into_iter().map(|(since, _)| since).find(|since| *since > dated.from)
        });
        if until.is_some() {
            *self.later_costs_kept.get_or_insert(0) += 1;
        }
        *if before.is_some() { &mut self.changed } else { &mut self.created } += 1;
        if (before.is_some() || self.dry_run) && self.changes.len() < self.max_listed {
            // The cluster dates a new cost, so the history after the import is not known here.
            let listed = |entry| {
                let mut listed = CatalogItem::from(entry);
                listed.cost_history.clear();
                listed
            };
            self.changes.push(ListedEntry {
                line: *line,
                before: before.as_ref().map(|it| if dated.is_some() { it.into() } else { listed(it) }),
                after: listed(after),
                cost_from: dated.map(|it| rfc3339(it.from)),
                dated_cost: dated.map(|it| it.cost.into()),
                cost_until: until.map(rfc3339),
            });
        }
    }

    pub(super) fn record_unchanged(&mut self) {
        self.unchanged += 1;
    }

    pub(super) fn problem(&mut self, line: u64, item: &ItemId, reason: Message) {
        self.problems.push(CatalogProblem { line, item_id: item.clone(), cause: Cause(reason) });
    }

    /// Passes every problem to `visit` in the order of the file, and keeps only the first ones.
    pub fn finish(&mut self, visit: impl FnMut(&CatalogProblem) -> CliResult) -> CliResult {
        self.problems.sort_by_key(|problem| problem.line);
        self.problems.iter().try_for_each(visit)?;
        self.left_out = self.problems.len();
        self.problems.truncate(self.max_listed);
        Ok(())
    }

    /// Prints the totals and the changes in table format, and the problems on standard error.
    pub fn print(&self, out: &Output) -> CliResult {
        if self.not_imported.is_some() {
            return Ok(());
        }
        let Self { created, changed, unchanged, left_out, .. } = self;
        let would = if self.dry_run { "would be " } else { "" };
        out.line(&format!(
            "\ncatalog: {created} entries {would}created, {changed} {would}changed, {unchanged} unchanged, {left_out} values left out"
        ))?;
        if self.stopped > 0 {
            out.line(&format!(
                "the sale of {} {} stopped; holdfast catalog orders ITEM lists the open and shipped orders",
                quantity(self.stopped, "item", "items"),
                if self.dry_run { "would be" } else { "is" }
            ))?;
        }
        if let Some(count @ 1..) = self.costs_replaced {
            out.line(&format!("{} {would}replaced", quantity(count as u64, "later cost", "later costs")))?;
        }
        if let Some(count) = self.later_costs_kept {
            out.line(&format!(
                "{} a later cost as the current one; pass --replace-later-costs to replace the later costs too",
                quantity(count, "item keeps", "items keep")
            ))?;
        }
        if !self.changes.is_empty() {
            let mut list = table(&["item", "line", "before", "after"]);
            for ListedEntry { line, before, after, cost_from, dated_cost, cost_until } in &self.changes {
                let before = before.as_ref().map_or_else(|| "no entry".to_owned(), describe);
                let dated = cost_from.as_ref().zip(dated_cost.clone()).map_or_default(|(from, cost)| {
                    let until = cost_until.as_ref().map_or_default(|until| format!(" until {until}"));
                    format!("; {} applies from {from}{until}", money::format_cost(cost.into()))
                });
                list.add_row(vec![
                    after.item_id.to_string(),
                    line.to_string(),
                    before,
                    describe(after) + &dated,
                ]);
            }
            out.line(&list.to_string())?;
        }
        let unlisted = changed + if self.dry_run { *created } else { 0 } - self.changes.len() as u64;
        if unlisted > 0 {
            out.line(&format!("and {unlisted} more; raise --max-listed to see them"))?;
        }
        for CatalogProblem { line, item_id, cause: Cause(reason) } in &self.problems {
            out.note(&format!("warning: line {line}, item {item_id}: {}", printable(&reason.text)));
        }
        if *left_out > self.problems.len() {
            out.note(&format!(
                "warning: {} more values were left out; raise --max-listed to see them",
                left_out - self.problems.len()
            ));
        }
        Ok(())
    }
}

fn describe(entry: &CatalogItem) -> String {
    let times = |what: &str, qty: Quantity| {
        if qty == Quantity::ONE { what.to_owned() } else { format!("{what} x{}", qty.get()) }
    };
    let mut parts = Vec::from_iter(entry.name.iter().map(ToString::to_string));
    parts.extend(entry.codes.iter().map(|code| times(code.code.as_str(), code.qty)));
    parts.extend(
        entry.unit.iter().map(|unit| format!("in {} with {} decimals", unit.name(), unit.decimals())),
    );
    parts.extend((!entry.tracked).then(|| "not tracked".to_owned()));
    if !entry.components.is_empty() {
        let components = entry.components.iter().map(|part| times(part.item_id.as_str(), part.qty));
        parts.push(format!("kit of {}", Vec::from_iter(components).join(" + ")));
    }
    parts.extend(entry.category.iter().map(|category| format!("category {category}")));
    parts.extend(entry.supplier.iter().map(|supplier| format!("from {supplier}")));
    parts.extend(
        entry.attributes.iter().flat_map(Metadata::as_map).map(|(key, value)| format!("{key}={value}")),
    );
    parts.extend(entry.exact().map(|cost| format!("cost {}", money::format_cost(cost))));
    parts.extend(
        (entry.min_shelf_life_days > 0)
            .then(|| format!("minimum shelf life {}", quantity(entry.min_shelf_life_days, "day", "days"))),
    );
    parts.extend(entry.stop_sale.iter().map(|stop| format!("sale stopped: {}", stop.reason)));
    printable(&parts.join(", ")).into_owned()
}
