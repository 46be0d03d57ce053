//! Who reports a hand-over, a return or a receipt. Several reporters may describe the same goods, which are then booked once.

use serde::{Deserialize, Serialize};

use crate::codec::{BorrowDecode, Encode};
use crate::{LetterBody, RowKey};

/// A source of reports. Two reports of one reporter are always different goods.
#[derive(
    Debug,
    Clone,
    Copy,
    Default,
    PartialEq,
    Eq,
    PartialOrd,
    Ord,
    Hash,
    Encode,
    BorrowDecode,
    Serialize,
    Deserialize,
)]
#[serde(rename_all = "SCREAMING_SNAKE_CASE")]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub enum Reporter {
    /// A point of sale, or the agent that reads it.
    Till,
    /// A person in the store.
    Staff,
    /// The web shop, the ERP or another central system.
    #[default]
    System,
}

impl Reporter {
    /// The name in JSON.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::Till => "TILL",
            Self::Staff => "STAFF",
            Self::System => "SYSTEM",
        }
    }
}

/// What one reporter says has been handed over on a line of an order, or has arrived of a transfer.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Reported {
    /// The row of the line.
    pub row: RowKey,
    /// Who has reported the units.
    pub reporter: Reporter,
    /// The sum of its reports.
    pub qty: u64,
}

/// The encoded reports of a document. Every change of the document hashes and may copy all of it, and few changes read its reports.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct PackedReports(pub(crate) Option<LetterBody>);
