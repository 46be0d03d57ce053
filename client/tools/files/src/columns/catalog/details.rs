//! Reads an item's category, supplier, attributes, cost, stop-sale and minimum shelf life from the current record.

use std::collections::BTreeMap;

use holdfast_api::ItemCost;
use holdfast_model::{Cost, ItemId, MAX_SHELF_LIFE_DAYS, Metadata, Reason, Reference};
use serde_json::Value;

use super::reader::{exact_name, stored_text, tidy_name};
use crate::columns::cost::{CostColumns, left_out};
use crate::columns::header::Field;
use crate::columns::ids::is_placeholder;
use crate::columns::source::Source;
use crate::columns::stock::layout::Layout;
use crate::columns::stock::plan::Plan;
use crate::columns::{BASELINE, scaled, units};
use crate::message::{Message, codes, quoted};

/// What a record states about an item's purchasing and sale. `None` leaves a value as it is.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct StatedDetails {
    /// The group of goods.
    pub category: Option<Reference>,
    /// Who supplies the item.
    pub supplier: Option<Reference>,
    /// Pairs that replace all earlier ones.
    pub attributes: Option<Metadata>,
    /// The cost of a piece, or of one whole unit.
    pub cost: Option<Cost>,
    /// The reason for which the sale is to be stopped, or `Some(None)` if the record says that it is not stopped.
    pub stop_sale: Option<Option<Reason>>,
    /// How many days before their date the item's lots go off sale.
    pub min_shelf_life_days: Option<u32>,
}

/// Reads the details of `item`, and adds the reason for each value that is left out to `faults`.
pub fn read(source: &mut Source, plan: &Plan, item: &ItemId, faults: &mut Vec<Message>) -> StatedDetails {
    let (columns, is_exact) = (&plan.catalog, plan.layout == Layout::HoldfastCatalog);
    let [category, supplier, attributes, stop_sale] =
        [columns.category, columns.supplier, columns.attributes, columns.stop_sale]
            .map(|column| column.filter(|column| !source.text(*column).is_empty()));
    let mut label = |field: Field, column: Option<usize>| {
        let stored =
            stored_text(source, plan, item, field, column?).and_then(|text| Reference::new(text).ok());
        stored.or_else(|| usable(read_label(source, column?, is_exact), faults))
    };
    StatedDetails {
        category: label(Field::Category, category),
        supplier: label(Field::Supplier, supplier),
        attributes: attributes.and_then(|column| usable(read_attributes(source, column), faults)),
        cost: columns.cost.and_then(|columns| usable(read_cost(source, plan, columns, item), faults)),
        min_shelf_life_days: columns
            .min_shelf_life
            .and_then(|column| usable(read_days(source, column), faults)),
        stop_sale: columns.stop_sale.and_then(|column| {
            match stored_text(source, plan, item, Field::StopSale, column) {
                Some(reason) => Some(Reason::new(reason).ok()),
                None => usable(read_stop_sale(source, stop_sale?, is_exact).map(Some), faults),
            }
        }),
    }
}

fn usable<T>(read: Result<Option<T>, Message>, faults: &mut Vec<Message>) -> Option<T> {
    read.unwrap_or_else(|fault| {
        faults.push(fault);
        None
    })
}

fn text(source: &Source, column: usize, is_exact: bool) -> Result<Option<String>, Message> {
    let text = if is_exact { exact_name(source, column) } else { tidy_name(source, column) }?;
    Ok(Some(text).filter(|text| !text.is_empty()))
}

fn read_label(source: &Source, column: usize, is_exact: bool) -> Result<Option<Reference>, Message> {
    let label = text(source, column, is_exact)?.map(Reference::new).transpose();
    label.map_err(|error| left_out(source, column, error))
}

fn read_days(source: &Source, column: usize) -> Result<Option<u32>, Message> {
    let text = source.text(column);
    if text.is_empty() || is_placeholder(text) {
        return Ok(None);
    }
    let days = scaled(text, None, 0).ok().and_then(|days| u32::try_from(days).ok());
    let fault =
        || left_out(source, column, format!("expected a number of days from 0 to {MAX_SHELF_LIFE_DAYS}"));
    days.filter(|days| *days <= MAX_SHELF_LIFE_DAYS).map(Some).ok_or_else(fault)
}

/// Reads a JSON object, or a list such as `size=M; colour: red`.
fn read_attributes(source: &Source, column: usize) -> Result<Option<Metadata>, Message> {
    let text = source.unescaped(column);
    if is_placeholder(&text) {
        return Ok(None);
    }
    let pairs = if text.starts_with('{') { json_pairs(&text) } else { listed_pairs(&text) };
    let pairs = pairs.ok_or_else(|| {
        left_out(source, column, "expected pairs such as size=M; colour=red, each key once")
    })?;
    Metadata::try_from(pairs).map(Some).map_err(|error| left_out(source, column, error))
}

impl StatedDetails {
    /// Joins attributes for a cell that people read. They become a JSON object if the list would be read as other pairs.
    pub fn attribute_list(pairs: &BTreeMap<String, String>) -> String {
        let text = Vec::from_iter(pairs.iter().map(|(key, value)| format!("{key}={value}"))).join("; ");
        if listed_pairs(&text).as_ref() == Some(pairs) && !text.starts_with(['{', '\'']) {
            return text;
        }
        serde_json::json!(pairs).to_string()
    }
}

fn json_pairs(text: &str) -> Option<BTreeMap<String, String>> {
    let pair = |(key, value): (String, Value)| match value {
        Value::String(text) => Some((key, text)),
        Value::Number(_) | Value::Bool(_) => Some((key, value.to_string())),
        Value::Null | Value::Array(_) | Value::Object(_) => None,
    };
    serde_json::from_str::<BTreeMap<String, Value>>(text).ok()?.into_iter().map(pair).collect()
}

fn listed_pairs(text: &str) -> Option<BTreeMap<String, String>> {
    let mut parts: Vec<&str> =
        text.split([';', '|', '\n']).map(str::trim).filter(|part| !part.is_empty()).collect();
    // A comma separates pairs only if a pair follows each one, because a value may have a decimal comma.
    if parts.len() == 1 && text.split(',').all(|part| part.contains(['=', ':'])) {
        parts = text.split(',').collect();
    }
    let mut pairs = BTreeMap::new();
    for part in parts {
        let (key, value) = part.split_once('=').or_else(|| part.split_once(':'))?;
        if pairs.insert(key.trim().to_owned(), value.trim().to_owned()).is_some() {
            return None;
        }
    }
    Some(pairs)
}

fn read_stop_sale(source: &Source, column: usize, is_exact: bool) -> Result<Option<Reason>, Message> {
    let says_none =
        ["none", "ninguno", "ninguna", "nenhum"].contains(&source.text(column).to_lowercase().as_str());
    if says_none || source.flag(column) == Ok(false) {
        return Ok(None);
    }
    let in_json = serde_json::from_str::<Value>(source.text(column)).ok();
    let reason = match in_json.as_ref().and_then(|stop| stop["reason"].as_str()) {
        Some(reason) => Some(reason.to_owned()),
        None if source.flag(column).is_ok() => Some(source.text(column).to_owned()),
        None => text(source, column, is_exact)?,
    };
    reason.map(Reason::new).transpose().map_err(|error| left_out(source, column, error))
}

fn read_cost(
    source: &mut Source,
    plan: &Plan,
    columns: CostColumns,
    item: &ItemId,
) -> Result<Option<Cost>, Message> {
    let (column, line) = (columns.cost, source.record.line());
    if let Ok(cost) = serde_json::from_str::<ItemCost>(source.text(column)) {
        return Ok(Some(cost.into()));
    }
    let is_own = matches!(plan.layout, Layout::Holdfast | Layout::HoldfastCatalog)
        || source.header.has_spelling(BASELINE);
    if !columns.is_stated(source, is_own) {
        return Ok(None);
    }
    let Some(currency) = columns.currency(source, item)? else {
        // A price list must not seem to have replaced the cost that stays.
        if plan.slots.is_empty() && source.items.has_cost(item) {
            return Err(left_out(
                source,
                column,
                "it has no currency; add a currency column, or pass --currency",
            ));
        }
        source.warnings.once("no currency", || codes::no_currency(line));
        return Ok(None);
    };
    if let Some((stated, unit)) =
        plan.unit.and_then(|column| units::stated(source, column)).zip(source.items.unit_of(item))
        && unit.is_measure()
        && !units::is_name_of(unit, stated)
    {
        let why = format!("the line is in {}, and the cost of {item} is per {}", quoted(stated), unit.name());
        return Err(left_out(source, column, why));
    }
    let pieces = plan.unit.map_or(Ok(1), |column| units::pieces_per_unit(source, column, item))?;
    columns.read(source, item, currency, pieces, plan.layout == Layout::HoldfastCatalog).map(Some)
}
