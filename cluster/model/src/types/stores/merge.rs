//! Renaming an item, or merging it into another.

use serde::{Deserialize, Serialize};

use crate::{CatalogRefusal, ItemId, Refusal, StocktakeId, StoreId};

/// The most open holds, orders, blocks, transfers and waiting receipts that one step of a merge moves. A row moves in one step, so that no request
/// sees half of it. A record counts once more for every eight of its lines.
pub const MAX_MERGED_RECORDS: usize = 10_000;

/// One step of a merge. It is repeated while [`crate::Inventory::is_merging`] holds.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Merge {
    /// The item that becomes an alias.
    pub item: ItemId,
    /// The item that takes its place.
    pub into: ItemId,
    /// Required if any store has rows of both.
    pub balances: Option<MergeBalances>,
    /// The most stores that the step moves. It always moves one.
    pub max_stores: u16,
}

impl Merge {
    /// One step of a merge. It covers up to 1,000 stores, which write about as many movements as a large batch.
    #[must_use]
    pub const fn new(item: ItemId, into: ItemId, balances: Option<MergeBalances>) -> Self {
        Self { item, into, balances, max_stores: 1000 }
    }
}

/// What a store has on hand after a merge, if it had rows of both items.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "SCREAMING_SNAKE_CASE")]
#[non_exhaustive]
pub enum MergeBalances {
    /// The sum, because the rows count different goods.
    Add,
    /// The target's balance, because it includes the same goods already. From model version 9 on, a row from which goods have only
    /// left gets the sum.
    Keep,
}

/// The effect of a merge on one store's units on hand.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct MergePreview {
    /// A store with a row of the item that becomes an alias.
    pub store: StoreId,
    /// The units on that row.
    pub on_hand: i64,
    /// The units on the target's row, if the store has one.
    pub into_on_hand: Option<i64>,
    /// The result of [`MergeBalances::Add`].
    pub after_add: i64,
    /// The result of [`MergeBalances::Keep`], or `None` if that is refused because of this store.
    pub after_keep: Option<i64>,
}

/// Why a merge, or a request that it has overtaken, is refused.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum MergeRefusal {
    /// The item is its own target.
    SameItem,
    /// The items differ in their unit, or in whether they are tracked.
    DifferentUnits,
    /// The store has both rows, and the request has no [`MergeBalances`] or would keep a balance that may be outdated.
    BothRows(StoreId),
    /// A stocktake that has not ended counts one of the items.
    Stocktake(StoreId, StocktakeId),
    /// The store's row has more than [`MAX_MERGED_RECORDS`].
    TooManyRecords(StoreId),
    /// The item was counted before its balance was added to another, and the count arrived afterwards.
    EarlierCount(ItemId),
}

impl From<MergeRefusal> for Refusal {
    fn from(cause: MergeRefusal) -> Self {
        CatalogRefusal::Merge(cause).into()
    }
}
