//! Changes a store's record, begins and ends its pauses, and refuses unknown and look-alike stores.
//!
//! The ledger has no kind of record for a store, and one movement for each row would be millions when a chain closes for a holiday. A
//! change of state is therefore announced by one policy movement, on the store's first row.

use crate::commands::{Attribution, Decision, Step, Success};
use crate::tables::store_records::digest;
use crate::{
    Action, Cause, Command, EnrolmentAction, Inventory, MAX_STORE_RECORDS, MovementKind, Outcome, ReasonCode,
    Refusal, StocktakeAction, StoreChange, StoreId, StoreRecord, TradingState,
};

impl Inventory {
    pub(crate) fn put_store(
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

    pub(crate) fn delete_store(&mut self, step: &mut Step, by: Attribution<'_>, store: &StoreId) -> Success {
        if self.store_record(store).is_some() {
            self.set_store_record(step, by, store, None);
        }
        Success::applied(Outcome::Store(Box::new(self.store(store))))
    }

    /// Begins and ends the pauses that are due.
    #[inline]
    pub(crate) fn sweep_pauses(&mut self, step: &mut Step) {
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
        let number = self.intern_store(store);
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

    /// Refuses a command that would create a look-alike of a store, or under `requireKnownStores` any store without its record.
    #[inline]
    pub(crate) fn check_store_is_known(&self, command: &Command) -> Result<(), Refusal> {
        let unknown = self.unknown_store_in(command);
        let named = match command.plain() {
            Command::Action(action) => match &**action {
                Action::PutStore { store, .. } => Some(store),
                _ => None,
            },
            Command::Stocktake { action: StocktakeAction::Open { store, .. }, .. } => Some(store),
            Command::Enrolment { action, .. } => match &**action {
                EnrolmentAction::Create { store, .. } | EnrolmentAction::CreateWithRoles { store, .. } => {
                    Some(store)
                }
                EnrolmentAction::Redeem { .. } => None,
            },
            // A retry of the removal of a store's last row must find an unknown row.
            Command::RetireSku { .. } => None,
            _ => unknown.as_ref().map(|(store, _)| *store),
        };
        if let Some(store) = named.filter(|_| self.rules().look_alike_stores_refused)
            && let Some(existing) = self.look_alike_of(store)
        {
            return Err(Refusal::LookAlikeStore { store: store.clone(), existing: existing.clone() });
        }
        match unknown.filter(|_| self.config.retention.require_known_stores) {
            None => Ok(()),
            Some((_, row)) => Err(Refusal::UnknownItem { rows: Vec::from_iter(row), omitted: 0 }),
        }
    }
}
