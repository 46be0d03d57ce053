//! `holdfast order`: places, lists, changes, pays, cancels and refunds orders.

use clap::{Subcommand, ValueEnum};
use comfy_table::Table;
use futures_util::{StreamExt, TryStreamExt};
use holdfast_sdk::Client;
use holdfast_sdk::api::{
    Cancel, HoldLine, LineBody, Order, PayOrder, PlaceOrder, RefundOrder, ReplaceOrderLines,
};
use holdfast_sdk::model::{Currency, HoldId, OrderId, Owner, PaymentId, Reason, Reference};
use uuid::Uuid;

use crate::CliResult;
use crate::holds::line;
use crate::output::Output;
use crate::tables::{hold_lines, numbers, table};

/// Subcommands of `holdfast order`.
#[derive(Debug, Subcommand)]
pub enum OrderCommand {
    /// Place an order, reserving all its lines or none
    Place {
        /// Lines to order, each as STORE/ITEM=QTY (see reserve --help)
        #[arg(required = true, value_parser = line)]
        lines: Vec<LineBody>,
        /// Seconds until the order expires if it is not paid. Without it, the order never expires
        #[arg(long)]
        ttl: Option<u64>,
        /// Owner of the order
        #[arg(long)]
        owner: Option<Owner>,
        /// External reference, such as a customer number
        #[arg(long)]
        reference: Option<Reference>,
        /// Order ID, generated if omitted. Reuse it to retry safely
        #[arg(long)]
        id: Option<OrderId>,
    },
    /// Show an order
    Get {
        /// Order ID
        order: OrderId,
    },
    /// List orders, oldest first
    List {
        /// List only orders with this status. refund-due selects orders that are owed a refund
        #[arg(long, value_enum)]
        status: Option<Status>,
        /// Maximum number of orders to list
        #[arg(long, default_value_t = 100)]
        limit: usize,
    },
    /// Replace the lines of a placed order atomically
    Lines {
        /// Order ID
        order: OrderId,
        /// New lines, each as STORE/ITEM=QTY (see reserve --help)
        #[arg(required = true, value_parser = line)]
        lines: Vec<LineBody>,
        /// ID of the order's new hold, generated if omitted. Reuse it to retry safely
        #[arg(long)]
        hold: Option<HoldId>,
    },
    /// Record the outcome of a payment for an order
    Pay {
        /// Order ID
        order: OrderId,
        /// Payment ID assigned by the payment provider
        payment: PaymentId,
        /// Record a failed payment. The buyer can try again
        #[arg(long)]
        failed: bool,
        /// Amount in the currency's minor unit, such as cents
        #[arg(long, requires = "currency")]
        amount_minor: Option<u64>,
        /// Currency code, such as EUR
        #[arg(long, requires = "amount_minor")]
        currency: Option<Currency>,
        /// If the order has expired, try to take the stock again
        #[arg(long)]
        reacquire: bool,
    },
    /// Cancel an unpaid order
    Cancel {
        /// Order ID
        order: OrderId,
        /// Reason to record in the ledger
        #[arg(long)]
        reason: Option<Reason>,
    },
    /// Record that a payment due for a refund has been refunded
    Refund {
        /// Order ID
        order: OrderId,
        /// Payment ID assigned by the payment provider
        payment: PaymentId,
    },
}

/// The status filter of `holdfast order list`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
pub enum Status {
    /// Awaiting payment.
    Placed,
    /// Paid.
    Paid,
    /// Cancelled before payment.
    Cancelled,
    /// Not paid in time.
    Expired,
    /// A payment must be refunded.
    RefundDue,
}

impl Status {
    const fn name(self) -> &'static str {
        match self {
            Self::Placed => "PLACED",
            Self::Paid => "PAID",
            Self::Cancelled => "CANCELLED",
            Self::Expired => "EXPIRED",
            Self::RefundDue => "REFUND_DUE",
        }
    }
}

impl OrderCommand {
    pub async fn run(self, client: &Client, out: &Output) -> CliResult {
        let order = match self {
            Self::List { status, limit } => {
                let orders = client.orders(status.map(Status::name)).take(limit);
                let found: Vec<Order> = orders.try_collect().await?;
                return out.print(&found, |found: &Vec<Order>| list(found));
            }
            Self::Place { lines, ttl, owner, reference, id } => {
                let id = id.unwrap_or_else(|| OrderId::from_uuid(Uuid::now_v7()));
                let body = PlaceOrder {
                    lines,
                    ttl_seconds: ttl,
                    order_id: Some(id),
                    hold_id: None,
                    owner,
                    reference,
                };
                let placed = client.place_order(body).await;
                placed.map_err(|error| error.about(&format!("retry with --id {id}")))?
            }
            Self::Get { order } => client.get_order(order).await?,
            Self::Lines { order, lines, hold } => {
                let hold = hold.unwrap_or_else(|| HoldId::from_uuid(Uuid::now_v7()));
                let body = ReplaceOrderLines { lines, hold_id: Some(hold) };
                let replaced = client.replace_order_lines(order, body).await;
                replaced.map_err(|error| error.about(&format!("retry with --hold {hold}")))?
            }
            Self::Pay { order, payment, failed, amount_minor, currency, reacquire } => {
                let outcome = if failed { "FAILED" } else { "SUCCEEDED" }.to_owned();
                let body = PayOrder { payment_id: payment, outcome, amount_minor, currency, reacquire };
                client.pay_order(order, &body).await?
            }
            Self::Cancel { order, reason } => client.cancel_order(order, &Cancel { reason }).await?,
            Self::Refund { order, payment } => {
                client.refund_order(order, &RefundOrder { payment_id: payment }).await?
            }
        };
        print(out, &order)
    }
}

fn print(out: &Output, order: &Order) -> CliResult {
    out.print(order, |order| hold_lines(&order.lines))?;
    let left = match (order.status.as_str(), order.expires_in_ms) {
        ("PLACED", Some(ms)) => format!(", {ms} ms left"),
        ("PLACED", None) => ", no expiry".to_owned(),
        _ => String::new(),
    };
    let payments = order.payments.iter().map(|payment| {
        let amount = payment.amount_minor.map(|units| format!(" {units}"));
        let currency = payment.currency.as_ref().map(|currency| format!(" {currency}"));
        let amount = amount.unwrap_or_default() + &currency.unwrap_or_default();
        format!(", payment {}{amount} {}", payment.payment_id, payment.status)
    });
    let payments: String = payments.collect();
    out.line(&format!("{} {}{left}{payments}", order.order_id, order.status))
}

fn list(orders: &[Order]) -> Table {
    let mut table = table(&["order", "status", "refund due", "owner", "reference", "units", "payments"]);
    let units = |line: &HoldLine| u128::from(line.granted);
    for order in orders {
        table.add_row(vec![
            order.order_id.clone(),
            order.status.clone(),
            if order.refund_due { "yes".to_owned() } else { String::new() },
            order.owner.clone().unwrap_or_default(),
            order.reference.clone().unwrap_or_default(),
            order.lines.iter().map(units).sum::<u128>().to_string(),
            order.payments.len().to_string(),
        ]);
    }
    numbers(table, 5)
}
