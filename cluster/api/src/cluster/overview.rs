//! Response bodies of the operator's overview: refusal counts and the status of every member.

use serde::{Deserialize, Serialize};

use super::responses::Status;
use crate::problem::ErrorCode;

/// Counts of refused commands.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub struct Refusals {
    /// Refusal counts by error code, highest first.
    pub codes: Vec<RefusedCode>,
    /// The rows that most often had insufficient stock.
    pub rows: Vec<RefusedRow>,
}

/// The refusal count for one error code.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub struct RefusedCode {
    /// The error code that the commands were refused with.
    pub code: ErrorCode,
    /// The number of commands refused with this code.
    pub count: u64,
}

/// A row that caused refusals for insufficient stock.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub struct RefusedRow {
    /// The store of the row that lacked stock.
    pub store_id: String,
    /// The item of the row that lacked stock.
    pub item_id: String,
    /// The number of refusals. It may be an overestimate, but never an underestimate.
    pub count: u64,
}

/// The status of every member, as each reports it.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub struct Nodes {
    /// The members, ordered by id.
    pub nodes: Vec<NodeState>,
}

/// The status of one member.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub struct NodeState {
    /// The member's id.
    pub id: u64,
    /// The member's HTTP address.
    pub http: String,
    /// Whether the member counts towards the quorum.
    pub voter: bool,
    /// The status that the member reported, or null if it did not respond.
    pub status: Option<Status>,
    /// Why the status request failed, or null if it succeeded.
    pub error: Option<String>,
}
