//! The record that an operation creates or changes.

use crate::tables::{HoldSlot, OrderSlot, RowSlot, TransferSlot};

#[derive(Clone, Copy)]
pub enum Subject {
    /// The record does not exist, or the operation names none.
    Absent,
    Row(RowSlot),
    Hold(HoldSlot),
    Order(OrderSlot),
    Transfer(TransferSlot),
    Subscription(u32),
    Letter(u32),
}

impl Subject {
    pub const fn row(self) -> Option<RowSlot> {
        if let Self::Row(slot) = self { Some(slot) } else { None }
    }

    pub const fn hold(self) -> Option<HoldSlot> {
        if let Self::Hold(slot) = self { Some(slot) } else { None }
    }

    pub const fn order(self) -> Option<OrderSlot> {
        if let Self::Order(slot) = self { Some(slot) } else { None }
    }

    pub const fn transfer(self) -> Option<TransferSlot> {
        if let Self::Transfer(slot) = self { Some(slot) } else { None }
    }

    pub const fn subscription(self) -> Option<u32> {
        if let Self::Subscription(slot) = self { Some(slot) } else { None }
    }

    pub const fn letter(self) -> Option<u32> {
        if let Self::Letter(slot) = self { Some(slot) } else { None }
    }
}
