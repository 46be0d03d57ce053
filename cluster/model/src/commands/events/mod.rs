//! The rules for store events that name a document, and for taking back mistakes.

pub mod documents;
pub mod matching;
mod merged_rows;
mod occurrence;
mod prepaid;
pub mod reopening;
mod reports;
pub mod reversal;
pub mod store_events;
mod substitution;
pub mod voids;
