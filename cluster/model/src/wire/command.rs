//! The commands that change the inventory. The API layer builds them from requests, and they are stored in the Raft log.
//! [`crate::Inventory::apply`] documents the rules that they share.

use serde::{Deserialize, Serialize};

use crate::codec::{BorrowDecode, Encode};
use crate::{
    Actor, Amount, ApiKeyAction, ArchiveLookup, CatalogItem, Checkout, ConfigChange, DeadLetterId,
    EditRequest, EventId, Fact, FulfillmentId, GroupId, HoldId, ItemId, LetterAction, OrderId, Origin, Owner,
    PaymentId, PaymentOutcome, Qualified, Quantity, Reason, Reference, RefundId, ReturnRequest, Reverse,
    RowKey, Seq, SourcedLine, StoreEvent, StoreId, SubscriptionAction, SubscriptionId, TransferId, UtcMillis,
};

/// One line of a hold: a quantity of an item in a store.
#[derive(Debug, Clone, PartialEq, Eq, Hash, Encode, BorrowDecode, Serialize, Deserialize)]
pub struct Line {
    /// The store that has the goods.
    pub store: StoreId,
    /// The item that the line reserves, sells or releases.
    pub item: ItemId,
    /// The number of units that the line asks for.
    pub qty: Quantity,
}

/// The source of received goods.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Encode, BorrowDecode, Serialize, Deserialize)]
pub enum ReceiptKind {
    /// A delivery from a supplier.
    Delivery,
    /// A return from a customer.
    Return,
}

/// A requested change to the state. Every member applies the same commands in the same order.
#[derive(Debug, Clone, PartialEq, Eq, Encode, BorrowDecode, Serialize, Deserialize)]
pub enum Command {
    /// Only advances the clock. The leader proposes it when a hold is due to expire and the cluster is otherwise idle.
    Tick,
    /// Creates a stock row.
    CreateSku {
        /// The store in which to create the row.
        store: StoreId,
        /// The item whose stock the new row tracks.
        item: ItemId,
        /// The initial quantity on hand, which may be 0.
        opening: u64,
    },
    /// Reserves stock in a new hold. All lines are reserved or none, unless `allow_partial` is set.
    Reserve {
        /// The id of the new hold.
        hold: HoldId,
        /// The lines to reserve. Lines for the same row are merged before validation.
        lines: Vec<Line>,
        /// The hold's time to live, in milliseconds of cluster time. `None` means that it never expires.
        ttl_ms: Option<u64>,
        /// Whether to reserve as much of each line as is available instead of refusing the command.
        allow_partial: bool,
        /// The caller's label for the hold's owner, such as a cart id.
        owner: Option<Owner>,
    },
    /// Sells stock that a hold has reserved.
    Confirm {
        /// The hold whose reserved stock is sold.
        hold: HoldId,
        /// The lines to sell. `None` sells everything that is still reserved.
        lines: Option<Vec<Line>>,
        /// Whether an expired hold should reserve its stock again and sell it in the same step.
        reacquire: bool,
    },
    /// Makes stock that a hold has reserved available again.
    Release {
        /// The hold whose reserved stock is released.
        hold: HoldId,
        /// The lines to release. `None` releases everything that is still reserved.
        lines: Option<Vec<Line>>,
        /// A free-text reason for the release.
        reason: Option<Reason>,
    },
    /// Moves a hold's deadline to `ttl_ms` from now. It never moves the deadline earlier.
    Extend {
        /// The hold whose deadline is extended.
        hold: HoldId,
        /// The new time to live, in milliseconds of cluster time from now.
        ttl_ms: u64,
    },
    /// Corrects a row's available quantity, up or down.
    Adjust {
        /// The store whose stock is adjusted.
        store: StoreId,
        /// The item whose stock is adjusted.
        item: ItemId,
        /// The number of units to add, or to remove if negative. It must not be 0.
        delta: i64,
        /// A free-text reason for the adjustment.
        reason: Reason,
        /// A reference to the external document behind the adjustment.
        reference: Option<Reference>,
        /// If set, the command is refused unless the row has this version.
        expected_version: Option<u64>,
    },
    /// Sets a row's on-hand quantity from a stock count.
    Count {
        /// The store in which the count was taken.
        store: StoreId,
        /// The item that was counted.
        item: ItemId,
        /// The number of units that were physically present.
        counted: u64,
        /// The ledger position at which the stock count was taken. `None` means that the count applies to the current stock.
        as_of: Option<CountBasis>,
        /// A free-text reason for the count.
        reason: Option<Reason>,
        /// A reference to the external document behind the count.
        reference: Option<Reference>,
        /// The event id and time that the store reported. The id deduplicates retries, so the count is applied only once.
        event: Option<Event>,
    },
    /// Records a sale that has already happened in a store.
    RecordSale {
        /// The store in which the sale happened.
        store: StoreId,
        /// The item that was sold.
        item: ItemId,
        /// The number of units sold.
        qty: Quantity,
        /// A free-text note on the sale, such as its reason or location.
        reason: Option<Reason>,
        /// A related document, such as a receipt.
        reference: Option<Reference>,
        /// The event id and time that the store reported. The id deduplicates retries, so the sale is applied only once.
        event: Option<Event>,
    },
    /// Records goods that have already arrived in a store.
    Receive {
        /// The store at which the goods arrived.
        store: StoreId,
        /// The item that arrived.
        item: ItemId,
        /// The number of units received.
        qty: Quantity,
        /// Whether the goods are a supplier's delivery or a customer's return.
        kind: ReceiptKind,
        /// A free-text reason for the receipt.
        reason: Option<Reason>,
        /// A related document, such as a delivery note.
        reference: Option<Reference>,
        /// The event id and time that the store reported. The id deduplicates retries, so the receipt is applied only once.
        event: Option<Event>,
    },
    /// Sends goods from one store to another.
    Transfer {
        /// The id of the new transfer.
        transfer: TransferId,
        /// The item to send.
        item: ItemId,
        /// The source store.
        from: StoreId,
        /// The destination store.
        to: StoreId,
        /// The number of units to send.
        qty: Quantity,
        /// Whether this command also records the arrival at the destination, so that the goods are never in transit.
        at_once: bool,
        /// A free-text reason for the transfer.
        reason: Option<Reason>,
        /// A reference to the external document behind the transfer.
        reference: Option<Reference>,
    },
    /// Books the arrival of all or part of a transfer.
    ReceiveTransfer {
        /// The transfer whose goods have arrived.
        transfer: TransferId,
        /// The number of units that arrived. `None` means everything that is still in transit.
        qty: Option<Quantity>,
    },
    /// Ends a transfer whose remaining units will never arrive, and books them as a shortfall.
    CloseTransfer {
        /// The transfer to close.
        transfer: TransferId,
        /// The reason for the shortfall.
        reason: Reason,
    },
    /// Cancels a transfer of which nothing has arrived. The goods return to the source store.
    CancelTransfer {
        /// The transfer to cancel.
        transfer: TransferId,
        /// A free-text reason for the cancellation.
        reason: Option<Reason>,
    },
    /// Creates or changes an order. An order and its hold change atomically.
    Order {
        /// The id of the order to create or change.
        order: OrderId,
        /// The operation to perform on the order.
        action: OrderAction,
    },
    /// Changes a row's safety stock or backorder limit.
    SetPolicy {
        /// The store of the row whose policy changes.
        store: StoreId,
        /// The item of the row whose policy changes.
        item: ItemId,
        /// The number of units that holds may not reserve. `None` leaves it unchanged.
        safety_stock: Option<u64>,
        /// The number of units that may be sold before they are in stock. `None` leaves it unchanged.
        backorder_limit: Option<u64>,
        /// If set, the command is refused unless the row has this version.
        expected_version: Option<u64>,
    },
    /// Retires a row, so that it accepts no new holds, and optionally removes it.
    RetireSku {
        /// The store of the row to retire.
        store: StoreId,
        /// The item of the row to retire.
        item: ItemId,
        /// Whether to remove the row as well. The row must be empty.
        remove: bool,
    },
    /// Creates a webhook subscription, rotates its secret, or deletes it.
    Subscription {
        /// The id of the subscription to create, change or delete.
        subscription: SubscriptionId,
        /// The operation to perform on the subscription.
        action: SubscriptionAction,
    },
    /// Stores, requeues or deletes a dead letter.
    DeadLetter {
        /// The id of the dead letter to store, requeue or delete.
        letter: DeadLetterId,
        /// The operation to perform on the dead letter.
        action: LetterAction,
    },
    /// Changes replicated settings: the limits and retention windows that affect outcomes.
    Configure {
        /// The changes, which are applied atomically.
        changes: Vec<ConfigChange>,
    },
    /// Deletes the ledger records before `before` on every member.
    TrimLedger {
        /// The sequence number of the oldest ledger record to keep.
        before: Seq,
    },
    /// Raises the model version, which selects the rules that the state machine applies. The leader proposes this command once
    /// every member supports the new version.
    RaiseModelVersion {
        /// The model version to switch to.
        to: u32,
    },
    /// Creates or revokes an API key.
    ApiKey {
        /// The key's name, which is recorded as the actor of its requests.
        name: Actor,
        /// Whether to create or revoke the key.
        action: ApiKeyAction,
    },
    /// Records a sale, receipt or count, in the encoding that model version 3 adds. Build one with [`Fact::into_command`].
    Fact(Box<Fact>),
    /// Reactivates a retired row, so that it accepts new holds again.
    ReactivateSku {
        /// The store of the row to reactivate.
        store: StoreId,
        /// The item of the row to reactivate.
        item: ItemId,
    },
    /// Like `Reserve`, but a line may name a group of stores.
    ReserveSourced {
        /// The id of the new hold.
        hold: HoldId,
        /// The lines to bind to rows and reserve.
        lines: Vec<SourcedLine>,
        /// The hold's time to live, in milliseconds of cluster time. `None` means that it never expires.
        ttl_ms: Option<u64>,
        /// Whether to reserve as much of each line as is available instead of refusing the command.
        allow_partial: bool,
        /// The caller's label for the hold's owner, such as a cart id.
        owner: Option<Owner>,
    },
    /// Replaces what an open hold reserves, all or nothing. The hold keeps its id and deadline, and its own units count as available.
    ReplaceHoldLines {
        /// The hold whose lines are replaced.
        hold: HoldId,
        /// The lines that the hold reserves afterwards.
        lines: Vec<SourcedLine>,
    },
    /// Takes units off sale in a new hold without a deadline. It is never refused for lack of stock.
    Block {
        /// The id of the new hold.
        hold: HoldId,
        /// The units to block.
        lines: Vec<Line>,
        /// Why the units must not be sold, such as "damaged".
        reason: Reason,
        /// A reference to the external document behind the block, such as a recall notice.
        reference: Option<Reference>,
    },
    /// Ends all or part of a block.
    Unblock {
        /// The block.
        hold: HoldId,
        /// The units to end. `None` means all that are still blocked.
        lines: Option<Vec<Line>>,
        /// Whether the units leave the on-hand quantity. Otherwise they become sellable.
        write_off: bool,
        /// A free-text reason. `None` repeats the reason of the block on a write-off.
        reason: Option<Reason>,
        /// A reference to the external document behind the change.
        reference: Option<Reference>,
    },
    /// Starts a transfer with an expected arrival, or announces a supplier's delivery. The transfer commands end both.
    Ship {
        /// The id of the new transfer.
        transfer: TransferId,
        /// The item to send.
        item: ItemId,
        /// The source store or the supplier.
        from: Box<Origin>,
        /// The destination store.
        to: StoreId,
        /// The number of units to send.
        qty: Quantity,
        /// When the goods are expected.
        expected_at: Option<UtcMillis>,
        /// A free-text reason for the transfer.
        reason: Option<Reason>,
        /// A reference to the external document behind the transfer, such as a purchase order.
        reference: Option<Reference>,
    },
    /// Like `SetPolicy`, and also sets or removes the row's low-stock level.
    SetLowStock {
        /// The store of the row whose policy changes.
        store: StoreId,
        /// The item of the row whose policy changes.
        item: ItemId,
        /// The sellable quantity at or below which the row is low on stock. `None` removes the level.
        low_stock_at: Option<u64>,
        /// The number of units that holds may not reserve. `None` leaves it unchanged.
        safety_stock: Option<u64>,
        /// The number of units that may be sold before they are in stock. `None` leaves it unchanged.
        backorder_limit: Option<u64>,
        /// If set, the command is refused unless the row has this version.
        expected_version: Option<u64>,
    },
    /// Creates or replaces a group of stores. Holds that were sourced from it keep their rows.
    SetGroup {
        /// The id of the group.
        group: GroupId,
        /// The stores in order of preference. A repeated store keeps its first position.
        stores: Vec<StoreId>,
    },
    /// Deletes a group of stores.
    DeleteGroup {
        /// The id of the group.
        group: GroupId,
    },
    /// Makes the requests that follow it in the entry one transaction: if any is refused, none has an effect. It is a marker and not
    /// a container, so that each command keeps its own idempotency key and reply, and no decoder recurses.
    Atomic {
        /// The number of requests in the transaction.
        commands: u32,
    },
    /// Carries the leader's archive look-up for the other requests of its entry. The leader adds it as the last request, and
    /// clients cannot send it. If it is outdated, every request of the entry gets [`crate::Refusal::StaleLookup`].
    ArchiveLookup(ArchiveLookup),
    /// Forgets the oldest archived records. The leader proposes it once they are past their retention.
    TrimArchive {
        /// The oldest position to keep.
        before: Seq,
    },
    /// Another command with the options and guards of model version 7. See [`Command::with_options`] and [`Command::plain`].
    Qualified(Box<Qualified>),
    /// Says that a movement never happened. Build one with [`Reverse::command`].
    Reverse(Box<Reverse>),
    /// Records a store event that refers to an order, a transfer, a block or another event.
    StoreEvent(Box<StoreEvent>),
    /// Creates or replaces an item's catalog entry.
    PutCatalogItem(Box<CatalogItem>),
    /// Deletes an item's catalog entry. Its rows stay.
    DeleteCatalogItem {
        /// The item whose entry is deleted.
        item: ItemId,
    },
    /// Changes when the goods of an open transfer or delivery are expected.
    Reschedule {
        /// The transfer or expected delivery.
        transfer: TransferId,
        /// The new time. With `None`, the goods are undated, and cannot be pre-ordered.
        expected_at: Option<UtcMillis>,
    },
    /// Reports how far a store's events have been delivered.
    Heartbeat(Box<crate::Heartbeat>),
    /// Forgets a store's heartbeats, so that it is not silent until it sends another.
    StopMonitoring {
        /// The store that is no longer monitored.
        store: StoreId,
    },
    /// Opens, tallies, posts or cancels a stocktake.
    Stocktake {
        /// The stocktake.
        stocktake: crate::StocktakeId,
        /// What to do with it.
        action: crate::StocktakeAction,
    },
    /// Creates or redeems the enrolment of a device.
    Enrolment {
        /// The name of the device's API key.
        name: Actor,
        /// What to do with it.
        action: Box<crate::EnrolmentAction>,
    },
    /// A command of model version 8 or later.
    Action(Box<crate::Action>),
}

/// An operation on an order.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum OrderAction {
    /// Creates the order and reserves all its lines.
    Place {
        /// The id of the new hold that reserves the order's goods.
        hold: HoldId,
        /// The ordered lines. Lines for the same row are merged before validation.
        lines: Vec<Line>,
        /// How long the buyer has to pay, in milliseconds of cluster time. `None` means that the order never expires.
        ttl_ms: Option<u64>,
        /// The caller's label for the order's owner.
        owner: Option<Owner>,
        /// An external reference, such as a customer number.
        reference: Option<Reference>,
    },
    /// Replaces all of the order's lines atomically. Stock that the order already reserves counts as available to it.
    /// After the payment of a deferred order, this moves its open units to other stores.
    ReplaceLines {
        /// The id of the replacement hold, which inherits the old hold's deadline.
        hold: HoldId,
        /// The lines that replace the order's current lines.
        lines: Vec<Line>,
    },
    /// Reports the result of a payment attempt.
    Pay {
        /// The id that the payment provider assigned to the payment.
        payment: PaymentId,
        /// Whether the payment succeeded.
        outcome: PaymentOutcome,
        /// The amount of the payment.
        amount: Option<Amount>,
        /// Whether an expired order should reserve its stock again and sell it in the same step.
        reacquire: bool,
    },
    /// Cancels an unpaid order, or the open units of a paid order with deferred fulfillment.
    Cancel {
        /// A free-text reason for the cancellation.
        reason: Option<Reason>,
    },
    /// Records the refund of a payment that succeeded but for which the order's goods could not be sold.
    Refund {
        /// The id of the payment that was refunded.
        payment: PaymentId,
    },
    /// Creates an order with deferred fulfillment, with lines from groups, or from a cart.
    Checkout(Box<Checkout>),
    /// Like `ReplaceLines`, but a line may name a group of stores.
    ReplaceSourced {
        /// The id of the replacement hold.
        hold: HoldId,
        /// The lines that replace the order's open lines.
        lines: Vec<SourcedLine>,
    },
    /// Like `Pay`, but sells nothing if the order's lines were replaced after the buyer saw them.
    PayForHold {
        /// The hold that the order had when the buyer agreed to pay.
        hold: HoldId,
        /// The id that the payment provider assigned to the payment.
        payment: PaymentId,
        /// Whether the payment succeeded.
        outcome: PaymentOutcome,
        /// The amount of the payment.
        amount: Option<Amount>,
        /// Whether an expired order should reserve its stock again in the same step.
        reacquire: bool,
    },
    /// Moves an unpaid order's deadline to `ttl_ms` from now. It never moves the deadline earlier.
    Extend {
        /// The new time to live, in milliseconds of cluster time from now.
        ttl_ms: u64,
    },
    /// Records that committed units of a paid order have left their stores.
    Fulfil {
        /// The caller's id for the fulfillment, which makes retries idempotent.
        fulfillment: FulfillmentId,
        /// The units that left. `None` means all open units.
        lines: Option<Vec<Line>>,
    },
    /// Releases committed units of a paid order, and records a refund for them.
    CancelLines {
        /// The id of the refund, which makes retries idempotent. With `None`, the state machine derives one from the order's id.
        refund: Option<RefundId>,
        /// The units to cancel. `None` means all open units.
        lines: Option<Vec<Line>>,
        /// The amount to refund. With `None`, cancelling a whole order refunds the payment's amount.
        amount: Option<Amount>,
        /// A free-text reason for the cancellation.
        reason: Option<Reason>,
    },
    /// Records that the refund for cancelled units has been paid.
    RefundLines {
        /// The refund that was paid.
        refund: RefundId,
    },
    /// Takes back units that have left with the order.
    Return(Box<ReturnRequest>),
    /// Commits the units of a deferred order without a payment. A later payment is accepted.
    Commit,
    /// Substitutes, adds or removes open units.
    Edit(Box<EditRequest>),
    /// Says how many open units are set aside. Rows that it does not name keep their picks.
    Pick {
        /// The picked units of each row, in total. `None` means all open units.
        lines: Option<Vec<Line>>,
        /// The rows on which nothing is picked any more.
        cleared: Vec<RowKey>,
    },
    /// Moves the unpicked units on oversold rows to other stores, as far as the order allows it. Otherwise it changes nothing.
    Reroute {
        /// The id of the replacement hold.
        hold: HoldId,
    },
}

/// The ledger position at which a stock count was taken. Before model version 3, the leader fills in `on_hand` from the ledger.
/// From version 3 on, the leader attaches a [`crate::CountLookup`] to the command instead.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, BorrowDecode, Serialize, Deserialize)]
pub struct CountBasis {
    /// The sequence number of the last stock movement that the counted quantity can include.
    pub seq: Seq,
    /// The row's on-hand quantity immediately after movement `seq`, or `None` if the row did not exist then.
    pub on_hand: Option<i64>,
}

/// The id and time that a store assigned to a sale, receipt or count. The id makes retries idempotent.
#[derive(Debug, Clone, PartialEq, Eq, Encode, BorrowDecode, Serialize, Deserialize)]
pub struct Event {
    /// The id that the store assigned to this event. It is unique within the store, and a retry must reuse it.
    pub id: EventId,
    /// When the event occurred, by the store's clock.
    pub occurred_at: UtcMillis,
}
