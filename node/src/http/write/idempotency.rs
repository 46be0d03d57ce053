//! Attaches idempotency keys to commands, for the handlers of write requests.
//!
//! `Idempotency-Key: "k1"` and `k1` are the same key. Releases before model version 3 hash the header as it was sent, so the key
//! table may hold a key under either spelling. A request therefore carries both, and uses the one that is already stored.

use std::time::Duration;

use axum::http::HeaderName;
use axum::http::request::Parts;
use holdfast_api::{Problem, header, quote_idempotency_key, unquote_idempotency_key};
use holdfast_http::response::malformed;
use holdfast_model::{Actor, Command, History, Inventory, Key, Request, RowKey, fingerprint};
use holdfast_replica::{ArchiveError, Replica};
use sha2::{Digest, Sha256};
use uuid::{Builder, Uuid};

use crate::auth::{Caller, Principal, needs_admin};

/// The header's name, built at compile time so that it is not parsed for each request.
const IDEMPOTENCY_KEY: HeaderName = HeaderName::from_static(header::IDEMPOTENCY_KEY);

/// The maximum length of an idempotency key, without quotes and escapes.
pub const MAX_KEY_BYTES: usize = 255;

/// The text of a valid idempotency key.
pub struct KeyText {
    sent: String,
    /// The key's other spelling, if it has one.
    alias: Option<String>,
    is_quoted: bool,
}

impl KeyText {
    /// Reads a request's `Idempotency-Key` header, if it has one.
    ///
    /// # Errors
    /// Unless the key has 1 to `max_bytes` printable ASCII characters.
    pub fn of_header(parts: &Parts, max_bytes: usize) -> Result<Option<Self>, Problem> {
        let Some(value) = parts.headers.get(IDEMPOTENCY_KEY) else { return Ok(None) };
        let sent = value.to_str().map_err(|_| invalid_key(max_bytes))?;
        let unquoted = unquote_idempotency_key(sent);
        validate(unquoted.as_deref().unwrap_or(sent), max_bytes)?;
        let is_quoted = unquoted.is_some();
        let alias = match unquoted {
            // A key that looks like a quoted string has no bare spelling: that text spells a different key.
            Some(key) => unquote_idempotency_key(&key).is_none().then_some(key),
            None => Some(quote_idempotency_key(sent)),
        };
        Ok(Some(Self { sent: sent.to_owned(), alias, is_quoted }))
    }

    /// Wraps a key from a request body, where quotes have no special meaning.
    ///
    /// # Errors
    /// If the key is invalid.
    pub fn literal(sent: String) -> Result<Self, Problem> {
        validate(&sent, MAX_KEY_BYTES)?;
        Ok(Self { sent, alias: None, is_quoted: false })
    }

    /// Derives the key of the command at `position` from the key of its batch.
    pub fn at(&self, position: impl std::fmt::Display) -> Self {
        let derive = |text: &str| format!("{text}#{position}");
        Self { sent: derive(&self.sent), alias: self.alias.as_deref().map(derive), is_quoted: self.is_quoted }
    }
}

fn validate(key: &str, max_bytes: usize) -> Result<(), Problem> {
    let is_valid =
        (1..=max_bytes).contains(&key.len()) && key.bytes().all(|byte| (0x20..0x7f).contains(&byte));
    if is_valid { Ok(()) } else { Err(invalid_key(max_bytes)) }
}

fn invalid_key(max_bytes: usize) -> Problem {
    malformed(format!("Idempotency-Key must have 1 to {max_bytes} printable ASCII characters"))
}

/// The commands of one HTTP request, with their idempotency keys.
pub struct Submission {
    /// The requests for the state machine. Each has its key in the spelling that was sent.
    pub requests: Vec<Request>,
    /// The other spellings of those keys.
    pub aliases: Aliases,
    /// The row in the URL of a confirm or release of a whole hold, which must affect no other.
    pub only_row: Option<RowKey>,
}

impl Submission {
    /// Creates an empty submission for `commands` commands.
    pub fn with_capacity(commands: usize) -> Self {
        Self { requests: Vec::with_capacity(commands), aliases: Aliases::default(), only_row: None }
    }

    /// A single command that ignores the request's idempotency key.
    pub fn without_key(command: Command, parts: &Parts) -> Self {
        let mut submission = Self::with_capacity(1);
        submission.push(command, "", None, Principal::of(parts));
        submission
    }

    /// Appends a command. Keys are scoped to the route and the caller, so two callers can use the same text without colliding.
    pub fn push(
        &mut self,
        mut command: Command,
        route: &str,
        text: Option<KeyText>,
        caller: Option<&Caller>,
    ) {
        let actor = caller.map(|caller| caller.name.clone());
        let mut key = None;
        if let Some(text) = text {
            // The fingerprint is taken before IDs are assigned, so that a retry without an ID has the same fingerprint.
            let (scope, fingerprint) = (actor.as_ref().map(Actor::as_str), fingerprint(&command));
            let sent = Key::new(route, scope, &text.sent, fingerprint);
            let alias = text.alias.map(|alias| Key::new(route, scope, &alias, fingerprint));
            if let Some(alias) = alias {
                self.aliases.keys.push((self.requests.len(), alias));
                self.aliases.is_quoted = text.is_quoted;
            }
            if needs_admin(&command) {
                let bare = alias.filter(|_| text.is_quoted).unwrap_or(sent);
                command.assign_ids(|| derived_id(bare));
            }
            key = Some(sent);
        }
        self.requests.push(Request { command, key, actor });
    }

    /// Makes the fingerprint of an atomic batch's marker cover the commands at `own_keys`, which have keys of their own. It covers
    /// the number of commands already, and each other command has a key that derives from the batch's.
    pub fn seal_marker(&mut self, own_keys: &[usize]) {
        let keys: Vec<Option<Key>> = own_keys.iter().map(|&position| self.requests[position].key).collect();
        let hash: [u8; 32] = Sha256::digest(holdfast_model::codec::encode(&(own_keys, keys))).into();
        let sealed = u64::from_le_bytes(std::array::from_fn(|index| hash[index]));
        let alias = self.aliases.keys.iter_mut().find(|(position, _)| *position == 0).map(|(_, alias)| alias);
        for key in self.requests[0].key.iter_mut().chain(alias) {
            key.fingerprint ^= sealed;
        }
    }

    /// Removes the commands whose entry in `is_kept` is false, together with their keys.
    pub fn retain(&mut self, is_kept: &[bool]) {
        let kept: Vec<usize> = (0..is_kept.len()).filter(|&position| is_kept[position]).collect();
        let moved = |&(position, alias): &(usize, Key)| Some((kept.binary_search(&position).ok()?, alias));
        self.aliases.keys = self.aliases.keys.iter().filter_map(moved).collect();
        let mut verdicts = is_kept.iter();
        self.requests.retain(|_| verdicts.next() == Some(&true));
    }
}

/// Whether the requests of a submission are an atomic batch, whose marker is always the first of them.
pub fn is_atomic(requests: &[Request]) -> bool {
    requests.first().is_some_and(|first| matches!(first.command, Command::Atomic { .. }))
}

/// The ID of the subscription or dead letter that a request with this key creates. Every retry gets the same ID, so it creates
/// nothing new even if the key table was too full to store the key.
fn derived_id(key: Key) -> Uuid {
    let mut hash = Sha256::new();
    hash.update(key.id.to_le_bytes());
    hash.update(key.fingerprint.to_le_bytes());
    let hash: [u8; 32] = hash.finalize().into();
    Builder::from_custom_bytes(std::array::from_fn(|index| hash[index])).into_uuid()
}

/// The spellings of a submission's idempotency keys that the client did not send.
#[derive(Default)]
pub struct Aliases {
    /// Each alias, with the position of its request.
    keys: Vec<(usize, Key)>,
    is_quoted: bool,
}

impl Aliases {
    /// Whether there is nothing to resolve.
    pub fn is_empty(&self) -> bool {
        self.keys.is_empty()
    }

    /// Whether the client sent the quoted spelling. Such a request must be resolved against up-to-date state, because otherwise a
    /// retry could miss the quoted key of its first attempt and be applied again under the bare one.
    pub fn is_quoted(&self) -> bool {
        self.is_quoted
    }

    /// Gives each request the spelling of its key that the key table holds, or else the one under which new keys are stored.
    pub fn resolve(&self, inventory: &Inventory, requests: &mut [Request]) {
        let is_stored = |key| inventory.has_idempotency_key(key);
        for &(position, alias) in &self.keys {
            let key = &mut requests[position].key;
            if self.replaces(*key, alias, is_stored) {
                *key = Some(alias);
            }
        }
    }

    /// Like [`Self::resolve`], but also finds archived keys. It reads the disk only if something has been archived.
    ///
    /// # Errors
    /// If the archive cannot be searched within `timeout`.
    pub async fn resolve_in_history(
        &self,
        replica: &Replica,
        requests: &mut [Request],
        timeout: Duration,
    ) -> Result<(), ArchiveError> {
        let choose = |history: &History<'_>| {
            let is_stored = |key| history.has_idempotency_key(key);
            let mut chosen = self.keys.clone();
            chosen.retain(|&(position, alias)| self.replaces(requests[position].key, alias, is_stored));
            chosen
        };
        let chosen = replica.read_history(timeout, choose).await?;
        for (position, alias) in chosen {
            requests[position].key = Some(alias);
        }
        Ok(())
    }

    /// Whether a request must use `alias` instead of the key that was `sent`.
    fn replaces(&self, sent: Option<Key>, alias: Key, is_stored: impl Fn(Key) -> bool) -> bool {
        (self.is_quoted || is_stored(alias)) && !sent.is_some_and(is_stored)
    }
}

/// Wraps a command in a submission, with the idempotency key from the `Idempotency-Key` header if there is one.
///
/// # Errors
/// If the idempotency key is invalid.
pub fn keyed(command: Command, route: &str, parts: &Parts) -> Result<Submission, Problem> {
    let mut submission = Submission::with_capacity(1);
    submission.push(command, route, KeyText::of_header(parts, MAX_KEY_BYTES)?, Principal::of(parts));
    Ok(submission)
}
