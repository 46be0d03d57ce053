//! The interface through which stored outcomes read the state. `state` implements it for `Inventory`.
//!
//! It is a trait because `Inventory` owns the dedup tables, so this folder cannot depend on that type.

use crate::tables::RowSlot;
use crate::version::Rules;
use crate::{
    CatalogItem, Command, Config, HoldId, HoldView, ItemId, OrderId, OrderView, RowKey, RowView, StocktakeId,
    StocktakeView, StoreId, StoreView, TaggedItem, TransferId, TransferView,
};

/// Read access to the inventory state, for storing a reply in the dedup table and for rebuilding that reply on a retry.
pub trait StateReader {
    fn rules(&self) -> Rules;
    fn config(&self) -> &Config;
    fn hold(&self, hold: HoldId) -> Option<HoldView>;
    fn transfer(&self, transfer: TransferId) -> Option<TransferView>;
    fn order(&self, order: OrderId) -> Option<OrderView>;
    fn stocktake(&self, id: StocktakeId) -> Option<StocktakeView>;
    fn store(&self, store: &StoreId) -> StoreView;
    fn catalog_item(&self, item: &ItemId) -> Option<CatalogItem>;
    fn item_tags(&self, item: &ItemId) -> TaggedItem;

    /// `command` with each alias (the id of a merged item) replaced by the item's current id. `None` if it names no alias.
    fn without_aliases(&self, command: &Command) -> Option<Command>;

    /// The row that has the goods of `row` after any merges.
    fn current_row(&self, row: RowKey) -> RowKey;

    /// The current row, or an empty row with this key if it has been removed.
    fn row_or_blank(&self, key: RowKey) -> RowView;

    /// The slot of a row, which is the same on every member and outlives the row.
    fn slot_of(&self, row: &RowKey) -> Option<RowSlot>;

    /// The row in a slot.
    fn row_in(&self, slot: RowSlot) -> Option<RowKey>;

    /// The rows of a hold in the order of its lines. Empty if the hold is unknown.
    fn rows_of_hold(&self, hold: HoldId) -> Vec<RowKey>;

    /// The source row of a transfer, then its destination row. Empty if the transfer is unknown.
    fn rows_of_transfer(&self, transfer: TransferId) -> Vec<RowKey>;
}
