//! Reads the rows of a stock file for `import`.

use std::path::Path;

use holdfast_model::StoreId;
use indicatif::ProgressBar;
use serde_json::Value;

use super::candidates::is_header;
use super::header::Field;
use super::ids::{is_one_of, product_code};
use super::layout::{Condition, Layout, NOT_STOCKED, PARENT, UNTRACKED};
use super::plan::{Plan, StoreSource, Uncarried};
use super::source::{Mapping, Source, TOTAL_ROW};
use super::warnings::quoted;
use super::{StockArgs, StockLine, StockOutcome, StockRow};
use crate::FileError;

/// Odoo books the other side of each sale, purchase and loss in locations under these parents, which hold no real stock.
const ODOO_VIRTUAL_LOCATIONS: [&str; 3] = ["Virtual Locations/", "Partner Locations/", "Partners/"];

/// Streams the rows of a stock file in any supported format and layout.
pub struct StockReader {
    source: Source,
    plan: Plan,
    /// The value of `--store`.
    store: Option<StoreId>,
    /// The slot of the current record to read next. The record is finished if there is no such slot.
    next_slot: usize,
}

impl StockReader {
    /// Opens a file and matches its columns. The progress bar `bar` tracks the bytes read.
    ///
    /// # Errors
    /// Fails if the file cannot be read, if a required column is missing, or if several columns compete for a field.
    pub fn open(path: &Path, args: &StockArgs, bar: &ProgressBar) -> Result<Self, FileError> {
        let mut source = Source::open(path, args, is_header, bar)?;
        let plan = match_columns(&mut source, args.store.as_ref())?;
        source.id_rules.trusts_text |= plan.layout == Layout::Holdfast && !source.is_spreadsheet();
        Ok(Self { source, plan, store: args.store.clone(), next_slot: usize::MAX })
    }

    /// Returns the next result, or `None` at the end of the file.
    ///
    /// # Errors
    /// Fails if the rest of the file cannot be read.
    #[expect(
        clippy::should_implement_trait,
        reason = "an error ends the file, which an iterator cannot express"
    )]
    pub fn next(&mut self) -> Result<Option<StockLine>, FileError> {
        if self.next_slot >= self.plan.slots.len() {
            if !self.source.advance()? {
                return Ok(None);
            }
            self.next_slot = usize::MAX;
            self.match_new_columns()?;
            if let Some(outcome) = self.outcome_of_record() {
                return Ok(Some(StockLine { line: self.source.record.line(), outcome }));
            }
            self.warn_of_new_counts();
            self.next_slot = 0;
        }
        let slot = self.next_slot;
        self.next_slot += 1;
        let outcome = match self.read_slot(slot) {
            Ok(outcome) => outcome,
            Err(reason) => match self.source.non_data_label()? {
                Some(label) => {
                    self.next_slot = usize::MAX;
                    StockOutcome::Skipped(label)
                }
                None => StockOutcome::Rejected(reason),
            },
        };
        Ok(Some(StockLine { line: self.source.record.line(), outcome }))
    }

    /// Returns the record of the last result as it is written in the file.
    pub fn record_text(&self) -> String {
        self.source.record.text()
    }

    /// Describes the format, the layout and the use of each column, in one line.
    pub fn describe(&self) -> String {
        self.source.describe()
    }

    /// Returns what `describe` says, as a JSON object.
    pub fn detected(&self) -> Value {
        self.source.detected()
    }

    /// Returns the first warning of each kind. The list is complete at the end of the file.
    pub fn warnings(&self) -> &[String] {
        self.source.warnings.texts()
    }

    /// Says where the stores' names come from, and how to import into other stores.
    pub fn store_hint(&self) -> String {
        let header = &self.source.header;
        match self.plan.slots[0].store {
            StoreSource::Column(column) => {
                let origin = format!("the names come from the column {}", quoted(header.name(column)));
                let key = header.key(column);
                if key.starts_with("store") || key.starts_with("shop") {
                    format!("{origin}; to use others, correct the file, or rename a file's only store with --store STORE")
                } else {
                    format!(
                        "{origin}; if it names bins or shelves of one store, avoid this with --store STORE --column store= --sum-duplicates"
                    )
                }
            }
            StoreSource::Fixed(_) if self.store.is_some() => {
                "the name comes from --store; to use an existing store, spell its ID exactly".to_owned()
            }
            StoreSource::Fixed(_) => {
                "the names come from the header; to import one location into another store, pass --store STORE --column quantity=HEADER".to_owned()
            }
        }
    }

    /// Plans again if the current record has JSON keys that no earlier one had.
    fn match_new_columns(&mut self) -> Result<(), FileError> {
        if self.source.refresh_header() {
            self.plan = match_columns(&mut self.source, self.store.as_ref())?;
        }
        Ok(())
    }

    /// Returns the outcome of a record that is rejected or skipped as a whole.
    fn outcome_of_record(&mut self) -> Option<StockOutcome> {
        let source = &self.source;
        if let Some(problem) = source.record.problem() {
            return Some(StockOutcome::Rejected(problem.to_owned()));
        }
        let line = source.record.line();
        if source.has_only_total_labels() {
            self.source.warnings.once("total row", || {
                format!("line {line} was skipped as a total row; pass --raw if its label is an ID")
            });
            return Some(StockOutcome::Skipped(TOTAL_ROW));
        }
        let rule = self.plan.skip_rules.iter().find(|rule| {
            rule.conditions.iter().all(|&(column, condition)| match condition {
                Condition::OneOf(values) => is_one_of(values, source.text(column)),
                Condition::Filled => !source.text(column).is_empty(),
            })
        })?;
        let quantity = source.text(self.plan.slots[0].quantity);
        if rule.label == PARENT && quantity.contains(|c: char| matches!(c, '1'..='9')) {
            self.source.warnings.once("parent stock", || {
                format!("line {line}: a parent product was skipped although it has stock of its own")
            });
        }
        Some(StockOutcome::Skipped(rule.label))
    }

    fn warn_of_new_counts(&mut self) {
        let source = &mut self.source;
        if let Some(&column) = self.plan.new_counts.iter().find(|column| !source.text(**column).is_empty()) {
            let (line, name) = (source.record.line(), source.header.name(column));
            source.warnings.once("new count", || {
                format!(
                    "line {line}: the column {} is filled in but was not read; to read it, pass --column quantity=HEADER",
                    quoted(name)
                )
            });
        }
    }

    fn read_slot(&mut self, slot: usize) -> Result<StockOutcome, String> {
        let (source, plan) = (&mut self.source, &self.plan);
        let slot = &plan.slots[slot];
        let quantity = source.text(slot.quantity);
        if quantity.eq_ignore_ascii_case(NOT_STOCKED) {
            return Ok(StockOutcome::Skipped(NOT_STOCKED));
        }
        if quantity.is_empty() && plan.layout.leaves_untracked_empty() {
            return Ok(StockOutcome::Skipped(UNTRACKED));
        }
        if plan.layout == Layout::Odoo
            && let StoreSource::Column(column) = slot.store
            && ODOO_VIRTUAL_LOCATIONS.iter().any(|parent| source.text(column).starts_with(*parent))
        {
            return Ok(StockOutcome::Skipped("virtual location"));
        }
        let on_hand = source.whole(slot.quantity)?;
        let item = item_column(source, plan);
        let row = StockRow {
            item: source.item(item)?,
            store: source.store(&slot.store)?,
            on_hand,
            safety_stock: filled(source, plan.safety_stock)
                .map(|column| source.unsigned(column))
                .transpose()?,
            backorder_limit: filled(source, plan.backorder_limit)
                .map(|column| source.unsigned(column))
                .transpose()?,
            low_stock_at: filled(source, plan.low_stock_at)
                .map(|column| source.unsigned(column))
                .transpose()?,
            retired: filled(source, plan.retired).map(|column| source.flag(column)).transpose()?,
        };
        warn_of_row(source, plan, on_hand);
        Ok(StockOutcome::Row(row))
    }
}

/// Plans how to read the file with its current header, and prepares `source` for that.
fn match_columns(source: &mut Source, store: Option<&StoreId>) -> Result<Plan, FileError> {
    let plan = Plan::new(&source.header, store, &|columns| source.sample(columns));
    let plan = plan.map_err(|reason| source.failure(&reason))?;
    if let Some(column) = plan.replaced_store {
        source.check_single_store(column)?;
    }
    if let Some(warning) = &plan.unread_warning {
        source.warnings.once("unread columns", || warning.clone());
    }
    source.mapping = mapping(&plan);
    source.has_three_decimals = plan.layout.writes_three_decimals();
    Ok(plan)
}

/// Returns the column that identifies the current record's item.
fn item_column(source: &mut Source, plan: &Plan) -> usize {
    let lacks_code = |_: &usize| is_one_of(&["", "n/a"], source.text(plan.item));
    let Some(fallback) = plan.item_fallback.filter(lacks_code) else { return plan.item };
    let (line, header) = (source.record.line(), &source.header);
    source.warnings.once("item fallback", || {
        let [code, other] = [plan.item, fallback].map(|column| quoted(header.name(column)));
        format!("line {line} is the first without a {code}; such items are identified by their {other}")
    });
    fallback
}

/// Returns an optional column if the current record has a value in it.
fn filled(source: &Source, column: Option<usize>) -> Option<usize> {
    column.filter(|column| !source.text(*column).is_empty())
}

fn warn_of_row(source: &mut Source, plan: &Plan, on_hand: i64) {
    let line = source.record.line();
    if plan.layout == Layout::Odoo
        && matches!(source.header.key(plan.item), "product" | "productid")
        && product_code(source.text(plan.item)).is_none()
    {
        source.warnings.once("no product code", || {
            format!("line {line}: the product is not written as \"[CODE] name\", so the whole text is its ID")
        });
    }
    for &Uncarried { column, state, consequence } in &plan.uncarried {
        let text = source.text(column);
        if text.contains(|c: char| matches!(c, '1'..='9')) || is_one_of(&["yes", "y", "true"], text) {
            source
                .warnings
                .once(state, || format!("line {line} is the first with {state} units; {consequence}"));
        }
    }
    let number = |column: usize| source.text(column).parse::<i64>().ok();
    let sum =
        plan.balance.and_then(|(available, reserved)| number(available)?.checked_add(number(reserved)?));
    if sum.is_some_and(|sum| sum != on_hand) {
        source.warnings.once("edited export", || {
            format!(
                "line {line}: onHand was read, but it is not available plus reserved; if you edited available, pass --column quantity=available"
            )
        });
    }
}

fn mapping(plan: &Plan) -> Mapping {
    let mut columns = Vec::new();
    if let StoreSource::Column(column) = plan.slots[0].store {
        columns.push((Field::Store, column, None));
    }
    columns.push((Field::Item, plan.item, None));
    columns.extend(plan.item_fallback.map(|column| (Field::Item, column, None)));
    columns.extend(plan.slots.iter().map(|slot| (Field::Quantity, slot.quantity, slot.store.fixed())));
    for (field, column) in [
        (Field::SafetyStock, plan.safety_stock),
        (Field::BackorderLimit, plan.backorder_limit),
        (Field::LowStockAt, plan.low_stock_at),
        (Field::Retired, plan.retired),
    ] {
        columns.extend(column.map(|column| (field, column, None)));
    }
    Mapping { layout: plan.layout.name(), columns }
}
