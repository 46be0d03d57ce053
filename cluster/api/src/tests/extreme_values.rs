//! Tests that clients can read back extreme values, whichever release has stored or rendered them.

use holdfast_model::{Command, Heartbeat, MAX_TOTAL, Refusal, RowKey, UtcMillis};
use serde_json::{Value, json};

use crate::time::{self, Timestamp};
use crate::{BatchRequest, Problem};

const EARLIEST: &str = "0001-01-01T00:00:00.000Z";
const LATEST: &str = "9999-12-31T23:59:59.999Z";
const TRANSFER: &str = "T-00000000-0000-7000-8000-000000000001";

/// Times as a request states them, and as they read back.
const EXTREMES: [(&str, &str); 5] = [
    ("9999-12-31T23:59:59-05:00", LATEST),
    ("9999-12-31T23:59:60Z", LATEST),
    ("0001-01-01T00:00:00+01:00", EARLIEST),
    ("0000-01-01T00:00:00Z", EARLIEST),
    ("0000-01-01T00:00:00+23:59", EARLIEST),
];

fn stored_times() -> impl Iterator<Item = (UtcMillis, &'static str)> {
    let exact = [EARLIEST, "1969-12-31T23:59:59.999Z", LATEST].map(|text| (text, text));
    let stated = EXTREMES.into_iter().chain(exact).map(|(sent, read)| (time::parse(sent).unwrap(), read));
    stated.chain([(UtcMillis(i64::MIN), EARLIEST), (UtcMillis(i64::MAX), LATEST)])
}

fn commands(list: &Value) -> Vec<Command> {
    let batch: BatchRequest = serde_json::from_str(&json!({"commands": list}).to_string()).unwrap();
    batch.commands.into_iter().map(|one| one.command).collect()
}

#[test]
fn every_time_is_rendered_within_the_years_1_to_9999() {
    for (stored, read) in stored_times() {
        assert_eq!(time::rfc3339(stored), read);
    }
}

#[test]
fn a_timestamp_is_always_sent_as_rfc_3339_and_keeps_the_year_0() {
    for (stored, read) in stored_times() {
        assert_eq!(time::parse(&Timestamp::from(stored).to_string()).map(time::rfc3339).unwrap(), read);
    }
    let year_zero = "0000-01-01T00:00:00.000Z";
    assert_eq!(year_zero.parse::<Timestamp>().unwrap().to_string(), year_zero);
}

#[test]
fn a_request_is_parsed_exactly_and_clamped_afterwards() {
    let dated = |at: &str| {
        commands(&json!([
            {"op": "transfer", "toStoreId": "S1", "itemId": "A", "qty": 1, "expectedAt": at},
            {"op": "transfer", "fromStoreId": "S2", "toStoreId": "S1", "itemId": "A", "qty": 1, "expectedAt": at, "occurredAt": at},
            {"op": "changeTransfer", "transferId": TRANSFER, "expectedAt": at},
            {"op": "receiveTransfer", "transferId": TRANSFER, "occurredAt": at},
            {"op": "sale", "storeId": "S1", "itemId": "A", "qty": 1, "occurredAt": at},
            {"op": "count", "storeId": "S1", "itemId": "A", "counted": 1, "occurredAt": at},
            {"op": "heartbeat", "storeId": "S1", "completeThrough": at},
        ]))
    };
    for (sent, read) in EXTREMES {
        for (extreme, readable) in dated(sent).into_iter().zip(dated(read)) {
            assert_eq!(readable.clamped(), None);
            assert_eq!(extreme.clamped(), Some(readable));
        }
    }
}

#[test]
fn a_time_that_only_identifies_a_retry_is_not_clamped() {
    for (at, _) in EXTREMES {
        for command in commands(&json!([
            {"op": "sale", "storeId": "S1", "itemId": "A", "qty": 1, "eventId": "E1", "occurredAt": at},
            {"op": "reserve", "lines": [{"storeId": "S1", "itemId": "A", "qty": 1}], "acceptUntil": at},
        ])) {
            assert_eq!(command.clamped(), None);
        }
    }
}

#[test]
fn the_numbers_of_a_binary_heartbeat_are_clamped() {
    let heartbeat = |backlog, silent_after_ms| {
        let mut heartbeat = Heartbeat::new("S1".parse().unwrap(), UtcMillis(0), silent_after_ms);
        heartbeat.backlog = backlog;
        Command::Heartbeat(Box::new(heartbeat))
    };
    assert_eq!(heartbeat(u64::MAX, 1).clamped(), Some(heartbeat(MAX_TOTAL, 1)));
    assert_eq!(heartbeat(1, u64::MAX).clamped(), Some(heartbeat(1, MAX_TOTAL)));
}

#[test]
fn a_sum_in_a_problem_fits_a_signed_integer() {
    let row = RowKey { store: "S1".parse().unwrap(), item: "A".parse().unwrap() };
    let refusal = Refusal::NotEmpty { row, on_hand: 0, reserved: 0, in_transit: u64::MAX };
    assert_eq!(json!(Problem::from(&refusal))["inTransit"], i64::MAX);
}
