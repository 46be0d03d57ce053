//! The rules for store events that name a document, and for taking back mistakes.

pub mod documents;
pub mod matching;
mod merged_rows;
pub mod occurrence;
pub mod prepaid;
pub mod reopening;
pub mod reports;
pub mod reversal;
pub mod store_events;
pub mod substitution;
pub mod voids;
