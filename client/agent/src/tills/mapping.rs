//! Turns a row of a file or of a query into a store event.

use std::collections::BTreeMap;

use jiff::Timestamp;
use serde_json::value::to_raw_value;
use serde_json::{Map, Value};

use super::values::{TimeReader, quantity};
use crate::hours::time_zone;
use crate::input::Input;

/// The values of a row by column name.
pub type Fields = Map<String, Value>;

/// The members of an event that a column can supply.
const MEMBERS: [&str; 14] = [
    "eventId",
    "occurredAt",
    "type",
    "itemId",
    "code",
    "qty",
    "counted",
    "reason",
    "reference",
    "orderId",
    "transferId",
    "blockId",
    "voidsEventId",
    "lines",
];
/// The types that a value of the `type` column can stand for.
const TYPES: [&str; 8] = ["SALE", "RETURN", "RECEIPT", "COUNT", "WASTE", "FULFILLMENT", "VOID", "SKIP"];
/// A row that is dated this long before `since`, which is ten years, comes from a clock that was reset.
const RESET_CLOCK_MS: i64 = 3653 * 86_400_000;

pub struct MappingSettings {
    pub since: Option<String>,
    pub time_zone: Option<String>,
    pub time_format: Option<String>,
    pub decimal_mark: Option<char>,
    pub event_id_prefix: String,
    pub columns: BTreeMap<String, Vec<String>>,
    pub types: BTreeMap<String, String>,
    pub only: BTreeMap<String, String>,
}

#[derive(Debug, Clone)]
pub struct Mapping {
    /// For each member, the columns whose values make it up. By default that is the column with the member's name.
    columns: BTreeMap<&'static str, Vec<String>>,
    /// The columns that the settings name, and that must therefore exist.
    named: Vec<String>,
    types: BTreeMap<String, String>,
    only: BTreeMap<String, String>,
    times: TimeReader,
    decimal_mark: Option<char>,
    since: Option<Timestamp>,
    event_id_prefix: String,
}

/// Whether two column names are the same but for case, spaces and underscores. PostgreSQL folds names to lower case.
pub fn is_same_name(one: &str, other: &str) -> bool {
    fn letters(name: &str) -> impl Iterator<Item = char> {
        name.chars().filter(|letter| !matches!(letter, ' ' | '_' | '-')).flat_map(char::to_lowercase)
    }
    letters(one).eq(letters(other))
}

/// The value of a column, unless it is null.
pub fn field<'a>(fields: &'a Fields, column: &str) -> Option<&'a Value> {
    let similar = || fields.iter().find(|(name, _)| is_same_name(name, column)).map(|(_, value)| value);
    fields.get(column).or_else(similar).filter(|value| !value.is_null())
}

fn text_of(fields: &Fields, column: &str) -> Option<String> {
    let value = field(fields, column)?;
    Some(value.as_str().map_or_else(|| value.to_string(), |text| text.trim().to_owned()))
        .filter(|text| !text.is_empty())
}

impl Mapping {
    pub fn new(settings: MappingSettings) -> Result<Self, String> {
        let mut columns: BTreeMap<_, _> = MEMBERS.map(|member| (member, vec![member.to_owned()])).into();
        let named = settings.columns.values().flatten().chain(settings.only.keys()).cloned().collect();
        for (name, chosen) in settings.columns {
            let member = MEMBERS.into_iter().find(|member| is_same_name(member, &name));
            columns.insert(
                member.ok_or_else(|| format!("columns has {name:?}; expected {}", MEMBERS.join(", ")))?,
                chosen,
            );
        }
        if let Some(unknown) = settings.types.values().find(|kind| !TYPES.contains(&kind.as_str())) {
            return Err(format!("types has {unknown:?}; expected {}", TYPES.join(", ")));
        }
        if let Some(mark) = settings.decimal_mark.filter(|mark| !matches!(mark, '.' | ',')) {
            return Err(format!("decimal_mark must be a dot or a comma, got {mark:?}"));
        }
        let zone = settings.time_zone.as_deref().map(time_zone).transpose()?;
        let since = settings.since.map(|text| TimeReader { zone: zone.clone(), format: None }.read(&text));
        Ok(Self {
            columns,
            named,
            types: settings.types,
            only: settings.only,
            times: TimeReader { zone, format: settings.time_format },
            decimal_mark: settings.decimal_mark,
            since: since.transpose().map_err(|error| format!("since: {error}"))?,
            event_id_prefix: settings.event_id_prefix,
        })
    }

    /// Checks that a table with these columns can have events.
    pub fn check_columns(&self, header: &[String]) -> Result<(), String> {
        let exists = |column: &String| header.iter().any(|name| is_same_name(name, column));
        let has = |member: &&str| !self.columns[member].is_empty() && self.columns[member].iter().all(exists);
        let required: [&[&str]; 3] = [&["occurredAt"], &["itemId", "code"], &["qty", "counted"]];
        let lacking = required.into_iter().find(|members| !members.iter().any(has));
        match (self.named.iter().find(|column| !exists(column)), lacking) {
            (Some(column), _) => Err(format!("there is no column {column:?} among {header:?}")),
            (None, Some(members)) => Err(format!(
                "no column of {header:?} is {}; name one in the source's columns",
                members.join(" or ")
            )),
            (None, None) => Ok(()),
        }
    }

    /// Whether the row has an event id of its own.
    pub fn has_event_id(&self, fields: &Fields) -> bool {
        self.text(fields, "eventId", "-").is_some()
    }

    /// The event of a row, or `None` if the row is to be skipped. `default_id` makes up an id for a row without one.
    pub fn input(&self, fields: &Fields, default_id: impl FnOnce() -> String) -> Option<Input> {
        if self.only.iter().any(|(column, wanted)| text_of(fields, column).unwrap_or_default() != *wanted) {
            return None;
        }
        let id = self
            .text(fields, "eventId", "-")
            .map_or_else(default_id, |id| format!("{}{id}", self.event_id_prefix));
        match self.event(fields, &id) {
            Ok(event) => event.map(|event| Input::Event(to_raw_value(&event).expect("a map is JSON"))),
            // The id tells equal rows apart, so that each gets a dead letter.
            Err(reason) => Some(Input::Invalid {
                text: serde_json::json!({"eventId": id, "row": fields}).to_string(),
                reason,
            }),
        }
    }

    fn text(&self, fields: &Fields, member: &str, separator: &str) -> Option<String> {
        let parts: Vec<String> =
            self.columns[member].iter().map(|column| text_of(fields, column)).collect::<Option<_>>()?;
        Some(parts.join(separator)).filter(|text| !text.is_empty())
    }

    /// A value that is a number in its source has a dot for its decimals, whatever the till's texts have.
    fn quantity(&self, fields: &Fields, member: &str) -> Option<Result<i64, String>> {
        let is_number =
            self.columns[member].iter().all(|column| field(fields, column).is_some_and(Value::is_number));
        Some(quantity(
            &self.text(fields, member, " ")?,
            if is_number { Some('.') } else { self.decimal_mark },
        ))
    }

    /// The time of a row, if it can be read.
    pub fn occurred_ms(&self, fields: &Fields) -> Option<i64> {
        self.times.read(&self.text(fields, "occurredAt", " ")?).ok().map(Timestamp::as_millisecond)
    }

    fn event(&self, fields: &Fields, id: &str) -> Result<Option<Fields>, String> {
        let text = |member| self.text(fields, member, " ");
        let mut kind = match text("type") {
            Some(kind) => self.types.get(&kind).cloned().unwrap_or_else(|| kind.to_uppercase()),
            None => "SALE".to_owned(),
        };
        if kind == "SKIP" {
            return Ok(None);
        }
        let occurred_at = self.times.read(&text("occurredAt").ok_or("the row has no occurredAt")?)?;
        match self.since.map(|since| since.as_millisecond() - occurred_at.as_millisecond()) {
            Some(RESET_CLOCK_MS..) => {
                return Err(format!(
                    "the row is dated {occurred_at}, over ten years before since; was the till's clock reset?"
                ));
            }
            Some(1..) => return Ok(None),
            _ => {}
        }
        if !TYPES.contains(&kind.as_str()) {
            let kind = text("type").unwrap_or(kind);
            return Err(format!("the type {kind:?} is unknown; add it to the source's types"));
        }
        let mut event = Fields::new();
        let counted = self.quantity(fields, "counted").filter(|_| kind == "COUNT");
        match (kind.as_str(), counted.or_else(|| self.quantity(fields, "qty"))) {
            ("VOID" | "FULFILLMENT", _) => {}
            (_, None) => return Err("the row has no qty".to_owned()),
            ("COUNT", Some(counted)) => _ = event.insert("counted".into(), counted?.into()),
            (_, Some(qty)) => {
                let qty = qty?;
                match kind.as_str() {
                    _ if qty == 0 => return Ok(None),
                    "SALE" | "RETURN" if qty < 0 => kind = "RETURN".to_owned(),
                    _ if qty < 0 => return Err(format!("a {kind} cannot have the quantity {qty}")),
                    _ => {}
                }
                event.insert("qty".into(), qty.unsigned_abs().into());
            }
        }
        if !matches!(kind.as_str(), "VOID" | "FULFILLMENT") {
            // Tills often record both, and the cluster takes one.
            let item = ["itemId", "code"]
                .into_iter()
                .find_map(|member| Some((member.to_owned(), text(member)?.into())));
            event.extend(item);
        }
        let of_kind: &[&str] = match kind.as_str() {
            "FULFILLMENT" | "RETURN" => &["orderId"],
            "RECEIPT" => &["transferId"],
            "WASTE" => &["blockId"],
            _ => &[],
        };
        for &member in of_kind.iter().chain(&["reason", "reference"]) {
            event.extend(text(member).map(|value| (member.to_owned(), value.into())));
        }
        if kind == "VOID" {
            let voided =
                self.text(fields, "voidsEventId", "-").map(|id| format!("{}{id}", self.event_id_prefix));
            event.insert("voidsEventId".into(), voided.into());
        } else if kind == "FULFILLMENT" {
            event.insert("lines".into(), self.lines(fields)?);
        }
        let occurred_at =
            holdfast_api::time::unclamped(holdfast_sdk::model::UtcMillis(occurred_at.as_millisecond()));
        event.extend(
            [("eventId", id), ("occurredAt", &occurred_at), ("type", &kind)]
                .map(|(name, value)| (name.into(), value.into())),
        );
        Ok(Some(event))
    }

    /// The lines of a fulfillment: a list of its own, or else the row's item and quantity.
    fn lines(&self, fields: &Fields) -> Result<Value, String> {
        if let Some(lines) =
            self.columns["lines"].first().and_then(|column| field(fields, column)).filter(|it| it.is_array())
        {
            return Ok(lines.clone());
        }
        let item =
            ["itemId", "code"].into_iter().find_map(|member| Some((member, self.text(fields, member, " ")?)));
        let ((member, item), qty) =
            item.zip(self.quantity(fields, "qty")).ok_or("a FULFILLMENT needs lines, or an item and qty")?;
        Ok(serde_json::json!([{member: item, "qty": qty?}]))
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn mapping() -> Mapping {
        let pairs = |pairs: &[(&str, &str)]| {
            pairs.iter().map(|(key, value)| (key.to_string(), value.to_string())).collect()
        };
        let columns = [("occurredAt", vec!["Day", "Time"]), ("code", vec!["EAN"]), ("type", vec!["Kind"])];
        Mapping::new(MappingSettings {
            since: Some("2027-01-05 09:00:00".to_owned()),
            time_zone: Some("Europe/Berlin".to_owned()),
            time_format: None,
            decimal_mark: None,
            event_id_prefix: String::new(),
            columns: columns
                .map(|(member, columns)| (member.into(), columns.into_iter().map(Into::into).collect()))
                .into(),
            types: pairs(&[("S", "SALE"), ("Training", "SKIP")]),
            only: pairs(&[("Branch", "7")]),
        })
        .unwrap()
    }

    /// The event of a sale with `changes`, the reason why it is invalid, or null if it is skipped.
    fn map(changes: Value) -> Value {
        let row = json!({"day": "2027-01-05", "time": "10:00:00", "ean": 4006381333931_u64, "kind": "S", "QTY": "2.00", "branch": 7});
        let mut row = row.as_object().unwrap().clone();
        row.extend(changes.as_object().unwrap().clone());
        match mapping().input(&row, || "till-1".to_owned()) {
            Some(Input::Event(event)) => serde_json::from_str(event.get()).unwrap(),
            Some(Input::Invalid { reason, .. }) => reason.into(),
            None => Value::Null,
        }
    }

    #[test]
    fn a_row_becomes_the_event_that_it_describes() {
        let at = "2027-01-05T09:00:00.000Z";
        let event = |kind, member: &str, qty| json!({"eventId": "till-1", "occurredAt": at, "type": kind, "code": "4006381333931", member: qty});
        assert_eq!(map(json!({})), event("SALE", "qty", 2));
        assert_eq!(map(json!({"QTY": -1})), event("RETURN", "qty", 1));
        assert_eq!(map(json!({"kind": "count", "QTY": 0})), event("COUNT", "counted", 0));
        assert_eq!(map(json!({"event_id": "r-9"}))["eventId"], "r-9");
    }

    #[test]
    fn rows_of_other_branches_of_earlier_times_and_without_goods_are_skipped() {
        for changes in [
            json!({"branch": 8}),
            json!({"time": "08:59:59"}),
            json!({"kind": "Training"}),
            json!({"QTY": 0}),
        ] {
            assert_eq!(map(changes.clone()), Value::Null, "{changes}");
        }
    }

    #[test]
    fn an_invalid_row_says_why() {
        for (changes, part) in [
            (json!({"QTY": 0.5}), "whole number"),
            (json!({"kind": "x"}), "\"x\" is unknown"),
            (json!({"QTY": "1.000"}), "decimal_mark"),
            (json!({"day": "2001-01-01"}), "clock reset"),
            (json!({"kind": "WASTE", "QTY": -1}), "quantity -1"),
            (json!({"time": null}), "occurredAt"),
        ] {
            assert!(map(changes.clone()).as_str().unwrap().contains(part), "{changes}");
        }
        let error =
            mapping().check_columns(&["Day", "Time", "EAN", "Kind", "Branch"].map(Into::into)).unwrap_err();
        assert!(error.contains("qty or counted"), "{error}");
    }
}
