//! Finds an order's due refunds, and builds the message that `refunds` posts to the refund receiver for each.
//!
//! A whole payment is identified by the top-level `orderId`, `paymentId` and `reference`. A refund for cancelled units or an edit has
//! these three only inside `partOf`. A receiver that knows only whole payments therefore finds nothing to refund in it, whichever of
//! the three it uses, and cannot return the whole payment for a part.
//!
//! A payment that is only authorized has `"captured": false`, and its receiver voids it. That is so if it has bought nothing, or if its
//! order was cancelled and all of it goes back. Any other refund waits for the capture.
//!
//! A refund that spans several payments is one message for each. Only the first lists the cancelled units.

use std::fmt::Display;
use std::str::FromStr;

use holdfast_api::{Order, Payment, Refund, ReportRefund, payment_state_name};
use holdfast_http::json::decode;
use holdfast_sdk::model::{Amount, OrderId, PaymentId, PaymentState, RefundId};
use serde::Deserialize;
use serde_json::{Value, json};

/// How much of a receiver's amount is logged.
const MAX_LOGGED_CHARS: usize = 64;

/// Identifies money that must be refunded.
#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub struct Due {
    pub order: OrderId,
    pub payment: PaymentId,
    /// The refund for cancelled units or for an edit, or `None` if the whole payment is due.
    pub refund: Option<RefundId>,
    /// The refund's own key, if its id is not unique enough.
    pub key: Option<String>,
    /// Whether it is the void of an authorization that had bought its order. Only the provider's `REVOKED` ends that. It is final, so the
    /// service does not report it for a void that may still lose the race with a capture.
    pub awaits_revocation: bool,
}

impl Due {
    /// The id by which the receiver deduplicates. One payment can have many partial refunds, so each uses its own.
    pub fn id(&self) -> &str {
        self.key.as_deref().or(self.refund.as_ref().map(RefundId::as_str)).unwrap_or(self.payment.as_str())
    }

    /// The request that records the refund as paid.
    pub fn settlement(&self) -> ReportRefund {
        let mut body = ReportRefund::new();
        body.payment_id = self.refund.is_none().then(|| self.payment.clone());
        body.refund_id.clone_from(&self.refund);
        // The refund may have failed or shrunk since it was sent.
        body.refund_key = self.id().parse().ok();
        body
    }

    /// Like [`Self::settlement`], with the amount in the receiver's `response` if `order` has none for the refund and can record one.
    /// It has no `ifVersion`, because the money has left whatever has happened to the order since.
    pub fn priced_settlement(&self, order: &Order, response: &[u8]) -> ReportRefund {
        let id = self.refund.as_ref().map(RefundId::as_str).filter(|_| order.version.is_some());
        let unpriced =
            order.refunds.iter().find(|it| Some(it.refund_id.as_str()) == id && it.amount_minor.is_none());
        let (mut body, paid) =
            (self.settlement(), unpriced.and_then(|refund| reported_amount(refund, response)));
        (body.amount_minor, body.currency) = (paid.map(Amount::minor_units), paid.map(Amount::currency));
        if paid.is_none()
            && let Some((_, message)) = due_refunds(order).into_iter().flatten().find(|(due, _)| due == self)
            && let Some(stated) = other_amount(&message, response)
        {
            tracing::warn!(order = %self.order, key = self.id(), stated, "the receiver stated an amount that is invalid, differs from the refund's or cannot be recorded; check what it paid");
        }
        body
    }
}

/// The amount and currency in `response`, for the log, if it has an amount and they are not those of `message`.
fn other_amount(message: &Value, response: &[u8]) -> Option<String> {
    let response: Value = serde_json::from_slice(response).ok()?;
    let (amount, currency) = (&response["amountMinor"], &response["currency"]);
    let code = currency.as_str().map(str::to_ascii_uppercase);
    let is_same = amount.is_number()
        && amount.as_f64() == message["amountMinor"].as_f64()
        && (currency.is_null() || code.as_deref() == message["currency"].as_str());
    (!amount.is_null() && !is_same)
        .then(|| format!("{amount} {currency}").chars().take(MAX_LOGGED_CHARS).collect())
}

/// A receiver may respond with anything, so a body without a valid amount states none. The currency defaults to that of the cap.
fn reported_amount(refund: &Refund, response: &[u8]) -> Option<Amount> {
    #[derive(Deserialize)]
    #[serde(rename_all = "camelCase")]
    struct Paid {
        amount_minor: u64,
        currency: Option<String>,
    }
    let paid: Paid = decode(response).ok()?;
    let currency = paid.currency.as_ref().or(refund.currency.as_ref())?;
    Amount::new(paid.amount_minor, currency.to_ascii_uppercase().parse().ok()?).ok()
}

/// The due refunds of `order`, each with its message. An entry is an error if the cluster sent an invalid id.
pub fn due_refunds(order: &Order) -> Vec<Result<(Due, Value), String>> {
    let due = payment_state_name(PaymentState::RefundDue);
    let payments = order.payments.iter().filter(|payment| payment.status == due);
    let parts = order.refunds.iter().filter(|refund| refund.status == due && refund.captured != Some(false));
    let voids = order.payments.iter().enumerate().filter(|(_, payment)| is_needless(order, payment));
    let voids = voids.map(|(position, payment)| {
        let (due, message) = whole(order, payment)?;
        let key = Some(format!("{}-void-{position}", order.order_id));
        Ok((Due { key, awaits_revocation: true, ..due }, message))
    });
    let payments = payments.map(|payment| whole(order, payment));
    payments.chain(voids).chain(parts.map(|refund| partial(order, refund))).collect()
}

/// Whether nothing of an authorization will be captured, because its order was cancelled and the refunds take all of it.
fn is_needless(order: &Order, payment: &Payment) -> bool {
    let is_waiting = |it: &&Refund| it.payment_id == payment.payment_id && it.captured == Some(false);
    let refunds = order.refunds.iter().filter(is_waiting);
    let Some(last) = refunds.clone().next_back() else { return false };
    let stated = refunds.filter_map(|it| it.amount_minor).fold(0, u64::saturating_add);
    let is_any_waived = !order.cancellations.is_empty()
        || !order.withdrawn_refunds.is_empty()
        || order.refunds.iter().any(|it| it.amount_minor == Some(0));
    order.status == "CANCELLED"
        && order.held_refunds.is_empty()
        && (payment.amount_minor == Some(stated) || (last.amount_minor.is_none() && !is_any_waived))
}

fn whole(order: &Order, payment: &Payment) -> Result<(Due, Value), String> {
    let due = Due {
        order: parse(&order.order_id)?,
        payment: parse(&payment.payment_id)?,
        refund: None,
        key: payment.idempotency_key.clone(),
        awaits_revocation: false,
    };
    let mut message = json!({
        "orderId": order.order_id, "paymentId": payment.payment_id, "amountMinor": payment.amount_minor,
        "currency": payment.currency, "reference": order.reference,
    });
    if let Some(captured) = payment.captured {
        message["captured"] = captured.into();
    }
    Ok((due, message))
}

fn partial(order: &Order, refund: &Refund) -> Result<(Due, Value), String> {
    let due = Due {
        order: parse(&order.order_id)?,
        payment: parse(&refund.payment_id)?,
        refund: Some(parse(&refund.refund_id)?),
        key: refund.idempotency_key.clone(),
        awaits_revocation: false,
    };
    let mut message = json!({
        "refundId": refund.refund_id, "lines": refund.lines,
        "amountMinor": refund.amount_minor, "currency": refund.currency,
        "partOf": {"orderId": order.order_id, "paymentId": refund.payment_id, "reference": order.reference},
    });
    if let Some(cap) = refund.max_amount_minor {
        message["maxAmountMinor"] = cap.into();
    }
    Ok((due, message))
}

fn parse<T: FromStr<Err: Display>>(id: &str) -> Result<T, String> {
    id.parse().map_err(|error| format!("the cluster listed a refund with an invalid id: {error}"))
}

#[cfg(test)]
mod tests {
    use super::*;

    const ORDER: &str = "O-0197f1d2-5a3b-7c4d-8e9f-a0b1c2d3e4f5";

    fn due_of(payments: &Value, refunds: &Value) -> Vec<(Due, Value)> {
        let order = json!({
            "orderId": ORDER, "status": "PAID", "holdId": "H", "reference": "customer 7", "refundDue": true,
            "lines": [], "payments": payments, "refunds": refunds,
        });
        due_refunds(&serde_json::from_value(order).unwrap()).into_iter().map(Result::unwrap).collect()
    }

    #[test]
    fn a_whole_payment_is_announced_and_settled_under_its_payment_id() {
        let payments = json!([
            {"paymentId": "p1", "status": "ACCEPTED"},
            {"paymentId": "p2", "status": "REFUND_DUE", "amountMinor": 5, "currency": "EUR"},
        ]);
        let [(due, message)] = due_of(&payments, &json!([])).try_into().unwrap();
        assert_eq!(
            (due.id(), json!(due.settlement())),
            ("p2", json!({"paymentId": "p2", "refundKey": "p2"}))
        );
        let expected = json!({
            "orderId": ORDER, "paymentId": "p2", "amountMinor": 5, "currency": "EUR", "reference": "customer 7",
        });
        assert_eq!(message, expected);
    }

    #[test]
    fn a_refund_is_announced_under_its_idempotency_key_and_settled_under_its_id() {
        let payments = json!([{"paymentId": "p2", "status": "REFUND_DUE", "idempotencyKey": "key-1"}]);
        let refunds = json!([
            {"refundId": "R1", "paymentId": "p1", "status": "REFUND_DUE", "lines": [], "seq": 7, "idempotencyKey": "key-2"},
        ]);
        let [(whole, _), (part, _)] = due_of(&payments, &refunds).try_into().unwrap();
        assert_eq!(
            (whole.id(), json!(whole.settlement())),
            ("key-1", json!({"paymentId": "p2", "refundKey": "key-1"}))
        );
        assert_eq!(
            (part.id(), json!(part.settlement())),
            ("key-2", json!({"refundId": "R1", "refundKey": "key-2"}))
        );
    }

    #[test]
    fn an_authorization_is_announced_for_a_void_and_its_refunds_wait_for_the_capture() {
        let payments = json!([
            {"paymentId": "p1", "status": "AUTHORIZED", "captured": false},
            {"paymentId": "p2", "status": "REFUND_DUE", "captured": false},
        ]);
        let refunds = json!([{"refundId": "r", "paymentId": "p1", "status": "REFUND_DUE", "lines": [], "seq": 7, "captured": false}]);
        let [(due, message)] = due_of(&payments, &refunds).try_into().unwrap();
        assert_eq!((due.id(), &message["captured"]), ("p2", &json!(false)));
    }

    #[test]
    fn the_authorization_of_a_cancelled_order_is_voided_unless_some_of_it_is_kept() {
        for (status, amounts, is_voided) in [
            ("CANCELLED", &[Some(50)][..], true),
            ("CANCELLED", &[Some(10), Some(40)], true),
            ("CANCELLED", &[None, None], true),
            ("CANCELLED", &[Some(45)], false),
            ("CANCELLED", &[None, Some(20)], false),
            ("CANCELLED", &[Some(0), None], false),
            ("CANCELLED", &[], false),
            ("COMMITTED", &[Some(50)], false),
        ] {
            let refund = |amount| json!({"refundId": "r", "paymentId": "p", "status": "REFUND_DUE", "lines": [], "seq": 7, "amountMinor": amount, "captured": false});
            let order = json!({
                "orderId": ORDER, "status": status, "holdId": "H", "refundDue": true, "lines": [],
                "payments": [{"paymentId": "p", "status": "AUTHORIZED", "amountMinor": 50, "captured": false}],
                "refunds": Vec::from_iter(amounts.iter().copied().map(refund)),
            });
            let found = due_refunds(&serde_json::from_value(order).unwrap());
            assert_eq!(found.len(), usize::from(is_voided), "{status} {amounts:?}");
            for (due, message) in found.into_iter().map(Result::unwrap) {
                assert!(due.awaits_revocation);
                assert_eq!(due.id(), format!("{ORDER}-void-0"));
                assert_eq!((&message["paymentId"], &message["captured"]), (&json!("p"), &json!(false)));
            }
        }
    }

    #[test]
    fn a_partial_refund_names_its_payment_only_inside_part_of() {
        let lines = json!([{"storeId": "S1", "itemId": "A", "qty": 1}]);
        let payments =
            json!([{"paymentId": "p1", "status": "ACCEPTED", "amountMinor": 900, "currency": "EUR"}]);
        let refunds = json!([
            {"refundId": "r1", "paymentId": "p1", "status": "REFUNDED", "lines": lines, "seq": 7},
            {"refundId": "r2", "paymentId": "p1", "status": "REFUND_DUE", "lines": lines, "seq": 9},
        ]);
        let [(due, message)] = due_of(&payments, &refunds).try_into().unwrap();
        assert_eq!((due.id(), json!(due.settlement())), ("r2", json!({"refundId": "r2", "refundKey": "r2"})));
        let expected = json!({
            "refundId": "r2", "lines": lines, "amountMinor": null, "currency": null,
            "partOf": {"orderId": ORDER, "paymentId": "p1", "reference": "customer 7"},
        });
        assert_eq!(message, expected);
    }

    #[test]
    fn only_a_valid_amount_in_the_response_is_recorded() {
        let refund = json!({"refundId": "r", "paymentId": "p", "status": "REFUND_DUE", "lines": [], "seq": 7, "currency": "EUR"});
        let refund = serde_json::from_value(refund).unwrap();
        for response in [r#"{"amountMinor":5}"#, r#"{"id":1,"amountMinor":5.0,"currency":"eur"}"#] {
            assert_eq!(
                reported_amount(&refund, response.as_bytes()),
                Amount::new(5, "EUR".parse().unwrap()).ok()
            );
        }
        for response in ["", "OK", "{}", r#"{"amountMinor":null}"#, r#"{"amountMinor":-5}"#] {
            assert_eq!(reported_amount(&refund, response.as_bytes()), None, "{response}");
        }
    }

    #[test]
    fn an_invalid_or_different_amount_is_noticed() {
        let message = json!({"amountMinor": 100, "currency": "GBP"});
        for (response, differs) in [
            ("OK", false),
            ("[]", false),
            ("{}", false),
            (r#"{"amountMinor":100.0,"currency":"gbp"}"#, false),
            (r#"{"amountMinor":40}"#, true),
            (r#"{"amountMinor":"100"}"#, true),
            (r#"{"amountMinor":100,"currency":"pounds"}"#, true),
        ] {
            assert_eq!(other_amount(&message, response.as_bytes()).is_some(), differs, "{response}");
        }
    }
}
