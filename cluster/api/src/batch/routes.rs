//! The routes of batches and combined requests, with their OpenAPI descriptions.

use crate::wire::route::{ANY_ROLE, families};

// Columns: method, path, what the caller needs, where the store is named.
families! {
    /// Routes that carry many commands or calls in one request. Each command or call is authorized separately.
    BatchRoute {
        Commands: ("POST", "/batch", ANY_ROLE, Named),
        Calls: ("POST", "/calls", ANY_ROLE, NoStore),
    }
}

#[cfg(feature = "openapi")]
pub(crate) mod openapi {
    use std::borrow::Cow;

    use schemars::{JsonSchema, Schema, SchemaGenerator, json_schema};
    use serde_json::{Value, json};

    use super::BatchRoute;
    use crate::OCTET_STREAM;
    use crate::batch::operations::{OPERATIONS, Operation};
    use crate::batch::{BatchBody, BatchCommand, BatchRequest, BatchResult, MAX_BATCH_COMMANDS};
    use crate::openapi::Document;
    use crate::problem::ErrorCode;
    use crate::wire::route::Route;

    /// Adds the batch operations.
    pub fn describe_batch(document: &mut Document) {
        document.tag("Batches");
        for &route in BatchRoute::ALL {
            match route {
                BatchRoute::Commands => document
                    .operation(route, "batch", "Apply several commands in one request")
                    .query::<bool>(
                        "details",
                        "A binary batch must set this to true. A JSON batch ignores it.",
                    )
                    .query::<u32>(
                        "modelVersion",
                        "The newest version of the binary replies that the client can decode. A binary batch must state 10 or more.",
                    )
                    .query::<bool>(
                        "explain",
                        "Whether binary replies come with the problems of the refusals that have a cause. A JSON batch ignores it.",
                    )
                    .query::<bool>(
                        "background",
                        "Whether the batch can wait, as a store's backlog can. The leader runs one such batch at a time.",
                    )
                    .takes::<BatchRequest>()
                    .takes_bytes(OCTET_STREAM)
                    .changes()
                    .refuses(&[ErrorCode::ModelVersion, ErrorCode::LedgerRebuilding, ErrorCode::LedgerDamaged])
                    .refuses(&[ErrorCode::BatchAborted])
                    .answers::<BatchResult>(200, "One outcome for each command, in order.")
                    .answers_any(200, "One outcome for each command, in order.", OCTET_STREAM),
                BatchRoute::Calls => document
                    .operation(route, "calls", "Execute several forwarded requests in one call")
                    .takes_bytes(OCTET_STREAM)
                    .answers_any(200, "One response for each request, in order.", OCTET_STREAM)
                    .refuses(&[
                        ErrorCode::Malformed,
                        ErrorCode::Overloaded,
                        ErrorCode::RequestTimeout,
                        ErrorCode::TooLarge,
                        ErrorCode::UnsupportedMediaType,
                    ]),
            };
        }
    }

    impl JsonSchema for BatchBody {
        fn schema_name() -> Cow<'static, str> {
            "BatchBody".into()
        }

        fn json_schema(generator: &mut SchemaGenerator) -> Schema {
            let command = generator.subschema_for::<BatchCommand>();
            json_schema!({
                "type": "object", "additionalProperties": false, "required": ["commands"],
                "properties": {"commands": {"type": "array", "maxItems": MAX_BATCH_COMMANDS, "items": command}},
            })
        }
    }

    impl JsonSchema for BatchRequest {
        fn schema_name() -> Cow<'static, str> {
            BatchBody::schema_name()
        }

        fn json_schema(generator: &mut SchemaGenerator) -> Schema {
            let mut schema = BatchBody::json_schema(generator);
            let about = "Whether all commands take effect or none does. If one is refused, the response is 409 `batch_aborted`. \
                         Only reversals and commands on rows, holds, orders and transfers may be in an atomic batch.";
            schema.ensure_object()["properties"]["atomic"] =
                json!({"type": "boolean", "default": false, "description": about});
            schema
        }
    }

    impl JsonSchema for BatchCommand {
        fn schema_name() -> Cow<'static, str> {
            "BatchCommand".into()
        }

        fn json_schema(generator: &mut SchemaGenerator) -> Schema {
            let commands: Vec<Value> = OPERATIONS.iter().map(|it| command_schema(it, generator)).collect();
            json_schema!({"oneOf": commands})
        }
    }

    /// Builds the schema of one batch command: the body that the command has outside a batch, plus `op`, `idempotencyKey` and the ids
    /// that would be path parameters.
    fn command_schema(Operation { op, ids, body, .. }: &Operation, generator: &mut SchemaGenerator) -> Value {
        let ids = ids(generator);
        let mut schema = json!(body(generator));
        let mut required = schema["required"].as_array().cloned().unwrap_or_default();
        // Generators name a class after its title, and otherwise number the classes.
        schema["title"] = json!(format!("{}{}Command", op[..1].to_uppercase(), &op[1..]));
        schema["properties"]["op"] = json!({"const": op});
        schema["properties"]["idempotencyKey"] =
            json!({"type": ["string", "null"], "minLength": 1, "maxLength": 255, "pattern": "^[ -~]+$"});
        required.push(json!("op"));
        for (name, id) in ids {
            schema["properties"][name] = json!(id);
            required.push(json!(name));
        }
        schema["required"] = json!(required);
        schema
    }
}
