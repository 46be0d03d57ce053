//! The vocabulary of the state machine: commands go in, and replies, views and ledger records come out. `inventory` uses these types,
//! and they do not use it.

pub mod archive;
pub mod catalog;
pub mod command;
pub mod command_ids;
pub mod command_records;
pub mod detail;
pub mod encoding;
pub mod entry;
pub mod fact;
pub mod fulfillment;
pub mod heartbeat;
pub mod key;
pub mod movement;
pub mod order_progress;
pub mod outcome;
pub mod properties;
pub mod qualified;
pub mod readable;
pub mod record;
pub mod refusal;
pub mod reversal;
pub mod sourcing;
pub mod stocktake;
pub mod store_event;
pub mod values;
pub mod view;
