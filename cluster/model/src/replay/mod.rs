//! Superseded rules. Log entries replay under the model version that they were logged with, so the results of these rules must not
//! change, even where they are wrong. A current rule chooses its predecessor here once, at its top.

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
