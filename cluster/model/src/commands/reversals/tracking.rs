//! *Tracks* store events, which means keeping their report and movements in the state, while their booking may still have to change: they
//! wait for their order, transfer or block (they are *pending*), or they are part of a chain of voids.

use super::reversal::OnReturned;
use crate::commands::prelude::*;
use crate::tables::recent::events::EventKind;
use crate::tables::recent::keys::{ReferenceMatch, awaited_keys};
use crate::{EventId, Movement};

/// The most events and lines that wait for one document. They bound the work of the command that settles them. A further event
/// is booked all the same, and its notice stays for a person.
const MAX_WAITING_EVENTS: usize = 256;
const MAX_WAITING_LINES: usize = 2000;

/// The content hash that marks a movement as reversed by a match. A caller's reversal stores the hash of its reason instead.
pub const MATCHED: u64 = 1;

pub const MATCHED_REASON: &str = "matched with its document";

impl Inventory {
    /// Stores an event, and closes its notices if it is settled. It stops being pending if too many events already wait for its document.
    pub(crate) fn track_event(&mut self, step: &mut Step, id: u128, mut event: TrackedEvent) {
        debug_assert!(
            !event.is_pending || (event.report.is_some() && event.voids == 0),
            "only a standing report waits: {event:?}"
        );
        debug_assert!(
            event.voids == 0 || event.standing().next().is_none(),
            "a voided event has nothing booked: {event:?}"
        );
        // An event that is alone under its key may always wait, however many lines it has.
        let has_room = |key| {
            let others = self.recent.events_under(key).filter(|(other, it)| *other != id && it.is_pending);
            let (events, lines) =
                others.fold((0, event.lines()), |(events, lines), (_, it)| (events + 1, lines + it.lines()));
            events == 0 || (events < MAX_WAITING_EVENTS && lines <= MAX_WAITING_LINES)
        };
        let awaited = |report| awaited_keys(report, ReferenceMatch::under(self.rules()));
        event.is_pending = event.is_pending && event.report.iter().flat_map(awaited).all(has_room);
        if event.is_settled {
            step.notices
                .extend(event.notice().into_iter().chain(event.reinstated_notice()).map(Notice::Close));
        }
        self.recent_mut().events().set(id, event);
    }

    /// Closes the conflict of the void `id` once `order` no longer has more units returned than fulfilled.
    pub(crate) fn settle_void(&mut self, step: &mut Step, id: u128, order: OrderId) {
        if let Some(ix) = self.orders.find(order) {
            self.reattribute_returns(ix);
        }
        if let Some(event) = self.recent.events().get(id).filter(|_| !self.has_early_returns(order)) {
            self.track_event(step, id, TrackedEvent { is_pending: false, is_settled: true, ..event.clone() });
        }
    }

    /// Reverses an event's booking, for a `void` or else for a match. A refusal changes nothing.
    pub(crate) fn unbook(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        id: u128,
        event: &mut TrackedEvent,
        void: Option<&EventId>,
    ) -> Result<(), Refusal> {
        let planned = self.plan_reversals(step, &event.booked, OnReturned::Reopen)?;
        self.book_reversals(step, by, &planned, void, if void.is_some() { 0 } else { MATCHED });
        // The order shows no trace of an event that never happened, and the next booking takes the same id. The shop's own
        // return stays, so that its retry is recognised.
        if (void.is_some() || event.report.as_ref().is_some_and(|it| it.event.is_some()))
            && let Some(order) = planned.first().and_then(|it| self.remove_emptied_part(it.reopening))
        {
            self.reattribute_returns(order);
        }
        event.booked.iter_mut().for_each(|original| original.is_reversed = true);
        event.paired.clear();
        self.undo_redating(step, event);
        (event.is_pending, event.is_settled) = (false, void.is_some());
        self.track_event(step, id, event.clone());
        Ok(())
    }

    /// Marks the movements `seqs` of event `id` as reversed, and removes their goods from its report so that they are never rebooked.
    pub(crate) fn drop_movements(&mut self, step: &mut Step, id: u128, seqs: &BTreeSet<Seq>) {
        let Some(mut event) = self.recent.events().get(id).cloned() else {
            debug_assert!(false, "the index has only stored events");
            return;
        };
        event.booked.iter_mut().for_each(|original| original.is_reversed |= seqs.contains(&original.seq));
        // Otherwise a retry of the reversal would reverse the rest of the event after that has been rebooked.
        event.first_booked.retain(|(seq, _)| !seqs.contains(seq));
        let is_covered = event.uncovered().next().is_none();
        (event.is_settled, event.is_pending) = (is_covered, event.is_pending && !is_covered);
        let goods = self.reported_goods(&event);
        if let Some(report) = &mut event.report {
            report.goods = goods;
            // A withdrawn count must not be booked again, so it becomes a sale without goods.
            if matches!(report.what, EventKind::Count { .. }) {
                report.what = EventKind::Sale(None);
            }
        }
        self.track_event(step, id, event);
    }

    /// Whether some row of the order has more units returned than fulfilled, as after the void of a hand-over.
    pub(crate) fn has_early_returns(&self, order: OrderId) -> bool {
        let Some(ix) = self.orders.find(order) else { return false };
        let hold = self.holds.get(self.hold_of(ix));
        let mut fulfilled = map_of(hold.lines.iter().map(|line| (Some(line.row), line.confirmed)));
        for line in self.orders.get(ix).returns().iter().flat_map(|known| &known.lines) {
            let units = fulfilled.entry(self.row_slot(&line.store, &line.item)).or_default();
            let Some(rest) = units.checked_sub(line.qty.get()) else { return true };
            *units = rest;
        }
        false
    }

    /// Converts the stock movements and counts in `step.records[first..]`, up to the record `last`, to the form that a reversal needs.
    pub(crate) fn originals_in(&self, step: &Step, first: usize, last: Seq) -> Vec<Original> {
        let original = |movement: &Movement| {
            let row = self.find_row(&movement.store, &movement.item);
            let row_number = row.map(|ix| self.rows.get(ix).number.get());
            let is_reversed = false;
            Original::of(movement, row_number, is_reversed).with_rebooking_fields(movement)
        };
        step.moved_goods(first, last).map(original).collect()
    }

    /// All goods that an event reports: those that it has booked, the prepaid ones, and those paired with another report.
    pub(crate) fn reported_goods(&self, event: &TrackedEvent) -> Vec<(ItemId, Quantity)> {
        let prepaid = event.handed_over.iter().map(|line| (line.row, line.qty));
        let unbooked =
            prepaid.chain(event.paired.iter().copied()).filter_map(|(row, qty)| self.line_on(row, qty));
        standing_goods(&event.booked).into_iter().chain(unbooked.map(|line| (line.item, line.qty))).collect()
    }
}

/// The goods of those `originals` that have not been reversed.
pub fn standing_goods(originals: &[Original]) -> Vec<(ItemId, Quantity)> {
    let goods = |it: &Original| Some((it.row.item.clone(), Quantity::new(it.delta.unsigned_abs()).ok()?));
    originals.iter().filter(|it| !it.is_reversed).filter_map(goods).collect()
}
