//! The commands from model version 8 on. Each has one wire form, so it is its own operation, and this file says all that other
//! components need to know about it. A later field is one of the [`crate::TaggedOptions`].

use serde::{Deserialize, Serialize};

use crate::{
    Actor, AgreedRows, Amount, Command, Effect, ItemId, Merge, OrderId, Owed, PaymentId, Properties,
    Quantity, Reason, RefundId, Role, RunId, ScaleLabel, SecretHash, StoreChange, StoreId, Target,
    TransferId, UtcMillis,
};

/// A command of model version 8 or later. It converts into a [`Command`].
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub enum Action {
    /// Makes a refund due, whatever the state of its order. No goods move.
    Refund {
        /// The order.
        order: OrderId,
        /// The caller's id for the refund, which makes retries idempotent.
        refund: RefundId,
        /// What the buyer gets back, which is more than 0.
        amount: Amount,
        /// The payment to refund. With `None`, the order's payments share the amount.
        payment: Option<PaymentId>,
        /// A free-text reason.
        reason: Option<Reason>,
    },
    /// Records that the buyer's bank has taken a payment back, and withdraws the refunds that are due from it.
    Chargeback {
        /// The order.
        order: OrderId,
        /// The payment.
        payment: PaymentId,
    },
    /// Changes the quantity of an open delivery from a supplier.
    AmendDelivery {
        /// The expected delivery.
        transfer: TransferId,
        /// The new total, which includes the units that have arrived.
        qty: Quantity,
        /// The new expected time, if that changes too.
        expected_at: Option<Option<UtcMillis>>,
    },
    /// Takes the next step in merging one item into another.
    Merge(Merge),
    /// Replaces the rules by which scale labels are read.
    SetScaleLabels {
        /// One rule for each prefix.
        rules: Vec<ScaleLabel>,
    },
    /// Gives an API key a new secret. The key keeps its name, and with it its idempotency keys.
    RotateKey {
        /// The key.
        name: Actor,
        /// The hash of the new secret.
        secret: SecretHash,
        /// How much longer the old secrets stay valid at most. It is capped at [`crate::MAX_OVERLAP_MS`].
        overlap_ms: u64,
    },
    /// Ends old secrets of an API key now. The newest always stays valid.
    ExpireSecrets {
        /// The key.
        name: Actor,
        /// The [`crate::KeySecret::number`] of the one to end. `None` ends all old ones.
        number: Option<u64>,
    },
    /// Makes a held refund due.
    ReleaseRefund {
        /// The order.
        order: OrderId,
        /// The held refund.
        refund: Owed,
        /// If set, refunds of this amount take its place. The order's payments share it.
        amount: Option<Amount>,
    },
    /// Decides that a held refund is not owed.
    DismissRefund {
        /// The order.
        order: OrderId,
        /// The held refund.
        refund: Owed,
    },
    /// Records that a dispute was won, so that the payment is back. The refunds that its chargeback withdrew are due again.
    ReverseChargeback {
        /// The order.
        order: OrderId,
        /// The payment.
        payment: PaymentId,
    },
    /// Records book entries that agree with the records, without a movement. Only the leader's look-up can say which do.
    Agree(AgreedRows),
    /// Withdraws the entries with which rows have agreed with a run, where they are the latest counts.
    WithdrawAgreement {
        /// The run.
        run: RunId,
        /// The store.
        store: StoreId,
        /// The rows' items. Only the first [`crate::MAX_AGREEMENT_ROWS`] are looked at.
        items: Vec<ItemId>,
    },
    /// Tells a store's agent to stop or resume writing balances to its till. It changes nothing for a store without heartbeats.
    PauseWriteBack {
        /// The store.
        store: StoreId,
        /// Whether write-back is paused from now on.
        paused: bool,
    },
    /// Creates or changes a store's record.
    PutStore {
        /// The store.
        store: StoreId,
        /// The fields that change.
        change: StoreChange,
    },
    /// Deletes a store's record. Its rows stay, and it is open.
    DeleteStore {
        /// The store.
        store: StoreId,
    },
    /// Stops or resumes the sale of an item and its kits in every store.
    SetStopSale {
        /// The item, which has a catalog entry or a row.
        item: ItemId,
        /// Why it must not be sold. `None` resumes its sale.
        reason: Option<Reason>,
    },
    /// Ships the units of a requested transfer, and frees those that it leaves.
    ShipRequest {
        /// The request.
        transfer: TransferId,
        /// The units that leave, or `None` for all that were requested. 0 cancels the request.
        qty: Option<u64>,
    },
    /// Begins an item's launch, or replaces its terms and keeps its counters.
    SetLaunch {
        /// The item, which has a catalog entry or a row.
        item: ItemId,
        /// Until this time, no cart or order can take units.
        starts_at: Option<UtcMillis>,
        /// The most units that one owner may hold and have bought.
        limit_per_owner: Option<Quantity>,
    },
    /// Ends an item's launch and its counters.
    EndLaunch {
        /// The item, which has a catalog entry or a row.
        item: ItemId,
    },
}

impl From<Action> for Command {
    fn from(action: Action) -> Self {
        Self::Action(Box::new(action))
    }
}

impl Action {
    pub(crate) const fn properties(&self) -> Properties<'_> {
        // Columns: role, target, effect, idempotent, model version.
        match *self {
            Self::Refund { order, .. } | Self::Chargeback { order, .. } => {
                Properties::new(Role::Sell, Target::Order(order), Effect::Updates, true, 8)
            }
            Self::ReleaseRefund { order, .. }
            | Self::DismissRefund { order, .. }
            | Self::ReverseChargeback { order, .. } => {
                Properties::new(Role::Sell, Target::Order(order), Effect::Updates, true, 9)
            }
            Self::Merge(_) => Properties {
                batchable: false,
                ..Properties::new(Role::Stock, Target::Cluster, Effect::Grows, false, 8)
            },
            Self::Agree(AgreedRows { ref store, .. }) | Self::WithdrawAgreement { ref store, .. } => {
                Properties {
                    batchable: false,
                    ..Properties::new(Role::Stock, Target::Store(store), Effect::Updates, true, 9)
                }
            }
            Self::PauseWriteBack { ref store, .. } => Properties {
                batchable: false,
                ..Properties::new(Role::Admin, Target::Store(store), Effect::Updates, false, 9)
            },
            Self::PutStore { ref store, .. } | Self::DeleteStore { ref store } => Properties {
                batchable: false,
                ..Properties::new(Role::Stock, Target::Store(store), Effect::Updates, false, 9)
            },
            // A recall must go through even while disk space is low.
            Self::SetStopSale { .. } => Properties {
                batchable: false,
                ..Properties::new(Role::Stock, Target::Cluster, Effect::Updates, false, 9)
            },
            Self::SetLaunch { .. } | Self::EndLaunch { .. } => Properties {
                batchable: false,
                ..Properties::new(Role::Stock, Target::Cluster, Effect::Updates, false, 10)
            },
            Self::ShipRequest { transfer, .. } => {
                Properties::new(Role::Stock, Target::Transfer(transfer), Effect::Updates, true, 9)
            }
            Self::SetScaleLabels { .. } => {
                Properties::new(Role::Stock, Target::Cluster, Effect::Updates, false, 8)
            }
            Self::RotateKey { ref name, .. } | Self::ExpireSecrets { ref name, .. } => Properties {
                batchable: false,
                ..Properties::new(Role::Admin, Target::ApiKey(name), Effect::Updates, false, 9)
            },
            Self::AmendDelivery { transfer, .. } => {
                Properties::new(Role::Stock, Target::Transfer(transfer), Effect::Updates, false, 8)
            }
        }
    }

    /// The payment and the refund that the action names.
    pub(crate) const fn ids(&self) -> (Option<&PaymentId>, Option<&RefundId>) {
        match self {
            Self::Refund { payment, refund, .. } => (payment.as_ref(), Some(refund)),
            Self::Chargeback { payment, .. } | Self::ReverseChargeback { payment, .. } => {
                (Some(payment), None)
            }
            Self::ReleaseRefund { refund, .. } | Self::DismissRefund { refund, .. } => match refund {
                Owed::Payment(payment) => (Some(payment), None),
                Owed::Refund(refund) => (None, Some(refund)),
            },
            Self::AmendDelivery { .. }
            | Self::Merge(_)
            | Self::RotateKey { .. }
            | Self::ExpireSecrets { .. }
            | Self::Agree(_)
            | Self::WithdrawAgreement { .. }
            | Self::PauseWriteBack { .. }
            | Self::PutStore { .. }
            | Self::DeleteStore { .. }
            | Self::SetStopSale { .. }
            | Self::SetLaunch { .. }
            | Self::EndLaunch { .. }
            | Self::ShipRequest { .. }
            | Self::SetScaleLabels { .. } => (None, None),
        }
    }

    /// The work of applying it, in reservations, besides that of changing its target once.
    pub(crate) const fn work(&self) -> u64 {
        match self {
            Self::Refund { .. }
            | Self::Chargeback { .. }
            | Self::AmendDelivery { .. }
            | Self::PutStore { .. }
            | Self::DeleteStore { .. }
            | Self::PauseWriteBack { .. } => 2,
            Self::ShipRequest { .. } => 4,
            // They index the entry again.
            Self::SetLaunch { .. } | Self::EndLaunch { .. } => crate::MAX_ITEM_PARTS as u64,
            // It books a movement in each store that has the item.
            Self::SetStopSale { .. } => crate::Caps::LATEST.group_stores as u64,
            Self::ReleaseRefund { .. } | Self::DismissRefund { .. } | Self::ReverseChargeback { .. } => 4,
            Self::SetScaleLabels { .. } => crate::MAX_SCALE_LABELS as u64,
            // The digest covers the key's stores.
            Self::RotateKey { .. } | Self::ExpireSecrets { .. } => crate::MAX_KEY_STORES as u64 / 10,
            // It may also have to forget as many rows of an old agreement.
            Self::Agree(rows) => (rows.slot_gaps.len() + crate::MAX_AGREEMENT_ROWS) as u64,
            Self::WithdrawAgreement { items, .. } => items.len() as u64,
            // No entry has room for two steps.
            Self::Merge(_) => crate::MAX_MERGED_RECORDS as u64 * 3,
        }
    }
}
