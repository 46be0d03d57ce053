//! Recognises a state in which model version 7 has booked units onto a removed row. `commands/repair.rs` describes the fault.

use crate::tables::digest::Sums;
use crate::tables::transfers::unbalanced_items;
use crate::{Frozen, SHOP_FLOOR_VERSION};

impl Frozen {
    /// Whether transferred units have been booked onto a removed row. This scans every row.
    #[must_use]
    pub fn has_stranded_units(&self) -> bool {
        self.clock.model_version == SHOP_FLOOR_VERSION && {
            let items = unbalanced_items(&self.rows, &self.transfers, &self.item_sums);
            !items.is_empty() && items.values().all(|&units| units > 0)
        }
    }

    /// Whether the state's digest is the one that its records give, or differs only through stranded units. Such a state must load
    /// as it is, because members of the previous release have the same digest.
    pub(crate) fn explains(&self, recomputed: Sums) -> bool {
        recomputed == self.sums
            || (Sums { stock: self.sums.stock, ..recomputed } == self.sums && self.has_stranded_units())
    }
}
