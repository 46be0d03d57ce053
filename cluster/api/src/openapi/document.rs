//! The document that the `describe_*` functions add operations to.

use std::collections::{BTreeMap, BTreeSet};

use schemars::SchemaGenerator;
use schemars::generate::{Contract, SchemaSettings};
use schemars::transform::RecursiveTransform;
use serde_json::{Map, Value, json};

use holdfast_model::{
    Actor, DeadLetterId, GroupId, HoldId, ItemId, OrderId, StoreId, SubscriptionId, TransferId,
};

use super::normalize::normalize;
use super::operation::{Operation, header_components};
use super::schema::{SCHEMAS, reference};
use super::{OperationBuilder, problem};
use crate::access::{self, Need};
use crate::routes::Route;
use crate::{ErrorCode, Problem};

/// The version of the OpenAPI specification that the document follows.
const OPENAPI: &str = "3.1.1";

/// An OpenAPI document that operations are added to.
pub struct Document {
    title: &'static str,
    about: &'static str,
    pub(super) is_node: bool,
    tag: &'static str,
    /// Generates request schemas.
    pub(super) read: SchemaGenerator,
    /// Generates response and webhook schemas.
    pub(crate) written: SchemaGenerator,
    /// The named schemas that have no Rust type.
    defined: Map<String, Value>,
    pub(super) operations: Vec<Operation>,
    /// The path items of the requests that the service sends, by name.
    pub(crate) webhooks: Map<String, Value>,
    /// The requests that only some subscriptions get, as callbacks of the operation that creates one.
    pub(crate) subscription_callbacks: Map<String, Value>,
}

fn generator(contract: Contract) -> SchemaGenerator {
    let mut settings = SchemaSettings::draft2020_12();
    settings.definitions_path = SCHEMAS.into();
    settings.meta_schema = None;
    settings.contract = contract;
    settings.with_transform(RecursiveTransform(normalize)).into_generator()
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
            defined: Map::new(),
            operations: Vec::new(),
            webhooks: Map::new(),
            subscription_callbacks: Map::new(),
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
        self.add_with_need(definition.method, definition.path, definition.need, id, summary)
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
        let (access, _) = access::find(&access::NODE, &method.to_uppercase(), path);
        self.add_with_need(method, path, access.need, id, summary)
    }

    pub(super) fn add_with_need(
        &mut self,
        method: &str,
        path: &'static str,
        need: Need,
        id: &'static str,
        summary: &'static str,
    ) -> OperationBuilder<'_> {
        let names = path.split('/').filter_map(|part| part.strip_prefix('{')?.strip_suffix('}'));
        let parameters: Vec<Value> = names.map(|name| self.path_parameter(name)).collect();
        let codes = if parameters.is_empty() { BTreeSet::new() } else { [ErrorCode::Malformed].into() };
        self.operations.push(Operation {
            method: method.to_lowercase(),
            path,
            id,
            summary,
            tag: self.tag,
            is_public: need == Need::Nothing,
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
            "lot" => read.subschema_for::<holdfast_model::LotCode>(),
            "seq" => read.subschema_for::<u64>(),
            "holdId" => read.subschema_for::<HoldId>(),
            "transferId" => read.subschema_for::<TransferId>(),
            "orderId" => read.subschema_for::<OrderId>(),
            "runId" => read.subschema_for::<holdfast_model::RunId>(),
            "stocktakeId" => read.subschema_for::<holdfast_model::StocktakeId>(),
            "groupId" => read.subschema_for::<GroupId>(),
            "name" => read.subschema_for::<Actor>(),
            "subscriptionId" => read.subschema_for::<SubscriptionId>(),
            "deadLetterId" | "letterId" => read.subschema_for::<DeadLetterId>(),
            "file" | "sinkId" | "kind" | "instance" => read.subschema_for::<String>(),
            _ => read.subschema_for::<u64>(),
        };
        json!({"name": name, "in": "path", "required": true, "schema": schema})
    }

    /// Adds a named schema that has no Rust type, and returns a reference to it.
    pub(crate) fn define(&mut self, name: &str, schema: Value) -> Value {
        self.defined.insert(name.to_owned(), schema);
        reference(name)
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
        let members = problem::extension_members(&mut self);
        let mut schemas = self.read.take_definitions(true);
        for (name, schema) in self.written.take_definitions(true).into_iter().chain(self.defined) {
            let same = schemas.insert(name.clone(), schema.clone()).is_none_or(|other| other == schema);
            assert!(same, "two different schemas are named {name}");
        }
        for (name, member) in members {
            schemas["Problem"]["properties"][name] = member;
        }
        let mut headers = BTreeSet::new();
        let mut paths: BTreeMap<&str, Map<String, Value>> = BTreeMap::new();
        for operation in &self.operations {
            let item = paths.entry(operation.path).or_default();
            let before = item.insert(operation.method.clone(), operation.to_json(self.is_node, &mut headers));
            assert!(before.is_none(), "{} {} was described twice", operation.method, operation.path);
        }
        let mut document = json!({
            "openapi": OPENAPI,
            "info": {
                "title": self.title,
                "description": self.about,
                "version": env!("CARGO_PKG_VERSION"),
                "license": {"name": "MIT", "identifier": "MIT"},
            },
            // A relative URL stays right behind a proxy, and on every node.
            "servers": [{"url": "/", "description": "The service that serves this document."}],
            "paths": paths,
            "components": {
                "schemas": schemas, "headers": header_components(&headers),
                "securitySchemes": {"key": {
                    "type": "http", "scheme": "bearer",
                    "description": "An API key. Required if the cluster has authentication turned on.",
                }},
            },
            "security": [{}, {"key": []}],
        });
        if let Some(subscribe) = document.pointer_mut("/paths/~1subscriptions/post")
            && !self.subscription_callbacks.is_empty()
        {
            subscribe["callbacks"] = Value::Object(self.subscription_callbacks);
        }
        if !self.webhooks.is_empty() {
            document["webhooks"] = Value::Object(self.webhooks);
        }
        document
    }
}
