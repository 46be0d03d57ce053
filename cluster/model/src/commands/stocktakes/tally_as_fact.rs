//! Adds tallies even if their stocktake has been posted or cancelled, as when they come from a phone that was offline.
//!
//! Such *late* tallies are stored, and raise a notice. If they raise a posted count, that item is posted again. Any other change is held
//! for a supervisor, because staff could otherwise empty a store through a stocktake that has already been reviewed.

use super::Changed;
use super::tally::{Changes, check_limits};
use crate::commands::booking::notices::notice_cause;
use crate::commands::prelude::*;
use crate::state::PlannedCount;
use crate::tables::stocktakes::{LateItem, LateStage, Stocktake, StocktakeRecord};
use crate::wire::key::reversal_id;
use crate::{
    CountResult, MAX_LATE_ITEMS, MAX_TALLIES_PER_COMMAND, Moment, StocktakeLimit, StocktakeRefusal,
    StocktakeStatus, StocktakeView, TallyRequest, notice_id,
};

pub const NOTICE: &str = "late_tally";

/// An item's count before late tallies change it.
struct EarlierCount {
    /// Its units, if a supervisor has posted it and it has not been undone.
    posted_units: Option<u64>,
    /// When it occurred, if it is in the ledger.
    booked: Option<Moment>,
}

pub struct AddTalliesAsFacts<'a> {
    pub id: StocktakeId,
    pub tallies: &'a [TallyRequest],
}

impl<'a> Handler<'a> for AddTalliesAsFacts<'a> {
    fn properties(&self) -> Properties<'a> {
        super::counting_properties(self.id)
    }

    fn visit_ids(&self, visit: &mut dyn FnMut(&str)) {
        super::visit_tallies(self.tallies, visit);
    }

    fn work(&self, scale: &Scale<'_>) -> Work {
        super::stocktake_work(scale, self.id, 6 * self.tallies.len().min(MAX_TALLIES_PER_COMMAND))
    }

    fn apply(&self, state: &mut Inventory, step: &mut Step, cx: &Context<'_>) -> Decision {
        let Self { id, tallies: requests } = *self;
        state.change_stocktake(id, |state| match state.known_stocktake(id)?.header.status {
            StocktakeStatus::Open => state.add_tallies(cx.by, id, requests),
            _ => state.add_late_tallies(step, id, state.changed_tallies(cx.by, id, requests)?),
        })
    }
}

impl Inventory {
    /// Stores tallies for a stocktake that is no longer open, decides which of their items are posted again, and raises the notice.
    fn add_late_tallies(&mut self, step: &mut Step, id: StocktakeId, changes: Changes) -> Changed {
        if changes.is_empty() {
            return Ok(false);
        }
        let stocktake = self.known_stocktake(id)?;
        // Collect the items that gain or lose a tally. A cancelled stocktake has no counts to affect.
        let is_cancelled = stocktake.header.status == StocktakeStatus::Cancelled;
        let mut items = BTreeSet::new();
        for (tally_id, (item, tally)) in changes.iter().filter(|_| !is_cancelled) {
            let replaced = stocktake.tally(tally_id).filter(|(_, old)| !old.withdrawn);
            items.extend(replaced.map(|(item, _)| item));
            items.extend((!tally.withdrawn).then(|| item.clone()));
        }
        let new_items = items.iter().filter(|item| !stocktake.late().contains_key(*item)).count();
        if stocktake.late().len() + new_items > MAX_LATE_ITEMS {
            return Err(StocktakeRefusal::Limit(StocktakeLimit::LateItems));
        }
        // Do not call `make_space`, which could remove the lines of this stocktake.
        let added = check_limits(stocktake, &changes)? + new_items;
        if self.stocktakes.line_records() + added > self.caps().stocktake_records {
            return Err(StocktakeRefusal::Limit(StocktakeLimit::Records));
        }
        let earlier = Vec::from_iter(items.iter().map(|item| self.earlier_count(step, stocktake, item)));
        self.store_tallies(id, changes)?;
        let mut is_any_due = false;
        for (item, earlier) in items.into_iter().zip(earlier) {
            let stage = match PlannedCount::of(self.known_stocktake(id)?, &item, self.rules()).tallied {
                None => LateStage::Settled,
                Some(units) if earlier.posted_units.is_some_and(|posted| units > posted) => LateStage::Due,
                Some(_) => LateStage::Held,
            };
            is_any_due |= stage == LateStage::Due;
            let late = LateItem { stage, earlier_count: earlier.booked };
            self.stocktakes.put(id, StocktakeRecord::Late(item, late));
        }
        let stocktake = self.known_stocktake(id)?;
        step.notices.push(notice(stocktake));
        if is_any_due {
            self.resume_posting(stocktake.header.clone());
        }
        Ok(true)
    }

    /// Captures an item's count before late tallies are stored, so that the caller can tell whether they add to a posted count.
    fn earlier_count(&self, step: &Step, stocktake: &Stocktake, item: &ItemId) -> EarlierCount {
        let planned = PlannedCount::of(stocktake, item, self.rules());
        let earlier = stocktake.late().get(item).and_then(|late| late.earlier_count);
        // A count stands unless it was reversed, was superseded or has failed.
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

    /// Sets the stocktake's status back to `Posting`, so that the leader books the counts that have become due.
    pub(super) fn resume_posting(&mut self, header: StocktakeView) {
        self.put_header(StocktakeView { status: StocktakeStatus::Posting, ended_at: None, ..header });
    }
}

/// Builds the notice about a stocktake's late tallies. Its id is fixed, so a stocktake has one notice, which shows the latest state.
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
