//! The rules for store events that name a document, and for taking back mistakes.

pub mod reopening;
pub mod reversal;
pub mod store_events;
