//! The baselines of catalog entries and of stores. Their values are hashes, and 0 stands for an empty cell.

use holdfast_api::{CatalogItem, StoreEntry, time};
use holdfast_model::{Cost, Quantity, Reason, Seq, UtcMillis};
use serde::Serialize;
use serde_json::json;

use super::restore::Recorded;
use super::{Baseline, Comparison, ExportPoint, as_saved, compare, digest};
use crate::columns::header::Field;
use crate::columns::source::Source;
use crate::columns::{CatalogLine, StatedDetails, StoreLine};
use crate::message::{Message, codes};
use crate::money;

/// These lists have no history, so two exports of the same state are equal.
pub(super) const NO_POINT: ExportPoint = ExportPoint { at: UtcMillis(0), seq: Seq(0) };

/// The fields of an entry in the order of their values, which is a file format.
const ENTRY_FIELDS: [Field; 11] = [
    Field::Name,
    Field::Code,
    Field::Tracked,
    Field::Category,
    Field::Supplier,
    Field::Cost,
    Field::Unit,
    Field::Attributes,
    Field::Component,
    Field::StopSale,
    Field::MinShelfLife,
];

fn hash(value: Option<impl Serialize>) -> i64 {
    value.map_or(0, |value| digest(&serde_json::to_string(&value).expect("it has string keys")).max(1))
}

/// Hashes a cost as its cell shows it. Existing exports have the hash of the bare amount for a cost in whole minor units.
fn cost_hash(cost: Cost) -> i64 {
    let cost = money::as_written(cost);
    if cost.is_exact() { hash(Some((cost.amount(), cost.per()))) } else { hash(Some(cost.amount())) }
}

pub(super) fn label_hash(text: &str) -> i64 {
    hash(Some(as_saved(text)))
}

/// How the baseline of an entry or of a store, whose name comes first too, records the cell of `field`.
pub(super) fn recorded(baseline: &Baseline, field: Field) -> Option<Recorded> {
    let hash_of: Option<fn(&str) -> i64> = match field {
        Field::Name | Field::Category | Field::Supplier => Some(label_hash),
        Field::StopSale => Some(|reason| hash(Some(reason))),
        _ => None,
    };
    let index = ENTRY_FIELDS.iter().position(|it| *it == field && field != Field::Tracked)?;
    Some(Recorded { owner: baseline.item, hash: baseline.value(index), hash_of })
}

/// The exported cells of an entry, each with its value in the baseline.
pub(super) fn entry_cells(entry: &CatalogItem) -> impl Iterator<Item = (i64, String)> {
    let cells = [
        entry.name.as_ref().map(ToString::to_string),
        Some(json!(entry.codes).to_string()),
        None,
        entry.category.as_ref().map(ToString::to_string),
        entry.supplier.as_ref().map(ToString::to_string),
        entry.exact().map(money::cost_decimal),
        entry.unit.as_ref().map(|unit| unit.name().to_owned()),
        Some(json!(entry.attributes).to_string()),
        Some(json!(entry.components).to_string()),
        entry.stop_sale.as_ref().map(|stop| stop.reason.clone()),
    ];
    let values = entry_baseline("", entry).values.into_iter();
    values.zip(cells).filter_map(|(value, cell)| Some((value, cell.filter(|_| value != 0)?)))
}

fn entry_values(line: &CatalogLine) -> Vec<i64> {
    let none = StatedDetails::default();
    let details = line.details.as_deref().unwrap_or(&none);
    let codes = Vec::from_iter(line.codes.iter().map(|(code, qty)| (code, qty.unwrap_or(Quantity::ONE))));
    vec![
        line.name.as_ref().map_or(0, |it| label_hash(it.as_str())),
        hash(Some(codes).filter(|codes| !codes.is_empty())),
        hash(line.tracked.filter(|tracked| !tracked)),
        details.category.as_ref().map_or(0, |it| label_hash(it.as_str())),
        details.supplier.as_ref().map_or(0, |it| label_hash(it.as_str())),
        details.cost.map_or(0, cost_hash),
        hash(line.unit.as_ref()),
        hash(details.attributes.as_ref().filter(|pairs| !pairs.is_empty())),
        hash(Some(&line.components).filter(|parts| !parts.is_empty())),
        hash(details.stop_sale.as_ref().and_then(Option::as_ref)),
        hash(details.min_shelf_life_days.filter(|days| *days > 0)),
    ]
}

impl CatalogLine {
    /// Hashes of the values that the line states.
    pub fn digests(&self) -> Vec<i64> {
        entry_values(self)
    }
}

/// Builds the baseline of a catalog entry, for an export of the cluster with this epoch.
pub fn entry_baseline(epoch: &str, entry: &CatalogItem) -> Baseline {
    let details = StatedDetails {
        category: entry.category.clone(),
        supplier: entry.supplier.clone(),
        attributes: entry.attributes.clone(),
        cost: entry.exact(),
        min_shelf_life_days: Some(entry.min_shelf_life_days),
        stop_sale: entry.stop_sale.as_ref().map(|stop| Reason::new(&stop.reason).ok()),
    };
    let line = CatalogLine {
        name: entry.name.clone(),
        tracked: Some(entry.tracked),
        unit: entry.unit.clone(),
        codes: entry.codes.iter().map(|code| (code.code.clone(), Some(code.qty))).collect(),
        components: entry.components.iter().map(|part| (part.item_id.clone(), part.qty)).collect(),
        details: Some(Box::new(details)),
        ..CatalogLine::new(entry.item_id.clone())
    };
    Baseline::new(epoch, NO_POINT, ["", entry.item_id.as_str()], entry_values(&line))
}

/// Removes from `line` what is as it was exported, and notes the cells that were emptied. Returns whether it has a baseline.
pub fn keep_edited_entry(source: &mut Source, line: &mut CatalogLine) -> Result<bool, Message> {
    let Comparison::Own(baseline) = compare(source, ["", line.item.as_str()])? else { return Ok(false) };
    if source.header.position("mergedinto").is_some_and(|column| !source.text(column).is_empty())
        && *source.items.target(&line.item) != line.item
    {
        *line = CatalogLine::new(line.item.clone());
        return Ok(true);
    }
    // The reader takes nothing else from a line that names a merge.
    if line.faults.iter().any(|fault| fault.code == "alias_entry") {
        return Ok(true);
    }
    let values = entry_values(line);
    let mut details = line.details.take().unwrap_or_default();
    for (index, field) in ENTRY_FIELDS.into_iter().enumerate() {
        if values[index] != baseline.value(index) {
            let mut columns = source.mapping.columns.iter().filter(|(used, ..)| *used == field);
            let is_emptied = columns.next().is_some_and(|(_, column, _)| source.text(*column).is_empty());
            if is_emptied {
                line.emptied.add(field);
            }
            continue;
        }
        match field {
            Field::Name => line.name = None,
            Field::Code => (line.codes, line.replaces_codes) = Default::default(),
            Field::Tracked => line.tracked = None,
            Field::Category => details.category = None,
            Field::Supplier => details.supplier = None,
            Field::Cost => details.cost = None,
            Field::Unit => line.unit = None,
            Field::Attributes => details.attributes = None,
            Field::Component => (line.components, line.replaces_components) = Default::default(),
            Field::MinShelfLife => details.min_shelf_life_days = None,
            _ => details.stop_sale = None,
        }
    }
    line.details = Some(details).filter(|details| **details != StatedDetails::default());
    let is_edited = *line != CatalogLine::new(line.item.clone());
    if is_edited && *source.items.target(&line.item) != line.item {
        return Err(codes::outdated_export(&line.item));
    }
    source.baselines.summary.has_edits |= is_edited;
    Ok(true)
}

fn store_values(line: &StoreLine) -> Vec<i64> {
    let state = line.state.map(|state| (state.name(), line.paused_from, line.paused_until));
    vec![line.name.as_ref().map_or(0, |it| label_hash(it.as_str())), hash(state)]
}

/// Builds the baseline of a store, for an export of the cluster with this epoch.
pub fn store_baseline(epoch: &str, entry: &StoreEntry) -> Baseline {
    let line = StoreLine {
        store: entry.store_id.clone(),
        name: entry.name.clone(),
        state: Some(entry.trading_state),
        paused_from: entry.paused_from.as_deref().and_then(time::parse),
        paused_until: entry.paused_until.as_deref().and_then(time::parse),
    };
    Baseline::new(epoch, NO_POINT, [entry.store_id.as_str(); 2], store_values(&line))
}

/// Removes from `line` what is as it was exported. A state and its pause go together. Returns whether nothing is left.
pub fn keep_edited_store(source: &mut Source, line: &mut StoreLine) -> Result<bool, Message> {
    let Comparison::Own(baseline) = compare(source, [line.store.as_str(); 2])? else { return Ok(false) };
    let values = store_values(line);
    line.name.take_if(|_| values[0] == baseline.value(0));
    if values[1] == baseline.value(1) {
        (line.state, line.paused_from, line.paused_until) = (None, None, None);
    }
    let is_unedited = line.name.is_none() && line.state.is_none() && line.paused_until.is_none();
    source.baselines.summary.has_edits |= !is_unedited;
    Ok(is_unedited)
}
