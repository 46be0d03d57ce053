//! The replies that `apply` returns, one per command. The API layer turns them into responses.

use serde::{Deserialize, Serialize};

use crate::codec::{BorrowDecode, Encode};
use crate::{
    Actor, Booked, CatalogItem, Config, DeadLetterId, GroupId, GroupView, HoldView, ItemId, OrderView,
    Refusal, RowView, Seq, StocktakeView, StoreView, SubscriptionId, TransferView,
};

/// The result of a successful command. Views show the state immediately after the command.
#[derive(Debug, Clone, PartialEq, Eq, Encode, BorrowDecode, Serialize, Deserialize)]
pub enum Outcome {
    /// The clock advanced, or an atomic batch was applied.
    Ticked,
    /// A row was created or changed.
    Row(RowView),
    /// A row was removed. The view shows its final state.
    Removed(RowView),
    /// A hold was created or changed.
    Hold(HoldView),
    /// A transfer was created or changed.
    Transfer(TransferView),
    /// An order was created or changed.
    Order(OrderView),
    /// A subscription was created, or its secret was rotated.
    Subscribed(SubscriptionId),
    /// A subscription was deleted.
    Unsubscribed(SubscriptionId),
    /// A dead letter was stored or requeued.
    DeadLetter(DeadLetterId),
    /// A dead letter was deleted.
    DeadLetterRemoved(DeadLetterId),
    /// The replicated settings were changed. Contains all settings after the change.
    Configured(Config),
    /// The ledger was trimmed. Contains the sequence number at which it now starts.
    Trimmed(Seq),
    /// The model version was set. Contains the version now in force.
    ModelVersion(u32),
    /// An API key was created.
    ApiKeyCreated(Actor),
    /// An API key was revoked.
    ApiKeyRevoked(Actor),
    /// A group was created or replaced.
    Group(GroupView),
    /// A group was deleted.
    GroupDeleted(GroupId),
    /// A [`crate::StoreEvent`] was booked.
    Booked(Booked),
    /// A catalog entry was put.
    CatalogItem(Box<CatalogItem>),
    /// The catalog entry of this item was deleted.
    CatalogItemDeleted(ItemId),
    /// A store's heartbeat was recorded, or its heartbeats were forgotten.
    Store(Box<StoreView>),
    /// A stocktake was opened or changed.
    Stocktake(Box<StocktakeView>),
}

/// The reply to one command.
#[derive(Debug, Clone, PartialEq, Eq, Encode, BorrowDecode, Serialize, Deserialize)]
pub struct Reply {
    /// The command's outcome, or the reason it was refused.
    pub result: Result<Outcome, Refusal>,
    /// The sequence number of the last ledger record that the command wrote, or 0 if it wrote none. A retry gets the value of the
    /// original command.
    pub seq: Seq,
    /// Whether the command was a retry of an earlier one, and so changed nothing.
    pub replayed: bool,
}
