//! Changes a store's record, begins and ends its pauses, and refuses unknown stores.
//!
//! The ledger has no kind of record for a store, and one movement for each row would be millions when a chain closes for a holiday. A
//! change of state is therefore announced by one policy movement, on the store's first row.

use crate::inventory::commands::booking::step::{Attribution, Step};
use crate::inventory::commands::booking::success::{Decision, Success};
use crate::inventory::state::Inventory;
use crate::inventory::tables::store_records::digest;
use crate::{
    Cause, Command, MAX_STORE_RECORDS, MovementKind, Outcome, ReasonCode, Refusal, StoreChange, StoreId,
    StoreRecord, TradingState,
};

impl Inventory {
    pub(in crate::inventory::commands) fn put_store(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        store: &StoreId,
        change: &StoreChange,
    ) -> Decision {
        let old = self.store_record(store).cloned();
        if old.is_none() && self.store_records.all().len() as u64 >= MAX_STORE_RECORDS {
            return Err(Refusal::MonitoringFull);
        }
        let record = old.unwrap_or_default().changed(change, self.clock.utc().0);
        self.set_store_record(step, by, store, Some(record));
        Ok(Success::applied(Outcome::Store(Box::new(self.store(store)))))
    }

    pub(in crate::inventory::commands) fn delete_store(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        store: &StoreId,
    ) -> Success {
        if self.store_record(store).is_some() {
            self.set_store_record(step, by, store, None);
        }
        Success::applied(Outcome::Store(Box::new(self.store(store))))
    }

    /// Begins and ends the pauses that are due.
    #[inline]
    pub(in crate::inventory) fn sweep_pauses(&mut self, step: &mut Step) {
        while let Some((_, store)) = self.store_records.next_change().filter(|it| it.0 <= self.clock.utc().0)
        {
            let store = store.clone();
            let record =
                self.store_record(&store).map(|record| record.clone().advanced_to(self.clock.utc().0));
            self.set_store_record(step, Attribution::default(), &store, record);
        }
    }

    fn set_store_record(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        store: &StoreId,
        record: Option<StoreRecord>,
    ) {
        let number = self.stores.intern(store);
        let before = self.store_records.state(number);
        let added = record.as_ref().map_or(0, |record| digest(store, record));
        let removed = self.store_records.set(store, number, record).map_or(0, |old| digest(store, &old));
        self.sums.registry = self.sums.registry.wrapping_sub(removed).wrapping_add(added);

        let state = self.store_records.state(number);
        let first_row = self.rows.of_store(number).first().and_then(|&slot| self.live_row(slot));
        if let Some(row) = first_row.filter(|_| state != before) {
            let code = match state {
                TradingState::Open => ReasonCode::StoreOpened,
                TradingState::Paused => ReasonCode::StorePaused,
                TradingState::Closed => ReasonCode::StoreClosed,
            };
            let cause = Cause::Policy(self.rows.get(row.slot()).policy());
            self.book(step, Attribution { code: Some(code), ..by }, row, (MovementKind::Policy, 0, cause));
        }
    }

    /// Under `requireKnownStores`, refuses a command that would create a store.
    #[inline]
    pub(in crate::inventory::commands) fn check_store_is_known(
        &self,
        command: &Command,
    ) -> Result<(), Refusal> {
        if !self.config.retention.require_known_stores {
            return Ok(());
        }
        match self.unknown_store_in(command) {
            None => Ok(()),
            Some((_, row)) => Err(Refusal::UnknownItem { rows: Vec::from_iter(row), omitted: 0 }),
        }
    }
}
