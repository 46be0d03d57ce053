//! Backward-compatibility tests of the request bodies that extend those of an earlier release. Given input in the older format,
//! they must produce the same command or error code, and encode to JSON that an older node accepts.

use holdfast_model::{Command, OrderAction, OrderId};
use serde::Serialize;
use serde::de::DeserializeOwned;
use serde_json::{Value, json};

use crate::{
    Cancel, CancelOrder, ErrorCode, NewFilteredSubscription, NewHold, NewOrder, NewOrderLines, NewShipment,
    NewSourcedHold, NewSubscription, NewTransfer, PayOrder, PlaceOrder, Policy, RefundOrder,
    ReplaceOrderLines, ReportPayment, ReportRefund, RowPolicy, json_error_code,
};

const UUID: &str = "0197f1d2-5a3b-7c4d-8e9f-a0b1c2d3e4f5";

fn id(prefix: &str) -> String {
    format!("{prefix}-{UUID}")
}

fn order() -> OrderId {
    id("O").parse().unwrap()
}

fn lines() -> Value {
    json!([{"storeId": "S1", "itemId": "A", "qty": 2}, {"storeId": "S2", "itemId": "B", "qty": 1}])
}

fn decode<T: DeserializeOwned>(json: &Value) -> T {
    serde_json::from_str(&json.to_string()).unwrap_or_else(|error| panic!("{json}: {error}"))
}

/// The code with which a node rejects `json` as a `T`, if it does.
fn rejection<T: DeserializeOwned>(
    json: &Value,
    convert: impl Fn(T) -> Result<Command, String>,
) -> Option<ErrorCode> {
    let text = json.to_string();
    match serde_json::from_str(&text) {
        Ok(body) => convert(body).err().map(|_| ErrorCode::Malformed),
        Err(error) => Some(json_error_code::<T>(text.as_bytes(), &error)),
    }
}

/// Copies of `json` in each of which one number is out of range or has the wrong type.
fn with_bad_numbers(json: &Value) -> Vec<Value> {
    let replaced = |pointer: &str, bad: Value| {
        let mut copy = json.clone();
        *copy.pointer_mut(pointer)? = bad;
        Some(copy)
    };
    let pointers = ["/qty", "/lines/1/qty", "/lines/0/2", "/ttlSeconds", "/amountMinor", "/safetyStock"];
    let bad = [json!(0), json!(-1), json!(1_u64 << 53), json!(u64::MAX), json!(1.5), json!("1")];
    pointers.iter().flat_map(|pointer| bad.iter().filter_map(|bad| replaced(pointer, bad.clone()))).collect()
}

/// Asserts that the extended body type `N` handles each of `samples` exactly as the older body type `R` does.
fn assert_superset<R: DeserializeOwned, N: DeserializeOwned + Serialize>(
    released: impl Fn(R) -> Result<Command, String>,
    extended: impl Fn(N) -> Result<Command, String>,
    samples: &[Value],
) {
    for json in samples {
        let command = released(decode(json)).unwrap();
        assert_eq!(extended(decode(json)).unwrap(), command, "{json}");
        let forwarded = json!(decode::<N>(json));
        assert_eq!(released(decode(&forwarded)).unwrap(), command, "{forwarded}");
        for bad in with_bad_numbers(json).into_iter().chain([json!({}), json!({"typo": 0})]) {
            assert_eq!(rejection(&bad, &extended), rejection(&bad, &released), "{bad}");
        }
    }
}

#[test]
fn a_released_hold_is_unchanged() {
    let samples = [
        json!({"lines": lines()}),
        json!({"lines": []}),
        json!({"lines": [["S1", "A", 3]]}),
        json!({"lines": lines(), "ttlSeconds": 9, "holdId": id("H"), "owner": "cart", "allowPartial": true}),
    ];
    assert_superset(|body: NewHold| Ok(body.into_command()), NewSourcedHold::into_command, &samples);
}

#[test]
fn released_order_requests_are_unchanged() {
    let whole = json!({
        "lines": lines(), "ttlSeconds": 9, "orderId": id("O"), "holdId": id("H"), "owner": "cart", "reference": "web 7",
    });
    assert_superset(
        |body: PlaceOrder| Ok(body.into_command()),
        NewOrder::into_command,
        &[json!({"lines": lines()}), json!({"lines": []}), whole],
    );
    assert_superset(
        |body: ReplaceOrderLines| Ok(body.into_command(order())),
        |body: NewOrderLines| body.into_command(order()),
        &[json!({"lines": lines()}), json!({"lines": lines(), "holdId": id("H")})],
    );
    assert_superset(
        |body: PayOrder| body.into_command(order()),
        |body: ReportPayment| body.into_command(order()),
        &[
            json!({"paymentId": "p", "outcome": "FAILED", "reacquire": false}),
            json!({"paymentId": "p", "outcome": "SUCCEEDED", "amountMinor": 5, "currency": "EUR"}),
            json!({"paymentId": "p", "outcome": "SUCCEEDED", "reacquire": true}),
        ],
    );
    assert_superset(
        |Cancel { reason }| Ok(Command::Order { order: order(), action: OrderAction::Cancel { reason } }),
        |body: CancelOrder| body.into_command(order()),
        &[json!({}), json!({"reason": "changed"})],
    );
    assert_superset(
        |body: RefundOrder| Ok(body.into_command(order())),
        |body: ReportRefund| body.into_command(order()),
        &[json!({"paymentId": "p"})],
    );
}

#[test]
fn released_transfers_policies_and_subscriptions_are_unchanged() {
    let transfer = json!({
        "itemId": "A", "fromStoreId": "S1", "toStoreId": "S2", "qty": 3, "atOnce": true, "transferId": id("T"),
        "reason": "rebalance", "reference": "D-31",
    });
    assert_superset(
        |body: NewTransfer| Ok(body.into_command()),
        NewShipment::into_command,
        &[json!({"itemId": "A", "fromStoreId": "S1", "toStoreId": "S2", "qty": 3}), transfer],
    );
    assert_superset(
        |body: Policy| Ok(body.into_command("S1".parse().unwrap(), "A".parse().unwrap())),
        |body: RowPolicy| Ok(body.into_command("S1".parse().unwrap(), "A".parse().unwrap())),
        &[json!({"safetyStock": null}), json!({"safetyStock": 1, "backorderLimit": 2, "expectedVersion": 3})],
    );
    assert_superset(
        |body: NewSubscription| Ok(body.into_command()),
        NewFilteredSubscription::into_command,
        &[subscription()],
    );
}

fn subscription() -> Value {
    let secret = "whsec_aG9sZGZhc3QtZXhhbXBsZS1zZWNyZXQx";
    json!({"storeId": "S1", "url": "http://127.0.0.1:9000/hook", "secret": secret, "description": "till"})
}

#[test]
fn a_null_low_stock_level_differs_from_an_absent_one() {
    for (json, level) in [(json!({"lowStockAt": null}), None), (json!({"lowStockAt": 4}), Some(4))] {
        let policy: RowPolicy = decode(&json);
        assert_eq!(json!(policy), json);
        let command = policy.into_command("S1".parse().unwrap(), "A".parse().unwrap());
        assert!(matches!(command, Command::SetLowStock { low_stock_at, .. } if low_stock_at == level));
    }
}

#[track_caller]
fn assert_names(converted: Result<Command, String>, cause: &str) {
    let message = converted.unwrap_err();
    assert!(message.contains(cause), "{message}");
}

#[test]
fn a_line_needs_exactly_one_source() {
    let both = json!({"storeId": "S1", "groupId": "north", "itemId": "A", "qty": 1});
    for line in [both, json!({"itemId": "A", "qty": 1})] {
        let json = json!({"lines": [lines()[0], line]});
        assert_names(decode::<NewSourcedHold>(&json).into_command(), "lines[1]");
        assert_names(decode::<NewOrder>(&json).into_command(), "lines[1]");
        assert_names(decode::<NewOrderLines>(&json).into_command(order()), "lines[1]");
    }
}

#[test]
fn contradictory_fields_are_named() {
    let other_hold = "H-0197f1d2-5a3b-7c4d-8e9f-000000000001";
    for (json, cause) in [
        (json!({"lines": lines(), "fromHoldId": id("H")}), "either lines or a fromHoldId"),
        (json!({"fromHoldId": id("H"), "holdId": other_hold}), "omit holdId"),
        (json!({"lines": lines(), "fulfillment": "LATER"}), "IMMEDIATE or DEFERRED"),
    ] {
        assert_names(decode::<NewOrder>(&json).into_command(), cause);
    }
    assert_names(decode::<CancelOrder>(&json!({"amountMinor": 5})).into_command(order()), "currency");
    let both = json!({"paymentId": "p", "refundId": "r"});
    assert_names(decode::<ReportRefund>(&both).into_command(order()), "either a paymentId or a refundId");
    for (mut json, cause) in [
        (json!({}), "needs a fromStoreId"),
        (json!({"fromStoreId": "S1", "supplier": "Acme"}), "both a fromStoreId and a supplier"),
        (json!({"supplier": "Acme", "atOnce": true}), "atOnce"),
        (json!({"expectedAt": "Monday"}), "RFC 3339"),
    ] {
        (json["itemId"], json["toStoreId"], json["qty"]) = (json!("A"), json!("S2"), json!(1));
        assert_names(decode::<NewShipment>(&json).into_command(), cause);
    }
    let mut json = subscription();
    json["signals"] = json!(["SOLD_OUT"]);
    assert_names(decode::<NewFilteredSubscription>(&json).into_command(), "SOLD_OUT");
}
