//! What all routes share: ids, idempotency keys, JSON bodies and coalesced calls.

pub mod calls;
pub mod client_ids;
pub mod extreme_values;
pub mod generated_ids;
pub mod json_bodies;
pub mod query_parameters;
mod quoted_keys;
pub mod unicode_ids;
