//! Recognises a state with *stranded* units, which model version 7 has booked onto a removed row. Raising the version restores them.

use crate::tables::digest::Sums;
use crate::tables::transfers::unbalanced_items;
use crate::{Frozen, SHOP_FLOOR_VERSION};

impl Frozen {
    /// Whether transferred units have been booked onto a removed row. This scans every row.
    #[must_use]
    pub fn has_stranded_units(&self) -> bool {
        self.clock.model_version == SHOP_FLOOR_VERSION && {
            // Stranded units were sent but count as having arrived nowhere. An imbalance in the other direction has another cause.
            let items = unbalanced_items(&self.rows, &self.transfers, &self.item_sums);
            !items.is_empty() && items.values().all(|&units| units > 0)
        }
    }

    /// Whether the stored digest equals the `recomputed` one, or differs only in its stock part because of stranded units. Such a state
    /// must load unchanged, because members on the previous release have the same digest.
    pub(crate) fn explains(&self, recomputed: Sums) -> bool {
        recomputed == self.sums
            || (Sums { stock: self.sums.stock, ..recomputed } == self.sums && self.has_stranded_units())
    }
}
