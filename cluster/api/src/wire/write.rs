//! The declaration of a write route: a request that becomes one command of the state machine.
//!
//! Each resource's `writes.rs` has one [`Write`] constant for each such route, and a function that shows them to a [`Visitor`]. The
//! node's router, the order service, JSON batches, the audit log, the access table and the OpenAPI documents are all visitors, so
//! none of them has a line for a particular route.

use holdfast_model::{Command, Inventory};
use serde::Serialize;
use serde::de::DeserializeOwned;

use super::path_ids::PathIds;
use super::route::{Access, Need, Scope};
use crate::audit_log::Change;
use crate::problem::ErrorCode;

/// A write route whose path has the ids `I`, whose request body is `B`, and whose response body is `R`.
pub struct Write<I, B, R> {
    /// The untyped part of the declaration.
    pub route: WriteRoute,
    /// Builds the command. An error is the detail of a 400 response.
    pub command: fn(B, I) -> Result<Command, String>,
    /// Reads the response from the state after the commit. Without it, the response is the command's outcome.
    pub read_response: Option<fn(&Inventory, &I) -> R>,
}

impl<I, B, R> Write<I, B, R> {
    /// The route's method, path and access rule.
    #[must_use]
    pub const fn access(&self) -> Access {
        self.route.access
    }
}

/// Does something with each of a list of write routes.
pub trait Visitor {
    /// Handles one route.
    fn visit<I: PathIds, B: Body, R: Body>(&mut self, write: &'static Write<I, B, R>);
}

/// A JSON request or response body.
pub trait Body: Clone + Serialize + DeserializeOwned + Schema + Send + Sync + 'static {}

impl<T: Clone + Serialize + DeserializeOwned + Schema + Send + Sync + 'static> Body for T {}

#[cfg(feature = "openapi")]
pub use schemars::JsonSchema as Schema;

/// Stands in for `JsonSchema` in a build without OpenAPI documents.
#[cfg(not(feature = "openapi"))]
pub trait Schema {}

#[cfg(not(feature = "openapi"))]
impl<T> Schema for T {}

/// The request body that a route expects. An empty body is read as `{}`, unless an array is expected.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum BodyRule {
    /// An object.
    Required,
    /// An object that replaces a record, and has no required member. Reading a missing body as `{}` would erase the record.
    Replacement,
    /// An object, or nothing.
    Optional,
    /// Nothing, so the OpenAPI document shows no body.
    Absent,
    /// Like `Absent`, and checked before the ids in the path.
    AbsentCheckedFirst,
    /// Like `Optional`, and checked before the ids in the path.
    OptionalCheckedFirst,
    /// An array.
    Array,
}

/// The part of a [`Write`] that does not depend on its types. The method that sets a field describes it.
#[derive(Debug, Clone, Copy)]
#[non_exhaustive]
pub struct WriteRoute {
    /// The method, path and access rule.
    pub access: Access,
    /// The scope of the route's idempotency keys. It is hashed into stored keys, so it must never change.
    pub label: &'static str,
    /// The expected request body.
    pub body: BodyRule,
    /// Whether a success has status 201, unless it is a replay.
    pub creates: bool,
    /// The record whose version the query parameter `ifVersion` can state, if the route has that parameter.
    pub versioned: Option<&'static str>,
    pub(crate) batch_op: Option<&'static str>,
    pub(crate) audit: Option<fn(&Command) -> Option<Change>>,
    #[cfg_attr(not(feature = "openapi"), allow(dead_code))]
    pub(crate) text: Text,
}

/// A route's descriptions in the OpenAPI document.
#[derive(Debug, Clone, Copy)]
#[cfg_attr(not(feature = "openapi"), allow(dead_code))]
pub struct Text {
    pub operation_id: &'static str,
    pub summary: &'static str,
    pub response: &'static str,
    pub accepted: Option<&'static str>,
    pub flag: Option<(&'static str, &'static str)>,
    pub refusals: &'static [&'static [ErrorCode]],
}

/// Starts the declaration of a write route. [`WriteRoute::command`] ends it.
pub const fn route(method: &'static str, path: &'static str, need: Need, scope: Scope) -> WriteRoute {
    WriteRoute {
        access: Access { method, path, need, scope },
        label: "",
        body: BodyRule::Required,
        creates: false,
        versioned: None,
        batch_op: None,
        audit: None,
        text: Text { operation_id: "", summary: "", response: "", accepted: None, flag: None, refusals: &[] },
    }
}

impl WriteRoute {
    pub(crate) const fn label(self, label: &'static str) -> Self {
        Self { label, ..self }
    }

    /// Makes the command available in JSON batches, under this `op`.
    pub(crate) const fn batch_op(self, op: &'static str) -> Self {
        Self { batch_op: Some(op), ..self }
    }

    pub(crate) const fn body(self, body: BodyRule) -> Self {
        Self { body, ..self }
    }

    /// Accepts the version of `record` in the query parameter `ifVersion`, and makes the command conditional on it.
    pub(crate) const fn if_version_of(self, record: &'static str) -> Self {
        Self { versioned: Some(record), ..self }
    }

    /// Writes the command to the audit log. `describe` must recognize the command itself, because a binary batch has no routes.
    pub(crate) const fn audit(self, describe: fn(&Command) -> Option<Change>) -> Self {
        Self { audit: Some(describe), ..self }
    }

    /// Sets the OpenAPI operation id, by which the SDKs' generators look the route up, and the summary.
    pub(crate) const fn summary(self, operation_id: &'static str, summary: &'static str) -> Self {
        Self { text: Text { operation_id, summary, ..self.text }, ..self }
    }

    /// Describes the response with status 200.
    pub(crate) const fn responds(self, response: &'static str) -> Self {
        Self { text: Text { response, ..self.text }, ..self }
    }

    /// Responds with status 201, and names what was created.
    pub(crate) const fn creates(self, resource: &'static str) -> Self {
        Self { creates: true, ..self.responds(resource) }
    }

    /// Describes the response with status 202, which a handler of the route's own may send.
    pub(crate) const fn may_accept(self, about: &'static str) -> Self {
        Self { text: Text { accepted: Some(about), ..self.text }, ..self }
    }

    /// Describes a boolean query parameter, which a handler of the route's own reads.
    pub(crate) const fn flag(self, name: &'static str, about: &'static str) -> Self {
        Self { text: Text { flag: Some((name, about)), ..self.text }, ..self }
    }

    /// Lists the error codes of the route, besides those of every write.
    pub(crate) const fn refuses(self, refusals: &'static [&'static [ErrorCode]]) -> Self {
        Self { text: Text { refusals, ..self.text }, ..self }
    }

    /// Ends the declaration of a route that responds with its command's outcome.
    pub(crate) const fn command<I, B, R>(
        self,
        command: fn(B, I) -> Result<Command, String>,
    ) -> Write<I, B, R> {
        assert!(!self.label.is_empty(), "a write route needs a label");
        assert!(!self.text.summary.is_empty(), "a write route needs a summary");
        Write { route: self, command, read_response: None }
    }

    /// Ends the declaration of a route whose command's outcome does not repeat its record, which is therefore read afterwards.
    pub(crate) const fn command_then_read<I, B, R>(
        self,
        command: fn(B, I) -> Result<Command, String>,
        read: fn(&Inventory, &I) -> R,
    ) -> Write<I, B, R> {
        Write { route: self.command::<I, B, R>(command).route, command, read_response: Some(read) }
    }
}
