//! The subcommands of `holdfast order` that record payments and change what an order owes.

use clap::Args;
use holdfast_sdk::api::{
    ChargebackReversal, NewChargeback, NewRefund, Order, RefundDismissal, RefundRelease, ReportPayment,
    ReportRefund,
};
use holdfast_sdk::model::{Currency, HoldId, OrderId, PaymentId, Reason, RefundId};
use holdfast_sdk::{Client, Error};

use crate::retail::args::checkout::{GoodsChecks, Reacquire};
use crate::retail::orders::{IfVersion, generated_id};

/// Arguments of `holdfast order pay`.
#[derive(Debug, Args)]
pub struct PayArgs {
    /// Order ID
    order: OrderId,
    /// Payment ID assigned by the payment provider
    payment: PaymentId,
    #[command(flatten)]
    outcome: Outcome,
    /// Record a deposit or a gift card that covers only part of the price. It sells nothing, and is due for a refund if the
    /// order ends unpaid
    #[arg(long)]
    partial: bool,
    /// Amount in the currency's minor unit, such as cents
    #[arg(long, requires = "currency")]
    amount_minor: Option<u64>,
    /// Currency code, such as EUR
    #[arg(long, requires = "amount_minor")]
    currency: Option<Currency>,
    #[command(flatten)]
    reacquire: Reacquire,
    /// The order's hold when the buyer agreed to pay. If the lines were replaced since, the payment sells nothing and is due
    /// for a refund. So it is without this or --expect, if the order has grown since it was placed
    #[arg(long)]
    hold: Option<HoldId>,
    /// Let the reports of this payment arrive in any order: a failure never replaces a success, and a success fills in a missing
    /// amount. This is the default
    #[arg(long)]
    merge: bool,
    #[command(flatten)]
    checks: GoodsChecks,
    #[command(flatten)]
    guard: IfVersion,
}

/// What a payment provider has reported, if it is not a success.
#[derive(Debug, Args)]
#[group(multiple = false)]
struct Outcome {
    /// The provider has not decided yet. Nothing changes
    #[arg(long)]
    pending: bool,
    /// The money is reserved, and has yet to be captured. This commits a deferred order
    #[arg(long)]
    authorized: bool,
    /// The attempt was declined. The buyer can try again
    #[arg(long)]
    failed: bool,
    /// An authorization or a success has brought no money after all, as when a capture fails. This is final, and the order is unpaid
    /// again
    #[arg(long)]
    revoked: bool,
}

impl Outcome {
    const fn name(&self) -> &'static str {
        match self {
            Self { pending: true, .. } => "PENDING",
            Self { authorized: true, .. } => "AUTHORIZED",
            Self { failed: true, .. } => "FAILED",
            Self { revoked: true, .. } => "REVOKED",
            _ => "SUCCEEDED",
        }
    }
}

/// Arguments of `holdfast order request-refund`.
#[derive(Debug, Args)]
pub struct RequestRefundArgs {
    /// Order ID
    order: OrderId,
    /// Amount to refund, in the currency's minor unit
    #[arg(long, value_parser = clap::value_parser!(u64).range(1..))]
    amount_minor: u64,
    /// Currency code, such as EUR
    #[arg(long)]
    currency: Currency,
    /// Payment to refund. Without it, the order's payments share the amount
    #[arg(long)]
    payment: Option<PaymentId>,
    /// ID of the refund, generated if omitted. Reuse it to retry safely
    #[arg(long)]
    refund_id: Option<RefundId>,
    /// Reason to record in the ledger
    #[arg(long)]
    reason: Option<Reason>,
    /// Record a refund that the payment provider has already paid, so that it is never due
    #[arg(long)]
    paid: bool,
    #[command(flatten)]
    guard: IfVersion,
}

/// Arguments of `holdfast order refund`.
#[derive(Debug, Args)]
pub struct RefundArgs {
    /// Order ID
    order: OrderId,
    /// Payment ID assigned by the payment provider, for a payment that is due for a refund as a whole
    #[arg(required_unless_present = "refund_id", conflicts_with_all = ["refund_id", "amount_minor", "currency"])]
    payment: Option<PaymentId>,
    /// ID of the refund
    #[arg(long)]
    refund_id: Option<RefundId>,
    /// What was paid for a refund that had no amount, in the currency's minor unit. It can also be recorded afterwards
    #[arg(long, requires = "currency")]
    amount_minor: Option<u64>,
    /// Currency code, such as EUR
    #[arg(long, requires = "amount_minor")]
    currency: Option<Currency>,
    /// The refund has failed at the payment provider. It becomes due again, under a new idempotency key
    #[arg(long, conflicts_with_all = ["amount_minor", "currency"])]
    failed: bool,
    /// Idempotency key under which the refund was sent, which order get shows. Defaults to its current key, and with --failed to its
    /// first, so that a repeated report is harmless
    #[arg(long, value_name = "KEY")]
    refund_key: Option<RefundId>,
    #[command(flatten)]
    guard: IfVersion,
}

/// Names a refund that has not been paid.
#[derive(Debug, Args)]
pub struct NamedRefundArgs {
    /// Order ID
    order: OrderId,
    /// Payment ID, for a payment that is held or due as a whole
    #[arg(required_unless_present = "refund_id", conflicts_with = "refund_id")]
    payment: Option<PaymentId>,
    /// ID of the refund, which order get shows
    #[arg(long)]
    refund_id: Option<RefundId>,
    #[command(flatten)]
    guard: IfVersion,
}

/// Arguments of `holdfast order release-refund`.
#[derive(Debug, Args)]
pub struct ReleaseRefundArgs {
    #[command(flatten)]
    held: NamedRefundArgs,
    /// Amount to refund in place of the held one, in the currency's minor unit
    #[arg(long, requires = "currency", value_parser = clap::value_parser!(u64).range(1..))]
    amount_minor: Option<u64>,
    /// Currency code, such as EUR
    #[arg(long, requires = "amount_minor")]
    currency: Option<Currency>,
}

/// Arguments of `holdfast order chargeback` and `reverse-chargeback`.
#[derive(Debug, Args)]
pub struct ChargebackArgs {
    /// Order ID
    order: OrderId,
    /// Payment ID assigned by the payment provider
    payment: PaymentId,
    #[command(flatten)]
    guard: IfVersion,
}

impl PayArgs {
    pub async fn send(self, client: &Client) -> Result<Order, Error> {
        let mut body = ReportPayment::new(self.payment, self.outcome.name().to_owned());
        (body.amount_minor, body.currency, body.partial) = (self.amount_minor, self.currency, self.partial);
        (body.reacquire, body.hold_id) = (self.reacquire.into_field(), self.hold);
        (body.if_short, body.expected_lines) = self.checks.into_fields();
        body.if_version = self.guard.if_version;
        client.report_payment(self.order, &body).await
    }
}

impl RequestRefundArgs {
    pub async fn send(self, client: &Client) -> Result<Order, Error> {
        let id = self.refund_id.unwrap_or_else(|| generated_id("R"));
        let mut body = NewRefund::new(id, self.amount_minor, self.currency);
        (body.payment_id, body.reason, body.if_version) = (self.payment, self.reason, self.guard.if_version);
        body.paid = self.paid;
        let requested = client.request_refund(self.order, &body).await;
        requested.map_err(|error| error.about(&format!("retry with --refund-id {}", body.refund_id)))
    }
}

impl RefundArgs {
    pub async fn send(self, client: &Client) -> Result<Order, Error> {
        let mut body = ReportRefund::new();
        (body.payment_id, body.refund_id) = (self.payment, self.refund_id);
        (body.amount_minor, body.currency) = (self.amount_minor, self.currency);
        (body.failed, body.refund_key) = (self.failed, self.refund_key);
        body.if_version = self.guard.if_version;
        client.report_refund(self.order, &body).await
    }
}

impl NamedRefundArgs {
    pub async fn dismiss(self, client: &Client) -> Result<Order, Error> {
        let mut body = RefundDismissal::new();
        body.payment_id = self.payment;
        body.refund_id = self.refund_id;
        body.if_version = self.guard.if_version;
        client.dismiss_refund(self.order, &body).await
    }
}

impl ReleaseRefundArgs {
    pub async fn send(self, client: &Client) -> Result<Order, Error> {
        let mut body = RefundRelease::new();
        body.payment_id = self.held.payment;
        body.refund_id = self.held.refund_id;
        body.amount_minor = self.amount_minor;
        body.currency = self.currency;
        body.if_version = self.held.guard.if_version;
        client.release_refund(self.held.order, &body).await
    }
}

impl ChargebackArgs {
    pub async fn reverse(self, client: &Client) -> Result<Order, Error> {
        let mut body = ChargebackReversal::new(self.payment);
        body.if_version = self.guard.if_version;
        client.reverse_chargeback(self.order, &body).await
    }

    pub async fn send(self, client: &Client) -> Result<Order, Error> {
        let mut body = NewChargeback::new(self.payment);
        body.if_version = self.guard.if_version;
        client.record_chargeback(self.order, &body).await
    }
}
