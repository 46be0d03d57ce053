//! Keeps the list of recalled lots, and books the notes and notices of `apply::lots`. No rule here changes a balance: the leader takes
//! lots off sale with ordinary blocks.

pub mod carry;
mod notices;
pub mod set_stop_sale;

pub use self::notices::{EXPIRED_LOT_SOLD, STOPPED_LOT_SOLD};
use crate::commands::booking::live_row::LiveRow;
use crate::commands::prelude::*;
use crate::{LotCode, LotNote, StoppedLot};

impl Inventory {
    /// Whether any request has ever named a lot.
    #[must_use]
    pub fn has_lots(&self) -> bool {
        self.recent.lot_items().get(None).is_some()
    }

    /// Whether a request has ever stated an expiry date for the item, under any of its ids.
    #[must_use]
    pub fn has_had_expiry(&self, item: &ItemId) -> bool {
        self.has_lots()
            && self.ids_of(item).iter().any(|id| self.recent.lot_items().get(Some(id)) == Some(&true))
    }

    /// The lots that are under a stop-sale, in the order in which they were stopped.
    #[must_use]
    pub fn stopped_lots(&self) -> &[StoppedLot] {
        self.recent.stopped_lots().list(())
    }

    /// The stop-sale of an item's lot, under any of the item's ids.
    #[must_use]
    pub fn stopped_lot(&self, item: &ItemId, code: &LotCode) -> Option<&StoppedLot> {
        self.stopped_lots().iter().find(|stop| self.is_stop_of(stop, item, code))
    }

    fn is_stop_of(&self, stop: &StoppedLot, item: &ItemId, code: &LotCode) -> bool {
        stop.code.as_ref().is_some_and(|own| own.as_str().eq_ignore_ascii_case(code.as_str()))
            && stop.item.as_ref().is_some_and(|own| self.final_id(own) == self.final_id(item))
    }

    /// Books a `Policy` movement that changes nothing, for a note that has no other movement.
    pub(crate) fn book_lot_note(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        row: LiveRow,
        note: LotNote,
    ) {
        let cause = Cause::Policy(self.rows.get(row.slot()).policy());
        self.book(step, by, row, (MovementKind::Policy, 0, cause));
        self.tag_last(step, |tagged| tagged.lots = Some(Box::new(note)));
    }
}
