//! Deduplication of retries. `apply` stores the reply to each idempotency key and each store event here, and returns it when the
//! same request arrives again.

mod state_reader;
mod stored_outcome;
mod table;

pub use state_reader::StateReader;
pub use stored_outcome::StoredOutcome;
pub use table::{DedupRecord, DedupTable, event_fingerprint};
