//! Saves the reports on stock as files. Amounts and quantities are decimal numbers, so that a spreadsheet can add them up.

use std::path::Path;

use holdfast_files::money;
use holdfast_sdk::api::{ItemMovements, ItemReport, Money, StoreValue};
use holdfast_sdk::model::{Currency, StoreId, Unit, to_decimal};
use serde_json::{Value, json};

use super::Kind::{Decimal, Number, Text};
use super::{Column, save};
use crate::output::amounts;
use crate::output::failure::CliResult;

const STOCK_VALUE: &[Column] = &[
    ("storeId", Text),
    ("category", Text),
    ("value", Decimal),
    ("currency", Text),
    ("items", Number),
    ("itemsWithoutCost", Number),
    ("negativeItems", Number),
    ("onHand", Text),
    ("inTransitValue", Decimal),
    ("inTransit", Text),
    ("negativeValue", Decimal),
];

const ITEMS: &[Column] = &[
    ("storeId", Text),
    ("from", Text),
    ("to", Text),
    ("itemId", Text),
    ("name", Text),
    ("category", Text),
    ("unit", Text),
    ("opening", Decimal),
    ("received", Decimal),
    ("returned", Decimal),
    ("transferredIn", Decimal),
    ("transferredOut", Decimal),
    ("sold", Decimal),
    ("lost", Decimal),
    ("found", Decimal),
    ("toSupplier", Decimal),
    ("corrected", Decimal),
    ("closing", Decimal),
    ("lostInTransit", Decimal),
    ("closingValue", Decimal),
    ("lostValue", Decimal),
    ("currency", Text),
    ("openingStock", Decimal),
    ("transferCancelled", Decimal),
];

/// Writes a line for each store, category and currency. Only a category's first line has its counts, so that every column adds up.
/// The goods in transit follow on lines without a `value`.
pub fn save_stock_value(path: &Path, stores: &[StoreValue]) -> CliResult {
    let mut lines = Vec::new();
    for (store, category) in
        stores.iter().flat_map(|store| store.categories.iter().map(move |it| (store, it)))
    {
        let total = &category.total;
        let priced = |value: Option<&Money>| {
            let negative =
                value.and_then(|value| total.negative_value.iter().find(|it| it.currency == value.currency));
            json!({
                "storeId": store.store_id, "category": category.category, "value": value.map(decimal),
                "currency": value.map(|value| value.currency), "negativeValue": negative.map(decimal),
            })
        };
        let mut first = priced(total.value.first());
        first["items"] = json!(total.items);
        first["itemsWithoutCost"] = json!(total.items_without_cost);
        first["negativeItems"] = json!(total.negative_items);
        first["onHand"] = json!(amounts::by_unit(&total.on_hand));
        lines.push(first);
        lines.extend(total.value.iter().skip(1).map(Some).map(priced));
    }
    for StoreValue { store_id, in_transit, .. } in stores.iter().filter(|store| store.in_transit.items > 0) {
        let priced = |value: Option<&Money>| json!({"storeId": store_id, "inTransitValue": value.map(decimal), "currency": value.map(|it| it.currency)});
        let mut first = priced(in_transit.value.first());
        first["inTransit"] = json!(amounts::by_unit(&in_transit.on_hand));
        lines.push(first);
        lines.extend(in_transit.value.iter().skip(1).map(Some).map(priced));
    }
    save(path, STOCK_VALUE, lines.into_iter())
}

/// Writes a line for each item, and one with only `lostValue` for each other currency in which it has losses.
pub fn save_items(path: &Path, store: &StoreId, report: &ItemReport) -> CliResult {
    let lines = |item: &ItemMovements| {
        let priced = |currency: Option<Currency>, lost: Option<&Money>| {
            json!({
                "storeId": store, "from": report.from, "to": report.to, "itemId": item.item_id, "name": item.name,
                "category": item.category, "unit": item.unit.as_ref().map(Unit::name),
                "lostValue": lost.map(decimal), "currency": currency,
            })
        };
        let currency = item.closing_value.as_ref().or(item.lost_value.as_ref()).map(|value| value.currency);
        let (lost, others): (Vec<_>, Vec<_>) = item
            .lost_value
            .iter()
            .chain(&item.other_lost_values)
            .partition(|it| Some(it.currency) == currency);
        let mut first = priced(currency, lost.first().copied());
        first["closingValue"] = json!(item.closing_value.as_ref().map(decimal));
        let decimals = item.unit.as_ref().map_or(0, Unit::decimals);
        for (name, qty) in json!(item.figures).as_object().expect("the figures are a struct") {
            first[name] = qty.as_i64().map_or(Value::Null, |qty| json!(to_decimal(qty, decimals)));
        }
        let others = others.into_iter().map(|lost| priced(Some(lost.currency), Some(lost)));
        Vec::from_iter(std::iter::once(first).chain(others))
    };
    save(path, ITEMS, report.items.iter().flat_map(lines))
}

fn decimal(value: &Money) -> String {
    money::decimal(value.amount_minor, value.currency)
}
