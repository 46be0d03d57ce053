//! The rules for store events that name a document, and for taking back mistakes.

mod fact;
pub mod matching;
mod reports;
mod reverse;
mod store_events;
mod substitution;
pub mod voids;
