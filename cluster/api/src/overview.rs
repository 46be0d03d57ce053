//! What is for people to look at: open holds, refusals, and how all members stand.

use serde::{Deserialize, Serialize};

use crate::{ErrorCode, Hold, Status};

/// Open holds.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub struct HoldList {
    /// They, the earliest deadline first.
    pub holds: Vec<Hold>,
    /// How many there are, listed or not. Of a row these include holds without a deadline.
    pub total: u64,
}

/// What was refused.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub struct Refusals {
    /// Refusals by code, most first.
    pub codes: Vec<RefusedCode>,
    /// The rows of which there was too little most often.
    pub rows: Vec<RefusedRow>,
}

/// Refusals of one code.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub struct RefusedCode {
    /// The code.
    pub code: ErrorCode,
    /// How many there were.
    pub count: u64,
}

/// A row of which there was too little.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub struct RefusedRow {
    /// The store.
    pub store_id: String,
    /// The item.
    pub item_id: String,
    /// How often; never too low.
    pub count: u64,
}

/// How all members stand, each by its own word.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub struct Nodes {
    /// The members, in the order of their numbers.
    pub nodes: Vec<NodeState>,
}

/// How a member stands.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub struct NodeState {
    /// Its number.
    pub id: u64,
    /// Where clients reach it.
    pub http: String,
    /// Counts towards a majority.
    pub voter: bool,
    /// What it says; null when it did not answer.
    pub status: Option<Status>,
    /// Why it did not answer; null when it did.
    pub error: Option<String>,
}
