//! The rules for stores' records, their heartbeats and their groups.

pub mod delete;
pub mod delete_group;
pub mod heartbeat;
mod monitors;
pub mod pause_write_back;
pub mod put;
mod records;
pub mod set_group;
pub mod stop_monitoring;
