//! Builds and serves this service's OpenAPI document.

use std::sync::LazyLock;

use axum::response::Response;
use holdfast_api::openapi::{self, Document};
use holdfast_api::routes::DocumentRoute;
use holdfast_http::response::with_body;
use holdfast_http::{Routes, endpoint};
use holdfast_metrics::CONTENT_TYPE;

use crate::app::App;

/// The serialized document, built on first use.
static DOCUMENT: LazyLock<Vec<u8>> = LazyLock::new(|| document().into_json().to_string().into_bytes());

/// Returns this module's routes.
pub fn routes() -> Routes<App> {
    Routes::of(|DocumentRoute::Get| endpoint(show))
}

async fn show() -> Response {
    with_body(200, "application/json", DOCUMENT.clone())
}

fn document() -> Document {
    let about = "Manages carts and orders, from availability to payment, fulfillment, refund and return.";
    let mut document = Document::new("Holdfast order service", about);
    openapi::describe_orders(&mut document);
    openapi::describe_holds_of_a_row(&mut document);
    openapi::describe_holds(&mut document);
    openapi::describe_availability(&mut document);
    super::catalog::describe(&mut document);
    openapi::describe_service(&mut document, "Check readiness: the cluster must respond", CONTENT_TYPE);
    openapi::describe_itself(&mut document);
    openapi::describe_refund_webhook(&mut document);
    document
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;
    use crate::refund_message::due_refunds;
    use crate::routes;

    #[test]
    fn the_document_and_the_router_have_the_same_routes() {
        let served = routes::forwarded::routes().merge(routes::own()).mounted();
        assert!(served.contains(&("PUT".to_owned(), "/orders/{orderId}/lines".to_owned())));
        assert_eq!(document().routes(), served);
    }

    #[test]
    fn refund_messages_have_exactly_the_described_members() {
        let order = json!({
            "orderId": "O-0197f1d2-5a3b-7c4d-8e9f-a0b1c2d3e4f5", "status": "PAID", "holdId": "H", "refundDue": true,
            "lines": [], "payments": [{"paymentId": "p2", "status": "REFUND_DUE", "captured": false}],
            "refunds": [{
                "refundId": "r1", "paymentId": "p1", "status": "REFUND_DUE", "lines": [], "seq": 7, "maxAmountMinor": 200,
            }],
        });
        let due = due_refunds(&serde_json::from_value(order).unwrap());
        let messages: Vec<Value> = due.into_iter().map(|one| one.unwrap().1).collect();
        let document = document().into_json();
        let names = |object: &Value| object.as_object().unwrap().keys().cloned().collect::<Vec<_>>();
        for (name, message) in [
            ("PaymentRefund", &messages[0]),
            ("PartialRefund", &messages[1]),
            ("RefundedPayment", &messages[1]["partOf"]),
        ] {
            assert_eq!(
                names(&document["components"]["schemas"][name]["properties"]),
                names(message),
                "{name}"
            );
        }
    }
}
