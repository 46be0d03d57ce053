//! The response to a store's events. Its doc comments appear in the sync service's OpenAPI document.

use holdfast_api::Problem;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// The outcome of one event that a store submitted, such as a sale or a count.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct EventResult {
    /// The ID that the store assigned to the event, or null if it could not be parsed.
    pub event_id: Option<String>,
    /// Whether the event was applied, was a duplicate, became a dead letter or must be sent again.
    pub status: EventStatus,
    /// The sequence number of the last ledger record that the event wrote, or 0 if it wrote none. Absent unless it was applied.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub seq: Option<u64>,
    /// The ID of the dead letter that holds the event. Absent unless the event was dead-lettered or contradicts its document.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub dead_letter_id: Option<String>,
    /// Why the event was not applied, or how an applied event contradicts its order, transfer or block.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub problem: Option<Problem>,
}

/// The outcome of processing a store event.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "SCREAMING_SNAKE_CASE")]
pub enum EventStatus {
    /// This request applied the event.
    Applied,
    /// The event is a duplicate of one already applied.
    Repeated,
    /// The event cannot be applied and was stored as a dead letter.
    DeadLettered,
    /// The event was not applied. Send it again.
    Retry,
}

/// The response to a request that submits store events.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, JsonSchema)]
pub struct EventResults {
    /// One result for each submitted event, in request order.
    pub results: Vec<EventResult>,
}

impl EventStatus {
    /// The HTTP status of a request whose events had these results: 207 (RFC 4918, section 11.1) unless all of them were applied.
    pub fn http_status(mut all: impl Iterator<Item = Self>) -> u16 {
        if all.all(|status| matches!(status, Self::Applied | Self::Repeated)) { 200 } else { 207 }
    }
}
