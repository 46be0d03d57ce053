//! Schemas for fields that are more constrained than their Rust type, and constructors for schemas that have no Rust type.

use holdfast_model::{Setting, Signal};
use schemars::{Schema, SchemaGenerator, json_schema};
use serde_json::{Map, Value, json};

/// The JSON pointer to a document's schemas.
pub(super) const SCHEMAS: &str = "/components/schemas";

/// The maximum of any quantity or total.
pub const MAX_TOTAL: u64 = holdfast_model::MAX_TOTAL;
/// The maximum magnitude of an adjustment.
pub const MAX_DELTA: i64 = MAX_TOTAL.cast_signed();
/// The longest hold TTL that the settings can allow, in seconds.
pub const MAX_TTL_SECONDS: u64 = Setting::MaxTtlMs.range().1 / 1000;

/// The JSON schema of an RFC 3339 timestamp.
pub fn utc(_: &mut SchemaGenerator) -> Schema {
    json_schema!({"type": "string", "format": "date-time", "examples": ["2999-01-01T08:00:00Z"]})
}

/// The JSON schema of an optional RFC 3339 timestamp.
pub fn optional_utc(_: &mut SchemaGenerator) -> Schema {
    json_schema!({"type": ["string", "null"], "format": "date-time", "examples": ["2999-01-01T08:00:00Z"]})
}

/// The JSON schema of a list of signal names.
pub fn signals(_: &mut SchemaGenerator) -> Schema {
    let names: Vec<&str> = Signal::ALL.iter().map(|signal| signal.name()).collect();
    json_schema!({"type": "array", "items": {"type": "string", "enum": names}})
}

/// The JSON schema of a base64 string that encodes arbitrary bytes.
pub fn base64(_: &mut SchemaGenerator) -> Schema {
    json_schema!({
        "type": "string", "contentEncoding": "base64",
        "pattern": "^([A-Za-z0-9+/]{4})*([A-Za-z0-9+/]{2}[AEIMQUYcgkosw048]=|[A-Za-z0-9+/][AQgw]==)?$",
        "examples": ["e29vcHM="],
    })
}

pub(crate) fn reference(name: &str) -> Value {
    json!({"$ref": format!("#{SCHEMAS}/{name}")})
}

pub(crate) fn integer(about: &str) -> Value {
    json!({"type": "integer", "format": "int64", "description": about})
}

pub(crate) fn string(about: &str) -> Value {
    json!({"type": "string", "description": about})
}

pub(crate) fn array(items: &Value, about: &str) -> Value {
    json!({"type": "array", "items": items, "description": about})
}

pub(crate) fn nullable(mut schema: Value) -> Value {
    schema["type"] = json!([schema["type"], "null"]);
    schema
}

pub(crate) fn described(mut schema: Value, about: &str) -> Value {
    schema["description"] = json!(about);
    schema
}

/// The schema of an object whose properties are all required.
pub(crate) fn object(about: &str, properties: &[(&str, Value)]) -> Value {
    let required: Vec<&str> = properties.iter().map(|(name, _)| *name).collect();
    let properties: Map<String, Value> =
        properties.iter().map(|(name, schema)| ((*name).to_owned(), schema.clone())).collect();
    json!({"type": "object", "description": about, "properties": properties, "required": required})
}
