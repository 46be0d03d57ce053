//! Builds the OpenAPI 3.1 documents. Schemas are derived from the request and response types, so they cannot drift from them.
//! Each operation's parameters and error codes are declared here.
//!
//! Each service assembles its document from the route groups that it serves.

mod answers;
mod archive;
mod availability;
mod batch;
mod builder;
mod cluster;
mod document;
#[cfg(test)]
mod generator_tests;
mod holds;
mod keys;
mod ledger;
mod normalize;
mod operation;
mod orders;
mod problem;
mod registry;
mod routes;
mod schema;
mod stock;
mod tickets;
mod webhooks;

pub use answers::{DeadLetterRef, GroupRef, LedgerStart, Live, Ready, RowAt, SnapshotTaken, SubscriptionRef};
pub use availability::describe_availability;
pub use builder::OperationBuilder;
pub use cluster::{describe_cluster, describe_settings};
pub use document::Document;
pub use holds::describe_holds;
pub use keys::describe_keys;
pub use ledger::describe_ledger;
pub use orders::describe_orders;
pub use registry::describe_registry;
#[allow(deprecated)]
pub use routes::routes_in;
pub use schema::{MAX_DELTA, MAX_TOTAL, MAX_TTL_SECONDS, base64, optional_utc, signals, utc};
pub use stock::{describe_holds_of_a_row, describe_stock};
pub use tickets::describe_tickets;
pub use webhooks::{describe_refund_webhook, describe_stock_webhooks};

use crate::ErrorCode;
use crate::routes::{DocumentRoute, HealthRoute, Route};

/// The path at which every service serves its OpenAPI document.
pub const PATH: &str = DocumentRoute::Get.access().path;

/// The content type of most bodies.
const JSON: &str = "application/json";

/// Builds the OpenAPI document that a cluster node serves.
#[must_use]
pub fn node() -> Document {
    let about = "One node of a cluster. Any node accepts any request.";
    let mut document = Document::of_node("Holdfast inventory service", about);
    describe_stock(&mut document);
    describe_holds_of_a_row(&mut document);
    describe_holds(&mut document);
    holds::describe_blocks(&mut document);
    holds::describe_transfers(&mut document);
    describe_availability(&mut document);
    availability::describe_groups(&mut document);
    describe_orders(&mut document);
    describe_registry(&mut document);
    batch::describe_batch(&mut document);
    describe_ledger(&mut document);
    describe_settings(&mut document);
    describe_cluster(&mut document);
    archive::describe_archive(&mut document);
    describe_keys(&mut document);
    describe_tickets(&mut document);
    tickets::describe_ticket_check(&mut document);
    describe_itself(&mut document);
    document
}

/// Adds the liveness, readiness and metrics operations. `ready` is the readiness summary and `numbers` is the content type of
/// the metrics.
pub fn describe_service(document: &mut Document, ready: &'static str, numbers: &str) {
    document.tag("Service");
    for &route in HealthRoute::ALL {
        match route {
            HealthRoute::Live => document
                .operation(route, "live", "Check liveness")
                .answers::<Live>(200, "The service is running."),
            HealthRoute::Ready => document
                .operation(route, "ready", ready)
                .query_of("verbose", &["", "true"], "Include the result of each check.")
                .answers::<Ready>(200, "The service is ready.")
                .answers::<Ready>(503, "The service is not ready or is shutting down."),
            HealthRoute::Metrics => document.operation(route, "metrics", "Get the metrics").answers_schema(
                200,
                "Metrics in the Prometheus text format.",
                numbers,
                serde_json::json!({"type": "string"}),
            ),
        };
    }
}

/// Adds the operation that serves the document itself.
pub fn describe_itself(document: &mut Document) {
    document.tag("Service");
    document.operation(DocumentRoute::Get, "document", "Get this OpenAPI document").answers_any(
        200,
        "The document",
        "application/json",
    );
}

/// Error codes of a reservation.
const RESERVE: &[ErrorCode] = &[
    ErrorCode::UnknownItem,
    ErrorCode::ItemRetired,
    ErrorCode::InsufficientStock,
    ErrorCode::HoldExists,
    ErrorCode::NoLines,
    ErrorCode::TooManyLines,
    ErrorCode::TtlOutOfRange,
    ErrorCode::QuantityOutOfRange,
];

/// Error codes of lines that name a group.
const SOURCE: &[ErrorCode] = &[ErrorCode::UnknownGroup, ErrorCode::TooManyPairs];

/// Error codes of a ledger read.
const LEDGER: &[ErrorCode] =
    &[ErrorCode::CursorCompacted, ErrorCode::SeqAhead, ErrorCode::LedgerRebuilding, ErrorCode::LedgerDamaged];

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;
    use crate::BatchCommand;

    fn references(value: &Value, found: &mut Vec<String>) {
        match value {
            Value::Object(members) => {
                found.extend(members.get("$ref").and_then(Value::as_str).map(str::to_owned));
                members.values().for_each(|member| references(member, found));
            }
            Value::Array(items) => items.iter().for_each(|item| references(item, found)),
            _ => {}
        }
    }

    #[test]
    fn everything_that_is_referred_to_is_there_and_operations_have_names_of_their_own() {
        let routes = node().routes().len();
        let document = node().into_json();
        assert_eq!(document["openapi"].as_str().map(|version| &version[..3]), Some("3.1"));
        let mut found = Vec::new();
        references(&document, &mut found);
        assert!(found.len() > routes);
        for reference in found {
            let pointer = reference.strip_prefix('#').expect("a reference within the document");
            assert!(document.pointer(pointer).is_some(), "{reference}");
        }
        let paths = document["paths"].as_object().unwrap().values();
        let operations = paths.flat_map(|path| path.as_object().unwrap().values());
        let ids: std::collections::BTreeSet<&str> =
            operations.map(|operation| operation["operationId"].as_str().unwrap()).collect();
        assert_eq!(ids.len(), routes);
    }

    #[test]
    fn extended_bodies_keep_the_released_schema_names() {
        let document = node().into_json();
        for (name, added) in [
            ("BatchBody", "atomic"),
            ("NewHold", "allowSplit"),
            ("NewSubscription", "signals"),
            ("NewTransfer", "expectedAt"),
            ("PayOrder", "holdId"),
            ("PlaceOrder", "fromHoldId"),
            ("Policy", "lowStockAt"),
            ("RefundOrder", "refundId"),
            ("ReplaceOrderLines", "allowSplit"),
        ] {
            assert!(document["components"]["schemas"][name]["properties"][added].is_object(), "{name}");
        }
    }

    #[test]
    fn every_command_of_a_batch_that_is_described_is_known() {
        let document = node().into_json();
        let commands = document["components"]["schemas"]["BatchCommand"]["oneOf"].as_array().unwrap();
        assert!(commands.len() > 20);
        for command in commands {
            let op = &command["properties"]["op"]["const"];
            let read = serde_json::from_value::<BatchCommand>(json!({"op": op}));
            let error = read.expect_err("a command needs more than its name").to_string();
            assert!(!error.contains("no op"), "{error}");
        }
    }
}
