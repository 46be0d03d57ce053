//! Reads the rows of a stock file for `import`.

pub mod candidates;
mod cases;
pub mod layout;
pub mod locations;
mod matching;
mod off_sale;
pub mod plan;
pub mod read_ahead;
mod record;
pub mod sales_log;
mod settings;
mod subtotals;

use std::path::Path;

use holdfast_model::{ItemId, StoreId};
use indicatif::ProgressBar;
use serde_json::Value;

use self::candidates::{is_catalog_header, is_header, is_other_header};
use self::layout::Layout;
use self::matching::{goods_document, match_columns};
use self::plan::{Plan, StoreSource};
use self::record::{item_column, shares_parent_stock};
use self::sales_log::SalesLogCheck;
use self::subtotals::Subtotals;
use super::baseline::{
    BASELINE, BaselineSummary, Baselines, NOT_EDITED, RowColumns, keep_edited_entry, keep_edited_name,
};
use super::catalog::CatalogReader;
use super::header::Header;
use super::meaning::FileKind;
use super::meaning::review::Review;
use super::source::{NOT_SELECTED, Source, TOTAL_ROW};
use super::units::FirstUnits;
use super::words::{SUPPLIER, SUPPLIER_ES_PT};
use super::{CatalogLine, KnownItems, StockArgs, StockLine, StockOutcome};
use crate::FileError;
use crate::message::{Message, quoted};

/// Streams the rows of a stock file in any supported format and layout.
pub struct StockReader {
    source: Source,
    plan: Plan,
    args: StockArgs,
    catalog: CatalogReader,
    first_units: FirstUnits,
    review: Review,
    shares_parent_stock: bool,
    /// What the lines so far leave open.
    choices: Vec<Message>,
    /// The rows that were skipped for a dash in place of their quantity, each with its line.
    pub dashes: Vec<(u64, (StoreId, ItemId))>,
    /// The sums of each slot since the last total row.
    subtotals: Vec<Subtotals>,
    edits: RowColumns,
    /// Set for a pipe, which can be judged only once it has been read.
    sales_check: Option<SalesLogCheck>,
    /// The slot of the current record to read next. The record is finished if there is no such slot.
    next_slot: usize,
}

impl StockReader {
    /// Opens a file and matches its columns. The progress bar `bar` tracks the bytes read.
    ///
    /// # Errors
    /// Fails if the file cannot be read or is a sales log, if a required column is missing, or if several columns compete for a field.
    pub fn open(path: &Path, args: &StockArgs, bar: &ProgressBar) -> Result<Self, FileError> {
        let qualifies: fn(&Header) -> bool =
            if args.import.catalog_only { is_catalog_header } else { is_header };
        let mut source = Source::open(path, args, qualifies, bar)?;
        // Only a file without a table of stock is searched for a table of items, so that a workbook may have both.
        if !qualifies(&source.header)
            && !is_other_header(&source.header)
            && source.can_reread()
            && let Ok(other) = Source::open(path, args, is_other_header, bar)
            && is_other_header(&other.header)
        {
            source = other;
        }
        let is_checked = !args.import.as_stock && !args.import.catalog_only;
        let sales_check = match is_checked.then(|| SalesLogCheck::start(&source)).transpose() {
            Ok(check) => check.flatten(),
            // An order has a number and a date too, but it also names a supplier.
            Err(refusal) if source.header.has(SUPPLIER) || source.header.has(SUPPLIER_ES_PT) => {
                source.mapping = candidates::likeliest(&source.header, args.store.is_some());
                let document =
                    goods_document(&source, &Review::of_whole_file(&source, FileKind::Stock), args);
                return Err(document.map_or(refusal, |document| source.failure(document)));
            }
            Err(refusal) => return Err(refusal),
        };
        let plan = match_columns(&mut source, args)?;
        source.is_import = true;
        source.id_rules.trusts_text |=
            matches!(plan.layout, Layout::Holdfast | Layout::HoldfastCatalog) && !source.is_spreadsheet();
        Ok(Self {
            review: Review::new(&source, FileKind::Stock),
            shares_parent_stock: shares_parent_stock(&source, &plan),
            choices: Vec::new(),
            dashes: Vec::new(),
            subtotals: Vec::new(),
            edits: plan.row_columns(&source.header),
            source,
            plan,
            args: args.clone(),
            catalog: CatalogReader::default(),
            first_units: FirstUnits::default(),
            sales_check,
            next_slot: usize::MAX,
        })
    }

    /// Gives access to what the reader knows of the catalog, which is nothing until the caller fills it in.
    pub fn known_items(&mut self) -> &mut KnownItems {
        &mut self.source.items
    }

    /// Gives access to the comparison with an export's baseline, which is off until the caller names the cluster.
    pub fn baselines(&mut self) -> &mut Baselines {
        &mut self.source.baselines
    }

    /// Returns what the baselines of the lines so far have shown.
    pub fn baseline_summary(&self) -> BaselineSummary {
        self.source.baselines.summary
    }

    /// Returns whether the file is an export of rows or a download of the back office, and has no baseline.
    pub fn lacks_baseline(&self) -> bool {
        let header = &self.source.header;
        let is_download = header.has("forsale paravender") && header.has("incoming encamino acaminho");
        (self.plan.layout == Layout::Holdfast || is_download) && !header.has_spelling(BASELINE)
    }

    /// Returns the label and the number of the lines that `--only` has left out.
    pub fn not_selected(&self) -> (&'static str, u64) {
        (NOT_SELECTED, self.source.filter.left_out)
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
        let mut catalog = None;
        let outcome = if self.next_slot < self.plan.slots.len() {
            self.next_outcome()?
        } else {
            if !self.source.advance()? {
                return self.finish().map(|()| None);
            }
            if let Some(check) = &mut self.sales_check {
                check.add(&self.source.record);
            }
            self.next_slot = usize::MAX;
            self.match_new_columns()?;
            let mut outcome = match self.outcome_of_record() {
                Some(outcome) => outcome,
                None if self.is_catalog_only() => {
                    self.review.add(&self.source.record);
                    self.outcome_without_stock()
                }
                None => {
                    self.check_new_counts();
                    self.review.add(&self.source.record);
                    self.next_slot = 0;
                    self.next_outcome()?
                }
            };
            catalog = self.read_catalog(&outcome);
            if let Some(line) = catalog.as_mut().filter(|_| self.is_catalog_only()) {
                match keep_edited_entry(&mut self.source, line) {
                    Ok(false) => {}
                    Ok(true) => {
                        if *line == CatalogLine::new(line.item.clone()) {
                            (catalog, outcome) = (None, StockOutcome::Skipped(NOT_EDITED));
                        }
                    }
                    Err(reason) => (catalog, outcome) = (None, StockOutcome::Rejected(reason)),
                }
            }
            if !self.is_catalog_only() {
                catalog = catalog.and_then(|line| keep_edited_name(&mut self.source, line));
            }
            catalog = catalog.and_then(|line| self.without_alias(line));
            // Whether a shop counts an item's stock does not matter to the catalog.
            if self.is_catalog_only() && catalog.is_some() { StockOutcome::CatalogOnly } else { outcome }
        };
        if outcome == StockOutcome::Skipped(TOTAL_ROW) {
            self.subtotals.clear();
            self.next_slot = usize::MAX;
        }
        Ok(Some(StockLine { line: self.source.record.line(), outcome, catalog }))
    }

    /// Judges the file as a whole, once it has been read.
    fn finish(&mut self) -> Result<(), FileError> {
        self.sales_check.take().map(|check| check.finish(&self.source)).transpose()?;
        if self.has_quantities() {
            self.source.require(Vec::from_iter(goods_document(&self.source, &self.review, &self.args)))?;
        }
        let mut choices = self.review.choices(&mut self.source, self.args.import.intent);
        // An entry is the same in every store, on every date and in every state.
        choices.retain(|choice| !self.is_catalog_only() || choice.code == "unused_variants");
        choices.append(&mut self.choices);
        self.source.require(choices)
    }

    /// Returns the item that the last result is about, if its ID can be read.
    pub fn named_item(&mut self) -> Option<ItemId> {
        let (plan, has_lot) = (&self.plan, self.review.lot(&self.source.record).is_some());
        let read = |source: &mut Source| {
            let column = item_column(source, plan);
            let item = source.item(column).ok()?;
            // The lot of a misspelt ID is missing from the item that is meant.
            let meant = source.look_alike(&item).filter(|_| has_lot).unwrap_or(&item);
            Some(source.items.target(meant).clone())
        };
        // A report may name an item only beside its first lot.
        let is_further_lot = self.source.text(plan.item).is_empty() && has_lot;
        if is_further_lot && plan.layout == Layout::Plain {
            self.source.with_previous(read)
        } else {
            self.source.quietly(read)
        }
    }

    /// Returns the store that the last result is about, if that is certain.
    pub fn named_store(&mut self) -> Option<StoreId> {
        let is_malformed = self.source.record.problem().is_some();
        let slot = match &self.plan.slots[..] {
            [only] => only,
            slots => slots.get(self.next_slot.checked_sub(1)?)?,
        };
        if let StoreSource::Column(column) = slot.store {
            // A stray separator shifts the cells after it. If the item can be read, none stands before the cell next to it.
            let may_be_shifted = is_malformed && column > self.plan.item + 1;
            self.source.check_names_something(column).ok().filter(|()| !may_be_shifted)?;
        }
        self.source.quietly(|source| source.store(&slot.store)).ok()
    }

    /// Hashes the last result's line. Lines that differ only in the catalog's columns state the same stock, and have the same hash.
    pub fn line_digest(&self) -> u64 {
        self.source.digest(|field| field != super::Field::Unit && super::Field::CATALOG.contains(&field))
    }

    /// The value of `--drop-duplicates`.
    pub fn drops_duplicates(&self) -> bool {
        self.args.import.drop_duplicates
    }

    /// Returns the rows that the last result is about, even if it was skipped or rejected. Those whose IDs cannot be read are missing.
    pub fn named_rows(&mut self) -> Vec<(StoreId, ItemId)> {
        if self.source.record.problem().is_some() {
            return Vec::new();
        }
        let plan = &self.plan;
        // A record that was skipped as a whole has no current slot.
        let slots = plan.slots.get(self.next_slot.saturating_sub(1)..self.next_slot).unwrap_or(&plan.slots);
        self.source.quietly(|source| {
            let column = item_column(source, plan);
            let Ok(item) = source.item(column) else { return Vec::new() };
            let item = source.items.target(source.look_alike(&item).unwrap_or(&item)).clone();
            slots.iter().filter_map(|slot| Some((source.store(&slot.store).ok()?, item.clone()))).collect()
        })
    }

    /// Returns whether the file states stock, and not only settings or catalog entries.
    pub fn has_quantities(&self) -> bool {
        self.plan.quantities().next().is_some()
    }

    /// Returns the name of the column of expiry dates, if one is read.
    pub fn expiry_column(&self) -> Option<&str> {
        self.source
            .mapping
            .columns_of(&[super::Field::ExpiresOn])
            .next()
            .map(|at| self.source.header.name(at))
    }

    /// Returns whether only names, barcodes and kits are read.
    pub fn is_catalog_only(&self) -> bool {
        self.plan.slots.is_empty()
    }

    /// Returns the record of the last result as it is written in the file.
    pub fn record_text(&self) -> String {
        self.source.record.text()
    }

    /// Returns how many of the records read so far span several lines.
    pub fn multiline_records(&self) -> u64 {
        self.source.multiline_records()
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
    pub fn warnings(&self) -> &[Message] {
        self.source.warnings.messages()
    }

    /// Returns the stores that are named after columns which may not be locations. An import must not create them.
    pub fn doubtful_stores(&self) -> Vec<StoreId> {
        let slots = self
            .plan
            .slots
            .iter()
            .filter(|slot| slot.quantity.is_some_and(|column| self.plan.doubtful.contains(&column)));
        slots.filter_map(|slot| slot.store.fixed()).collect()
    }

    /// Says where the stores' names come from, and how to import into other stores.
    pub fn store_hint(&self) -> String {
        let header = &self.source.header;
        let Some(slot) = self.plan.slots.first() else { return String::new() };
        match slot.store {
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
            StoreSource::Fixed(_) if self.args.store.is_some() => {
                "the name comes from --store; to use an existing store, spell its ID exactly".to_owned()
            }
            StoreSource::Fixed(_) => {
                "the names come from the header; to read only some, pass --location NAME for each; to import one location into another store, pass --store STORE --column quantity=HEADER".to_owned()
            }
        }
    }

    /// Plans again if the current record has JSON keys that no earlier one had.
    fn match_new_columns(&mut self) -> Result<(), FileError> {
        if self.source.refresh_header() {
            self.plan = match_columns(&mut self.source, &self.args)?;
            self.review = Review::new(&self.source, FileKind::Stock);
            self.edits = self.plan.row_columns(&self.source.header);
        }
        Ok(())
    }
}
