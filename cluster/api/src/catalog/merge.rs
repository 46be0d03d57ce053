//! The request that renames an item or merges it into another, and its preview.

use holdfast_model::{self as model, Action, Command, ItemId, Merge, MergeBalances, StoreId};

use crate::wire::macros::{open_requests, open_responses};

open_requests! {
    /// Renames an item, or merges it into another. The old id stays an alias.
    ItemMerge {
        /// The item that takes over its stock, open claims, incoming goods and codes. It need not exist.
        into: ItemId,
        ;
        /// Whether to add the balances, or keep the target's. Required if any store has rows of both items.
        balances?: Option<MergeBalances>,
        /// If set, the request is refused with `version_conflict` unless the merged item's entry has this `version`, or with 0 does not exist.
        if_version?: Option<u64>,
    }
}

impl ItemMerge {
    /// Converts the body into the command for one step of the merge.
    #[must_use]
    pub fn into_command(self, item: ItemId) -> Command {
        Command::from(Action::Merge(Merge::new(item, self.into, self.balances)))
            .with_tagged(|tagged| tagged.if_version = self.if_version)
    }
}

open_responses! {
    /// The balances that a merge would leave.
    MergePreview {
        /// The stores that have a row of the merged item, ordered by id.
        stores: Vec<MergePreviewStore>,
    }

    /// The effect of a merge in one store.
    MergePreviewStore {
        /// The store.
        store_id: StoreId,
        /// The units of the merged item that are on hand.
        on_hand: i64,
        /// The units of the target that are on hand, or null if it has no row there.
        into_on_hand: Option<i64>,
        /// The target's units on hand after `ADD`.
        after_add: i64,
        /// The target's units on hand after `KEEP`, or null if its balance is out of date, so that `KEEP` is refused.
        after_keep: Option<i64>,
    }
}

impl From<Vec<model::MergePreview>> for MergePreview {
    fn from(stores: Vec<model::MergePreview>) -> Self {
        let stores = stores.into_iter().map(|preview| MergePreviewStore {
            store_id: preview.store,
            on_hand: preview.on_hand,
            into_on_hand: preview.into_on_hand,
            after_add: preview.after_add,
            after_keep: preview.after_keep,
        });
        Self { stores: stores.collect() }
    }
}
