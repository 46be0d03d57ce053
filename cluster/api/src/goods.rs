//! Request bodies for commands that move goods and whose released body cannot gain a field, and for reversals.
//!
//! As in `cart`, each body converts to the released command whenever it uses nothing new, and takes over the released schema's name.

use holdfast_model::{
    Command, CommandOptions, HoldId, ItemId, Line, Quantity, Reason, Reference, Reverse, Seq, StoreId,
    TransferId,
};

use crate::macros::open_requests;
use crate::time::Timestamp;
use crate::{LineBody, lines_of};

open_requests! {
    /// Confirms all or part of a hold as sold.
    #[cfg_attr(feature = "openapi", schemars(rename = "ConfirmHold"))]
    HoldConfirmation {
        ;
        /// The lines to confirm. If absent, everything still reserved is confirmed.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        #[cfg_attr(feature = "openapi", schemars(length(min = 1)))]
        lines: Option<Vec<LineBody>>,
        /// If the hold has expired, try to reserve its stock again.
        #[serde(default)]
        reacquire: bool,
        /// When the goods left, in RFC 3339. With it, the sale is booked whatever the stock, even if the hold has expired.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        occurred_at: Option<Timestamp>,
        /// Whether the sale may take blocked units.
        #[serde(default, skip_serializing_if = "std::ops::Not::not")]
        force: bool,
    }

    /// Confirms a hold's line as sold. The store and item are in the path.
    #[cfg_attr(feature = "openapi", schemars(rename = "Confirm"))]
    LineConfirmation {
        /// The hold to confirm.
        hold_id: HoldId,
        ;
        /// The quantity to confirm. If absent, the whole hold is confirmed.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        qty: Option<Quantity>,
        /// If the hold has expired, try to reserve its stock again.
        #[serde(default)]
        reacquire: bool,
        /// When the goods left, in RFC 3339. With it, the sale is booked whatever the stock, even if the hold has expired.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        occurred_at: Option<Timestamp>,
        /// Whether the sale may take blocked units.
        #[serde(default, skip_serializing_if = "std::ops::Not::not")]
        force: bool,
    }

    /// Adjusts a row's available stock.
    #[cfg_attr(feature = "openapi", schemars(rename = "Adjust"))]
    Adjustment {
        /// The number of units to add, or to remove if negative. It must not be 0.
        #[cfg_attr(feature = "openapi", schemars(range(min = -crate::openapi::MAX_DELTA, max = crate::openapi::MAX_DELTA), extend("not" = {"const": 0})))]
        delta: i64,
        /// A free-text reason.
        reason: Reason,
        ;
        /// An external reference, such as a document number.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        reference: Option<Reference>,
        /// If given, the request is refused unless the row is at this version.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        expected_version: Option<u64>,
        /// When the goods were lost or found, in RFC 3339. With it, the available quantity may fall below zero.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        occurred_at: Option<Timestamp>,
    }

    /// Records the receipt of a transfer at its destination.
    #[cfg_attr(feature = "openapi", schemars(rename = "ReceiveTransfer"))]
    TransferReceipt {
        ;
        /// The quantity received. Defaults to everything still in transit.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        qty: Option<Quantity>,
        /// When the goods arrived, in RFC 3339.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        occurred_at: Option<Timestamp>,
        /// If given, the request is refused unless this many units are in transit.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        if_open_qty: Option<u64>,
    }

    /// Closes a transfer whose remaining units will not arrive.
    #[cfg_attr(feature = "openapi", schemars(rename = "Close"))]
    TransferClosure {
        /// The reason for the shortfall.
        reason: Reason,
        ;
        /// If given, the request is refused unless this many units are in transit.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        if_open_qty: Option<u64>,
    }

    /// Cancels a transfer.
    #[cfg_attr(feature = "openapi", schemars(rename = "Cancel"))]
    TransferCancellation {
        ;
        /// A free-text reason.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        reason: Option<Reason>,
        /// When the goods were back in the source store, in RFC 3339.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        occurred_at: Option<Timestamp>,
    }

    /// Says that a movement never happened.
    NewReversal {
        /// Why the movement is reversed. A request that repeats the reason is a retry.
        reason: Reason,
        ;
    }
}

/// The options of a command whose goods moved at a stated time, if there is one.
pub(crate) fn dated(occurred_at: Option<Timestamp>) -> CommandOptions {
    let mut options = CommandOptions::default();
    options.occurred_at = occurred_at.map(Timestamp::get);
    options
}

/// `options` with the caller's conditions.
pub(crate) const fn only_if(
    mut options: CommandOptions,
    hold: Option<HoldId>,
    open_qty: Option<u64>,
) -> CommandOptions {
    (options.if_hold, options.if_open_qty) = (hold, open_qty);
    options
}

impl HoldConfirmation {
    /// Converts the body into its command.
    #[must_use]
    pub fn into_command(self, hold: HoldId) -> Command {
        let mut options = dated(self.occurred_at);
        options.force = self.force;
        Command::Confirm { hold, lines: self.lines.map(lines_of), reacquire: self.reacquire }
            .with_options(options)
    }
}

impl LineConfirmation {
    /// Converts the body into its command. Without a `qty`, that command does not name the row.
    #[must_use]
    pub fn into_command(self, store: StoreId, item: ItemId) -> Command {
        let mut options = dated(self.occurred_at);
        options.force = self.force;
        let lines = self.qty.map(|qty| vec![Line { store, item, qty }]);
        Command::Confirm { hold: self.hold_id, lines, reacquire: self.reacquire }.with_options(options)
    }
}

impl Adjustment {
    /// Converts the body into its command.
    #[must_use]
    pub fn into_command(self, store: StoreId, item: ItemId) -> Command {
        let Self { delta, reason, reference, expected_version, occurred_at } = self;
        Command::Adjust { store, item, delta, reason, reference, expected_version }
            .with_options(dated(occurred_at))
    }
}

impl TransferReceipt {
    /// Converts the body into its command.
    #[must_use]
    pub fn into_command(self, transfer: TransferId) -> Command {
        let options = only_if(dated(self.occurred_at), None, self.if_open_qty);
        Command::ReceiveTransfer { transfer, qty: self.qty }.with_options(options)
    }
}

impl TransferClosure {
    /// Converts the body into its command.
    #[must_use]
    pub fn into_command(self, transfer: TransferId) -> Command {
        let options = only_if(CommandOptions::default(), None, self.if_open_qty);
        Command::CloseTransfer { transfer, reason: self.reason }.with_options(options)
    }
}

impl TransferCancellation {
    /// Converts the body into its command.
    #[must_use]
    pub fn into_command(self, transfer: TransferId) -> Command {
        Command::CancelTransfer { transfer, reason: self.reason }.with_options(dated(self.occurred_at))
    }
}

impl NewReversal {
    /// Converts the body into the command that reverses the ledger record `seq`.
    #[must_use]
    pub fn into_command(self, seq: u64) -> Command {
        Reverse::command(Seq(seq), self.reason)
    }
}
