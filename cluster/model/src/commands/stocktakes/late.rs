//! Tallies that arrive after their stocktake was posted or cancelled, as from a phone that was offline.
//!
//! They are stored, and raise a notice. Units that add to a posted count are booked by posting that item again. Any other change is
//! held for a supervisor, because staff could otherwise empty a store through a stocktake that has been reviewed already.

use std::collections::BTreeSet;

use super::Changed;
use super::tallies::check_limits;
use crate::commands::booking::notices::{Notice, notice_cause};
use crate::commands::{Attribution, Step};
use crate::state::PlannedCount;
use crate::tables::stocktakes::{LateItem, LateStage, Stocktake, StocktakeRecord};
use crate::wire::key::reversal_id;
use crate::{
    CountResult, Inventory, ItemId, MAX_LATE_ITEMS, Moment, Reason, StocktakeId, StocktakeLimit,
    StocktakeRefusal, StocktakeStatus, StocktakeView, TallyRequest, notice_id,
};

const NOTICE: &str = "late_tally";

/// An item's count before late tallies change it.
struct EarlierCount {
    /// Its units, if a supervisor has posted it and it has not been undone.
    posted_units: Option<u64>,
    /// When it occurred, if it is in the ledger.
    booked: Option<Moment>,
}

impl Inventory {
    pub(super) fn add_tallies_as_facts(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        id: StocktakeId,
        requests: &[TallyRequest],
    ) -> Changed {
        let stocktake = self.known_stocktake(id)?;
        let status = stocktake.header.status;
        if status == StocktakeStatus::Open {
            return self.add_tallies(by, id, requests);
        }
        let changes = self.changed_tallies(by, id, requests)?;
        if changes.is_empty() {
            return Ok(false);
        }
        let mut items = BTreeSet::new();
        for (tally_id, (item, tally)) in changes.iter().filter(|_| status != StocktakeStatus::Cancelled) {
            items.extend(stocktake.tally(tally_id).filter(|(_, old)| !old.withdrawn).map(|(item, _)| item));
            items.extend((!tally.withdrawn).then(|| item.clone()));
        }
        let new_items = items.iter().filter(|item| !stocktake.late().contains_key(*item)).count();
        if stocktake.late().len() + new_items > MAX_LATE_ITEMS {
            return Err(StocktakeRefusal::Limit(StocktakeLimit::LateItems));
        }
        // Making space could remove the lines of this very stocktake.
        let added = check_limits(stocktake, &changes)? + new_items;
        if self.stocktakes.line_records() + added > self.caps().stocktake_records {
            return Err(StocktakeRefusal::Limit(StocktakeLimit::Records));
        }
        let earlier: Vec<_> = items.iter().map(|item| self.earlier_count(step, stocktake, item)).collect();
        self.store_tallies(id, changes)?;
        let mut is_any_due = false;
        for (item, earlier) in items.into_iter().zip(earlier) {
            let stage = match PlannedCount::of(self.known_stocktake(id)?, &item, self.rules()).tallied {
                None => LateStage::Settled,
                Some(units) if earlier.posted_units.is_some_and(|posted| units > posted) => LateStage::Due,
                Some(_) => LateStage::Held,
            };
            is_any_due |= stage == LateStage::Due;
            self.stocktakes
                .put(id, StocktakeRecord::Late(item, LateItem { stage, earlier_count: earlier.booked }));
        }
        let stocktake = self.known_stocktake(id)?;
        step.notices.push(notice(stocktake));
        if is_any_due {
            self.resume_posting(stocktake.header.clone());
        }
        Ok(true)
    }

    fn earlier_count(&self, step: &Step, stocktake: &Stocktake, item: &ItemId) -> EarlierCount {
        let planned = PlannedCount::of(stocktake, item, self.rules());
        let earlier = stocktake.late().get(item).and_then(|late| late.earlier_count);
        let (stands, booked) = match stocktake.current_result(item) {
            Some(CountResult::Booked { seq, .. }) => {
                (self.known_event(step, reversal_id(seq)).is_none(), Some(planned.occurred))
            }
            Some(CountResult::Superseded | CountResult::Failed) => (false, earlier),
            None => (true, earlier),
        };
        let is_posted = stands && self.is_part_of_posting(stocktake, item);
        EarlierCount { posted_units: is_posted.then_some(planned.tallied.unwrap_or(0)), booked }
    }

    pub(super) fn post_held_items(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        id: StocktakeId,
    ) -> Changed {
        let stocktake = self.known_stocktake(id)?;
        let header = stocktake.header.clone();
        if matches!(header.status, StocktakeStatus::Open | StocktakeStatus::Cancelled) {
            return Err(StocktakeRefusal::Closed(header.status));
        }
        let held = stocktake.late().iter().filter(|(_, late)| late.stage == LateStage::Held);
        let released: Vec<_> = held
            .map(|(item, late)| {
                StocktakeRecord::Late(item.clone(), LateItem { stage: LateStage::Due, ..*late })
            })
            .collect();
        if released.is_empty() {
            return Ok(false);
        }
        for record in released {
            self.stocktakes.put(id, record);
        }
        self.resume_posting(StocktakeView { posted_by: by.actor.cloned(), ..header });
        step.notices.push(Notice::Close(notice_id(NOTICE, &id.to_string())));
        Ok(true)
    }

    fn resume_posting(&mut self, header: StocktakeView) {
        self.put_header(StocktakeView { status: StocktakeStatus::Posting, ended_at: None, ..header });
    }
}

/// A stocktake has one notice, whose reason follows its latest tallies.
fn notice(stocktake: &Stocktake) -> Notice {
    let StocktakeView { id, status, store, .. } = &stocktake.header;
    let text = if *status == StocktakeStatus::Cancelled {
        "cancelled; they are listed there, and change no stock".to_owned()
    } else {
        let (late, held) = (stocktake.late().len(), stocktake.held_items());
        format!("posted; review it (items affected: {late}, waiting to be posted: {held})")
    };
    let reason = Reason::new(format!("{NOTICE}: tallies arrived after stocktake {id} was {text}"));
    let reason = reason.expect("the text is short and printable");
    let body = format!(r#"{{"notice":"{NOTICE}","stocktakeId":"{id}"}}"#);
    Notice::raise(notice_id(NOTICE, &id.to_string()), store.clone(), notice_cause(NOTICE), reason, body)
}
