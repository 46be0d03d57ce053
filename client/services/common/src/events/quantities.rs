//! Converts the quantity in a dead letter that is older than its item's unit.
//!
//! The letter of a till's row such as 0.350 holds the event, with that quantity as text and the row as the member `row`. A whole
//! quantity of an unknown item was sent as it is, so only an operator can tell whether 5 means 5 kg or 5 g.

use holdfast_api::{DeadLetter, ErrorCode, Problem};
use holdfast_http::response::malformed;
use holdfast_sdk::Client;
use holdfast_sdk::model::{QtyCounts, Unit, to_whole};
use serde::Deserialize;
use serde_json::Value;
use serde_json::value::{RawValue, to_raw_value};

use super::goods::Goods;
use super::parse;
use crate::of_cluster;

/// Where an event about one item has its quantity.
const POINTERS: [&str; 3] = ["/qty", "/counted", "/lines/0/qty"];

/// How a store has counted an item whose unit has decimals.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Quantities {
    /// In the item's unit: 5 is 5 kg.
    Decimal,
    /// As the API does: 5 is 5 g.
    Whole,
}

/// The event in `body`, with its quantity as the present catalog counts it.
pub async fn convert(
    client: &Client,
    goods: &mut Goods,
    letter: &DeadLetter,
    body: Box<RawValue>,
    quantities: Option<Quantities>,
) -> Result<Box<RawValue>, Problem> {
    let mut event: Value = serde_json::from_str(body.get()).unwrap_or_default();
    let is_row = event.as_object_mut().is_some_and(|members| members.remove("row").is_some());
    let qty_counts = QtyCounts::deserialize(&event["qtyCounts"]).ok();
    if qty_counts == Some(QtyCounts::Labels) {
        return Ok(body);
    }
    let cause = letter.summary().cause;
    let unknown =
        [ErrorCode::UnknownItem, ErrorCode::UnknownCode].into_iter().find(|it| it.as_str() == cause);
    let (pointer, text) = match POINTERS.into_iter().find_map(|at| Some((at, event.pointer(at)?))) {
        Some((at, Value::String(text))) if is_row => (at, text.clone()),
        Some((at, Value::Number(number))) if unknown.is_some() => (at, number.to_string()),
        _ => return Ok(body),
    };
    let mut with_qty = |qty: i64| {
        *event.pointer_mut(pointer).expect("the quantity was found there") = qty.into();
        to_raw_value(&event).expect("a value is JSON")
    };
    let Ok([named]) = <[_; 1]>::try_from(parse::goods(&with_qty(1))) else { return Ok(body) };
    let found = goods.find(client, &named).await.map_err(of_cluster)?;
    let (is_tracked, decimals, per_scan) = found.map_or((true, 0, Some(1)), |(entry, per_scan)| {
        (entry.tracked, entry.unit.as_ref().map_or(0, Unit::decimals), per_scan)
    });
    let per_scan = if qty_counts == Some(QtyCounts::Units) { Some(1) } else { per_scan };
    if let Some(code) = unknown.filter(|_| !is_row) {
        let counts_scans = per_scan.map_or(text == "1", |each| each > 1);
        if !is_tracked || decimals == 0 || counts_scans || quantities == Some(Quantities::Whole) {
            return Ok(body);
        }
        if quantities.is_none() {
            let detail = "the item now has a unit; run `holdfast dead-letter settle` with `--quantities decimal` if the store \
                          writes 5 for 5 kg, or with `--quantities whole` if it writes 5000";
            return Err(Problem::new(code, detail));
        }
    }
    let whole = to_whole(&text, decimals).ok();
    let qty = match per_scan {
        _ if !is_tracked => Some(1),
        // The code stands for a fixed amount, which the row must repeat.
        Some(each @ 2..) => (whole == Some(each.cast_signed())).then_some(1),
        _ => whole,
    };
    let advice = "give the item a unit with enough decimals, with `holdfast catalog put`";
    qty.map(with_qty).ok_or_else(|| malformed(format!("the quantity {text} does not fit its item; {advice}")))
}
