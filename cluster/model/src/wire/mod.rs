//! The commands in their wire forms, and what other components need to know about them.

pub mod action;
pub mod command;
pub mod encoding;
pub mod entry;
pub mod ids;
pub mod key;
mod permission;
pub mod properties;
pub mod qualified;
pub mod readable;
pub mod records;
