//! Request bodies that pass on a payment provider's reports, and their conversion into commands.

use holdfast_model::{
    Command, CommandOptions, Currency, ExpectedLine, HoldId, IfShort, OrderAction, OrderId, PaymentId,
    PaymentOutcome, RefundId,
};

use super::requests::{amount_of, sorted_basket};
use crate::wire::macros::open_requests;
use crate::wire::parameters::at_version;

open_requests! {
    /// Passes on a payment provider's report. The reports of one payment may arrive in any order, and more than once.
    #[cfg_attr(feature = "openapi", schemars(rename = "PayOrder"))]
    ReportPayment {
        /// The payment provider's id for the payment.
        payment_id: PaymentId,
        /// `PENDING` changes nothing. `AUTHORIZED` commits the order, and `SUCCEEDED` says that the money has arrived. `FAILED` is a
        /// declined attempt. `REVOKED` says that an authorization or a success has brought no money after all.
        #[cfg_attr(feature = "openapi", schemars(extend("enum" = ["PENDING", "AUTHORIZED", "SUCCEEDED", "FAILED", "REVOKED"])))]
        outcome: String,
        ;
        /// The amount in the currency's minor units of ISO 4217. It requires `currency`.
        #[cfg_attr(feature = "openapi", schemars(range(min = 0, max = crate::openapi::MAX_TOTAL)))]
        amount_minor?: Option<u64>,
        /// The currency of the amount.
        currency?: Option<Currency>,
        /// Whether an expired order reserves its stock again, if the stock is still there. It does by default.
        reacquire?: Option<bool>,
        /// The order's `holdId` when the buyer agreed to pay. If the lines were replaced since, the payment is `REFUND_DUE`.
        /// So it is without this or `expectedLines`, if an item's total has risen since the order was placed.
        hold_id?: Option<HoldId>,
        /// Whether this is a deposit or a gift card that covers only part of the price. It sells nothing, and is due for a refund if the
        /// order ends unpaid.
        partial?: bool,
        /// What to do if the goods of a line are gone: with `REFUSE` (the default) the payment is `REFUND_DUE`, and with
        /// `ACCEPT` it buys the order.
        if_short?: Option<IfShort>,
        /// The basket that was priced, whatever its stores. If the order has another, the payment is `REFUND_DUE`.
        #[cfg_attr(feature = "openapi", schemars(length(min = 1)))]
        expected_lines?: Option<Vec<ExpectedLine>>,
        /// With `false`, a report is refused if it is a failure after a success, or adds or omits the amount of one.
        #[serde(default = "enabled", skip_serializing_if = "Clone::clone")]
        merge: bool = true,
        /// If given, the request is refused unless this is still the order's `version`.
        if_version?: Option<u64>,
    }

    /// Records that a refund has been paid, or has failed. Exactly one of `paymentId` and `refundId` is required.
    #[cfg_attr(feature = "openapi", schemars(rename = "RefundOrder"))]
    ReportRefund {
        ;
        /// A payment that is `REFUND_DUE` as a whole.
        payment_id?: Option<PaymentId>,
        /// One of the order's `refunds` or `withdrawnRefunds`.
        refund_id?: Option<RefundId>,
        /// What was paid for a refund without an amount, in minor units. It requires `refundId` and `currency`, and may follow later.
        #[cfg_attr(feature = "openapi", schemars(range(min = 0, max = crate::openapi::MAX_TOTAL)))]
        amount_minor?: Option<u64>,
        /// The currency of the amount.
        currency?: Option<Currency>,
        /// Whether the refund has failed at the payment provider. It is then due again, under a new key.
        failed?: bool,
        /// The idempotency key under which the refund was sent. Without it, a failure is that of the refund's first key, and a
        /// payout that of its current one.
        refund_key?: Option<RefundId>,
        /// If given, the request is refused unless this is still the order's `version`.
        if_version?: Option<u64>,
    }
}

impl ReportPayment {
    /// Creates the body for a payment that succeeded.
    #[must_use]
    pub fn succeeded(payment_id: PaymentId) -> Self {
        Self::new(payment_id, "SUCCEEDED".to_owned())
    }

    /// Creates the body for a payment that is authorized, and has yet to be captured.
    #[must_use]
    pub fn authorized(payment_id: PaymentId) -> Self {
        Self::new(payment_id, "AUTHORIZED".to_owned())
    }

    /// Creates the body for a payment that has brought no money after all.
    #[must_use]
    pub fn revoked(payment_id: PaymentId) -> Self {
        Self::new(payment_id, "REVOKED".to_owned())
    }

    /// Creates the body for a payment that failed.
    #[must_use]
    pub fn failed(payment_id: PaymentId) -> Self {
        Self::new(payment_id, "FAILED".to_owned())
    }

    /// Converts the body into its command.
    ///
    /// # Errors
    /// If the outcome or the amount is invalid.
    pub fn into_command(self, order: OrderId) -> Result<Command, String> {
        let outcome = match self.outcome.as_str() {
            "PENDING" => PaymentOutcome::Pending,
            "AUTHORIZED" => PaymentOutcome::Authorized,
            "SUCCEEDED" => PaymentOutcome::Succeeded,
            "FAILED" => PaymentOutcome::Failed,
            "REVOKED" => PaymentOutcome::Revoked,
            other => {
                return Err(format!(
                    "outcome must be PENDING, AUTHORIZED, SUCCEEDED, FAILED or REVOKED, got {other:?}"
                ));
            }
        };
        let amount = amount_of(self.amount_minor, self.currency)?;
        let (payment, reacquire) = (self.payment_id, self.reacquire.unwrap_or(true));
        let action = match self.hold_id {
            Some(hold) => OrderAction::PayForHold { hold, payment, outcome, amount, reacquire },
            None => OrderAction::Pay { payment, outcome, amount, reacquire },
        };
        let mut options = CommandOptions::default();
        options.partial = self.partial;
        options.tagged.if_short = self.if_short;
        options.tagged.expected_lines = sorted_basket(self.expected_lines)?;
        options.tagged.merge = self.merge;
        Ok(Command::Order { order, action }.with_options(at_version(options, self.if_version)))
    }
}

impl ReportRefund {
    /// Converts the body into its command.
    ///
    /// # Errors
    /// If it has both ids or neither, or its amount is invalid.
    pub fn into_command(self, order: OrderId) -> Result<Command, String> {
        let paid = amount_of(self.amount_minor, self.currency)?;
        let action = match (self.payment_id, self.refund_id) {
            _ if self.failed && paid.is_some() => {
                return Err("amountMinor cannot be combined with failed, because nothing was paid".to_owned());
            }
            (Some(_), None) if paid.is_some() => {
                return Err(
                    "amountMinor needs a refundId, because a payment is refunded as a whole".to_owned()
                );
            }
            (Some(payment), None) => OrderAction::Refund { payment },
            (None, Some(refund)) => OrderAction::RefundLines { refund },
            _ => return Err("a refund must have either a paymentId or a refundId".to_owned()),
        };
        Ok(Command::Order { order, action }.with_tagged(|tagged| {
            (tagged.if_version, tagged.refunded) = (self.if_version, paid);
            (tagged.refund_failed, tagged.refund_key) = (self.failed, self.refund_key);
        }))
    }
}

const fn enabled() -> bool {
    true
}

#[cfg(test)]
mod tests {
    use uuid::Uuid;

    use super::*;

    fn pay(outcome: &str, amount_minor: Option<u64>, currency: Option<&str>) -> Result<Command, String> {
        let mut body = ReportPayment::succeeded(PaymentId::new("p1").unwrap());
        body.outcome = outcome.to_owned();
        (body.amount_minor, body.currency) = (amount_minor, currency.map(|code| code.parse().unwrap()));
        body.into_command(OrderId::from_uuid(Uuid::nil()))
    }

    #[test]
    fn an_invalid_or_incomplete_payment_is_rejected() {
        assert!(pay("SUCCEEDED", Some(5), Some("EUR")).is_ok());
        assert!(pay("FAILED", None, None).is_ok());
        for (outcome, amount, currency) in
            [("succeeded", None, None), ("FAILED", Some(5), None), ("FAILED", None, Some("EUR"))]
        {
            assert!(pay(outcome, amount, currency).is_err(), "{outcome} {amount:?} {currency:?}");
        }
        assert!(pay("SUCCEEDED", Some(1 << 53), Some("EUR")).unwrap_err().contains("9007199254740991"));
    }
}
