//! The request that renames an item or merges it into another.

use holdfast_model::{Action, Command, ItemId, Merge, MergeBalances};

use crate::wire::macros::open_requests;

open_requests! {
    /// Renames an item, or merges it into another. The old id stays an alias.
    ItemMerge {
        /// The item that takes over its stock, open claims, incoming goods and codes. It need not exist.
        into: ItemId,
        ;
        /// Whether to add the balances, or keep the target's. Required if any store has rows of both items.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        balances: Option<MergeBalances>,
        /// If set, the request is refused with `version_conflict` unless the merged item's entry has this `version`, or with 0 does not exist.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        if_version: Option<u64>,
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
