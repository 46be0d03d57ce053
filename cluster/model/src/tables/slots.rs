//! The index types of the tables that rules use together. Each is encoded as its number.

use serde::{Deserialize, Serialize};

use crate::collections::slot::Slot;

macro_rules! slots {
    ($($(#[$doc:meta])* $name:ident,)*) => {$(
        $(#[$doc])*
        #[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
        #[serde(transparent)]
        pub struct $name(u32);

        impl Slot for $name {}

        impl From<u32> for $name {
            #[inline]
            fn from(number: u32) -> Self {
                Self(number)
            }
        }

        impl From<$name> for u32 {
            #[inline]
            fn from(slot: $name) -> Self {
                slot.0
            }
        }
    )*};
}

slots! {
    /// The position of a stock row. It is the same on every member, so records can store it.
    RowSlot,
    /// The position of a hold. It can differ between members.
    HoldSlot,
    /// The position of an order. It can differ between members.
    OrderSlot,
    /// The position of a transfer. It can differ between members.
    TransferSlot,
}

impl RowSlot {
    /// Every slot, in ascending order.
    pub fn all() -> impl Iterator<Item = Self> {
        (0..u32::MAX).map(Self)
    }

    #[inline]
    pub const fn index(self) -> usize {
        self.0 as usize
    }
}

impl From<RowSlot> for u64 {
    #[inline]
    fn from(slot: RowSlot) -> Self {
        slot.0.into()
    }
}

impl HoldSlot {
    pub const MAX: Self = Self(u32::MAX);
}

impl OrderSlot {
    pub const MAX: Self = Self(u32::MAX);
}

impl TransferSlot {
    pub const MAX: Self = Self(u32::MAX);
}
