//! The encodings that releases have frozen: commands as the log and binary batches carry them, replies and ledger records.
//!
//! One command may have several wire forms, and its later fields travel in a wrapper of options. `convert` turns each form into the
//! struct that `crate::commands` has for it, so no rule sees either. A new command is a variant of `action::Action`.

pub mod action;
pub mod command;
pub mod convert;
pub mod encoding;
pub mod entry;
pub mod envelope;
mod ids;
pub mod key;
mod patches;
mod permission;
pub mod qualified;
mod readable;
mod records;
mod versions;
