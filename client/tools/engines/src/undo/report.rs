//! Counts what an undo did to each row, and prints the result.

use holdfast_files::money;
use holdfast_sdk::api::ItemCost;
use holdfast_sdk::model::{ItemId, RunId, StoreId};
use serde::{Deserialize, Serialize};
use serde_json::Value;

use super::fields::FieldUndo;
use super::plan::{RowOutcome, RowUndo};
use crate::cluster::known_items::Units;
use crate::output::failure::CliResult;
use crate::output::tables::{numbers, one_row, or_blank, sparse_table};
use crate::output::{Output, quantity};
use crate::runs::stock_change::StockChange;

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct ListedRow {
    store_id: StoreId,
    item_id: ItemId,
    before: i64,
    /// `None` if the row is removed.
    after: Option<i64>,
    #[serde(skip_serializing_if = "Option::is_none")]
    reason: Option<String>,
}

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct ListedField {
    /// Absent for a catalog entry.
    #[serde(skip_serializing_if = "Option::is_none")]
    store_id: Option<StoreId>,
    item_id: ItemId,
    #[serde(flatten)]
    undo: FieldUndo,
}

/// The results for the settings of rows and for the catalog.
#[derive(Default, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct FieldReport {
    /// The number of values that are restored.
    restored: u64,
    /// The number of values that stay as they are.
    kept: u64,
    /// The number of rows and entries that an earlier undo has restored.
    pub already_restored: u64,
    /// The number of rows and entries whose write was refused.
    pub refused: u64,
    /// The number of the run's changes that the cluster no longer has.
    pub forgotten: u64,
    restored_values: Vec<ListedField>,
    kept_values: Vec<ListedField>,
}

/// The result of an undo, in the shape of `-o json`. All totals are numbers of rows.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Report {
    run_id: RunId,
    dry_run: bool,
    /// The stores that the caller's key is limited to.
    #[serde(skip_serializing_if = "Option::is_none")]
    only_stores: Option<Vec<StoreId>>,
    undone: u64,
    pub already_undone: u64,
    skipped: u64,
    pub refused: u64,
    created_removed: u64,
    created_kept: u64,
    policies_kept: u64,
    merged: u64,
    stock_change: StockChange,
    changes: Vec<ListedRow>,
    skipped_rows: Vec<ListedRow>,
    refused_rows: Vec<ListedRow>,
    merged_rows: Vec<ListedRow>,
    pub fields: FieldReport,
    #[serde(skip)]
    units: Units,
    #[serde(skip)]
    max_listed: usize,
}

impl Report {
    pub fn new(
        run_id: RunId,
        dry_run: bool,
        only_stores: Option<Vec<StoreId>>,
        units: Units,
        max_listed: usize,
    ) -> Self {
        Self {
            run_id,
            dry_run,
            only_stores,
            undone: 0,
            already_undone: 0,
            skipped: 0,
            refused: 0,
            created_removed: 0,
            created_kept: 0,
            policies_kept: 0,
            merged: 0,
            stock_change: StockChange::default(),
            changes: Vec::new(),
            skipped_rows: Vec::new(),
            refused_rows: Vec::new(),
            merged_rows: Vec::new(),
            fields: FieldReport::default(),
            units,
            max_listed,
        }
    }

    pub fn record(&mut self, undo: &RowUndo) {
        let &RowUndo { before, after, .. } = undo;
        let list = |rows: &mut Vec<ListedRow>, reason: Option<&str>| {
            if rows.len() < self.max_listed {
                let (store_id, item_id) = undo.row.clone();
                rows.push(ListedRow { store_id, item_id, before, after, reason: reason.map(str::to_owned) });
            }
        };
        match &undo.outcome {
            RowOutcome::Undone => self.undone += 1,
            RowOutcome::AlreadyUndone => self.already_undone += 1,
            RowOutcome::CountedSince => {
                self.skipped += 1;
                list(&mut self.skipped_rows, Some("counted since"));
            }
            RowOutcome::RemovedSince => {
                self.skipped += 1;
                list(&mut self.skipped_rows, Some("removed since"));
            }
            RowOutcome::Refused(reason) => {
                self.refused += 1;
                list(&mut self.refused_rows, Some(reason));
            }
        }
        if undo.is_across_merge && undo.outcome == RowOutcome::Undone {
            self.merged += 1;
            list(&mut self.merged_rows, None);
        }
        if after.unwrap_or(0) != before {
            list(&mut self.changes, None);
        }
        self.stock_change.add_undone(before, after.unwrap_or(0), self.units.of(undo.row.1.as_str()));
        self.created_removed += u64::from(undo.is_created && after.is_none());
        self.created_kept += u64::from(undo.is_created && after.is_some());
        self.policies_kept += u64::from(undo.has_policy && after.is_some());
    }

    pub fn record_fields(
        &mut self,
        store: Option<&StoreId>,
        item: &ItemId,
        values: Vec<FieldUndo>,
        is_refused: bool,
    ) {
        let fields = &mut self.fields;
        fields.refused += u64::from(is_refused);
        for undo in values {
            let (count, list) = match undo.reason {
                None => (&mut fields.restored, &mut fields.restored_values),
                Some(_) => (&mut fields.kept, &mut fields.kept_values),
            };
            *count += 1;
            if list.len() < self.max_listed {
                list.push(ListedField { store_id: store.cloned(), item_id: item.clone(), undo });
            }
        }
    }

    /// Prints the totals and, in table format, the lists.
    pub fn print(&self, out: &Output) -> CliResult {
        let totals =
            [self.undone, self.already_undone, self.skipped, self.refused].map(|rows| rows.to_string());
        out.print(self, |_| one_row(&["undone", "already undone", "skipped", "refused"], totals.to_vec()))?;
        let rows = |count: u64| quantity(count, "row", "rows");
        let [changed, removed, kept, skipped] = if self.dry_run {
            ["would change", "would remove", "would keep", "would skip"]
        } else {
            ["changed", "removed", "kept", "skipped"]
        };
        for (verb, count, which) in [
            (removed, self.created_removed, "that the run created"),
            (kept, self.created_kept, "that the run created, because of later use"),
            (kept, self.policies_kept, "with the policy that the run set"),
        ] {
            if count > 0 {
                out.line(&format!("{verb} {} {which}", rows(count)))?;
            }
        }
        print_rows(
            out,
            &self.units,
            &format!("{changed} {}", self.stock_change),
            self.stock_change.rows,
            &self.changes,
        )?;
        print_rows(
            out,
            &self.units,
            &format!("{skipped} {}", rows(self.skipped)),
            self.skipped,
            &self.skipped_rows,
        )?;
        print_rows(
            out,
            &self.units,
            &format!("could not undo {}", rows(self.refused)),
            self.refused,
            &self.refused_rows,
        )?;
        let advice = "after a merge, late reports and voids from before the run may be missed";
        print_rows(
            out,
            &self.units,
            &format!("count {}: {advice}", rows(self.merged)),
            self.merged,
            &self.merged_rows,
        )?;
        let restored = if self.dry_run { "would restore" } else { "restored" };
        print_fields(out, restored, self.fields.restored, &self.fields.restored_values)?;
        print_fields(out, kept, self.fields.kept, &self.fields.kept_values)?;
        if self.fields.forgotten > 0 {
            let changes = quantity(self.fields.forgotten, "change", "changes");
            out.note(&format!(
                "the cluster no longer has {changes} of settings and entries; import a corrected file"
            ));
        }
        if self.skipped > 0 {
            out.note("a skipped row keeps the run's movements; if its later count is withdrawn, run this command again");
        }
        if self.only_stores.is_some() {
            out.note(
                "this key is limited to some stores; any rows of the run in other stores stay as they are",
            );
        }
        if self.dry_run { out.line("dry run: nothing was changed") } else { Ok(()) }
    }
}

fn print_rows(out: &Output, units: &Units, heading: &str, count: u64, rows: &[ListedRow]) -> CliResult {
    if count == 0 {
        return Ok(());
    }
    out.line(&format!("\n{heading}"))?;
    if !rows.is_empty() {
        let line = |row: &ListedRow| {
            let amount = |qty: i64| units.amount(qty, row.item_id.as_str());
            let after = row.after.map_or_else(|| "no row".to_owned(), amount);
            vec![
                row.store_id.to_string(),
                row.item_id.to_string(),
                amount(row.before),
                after,
                or_blank(row.reason.as_ref()),
            ]
        };
        let list =
            sparse_table(&["store", "item", "before", "after"], &["reason"], rows.iter().map(line).collect());
        out.line(&numbers(list, 2).to_string())?;
    }
    print_rest(out, count - rows.len() as u64)
}

fn print_fields(out: &Output, verb: &str, count: u64, fields: &[ListedField]) -> CliResult {
    if count == 0 {
        return Ok(());
    }
    out.line(&format!("\n{verb} {} of settings and of the catalog", quantity(count, "value", "values")))?;
    let line = |ListedField { store_id, item_id, undo }: &ListedField| {
        let subject = [or_blank(store_id.as_ref()), item_id.to_string(), undo.field.to_owned()];
        let text = |value| value_text(undo.field, value);
        [subject, [text(&undo.before), text(&undo.after), or_blank(undo.reason.as_ref())]].concat()
    };
    if !fields.is_empty() {
        let header = ["store", "item", "field", "before", "after"];
        out.line(&sparse_table(&header, &["reason"], fields.iter().map(line).collect()).to_string())?;
    }
    print_rest(out, count - fields.len() as u64)
}

fn value_text(field: &str, value: &Value) -> String {
    match (field, value) {
        (_, Value::Null) => "none".to_owned(),
        (_, Value::String(text)) => text.clone(),
        ("cost", _) => ItemCost::deserialize(value)
            .map_or_else(|_| value.to_string(), |cost| money::format_cost(cost.into())),
        ("costHistory", Value::Array(costs)) if costs.is_empty() => "none".to_owned(),
        ("costHistory", Value::Array(costs)) => {
            let dated = |it: &Value| {
                format!("{} from {}", value_text("cost", &it["cost"]), value_text("from", &it["from"]))
            };
            Vec::from_iter(costs.iter().map(dated)).join(", ")
        }
        _ => value.to_string(),
    }
}

fn print_rest(out: &Output, unlisted: u64) -> CliResult {
    match unlisted {
        0 => Ok(()),
        unlisted => out.line(&format!("and {unlisted} more; raise --max-listed to see them")),
    }
}
