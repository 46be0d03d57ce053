//! Fuzz tests: malformed bodies, cursors and batches must be rejected without a panic and within a memory bound.

use holdfast_fuzz::{anything, cases, damaged, edits, within};
use holdfast_model::{Command, EventId, HoldId, ItemId, Line, OrderId, Quantity, StoreId, codec};
use proptest::prelude::*;
use proptest::sample::select;
use serde::de::DeserializeOwned;
use serde_json::Value;

use crate::{
    AddMember, AvailabilityQuery, BatchBody, BatchCommand, BatchRequest, CancelOrder, Count, Cursor,
    EndBlock, Epoch, FeedLine, GroupStores, MAX_BATCH_COMMANDS, MAX_CALLS, MAX_COMMAND_BYTES, NewBlock,
    NewDeadLetter, NewFilteredSubscription, NewFulfillment, NewHoldLines, NewOrder, NewOrderLines, NewReturn,
    NewShipment, NewSku, NewSourcedHold, Problem, Receive, ReportPayment, ReportRefund, Reserve, RowPolicy,
    SnapshotLine, TransferLeadership, WireAnswer, WireBatch, WireCall, WireCalls,
};

/// The memory allowed per input byte for an ordinary body, which decodes into structs without long lists.
const TYPED: u64 = 16;

/// The memory allowed per input byte for a body with a list of ids, where three bytes of JSON can become a 24-byte element of a
/// growing vector.
const ID_LIST: u64 = 32;

/// The memory allowed per input byte for a body that is parsed into a JSON tree first.
const TREE: u64 = 128;

/// Sample bodies for every kind of request.
const BODIES: &[&str] = &[
    r#"{"qty":3,"ttlSeconds":60,"holdId":"H-0197f1d2-5a3b-7c4d-8e9f-a0b1c2d3e4f5","owner":"cart 7","allowPartial":true}"#,
    r#"{"lines":[{"storeId":"S1","itemId":"A","qty":1},{"storeId":"S2","itemId":"B","qty":9007199254740991}]}"#,
    r#"{"storeId":"S1","itemId":"A","available":0}"#,
    r#"{"delta":-1,"reason":"broken \u00e9","reference":"note","expectedVersion":3}"#,
    r#"{"counted":5,"asOfSeq":7,"eventId":"e-1","occurredAt":"2026-11-24T13:05:00.123Z","reason":"count"}"#,
    r#"{"qty":2,"kind":"RETURN","eventId":"e-2","occurredAt":"2026-11-24T13:05:00Z"}"#,
    r#"{"transferId":"T-0197f1d2-5a3b-7c4d-8e9f-a0b1c2d3e4f5","itemId":"A","fromStoreId":"S1","toStoreId":"S2","qty":1}"#,
    r#"{"orderId":"O-0197f1d2-5a3b-7c4d-8e9f-a0b1c2d3e4f5","lines":[{"storeId":"S1","itemId":"A","qty":1}],"ttlSeconds":900}"#,
    r#"{"paymentId":"p-1","outcome":"SUCCEEDED","amountMinor":1000,"currency":"EUR","reacquire":true}"#,
    r#"{"storeId":"S1","url":"http://127.0.0.1:9000/hook","secret":"whsec_MDEyMzQ1Njc4OTAxMjM0NTY3ODkwMTIzNDU2Nzg5MDE="}"#,
    r#"{"storeId":"S1","direction":"FROM_STORE","reason":"malformed","body":{"a":[1,2.5,null,"x"]}}"#,
    r#"{"id":4,"peer":"127.0.0.1:8087","http":"127.0.0.1:8082","voter":true}"#,
    r#"{"to":2}"#,
    r#"{"lines":[{"groupId":"north","itemId":"A","qty":2,"allowSplit":true}],"fulfillment":"DEFERRED"}"#,
    r#"{"fromHoldId":"H-0197f1d2-5a3b-7c4d-8e9f-a0b1c2d3e4f5","ttlSeconds":900,"reference":"web 7"}"#,
    r#"{"lines":[{"storeId":"S1","itemId":"A","qty":1}],"refundId":"r-1","amountMinor":5,"currency":"EUR"}"#,
    r#"{"lines":[{"storeId":"S1","itemId":"A","qty":1}],"reason":"damaged","reference":"recall 7"}"#,
    r#"{"fulfillmentId":"parcel-1","lines":[{"storeId":"S1","itemId":"A","qty":1}]}"#,
    r#"{"returnId":"rma-1","lines":[{"storeId":"S1","itemId":"A","qty":1}],"toStoreId":"S2","blocked":true}"#,
    r#"{"itemId":"A","toStoreId":"S2","qty":1,"supplier":"Acme","expectedAt":"2026-11-24T13:05:00Z"}"#,
    r#"{"safetyStock":1,"lowStockAt":null}"#,
    r#"{"itemIds":["A","B"],"storeIds":["S1","S2"]}"#,
    r#"{"atomic":true,"commands":[{"op":"setGroup","groupId":"north","storeIds":["S1"]}]}"#,
    r#"{"commands":[{"op":"adjust","storeId":"S1","itemId":"A","delta":-1,"reason":"broken","idempotencyKey":"k"},
        {"op":"reserve","lines":[{"storeId":"S1","itemId":"A","qty":1}]},{"op":"placeOrder","lines":[]}]}"#,
];

/// Decodes the input as every body type. No decoder may panic or exceed its memory bound.
fn read_as_all(bytes: &[u8]) {
    fn read<T: DeserializeOwned>(factor: u64, bytes: &[u8]) {
        drop(within(factor, bytes, serde_json::from_slice::<T>));
    }
    read::<Reserve>(TYPED, bytes);
    read::<NewSku>(TYPED, bytes);
    read::<Count>(TYPED, bytes);
    read::<Receive>(TYPED, bytes);
    read::<NewDeadLetter>(TREE, bytes);
    read::<AddMember>(TYPED, bytes);
    read::<TransferLeadership>(TYPED, bytes);
    read::<BatchBody>(TREE, bytes);
    read::<NewSourcedHold>(TYPED, bytes);
    read::<NewHoldLines>(TYPED, bytes);
    read::<NewBlock>(TYPED, bytes);
    read::<EndBlock>(TYPED, bytes);
    read::<NewOrder>(TYPED, bytes);
    read::<NewOrderLines>(TYPED, bytes);
    read::<ReportPayment>(TYPED, bytes);
    read::<CancelOrder>(TYPED, bytes);
    read::<ReportRefund>(TYPED, bytes);
    read::<NewFulfillment>(TYPED, bytes);
    read::<NewReturn>(TYPED, bytes);
    read::<NewShipment>(TYPED, bytes);
    read::<RowPolicy>(TYPED, bytes);
    read::<NewFilteredSubscription>(ID_LIST, bytes);
    read::<AvailabilityQuery>(ID_LIST, bytes);
    read::<GroupStores>(ID_LIST, bytes);
    read::<BatchRequest>(TREE, bytes);
    read::<Problem>(TREE, bytes);
    read::<FeedLine>(TREE, bytes);
    read::<SnapshotLine>(TREE, bytes);
}

fn line() -> Line {
    let (store, item) = (StoreId::new("S1").unwrap(), ItemId::new("A").unwrap());
    Line { store, item, qty: Quantity::new(1).unwrap() }
}

fn wire(commands: Vec<Command>) -> Vec<BatchCommand> {
    commands
        .into_iter()
        .map(|command| BatchCommand { command, idempotency_key: Some("key".to_owned()) })
        .collect()
}

fn reserve(lines: usize) -> Command {
    let hold = HoldId::from_uuid(uuid::Uuid::from_u128(7));
    Command::Reserve {
        hold,
        lines: vec![line(); lines],
        ttl_ms: Some(60_000),
        allow_partial: false,
        owner: None,
    }
}

fn batch() -> Vec<u8> {
    let Line { store, item, .. } = line();
    let create = Command::CreateSku { store, item, opening: 7 };
    codec::encode_fast(&wire(vec![create, reserve(3), Command::Tick]))
}

/// Arbitrary JSON that sometimes uses the API's own field names and values.
fn json() -> impl Strategy<Value = String> {
    let words =
        select(&["op", "lines", "storeId", "qty", "commands", "idempotencyKey", "holdId", "x", ""][..]);
    let leaf = prop_oneof![
        Just(Value::Null),
        any::<bool>().prop_map(Value::from),
        any::<u64>().prop_map(Value::from),
        any::<i64>().prop_map(Value::from),
        any::<f64>().prop_map(Value::from),
        words.clone().prop_map(Value::from),
        ".{0,20}".prop_map(Value::from),
    ];
    let tree = leaf.prop_recursive(6, 64, 8, move |inner| {
        prop_oneof![
            proptest::collection::vec(inner.clone(), 0..8).prop_map(Value::from),
            proptest::collection::vec((words.clone(), inner), 0..8).prop_map(|members| members
                .into_iter()
                .map(|(name, value)| (name.to_owned(), value))
                .collect()),
        ]
    });
    tree.prop_map(|value: Value| value.to_string())
}

proptest! {
    #![proptest_config(cases(1))]

    #[test]
    fn a_corrupt_body_is_rejected_or_parsed(body in select(BODIES), edits in edits()) {
        read_as_all(&damaged(body.as_bytes(), &edits));
    }

    #[test]
    fn arbitrary_bytes_and_json_are_rejected_or_parsed(bytes in anything(), json in json()) {
        read_as_all(&bytes);
        read_as_all(json.as_bytes());
    }

    #[test]
    fn a_corrupt_compact_batch_is_rejected_or_decoded(bytes in anything(), edits in edits()) {
        for bytes in [damaged(&batch(), &edits), bytes] {
            if let Ok(batch) = within(TYPED * 4, &bytes, codec::decode_fast::<WireBatch>) {
                prop_assert!(batch.0.len() <= MAX_BATCH_COMMANDS);
            }
        }
    }

    #[test]
    fn corrupt_calls_are_rejected_or_decoded(bytes in anything(), edits in edits()) {
        let headers = vec![("idempotency-key".to_owned(), "key".to_owned())];
        let call = WireCall { method: "POST".to_owned(), path: "/holds".to_owned(), headers, body: BODIES[1].to_owned() };
        for bytes in [damaged(&codec::encode(&WireCalls(vec![call; 3])), &edits), bytes] {
            if let Ok(calls) = within(TYPED * 4, &bytes, codec::decode::<WireCalls>) {
                prop_assert!(calls.0.len() <= MAX_CALLS);
            }
            let _ = within(TYPED * 4, &bytes, codec::decode::<Vec<WireAnswer>>);
        }
    }

    #[test]
    fn every_accepted_cursor_or_id_round_trips(text in "[0-9a-zA-Z.:H/O-]{0,80}|.{0,80}") {
        fn same<T: std::str::FromStr + std::fmt::Display + PartialEq + std::fmt::Debug>(text: &str) {
            if let Ok(read) = text.parse::<T>() {
                let again = read.to_string().parse::<T>().ok();
                assert_eq!(again, Some(read), "{text:?}");
            }
        }
        same::<Cursor>(&text);
        same::<Epoch>(&text);
        same::<StoreId>(&text);
        same::<ItemId>(&text);
        same::<HoldId>(&text);
        same::<OrderId>(&text);
        same::<EventId>(&text);
        let _ = crate::wire::time::parse(&text);
    }
}

#[test]
fn a_list_with_too_many_commands_is_not_read_to_its_end() {
    let many = vec![0_u8; 8 << 20];
    let declared = u32::try_from(many.len() / 2).unwrap().to_le_bytes();
    let ticks = [&[codec::FORMAT, 252][..], &declared, &many].concat();
    let error = within(1, &ticks, codec::decode_fast::<WireBatch>).unwrap_err().to_string();
    assert!(error.contains(codec::TOO_MANY), "{error}");
    let release = serde_json::json!({"op": "release", "holdId": HoldId::from_uuid(uuid::Uuid::from_u128(7))});
    let json = serde_json::json!({"commands": vec![release; 3 * MAX_BATCH_COMMANDS]}).to_string();
    let error = within(4, json.as_bytes(), serde_json::from_slice::<BatchBody>).unwrap_err().to_string();
    assert!(error.contains(codec::TOO_MANY), "{error}");
}

#[test]
fn an_oversized_command_is_rejected_before_its_json_tree_is_built() {
    for piece in ["{\"\":0}", "[[0]]", "0", "[]", "\"\""] {
        let list = vec![piece; (MAX_COMMAND_BYTES * 4) / piece.len()].join(",");
        let body = format!("{{\"commands\":[{{\"op\":[{list}]}}]}}");
        assert!(within(2, body.as_bytes(), serde_json::from_slice::<BatchBody>).is_err(), "{piece}");
    }
}

#[test]
fn the_largest_requests_decode_within_their_memory_bounds() {
    let bytes = codec::encode_fast(&wire(vec![reserve(1000); 100]));
    within(TYPED * 2, &bytes, codec::decode_fast::<WireBatch>).unwrap();
    let line = r#"{"storeId":"a","itemId":"b","qty":1}"#;
    let hold = format!("{{\"lines\":[{}]}}", vec![line; 100_000].join(","));
    within(TYPED, hold.as_bytes(), serde_json::from_slice::<NewSourcedHold>).unwrap();
    within(TYPED, hold.as_bytes(), serde_json::from_slice::<NewSourcedHold>).unwrap();
}
