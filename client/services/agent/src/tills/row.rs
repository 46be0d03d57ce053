//! What a row of a till means. It does not depend on the catalog, so a row reads the same whenever it is read.

use holdfast_api::{Date, LotUnits, time};
use holdfast_sdk::model::{Lot, QtyCounts, UtcMillis};
use serde::Deserialize;
use serde_json::value::to_raw_value;
use serde_json::{Map, Value, json};
use xxhash_rust::xxh3::{xxh3_64, xxh3_128};

use super::values::Decimal;
use crate::input::Input;

/// The members of an event that are no part of its row's identity, so that adding their settings books nothing again.
pub const ANNOTATIONS: [&str; 6] = ["orderReference", "qtyCounts", "toSupplier", "lot", "expiresOn", "lots"];

/// The member of a row's [`Fields`] that has the texts of its `ZEROFILL` columns. It is no part of the row's identity, because
/// released agents read those columns as numbers.
pub const ZERO_FILLED: &str = "/zerofill";

/// The cluster's limit for a reason or a reference.
const MAX_TEXT_BYTES: usize = 256;

/// The values of a row by column name.
pub type Fields = Map<String, Value>;

#[derive(Debug, Clone)]
#[allow(clippy::large_enum_variant, reason = "nearly every row is an event, so a box would save nothing")]
pub enum Row {
    Event(TillEvent),
    Invalid { text: String, reason: String },
    Skipped(Skip),
}

/// Why a row is left out.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Skip {
    Only,
    Type,
    BeforeSince,
    Zero,
    Total,
}

/// How a source writes the quantity of an item whose unit has decimals.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Quantities {
    /// In the item's unit: 0.350.
    Decimal,
    /// As the API does: 350.
    Whole,
}

/// The lot data of a row.
#[derive(Debug, Clone, Default)]
pub struct RowLots {
    /// The lot of all its units.
    pub one: Option<Lot>,
    /// The `lots` of a line of JSON.
    pub several: Vec<LotUnits>,
    /// Why a lot or a date was left out.
    pub fault: Option<String>,
}

/// An event with its quantity as the till wrote it.
#[derive(Debug, Clone)]
pub struct TillEvent {
    pub id: String,
    pub occurred_ms: i64,
    /// When the till's clock showed this time again, if the clocks went back.
    pub(super) repeated_ms: Option<i64>,
    /// The quantity, and the JSON pointer to it in `members`.
    pub(super) quantity: Option<(Decimal, &'static str)>,
    /// The event without its id and its [`ANNOTATIONS`].
    pub(super) members: Value,
    pub order_reference: Option<String>,
    pub qty_counts: Option<QtyCounts>,
    /// Whether the units of a `WASTE` went back to their supplier.
    pub(super) to_supplier: bool,
    pub(super) lots: RowLots,
    /// Whether it is dated at a midnight that may stand for its whole day.
    pub(super) is_at_midnight: bool,
    /// The item's id or code with the leading zeros that `members` lacks.
    pub padded_item: Option<String>,
    /// The item's id without the size and colour that `split_variants` has added.
    pub plain_item: Option<String>,
    pub(super) fields: Fields,
}

impl Row {
    pub fn invalid(id: &str, row: impl Into<Value>, reason: String) -> Self {
        Self::Invalid { text: letter_text(id, row.into()), reason }
    }
}

impl TillEvent {
    pub fn reference(&self) -> Option<&str> {
        self.members["reference"].as_str()
    }

    pub fn kind(&self) -> &str {
        self.members["type"].as_str().unwrap_or_default()
    }

    /// The `voidsEventId` of a void.
    pub fn voided_id_mut(&mut self) -> Option<&mut String> {
        let Value::String(id) = self.members.get_mut("voidsEventId")? else { return None };
        Some(id)
    }

    /// The quantity, and the object whose `itemId` or `code` it counts.
    pub fn goods(&self) -> Option<(Decimal, &Value)> {
        let (quantity, pointer) = self.quantity?;
        Some((quantity, self.members.pointer(pointer.rsplit_once('/')?.0)?))
    }

    /// The same event with another quantity, in millionths.
    pub fn with_quantity(&self, millionths: i64) -> Self {
        let mut event = self.clone();
        // They divide the old quantity.
        event.lots.several.clear();
        if let Some((quantity, pointer)) = &mut event.quantity {
            *quantity = quantity.with_millionths(millionths);
            if let Some(member) = event.members.pointer_mut(pointer) {
                *member = quantity.to_json();
            }
        }
        event
    }

    /// The same event with another text for its item's id or code.
    pub fn with_item(&self, text: &str) -> Self {
        let mut event = self.clone();
        for pointer in ["/itemId", "/code", "/lines/0/itemId", "/lines/0/code"] {
            if let Some(member) = event.members.pointer_mut(pointer) {
                *member = text.into();
            }
        }
        event
    }

    /// The void of another event, with this one's id, time, reason and reference.
    pub fn as_void_of(&self, voided: &str) -> Self {
        let mut members = json!({"type": "VOID", "voidsEventId": voided});
        for name in ["occurredAt", "reason", "reference"] {
            if let Some(value) = self.members.get(name) {
                members[name] = value.clone();
            }
        }
        Self {
            members,
            quantity: None,
            order_reference: None,
            qty_counts: None,
            to_supplier: false,
            lots: RowLots::default(),
            ..self.clone()
        }
    }

    /// The hash of everything but the id.
    pub fn content_hash(&self) -> u64 {
        content_hash(&self.members)
    }

    /// The hash of its lot, if it has one. It is stored, so it must not change.
    pub fn lot_hash(&self) -> Option<u64> {
        let Lot { code, expires_on } = self.lots.one.as_ref()?;
        let code = code.as_ref().map(|code| code.as_str().to_ascii_uppercase());
        Some(content_hash(&json!([code, expires_on])))
    }

    pub fn to_json(&self) -> Value {
        let mut event = self.members.clone();
        event["eventId"] = self.id.as_str().into();
        event["occurredAt"] = time::unclamped(UtcMillis(self.occurred_ms)).into();
        event
    }

    /// The event with its [`ANNOTATIONS`], and with optional texts that the cluster accepts.
    pub(super) fn to_full_json(&self) -> Value {
        let mut event = self.to_json();
        if let Some(order) = &self.order_reference {
            event["orderReference"] = order.as_str().into();
        }
        if let Some(qty_counts) = self.qty_counts {
            event["qtyCounts"] = json!(qty_counts);
        }
        if self.to_supplier {
            event["toSupplier"] = true.into();
        }
        if let Some(members) = event.as_object_mut() {
            let Lot { code, expires_on } = self.lots.one.clone().unwrap_or_default();
            members.extend(code.map(|code| ("lot".to_owned(), json!(code))));
            members.extend(expires_on.map(|day| ("expiresOn".to_owned(), json!(Date(day)))));
            let several = Some(&self.lots.several).filter(|lots| !lots.is_empty());
            members.extend(several.map(|lots| ("lots".to_owned(), json!(lots))));
            for name in ["reason", "reference", "orderReference"] {
                let text = members.remove(name).and_then(|text| single_line(text.as_str()?));
                members.extend(text.map(|text| (name.to_owned(), text.into())));
            }
        }
        event
    }

    /// The event to store, with `qty` in place of the till's quantity.
    pub fn to_input(&self, qty: Option<i64>) -> Input {
        let mut event = self.to_full_json();
        if let Some(member) = self.quantity.and_then(|(_, pointer)| event.pointer_mut(pointer)) {
            *member = qty.into();
        }
        input(&event)
    }

    /// The payload of a dead letter about this event.
    pub fn letter_text(&self) -> String {
        letter_text(&self.id, self.fields.clone().into())
    }

    /// The same with the event's members, so that the letter can be replayed once its item has a unit.
    pub fn replayable_letter_text(&self) -> String {
        let mut event = self.to_full_json();
        event["row"] = self.fields.clone().into();
        event.to_string()
    }
}

/// A text without control characters and within the cluster's limit, unless nothing is left of it. A valid text stays as it is.
pub fn single_line(text: &str) -> Option<String> {
    let parts = Vec::from_iter(text.split(char::is_control).filter(|part| !part.is_empty()));
    let mut line = parts.join(" ");
    line.truncate((0..=line.len().min(MAX_TEXT_BYTES)).rev().find(|&end| line.is_char_boundary(end))?);
    Some(line).filter(|line| !line.trim().is_empty())
}

/// The text of a `ZEROFILL` column, if the row has that column.
pub fn zero_filled<'a>(fields: &'a Fields, column: &str) -> Option<&'a str> {
    super::mapping::field(fields.get(ZERO_FILLED)?.as_object()?, column)?.as_str()
}

/// The hash of an event that has no `eventId`. It is stored, so it must not change.
pub fn content_hash(members: &Value) -> u64 {
    xxh3_64(members.to_string().as_bytes())
}

/// The event that takes back an event of a source.
pub fn void(source: &str, event_id: &str, now_ms: i64) -> Input {
    input(&json!({
        "eventId": format!("{source}-{:032x}-void", xxh3_128(event_id.as_bytes())),
        "occurredAt": time::rfc3339(UtcMillis(now_ms)),
        "type": "VOID",
        "voidsEventId": event_id,
    }))
}

fn input(event: &Value) -> Input {
    Input::Event(to_raw_value(event).expect("a value is JSON"))
}

/// The id tells equal rows apart, so that each gets a dead letter.
fn letter_text(id: &str, row: Value) -> String {
    json!({"eventId": id, "row": row}).to_string()
}
