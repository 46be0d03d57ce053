//! Describes the requests that the services send: the sync service's messages and the order service's refund callback.

use schemars::JsonSchema;
use serde_json::{Value, json};

use crate::openapi::schema::{array, described, integer, nullable, object, string};
use crate::openapi::{Document, JSON};
use crate::{Movement, OrderEvent, OrderUnits};

const RETRIED: &str = "The request is retried with backoff. `Retry-After` can lengthen the delay.";

/// Adds the sync service's webhooks. `Reset` is the type of a `stock.reset` message's data.
pub fn describe_stock_webhooks<Reset: JsonSchema>(document: &mut Document) {
    let movement = json!(document.written.subschema_for::<Movement>());
    let movements = object(
        "A store's next movements.",
        &[
            ("storeId", string("The store whose stock moved.")),
            ("after", string("The `cursor` of the previous message. Any other value means a gap.")),
            ("cursor", string("The feed cursor after this message.")),
            ("movements", array(&movement, "The movements, oldest first. Deduplicate them by `seq`.")),
        ],
    );
    let movements = document.define("MovementsBody", movements);
    let event = json!(document.written.subschema_for::<OrderEvent>());
    let events = object(
        "The next order events of a store or of the whole chain.",
        &[
            ("storeId", string("The subscription's store, or `*` for the whole chain.")),
            (
                "after",
                string(
                    "The `cursor` of the previous message. Any other value means that events may be missing.",
                ),
            ),
            ("cursor", string("The feed cursor after this message.")),
            ("events", array(&event, "The events, oldest first. Deduplicate them by `seq` and `at`.")),
        ],
    );
    let events = document.define("OrderEventsBody", events);
    let reset = json!(document.written.subschema_for::<Reset>());
    for (kind, id, name, summary, data) in [
        ("stock.movements", "stockMovements", "MovementsMessage", "Receive a store's movements", movements),
        ("stock.reset", "stockReset", "ResetMessage", "Receive one part of a store's balances", reset),
        ("order.events", "orderEvents", "OrderEventsMessage", "Receive order events", events),
    ] {
        let envelope = object(
            &format!("The `{kind}` webhook message."),
            &[
                ("type", json!({"type": "string", "const": kind})),
                ("timestamp", string("When the message was built, in RFC 3339.")),
                ("data", data),
            ],
        );
        let message = document.define(name, envelope);
        let operation = json!({
            "operationId": id, "summary": summary, "tags": ["Subscriptions"], "security": [],
            "description": "Posted to a subscription's `url`, in order and at least once, and signed as Standard Webhooks specifies.",
            "parameters": signature_headers(),
            "requestBody": body(&message),
            "responses": {
                "2XX": {"description": "The message was delivered."},
                "410": {"description": "The subscription is disabled until it is enabled again."},
                "default": {"description": format!("{RETRIED} After the last attempt, the message becomes a dead letter.")},
            },
        });
        // A receiver that was generated from a release takes every entry of `webhooks` for a stock message.
        if kind.starts_with("stock.") {
            document.webhooks.insert(kind.to_owned(), json!({"post": operation}));
        } else {
            let callback = json!({"{$request.body#/url}": {"post": operation}});
            document.subscription_callbacks.insert(kind.to_owned(), callback);
        }
    }
}

fn signature_headers() -> Value {
    json!([
        header("webhook-id", true, "The message's id, which is the same in every attempt."),
        header("webhook-timestamp", true, "The time of this attempt, in seconds since the Unix epoch."),
        header(
            "webhook-signature",
            true,
            "One signature per valid secret, separated by spaces: `v1,` and the base64 HMAC-SHA256 of `id.timestamp.body`."
        ),
        header(crate::header::TRACEPARENT, false, "The W3C trace context, if the message is traced."),
    ])
}

/// Adds the order service's refund callback.
pub fn describe_refund_webhook(document: &mut Document) {
    let payment = [
        ("orderId", string("The order that was paid.")),
        ("paymentId", string("The payment to refund.")),
        ("reference", nullable(string("The order's external reference."))),
    ];
    let amount = [
        (
            "amountMinor",
            nullable(integer("The amount to refund, in minor units. Null if none was reported.")),
        ),
        ("currency", nullable(string("The amount's ISO 4217 currency code."))),
    ];
    let mut whole = object("A payment to refund in full.", &[&payment[..], &amount[..]].concat());
    let captured =
        "False if the payment is only authorized: void it instead of refunding it. Otherwise absent.";
    whole["properties"]["captured"] = json!({"type": "boolean", "description": captured});
    let part_of = document.define("RefundedPayment", object("A payment to refund in part.", &payment));
    let units = json!(document.written.subschema_for::<OrderUnits>());
    let part = [
        ("refundId", string("The refund's id.")),
        (
            "lines",
            array(
                &units,
                "The cancelled units. Empty for an edit, for a requested refund, and for all but the first payment of a refund.",
            ),
        ),
        ("partOf", described(part_of, "The payment that the refund is part of.")),
    ];
    let about = "A refund for cancelled units, for an edit or on request. With neither lines nor an amount, it is the rest of the payment.";
    let mut partial = object(about, &[&part[..], &amount[..]].concat());
    partial["properties"]["maxAmountMinor"] = integer(
        "For a refund without an amount, the most that all such refunds of its payment may add up to.",
    );
    let kinds = [document.define("PaymentRefund", whole), document.define("PartialRefund", partial)];
    let message =
        document.define("RefundMessage", json!({"description": "A refund that is due.", "oneOf": kinds}));
    let key = "The refund's `idempotencyKey` if it has one, and otherwise the `paymentId` or `refundId`, escaped as ASCII. \
               Deduplicate by it, and send it as `refundKey` if the refund fails later.";
    let recorded = "The refund is recorded as paid. If it had no amount, a JSON body may state `amountMinor` and `currency`. \
                    A void for a cancelled order is not recorded: report the provider's outcome, `REVOKED`.";
    let operation = json!({
        "operationId": "refundDue", "summary": "Refund a payment or a part of it", "tags": ["Orders"], "security": [],
        "description": "Posted to `--refund-url` at least once for each refund that is due. The request is not signed.",
        "parameters": [header("Idempotency-Key", true, key)],
        "requestBody": body(&message),
        "responses": {
            "2XX": {"description": recorded},
            "default": {"description": RETRIED},
        },
    });
    document.webhooks.insert("refund".to_owned(), json!({"post": operation}));
}

fn header(name: &str, is_required: bool, about: &str) -> Value {
    json!({"name": name, "in": "header", "required": is_required, "description": about, "schema": {"type": "string"}})
}

fn body(schema: &Value) -> Value {
    json!({"required": true, "content": {JSON: {"schema": schema}}})
}
