//! Assembles the OpenAPI document of a node from the resources' descriptions. The order and sync services assemble their own.

pub use crate::catalog::routes::openapi::{describe_catalog, describe_launch_status};
pub use crate::cluster::routes::openapi::{
    describe_cluster, describe_itself, describe_keys, describe_service, describe_settings,
};
pub use crate::holds::routes::openapi::{describe_holds, describe_holds_of_a_row};
pub use crate::ledger::routes::openapi::{describe_ledger, describe_tickets};
pub use crate::orders::routes::openapi::describe_orders;
pub use crate::registry::routes::openapi::describe_registry;
pub use crate::registry::webhooks::{describe_refund_webhook, describe_stock_webhooks};
pub use crate::stock::routes::openapi::{describe_availability, describe_stock};
pub use crate::stores::routes::openapi::describe_stores;

use crate::openapi::Document;
use crate::routes::DocumentRoute;
use crate::{batch, cluster, ledger, stock, stocktakes, stores, transfers};

/// The path at which every service serves its OpenAPI document.
pub const PATH: &str = DocumentRoute::Get.access().path;

/// Builds the OpenAPI document that a cluster node serves.
#[must_use]
pub fn node() -> Document {
    let about = "One node of a cluster. Any node accepts any request.";
    let mut document = Document::of_node("Holdfast inventory service", about);
    describe_stock(&mut document);
    describe_holds_of_a_row(&mut document);
    describe_holds(&mut document);
    document.tag("Blocks");
    crate::writes::blocks(&mut document);
    transfers::routes::openapi::describe_transfers(&mut document);
    stocktakes::routes::openapi::describe_stocktakes(&mut document);
    describe_availability(&mut document);
    stock::routes::openapi::describe_groups(&mut document);
    describe_catalog(&mut document);
    describe_stores(&mut document);
    stores::routes::openapi::describe_store_records(&mut document);
    describe_orders(&mut document);
    describe_registry(&mut document);
    batch::routes::openapi::describe_batch(&mut document);
    describe_ledger(&mut document);
    ledger::routes::openapi::describe_stock_reports(&mut document);
    ledger::count_list::describe_count_list(&mut document);
    ledger::agreement::describe_agreements(&mut document);
    ledger::run_change::describe_run_changes(&mut document);
    crate::periods::routes::describe_periods(&mut document);
    crate::lots::routes::describe_lots(&mut document);
    describe_settings(&mut document);
    describe_cluster(&mut document);
    cluster::routes::openapi::describe_archive(&mut document);
    cluster::model_version::describe(&mut document);
    describe_keys(&mut document);
    cluster::rotation::describe(&mut document);
    cluster::services::describe(&mut document);
    cluster::routes::openapi::describe_enrolments(&mut document);
    describe_tickets(&mut document);
    ledger::routes::openapi::describe_ticket_check(&mut document);
    describe_itself(&mut document);
    document
}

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
    fn every_reference_resolves_and_operation_ids_are_unique() {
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
    fn every_documented_batch_op_is_recognised_by_the_parser() {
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
