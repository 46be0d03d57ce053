//! Books the counts of a stocktake, in as many commands as the leader needs.
//!
//! Each item's result is stored by the command that books its count. Any leader can therefore resume the posting, and a command that is
//! proposed twice books nothing twice.

use super::Changed;
use crate::inventory::commands::booking::step::{Attribution, RowName, Step};
use crate::inventory::commands::rows::facts::Placement;
use crate::inventory::commands::rows::stock::out_of_range;
use crate::inventory::state::{Inventory, PlannedCount};
use crate::inventory::tables::rows::signed;
use crate::inventory::tables::stocktakes::StocktakeRecord;
use crate::types::stores::fact::FactRef;
use crate::{
    CountLookup, CountResult, FactKind, ItemId, MAX_TOTAL, Reason, ReasonCode, Reference, Refusal, RunId,
    StocktakeId, StocktakeRefusal, StocktakeStatus, Uncounted,
};

impl Inventory {
    /// An item whose look-up is stale gets no result, so the leader looks it up again.
    pub(super) fn book_counts(
        &mut self,
        step: &mut Step,
        id: StocktakeId,
        counts: &[(ItemId, CountLookup)],
    ) -> Changed {
        let mut header = self.known_stocktake(id)?.header.clone();
        if header.status != StocktakeStatus::Posting {
            return Err(StocktakeRefusal::Closed(header.status));
        }
        let (reason, reference) = (Reason::new("stocktake").ok(), Reference::new(id.to_string()).ok());
        let by = Attribution {
            actor: header.posted_by.as_ref(),
            code: Some(ReasonCode::Stocktake),
            reason: reason.as_ref(),
            reference: reference.as_ref(),
        };
        let first = step.records.len();
        for (item, lookup) in counts {
            let stocktake = self.known_stocktake(id)?;
            let is_due = stocktake.is_counted(item)
                || (header.uncounted == Some(Uncounted::Zero) && self.has_line(stocktake, item));
            if !is_due || stocktake.result(item).is_some() {
                continue;
            }
            let (name, planned) =
                (RowName { store: &header.store, item }, PlannedCount::of(stocktake, item, self.rules()));
            let result = match self.book_planned(step, by, name, planned, lookup) {
                Ok(result) => result,
                Err(Refusal::StaleLookup) => continue,
                Err(_) => CountResult::Failed,
            };
            header.booked_items += u64::from(matches!(result, CountResult::Booked { .. }));
            header.failed_items += u64::from(result == CountResult::Failed);
            self.stocktakes.put(id, StocktakeRecord::Result(item.clone(), result));
        }
        self.put_header(header);
        self.add_to_run(
            step,
            first,
            self.rules().linked_movements.then(|| RunId::from_uuid(id.uuid())),
            false,
        );
        Ok(true)
    }

    fn book_planned(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        name: RowName<'_>,
        planned: PlannedCount,
        lookup: &CountLookup,
    ) -> Result<CountResult, Refusal> {
        let CountLookup::Past(past) = lookup else { return Ok(CountResult::Failed) };
        // The item may have become a kit since it was tallied.
        if self.catalog.components(name.item).is_some() {
            return Ok(CountResult::Failed);
        }
        let ix = self.row_or_create(step, by, name);
        let Placement::Latest { changed_after, .. } = self.place_count(ix.slot(), past)? else {
            return Ok(CountResult::Superseded);
        };
        let changed_after =
            i64::try_from(changed_after).ok().filter(|units| units.unsigned_abs() <= MAX_TOTAL);
        let changed_after = changed_after.ok_or_else(|| out_of_range(name.key()))?;
        let (counted, as_of_seq) = (planned.counted(changed_after), planned.occurred.seq);
        let expected = self.rows.get(ix.slot()).on_hand() - changed_after;
        let fact = FactRef {
            store: name.store,
            item: name.item,
            kind: FactKind::Count { counted, as_of_seq },
            occurred_at: Some(planned.occurred.at),
            event: None,
            reason: by.reason,
            reference: by.reference,
            lookup: Some(lookup),
        };
        self.book_count(step, by, ix, &fact, counted, as_of_seq)?;
        Ok(CountResult::Booked { seq: self.clock.last_seq, expected, variance: signed(counted) - expected })
    }

    /// Ends the posting. It has no effect while an item lacks its result.
    pub(super) fn finish_posting(&mut self, id: StocktakeId) -> Changed {
        let stocktake = self.known_stocktake(id)?;
        let header = stocktake.header.clone();
        if header.status != StocktakeStatus::Posting {
            return Err(StocktakeRefusal::Closed(header.status));
        }
        if !stocktake.are_tallies_posted()
            || (header.uncounted == Some(Uncounted::Zero) && !self.are_uncounted_rows_posted(stocktake))
        {
            return Ok(false);
        }
        self.end_stocktake(header, StocktakeStatus::Posted);
        Ok(true)
    }
}
