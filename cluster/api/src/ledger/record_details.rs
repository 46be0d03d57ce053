//! Ledger records with the fields that [`Record`] and [`crate::MovementPage`] cannot gain, because released programs construct them.

use holdfast_model as model;
use serde::{Deserialize, Serialize};

use super::movement::reporter_name;
use crate::Record;

/// A ledger record with all of its fields.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct RecordDetails {
    /// The movement or order event.
    #[serde(flatten)]
    pub record: Record,
    /// The row's sellable quantity after a movement. `None` for an order event, and for a movement from before release 0.6.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub sellable: Option<i64>,
    /// `TILL`, `STAFF` or `SYSTEM`, for a movement whose report named its reporter under model version 10 or later.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub reporter: Option<String>,
}

impl RecordDetails {
    /// Joins a record and the fields that it lacks.
    #[must_use]
    pub const fn new(record: Record, sellable: Option<i64>, reporter: Option<String>) -> Self {
        Self { record, sellable, reporter }
    }

    /// Converts a record of the ledger. `version_10_after` is [`model::Inventory::version_10_after`].
    #[must_use]
    pub fn of(record: &model::Record, version_10_after: Option<model::Seq>) -> Self {
        let sellable = record.movement().and_then(|movement| movement.sellable(version_10_after));
        Self::new(record.into(), sellable, record.movement().and_then(reporter_name))
    }
}

/// A page of ledger records with all of their fields.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct RecordDetailsPage {
    /// The records, as in [`crate::MovementPage::movements`].
    pub movements: Vec<RecordDetails>,
    /// The position of the next page, or `None` if there are no more records yet.
    pub next: Option<u64>,
}

impl RecordDetailsPage {
    /// Converts a page of the ledger. `version_10_after` is [`model::Inventory::version_10_after`].
    #[must_use]
    pub fn of(records: &[model::Record], next: Option<u64>, version_10_after: Option<model::Seq>) -> Self {
        Self {
            movements: records.iter().map(|record| RecordDetails::of(record, version_10_after)).collect(),
            next,
        }
    }
}
