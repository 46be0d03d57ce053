//! The events under which a recorded row is booked: its revision, and the additions of its edits. Their ids are storage format.

use holdfast_api::time::rfc3339;
use holdfast_sdk::model::UtcMillis;
use serde_json::{Value, json};

use super::query::valid_id;
use crate::storage::{Addition, RecordedRow};
use crate::tills::row::TillEvent;
use crate::tills::values::Decimal;

/// The id under which a revision of a row is booked.
pub fn event_id(key: &str, revision: u32) -> String {
    if revision == 0 { key.to_owned() } else { valid_id(format!("{key}~{revision}")) }
}

/// The id of a row's current booking.
pub fn booked_id(known: &RecordedRow) -> String {
    event_id(known.first_key.as_ref().unwrap_or(&known.key), known.revision)
}

fn addition_id(known: &RecordedRow, addition: Addition) -> String {
    valid_id(format!("{}+{}", booked_id(known), addition.number))
}

/// The void has the time of its row, so an agent that has lost its record derives the same event again.
pub fn void(voided: &str, occurred_ms: i64) -> Value {
    json!({
        "eventId": valid_id(format!("{voided}~void")),
        "occurredAt": rfc3339(UtcMillis(occurred_ms)),
        "type": "VOID",
        "voidsEventId": voided,
    })
}

pub fn void_additions(known: &RecordedRow) -> impl Iterator<Item = Value> {
    known.additions.iter().map(|&addition| void(&addition_id(known, addition), addition.booked_ms))
}

/// Books an edit that changes only the quantity, and leaves at least what was first booked. Added units are dated `edited_ms`, so
/// that a count from before the edit does not absorb them. Returns the voids and the event, or `None` for any other edit.
pub fn rebook_quantity(
    known: &mut RecordedRow,
    event: &TillEvent,
    edited_ms: i64,
) -> Option<(Vec<Value>, Option<TillEvent>)> {
    let current = event.to_json();
    let has_same_rest = |one: &Value, other: &Value| {
        let mut members = one.as_object().into_iter().flatten();
        members.all(|(name, value)| {
            matches!(name.as_str(), "qty" | "occurredAt" | "eventId") || *value == other[name]
        })
    };
    let before = Decimal::from_json(known.content.get("qty")?)?;
    let after = Decimal::from_json(current.get("qty")?)?;
    // A fraction beside a code may be the weight of a label, which cannot be split.
    let is_divisible = current.get("code").is_none() || before.to_whole(0).and(after.to_whole(0)).is_some();
    let mut change = after.millionths() - before.millionths();
    let added: i64 = known.additions.iter().map(|addition| addition.millionths).sum();
    if !is_divisible
        || change == 0
        || change < -added
        || !has_same_rest(&current, &known.content)
        || !has_same_rest(&known.content, &current)
    {
        return None;
    }
    let (mut voids, mut booked_ms) = (Vec::new(), edited_ms);
    while change < 0
        && let Some(last) = known.additions.pop()
    {
        voids.push(void(&addition_id(known, last), last.booked_ms));
        change += last.millionths;
        booked_ms = last.booked_ms;
    }
    if change == 0 {
        return Some((voids, None));
    }
    known.addition_count += 1;
    let addition = Addition { number: known.addition_count, millionths: change, booked_ms };
    known.additions.push(addition);
    let mut event = event.with_quantity(change);
    event.id = addition_id(known, addition);
    event.occurred_ms = booked_ms;
    Some((voids, Some(event)))
}
