//! Books the counts of a stocktake, in as many commands as the leader needs.
//!
//! A count and its result are stored together, so any leader can resume the posting, and a repeated command books nothing twice.

use crate::commands::prelude::*;
use crate::commands::rows::facts::Placement;
use crate::state::PlannedCount;
use crate::tables::stocktakes::{LateItem, LateStage, Stocktake, StocktakeRecord};
use crate::types::stores::fact::FactRef;
use crate::{
    CountLookup, CountResult, CountTime, FactKind, MAX_STOCKTAKE_ITEMS, RowHistory, RunId, StocktakeRefusal,
    StocktakeStatus, Uncounted,
};

pub struct BookCounts<'a> {
    pub id: StocktakeId,
    /// An item whose look-up is stale gets no result, so the leader looks it up again.
    pub counts: &'a [(ItemId, CountLookup)],
}

impl<'a> Handler<'a> for BookCounts<'a> {
    fn properties(&self) -> Properties<'a> {
        Properties::administrative(Target::Stocktake(self.id))
    }

    fn visit_ids(&self, visit: &mut dyn FnMut(&str)) {
        self.counts.iter().for_each(|(item, _)| visit(item.as_str()));
    }

    fn work(&self, scale: &Scale<'_>) -> Work {
        super::stocktake_work(scale, self.id, (1 + self.counts.len()).min(MAX_STOCKTAKE_ITEMS))
    }

    fn apply(&self, state: &mut Inventory, step: &mut Step, _: &Context<'_>) -> Decision {
        state.change_stocktake(self.id, |state| self.book_all(state, step))
    }
}

impl BookCounts<'_> {
    /// Books each count that is posted and has no result yet, stores its result, and adds the movements to the stocktake's run.
    fn book_all(&self, state: &mut Inventory, step: &mut Step) -> super::Changed {
        let Self { id, counts } = *self;
        let mut header = state.known_stocktake(id)?.header.clone();
        if header.status != StocktakeStatus::Posting {
            return Err(StocktakeRefusal::Closed(header.status));
        }
        let (reason, reference) = (Reason::new("stocktake").ok(), Reference::new(id.to_string()).ok());
        let by = Attribution {
            actor: header.posted_by.as_ref(),
            code: Some(ReasonCode::Stocktake),
            reason: reason.as_ref(),
            reference: reference.as_ref(),
            ..Attribution::default()
        };
        let first = step.records.len();
        for (item, lookup) in counts {
            let stocktake = state.known_stocktake(id)?;
            if !state.is_part_of_posting(stocktake, item) || stocktake.current_result(item).is_some() {
                continue;
            }
            let name = RowName { store: &header.store, item };
            let planned = PlannedCount::of(stocktake, item, state.rules());
            let late = stocktake.late().get(item).copied();
            let earlier = stocktake.result(item);
            // A late tally may have changed the count's time since the look-up, which is then stale.
            if late.is_some()
                && matches!(lookup, CountLookup::Past(past) if past.time != CountTime::Stated(planned.occurred.at))
            {
                continue;
            }
            let mut result = match state.book_planned(step, by, name, planned, lookup) {
                Ok(result) => result,
                // The item gets no result, so the leader looks it up again.
                Err(Refusal::StaleLookup) => continue,
                Err(_) => CountResult::Failed,
            };
            if let Some(late) = late {
                let settled = LateItem { stage: LateStage::Settled, ..late };
                state.stocktakes.put(id, StocktakeRecord::Late(item.clone(), settled));
            }
            if let Some(CountResult::Booked { variance: first, .. }) = earlier {
                header.booked_items -= 1;
                // The item is booked a second time, and its result shows the total variance of both bookings.
                if let CountResult::Booked { expected, variance, .. } = &mut result {
                    (*expected, *variance) = (expected.saturating_sub(first), variance.saturating_add(first));
                }
            }
            header.failed_items -= u64::from(earlier == Some(CountResult::Failed));
            header.booked_items += u64::from(matches!(result, CountResult::Booked { .. }));
            header.failed_items += u64::from(result == CountResult::Failed);
            state.stocktakes.put(id, StocktakeRecord::Result(item.clone(), result));
        }
        state.put_header(header);
        let run = state.rules().linked_movements.then(|| RunId::from_uuid(id.uuid()));
        let is_book_entry = false;
        state.add_to_run(step, first, run, is_book_entry);
        Ok(true)
    }
}

impl Inventory {
    /// Whether posting books a count for `item`: it was tallied, or uncounted items are set to zero, and no late tally has it held.
    pub(super) fn is_part_of_posting(&self, stocktake: &Stocktake, item: &ItemId) -> bool {
        let zeroes = stocktake.header.uncounted == Some(Uncounted::Zero);
        stocktake.late_stage(item) != LateStage::Held
            && (stocktake.is_counted(item) || (zeroes && self.has_line(stocktake, item)))
    }

    /// Books one item's count as of the time when it was taken, so that later movements still apply: a count of 10 followed by a sale of 2
    /// leaves 8 on hand. The result is `Superseded` if the row has a later count. `StaleLookup` asks the leader to look up again.
    fn book_planned(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        name: RowName<'_>,
        planned: PlannedCount,
        lookup: &CountLookup,
    ) -> Result<CountResult, Refusal> {
        let CountLookup::Past(past) = lookup else { return Ok(CountResult::Failed) };
        // The item may have become a kit since it was tallied, or have been merged while it was held.
        let is_kit = self.catalog.components(name.item).is_some();
        if is_kit || self.stocked_as(name.store, name.item) != *name.item {
            return Ok(CountResult::Failed);
        }
        // The row began with stock after the counting, so nobody could have tallied it.
        if self.rules().zeroing_follows_tallies
            && planned.tallied.is_none()
            && past.history == RowHistory::CreatedLater
        {
            return Ok(CountResult::Superseded);
        }
        let ix = self.row_or_create(step, by, name);
        let as_of_seq = planned.occurred.seq;
        let count_of = |counted| FactRef {
            store: name.store,
            item: name.item,
            kind: FactKind::Count { counted, as_of_seq },
            occurred_at: Some(planned.occurred.at),
            event: None,
            reason: by.reason,
            reference: by.reference,
            lookup: Some(lookup),
        };
        let Placement::Latest { changed_after, .. } = self.place_count(ix.slot(), past)? else {
            // The look-up skips the history of a superseded count. If it did not, the later count came after it, so it is stale.
            if self.rules().superseded_tallies_rechecked && past.history != RowHistory::Skipped {
                return Err(Refusal::StaleLookup);
            }
            // Record the count although it changes nothing, because it takes effect if the later count is withdrawn.
            if self.rules().superseded_tallies_recorded {
                let counted = planned.tallied.unwrap_or(0);
                self.book_count(step, by, ix, &count_of(counted), counted, as_of_seq)?;
            }
            return Ok(CountResult::Superseded);
        };
        let changed_after =
            i64::try_from(changed_after).ok().filter(|units| units.unsigned_abs() <= MAX_TOTAL);
        let changed_after = changed_after.ok_or_else(|| out_of_range(name.key()))?;
        let counted = planned.counted(changed_after);
        let expected = self.rows.get(ix.slot()).on_hand() - changed_after;
        self.book_count(step, by, ix, &count_of(counted), counted, as_of_seq)?;
        debug_assert_eq!(
            self.rows.get(ix.slot()).on_hand(),
            signed(counted) + changed_after,
            "on hand is the count plus the later changes"
        );
        Ok(CountResult::Booked { seq: self.clock.last_seq, expected, variance: signed(counted) - expected })
    }
}
