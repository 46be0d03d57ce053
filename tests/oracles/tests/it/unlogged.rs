//! Tests which requests the leader may refuse without a log entry. The generator of all commands compares such refusals with `apply`.

use holdfast_api::BatchCommand;
use holdfast_model::{ClusterTime, Command, Entry, Inventory, Key, MODEL_VERSION, Request};
use serde_json::{Value, json};

/// 2027-01-01T00:00:00Z.
const START_MS: i64 = 1_798_761_600_000;
const HELD: &str = "H-0197f1d2-5a3b-7c4d-8e9f-a0b1c2d3e4f5";

fn request(body: &Value) -> Request {
    let mut command = serde_json::from_str::<BatchCommand>(&body.to_string()).unwrap().command;
    command.assign_ids(uuid::Uuid::now_v7);
    Request { command, key: None, actor: None }
}

/// `GONE` has sold out in both stores until second 600, `FEW` has one unit in each, and the launch of `DROP` starts at second 60.
fn shop() -> Inventory {
    let rows = [("S1", "GONE", 1), ("S2", "GONE", 0), ("S1", "FEW", 1), ("S2", "FEW", 1), ("S1", "DROP", 9)]
        .map(|(store, item, qty)| json!({"op": "createSku", "storeId": store, "itemId": item, "available": qty}));
    let kit = json!([{"itemId": "FEW", "qty": 1}, {"itemId": "GONE", "qty": 1}]);
    let others = [
        json!({"op": "setGroup", "groupId": "web", "storeIds": ["S1", "S2"]}),
        json!({"op": "putCatalogItem", "itemId": "KIT", "name": "Kit", "components": kit}),
        json!({"op": "reserve", "holdId": HELD, "ttlSeconds": 600, "lines": [line("S1", "GONE", 1)]}),
    ];
    let launch =
        serde_json::from_value(json!({"startsAt": "2027-01-01T00:01:00Z", "limitPerOwner": 2})).unwrap();
    let launch = (holdfast_api::writes::SET_LAUNCH.command)(launch, "DROP".parse().unwrap()).unwrap();
    let keyless = |command| Request { command, key: None, actor: None };
    let mut requests = vec![keyless(Command::RaiseModelVersion { to: MODEL_VERSION })];
    requests.extend(rows.iter().chain(&others).map(request).chain([keyless(launch)]));
    let mut state = Inventory::new();
    let applied = state.apply(&Entry { stamp: ClusterTime(0), utc_offset_ms: Some(START_MS), requests });
    assert!(applied.replies.iter().all(|reply| reply.result.is_ok()), "{applied:?}");
    state
}

fn line(source: &str, item: &str, qty: u64) -> Value {
    json!({if source == "web" { "groupId" } else { "storeId" }: source, "itemId": item, "qty": qty})
}

/// Whether the leader would refuse `request` at `second` without an entry. An entry must then give the same reply.
fn is_unlogged(request: Request, second: u64) -> bool {
    let (mut state, requests, now) = (shop(), vec![request], ClusterTime(second * 1000));
    let (digest, looks_sold_out) = (state.digest(), state.looks_sold_out(&requests, now));
    let refused = state.refuse_unlogged(&requests, None, now);
    assert_eq!(state.digest(), digest);
    let Some(refused) = refused else { return false };
    assert!(looks_sold_out, "{requests:?}");
    assert_eq!(refused, state.apply(&Entry { stamp: now, utc_offset_ms: None, requests }));
    true
}

#[test]
fn holds_and_orders_need_an_entry_unless_stock_or_a_launch_refuses_them() {
    for (lines, allow_split, second, expected) in [
        (vec![line("S1", "GONE", 1)], false, 1, true),
        (vec![line("S1", "FEW", 1), line("S1", "GONE", 1)], false, 1, true),
        (vec![line("web", "GONE", 1)], false, 1, true),
        (vec![line("web", "FEW", 2)], false, 1, true),
        (vec![line("web", "FEW", 3)], true, 1, true),
        (vec![line("S1", "KIT", 1)], false, 1, true),
        (vec![line("S1", "DROP", 1)], false, 59, true),
        (vec![line("S1", "DROP", 3)], false, 60, true),
        (vec![line("S1", "DROP", 1)], false, 60, false),
        (vec![line("web", "FEW", 2)], true, 1, false),
        (vec![line("S1", "UNKNOWN", 1)], false, 1, false),
        // The hold of the last unit is due.
        (vec![line("S1", "GONE", 1)], false, 600, false),
    ] {
        for op in ["reserve", "placeOrder"] {
            let body = json!({"op": op, "owner": "buyer", "allowSplit": allow_split, "lines": lines});
            assert_eq!(is_unlogged(request(&body), second), expected, "{body} at {second}");
        }
    }
}

#[test]
fn a_retry_and_a_request_with_an_idempotency_key_need_an_entry() {
    let mut body = json!({"op": "reserve", "ttlSeconds": 600, "lines": [line("S1", "GONE", 1)]});
    assert!(is_unlogged(request(&body), 1));
    assert!(!is_unlogged(Request { key: Some(Key { id: 1, fingerprint: 1 }), ..request(&body) }, 1));
    body["holdId"] = json!(HELD);
    assert!(!is_unlogged(request(&body), 1));
}
