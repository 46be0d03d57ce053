//! Undoes an import for the rows that matched it: removes their entries from the run's agreements (see `agree`), where those are their
//! latest counts. No balance changes, because an entry that a late fact depends on has already become a movement.

use crate::commands::prelude::*;
use crate::tables::agreements::AgreementPlace;
use crate::{MAX_AGREEMENT_ROWS, RunId};

pub struct WithdrawAgreement<'a> {
    pub run: RunId,
    pub store: &'a StoreId,
    pub items: &'a [ItemId],
}

impl<'a> Handler<'a> for WithdrawAgreement<'a> {
    fn properties(&self) -> Properties<'a> {
        Properties {
            idempotent: true,
            batchable: false,
            ..Properties::new(Role::Stock, Target::Store(self.store))
        }
    }

    fn visit_ids(&self, visit: &mut dyn FnMut(&str)) {
        self.items.iter().map(ItemId::as_str).for_each(visit);
    }

    fn work(&self, scale: &Scale<'_>) -> Work {
        scale.once().plus(self.items.len() as u64 * RESERVATION)
    }

    fn apply(&self, state: &mut Inventory, _: &mut Step, _: &Context<'_>) -> Decision {
        let Self { run, store, items } = *self;
        let rows =
            set_of(items.iter().take(MAX_AGREEMENT_ROWS).filter_map(|item| state.find_row(store, item)));
        let store = state.stores.find(store.as_str());
        // A run that was continued under another time has several agreements.
        let places = store.into_iter().flat_map(|store| {
            let all = state.agreements.of_store(store).iter().enumerate().rev();
            all.filter(|(_, it)| it.run == run).map(move |(position, _)| AgreementPlace { store, position })
        });
        for place in Vec::from_iter(places) {
            let is_latest =
                |ix: &RowSlot| state.latest_agreement(*ix).is_some_and(|it| it.position == place.position);
            let ordinals =
                Vec::from_iter(rows.iter().copied().filter(is_latest).map(|ix| state.rows.ordinal(ix)));
            state.agreements.withdraw_rows(&mut state.sums.keys, place, &ordinals);
        }
        Ok(Success::applied(OutcomeRef::Ticked))
    }
}
