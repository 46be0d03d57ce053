//! Request bodies that change what an order owes, and move no goods.

use holdfast_model::{Action, Amount, Command, Currency, OrderId, Owed, PaymentId, Reason, RefundId};

use super::requests::amount_of;
use crate::wire::macros::open_requests;

open_requests! {
    /// Makes a refund due, or records one that was paid already, in any state of the order.
    NewRefund {
        /// The refund's id, unique within the order, which makes retries idempotent.
        refund_id: RefundId,
        /// The amount to refund, in minor units.
        #[cfg_attr(feature = "openapi", schemars(range(min = 1, max = crate::openapi::MAX_TOTAL)))]
        amount_minor: u64,
        /// The currency of the amount.
        currency: Currency,
        ;
        /// The payment to refund. Without it, the order's payments share the amount.
        payment_id?: Option<PaymentId>,
        /// A free-text reason.
        reason?: Option<Reason>,
        /// Whether the payment provider has paid the refund already. It is then never due.
        paid?: bool,
        /// If given, the request is refused unless this is still the order's `version`.
        if_version?: Option<u64>,
    }

    /// Records that the buyer's bank has taken a payment back. The refunds that are due from it are withdrawn.
    NewChargeback {
        /// The payment provider's id for the payment.
        payment_id: PaymentId,
        ;
        /// If given, the request is refused unless this is still the order's `version`.
        if_version?: Option<u64>,
    }

    /// Records that a dispute was won. The refunds that its chargeback withdrew become due again.
    ChargebackReversal {
        /// The payment that was charged back.
        payment_id: PaymentId,
        ;
        /// If given, the request is refused unless this is still the order's `version`.
        if_version?: Option<u64>,
    }

    /// Makes a held or dismissed refund due. Exactly one of `refundId` and `paymentId` is required.
    RefundRelease {
        ;
        /// One of the order's `heldRefunds`.
        refund_id?: Option<RefundId>,
        /// A deposit that is held as a whole, and so has no `refundId`.
        payment_id?: Option<PaymentId>,
        /// The amount to refund in its place, in minor units. It requires `currency`.
        #[cfg_attr(feature = "openapi", schemars(range(min = 1, max = crate::openapi::MAX_TOTAL)))]
        amount_minor?: Option<u64>,
        /// The currency of the amount.
        currency?: Option<Currency>,
        /// If given, the request is refused unless this is still the order's `version`.
        if_version?: Option<u64>,
    }

    /// Withdraws a refund that is held or due, because it is not owed. Exactly one of `refundId` and `paymentId` is required.
    RefundDismissal {
        ;
        /// One of the order's `heldRefunds` or `refunds`.
        refund_id?: Option<RefundId>,
        /// A payment that is held or due as a whole, and so has no `refundId`.
        payment_id?: Option<PaymentId>,
        /// If given, the request is refused unless this is still the order's `version`.
        if_version?: Option<u64>,
    }
}

impl NewRefund {
    /// Converts the body into its command.
    ///
    /// # Errors
    /// If the amount is 0 or too large.
    pub fn into_command(self, order: OrderId) -> Result<Command, String> {
        if self.amount_minor == 0 {
            return Err("amountMinor must be at least 1".to_owned());
        }
        let amount = Amount::new(self.amount_minor, self.currency).map_err(|error| error.to_string())?;
        let Self { refund_id: refund, payment_id: payment, reason, .. } = self;
        Ok(Command::from(Action::Refund { order, refund, amount, payment, reason })
            .with_tagged(|tagged| (tagged.if_version, tagged.paid) = (self.if_version, self.paid)))
    }
}

impl NewChargeback {
    /// Converts the body into its command.
    #[must_use]
    pub fn into_command(self, order: OrderId) -> Command {
        Command::from(Action::Chargeback { order, payment: self.payment_id })
            .with_tagged(|tagged| tagged.if_version = self.if_version)
    }
}

impl ChargebackReversal {
    /// Converts the body into its command.
    #[must_use]
    pub fn into_command(self, order: OrderId) -> Command {
        Command::from(Action::ReverseChargeback { order, payment: self.payment_id })
            .with_tagged(|tagged| tagged.if_version = self.if_version)
    }
}

impl RefundRelease {
    /// Converts the body into its command.
    ///
    /// # Errors
    /// If it has both ids or neither, or its amount is invalid.
    pub fn into_command(self, order: OrderId) -> Result<Command, String> {
        if self.amount_minor == Some(0) {
            return Err("amountMinor must be at least 1; to refund nothing, dismiss the refund".to_owned());
        }
        let refund = held_refund(self.refund_id, self.payment_id)?;
        let amount = amount_of(self.amount_minor, self.currency)?;
        Ok(Command::from(Action::ReleaseRefund { order, refund, amount })
            .with_tagged(|tagged| tagged.if_version = self.if_version))
    }
}

impl RefundDismissal {
    /// Converts the body into its command.
    ///
    /// # Errors
    /// If it has both ids or neither.
    pub fn into_command(self, order: OrderId) -> Result<Command, String> {
        let refund = held_refund(self.refund_id, self.payment_id)?;
        Ok(Command::from(Action::DismissRefund { order, refund })
            .with_tagged(|tagged| tagged.if_version = self.if_version))
    }
}

fn held_refund(refund: Option<RefundId>, payment: Option<PaymentId>) -> Result<Owed, String> {
    match (refund, payment) {
        (Some(refund), None) => Ok(Owed::Refund(refund)),
        (None, Some(payment)) => Ok(Owed::Payment(payment)),
        _ => Err("name a refund by its refundId alone, or by its paymentId if it has no refundId".to_owned()),
    }
}
