//! What a run has changed besides stock. The ledger does not have the earlier values, so the state keeps them for an undo.

use crate::codec::tagged::tagged;
use crate::{CatalogItem, ItemId, StoreId, TaggedItem};

/// The most changes that the cluster keeps, of all runs together. An entry with long texts counts as several.
pub const MAX_RUN_CHANGES: u64 = 250_000;

tagged! {
    /// The parts of a row that a person sets.
    pub struct RowSettings {
        /// The safety stock that was set directly.
        1 => pub safety_stock: u64,
        /// What planning has added to it.
        2 => pub planned_buffer: u64,
        /// The backorder limit.
        3 => pub backorder_limit: u64,
        /// The low-stock level.
        4 => pub low_stock_at: Option<u64>,
        /// Whether the row is retired.
        5 => pub retired: bool,
    }
}

tagged! {
    /// The settings of a row, or a catalog entry, at one time. Neither is set if there is no such row or entry.
    pub struct Recorded {
        /// The row's settings.
        1 => pub row: Option<RowSettings>,
        2 => pub(crate) entry: Option<(CatalogItem, TaggedItem)>,
    }
}

impl Recorded {
    /// The recorded catalog entry, if any, joined with its tagged fields, which are stored separately.
    #[must_use]
    pub fn entry(&self) -> Option<CatalogItem> {
        self.entry.clone().map(|(entry, tagged)| CatalogItem { tagged, ..entry })
    }
}

tagged! {
    /// One command's change of a row's settings or of a catalog entry.
    pub struct RunChange {
        /// The row's store. A catalog entry has none.
        1 => pub store: Option<StoreId>,
        /// The item, which is always set.
        2 => pub item: Option<ItemId>,
        /// The values before the command.
        3 => pub before: Recorded,
        /// The values after it.
        4 => pub after: Recorded,
    }
}

/// A change, with the values that its row or entry has now.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct RunChangeView {
    /// The change.
    pub change: RunChange,
    /// The present values.
    pub current: Recorded,
}
