//! What a dead letter is about. Its sender states that as a [`LetterCause`], by which letters are grouped and pages word them.

use std::borrow::Cow;
use std::fmt;
use std::str::FromStr;

use serde::de::Error;
use serde::{Deserialize, Deserializer, Serialize};
use uuid::Uuid;
use xxhash_rust::xxh3::xxh3_128;

use crate::codec::tagged::tagged;
use crate::{CatalogRefusal, Code, DeadLetterId, EventId, ItemId, MergeRefusal, Refusal};

/// The longest [`CauseCode`], which is twice as long as any error code.
const MAX_CAUSE_BYTES: usize = 64;

/// An error code or the name of a notice, such as `unknown_item`. The set is open, because a service can be newer than its cluster.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct CauseCode(Cow<'static, str>);

/// The error for a string that is not a [`CauseCode`].
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("a cause must be 1 to 64 lower-case letters, digits and underscores")]
#[non_exhaustive]
pub struct CauseCodeError;

impl CauseCode {
    /// An event could not be read.
    pub const MALFORMED: Self = Self(Cow::Borrowed("malformed"));
    /// A store did not accept a webhook message.
    pub const DELIVERY_FAILED: Self = Self(Cow::Borrowed("delivery_failed"));
    const EVENT_EXISTS: Self = Self(Cow::Borrowed("event_exists"));

    /// The code for a constant of the program. It panics if `code` is not valid.
    #[must_use]
    pub fn from_static(code: &'static str) -> Self {
        code.parse().expect("a constant is a valid cause")
    }

    /// The code as a string slice.
    #[must_use]
    pub fn as_str(&self) -> &str {
        &self.0
    }
}

impl Default for CauseCode {
    fn default() -> Self {
        Self(Cow::Borrowed("other"))
    }
}

impl FromStr for CauseCode {
    type Err = CauseCodeError;

    fn from_str(text: &str) -> Result<Self, CauseCodeError> {
        let is_valid = (1..=MAX_CAUSE_BYTES).contains(&text.len())
            && text.bytes().all(|byte| matches!(byte, b'a'..=b'z' | b'0'..=b'9' | b'_'));
        if is_valid { Ok(Self(text.to_owned().into())) } else { Err(CauseCodeError) }
    }
}

impl fmt::Display for CauseCode {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}

impl<'de> Deserialize<'de> for CauseCode {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        String::deserialize(deserializer)?.parse().map_err(D::Error::custom)
    }
}

tagged! {
    /// Why a dead letter exists, and what it is about. It is stored from model version 9 on.
    pub struct LetterCause {
        /// Whether the letter can be replayed.
        1 => pub kind: LetterKind,
        /// What went wrong.
        2 => pub code: CauseCode,
        /// The event that the letter is about.
        3 => pub event: Option<EventId>,
        /// The item that it is about.
        4 => pub item: Option<ItemId>,
        /// The barcode that it is about.
        5 => pub barcode: Option<Code>,
    }
}

impl LetterCause {
    /// A cause that names no event and no goods.
    #[must_use]
    pub fn new(kind: LetterKind, code: CauseCode) -> Self {
        Self { kind, code, ..Self::default() }
    }

    /// Sets the cause's item or barcode to the one that `refusal` names, if it names one.
    #[must_use]
    pub fn about(mut self, refusal: &Refusal) -> Self {
        match refusal {
            Refusal::Catalog(CatalogRefusal::UnknownCode(code)) => self.barcode = Some(code.clone()),
            Refusal::Catalog(
                CatalogRefusal::UnknownItem(item)
                | CatalogRefusal::IsKit(item)
                | CatalogRefusal::IsAlias(item, _)
                | CatalogRefusal::WeightRequired(item)
                | CatalogRefusal::Merge(MergeRefusal::EarlierCount(item)),
            ) => self.item = Some(item.clone()),
            Refusal::UnknownItem { rows, .. } | Refusal::ItemRetired { rows, .. } => {
                self.item = rows.first().map(|row| row.item.clone()).or(self.item);
            }
            Refusal::QuantityOutOfRange { row: Some(row) } => self.item = Some(row.item.clone()),
            _ => {}
        }
        self
    }
}

/// Whether a dead letter can be replayed.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "SCREAMING_SNAKE_CASE")]
#[non_exhaustive]
pub enum LetterKind {
    /// Nothing was booked or delivered. It can be replayed.
    #[default]
    Failure,
    /// A person must make a decision. There is nothing to replay.
    Notice,
}

/// The properties by which dead letters are grouped.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct LetterSummary {
    /// Whether the letter can be replayed.
    pub kind: LetterKind,
    /// What went wrong, such as `unknown_item`.
    pub cause: String,
    /// The event that it is about.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub event_id: Option<EventId>,
    /// The item that it is about.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub item_id: Option<ItemId>,
    /// The barcode that it is about.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub code: Option<Code>,
}

impl From<LetterCause> for LetterSummary {
    fn from(LetterCause { kind, code, event, item, barcode }: LetterCause) -> Self {
        Self { kind, cause: code.to_string(), event_id: event, item_id: item, code: barcode }
    }
}

impl LetterSummary {
    /// The event id to mark as used when this letter is deleted, so that a resent event stays discarded. `None` for a notice, for a
    /// malformed event, whose corrected form needs the id, and for a reused id, which belongs to the earlier event.
    pub(crate) fn discarded_event(self) -> Option<EventId> {
        let keeps_id = self.kind == LetterKind::Notice
            || [CauseCode::MALFORMED, CauseCode::EVENT_EXISTS].iter().any(|code| code.as_str() == self.cause);
        self.event_id.filter(|_| !keeps_id)
    }
}

/// The id of the dead letter that `parts` identify. For a refused event, they are its store and its body.
#[must_use]
pub fn letter_id(parts: &[&[u8]]) -> DeadLetterId {
    DeadLetterId::from_uuid(Uuid::from_u128(xxh3_128(&parts.join(&0))))
}

pub(crate) const POSSIBLE_DOUBLE_RECEIPT: &str = "possible_double_receipt";
pub(crate) const COUNTED_BEFORE_RECEIPT: &str = "counted_before_receipt";
pub(crate) const ADJUSTED_BEFORE_RECEIPT: &str = "adjusted_before_receipt";
pub(crate) const ADJUSTED_AFTER_RECEIPT: &str = "adjusted_after_receipt";
pub(crate) const RECEIPT_REMOVED_BY_IMPORT: &str = "receipt_removed_by_import";

/// A part of the dead letters. From model version 10 on, each has the limits on their number and size to itself.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
#[non_exhaustive]
pub enum LetterRoom {
    /// The events that were not booked, and the messages that were not delivered.
    Failures,
    /// The notices about money and other facts.
    Notices,
    /// The notices that [`crate::Retention::receipt_notices`] turns off.
    ReceiptNotices,
}

impl LetterRoom {
    pub(crate) const ALL: [Self; 3] = [Self::Failures, Self::Notices, Self::ReceiptNotices];

    /// The category whose capacity a letter of this kind and cause counts against.
    pub(crate) fn of(kind: LetterKind, cause: &str) -> Self {
        match (kind, cause) {
            (LetterKind::Failure, _) => Self::Failures,
            (
                LetterKind::Notice,
                POSSIBLE_DOUBLE_RECEIPT
                | COUNTED_BEFORE_RECEIPT
                | ADJUSTED_BEFORE_RECEIPT
                | ADJUSTED_AFTER_RECEIPT
                | RECEIPT_REMOVED_BY_IMPORT,
            ) => Self::ReceiptNotices,
            (LetterKind::Notice, _) => Self::Notices,
        }
    }
}

/// The notices that the state machine had no room for.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[non_exhaustive]
pub struct DroppedNotices {
    /// Their number since the cluster reached model version 10.
    pub count: u64,
    /// When the last of those arose.
    pub last_at: Option<crate::UtcMillis>,
    /// Whether some kind of notice would be dropped now. This is known at every model version.
    pub is_dropping: bool,
}
