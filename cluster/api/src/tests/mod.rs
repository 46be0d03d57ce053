//! Tests that cover more than one API resource.

mod commands;
mod explanations;
mod extreme_values;
mod fuzz;

use std::time::Duration;

use holdfast_model::{HoldId, Quantity};
use serde_json::{from_value, json};

use crate::writes;
use crate::{Count, Receive, Release, ReleaseHold, ReportPayment, Reserve, Sale, header};

#[test]
fn the_timeout_header_is_rounded_up_and_never_zero() {
    let left = [0, 1, 999_999, 1_000_000, 1_000_001, 2_000_000_000].map(Duration::from_nanos);
    assert_eq!(left.map(header::timeout_ms), [1, 1, 1, 1, 2, 2000]);
    assert_eq!(header::timeout_ms(Duration::MAX), u64::MAX);
}

#[test]
fn ids_are_encoded_into_the_parameters_of_a_path() {
    let path = writes::ADJUST.access().path_with(&[&"S 1", &"TEE/RED"]);
    assert_eq!(path, "/inventory/S%201/items/TEE%2FRED/adjust");
}

#[test]
fn constructors_match_the_minimal_json_body() {
    let (qty, hold) = (Quantity::new(2).unwrap(), HoldId::from_uuid(uuid::Uuid::from_u128(1)));
    assert_eq!(Sale::new(qty), from_value(json!({"qty": 2})).unwrap());
    assert_eq!(Receive::new(qty), from_value(json!({"qty": 2})).unwrap());
    assert_eq!(Reserve::new(qty), from_value(json!({"qty": 2})).unwrap());
    assert_eq!(Count::new(2), from_value(json!({"counted": 2})).unwrap());
    assert_eq!(Release::new(hold), from_value(json!({"holdId": hold})).unwrap());
    assert_eq!(ReleaseHold::new(), from_value(json!({})).unwrap());
    let payment = json!({"paymentId": "p", "outcome": "SUCCEEDED"});
    assert_eq!(ReportPayment::succeeded("p".parse().unwrap()), from_value(payment).unwrap());
}
