//! The properties of a command, which authorization, admission control and the SDK's retries read.

use crate::{
    Actor, HoldId, ItemId, Line, OrderId, Role, Seq, StocktakeId, StoreId, SubscriptionId, TransferId,
};

/// What other components need to know about a command without applying it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Properties<'a> {
    /// The role that the caller needs.
    pub role: Role,
    /// Another role that is also sufficient. Goods are handed over and taken back by tills and by stockrooms.
    pub other_role: Option<Role>,
    /// What the command acts on, which determines the stores that the caller needs access to.
    pub target: Target<'a>,
    /// The lines with a fixed store that the command carries, if any. See also [`crate::Command::sourced_lines`].
    pub lines: Option<&'a [Line]>,
    /// Whether the command makes the state grow, which decides whether it is accepted while disk space is low.
    pub effect: Effect,
    /// Whether a retry is safe without an idempotency key. A command that leaves its ID to the node is not idempotent, because each
    /// attempt would get a different ID.
    pub idempotent: bool,
    /// Whether the command is a late count, a reversal or a void, for which the leader must read the ledger before proposing it.
    /// See [`crate::Inventory::count_query`] and [`crate::History::reversal_query`].
    pub needs_lookup: bool,
    /// Whether the command may appear in a batch. Commands that administer the cluster may not.
    pub batchable: bool,
    /// Whether the till role stands in for the stock role. A limited role allows nothing unless the command says so.
    pub(crate) allows_till_role: bool,
    /// Whether the floor role stands in for the stock role.
    pub(crate) allows_floor_role: bool,
    /// The number of rows that the command counts, adjusts, wastes, blocks or ships.
    pub(crate) corrected_rows: usize,
    /// Whether the command ends the transit of a transfer's goods, and so cannot occur before their shipment.
    pub(crate) follows_shipment: bool,
    pub(crate) sequel: Sequel,
}

/// What a command acts on.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Target<'a> {
    /// One stock row.
    Row(&'a StoreId, &'a ItemId),
    /// A hold that the command creates on the rows of its lines.
    NewHold(HoldId),
    /// An existing hold.
    Hold(HoldId),
    /// A transfer that the command creates.
    NewTransfer {
        /// The id of the new transfer.
        transfer: TransferId,
        /// The item that the transfer sends.
        item: &'a ItemId,
        /// The source store.
        from: &'a StoreId,
        /// The destination store.
        to: &'a StoreId,
    },
    /// An existing transfer.
    Transfer(TransferId),
    /// A new or existing order. One variant covers both, because a retried `Place` finds its order already there.
    Order(OrderId),
    /// A store: the command reports one of its events, or creates a subscription or dead letter for it.
    Store(&'a StoreId),
    /// An existing subscription.
    Subscription(SubscriptionId),
    /// The API key with this name, which the command creates or revokes.
    ApiKey(&'a Actor),
    /// Cluster-wide state that belongs to no single store, such as the settings or the ledger.
    Cluster,
    /// Nothing. The command only marks the start of an atomic batch.
    Batch,
    /// A record of the ledger.
    Movement(Seq),
    /// An existing stocktake.
    Stocktake(StocktakeId),
}

/// Whether a command adds to the state.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Effect {
    /// The command creates a resource, so its HTTP status is 201. It is refused while disk space is low.
    Creates,
    /// The command makes an existing resource take more space. It is refused while disk space is low.
    Grows,
    /// The command ends something, records what has already happened, or changes state of bounded size. It is accepted even while
    /// disk space is low, as long as the log can be written.
    Updates,
}

/// What [`crate::Inventory::perform`] does for earlier store events once a command has been applied. Some of them wait for an order or a
/// transfer, which the command may have created or changed.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Sequel {
    /// Nothing. The command only reserves goods, so it has no movement to link, and no event waits for it.
    None,
    /// It books the events that wait for the command's order or transfer.
    SettleTarget,
    /// It books the events that wait for any document in the command's ledger records, because the command names none itself.
    SettleChanged,
    /// The command is itself a report of goods. Pairing has dated its movements and reconciled it with the other reports.
    Reconciled,
}

impl<'a> Properties<'a> {
    /// The usual properties: the command may appear in a batch, adds nothing to the state, and needs an idempotency key to be retried.
    pub(crate) const fn new(role: Role, target: Target<'a>) -> Self {
        Self {
            role,
            other_role: None,
            target,
            lines: None,
            effect: Effect::Updates,
            idempotent: false,
            needs_lookup: false,
            batchable: true,
            allows_till_role: false,
            allows_floor_role: false,
            corrected_rows: 0,
            follows_shipment: false,
            sequel: Sequel::SettleTarget,
        }
    }

    /// The properties of a command that administers the cluster.
    pub(crate) const fn administrative(target: Target<'a>) -> Self {
        Self { batchable: false, ..Self::new(Role::Admin, target) }
    }
}
