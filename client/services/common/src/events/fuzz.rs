//! Fuzzes the parsing of store events. Every event must yield a command or an error message, within a memory bound.

use holdfast_fuzz::{anything, cases, damaged, edits, within};
use proptest::prelude::*;
use proptest::sample::select;

use super::{MAX_EVENTS, Unreadable, command, read};
use holdfast_sdk::model::StoreId;

/// The number of bytes that parsing may allocate per byte of the request body.
const FACTOR: u64 = 8;

const BODIES: &[&str] = &[
    r#"{"eventId":"e1","occurredAt":"2026-11-24T13:05:00Z","type":"SALE","itemId":"A","qty":2,"reason":"till 4"}"#,
    r#"{"events":[{"eventId":"e1","occurredAt":"2026-11-24T13:05:00.5+01:00","type":"COUNT","itemId":"A","counted":0,
        "asOfSeq":7},{"eventId":"e2","occurredAt":"2026-11-24T13:05:00Z","type":"RETURN","itemId":"B","qty":1}]}"#,
    r#"[{"eventId":"e1","occurredAt":"2026-11-24T13:05:00Z","type":"RECEIPT","itemId":"A","qty":9007199254740991}]"#,
    r#"{"eventId":"e1","occurredAt":"2026-11-24T13:05:00Z","type":"COUNT","code":"(01)04006381333931","counted":2}"#,
    r#"[{"eventId":"e1","occurredAt":"2026-11-24T13:05:00Z","type":"FULFILLMENT","lines":[{"itemId":"A","qty":1}],
        "orderId":"O-0197f1d2-5a3b-7c4d-8e9f-a0b1c2d3e4f5"},
        {"eventId":"e2","occurredAt":"2026-11-24T13:06:00Z","type":"VOID","voidsEventId":"e1"}]"#,
];

#[test]
fn an_event_with_many_nested_objects_is_parsed_in_bounded_memory() {
    let store = StoreId::new("S1").unwrap();
    let body = format!(r#"[{{"qty":[{}]}}]"#, vec![r#"{"":0}"#; 100_000].join(","));
    let fitting = within(FACTOR, body.as_bytes(), |body| {
        read(body).map(|events| events.iter().filter(|event| command(&store, event).is_ok()).count())
    });
    assert_eq!(fitting, Ok(0));
}

proptest! {
    #![proptest_config(cases(1))]

    #[test]
    fn a_corrupt_event_yields_a_command_or_an_error_message(body in select(BODIES), edits in edits(), bytes in anything()) {
        let store = StoreId::new("S1").unwrap();
        for bytes in [damaged(body.as_bytes(), &edits), bytes] {
            match within(FACTOR, &bytes, read) {
                Ok(events) => {
                    prop_assert!(events.len() <= MAX_EVENTS);
                    for event in events {
                        if let Err(reason) = command(&store, &event) {
                            prop_assert!(!reason.is_empty());
                        }
                    }
                }
                Err(Unreadable::NotEvents(reason)) => prop_assert!(!reason.is_empty()),
                Err(Unreadable::TooMany(count)) => prop_assert!(count > MAX_EVENTS),
            }
        }
    }
}
