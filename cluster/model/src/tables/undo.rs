//! The undo log of an atomic batch. Every mutation that such a batch can make appends the previous value of its record, and
//! `transaction` restores them in reverse order if a command is refused.

use super::recent::Recent;
use super::rows::extras::RowExtra;
use super::timeline::TimelineMark;
use super::transfers::ItemSums;
use super::{Hold, HoldSlot, Order, OrderSlot, Row, RowSlot, Transfer, TransferSlot};
use crate::HoldId;

/// One mutation, with the slot and the previous value of the record that it changed.
pub enum Undo {
    Row(RowSlot, Row),
    /// A row was added in the last slot.
    RowAdded,
    RowExtra(RowSlot, RowExtra),
    Hold(HoldSlot, Hold),
    HoldAdded(HoldSlot),
    BlockAdded(HoldId),
    Order(OrderSlot, Order),
    OrderAdded(OrderSlot),
    Transfer(TransferSlot, Transfer),
    TransferAdded(TransferSlot),
    ItemSums(u32, ItemSums),
    Timeline(TimelineMark),
    /// The row with this ordinal left an agreement.
    AgreedRow(super::agreements::AgreementPlace, usize),
    KeyAdded,
    EventAdded,
    Recent(u128, Option<Recent>),
}

/// The mutations of the open transaction, if there is one.
#[derive(Default)]
pub struct UndoLog(Option<Vec<Undo>>);

impl UndoLog {
    pub fn begin(&mut self) {
        self.0 = Some(Vec::new());
    }

    /// Appends the record that `undo` builds. Outside a transaction `undo` is not called, so that nothing is cloned.
    #[inline]
    pub fn push(&mut self, undo: impl FnOnce() -> Undo) {
        if let Some(log) = &mut self.0 {
            log.push(undo());
        }
    }

    /// Ends the transaction and returns its mutations, oldest first.
    pub fn end(&mut self) -> Vec<Undo> {
        self.0.take().unwrap_or_default()
    }
}
