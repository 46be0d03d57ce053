//! Tests of the conversion from request bodies to commands.

use holdfast_model::{Command, Line, OrderAction, OrderId, PaymentOutcome, Quantity, SubscriptionAction};
use serde::de::DeserializeOwned;
use serde_json::{Value, json};

use crate::{
    CancelOrder, NewFilteredSubscription, NewOrder, NewOrderLines, NewShipment, NewSourcedHold,
    ReportPayment, ReportRefund, RowPolicy,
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

fn value<T: DeserializeOwned>(json: impl Into<Value>) -> T {
    decode(&json.into())
}

/// Stored idempotency keys have a fingerprint of the command, so a body without newer fields must keep giving the same one.
#[test]
fn plain_bodies_give_the_commands_of_the_first_release() {
    let line = |store: &str, item: &str, qty| Line {
        store: value(store),
        item: value(item),
        qty: Quantity::new(qty).unwrap(),
    };
    let (hold, both) = (value(id("H")), vec![line("S1", "A", 2), line("S2", "B", 1)]);
    let (ttl_ms, owner) = (Some(9000), Some(value("cart")));
    let of_order = |action| Ok(Command::Order { order: order(), action });

    let mut body = json!({"lines": lines(), "ttlSeconds": 9, "holdId": id("H"), "owner": "cart"});
    assert_eq!(
        decode::<NewSourcedHold>(&body).into_command(),
        Ok(Command::Reserve {
            hold,
            lines: both.clone(),
            ttl_ms,
            allow_partial: false,
            owner: owner.clone()
        })
    );
    (body["orderId"], body["reference"]) = (json!(id("O")), json!("web 7"));
    body["fulfillment"] = json!("IMMEDIATE");
    assert_eq!(
        decode::<NewOrder>(&body).into_command(),
        of_order(OrderAction::Place {
            hold,
            lines: both.clone(),
            ttl_ms,
            owner,
            reference: Some(value("web 7"))
        })
    );
    assert_eq!(
        value::<NewOrderLines>(json!({"lines": lines(), "holdId": id("H")})).into_command(order()),
        of_order(OrderAction::ReplaceLines { hold, lines: both })
    );
    assert_eq!(
        value::<ReportPayment>(json!({"paymentId": "p", "outcome": "SUCCEEDED", "merge": false}))
            .into_command(order()),
        of_order(OrderAction::Pay {
            payment: value("p"),
            outcome: PaymentOutcome::Succeeded,
            amount: None,
            reacquire: true
        })
    );
    assert_eq!(
        value::<CancelOrder>(json!({"reason": "changed"})).into_command(order()),
        of_order(OrderAction::Cancel { reason: Some(value("changed")) })
    );
    assert_eq!(
        value::<ReportRefund>(json!({"paymentId": "p"})).into_command(order()),
        of_order(OrderAction::Refund { payment: value("p") })
    );

    let transfer = json!({"itemId": "A", "fromStoreId": "S1", "toStoreId": "S2", "qty": 3, "atOnce": true});
    assert!(matches!(
        decode::<NewShipment>(&transfer).into_command(),
        Ok(Command::Transfer { at_once: true, .. })
    ));
    let policy = value::<RowPolicy>(json!({"safetyStock": 1, "backorderLimit": 2}))
        .into_command(value("S1"), value("A"));
    assert!(matches!(policy, Command::SetPolicy { safety_stock: Some(1), backorder_limit: Some(2), .. }));
    assert!(matches!(
        decode::<NewFilteredSubscription>(&subscription()).into_command(),
        Ok(Command::Subscription { action: SubscriptionAction::Subscribe { .. }, .. })
    ));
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

#[test]
fn only_a_suppliers_goods_take_a_cost_and_it_needs_model_version_11() {
    let with_cost = |mut body: Value| {
        body["cost"] = json!({"amountMinor": 1200, "currency": "EUR", "per": 24});
        body
    };
    let ship = |source: &str| {
        let body = json!({"itemId": "A", "toStoreId": "S1", "qty": 2, source: "S2"});
        value::<NewShipment>(with_cost(body)).into_command()
    };
    let receive = |kind: &str| {
        value::<crate::Receive>(with_cost(json!({"qty": 2, "kind": kind})))
            .into_command(value("S1"), value("A"))
    };
    let report = |kind: &str| {
        let body = json!({"eventId": "e", "occurredAt": "2026-12-01T10:00:00Z", "type": kind, "code": "CASE", "qty": 2});
        value::<crate::ReportedEvent>(with_cost(body)).into_command(&value("S1"))
    };
    let change = value::<crate::TransferChange>(with_cost(json!({}))).into_command(value(id("T")));
    for command in [ship("supplier"), receive("DELIVERY"), report("RECEIPT"), change].map(Result::unwrap) {
        let per = command.options().tagged.cost.map(holdfast_model::Cost::per);
        assert_eq!((per, command.model_version()), (Some(24), 11), "{command:?}");
    }
    for refused in [ship("fromStoreId"), receive("RETURN"), report("RETURN")] {
        assert!(refused.unwrap_err().contains("cost"));
    }
}

/// The commands of the requests for 5 units that can name lots, with `members` added. The first five take several lots.
fn with_lots(members: &Value) -> [Result<Command, String>; 11] {
    fn body<T: DeserializeOwned>(mut json: Value, members: &Value) -> T {
        json.as_object_mut().unwrap().extend(members.as_object().unwrap().clone());
        value(json)
    }
    let (store, item, transfer) = (|| value("S1"), || value("A"), value(id("T")));
    let (five, lines) = (|| json!({"qty": 5}), json!([{"storeId": "S1", "itemId": "A", "qty": 5}]));
    let event = |kind: &str, members| {
        let json = json!({"eventId": "e", "occurredAt": "2026-12-01T10:00:00Z", "type": kind, "itemId": "A", "qty": 5});
        body::<crate::ReportedEvent>(json, members).into_command(&store())
    };
    let mut one = members.clone();
    one.as_object_mut().unwrap().remove("lots");
    [
        body::<crate::Receive>(five(), members).into_command(store(), item()),
        body::<NewShipment>(
            json!({"itemId": "A", "fromStoreId": "S2", "toStoreId": "S1", "qty": 5}),
            members,
        )
        .into_command(),
        body::<crate::RequestShipment>(five(), members).into_command(transfer),
        body::<crate::TransferReceipt>(five(), members).into_command(transfer),
        event("RECEIPT", members),
        event("SALE", &one),
        event("RETURN", &one),
        event("WASTE", &one),
        body::<crate::Sale>(five(), &one).into_command(store(), item()),
        Ok(body::<crate::Adjustment>(json!({"delta": -5, "reason": "r"}), &one)
            .into_command(store(), item())),
        Ok(body::<crate::NewBlock>(json!({"lines": lines, "reason": "r"}), &one).into_command()),
    ]
}

#[test]
fn lots_need_model_version_11_and_are_no_part_of_the_fingerprint() {
    let named = with_lots(&json!({"lot": "L1", "expiresOn": "2027-01-31"}));
    for (named, plain) in named.map(Result::unwrap).iter().zip(with_lots(&json!({})).map(Result::unwrap)) {
        let lots = Vec::from_iter(named.named_lots().iter().map(ToString::to_string));
        assert_eq!((lots, named.model_version()), (vec!["L1 (2027-01-31)".to_owned()], 11), "{named:?}");
        assert_eq!(holdfast_model::fingerprint(named), holdfast_model::fingerprint(&plain), "{named:?}");
    }
}

#[test]
fn contradictory_lots_are_named() {
    let units = |qty: u64| json!({"lot": "L1", "qty": qty});
    for (members, cause) in [
        (json!({"lots": [units(3), units(3)]}), "lots has 6 units"),
        (json!({"lots": [units(0)]}), "a qty above 0"),
        (json!({"lots": [{"qty": 1}]}), "needs a lot or an expiresOn"),
        (json!({"lots": [units(1)], "lot": "L2"}), "not both"),
        (json!({"lots": vec![units(1); 101]}), "100 entries"),
    ] {
        with_lots(&members).into_iter().take(5).for_each(|converted| assert_names(converted, cause));
    }
    let count = |qty| {
        value::<crate::Count>(json!({"counted": 5, "lots": [units(qty)]}))
            .into_command(value("S1"), value("A"))
    };
    assert_eq!(count(0).unwrap().named_lots().len(), 1);
    assert_names(count(6), "lots has 6 units");
    let block = value::<crate::NewBlock>(json!({"lines": lines(), "reason": "r", "lot": "L1"}));
    assert!(block.checked().unwrap_err().contains("one item"));
}
