//! Validated values that depend on no command or record: ids, quantities, times, amounts and settings.

pub mod api_key;
pub mod barcode;
pub mod caps;
pub mod config;
pub mod cost;
pub mod id_rules;
pub mod ids;
pub mod key_secret;
pub mod metadata;
pub mod order;
pub mod quantity;
pub mod registry;
pub mod role;
#[cfg(feature = "schema")]
mod schema;
pub mod signal;
pub mod spelling;
pub mod time;
pub mod unit;
