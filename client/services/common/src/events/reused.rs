//! Events whose id the store has used before, as a reinstalled till does.
//!
//! Nothing tells such an event from a retry with wrong contents, so it becomes a dead letter. An operator can book it under a
//! *substitute id*, which the agent also puts into its void. Substitute ids are storage format.

use std::collections::BTreeMap;

use holdfast_api::{BatchCommand, Problem};
use holdfast_sdk::model::{Command, Refusal};
use serde_json::Value;
use serde_json::value::{RawValue, to_raw_value};
use xxhash_rust::xxh3::xxh3_64;

use super::{Destination, batch};

/// How much of the reused id a substitute keeps. With four bytes for each, and the hash, it fits the limit of an event id.
const KEPT_CHARACTERS: usize = 27;
/// The members that an agent may change between its outbox and the dead letter.
const REWRITTEN: [&str; 4] = ["asOfSeq", "lastSeenSeq", "reporter", "voidsEventId"];

/// The substitute id of an event, if that has an id.
#[must_use]
pub fn substitute_id(event: &str) -> Option<String> {
    let mut members: BTreeMap<String, Value> = serde_json::from_str(event).ok()?;
    members.retain(|name, _| !REWRITTEN.contains(&name.as_str()));
    let start: String = members.get("eventId")?.as_str()?.chars().take(KEPT_CHARACTERS).collect();
    Some(format!("{start}.{:016x}", xxh3_64(&serde_json::to_vec(&members).ok()?)))
}

/// The event under its substitute id.
#[must_use]
pub fn as_new(event: &RawValue) -> Option<Box<RawValue>> {
    with_member(event.get(), "eventId", substitute_id(event.get())?)
}

/// A void that names the substitute id of `event`.
#[must_use]
pub fn redirect(void: &str, event: &str) -> Option<Box<RawValue>> {
    with_member(void, "voidsEventId", substitute_id(event)?)
}

fn with_member(event: &str, name: &str, value: String) -> Option<Box<RawValue>> {
    let mut members: BTreeMap<String, Value> = serde_json::from_str(event).ok()?;
    members.insert(name.to_owned(), value.into());
    to_raw_value(&members).ok()
}

/// Submits events without storing dead letters, and tells of each whether the cluster has another event with its id.
///
/// # Errors
/// Fails if the batch was not accepted or its outcome is unknown.
pub async fn probe(to: Destination<'_>, events: Vec<Command>) -> Result<Vec<bool>, Problem> {
    let requests = events.into_iter().map(|command| BatchCommand { command, idempotency_key: None });
    let replies = batch::submit(to, requests.collect()).await?.into_iter();
    Ok(replies.map(|reply| reply.result == Err(Refusal::EventExists)).collect())
}
