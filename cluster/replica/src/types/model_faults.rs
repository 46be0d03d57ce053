//! Turns faults of the state machine into messages for the operator. The running member, `recover` and backups share them.

use std::panic::{AssertUnwindSafe, catch_unwind};

use holdfast_model::Frozen;

/// Runs `work` and returns the message of its panic, if any. The caller must then abandon whatever `work` was changing.
pub(crate) fn catch_panic<T>(work: impl FnOnce() -> T) -> Result<T, String> {
    catch_unwind(AssertUnwindSafe(work)).map_err(|panic| {
        let text = panic.downcast_ref::<String>().map(String::as_str);
        text.or_else(|| panic.downcast_ref::<&str>().copied()).unwrap_or("a panic").to_owned()
    })
}

/// The message for a log entry that made `apply` panic.
pub(crate) fn crashing_entry(index: u64, panic: &str) -> String {
    format!(
        "log entry {index} crashes the state machine ({panic}): if it does so on every node, run `holdfast-node recover` with \
         `--discard-from {index}` on one of them, as \"An entry crashes every node\" in docs/operating/recovery.md describes"
    )
}

/// The warning for a state that has units on a removed row.
pub(crate) fn stranded_units_warning(state: &Frozen) -> Option<&'static str> {
    state.has_stranded_units().then_some(
        "a cancelled transfer has returned units to a removed row: once every node runs this release, run \
         `holdfast cluster raise-model-version` to restore them",
    )
}
