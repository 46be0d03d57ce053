//! Takes a record's cells from the page's description of the columns.

use std::collections::BTreeMap;

use holdfast_files::money;
use holdfast_job::workbook::Cell;
use holdfast_sdk::api::ItemCost;
use holdfast_sdk::model::{Currency, to_decimal};
use jiff::Timestamp;
use jiff::tz::TimeZone;
use serde::Deserialize;
use serde_json::Value;

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Column {
    pub title: String,
    #[serde(default)]
    kind: Kind,
    /// The first that applies and has a value gives the cell.
    cases: Vec<Case>,
}

#[derive(Default, Clone, Copy, PartialEq, Deserialize)]
#[serde(rename_all = "camelCase")]
enum Kind {
    /// Text or a number, as the field has it.
    #[default]
    Plain,
    /// In the unit of the record's item.
    Quantity,
    /// One `{amountMinor, currency}` or an array of them, in the currency's major unit. An exact cost gives the cost of one.
    Money,
    Time,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Case {
    /// The conditions, by field.
    #[serde(default)]
    when: BTreeMap<String, Condition>,
    /// A fixed text, such as the label of a status.
    text: Option<String>,
    /// A path such as `item.unit.name`.
    field: Option<String>,
    /// Whether a quantity changes its sign.
    #[serde(default)]
    negated: bool,
}

#[derive(Deserialize)]
#[serde(untagged)]
enum Condition {
    /// Whether the field has a value other than null and false.
    IsSet(bool),
    OneOf(Vec<Value>),
}

impl Column {
    pub fn needs_catalog(&self) -> bool {
        let mut fields = self.cases.iter().filter_map(|case| case.field.as_deref());
        self.kind == Kind::Quantity || fields.any(|field| field.starts_with("item."))
    }

    pub fn cell(&self, record: &Value, zone: &TimeZone) -> Option<Cell> {
        self.cases.iter().filter(|case| case.applies_to(record)).find_map(|case| {
            let Some(path) = &case.field else { return case.text.clone().map(Cell::Text) };
            let value = field(record, path);
            match self.kind {
                Kind::Plain => plain(value),
                Kind::Quantity => {
                    let decimals = u8::deserialize(field(record, "item.unit.decimals")).unwrap_or(0);
                    let qty = value.as_i64()?;
                    number(&to_decimal(if case.negated { -qty } else { qty }, decimals))
                }
                Kind::Money if value["per"].is_number() => {
                    number(&money::cost_decimal(ItemCost::deserialize(value).ok()?.into()))
                }
                Kind::Money => total(value.as_array().map_or(std::slice::from_ref(value), Vec::as_slice)),
                Kind::Time => time(value.as_str()?, zone),
            }
        })
    }
}

impl Case {
    fn applies_to(&self, record: &Value) -> bool {
        self.when.iter().all(|(path, condition)| match (field(record, path), condition) {
            (Value::Null | Value::Bool(false), Condition::IsSet(is_set)) => !is_set,
            (_, Condition::IsSet(is_set)) => *is_set,
            (value, Condition::OneOf(values)) => values.contains(value),
        })
    }
}

fn field<'a>(record: &'a Value, path: &str) -> &'a Value {
    path.split('.').fold(record, |value, name| &value[name])
}

fn plain(value: &Value) -> Option<Cell> {
    match value {
        Value::String(text) if !text.is_empty() => Some(Cell::Text(text.clone())),
        _ => value.as_f64().map(Cell::Number),
    }
}

fn number(decimal: &str) -> Option<Cell> {
    decimal.parse().ok().map(Cell::Number)
}

/// Amounts in several currencies, or with an unknown one among them, have no sum and are listed as text.
fn total(values: &[Value]) -> Option<Cell> {
    let amount =
        |value: &Value| value["amountMinor"].as_i64().zip(Currency::deserialize(&value["currency"]).ok());
    let amounts = Vec::from_iter(values.iter().filter(|value| !value.is_null()).map(amount));
    let sum = amounts.iter().copied().reduce(|sum, next| {
        let ((sum, currency), (minor, other)) = sum.zip(next)?;
        sum.checked_add(minor).filter(|_| currency == other).map(|sum| (sum, currency))
    })?;
    if let Some((minor, currency)) = sum {
        return number(&money::decimal(minor, currency));
    }
    let texts = amounts.iter().map(|amount| match amount {
        Some((minor, currency)) => money::format(*minor, *currency),
        None => "?".to_owned(),
    });
    Some(Cell::Text(Vec::from_iter(texts).join(" + ")))
}

fn time(text: &str, zone: &TimeZone) -> Option<Cell> {
    match text.parse::<Timestamp>().map(|time| (time, zone.to_datetime(time))) {
        // A workbook's calendar starts in 1900, and has no second occurrence of the hour in which the clocks go back.
        Ok((time, local)) if local.year() >= 1900 && zone.to_timestamp(local).is_ok_and(|it| it == time) => {
            Some(Cell::Time(local.strftime("%Y-%m-%dT%H:%M:%S").to_string()))
        }
        _ => plain(&text.into()),
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn cell(kind: &str, cases: &Value, record: &Value) -> Option<Cell> {
        let column = Column::deserialize(json!({"title": "", "kind": kind, "cases": cases})).unwrap();
        column.cell(record, &TimeZone::get("Europe/Madrid").unwrap())
    }

    #[test]
    fn a_sale_of_grams_is_a_negative_number_of_kilograms_at_the_local_time() {
        let sale = json!({"kind": "SOLD", "qty": 1250, "at": "2026-07-31T22:30:00Z", "item": {"unit": {"decimals": 3}}});
        let change =
            json!([{"when": {"kind": ["RECEIVED"]}, "field": "qty"}, {"field": "qty", "negated": true}]);
        assert_eq!(cell("quantity", &change, &sale), Some(Cell::Number(-1.25)));
        let when = json!([{"field": "occurredAt"}, {"field": "at"}]);
        assert_eq!(cell("time", &when, &sale), Some(Cell::Time("2026-08-01T00:30:00".to_owned())));
    }

    #[test]
    fn only_known_amounts_of_one_currency_are_added() {
        let euros = json!({"amountMinor": 1250, "currency": "EUR"});
        let yen = json!({"amountMinor": 300, "currency": "JPY"});
        for (paid, expected) in [
            (json!([euros, euros]), Some(Cell::Number(25.0))),
            (json!(yen), Some(Cell::Number(300.0))),
            (json!([euros, yen]), Some(Cell::Text("12.50 EUR + 300 JPY".to_owned()))),
            (json!([euros, {}]), Some(Cell::Text("12.50 EUR + ?".to_owned()))),
            (json!([]), None),
            (json!(null), None),
        ] {
            assert_eq!(cell("money", &json!([{"field": "paid"}]), &json!({"paid": paid})), expected);
        }
    }
}
