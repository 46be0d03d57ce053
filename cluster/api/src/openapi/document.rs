//! The builder that the `describe_*` functions add operations to.

use std::collections::{BTreeMap, BTreeSet};

use schemars::generate::{Contract, SchemaSettings};
use schemars::{JsonSchema, SchemaGenerator};
use serde_json::{Map, Value, json};

use holdfast_model::{
    Actor, DeadLetterId, GroupId, HoldId, ItemId, OrderId, StoreId, SubscriptionId, TransferId,
};

use crate::access::{self, Need};
use crate::routes::Route;
use crate::{ErrorCode, PROBLEM_JSON, Problem};

/// The version of the OpenAPI specification that the document follows.
const OPENAPI: &str = "3.1.1";
/// The JSON pointer to the document's schemas.
const SCHEMAS: &str = "/components/schemas";
/// The content type of most bodies.
const JSON: &str = "application/json";

/// An OpenAPI document that operations are added to.
pub struct Document {
    title: &'static str,
    about: &'static str,
    is_node: bool,
    tag: &'static str,
    /// Generates request schemas.
    read: SchemaGenerator,
    /// Generates response schemas.
    written: SchemaGenerator,
    operations: Vec<Operation>,
}

struct Operation {
    /// The HTTP method, in lower case as OpenAPI writes it.
    method: String,
    path: &'static str,
    id: &'static str,
    summary: &'static str,
    tag: &'static str,
    is_change: bool,
    parameters: Vec<Value>,
    body: Option<Value>,
    answers: BTreeMap<u16, Value>,
    codes: BTreeSet<ErrorCode>,
}

/// Adds details to the most recently added operation.
pub struct OperationBuilder<'a>(&'a mut Document);

fn generator(contract: Contract) -> SchemaGenerator {
    let mut settings = SchemaSettings::draft2020_12();
    settings.definitions_path = SCHEMAS.into();
    settings.meta_schema = None;
    settings.contract = contract;
    settings.into_generator()
}

impl Document {
    /// Creates an empty document for a service that is a client of the cluster.
    #[must_use]
    pub fn new(title: &'static str, about: &'static str) -> Self {
        Self {
            title,
            about,
            is_node: false,
            tag: "Service",
            read: generator(Contract::Deserialize),
            written: generator(Contract::Serialize),
            operations: Vec::new(),
        }
    }

    /// Creates an empty document for a node, whose responses carry the applied sequence number and the leader's address.
    #[must_use]
    pub fn of_node(title: &'static str, about: &'static str) -> Self {
        Self { is_node: true, ..Self::new(title, about) }
    }

    /// Sets the tag of the operations added after this call.
    pub fn tag(&mut self, tag: &'static str) {
        self.tag = tag;
    }

    /// Adds the operation for a route of the [route table](crate::routes).
    pub fn operation(
        &mut self,
        route: impl Route,
        id: &'static str,
        summary: &'static str,
    ) -> OperationBuilder<'_> {
        let definition = route.definition();
        self.add(definition.method, definition.path, id, summary)
    }

    /// Adds a `GET` operation.
    pub fn get(
        &mut self,
        path: &'static str,
        id: &'static str,
        summary: &'static str,
    ) -> OperationBuilder<'_> {
        self.add("get", path, id, summary)
    }

    /// Adds a `POST` operation.
    pub fn post(
        &mut self,
        path: &'static str,
        id: &'static str,
        summary: &'static str,
    ) -> OperationBuilder<'_> {
        self.add("post", path, id, summary)
    }

    /// Adds a `PUT` operation.
    pub fn put(
        &mut self,
        path: &'static str,
        id: &'static str,
        summary: &'static str,
    ) -> OperationBuilder<'_> {
        self.add("put", path, id, summary)
    }

    /// Adds a `DELETE` operation.
    pub fn delete(
        &mut self,
        path: &'static str,
        id: &'static str,
        summary: &'static str,
    ) -> OperationBuilder<'_> {
        self.add("delete", path, id, summary)
    }

    fn add(
        &mut self,
        method: &str,
        path: &'static str,
        id: &'static str,
        summary: &'static str,
    ) -> OperationBuilder<'_> {
        let names = path.split('/').filter_map(|part| part.strip_prefix('{')?.strip_suffix('}'));
        let parameters: Vec<Value> = names.map(|name| self.path_parameter(name)).collect();
        let mut codes = if parameters.is_empty() { BTreeSet::new() } else { [ErrorCode::Malformed].into() };
        if self.is_node && access::find(access::NODE, &method.to_uppercase(), path).0.need != Need::Nothing {
            codes.extend([ErrorCode::Unauthenticated, ErrorCode::Forbidden]);
        }
        self.operations.push(Operation {
            method: method.to_lowercase(),
            path,
            id,
            summary,
            tag: self.tag,
            is_change: false,
            parameters,
            body: None,
            answers: BTreeMap::new(),
            codes,
        });
        OperationBuilder(self)
    }

    fn path_parameter(&mut self, name: &str) -> Value {
        let read = &mut self.read;
        let schema = match name {
            "storeId" => read.subschema_for::<StoreId>(),
            "itemId" => read.subschema_for::<ItemId>(),
            "holdId" => read.subschema_for::<HoldId>(),
            "transferId" => read.subschema_for::<TransferId>(),
            "orderId" => read.subschema_for::<OrderId>(),
            "groupId" => read.subschema_for::<GroupId>(),
            "name" => read.subschema_for::<Actor>(),
            "subscriptionId" => read.subschema_for::<SubscriptionId>(),
            "deadLetterId" | "letterId" => read.subschema_for::<DeadLetterId>(),
            "file" | "sinkId" => read.subschema_for::<String>(),
            _ => read.subschema_for::<u64>(),
        };
        json!({"name": name, "in": "path", "required": true, "schema": schema})
    }

    /// Returns the method and path of every operation, for comparison with a router.
    #[must_use]
    pub fn routes(&self) -> BTreeSet<(String, String)> {
        let route = |one: &Operation| (one.method.to_uppercase(), one.path.to_owned());
        self.operations.iter().map(route).collect()
    }

    /// The document as JSON.
    ///
    /// # Panics
    /// If two types with the same name have different schemas, or an operation was added twice. Both are programming errors
    /// that show up on every call.
    #[must_use]
    pub fn into_json(mut self) -> Value {
        self.written.subschema_for::<Problem>();
        let mut schemas = self.read.take_definitions(true);
        for (name, schema) in self.written.take_definitions(true) {
            let same = schemas.insert(name.clone(), schema.clone()).is_none_or(|other| other == schema);
            assert!(same, "{name} is read in another form than it is written");
        }
        let mut paths: BTreeMap<&str, Map<String, Value>> = BTreeMap::new();
        for operation in &self.operations {
            let item = paths.entry(operation.path).or_default();
            let before = item.insert(operation.method.clone(), operation.to_json(self.is_node));
            assert!(before.is_none(), "{} {} was described twice", operation.method, operation.path);
        }
        json!({
            "openapi": OPENAPI,
            "info": {
                "title": self.title,
                "description": self.about,
                "version": env!("CARGO_PKG_VERSION"),
                "license": {"name": "MIT", "identifier": "MIT"},
            },
            "paths": paths,
            "components": {
                "schemas": schemas, "headers": headers(),
                "securitySchemes": {"key": {
                    "type": "http", "scheme": "bearer",
                    "description": "An API key. Required if the cluster has authentication turned on.",
                }},
            },
            "security": [{}, {"key": []}],
        })
    }
}

/// The response headers that operations refer to.
fn headers() -> Value {
    json!({
        "AppliedSeq": {
            "description": "The sequence number of the last movement that the responding node had applied.",
            "required": true, "schema": {"type": "integer", "minimum": 0},
        },
        "Leader": {
            "description": "The leader's `host:port`, if the responding node knows it.",
            "schema": {"type": "string"},
        },
        "Replayed": {
            "description": "`true` if the request was a retry that changed nothing.",
            "schema": {"type": "string", "const": "true"},
        },
        "RetryAfter": {
            "description": "Seconds to wait before retrying.",
            "schema": {"type": "integer", "minimum": 0},
        },
        "Location": {
            "description": "The same path on the leader.",
            "schema": {"type": "string"},
        },
    })
}

fn header(name: &str) -> Value {
    json!({"$ref": format!("#/components/headers/{name}")})
}

impl Operation {
    fn to_json(&self, is_node: bool) -> Value {
        let mut answers: Map<String, Value> =
            self.answers.iter().map(|(status, answer)| (status.to_string(), answer.clone())).collect();
        let mut by_status: BTreeMap<u16, Vec<ErrorCode>> = BTreeMap::new();
        for &code in &self.codes {
            by_status.entry(code.status()).or_default().push(code);
        }
        for (status, codes) in by_status {
            let refusal = refusal(&codes);
            answers
                .entry(status.to_string())
                .and_modify(|answer| {
                    answer["content"][PROBLEM_JSON] = refusal["content"][PROBLEM_JSON].clone();
                })
                .or_insert(refusal);
        }
        for (status, answer) in &mut answers {
            let mut headers = Map::new();
            if is_node {
                headers.insert("Holdfast-Applied-Seq".to_owned(), header("AppliedSeq"));
                headers.insert("Holdfast-Leader".to_owned(), header("Leader"));
            }
            if self.is_change {
                headers.insert("Idempotency-Replayed".to_owned(), header("Replayed"));
            }
            if status == "503" {
                headers.insert("Retry-After".to_owned(), header("RetryAfter"));
            }
            if status == "307" {
                headers.insert("Location".to_owned(), header("Location"));
            }
            if !headers.is_empty() {
                answer["headers"] = Value::Object(headers);
            }
        }
        let mut operation = json!({
            "operationId": self.id, "summary": self.summary, "tags": [self.tag], "responses": answers,
        });
        if !self.parameters.is_empty() {
            operation["parameters"] = json!(self.parameters);
        }
        if let Some(body) = &self.body {
            operation["requestBody"] = body.clone();
        }
        operation
    }
}

/// Builds the error response for `codes`, which all have the same HTTP status.
fn refusal(codes: &[ErrorCode]) -> Value {
    let titles: Vec<String> =
        codes.iter().map(|code| format!("`{}`: {}.", code.as_str(), code.title())).collect();
    let schema = json!({
        "allOf": [{"$ref": format!("#{SCHEMAS}/Problem")}],
        "properties": {"code": {"enum": codes}},
    });
    json!({"description": titles.join(" "), "content": {PROBLEM_JSON: {"schema": schema}}})
}

impl OperationBuilder<'_> {
    fn operation(&mut self) -> &mut Operation {
        self.0.operations.last_mut().expect("a builder follows an operation")
    }

    /// Adds a query parameter.
    pub fn query<T: JsonSchema>(self, name: &str, about: &str) -> Self {
        let schema = self.0.read.subschema_for::<T>();
        self.parameter(json!({"name": name, "in": "query", "description": about, "schema": schema}))
    }

    /// Adds a query parameter whose value is one of `words`.
    pub fn query_of(self, name: &str, words: &[&str], about: &str) -> Self {
        let schema = json!({"type": "string", "enum": words});
        self.parameter(json!({"name": name, "in": "query", "description": about, "schema": schema}))
    }

    /// Adds a parameter given as an OpenAPI parameter object.
    pub fn parameter(mut self, parameter: Value) -> Self {
        let operation = self.operation();
        operation.codes.insert(ErrorCode::Malformed);
        operation.parameters.push(parameter);
        self
    }

    /// Adds the `limit` parameter of a paginated operation.
    pub fn pages(self) -> Self {
        let limit = json!({
            "name": "limit", "in": "query", "description": "The maximum page size. Defaults to 100.",
            "schema": {"type": "integer", "minimum": 1, "maximum": 10_000},
        });
        self.parameter(limit)
    }

    /// Marks the operation as a read of node state, with a `consistency` parameter.
    pub fn looks(self) -> Self {
        let about = "`local` skips the check with the leader, so the result may be stale.";
        self.query_of("consistency", &["linearizable", "local"], about)
            .refuses(&[ErrorCode::NoLeader, ErrorCode::Stopped])
    }

    /// Marks the operation as a write that an `Idempotency-Key` makes safe to retry.
    pub fn changes(mut self) -> Self {
        self.operation().is_change = true;
        let key = json!({
            "name": "Idempotency-Key", "in": "header",
            "description": "A retry with the same key and body returns the original outcome. The key may be sent as a quoted string, whose quotes and escapes do not count towards its length.",
            "schema": {"type": "string", "minLength": 1, "maxLength": 255, "pattern": "^[!-~]([ -~]*[!-~])?$"},
        });
        self.parameter(key)
            .refuses(&[ErrorCode::IdempotencyKeyReused, ErrorCode::KeyTableFull, ErrorCode::StorageLow])
            .refuses(&[ErrorCode::ModelVersion, ErrorCode::LedgerRebuilding])
            .is_done_by_the_leader()
    }

    /// Marks the operation as leader-only. Other nodes forward the request or redirect the client.
    pub fn is_done_by_the_leader(self) -> Self {
        let refused = self.refuses(&[
            ErrorCode::Malformed,
            ErrorCode::Overloaded,
            ErrorCode::NoLeader,
            ErrorCode::OutcomeUnknown,
            ErrorCode::Stopped,
        ]);
        if !refused.0.is_node {
            return refused;
        }
        let time = json!({
            "name": "Holdfast-Timeout-Ms", "in": "header",
            "description": "How long the client waits for a response, in milliseconds.",
            "schema": {"type": "integer", "minimum": 1, "maximum": u64::MAX},
        });
        let redirect = json!({
            "name": "Holdfast-Redirect", "in": "header",
            "description": "`1` requests a 307 redirect to the leader instead of forwarding.",
            "schema": {"type": "string", "enum": ["0", "1"]},
        });
        let mut with = refused.parameter(time).parameter(redirect);
        let answer =
            json!({"description": "This node is not the leader, and the client requested a redirect."});
        with.operation().answers.insert(307, answer);
        with.refuses(&[ErrorCode::RequestTimeout, ErrorCode::TooLarge])
    }

    /// Declares a required JSON request body.
    pub fn takes<T: JsonSchema>(self) -> Self {
        self.takes_body::<T>(true)
    }

    /// Declares an optional JSON request body. A missing body is treated as `{}`.
    pub fn may_take<T: JsonSchema>(self) -> Self {
        self.takes_body::<T>(false)
    }

    fn takes_body<T: JsonSchema>(self, is_required: bool) -> Self {
        let schema = self.0.read.subschema_for::<T>();
        self.takes_schema(is_required, json!(schema))
    }

    /// Declares a JSON request body with an explicit schema.
    pub fn takes_schema(mut self, is_required: bool, schema: Value) -> Self {
        self.operation().body = Some(json!({"required": is_required, "content": {JSON: {"schema": schema}}}));
        self.refuses(&[
            ErrorCode::Malformed,
            ErrorCode::RequestTimeout,
            ErrorCode::TooLarge,
            ErrorCode::UnsupportedMediaType,
            ErrorCode::QuantityOutOfRange,
        ])
    }

    /// Declares a binary request body, as an alternative to any body already declared.
    pub fn takes_bytes(mut self, content_type: &str) -> Self {
        let body = self.operation().body.get_or_insert_with(|| json!({"required": true, "content": {}}));
        body["content"][content_type] = json!({"schema": {"type": "string", "format": "binary"}});
        self
    }

    /// Declares a JSON response.
    pub fn answers<T: JsonSchema>(self, status: u16, about: &str) -> Self {
        let schema = self.0.written.subschema_for::<T>();
        self.answers_schema(status, about, JSON, json!(schema))
    }

    /// Declares a JSON response that has one of two types.
    pub fn answers_one_of<A: JsonSchema, B: JsonSchema>(self, status: u16, about: &str) -> Self {
        let written = &mut self.0.written;
        let either = json!({"anyOf": [written.subschema_for::<A>(), written.subschema_for::<B>()]});
        self.answers_schema(status, about, JSON, either)
    }

    /// Declares a response in which each line is a JSON value of type `T`.
    pub fn answers_lines<T: JsonSchema>(self, status: u16, about: &str, content_type: &str) -> Self {
        // The body as a whole is not JSON, so the description refers to the schema of a line.
        let line = json!(self.0.written.subschema_for::<T>());
        let reference = line["$ref"].as_str().unwrap_or_default();
        let about = format!("{about} Each line is JSON of `{reference}`.");
        self.answers_schema(status, &about, content_type, json!({"type": "string"}))
    }

    /// Declares the responses of a create operation: 201, or 200 if the resource already existed.
    pub fn creates<T: JsonSchema>(self, about: &str) -> Self {
        let again = format!("{about}, which already existed.");
        self.answers::<T>(201, &format!("{about}.")).answers::<T>(200, &again)
    }

    /// Declares a response without a schema.
    pub fn answers_any(self, status: u16, about: &str, content_type: &str) -> Self {
        self.answers_schema(status, about, content_type, json!({}))
    }

    /// Declares a response with an explicit schema.
    pub fn answers_schema(mut self, status: u16, about: &str, content_type: &str, schema: Value) -> Self {
        let answer = self.operation().answers.entry(status).or_insert_with(|| json!({"content": {}}));
        answer["description"] = json!(about);
        answer["content"][content_type] = json!({"schema": schema});
        self
    }

    /// Adds error codes that the operation can return.
    pub fn refuses(mut self, codes: &[ErrorCode]) -> Self {
        self.operation().codes.extend(codes);
        self
    }
}
