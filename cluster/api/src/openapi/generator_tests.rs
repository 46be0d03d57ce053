//! Checks the properties of the OpenAPI documents that client generators rely on. `scripts/generators` runs the generators
//! themselves.

use holdfast_model::{ItemId, Refusal, RowKey, ShortLine, StoreId};
use serde_json::{Value, json};

use super::*;
use crate::routes::SubscribeRoute;
use crate::{ErrorCode, PROBLEM_JSON, Problem, Row, aborted_batch};

/// Returns the node's OpenAPI document and a second one built from the parts that the order and sync services use.
fn documents() -> [Value; 2] {
    let mut service = Document::new("A service", "A client of the cluster.");
    describe_orders(&mut service);
    describe_service(&mut service, "Check readiness", "text/plain");
    describe_refund_webhook(&mut service);
    // Order events are a callback of this operation.
    service.operation(SubscribeRoute::Subscribe, "createSubscription", "Create a subscription");
    describe_stock_webhooks::<Row>(&mut service);
    [node().into_json(), service.into_json()]
}

/// Every JSON object in `value`.
fn objects(value: &Value) -> Vec<&Value> {
    match value {
        Value::Object(members) => members.values().flat_map(objects).chain([value]).collect(),
        Value::Array(items) => items.iter().flat_map(objects).collect(),
        _ => Vec::new(),
    }
}

fn members(value: &Value) -> impl Iterator<Item = (&String, &Value)> {
    value.as_object().into_iter().flatten()
}

fn operations(document: &Value) -> impl Iterator<Item = &Value> {
    members(&document["paths"]).flat_map(|(_, item)| members(item)).map(|(_, operation)| operation)
}

#[test]
fn no_schema_is_a_choice_of_constants_and_no_property_has_a_default() {
    for document in documents() {
        for schema in objects(&document) {
            for choices in ["oneOf", "anyOf"].iter().filter_map(|keyword| schema[keyword].as_array()) {
                assert!(choices.iter().all(|choice| choice["const"].is_null()), "{schema}");
            }
            for (name, property) in members(&schema["properties"]) {
                assert!(property.get("default").is_none(), "{name} in {schema}");
            }
        }
        assert_eq!(document["components"]["schemas"]["ErrorCode"]["enum"], json!(ErrorCode::ALL));
    }
}

#[test]
fn every_component_is_used_and_every_reference_resolves() {
    for document in documents() {
        let used: Vec<&str> = objects(&document).into_iter().filter_map(|one| one["$ref"].as_str()).collect();
        for reference in &used {
            assert!(document.pointer(&reference[1..]).is_some(), "{reference}");
        }
        for kind in ["schemas", "headers"] {
            for (name, _) in members(&document["components"][kind]) {
                assert!(used.contains(&format!("#/components/{kind}/{name}").as_str()), "{name}");
            }
        }
    }
}

#[test]
fn an_operation_is_public_or_describes_authentication_and_rate_limit_errors() {
    for document in documents() {
        assert_eq!(document["servers"][0]["url"], "/");
        assert_eq!(document["paths"]["/livez"]["get"]["security"], json!([]));
        assert!(document["paths"]["/orders"]["get"]["security"].is_null());
        for operation in operations(&document).filter(|operation| operation["security"].is_null()) {
            let (id, responses) = (&operation["operationId"], &operation["responses"]);
            for status in ["401", "403", "429", "503"] {
                assert!(responses[status]["content"][PROBLEM_JSON].is_object(), "{id} {status}");
            }
            assert!(responses["429"]["headers"]["Retry-After"].is_object(), "{id}");
        }
    }
}

#[test]
fn the_lines_of_streams_are_components() {
    let document = node().into_json();
    for (path, name) in [("/feed", "FeedLine"), ("/snapshot", "SnapshotLine"), ("/audit", "AuditLine")] {
        let body = &document["paths"][path]["get"]["responses"]["200"]["content"][crate::NDJSON];
        assert_eq!(body["schema"]["contentSchema"]["items"], schema::reference(name));
    }
}

/// Asserts that `schema` declares every member of `value`, at any depth, with the right type.
fn assert_typed(document: &Value, schema: &Value, value: &Value) {
    let schema =
        schema["$ref"].as_str().map_or(schema, |reference| document.pointer(&reference[1..]).unwrap());
    let kind = match value {
        Value::Null => "null",
        Value::Bool(_) => "boolean",
        Value::Number(_) => "integer",
        Value::String(_) => "string",
        Value::Array(_) => "array",
        Value::Object(_) => "object",
    };
    assert_eq!(schema["type"], kind, "{value}");
    for item in value.as_array().into_iter().flatten() {
        assert_typed(document, &schema["items"], item);
    }
    for (name, member) in members(value) {
        assert_typed(document, &schema["properties"][name], member);
    }
}

#[test]
fn the_extension_members_of_refusals_are_typed() {
    let row = RowKey { store: StoreId::new("S1").unwrap(), item: ItemId::new("A").unwrap() };
    let line = ShortLine { row: row.clone(), requested: 2, available: -1 };
    let refusals = [
        Refusal::InsufficientStock { lines: vec![line], omitted: 3 },
        Refusal::SkuExists { row: row.clone(), current_version: 4 },
        Refusal::NotEmpty { row, on_hand: 1, reserved: 1, in_transit: 0 },
        Refusal::BelowZero { available: 1, delta: -2 },
        Refusal::ModelVersion { current: 1, supported: 2 },
    ];
    let batch = json!(aborted_batch(refusals.iter().map(Problem::from).enumerate()));
    for document in documents() {
        assert_typed(&document, &schema::reference("Problem"), &batch);
    }
}
