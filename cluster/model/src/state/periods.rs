//! Reads the chain's books, and the catalog as reports on the past need it.

use std::sync::LazyLock;

use crate::{Books, Inventory, ItemId, StoreId, StoreTotals, TaggedItem};

impl Inventory {
    /// The chain's time zone and periods.
    #[must_use]
    pub fn books(&self) -> &Books {
        static NONE: LazyLock<Books> = LazyLock::new(Books::default);
        self.recent.books().get(()).unwrap_or(&NONE)
    }

    /// A store's totals in the period at `position`. They are final only once that is closed.
    #[must_use]
    pub fn period_totals(&self, position: usize, store: &StoreId) -> Option<&StoreTotals> {
        self.recent.period_totals().get((position.try_into().ok()?, store))
    }

    /// The tagged fields of `item` itself, even if it is deleted or has been merged into another.
    #[must_use]
    pub fn own_tags(&self, item: &ItemId) -> &TaggedItem {
        self.catalog.kept_tags(item)
    }

    /// The item whose costs value the movements of `item`: itself if it has any, and otherwise the one that it was merged into.
    #[must_use]
    pub fn cost_owner<'a>(&'a self, item: &'a ItemId) -> &'a ItemId {
        self.follow_aliases(item, |alias| self.catalog.kept_tags(alias).has_costs())
    }
}
