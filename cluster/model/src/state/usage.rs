//! Read accessors for the usage of the bounded tables. The leader uses them for admission control; they affect no outcome.

use crate::tables::recent::Class;
use crate::{Caps, Inventory, Key, RunId, Seq, StoreId};

impl Inventory {
    /// The limits of the cluster's model version.
    #[must_use]
    pub const fn caps(&self) -> Caps {
        Caps::for_version(self.clock.model_version)
    }

    /// The number of tallies, listed items and results of all stocktakes.
    #[must_use]
    pub const fn stocktake_record_count(&self) -> usize {
        self.stocktakes.line_records()
    }

    /// Whether the key table contains `key`, whichever request it was stored with.
    #[must_use]
    pub fn has_idempotency_key(&self, key: Key) -> bool {
        self.keys.find(key.id).is_some()
    }

    /// How many more idempotency keys can be stored. With the archive there is no limit.
    #[must_use]
    pub fn free_key_slots(&self) -> u64 {
        if self.archives() { u64::MAX } else { self.keys.free_slots(self.config.key_table_cap_bytes) }
    }

    /// Whether old records move to the archive. Otherwise they are forgotten, and a full dedup table refuses new ones.
    #[inline]
    pub(crate) fn archives(&self) -> bool {
        self.rules().archive
    }

    /// The number of API keys.
    #[must_use]
    pub fn api_key_count(&self) -> u64 {
        self.api_keys.len()
    }

    /// Whether `store` has at least one stock row.
    #[must_use]
    pub fn has_store(&self, store: &StoreId) -> bool {
        !self.slots_in_store(store).is_empty()
    }

    /// The number of stores that have at least one stock row.
    #[must_use]
    pub fn store_count(&self) -> u64 {
        (0_u32..).take(self.stores.len()).filter(|&store| !self.rows.of_store(store).is_empty()).count()
            as u64
    }

    /// The classes of records for late reports that are forgotten early, because they are at 99 % of their limit and new records displace
    /// old ones. Each comes with the age of its oldest record in milliseconds, which is its effective window.
    #[must_use]
    pub fn shortened_windows(&self) -> Vec<(&'static str, u64)> {
        // One large import fills the class of run changes, and no late report depends on it.
        let classes = Class::ALL.into_iter().filter(|class| !matches!(class, Class::RunChanges));
        let oldest_if_full = |class: Class| {
            if self.is_limited_per_store(class) {
                return self.recent.shares(class).oldest_of_nearly_full();
            }
            self.recent.oldest(class).filter(|_| self.recent.weight(class) >= class.nearly_full())
        };
        let ages = classes.filter_map(|class| Some((class, self.clock.now.since(oldest_if_full(class)?))));
        ages.filter(|&(class, age_ms)| age_ms < class.window_ms(self.config.event_window_ms))
            .map(|(class, age_ms)| (class.name(), age_ms))
            .collect()
    }

    /// Whether each store has its own limit on records of `class`, so that a busy store cannot displace another's.
    pub(crate) const fn is_limited_per_store(&self, class: Class) -> bool {
        class.is_per_store() && self.rules().recent_limits_per_store
    }

    /// Estimates the memory of pending matches, voids, superseded catalog entries and runs, in bytes. They have limits of their own
    /// and are never archived, so [`Self::recent_history_bytes`] leaves them out.
    #[must_use]
    pub fn late_report_bytes(&self) -> u64 {
        let bytes = |class| {
            // What a record takes, and what each of its lines or entries adds. A test compares them with the allocator's figures.
            let (record, line) = match class {
                Class::Pending | Class::Unannounced | Class::Settled | Class::Prepaid | Class::Returns => {
                    (1500, 550)
                }
                Class::Catalog
                | Class::Runs
                | Class::Carts
                | Class::Redated
                | Class::Reviews
                | Class::Arrivals
                | Class::Surpluses
                | Class::References => (170, 50),
                Class::Marks | Class::Documents | Class::Deliveries => (280, 50),
                Class::RunChanges => (170, 180),
                Class::Launches => (300, 300),
                Class::Books => (200, 130),
            };
            self.recent.count(class) * record + self.recent.weight(class) * line
        };
        Class::ALL.into_iter().map(bytes).sum()
    }

    /// The sequence numbers of the first and the last movement of a run (an import or a posted stocktake).
    #[must_use]
    pub fn run_records(&self, run: RunId) -> Option<(Seq, Seq)> {
        self.recent.runs().get(run).copied()
    }

    /// The number of lines in pending matches: store events that arrived before the order, transfer or block that they name.
    #[must_use]
    pub fn pending_match_lines(&self) -> u64 {
        self.recent.weight(Class::Pending)
    }
}
