//! Reads agreements. An *agreement* lists the rows of one store whose balance matched an import (a *run*). Such a row has been counted but
//! gets no movement, so a row's latest count is either a movement or an entry in an agreement.

use crate::tables::RowSlot;
use crate::tables::agreements::{Agreement, AgreementPlace, AgreementTerms};
use crate::{
    AgreedRowView, AgreedRows, AgreementView, CountTime, Inventory, ItemId, RunId, Scan, StoreId, UtcMillis,
};

impl Inventory {
    /// The time of the row's latest count, which is either a movement or an entry in an agreement.
    #[inline]
    pub(crate) fn latest_count(&self, ix: RowSlot) -> Option<CountTime> {
        let agreed = self.latest_agreement(ix).map(|place| self.agreements.get(place).count_time());
        agreed.or_else(|| self.timeline.of_row(ix).latest_count)
    }

    /// The row's newest agreement, unless the row has a later count with a movement. The two never have the same time.
    #[inline]
    pub(crate) fn latest_agreement(&self, ix: RowSlot) -> Option<AgreementPlace> {
        let newest = self.agreements_of_row(ix).next_back()?;
        let booked_at = self.timeline.of_row(ix).latest_count.map(|count| count.utc(self.clock.utc()));
        (booked_at < Some(self.agreements.get(newest).terms.occurred_at)).then_some(newest)
    }

    /// The agreements that have the row, oldest first.
    #[inline]
    pub(crate) fn agreements_of_row(&self, ix: RowSlot) -> impl DoubleEndedIterator<Item = AgreementPlace> {
        let store = self.rows.get(ix).store;
        let all = self.agreements.of_store(store);
        let ordinal = if all.is_empty() { 0 } else { self.rows.ordinal(ix) };
        let positions = (0..all.len()).filter(move |&position| all[position].contains(ordinal));
        positions.map(move |position| AgreementPlace { store, position })
    }

    /// Lists agreements, each store's oldest first, filtered by the arguments that are set. `item` is ignored without `store`.
    #[must_use]
    pub fn agreements(
        &self,
        run: Option<RunId>,
        store: Option<&StoreId>,
        item: Option<&ItemId>,
    ) -> Vec<AgreementView> {
        let view = |agreement: &Agreement| {
            let AgreementTerms { recorded_at, recorded_at_utc, .. } = agreement.terms;
            run.is_none_or(|run| run == agreement.run).then(|| AgreementView {
                run: agreement.run,
                store: agreement.store.clone(),
                occurred_at: agreement.terms.occurred_at,
                recorded_at: recorded_at_utc.unwrap_or_else(|| recorded_at.to_utc(self.clock.utc().1)),
                rows: agreement.row_count(),
                withdrawn_rows: agreement.terms.withdrawn_rows,
            })
        };
        match (store, item) {
            (Some(store), Some(item)) => {
                let places = self.find_row(store, item).into_iter().flat_map(|ix| self.agreements_of_row(ix));
                places.filter_map(|place| view(self.agreements.get(place))).collect()
            }
            (Some(store), None) => {
                let all = self.stores.find(store.as_str()).map(|store| self.agreements.of_store(store));
                all.unwrap_or_default().iter().filter_map(|agreement| view(agreement)).collect()
            }
            (None, _) => self.agreements.iter().filter_map(view).collect(),
        }
    }

    /// Translates the row slots in the result of an agreement look-up to item ids. Unknown slots are skipped.
    #[must_use]
    pub fn items_of(&self, agreed: &AgreedRows) -> Vec<ItemId> {
        let slots = agreed.slots().filter(|&slot| u64::from(slot) < self.rows.slot_count());
        slots.map(|slot| self.item_on(slot.into()).clone()).collect()
    }

    /// Whether the row is in an agreement of the import `run`. With `occurred_at`, the agreement must also have that time.
    #[must_use]
    pub fn has_agreed(
        &self,
        run: RunId,
        store: &StoreId,
        item: &ItemId,
        occurred_at: Option<UtcMillis>,
    ) -> bool {
        let Some(ix) = self.find_row(store, item) else { return false };
        let mut agreements = self.agreements_of_row(ix).rev().map(|place| self.agreements.get(place));
        agreements.any(|agreement| {
            agreement.run == run && occurred_at.is_none_or(|at| at == agreement.terms.occurred_at)
        })
    }

    /// Examines up to `limit` of the store's rows after the cursor `after`, and returns those that matched the import `run`.
    #[must_use]
    pub fn scan_agreed_rows(
        &self,
        run: RunId,
        store: &StoreId,
        after: Option<u64>,
        limit: usize,
    ) -> Scan<AgreedRowView> {
        let Some(store) = self.stores.find(store.as_str()) else { return Scan::new(Vec::new(), None) };
        let of_run = Vec::from_iter(self.agreements.of_store(store).iter().filter(|it| it.run == run));
        // The roster lists every row that the store has ever had. Agreements and the cursor name a row by its position there.
        let roster = if of_run.is_empty() { &[] } else { self.rows.roster(store) };
        let start = after.map_or(0, |after| usize::try_from(after.saturating_add(1)).unwrap_or(usize::MAX));
        let end = start.saturating_add(limit.max(1)).min(roster.len());
        let view = |ordinal: usize| {
            let row = self.rows.get(roster[ordinal]);
            let latest_run =
                self.latest_agreement(roster[ordinal]).map(|place| self.agreements.get(place).run);
            let item = self.items.text(row.item).clone();
            let is_counted_since = latest_run != Some(run);
            (ordinal as u64, AgreedRowView { item, on_hand: row.on_hand(), is_counted_since })
        };
        let agreed = (start..end).filter(|&ordinal| of_run.iter().any(|it| it.contains(ordinal)));
        Scan::new(agreed.map(view).collect(), (end < roster.len()).then(|| end as u64 - 1))
    }
}
