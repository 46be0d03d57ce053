//! Adds, corrects and withdraws the tallies of an open stocktake.

use super::{Changed, check_open};
use crate::commands::prelude::*;
use crate::tables::stocktakes::{Stocktake, StocktakeRecord};
use crate::{
    MAX_ITEM_TALLIES, MAX_STOCKTAKE_TALLIES, MAX_TALLIES_PER_COMMAND, MAX_TALLY_AGE_MS, MAX_TALLY_QTY,
    Moment, STOCKTAKE_RETENTION_MS, StocktakeLimit, StocktakeRefusal, Tally, TallyFault, TallyId,
    TallyRequest,
};

/// The tallies that a command will store, with their items.
pub(super) type Changes = BTreeMap<TallyId, (ItemId, Tally)>;

pub struct AddTallies<'a> {
    pub id: StocktakeId,
    pub tallies: &'a [TallyRequest],
}

impl<'a> Handler<'a> for AddTallies<'a> {
    fn properties(&self) -> Properties<'a> {
        // It is not idempotent, because a delayed retry could undo a correction of the same revision.
        super::counting_properties(self.id)
    }

    fn visit_ids(&self, visit: &mut dyn FnMut(&str)) {
        super::visit_tallies(self.tallies, visit);
    }

    fn work(&self, scale: &Scale<'_>) -> Work {
        super::stocktake_work(scale, self.id, 3 * self.tallies.len().min(MAX_TALLIES_PER_COMMAND))
    }

    fn apply(&self, state: &mut Inventory, _: &mut Step, cx: &Context<'_>) -> Decision {
        state.change_stocktake(self.id, |state| state.add_tallies(cx.by, self.id, self.tallies))
    }
}

impl Inventory {
    pub(super) fn add_tallies(
        &mut self,
        by: Attribution<'_>,
        id: StocktakeId,
        requests: &[TallyRequest],
    ) -> Changed {
        let changes = self.changed_tallies(by, id, requests)?;
        let stocktake = self.known_stocktake(id)?;
        // A retry succeeds even after the stocktake has closed, because its tallies are part of the result.
        if changes.is_empty() {
            return Ok(false);
        }
        check_open(&stocktake.header)?;
        let added = check_limits(stocktake, &changes)?;
        self.make_space(added)?;
        self.store_tallies(id, changes)
    }

    /// Validates `requests`, and returns the tallies that they add or change. Retries and outdated revisions are left out.
    pub(super) fn changed_tallies(
        &self,
        by: Attribution<'_>,
        id: StocktakeId,
        requests: &[TallyRequest],
    ) -> Result<Changes, StocktakeRefusal> {
        if requests.len() > MAX_TALLIES_PER_COMMAND {
            return Err(StocktakeRefusal::Limit(StocktakeLimit::CommandTallies));
        }
        let stocktake = self.known_stocktake(id)?;
        if stocktake.header.lines_removed {
            return Err(StocktakeRefusal::Closed(stocktake.header.status));
        }
        let mut changes = Changes::new();
        for request in requests {
            let old = changes.get(&request.id).cloned().or_else(|| stocktake.tally(&request.id));
            let change =
                self.changed_tally(by, stocktake, request, old.as_ref().map(|(item, tally)| (item, tally)));
            let change = change.map_err(|fault| StocktakeRefusal::InvalidTally(request.id.clone(), fault))?;
            changes.extend(change.map(|change| (request.id.clone(), change)));
        }
        Ok(changes)
    }

    /// Stores validated tallies, and updates the header's numbers of tallies and of counted items.
    pub(super) fn store_tallies(&mut self, id: StocktakeId, changes: Changes) -> Changed {
        let mut header = self.known_stocktake(id)?.header.clone();
        for (item, tally) in changes.into_values() {
            let stocktake = self.known_stocktake(id)?;
            let old = stocktake.tally(&tally.id).filter(|(_, old)| !old.withdrawn);
            debug_assert!(
                old.as_ref().is_none_or(|(_, old)| old.revision <= tally.revision),
                "no tally replaces a later revision"
            );
            // An item stops being counted when it loses its only tally, and starts when it gets its first.
            if let Some((old_item, _)) = old {
                header.tallies -= 1;
                header.counted_items -= u64::from(stocktake.tallies_of(&old_item).nth(1).is_none());
            }
            if !tally.withdrawn {
                header.tallies += 1;
                header.counted_items +=
                    u64::from(stocktake.tallies_of(&item).all(|other| other.id == tally.id));
            }
            self.stocktakes.put(id, StocktakeRecord::Tally(item, tally));
        }
        self.put_header(header);
        Ok(true)
    }

    /// Returns the tally that `request` stores in place of `old`, or `None` if it changes nothing or has an older revision. A correction
    /// keeps the time of `old` unless it states a new one, and a time in the future is replaced by the present.
    fn changed_tally(
        &self,
        by: Attribution<'_>,
        stocktake: &Stocktake,
        request: &TallyRequest,
        old: Option<(&ItemId, &Tally)>,
    ) -> Result<Option<(ItemId, Tally)>, TallyFault> {
        if old.is_some_and(|(_, old)| old.revision > request.revision) {
            return Ok(None);
        }
        let at = request.occurred_at.or(old.map(|(_, old)| old.occurred.at));
        let (item, qty) = self.tallied_units(stocktake, request, at)?;
        // Only a higher revision may move a tally to another item.
        if let Some((other, _)) =
            old.filter(|(other, old)| **other != item && old.revision == request.revision)
        {
            return Err(TallyFault::OtherItem(other.clone()));
        }
        let now = self.this_moment();
        let (stated, occurred) = match (old, request.occurred_at) {
            (Some((_, old)), stated) if stated.is_none() || stated == old.stated => {
                (old.stated, old.occurred)
            }
            (_, Some(at)) if at <= now.at => (Some(at), Moment { at, seq: None }),
            (_, stated) => (stated, now),
        };
        let max_age_ms =
            if self.rules().zeroing_follows_tallies { MAX_TALLY_AGE_MS } else { STOCKTAKE_RETENTION_MS };
        if occurred.at.0 < stocktake.header.opened.at.0.saturating_sub_unsigned(max_age_ms) {
            return Err(TallyFault::TooOld);
        }
        let TallyRequest { id, place, revision, withdrawn, .. } = request.clone();
        // The place decides when the item's count occurs, so a correction must not lose it.
        let place = place.or_else(|| old.and_then(|(_, old)| old.place.clone()));
        let sender = old.and_then(|(_, old)| old.by.clone());
        let tally = Tally { id, qty, place, occurred, stated, revision, withdrawn, by: sender };
        // The comparison uses the old sender, so that the same tally from another caller is no change.
        Ok((old != Some((&item, &tally))).then(|| (item, Tally { by: by.actor.cloned(), ..tally })))
    }

    /// Resolves a tally's id or code, as of time `at`, to an item in the stocktake's scope and a quantity in that item's units.
    fn tallied_units(
        &self,
        stocktake: &Stocktake,
        request: &TallyRequest,
        at: Option<UtcMillis>,
    ) -> Result<(ItemId, u64), TallyFault> {
        let unknown = || TallyFault::Unknown(request.item.clone());
        let found = self.resolve(&request.item, at).map_err(|_| unknown())?;
        let item = self.stocked_as(&stocktake.header.store, &found.item);
        if self.catalog.components(&item).is_some() {
            return Err(TallyFault::Kit(item));
        }
        if !self.can_be_stocked(&item) {
            return Err(unknown());
        }
        // The store may have had no row for the item when the stocktake listed its category.
        let is_of_category =
            || stocktake.category.as_ref().is_some_and(|name| self.is_in_category(&item, name));
        if !stocktake.covers(&item) && !is_of_category() {
            return Err(TallyFault::OutsideScope(item));
        }
        let qty = found.units(request.qty).ok().filter(|&qty| qty <= MAX_TALLY_QTY);
        Ok((item, qty.ok_or(TallyFault::Quantity)?))
    }
}

/// Checks the limits of the stocktake and of its items, and returns the number of new tallies.
pub(super) fn check_limits(stocktake: &Stocktake, changes: &Changes) -> Result<usize, StocktakeRefusal> {
    let (mut added, mut of_items) = (0, BTreeMap::new());
    for (id, (item, _)) in changes {
        let old_item = stocktake.tally(id).map(|(item, _)| item);
        added += usize::from(old_item.is_none());
        let of_item = of_items.entry(item).or_insert_with(|| stocktake.tally_count_of(item));
        *of_item += usize::from(old_item.as_ref() != Some(item));
        if *of_item > MAX_ITEM_TALLIES {
            return Err(StocktakeRefusal::Limit(StocktakeLimit::ItemTallies));
        }
    }
    if stocktake.tally_count() + added > MAX_STOCKTAKE_TALLIES {
        return Err(StocktakeRefusal::Limit(StocktakeLimit::StocktakeTallies));
    }
    Ok(added)
}
