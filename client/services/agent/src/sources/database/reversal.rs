//! A till may cancel a row by adding its opposite, whose column `reverses_id` then has the `id` of the first.
//!
//! Only a void reopens the order or the delivery of that first row. But it takes back a whole event, so a row that reverses a part,
//! or a row that the source has not booked, keeps its own type. So does the record, so that adding the column books nothing again.

use std::collections::HashSet;

use rusqlite::Result;
use serde_json::Value;
use xxhash_rust::xxh3::xxh3_64;

use super::bookings::booked_id;
use super::compare::Rules;
use super::query::TillRow;
use crate::storage::{RecordedRow, SourceRecord, Standing};
use crate::tills::row::Row;
use crate::tills::values::Decimal;

/// Turns a row into the void of the row that it reverses, if the source has booked that one and has not reversed it yet.
pub fn make_void(record: &SourceRecord, rules: Rules, row: &mut TillRow) -> Result<()> {
    let (Some(key), Row::Event(event)) = (&row.reverses, &mut row.mapped) else { return Ok(()) };
    let Some(target) = record.get(key)? else { return Ok(()) };
    let is_opposite =
        movement(&target.content, 1).is_some_and(|it| Some(it) == movement(&event.to_json(), -1));
    if is_opposite
        && target.standing == Standing::Booked
        && target.occurred_ms >= Some(rules.window_from_ms)
        && !is_reversed(record, &target)?
    {
        *event = event.as_void_of(key);
        record.put(&RecordedRow {
            key: mark(&target),
            standing: Standing::Reported,
            ordinal: None,
            ..target
        })?;
    }
    Ok(())
}

/// Whether another row has voided this one. An edit must then not be followed, because its new event would have no void.
pub fn is_reversed(record: &SourceRecord, known: &RecordedRow) -> Result<bool> {
    Ok(record.get(&mark(known))?.is_some())
}

/// The key under which the record notes that a booking is reversed. It is storage format.
fn mark(known: &RecordedRow) -> String {
    format!("{}\nreversed", booked_id(known))
}

/// Stands in for the record in a preview. It has the hashes of the rows that can still be reversed.
#[derive(Default)]
pub struct Reversible(HashSet<u64>);

impl Reversible {
    /// A row as it would be booked.
    pub fn booking(&mut self, row: TillRow) -> Row {
        let Row::Event(event) = &row.mapped else { return row.mapped };
        let content = event.to_json();
        let hash =
            |key: &str, sign| Some(xxh3_64(format!("{key}\n{}", movement(&content, sign)?).as_bytes()));
        self.0.extend(hash(&row.key, 1));
        match row.reverses.filter(|key| hash(key, -1).is_some_and(|it| self.0.remove(&it))) {
            Some(key) => Row::Event(event.as_void_of(&key)),
            None => row.mapped,
        }
    }
}

/// The item of an event and the change of its stock times `sign`, as text to compare.
fn movement(event: &Value, sign: i64) -> Option<String> {
    let (goods, member, direction) = match event["type"].as_str()? {
        "SALE" | "WASTE" => (event, "qty", -1),
        "FULFILLMENT" if event["lines"].get(1).is_none() => (&event["lines"][0], "qty", -1),
        "RETURN" | "RECEIPT" => (event, "qty", 1),
        "ADJUSTMENT" => (event, "delta", 1),
        _ => return None,
    };
    let change = Decimal::from_json(&goods[member])?.millionths() * direction * sign;
    Some(format!("{} {} {change}", goods["itemId"], goods["code"]))
}
