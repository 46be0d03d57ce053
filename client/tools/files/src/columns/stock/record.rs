//! Turns the current record of a stock file into rows and a catalog line, or finds why it is skipped or rejected.

use std::ops::ControlFlow;

use holdfast_model::ItemId;

use super::StockReader;
use super::cases::Cases;
use super::layout::{COMPOSITE, Condition, Layout, NOT_STOCKED, PARENT, UNTRACKED};
use super::plan::{Plan, StoreSource};
use super::subtotals::Subtotals;
use crate::FileError;
use crate::columns::baseline::{NOT_EDITED, keep_edited_row};
use crate::columns::catalog::item_in;
use crate::columns::header::{Field, key};
use crate::columns::ids::{is_one_of, product_code};
use crate::columns::lists::{check_unaltered, filled};
use crate::columns::source::{REPEATED_HEADER, Source, TOTAL_ROW, text_of};
use crate::columns::{CatalogLine, StatedDetails, StockOutcome, StockRow, units};
use crate::message::{Message, argument, codes, quoted};

/// Odoo books the other side of each sale, purchase and loss in locations under these parents, which hold no real stock.
const ODOO_VIRTUAL_LOCATIONS: [&str; 3] = ["Virtual Locations/", "Partner Locations/", "Partners/"];

/// Shops write these in place of the quantity of an item that they do not count.
const NO_QUANTITY: [&str; 7] =
    ["∞", "unlimited", "untracked", "not tracked", "ilimitado", "infinito", "sin límite"];

/// Shops write these too, but a spreadsheet's accounting format writes them for 0.
const DASHES: [&str; 6] = ["-", "--", "---", "'-", "\u{2013}", "\u{2014}"];

impl StockReader {
    /// Returns the outcome of a record that is rejected or skipped as a whole.
    pub(super) fn outcome_of_record(&mut self) -> Option<StockOutcome> {
        let source = &self.source;
        if let Some(problem) = source.record.problem() {
            return Some(StockOutcome::Rejected(codes::malformed_line(problem)));
        }
        let line = source.record.line();
        if source.has_only_total_labels() {
            self.source.warnings.once("total row", || codes::total_row(line));
            return Some(StockOutcome::Skipped(TOTAL_ROW));
        }
        let rule = self.plan.skip_rules.iter().find(|rule| {
            rule.conditions.iter().all(|&(column, condition)| match condition {
                Condition::OneOf(values) => is_one_of(values, source.text(column)),
                Condition::Filled => !source.text(column).is_empty(),
            })
        })?;
        let quantity = self.plan.quantities().next().map_or("", |column| source.text(column));
        if rule.label == PARENT && self.shares_parent_stock && has_units(quantity) {
            return Some(StockOutcome::Rejected(codes::parent_stock()));
        }
        Some(StockOutcome::Skipped(rule.label))
    }

    /// Reads the next slot of the current record.
    pub(super) fn next_outcome(&mut self) -> Result<StockOutcome, FileError> {
        let slot = self.next_slot;
        self.next_slot += 1;
        Ok(match self.read_slot(slot) {
            Ok(StockOutcome::Row(row)) if self.plan.unit.is_some() => {
                if let Some(quantity) = self.plan.slots[slot].quantity {
                    let checked = self.first_units.check(&mut self.source, quantity, &row.item);
                    checked.map_err(|reason| self.source.failure(reason))?;
                }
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
    pub(super) fn outcome_without_stock(&mut self) -> StockOutcome {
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

    pub(super) fn read_catalog(&mut self, outcome: &StockOutcome) -> Option<CatalogLine> {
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
        self.catalog.read(source, plan, item)
    }

    pub(super) fn without_alias(&self, line: CatalogLine) -> Option<CatalogLine> {
        let target = self.source.items.target(&line.item);
        if *target == line.item {
            return Some(line);
        }
        // An alias may have been a duplicate with details of its own, so only a recall applies to its target.
        let stated = line.details?;
        let details = StatedDetails { stop_sale: stated.stop_sale.clone(), ..StatedDetails::default() };
        let fault = codes::alias_details(&line.item, target);
        let faults = Vec::from_iter((*stated != details).then_some(fault));
        let details = details.stop_sale.is_some().then(|| Box::new(details));
        (details.is_some() || !faults.is_empty()).then(|| CatalogLine {
            details,
            faults,
            ..CatalogLine::new(target.clone())
        })
    }

    pub(super) fn check_new_counts(&mut self) {
        let source = &self.source;
        let is_entered = |column: &&usize| {
            let text = source.text(**column);
            text.contains(char::is_numeric) && self.plan.quantities().all(|read| source.text(read) != text)
        };
        if let Some(&column) = self.plan.new_counts.iter().find(is_entered) {
            let name = source.header.name(column);
            let [read, ignore] = [
                format!("--column {}", argument(&format!("quantity={name}"))),
                format!("--ignore-column {}", argument(name)),
            ];
            self.require(codes::unread_new_count(source.record.line(), quoted(name), read, ignore));
        }
    }

    /// Refuses the file once it has been read. The first `choice` of each kind is kept.
    fn require(&mut self, choice: Message) {
        if self.choices.iter().all(|known| known.code != choice.code) {
            self.choices.push(choice);
        }
    }

    fn read_slot(&mut self, index: usize) -> Result<StockOutcome, Message> {
        let (source, plan) = (&mut self.source, &self.plan);
        self.subtotals.resize_with(plan.slots.len(), Subtotals::default);
        let (slot, subtotals) = (&plan.slots[index], &mut self.subtotals[index]);
        let has_loose =
            plan.cases.and_then(Cases::loose).is_some_and(|it| source.text(it).contains(char::is_numeric));
        let has_dash =
            !has_loose && slot.quantity.is_some_and(|column| DASHES.contains(&source.text(column)));
        let is_zero = has_dash && self.args.import.dash_is_zero;
        if let Some(label) = slot
            .quantity
            .filter(|_| !is_zero && !has_loose)
            .and_then(|column| label_without_stock(source, plan, column))
        {
            if has_dash && !plan.layout.leaves_untracked_empty() {
                let (line, rows) = (source.record.line(), self.named_rows());
                self.dashes.extend(rows.into_iter().map(|row| (line, row)));
            }
            return Ok(StockOutcome::Skipped(label));
        }
        if plan.layout == Layout::Odoo
            && let StoreSource::Column(column) = slot.store
            && ODOO_VIRTUAL_LOCATIONS.iter().any(|parent| source.text(column).starts_with(*parent))
        {
            return Ok(StockOutcome::Skipped("virtual location"));
        }
        let line = source.record.line();
        check_unaltered(source, plan.item)?;
        let named = read_item(source, plan)?;
        if source.items.is_untracked(&named)
            || plan.catalog.tracked.is_some_and(|column| source.flag(column) == Ok(false))
        {
            return Ok(StockOutcome::Skipped(UNTRACKED));
        }
        let item = source.items.target(&named).clone();
        let alias = (named != item).then_some(named);
        if let Some(alias) = &alias {
            source.warnings.once("alias", || codes::read_as_target(line, alias, &item));
        }
        let on_hand = slot
            .quantity
            .map(|column| match plan.cases {
                _ if is_zero => Ok(0),
                Some(cases) => cases.read(source, &item),
                None => units::quantity(source, column, &item),
            })
            .transpose()?;
        if let StoreSource::Column(column) = slot.store {
            source.check_names_something(column)?;
            check_unaltered(source, column)?;
        }
        let mut row = StockRow {
            store: source.store(&slot.store)?,
            on_hand,
            off_sale: None,
            settings: plan.settings.read(source, &item)?,
            // An export of lots has a line for the units without one, which is no subtotal.
            part: self
                .review
                .lot(&source.record)
                .or_else(|| source.header.has_spelling("likelyQty").then_some(0)),
            lot: None,
            item,
            alias,
            exported: None,
        };
        keep_edited_row(source, &self.edits, slot.quantity, &mut row)?;
        if row.is_blank() && (row.alias.is_some() || row.exported.is_none()) {
            return Ok(StockOutcome::Skipped(if row.exported.is_some() { NOT_EDITED } else { "no setting" }));
        }
        let Some(quantity) = on_hand.filter(|_| row.exported.is_none()) else {
            return Ok(StockOutcome::Row(row));
        };
        let number = |column: usize| source.text(column).parse::<i64>().ok();
        let sum =
            plan.balance.and_then(|(available, reserved)| number(available)?.checked_add(number(reserved)?));
        if sum.is_some_and(|sum| sum != quantity) && !source.baselines.shows_edit_of(quantity) {
            return Err(codes::unbalanced_export());
        }
        let (on_hand, off_sale) = plan.states[index].read(source, &row.item, quantity)?;
        // This cluster knows better than its own export what it reserves and blocks.
        (row.on_hand, row.off_sale) = (Some(on_hand), off_sale.filter(|_| !source.baselines.summary.is_own));
        let is_report = plan.layout == Layout::Plain && source.doubts_labels();
        let id_column = item_column(source, plan);
        let is_subtotal =
            if is_report { subtotals.add(source, id_column, row.item.as_str(), quantity) } else { Ok(false) };
        warn_of_row(source, plan);
        match is_subtotal {
            Ok(true) => return Ok(StockOutcome::Skipped(TOTAL_ROW)),
            Ok(false) => {}
            Err(choice) => self.require(choice),
        }
        if on_hand > 0 {
            row.lot = self.plan.lots.read(&mut self.source)?;
        }
        Ok(StockOutcome::Row(row))
    }
}

/// Returns the label under which the current record is skipped, if its cell in `column` states no stock.
fn label_without_stock(source: &mut Source, plan: &Plan, column: usize) -> Option<&'static str> {
    let quantity = source.text(column);
    if quantity.eq_ignore_ascii_case(NOT_STOCKED) {
        return Some(NOT_STOCKED);
    }
    if DASHES.contains(&quantity) || is_one_of(&NO_QUANTITY, quantity) {
        let (line, quantity) = (source.record.line(), quoted(quantity));
        source.warnings.once("no quantity", || codes::no_quantity(line, quantity));
        return Some(UNTRACKED);
    }
    match quantity {
        "" if plan.layout.leaves_untracked_empty() => Some(UNTRACKED),
        "" if filled(source, plan.catalog.component).is_some_and(|column| source.text(column) != "[]") => {
            Some(COMPOSITE)
        }
        "" if plan.skips_empty => Some(NOT_STOCKED),
        _ => None,
    }
}

pub(super) fn read_item(source: &mut Source, plan: &Plan) -> Result<ItemId, Message> {
    let column = item_column(source, plan);
    item_in(source, column)
}

/// Returns the column that identifies the current record's item.
pub(super) fn item_column(source: &mut Source, plan: &Plan) -> usize {
    let lacks_code = |_: &usize| is_one_of(&["", "n/a"], source.text(plan.item));
    let Some(fallback) = plan.item_fallback.filter(lacks_code) else { return plan.item };
    let (line, header) = (source.record.line(), &source.header);
    source.warnings.once("item fallback", || {
        let [code, other] = [plan.item, fallback].map(|column| quoted(header.name(column)));
        codes::item_fallback(line, code, other)
    });
    fallback
}

fn warn_of_row(source: &mut Source, plan: &Plan) {
    let line = source.record.line();
    if plan.layout == Layout::Odoo
        && matches!(source.header.key(plan.item), "product" | "productid")
        && product_code(source.text(plan.item)).is_none()
    {
        source.warnings.once("no product code", || codes::no_product_code(line));
    }
    if plan.incoming.is_some_and(|column| has_units(source.text(column))) {
        source.warnings.once("incoming", || codes::incoming_units(line));
    }
}

fn has_units(text: &str) -> bool {
    text.contains(|c: char| matches!(c, '1'..='9'))
}

/// Returns whether any variation in WooCommerce's export takes its stock from its parent.
pub(super) fn shares_parent_stock(source: &Source, plan: &Plan) -> bool {
    let mut is_found = false;
    if let Some(column) = plan.quantities().next().filter(|_| plan.layout == Layout::WooCommerce) {
        let scanned = source.scan(|record| {
            is_found = text_of(record, column) == "parent";
            if is_found { ControlFlow::Break(()) } else { ControlFlow::Continue(()) }
        });
        is_found |= matches!(scanned, Ok(false));
    }
    is_found
}
