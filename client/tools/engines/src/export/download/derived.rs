//! Adds the fields that summarise a record's arrays or compare its values, so that a column can name them.

use std::collections::{BTreeMap, BTreeSet};

use holdfast_files::columns::{CatalogLine, StatedDetails};
use jiff::Timestamp;
use serde::Deserialize;
use serde_json::{Value, json};

use super::source::ListRoute;

pub fn add_fields(list: &ListRoute, record: &mut Value) {
    match list {
        ListRoute::Catalog => {
            let codes = Vec::from_iter(elements(record, "codes").filter_map(|it| it["code"].as_str()));
            record["barcodes"] = json!(CatalogLine::barcode_list(&codes));
            let attributes = BTreeMap::deserialize(&record["attributes"]).unwrap_or_default();
            record["attributeList"] = json!(StatedDetails::attribute_list(&attributes));
        }
        ListRoute::Movements | ListRoute::History(..) => {
            record["sign"] = json!(record["qty"].as_i64().map(i64::signum));
            record["hasLines"] = json!(elements(record, "lines").count() > 0);
            record["isWholeBalance"] = json!(record["qty"] == record["available"]);
        }
        ListRoute::Transfers => {
            let expected = record["expectedAt"].as_str().and_then(|time| time.parse::<Timestamp>().ok());
            record["isOverdue"] = json!(expected.is_some_and(|time| time < Timestamp::now()));
        }
        ListRoute::Orders => record["summary"] = summarise_order(record),
        ListRoute::ItemReport => {
            for (rest, whole, part) in [
                ("otherCorrections", "corrected", "openingStock"),
                ("arrived", "transferredIn", "transferCancelled"),
            ] {
                let [whole, part] = [whole, part].map(|name| record[name].as_i64().unwrap_or(0));
                record[rest] = json!(whole.saturating_sub(part));
            }
        }
        ListRoute::Stock(_) | ListRoute::ItemStock(_) | ListRoute::Oversold => {}
    }
}

fn summarise_order(order: &Value) -> Value {
    let has_units = |line: &Value, states: &[&str]| states.iter().any(|state| line[state].as_i64() > Some(0));
    let open = Vec::from_iter(elements(order, "lines").filter(|line| has_units(line, &["reserved"])));
    let is_ready = |line: &&Value| elements(order, "ready").any(|ready| ready["storeId"] == line["storeId"]);
    // A move leaves empty lines in the former store.
    let is_used = |line: &&Value| has_units(line, &["reserved", "confirmed", "released", "expired"]);
    let lines = elements(order, "lines").filter(is_used);
    let payments =
        elements(order, "payments").filter(|it| it["status"] != "FAILED" && it["status"] != "REVOKED");
    // The money of an authorization has not arrived, and a void pays none back.
    let is_captured = |entry: &&Value| entry["captured"] != false;
    let entries = elements(order, "payments").chain(elements(order, "refunds")).filter(is_captured);
    json!({
        "isOpen": !open.is_empty() && order["fulfillment"] != "IMMEDIATE",
        "isReady": open.iter().all(is_ready),
        "stores": joined(lines.clone(), "storeId"),
        "items": joined(lines, "itemId"),
        "currency": joined(payments.clone(), "currency"),
        "paid": Vec::from_iter(payments.filter(is_captured)),
        "refunded": Vec::from_iter(entries.clone().filter(|entry| entry["status"] == "REFUNDED")),
        "due": Vec::from_iter(entries.filter(|entry| entry["status"] == "REFUND_DUE")),
    })
}

fn elements<'a>(record: &'a Value, member: &str) -> std::slice::Iter<'a, Value> {
    record[member].as_array().map_or(&[][..], Vec::as_slice).iter()
}

/// The distinct values of a member, in their order.
fn joined<'a>(elements: impl Iterator<Item = &'a Value>, member: &str) -> Value {
    let mut seen = BTreeSet::new();
    let texts = elements.filter_map(|element| element[member].as_str()).filter(|text| seen.insert(*text));
    json!(Vec::from_iter(texts).join(", "))
}
