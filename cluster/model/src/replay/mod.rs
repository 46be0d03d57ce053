//! Superseded rules. A log entry is replayed under the model version that it was logged with, so the results of these rules must not
//! change, even where they are wrong. The current rule checks the version once, at its top, and calls its predecessor here.
//!
//! `docs/concepts/glossary.md` defines *fact*, *document*, *reporter*, *void* and *notice*.

mod arrival_order;
mod cancellation;
mod documents;
mod matching;
mod orders;
mod paired_returns;
mod receipt_guesses;
mod refunds;
mod settled_parts;
mod sharing_before_accounts;
mod store_events;
mod till_orders;
mod voids;
