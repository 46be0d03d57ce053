//! Turns the current record of a stock file into rows and a catalog line, or finds why it is skipped or rejected.

use holdfast_model::ItemId;

use super::StockReader;
use super::layout::{COMPOSITE, Condition, Layout, NOT_STOCKED, PARENT, UNTRACKED};
use super::plan::{Plan, StoreSource, Uncarried};
use super::subtotals::Subtotals;
use crate::FileError;
use crate::columns::baseline::{NOT_EDITED, keep_edited_row};
use crate::columns::catalog::item_in;
use crate::columns::header::{Field, key};
use crate::columns::ids::{is_one_of, product_code};
use crate::columns::lists::filled;
use crate::columns::source::{REPEATED_HEADER, Source, TOTAL_ROW};
use crate::columns::{CatalogLine, StatedDetails, StockOutcome, StockRow, units};
use crate::message::{Message, codes, quoted};

/// Odoo books the other side of each sale, purchase and loss in locations under these parents, which hold no real stock.
const ODOO_VIRTUAL_LOCATIONS: [&str; 3] = ["Virtual Locations/", "Partner Locations/", "Partners/"];

/// Shops write these in place of the quantity of an item that they do not count.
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
        if rule.label == PARENT && quantity.contains(|c: char| matches!(c, '1'..='9')) {
            self.source.warnings.once("parent stock", || codes::parent_stock(line));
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

    pub(super) fn warn_of_new_counts(&mut self) {
        let source = &mut self.source;
        if let Some(&column) = self.plan.new_counts.iter().find(|column| !source.text(**column).is_empty()) {
            let (line, name) = (source.record.line(), source.header.name(column));
            source.warnings.once("new count", || codes::unread_new_count(line, quoted(name)));
        }
    }

    fn read_slot(&mut self, slot: usize) -> Result<StockOutcome, Message> {
        let (source, plan) = (&mut self.source, &self.plan);
        self.subtotals.resize_with(plan.slots.len(), Subtotals::default);
        let (slot, subtotals) = (&plan.slots[slot], &mut self.subtotals[slot]);
        if let Some(label) = slot.quantity.and_then(|column| label_without_stock(source, plan, column)) {
            return Ok(StockOutcome::Skipped(label));
        }
        if plan.layout == Layout::Odoo
            && let StoreSource::Column(column) = slot.store
            && ODOO_VIRTUAL_LOCATIONS.iter().any(|parent| source.text(column).starts_with(*parent))
        {
            return Ok(StockOutcome::Skipped("virtual location"));
        }
        let line = source.record.line();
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
        let on_hand = slot.quantity.map(|column| units::quantity(source, column, &item)).transpose()?;
        if let StoreSource::Column(column) = slot.store {
            source.check_names_something(column)?;
        }
        let mut row = StockRow {
            store: source.store(&slot.store)?,
            on_hand,
            settings: plan.settings.read(source, &item)?,
            lot: self.review.lot(&source.record),
            item,
            alias,
            exported: None,
        };
        keep_edited_row(source, &self.edits, slot.quantity, &mut row)?;
        if row.is_blank() && (row.alias.is_some() || row.exported.is_none()) {
            return Ok(StockOutcome::Skipped(if row.exported.is_some() { NOT_EDITED } else { "no setting" }));
        }
        if let Some((column, on_hand)) = slot.quantity.zip(on_hand).filter(|_| row.exported.is_none()) {
            let is_report = plan.layout == Layout::Plain && source.doubts_labels();
            let id_column = item_column(source, plan);
            if is_report && subtotals.add(source, id_column, row.item.as_str(), on_hand) {
                return Ok(StockOutcome::Skipped(TOTAL_ROW));
            }
            warn_of_row(source, plan, on_hand);
            self.expiries.check(source, column, &row);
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
    if is_one_of(&NO_QUANTITY, quantity) {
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

fn warn_of_row(source: &mut Source, plan: &Plan, on_hand: i64) {
    let line = source.record.line();
    if plan.layout == Layout::Odoo
        && matches!(source.header.key(plan.item), "product" | "productid")
        && product_code(source.text(plan.item)).is_none()
    {
        source.warnings.once("no product code", || codes::no_product_code(line));
    }
    for &Uncarried { column, state, warning } in &plan.uncarried {
        let text = source.text(column);
        if text.contains(|c: char| matches!(c, '1'..='9'))
            || is_one_of(&["yes", "y", "true", "s", "si", "sí", "sim", "x"], text)
        {
            source.warnings.once(state, || warning(line));
        }
    }
    let number = |column: usize| source.text(column).parse::<i64>().ok();
    let sum =
        plan.balance.and_then(|(available, reserved)| number(available)?.checked_add(number(reserved)?));
    if sum.is_some_and(|sum| sum != on_hand) {
        source.warnings.once("edited export", || codes::unbalanced_export(line));
    }
}
