//! Reads the stores' records, their heartbeats and their totals in closed periods.

use std::ops::Bound;
use std::sync::LazyLock;

use crate::{
    Books, Inventory, ItemId, Liveness, Reference, Refusal, RowKey, StoreId, StoreRecord, StoreTotals,
    StoreView, TillState, TradingState, WriteBackMode,
};

impl Inventory {
    /// The chain's time zone and periods.
    #[must_use]
    pub fn books(&self) -> &Books {
        static NONE: LazyLock<Books> = LazyLock::new(Books::default);
        self.recent.books().get(()).unwrap_or(&NONE)
    }

    /// A store's totals in the period at `position`. They are final only once that is closed.
    #[must_use]
    pub fn period_totals(&self, position: usize, store: &StoreId) -> Option<&StoreTotals> {
        self.recent.period_totals().get((position.try_into().ok()?, store))
    }

    /// A store's id and liveness. The liveness is `None` if the store sends no heartbeats or is unknown.
    #[must_use]
    pub fn store(&self, store: &StoreId) -> StoreView {
        let liveness = self.monitors.get(store).map(|monitor| monitor.liveness.clone());
        StoreView { store: store.clone(), liveness }
    }

    /// A store's record, if it has one.
    #[must_use]
    pub fn store_record(&self, store: &StoreId) -> Option<&StoreRecord> {
        self.store_records.all().get(store)
    }

    /// The stores that have a record, in the order of their ids.
    pub fn store_records(&self) -> impl Iterator<Item = (&StoreId, &StoreRecord)> {
        self.store_records.all().iter()
    }

    /// The stores that are closed.
    pub fn closed_stores(&self) -> impl Iterator<Item = &StoreId> {
        self.store_records.closed().iter().map(|&number| self.stores.text(number))
    }

    /// Whether a store takes carts and orders.
    #[must_use]
    pub fn trading_state(&self, store: &StoreId) -> TradingState {
        self.store_record(store).map_or_default(|record| record.state)
    }

    /// Whether a store has a record or rows, or sends heartbeats.
    #[must_use]
    pub fn is_known_store(&self, store: &StoreId) -> bool {
        self.store_row_count(store) > 0
            || self.store_record(store).is_some()
            || self.monitors.get(store).is_some()
    }

    /// The existing store whose id differs from that of the unknown `store` only in case, accents or spaces.
    #[must_use]
    pub fn look_alike_of(&self, store: &StoreId) -> Option<&StoreId> {
        if self.is_known_store(store) {
            return None;
        }
        self.store_spellings.of(store).iter().find(|other| self.is_known_store(other))
    }

    /// Returns the interned number of a store. A new store is also added to the index of look-alike spellings.
    pub(crate) fn intern_store(&mut self, store: &StoreId) -> u32 {
        self.stores.find(store.as_str()).unwrap_or_else(|| {
            self.store_spellings.insert(store);
            self.stores.intern(store)
        })
    }

    /// Forgets the stores that were interned after the first `len`, to roll back a transaction.
    pub(crate) fn truncate_stores(&mut self, len: usize) {
        for number in len..self.stores.len() {
            let store = self.stores.text(u32::try_from(number).expect("fewer than 2^32 stores"));
            // A store that sends heartbeats is known without being interned, so its spelling stays.
            if self.monitors.get(store).is_none() {
                self.store_spellings.remove(store);
            }
        }
        self.stores.truncate(len);
    }

    /// The stores that send heartbeats and whose ids sort after `after`, in that order.
    pub fn monitored_stores(
        &self,
        after: Option<&StoreId>,
    ) -> impl Iterator<Item = (&StoreId, &Liveness)> + use<'_> {
        let later = (after.map_or(Bound::Unbounded, Bound::Excluded), Bound::Unbounded);
        self.monitors.all().range::<StoreId, _>(later).map(|(store, monitor)| (store, &monitor.liveness))
    }

    /// The last checkpoint that a store's heartbeats have stated.
    #[must_use]
    pub fn checkpoint(&self, store: &StoreId) -> Option<&Reference> {
        self.monitors.get(store)?.tagged.checkpoint.as_ref()
    }

    /// The warning in a store's last heartbeat.
    #[must_use]
    pub fn store_warning(&self, store: &StoreId) -> Option<&Reference> {
        self.monitors.get(store)?.tagged.warning.as_ref()
    }

    /// What a store's agent reports about its till, and whether the store is ready to cut over. That needs matching stock in shadow mode
    /// for `ready_after_ms`, and no silence, warning, second agent or dead letter.
    #[must_use]
    pub fn till_state(&self, store: &StoreId) -> TillState<'_> {
        let Some(monitor) = self.monitors.get(store) else { return TillState::default() };
        let (tagged, liveness) = (&monitor.tagged, &monitor.liveness);
        let report = tagged.agent_report.as_deref();
        let agrees_since =
            tagged.agrees_since.filter(|_| report.is_some_and(|report| report.compared_rows.is_some()));
        let has_proved_itself = report.zip(agrees_since).is_some_and(|(report, since)| {
            report.mode == Some(WriteBackMode::Shadow)
                && since.0.saturating_add_unsigned(report.ready_after_ms) <= liveness.heard_at.0
        });
        let is_ready_to_cut_over = has_proved_itself
            && !monitor.is_silent()
            && tagged.warning.is_none()
            && liveness.alternated_at.is_none()
            && self.letters.after(Some(store), 0).next().is_none();
        TillState {
            report,
            agrees_since,
            is_ready_to_cut_over,
            is_write_back_paused: tagged.is_write_back_paused,
        }
    }

    /// Whether a store's events are overdue, so that its stock may be lower than the books say.
    #[must_use]
    pub fn is_silent(&self, store: &StoreId) -> bool {
        self.monitors.is_silent(store)
    }

    /// Refuses an unknown store if its id looks like a typo of an existing one, or if stores must be registered. The refusal names the row
    /// of `item`. A store event passes no item, so that a binary response distinguishes an unknown store from an unknown item.
    #[inline]
    pub(crate) fn check_store(&self, store: &StoreId, item: Option<&ItemId>) -> Result<(), Refusal> {
        if self.is_known_store(store) {
            return Ok(());
        }
        self.check_no_look_alike(store)?;
        self.check_store_has_record(store, item)
    }

    /// Refuses a new store whose id differs from an existing one only in case, accents or spaces.
    pub(crate) fn check_no_look_alike(&self, store: &StoreId) -> Result<(), Refusal> {
        match self.look_alike_of(store).filter(|_| self.rules().look_alike_stores_refused) {
            Some(existing) => {
                Err(Refusal::LookAlikeStore { store: store.clone(), existing: existing.clone() })
            }
            None => Ok(()),
        }
    }

    /// Refuses an unknown store if the setting `requireKnownStores` is on.
    pub(crate) fn check_store_has_record(
        &self,
        store: &StoreId,
        item: Option<&ItemId>,
    ) -> Result<(), Refusal> {
        if !self.config.retention.require_known_stores || self.is_known_store(store) {
            return Ok(());
        }
        let row = item.map(|item| RowKey { store: store.clone(), item: item.clone() });
        Err(Refusal::UnknownItem { rows: Vec::from_iter(row), omitted: 0 })
    }
}
