//! Fuzzes the decoding of the view's records. A corrupt record must be rejected or decoded within a memory bound.

use holdfast_api::Epoch;
use holdfast_fuzz::{anything, cases, damaged, edits, within};
use holdfast_sdk::model::UtcMillis;
use proptest::prelude::*;

use super::record::{Head, InTransit, Mark, Position, Promises, ResetReason, Row, RowDetail, decode, encode};
use super::storage::released::{change, checksum};

/// The number of bytes that decoding may allocate per byte of a stored record.
const FACTOR: u64 = 8;

fn row() -> Row {
    Row {
        available: -7,
        reserved: 2,
        version: 300,
        last_seq: 70_000,
        safety_stock: 1,
        backorder_limit: 0,
        retired: true,
        detail: RowDetail::default(),
    }
}

fn values() -> Vec<Vec<u8>> {
    let epoch: Epoch = "0197f1d2".parse().unwrap();
    let mark = Mark { epoch, seq: 7, at_ms: 1_700_000_000_000, base: 3, details_level: 7 };
    vec![
        encode(&mark),
        row().encode(),
        Row {
            detail: RowDetail {
                committed: 1,
                blocked: 1,
                low_stock_at: Some(3),
                incoming: 900,
                ..RowDetail::default()
            },
            ..row()
        }
        .encode(),
        Row {
            detail: RowDetail {
                promises: Promises { preordered: 4, signals_shelf: true },
                ..RowDetail::default()
            },
            ..row()
        }
        .encode(),
        encode(&InTransit { qty: 900, expected_at: Some(UtcMillis(1_700_000_000_000)) }),
        encode(&Position::Skipped { sent: 7, upto: 300 }),
        encode(&Head { last: 9, count: 3 }),
        encode(&Position::At(7)),
        encode(&Position::Reset(ResetReason::Behind)),
        b"\x01\0\0\0\0\0\0\0\x07{\"seq\":9}".to_vec(),
    ]
}

fn read_as_all(key: &[u8], value: &[u8]) {
    drop(within(FACTOR, value, decode::<Mark>));
    drop(within(FACTOR, value, Row::decode));
    drop(within(FACTOR, value, decode::<InTransit>));
    drop(within(FACTOR, value, decode::<Head>));
    drop(within(FACTOR, value, decode::<Position>));
    drop(within(FACTOR, &[key, value].concat(), |_| change(key, value)));
}

proptest! {
    #![proptest_config(cases(1))]

    #[test]
    fn corrupt_records_are_rejected_or_decoded_in_bounded_memory(edits in edits(), bytes in anything()) {
        let keys = ["rS1\0A", "tS1\0A\0T", "oS1\0\0\0\0\0\0\0\0\x09", "sS1", "p0123456789abcdef"].map(str::as_bytes);
        for value in values() {
            for key in &keys {
                read_as_all(&damaged(key, &edits), &damaged(&value, &edits));
            }
            read_as_all(&bytes, &bytes);
        }
    }

    /// A released view stores the sum of the checksums of all rows and outbox heads, so corrupting a row must change the row's
    /// checksum.
    #[test]
    fn corrupting_a_row_changes_its_checksum(edits in edits()) {
        let key = b"rS1\0A".to_vec();
        let whole = row().encode();
        let value = damaged(&whole, &edits);
        prop_assert_eq!(checksum(&key, &value) == checksum(&key, &whole), value == whole);
        let other = damaged(&key, &edits);
        prop_assert_eq!(checksum(&other, &whole) == checksum(&key, &whole), other == key);
    }
}
