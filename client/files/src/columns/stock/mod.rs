//! Reads the rows of a stock file for `import`.

pub mod candidates;
pub mod layout;
pub mod locations;
pub mod plan;
pub mod sales_log;

use std::collections::HashMap;
use std::path::Path;

use holdfast_model::{ItemId, StoreId, Unit};
use indicatif::ProgressBar;
use serde_json::Value;

use self::candidates::{is_catalog_header, is_header};
use self::layout::{COMPOSITE, Condition, Layout, NOT_STOCKED, PARENT, UNTRACKED};
use self::plan::{Plan, StoreSource, Uncarried};
use self::sales_log::SalesLogCheck;
use super::StatedDetails;
use super::catalog::CatalogReader;
use super::header::{Field, Header, key};
use super::ids::{is_one_of, product_code};
use super::lists::filled;
use super::source::{Mapping, REPEATED_HEADER, Source, TOTAL_ROW};
use super::units::{self, FirstUnits};
use super::warnings::quoted;
use super::{CatalogLine, KnownItems, StockArgs, StockLine, StockOutcome, StockRow};
use crate::FileError;

/// Odoo books the other side of each sale, purchase and loss in locations under these parents, which hold no real stock.
const ODOO_VIRTUAL_LOCATIONS: [&str; 3] = ["Virtual Locations/", "Partner Locations/", "Partners/"];

/// What shops write in place of the quantity of an item that they do not count.
const NO_QUANTITY: [&str; 13] = [
    "-",
    "--",
    "---",
    "'-",
    "\u{2013}",
    "\u{2014}",
    "∞",
    "unlimited",
    "untracked",
    "not tracked",
    "ilimitado",
    "infinito",
    "sin límite",
];

/// Streams the rows of a stock file in any supported format and layout.
pub struct StockReader {
    source: Source,
    plan: Plan,
    args: StockArgs,
    catalog: CatalogReader,
    first_units: FirstUnits,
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
            && !is_catalog_header(&source.header)
            && source.can_reread()
            && let Ok(other) = Source::open(path, args, is_catalog_header, bar)
            && is_catalog_header(&other.header)
        {
            source = other;
        }
        let is_checked = !args.import.as_stock && !args.import.catalog_only;
        let sales_check = if is_checked { SalesLogCheck::start(&source)? } else { None };
        let plan = match_columns(&mut source, args)?;
        source.id_rules.trusts_text |=
            matches!(plan.layout, Layout::Holdfast | Layout::HoldfastCatalog) && !source.is_spreadsheet();
        Ok(Self {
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

    /// Returns each item whose stock is stated as a weight, a volume or a length, with its first line and a unit for it. There are
    /// none if all such stock is whole, because the file then needs no units, or if the file is a pipe, which cannot be read ahead.
    ///
    /// # Errors
    /// Fails if the file cannot be read.
    pub fn needed_units(&self) -> Result<HashMap<ItemId, (u64, Unit)>, FileError> {
        let (mut found, mut has_fraction) = (HashMap::new(), false);
        let in_header = self.plan.slots.first().and_then(|slot| units::stated(&self.source, slot.quantity));
        if (self.plan.unit.is_none() && in_header.is_none())
            || self.plan.slots.is_empty()
            || self.args.import.no_catalog
            || self.source.has_whole_numbers
            || !self.source.can_reread()
        {
            return Ok(found);
        }
        let Self { mut source, plan, .. } =
            Self::open(self.source.path(), &self.args, &ProgressBar::hidden())?;
        while source.advance()? {
            let unit = units::stated(&source, plan.slots[0].quantity).and_then(units::measure);
            let is_readable = source.record.problem().is_none();
            if let (Some(unit), true, Ok(item)) = (unit, is_readable, read_item(&mut source, &plan)) {
                has_fraction |= plan.slots.iter().any(|slot| {
                    source.whole(slot.quantity).is_err()
                        && source.scaled(slot.quantity, unit.decimals()).is_ok()
                });
                found.entry(item).or_insert((source.record.line(), unit));
            }
        }
        Ok(if has_fraction { found } else { HashMap::new() })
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
                self.sales_check.take().map(|check| check.finish(&self.source)).transpose()?;
                return Ok(None);
            }
            if let Some(check) = &mut self.sales_check {
                check.add(&self.source.record);
            }
            self.next_slot = usize::MAX;
            self.match_new_columns()?;
            let outcome = match self.outcome_of_record() {
                Some(outcome) => outcome,
                None if self.is_catalog_only() => self.outcome_without_stock(),
                None => {
                    self.warn_of_new_counts();
                    self.next_slot = 0;
                    self.next_outcome()?
                }
            };
            catalog = self.read_catalog(&outcome);
            // Whether a shop counts an item's stock does not matter to the catalog.
            if self.is_catalog_only() && catalog.is_some() { StockOutcome::CatalogOnly } else { outcome }
        };
        Ok(Some(StockLine { line: self.source.record.line(), outcome, catalog }))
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
            let item = source.items.target(&item).clone();
            slots.iter().filter_map(|slot| Some((source.store(&slot.store).ok()?, item.clone()))).collect()
        })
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
    pub fn warnings(&self) -> &[String] {
        self.source.warnings.texts()
    }

    /// Returns the stores that are named after columns which may not be locations. An import must not create them.
    pub fn doubtful_stores(&self) -> Vec<StoreId> {
        let slots = self.plan.slots.iter().filter(|slot| self.plan.doubtful.contains(&slot.quantity));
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
        let quantity = self.plan.slots.first().map_or("", |slot| source.text(slot.quantity));
        if rule.label == PARENT && quantity.contains(|c: char| matches!(c, '1'..='9')) {
            self.source.warnings.once("parent stock", || {
                format!("line {line}: a parent product was skipped although it has stock of its own")
            });
        }
        Some(StockOutcome::Skipped(rule.label))
    }

    /// Reads the next slot of the current record.
    fn next_outcome(&mut self) -> Result<StockOutcome, FileError> {
        let slot = self.next_slot;
        self.next_slot += 1;
        Ok(match self.read_slot(slot) {
            Ok(StockOutcome::Row(row)) if self.plan.unit.is_some() => {
                let checked =
                    self.first_units.check(&mut self.source, self.plan.slots[slot].quantity, &row.item);
                checked.map_err(|reason| self.source.failure(&reason))?;
                StockOutcome::Row(row)
            }
            Ok(outcome) => outcome,
            Err(reason) => match self.source.non_data_label()? {
                Some(label) => {
                    self.next_slot = usize::MAX;
                    StockOutcome::Skipped(label)
                }
                None => StockOutcome::Rejected(reason),
            },
        })
    }

    /// Returns the outcome of a catalog file's record, for the case that it has nothing for the catalog.
    fn outcome_without_stock(&mut self) -> StockOutcome {
        let source = &mut self.source;
        let is_header =
            |(_, column, _): &(Field, usize, _)| key(source.text(*column)) == source.header.key(*column);
        if source.mapping.columns.iter().all(is_header) {
            return StockOutcome::Skipped(REPEATED_HEADER);
        }
        let is_blank = source.mapping.columns.iter().all(|(_, column, _)| source.text(*column).is_empty());
        match read_item(source, &self.plan) {
            Err(reason) if !is_blank => StockOutcome::Rejected(reason),
            _ => StockOutcome::Skipped("nothing for the catalog"),
        }
    }

    fn read_catalog(&mut self, outcome: &StockOutcome) -> Option<CatalogLine> {
        let (source, plan) = (&mut self.source, &self.plan);
        if plan.catalog.is_empty() && !plan.reads_name_from_item {
            return None;
        }
        // Magento repeats a product for each translation.
        let is_translation = plan.layout == Layout::MagentoProducts
            && filled(source, source.header.position("storeviewcode")).is_some();
        if source.record.problem().is_some() {
            return self.catalog.interrupt();
        }
        if is_translation || matches!(outcome, StockOutcome::Skipped(TOTAL_ROW | REPEATED_HEADER | PARENT)) {
            return None;
        }
        let item = item_column(source, plan);
        let line = self.catalog.read(source, plan, item)?;
        let target = source.items.target(&line.item);
        if *target == line.item {
            return Some(line);
        }
        // An alias may have been a duplicate with details of its own, so only a recall applies to its target.
        let stated = line.details?;
        let details = StatedDetails { stop_sale: stated.stop_sale.clone(), ..StatedDetails::default() };
        let fault = format!(
            "the details of {} were left out, because it has been merged; state them for {target}",
            line.item
        );
        let faults = Vec::from_iter((*stated != details).then_some(fault));
        let details = details.stop_sale.is_some().then(|| Box::new(details));
        (details.is_some() || !faults.is_empty()).then(|| CatalogLine {
            details,
            faults,
            ..CatalogLine::new(target.clone())
        })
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
        if quantity.is_empty()
            && !plan.layout.leaves_untracked_empty()
            && filled(source, plan.catalog.component).is_some_and(|column| source.text(column) != "[]")
        {
            return Ok(StockOutcome::Skipped(COMPOSITE));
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
        let line = source.record.line();
        if is_one_of(&NO_QUANTITY, quantity) {
            let quantity = quoted(quantity);
            source.warnings.once("no quantity", || {
                format!("line {line}: the quantity {quantity} was taken to mean that stock is not tracked; write 0 if there is none")
            });
            return Ok(StockOutcome::Skipped(UNTRACKED));
        }
        let named = read_item(source, plan)?;
        if source.items.is_untracked(&named)
            || plan.catalog.tracked.is_some_and(|column| source.flag(column) == Ok(false))
        {
            return Ok(StockOutcome::Skipped(UNTRACKED));
        }
        let item = source.items.target(&named).clone();
        let alias = (named != item).then_some(named);
        if let Some(alias) = &alias {
            source.warnings.once("alias", || {
                format!("line {line}: {alias} was read as {item}, into which it has been merged")
            });
        }
        let on_hand = units::quantity(source, slot.quantity, &item)?;
        if let StoreSource::Column(column) = slot.store {
            source.check_names_something(column)?;
        }
        let level = |source: &mut Source, column| {
            filled(source, column).map(|column| units::unsigned(source, column, &item)).transpose()
        };
        let row = StockRow {
            store: source.store(&slot.store)?,
            on_hand,
            safety_stock: level(source, plan.safety_stock)?
                .map(|units| without_planned_buffer(source, plan, units)),
            backorder_limit: level(source, plan.backorder_limit)?,
            low_stock_at: level(source, plan.low_stock_at)?,
            item,
            alias,
            retired: filled(source, plan.retired).map(|column| source.flag(column)).transpose()?,
        };
        warn_of_row(source, plan, on_hand);
        Ok(StockOutcome::Row(row))
    }
}

/// Plans how to read the file with its current header, and prepares `source` for that.
fn match_columns(source: &mut Source, args: &StockArgs) -> Result<Plan, FileError> {
    let plan = Plan::new(&source.header, args, &|columns| source.sample(columns));
    let plan = plan.map_err(|reason| source.failure(&reason))?;
    if let Some(column) = plan.replaced_store {
        source.check_single_store(column)?;
    }
    if let Some(warning) = &plan.unread_warning {
        source.warnings.once("unread columns", || warning.clone());
    }
    if let Some(doubt) = &plan.catalog.doubt {
        source.warnings.once("catalog columns", || doubt.clone());
    }
    source.mapping = mapping(&plan);
    source.has_three_decimals = plan.layout.writes_three_decimals();
    // Every export of rows has these columns, also that of a past time.
    source.has_whole_numbers |= plan.layout == Layout::Holdfast
        || ["storeId", "itemId", "reserved", "onHand"].iter().all(|name| source.header.has_spelling(name));
    Ok(plan)
}

fn read_item(source: &mut Source, plan: &Plan) -> Result<ItemId, String> {
    let column = item_column(source, plan);
    source.check_names_something(column)?;
    source.item(column)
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

/// A planned safety stock that comes back unedited must not become the row's minimum.
fn without_planned_buffer(source: &Source, plan: &Plan, safety_stock: u64) -> u64 {
    let number = |column: usize| source.text(column).parse::<u64>().ok();
    let unedited = plan.planned.filter(|&(planned, _)| number(planned) == Some(safety_stock));
    safety_stock.saturating_sub(unedited.and_then(|(_, buffer)| number(buffer)).unwrap_or(0))
}

fn mapping(plan: &Plan) -> Mapping {
    let mut columns = Vec::new();
    if let Some(&StoreSource::Column(column)) = plan.slots.first().map(|slot| &slot.store) {
        columns.push((Field::Store, column, None));
    }
    columns.push((Field::Item, plan.item, None));
    columns.extend(plan.item_fallback.map(|column| (Field::Item, column, None)));
    columns.extend(plan.slots.iter().map(|slot| (Field::Quantity, slot.quantity, slot.store.fixed())));
    for (field, column) in [
        (Field::Unit, plan.unit),
        (Field::SafetyStock, plan.safety_stock),
        (Field::BackorderLimit, plan.backorder_limit),
        (Field::LowStockAt, plan.low_stock_at),
        (Field::Retired, plan.retired),
    ] {
        columns.extend(column.map(|column| (field, column, None)));
    }
    columns.extend(plan.catalog.fields().into_iter().map(|(field, column)| (field, column, None)));
    Mapping { layout: plan.layout.name(), columns }
}
