//! The wire forms from model version 8 on. A new command is appended here, with its model version and its conversion.

use serde::{Deserialize, Serialize};

use crate::commands::catalog::end_launch::EndLaunch;
use crate::commands::catalog::set_launch::SetLaunch;
use crate::commands::catalog::set_scale_labels::SetScaleLabels;
use crate::commands::catalog::set_stop_sale::SetStopSale;
use crate::commands::keys::expire_secrets::ExpireSecrets;
use crate::commands::keys::rotate::RotateKey;
use crate::commands::lots::carry::CarryLots;
use crate::commands::lots::set_stop_sale::SetLotStopSale;
use crate::commands::merging::merge::MergeItem;
use crate::commands::periods::advance::AdvancePeriod;
use crate::commands::periods::close::ClosePeriod;
use crate::commands::periods::reopen::ReopenPeriod;
use crate::commands::periods::set_time_zone::SetTimeZone;
use crate::commands::refunds::charge_back::ChargeBack;
use crate::commands::refunds::dismiss::DismissRefund;
use crate::commands::refunds::release::ReleaseRefund;
use crate::commands::refunds::request::{RefundRequest, RequestRefund};
use crate::commands::refunds::reverse_chargeback::ReverseChargeback;
use crate::commands::rows::agree::Agree;
use crate::commands::rows::withdraw_agreement::WithdrawAgreement;
use crate::commands::stores::delete::DeleteStore;
use crate::commands::stores::pause_write_back::PauseWriteBack;
use crate::commands::stores::put::PutStore;
use crate::commands::transfers::amend::AmendDelivery;
use crate::commands::transfers::ship_request::ShipRequest;
use crate::commands::{Handler, RowName};
use crate::{
    Actor, AgreedRows, Amount, Command, CommandOptions, ItemId, Merge, OrderId, Owed, PaymentId,
    PeriodAction, Quantity, Reason, RefundId, RunId, ScaleLabel, SecretHash, StoreChange, StoreId,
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
    /// Sets the chain's time zone, by its IANA name.
    SetTimeZone(crate::Reference),
    /// Closes or reopens a period.
    Period(PeriodAction),
    /// Recalls one lot of an item in every store, or ends its recall.
    SetLotStopSale {
        /// The item, which has a catalog entry or a row.
        item: ItemId,
        /// The lot, which need not have arrived yet.
        code: crate::LotCode,
        /// Why it must not be sold. `None` resumes its sale.
        reason: Option<Reason>,
    },
    /// Writes a row's lots into the ledger again. The leader sends it before a trim.
    CarryLots {
        /// The row.
        row: crate::RowKey,
        /// The last ledger record that the figures include.
        as_of: crate::Seq,
        /// The figures, which `apply` does not read.
        figures: crate::LetterBody,
    },
}

impl From<Action> for Command {
    fn from(action: Action) -> Self {
        Self::Action(Box::new(action))
    }
}

/// The options that an action keeps. [`Command::with_options`] drops the others.
pub(super) enum Accepts {
    /// All options if its target is an order or a transfer, and otherwise none.
    ByTarget,
    /// `if_record_version`, which is a request's `ifVersion` for a record that stores no version.
    RecordVersion,
    TaggedOptions,
}

impl Action {
    pub(super) const fn accepts(&self) -> Accepts {
        match self {
            Self::Refund { .. }
            | Self::Chargeback { .. }
            | Self::ReverseChargeback { .. }
            | Self::ReleaseRefund { .. }
            | Self::DismissRefund { .. }
            | Self::AmendDelivery { .. }
            | Self::ShipRequest { .. }
            | Self::RotateKey { .. }
            | Self::ExpireSecrets { .. }
            | Self::Agree(_)
            | Self::WithdrawAgreement { .. }
            | Self::SetTimeZone(_)
            | Self::Period(_)
            | Self::SetLotStopSale { .. }
            | Self::CarryLots { .. }
            | Self::PauseWriteBack { .. } => Accepts::ByTarget,
            Self::SetLaunch { .. }
            | Self::EndLaunch { .. }
            | Self::PutStore { .. }
            | Self::DeleteStore { .. }
            | Self::SetScaleLabels { .. } => Accepts::RecordVersion,
            Self::Merge(_) | Self::SetStopSale { .. } => Accepts::TaggedOptions,
        }
    }

    pub(super) const fn model_version(&self) -> u32 {
        match self {
            Self::Refund { .. }
            | Self::Chargeback { .. }
            | Self::AmendDelivery { .. }
            | Self::Merge(_)
            | Self::SetScaleLabels { .. } => 8,
            Self::RotateKey { .. }
            | Self::ExpireSecrets { .. }
            | Self::ReleaseRefund { .. }
            | Self::DismissRefund { .. }
            | Self::ReverseChargeback { .. }
            | Self::Agree(_)
            | Self::WithdrawAgreement { .. }
            | Self::PauseWriteBack { .. }
            | Self::PutStore { .. }
            | Self::DeleteStore { .. }
            | Self::SetStopSale { .. }
            | Self::ShipRequest { .. } => 9,
            Self::SetLaunch { .. } | Self::EndLaunch { .. } => 10,
            Self::SetTimeZone(_) | Self::Period(_) | Self::SetLotStopSale { .. } | Self::CarryLots { .. } => {
                11
            }
        }
    }

    /// The part of [`Command::convert`] for an action.
    #[inline]
    pub(super) fn convert<'a, R>(
        &'a self,
        options: &'a CommandOptions,
        run: impl FnOnce(&dyn Handler<'a>) -> R,
    ) -> R {
        match *self {
            Self::Refund { order, refund: ref id, amount, ref payment, ref reason } => {
                let refund =
                    RefundRequest { id, amount, payment: payment.as_ref(), is_paid: options.tagged.paid };
                run(&RequestRefund { order, refund, reason: reason.as_ref() })
            }
            Self::Chargeback { order, ref payment } => run(&ChargeBack { order, payment }),
            Self::ReverseChargeback { order, ref payment } => run(&ReverseChargeback { order, payment }),
            Self::ReleaseRefund { order, refund: ref owed, amount } => {
                run(&ReleaseRefund { order, owed, amount })
            }
            Self::DismissRefund { order, refund: ref owed } => run(&DismissRefund { order, owed }),
            Self::AmendDelivery { transfer, qty, expected_at } => run(&AmendDelivery {
                transfer,
                qty: (!options.tagged.keeps_qty).then_some(qty.get()),
                expected_at,
                cost: options.tagged.cost,
                conditions: options.conditions(),
            }),
            Self::ShipRequest { transfer, qty } => run(&ShipRequest { transfer, qty }),
            Self::Merge(ref merge) => run(&MergeItem { merge, if_version: options.tagged.if_version }),
            Self::SetScaleLabels { ref rules } => run(&SetScaleLabels { rules }),
            Self::SetStopSale { ref item, ref reason } => run(&SetStopSale { item, reason: reason.as_ref() }),
            Self::SetLaunch { ref item, starts_at, limit_per_owner } => {
                run(&SetLaunch { item, starts_at, limit_per_owner })
            }
            Self::EndLaunch { ref item } => run(&EndLaunch { item }),
            Self::RotateKey { ref name, secret, overlap_ms } => run(&RotateKey { name, secret, overlap_ms }),
            Self::ExpireSecrets { ref name, number } => run(&ExpireSecrets { name, number }),
            Self::Agree(ref rows) => run(&Agree { rows }),
            Self::WithdrawAgreement { run: id, ref store, ref items } => {
                run(&WithdrawAgreement { run: id, store, items })
            }
            Self::PauseWriteBack { ref store, paused } => run(&PauseWriteBack { store, paused }),
            Self::PutStore { ref store, ref change } => run(&PutStore { store, change }),
            Self::DeleteStore { ref store } => run(&DeleteStore { store }),
            Self::SetLotStopSale { ref item, ref code, ref reason } => {
                run(&SetLotStopSale { item, code, reason: reason.as_ref() })
            }
            Self::CarryLots { ref row, as_of, ref figures } => {
                run(&CarryLots { row: RowName { store: &row.store, item: &row.item }, as_of, figures })
            }
            Self::SetTimeZone(ref name) => run(&SetTimeZone { name }),
            Self::Period(PeriodAction::Close { through, accepts_loss, ref bounds }) => {
                run(&ClosePeriod { through, accepts_loss, bounds: bounds.as_ref() })
            }
            Self::Period(PeriodAction::Reopen { through }) => run(&ReopenPeriod { through }),
            Self::Period(PeriodAction::Advance { close, ref step }) => run(&AdvancePeriod { close, step }),
        }
    }
}
