//! The floors of the settings that delete ledger records. The node enforces them, and the CLI explains them.
//!
//! They catch a number in the wrong unit, such as days for milliseconds. They are not rules of the state machine, so a cluster keeps
//! a lower value that it already has.

use holdfast_model::Setting;

/// The query parameter of `PUT /config` that allows a value below its floor.
pub const ACCEPT_DATA_LOSS: &str = "acceptDataLoss";

/// The floor of `ledgerRetentionMs`: one day. A retention of under 1,000 days that is stated in seconds falls below it.
pub const MIN_LEDGER_RETENTION_MS: u64 = 24 * 60 * 60 * 1000;

/// The floor of `ledgerRetentionBytes`: 100 MB. A size of under 100 TB that is stated in megabytes falls below it.
pub const MIN_LEDGER_RETENTION_BYTES: u64 = 100_000_000;

/// Whether changing a retention limit from `current` to `value` keeps less history. 0 means no limit.
#[must_use]
pub const fn lowers_retention(current: u64, value: u64) -> bool {
    value != 0 && (current == 0 || value < current)
}

/// Returns the floor of `setting` if changing it from `current` to `value` lowers it to less than that.
#[must_use]
pub fn crossed_retention_floor(setting: Setting, current: u64, value: u64) -> Option<u64> {
    let floor = match setting {
        Setting::LedgerRetentionMs => MIN_LEDGER_RETENTION_MS,
        Setting::LedgerRetentionBytes => MIN_LEDGER_RETENTION_BYTES,
        // The ranges of these are floors of their own.
        Setting::KeyWindowMs | Setting::EventWindowMs | Setting::EndedWindowMs => return None,
        // These refuse or archive the excess, and delete nothing.
        Setting::KeyTableCapBytes
        | Setting::EventTableCapBytes
        | Setting::ExpiriesPerEntry
        | Setting::MaxHoldLines
        | Setting::MaxTtlMs
        | Setting::DefaultOrderTtlMs
        | Setting::DefaultHoldTtlMs
        | Setting::MaxOrderPayments
        | Setting::MaxSubscriptions
        | Setting::MaxDeadLetters
        | Setting::DeadLetterCapBytes
        | Setting::MaxDeadLetterBytes
        | Setting::RecentHistoryBytes => return None,
    };
    (value < floor && lowers_retention(current, value)).then_some(floor)
}
