//! The limits and retention windows that affect the outcome of commands. They are replicated state, so that every member uses the
//! same values. Operators change them with the `Configure` command.

use serde::{Deserialize, Serialize};

const MINUTE_MS: u64 = 60 * 1000;
const HOUR_MS: u64 = 60 * MINUTE_MS;
const DAY_MS: u64 = 24 * HOUR_MS;
const MIB: u64 = 1 << 20;

/// A new cluster's time to live for holds and unpaid orders. It is long enough to pay by card, and frees an abandoned cart's goods
/// within the same visit.
pub const USUAL_TTL_MS: u64 = 15 * MINUTE_MS;

/// A limit or window that [`crate::Command::Configure`] can change.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Setting {
    /// How long an idempotency key is retained, in milliseconds of cluster time.
    KeyWindowMs,
    /// The most memory for idempotency keys in bytes, at 64 bytes per key. Older keys move to the archive.
    KeyTableCapBytes,
    /// How late a new store event may arrive, and the least time for which its id is retained, in milliseconds of cluster time.
    EventWindowMs,
    /// The most memory for event ids in bytes, at 64 bytes per event. Older ids move to the archive.
    EventTableCapBytes,
    /// The longest that an ended hold, transfer or order stays in memory, and the least time for which it is retained, in
    /// milliseconds of cluster time.
    EndedWindowMs,
    /// The maximum number of overdue holds that are expired at the start of each log entry, before its commands run.
    ExpiriesPerEntry,
    /// The maximum number of lines in a hold.
    MaxHoldLines,
    /// The maximum time to live of a hold, in milliseconds.
    MaxTtlMs,
    /// The maximum number of payments that an order records. A successful payment is recorded even beyond the limit.
    MaxOrderPayments,
    /// The maximum number of webhook subscriptions.
    MaxSubscriptions,
    /// The maximum number of dead letters.
    MaxDeadLetters,
    /// The maximum total size of all dead letters in bytes. Each counts as its body's length plus 512 bytes.
    DeadLetterCapBytes,
    /// The maximum size of a dead letter's body, in bytes.
    MaxDeadLetterBytes,
    /// The most memory for ended holds, orders and transfers, event ids and idempotency keys together, in bytes. The oldest move to
    /// the archive.
    RecentHistoryBytes,
    /// The age at which ledger records are trimmed, in milliseconds of cluster time, or 0 to keep them for ever.
    LedgerRetentionMs,
    /// The size on disk above which the oldest ledger records are trimmed, in bytes, or 0 for no limit.
    LedgerRetentionBytes,
    /// The time to pay for a new order that would otherwise never expire, in milliseconds and at most `maxTtlMs`, or 0 for no limit.
    DefaultOrderTtlMs,
    /// The time to live of a new hold that states none, in milliseconds and at most `maxTtlMs`, or 0 for no limit.
    DefaultHoldTtlMs,
}

/// A new value for one setting.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct ConfigChange {
    /// The setting to change.
    pub setting: Setting,
    /// The value to assign to the setting.
    pub value: u64,
}

/// The current values of all settings.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Config {
    /// How long an idempotency key is retained, in milliseconds. See [`Setting::KeyWindowMs`].
    pub key_window_ms: u64,
    /// The maximum size of the idempotency key table. See [`Setting::KeyTableCapBytes`].
    pub key_table_cap_bytes: u64,
    /// How long the id of a store event is retained to detect retries, in milliseconds. See [`Setting::EventWindowMs`].
    pub event_window_ms: u64,
    /// The maximum size of the table that deduplicates store events, in bytes. See [`Setting::EventTableCapBytes`].
    pub event_table_cap_bytes: u64,
    /// How long an ended hold, transfer or order is retained. See [`Setting::EndedWindowMs`].
    pub ended_window_ms: u64,
    /// The maximum number of holds that are expired at the start of a log entry. See [`Setting::ExpiriesPerEntry`].
    pub expiries_per_entry: u64,
    /// The maximum number of lines in a hold. See [`Setting::MaxHoldLines`].
    pub max_hold_lines: u64,
    /// The maximum time to live of a hold. See [`Setting::MaxTtlMs`].
    pub max_ttl_ms: u64,
    /// The maximum number of payments that an order records. See [`Setting::MaxOrderPayments`].
    pub max_order_payments: u64,
    /// The maximum number of webhook subscriptions. See [`Setting::MaxSubscriptions`].
    pub max_subscriptions: u64,
    /// The maximum number of dead letters. See [`Setting::MaxDeadLetters`].
    pub max_dead_letters: u64,
    /// The maximum total size of all dead letters. See [`Setting::DeadLetterCapBytes`].
    pub dead_letter_cap_bytes: u64,
    /// The maximum size of one dead letter's body. See [`Setting::MaxDeadLetterBytes`].
    pub max_dead_letter_bytes: u64,
    /// The settings of model version 6. A snapshot stores them apart from the others, whose encoding predates them.
    #[serde(skip)]
    pub retention: Retention,
}

/// How much history is kept in memory and on disk, and for how long an unpaid order is.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Retention {
    /// See [`Setting::RecentHistoryBytes`].
    pub recent_history_bytes: u64,
    /// See [`Setting::LedgerRetentionMs`].
    pub ledger_ms: u64,
    /// See [`Setting::LedgerRetentionBytes`].
    pub ledger_bytes: u64,
    /// See [`Setting::DefaultOrderTtlMs`]. It is here because [`Config`] cannot gain a field, and a snapshot stores it apart.
    #[serde(skip)]
    pub unpaid_order_ms: u64,
    /// See [`Setting::DefaultHoldTtlMs`], which is stored in the same way.
    #[serde(skip)]
    pub hold_ms: u64,
    /// Whether a command that names an unknown store is refused, instead of creating it.
    /// [`crate::TaggedOptions::require_known_stores`] changes it.
    #[serde(skip)]
    pub require_known_stores: bool,
    /// Whether receipts that may have been booked twice, or removed by an import, raise notices.
    /// [`crate::TaggedOptions::receipt_notices`] changes it.
    #[serde(skip, default = "enabled")]
    pub receipt_notices: bool,
}

const fn enabled() -> bool {
    true
}

impl Default for Retention {
    fn default() -> Self {
        Self {
            recent_history_bytes: 64 * MIB,
            ledger_ms: 0,
            ledger_bytes: 0,
            unpaid_order_ms: 0,
            hold_ms: 0,
            require_known_stores: false,
            receipt_notices: true,
        }
    }
}

impl Default for Config {
    fn default() -> Self {
        Self {
            key_window_ms: DAY_MS,
            key_table_cap_bytes: 1024 * MIB,
            event_window_ms: 30 * DAY_MS,
            event_table_cap_bytes: 1024 * MIB,
            ended_window_ms: DAY_MS,
            expiries_per_entry: 256,
            max_hold_lines: 1000,
            max_ttl_ms: 30 * DAY_MS,
            max_order_payments: 16,
            max_subscriptions: 10_000,
            max_dead_letters: 100_000,
            dead_letter_cap_bytes: 64 * MIB,
            max_dead_letter_bytes: 256 << 10,
            retention: Retention::default(),
        }
    }
}

impl Setting {
    /// The settings that every model version has, in declaration order. [`Self::all`] includes the newer ones.
    pub const ALL: [Self; 13] = [
        Self::KeyWindowMs,
        Self::KeyTableCapBytes,
        Self::EventWindowMs,
        Self::EventTableCapBytes,
        Self::EndedWindowMs,
        Self::ExpiriesPerEntry,
        Self::MaxHoldLines,
        Self::MaxTtlMs,
        Self::MaxOrderPayments,
        Self::MaxSubscriptions,
        Self::MaxDeadLetters,
        Self::DeadLetterCapBytes,
        Self::MaxDeadLetterBytes,
    ];

    /// All settings, in declaration order.
    pub fn all() -> impl Iterator<Item = Self> + Clone {
        Self::ALL.into_iter().chain([
            Self::RecentHistoryBytes,
            Self::LedgerRetentionMs,
            Self::LedgerRetentionBytes,
            Self::DefaultOrderTtlMs,
            Self::DefaultHoldTtlMs,
        ])
    }

    /// The first model version that has this setting.
    #[must_use]
    pub const fn model_version(self) -> u32 {
        match self {
            Self::DefaultHoldTtlMs => 11,
            Self::DefaultOrderTtlMs => 7,
            Self::RecentHistoryBytes | Self::LedgerRetentionMs | Self::LedgerRetentionBytes => 6,
            _ => 1,
        }
    }

    /// The setting's name in the API and the CLI.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::KeyWindowMs => "keyWindowMs",
            Self::KeyTableCapBytes => "keyTableCapBytes",
            Self::EventWindowMs => "eventWindowMs",
            Self::EventTableCapBytes => "eventTableCapBytes",
            Self::EndedWindowMs => "endedWindowMs",
            Self::ExpiriesPerEntry => "expiriesPerEntry",
            Self::MaxHoldLines => "maxHoldLines",
            Self::MaxTtlMs => "maxTtlMs",
            Self::MaxOrderPayments => "maxOrderPayments",
            Self::MaxSubscriptions => "maxSubscriptions",
            Self::MaxDeadLetters => "maxDeadLetters",
            Self::DeadLetterCapBytes => "deadLetterCapBytes",
            Self::MaxDeadLetterBytes => "maxDeadLetterBytes",
            Self::RecentHistoryBytes => "recentHistoryBytes",
            Self::LedgerRetentionMs => "ledgerRetentionMs",
            Self::LedgerRetentionBytes => "ledgerRetentionBytes",
            Self::DefaultOrderTtlMs => "defaultOrderTtlMs",
            Self::DefaultHoldTtlMs => "defaultHoldTtlMs",
        }
    }

    /// The minimum and maximum allowed values, inclusive.
    #[must_use]
    pub const fn range(self) -> (u64, u64) {
        match self {
            Self::KeyWindowMs | Self::EndedWindowMs => (MINUTE_MS, 365 * DAY_MS),
            Self::EventWindowMs => (MINUTE_MS, 365 * DAY_MS),
            Self::KeyTableCapBytes | Self::EventTableCapBytes => (64, 64 * 1024 * MIB),
            Self::ExpiriesPerEntry => (1, 1_000_000),
            Self::MaxHoldLines => (1, 10_000),
            Self::MaxTtlMs => (1000, 3650 * DAY_MS),
            Self::DefaultOrderTtlMs | Self::DefaultHoldTtlMs => (0, 3650 * DAY_MS),
            Self::MaxOrderPayments => (1, 1000),
            Self::MaxSubscriptions | Self::MaxDeadLetters => (1, 1_000_000),
            Self::DeadLetterCapBytes => (1024, 64 * 1024 * MIB),
            Self::MaxDeadLetterBytes => (1, MIB),
            Self::RecentHistoryBytes => (0, 64 * 1024 * MIB),
            Self::LedgerRetentionMs => (0, 36_500 * DAY_MS),
            Self::LedgerRetentionBytes => (0, 1024 * 1024 * 1024 * MIB),
        }
    }
}

impl Config {
    /// The value of `setting`.
    #[must_use]
    pub const fn get(&self, setting: Setting) -> u64 {
        match setting {
            Setting::KeyWindowMs => self.key_window_ms,
            Setting::KeyTableCapBytes => self.key_table_cap_bytes,
            Setting::EventWindowMs => self.event_window_ms,
            Setting::EventTableCapBytes => self.event_table_cap_bytes,
            Setting::EndedWindowMs => self.ended_window_ms,
            Setting::ExpiriesPerEntry => self.expiries_per_entry,
            Setting::MaxHoldLines => self.max_hold_lines,
            Setting::MaxTtlMs => self.max_ttl_ms,
            Setting::MaxOrderPayments => self.max_order_payments,
            Setting::MaxSubscriptions => self.max_subscriptions,
            Setting::MaxDeadLetters => self.max_dead_letters,
            Setting::DeadLetterCapBytes => self.dead_letter_cap_bytes,
            Setting::MaxDeadLetterBytes => self.max_dead_letter_bytes,
            Setting::RecentHistoryBytes => self.retention.recent_history_bytes,
            Setting::LedgerRetentionMs => self.retention.ledger_ms,
            Setting::LedgerRetentionBytes => self.retention.ledger_bytes,
            Setting::DefaultOrderTtlMs => self.retention.unpaid_order_ms,
            Setting::DefaultHoldTtlMs => self.retention.hold_ms,
        }
    }

    /// The least time for which an archived record is retained, even if the ledger is trimmed sooner: the longest of the windows.
    #[must_use]
    pub fn min_archive_retention_ms(&self) -> u64 {
        self.key_window_ms.max(self.event_window_ms).max(self.ended_window_ms)
    }

    pub(crate) const fn set(&mut self, ConfigChange { setting, value }: ConfigChange) {
        let place = match setting {
            Setting::KeyWindowMs => &mut self.key_window_ms,
            Setting::KeyTableCapBytes => &mut self.key_table_cap_bytes,
            Setting::EventWindowMs => &mut self.event_window_ms,
            Setting::EventTableCapBytes => &mut self.event_table_cap_bytes,
            Setting::EndedWindowMs => &mut self.ended_window_ms,
            Setting::ExpiriesPerEntry => &mut self.expiries_per_entry,
            Setting::MaxHoldLines => &mut self.max_hold_lines,
            Setting::MaxTtlMs => &mut self.max_ttl_ms,
            Setting::MaxOrderPayments => &mut self.max_order_payments,
            Setting::MaxSubscriptions => &mut self.max_subscriptions,
            Setting::MaxDeadLetters => &mut self.max_dead_letters,
            Setting::DeadLetterCapBytes => &mut self.dead_letter_cap_bytes,
            Setting::MaxDeadLetterBytes => &mut self.max_dead_letter_bytes,
            Setting::RecentHistoryBytes => &mut self.retention.recent_history_bytes,
            Setting::LedgerRetentionMs => &mut self.retention.ledger_ms,
            Setting::LedgerRetentionBytes => &mut self.retention.ledger_bytes,
            Setting::DefaultOrderTtlMs => &mut self.retention.unpaid_order_ms,
            Setting::DefaultHoldTtlMs => &mut self.retention.hold_ms,
        };
        *place = value;
    }
}
