//! `holdfast order`: takes orders from checkout to fulfillment, cancellation and return, and lists them.

use clap::{Args, Subcommand, ValueEnum};
use holdfast_sdk::api::{
    CancelOrder, LineBody, NewFulfillment, NewOrder, NewOrderLines, NewReturn, Order, ReportPayment,
    ReportRefund, SourcedLineBody,
};
use holdfast_sdk::model::{
    Currency, FulfillmentId, HoldId, ItemId, OrderId, Owner, PaymentId, Reason, Reference, RefundId,
    ReturnId, StoreId,
};
use holdfast_sdk::{Client, Error, OrderQuery};
use uuid::Uuid;

use crate::duration;
use crate::output::Output;
use crate::output::failure::CliResult;
use crate::output::row_name::{self, RowId};
use crate::retail::line_args::{line, sourced_line, unless_empty};
use crate::retail::occurred::Occurred;
use crate::retail::order_output::{list, print};
use crate::retail::paging;
use crate::retail::row_args::RowArgs;

/// Subcommands of `holdfast order`.
#[derive(Debug, Subcommand)]
pub enum OrderCommand {
    /// Place an order, reserving all its lines or none
    ///
    /// Example: holdfast order place //north/MUG=2 S1/TEE=1 --deferred --ttl 15m
    Place(PlaceArgs),
    /// Show an order
    Get {
        /// Order ID
        order: OrderId,
    },
    /// List orders, oldest first
    ///
    /// Example: holdfast order list --store S1 --status awaiting-fulfillment
    List(ListArgs),
    /// Replace the lines of a placed order, or move a paid order's open units to other stores, atomically
    ///
    /// After payment, list all open units: each item's total must stay the same.
    Lines {
        /// Order ID
        order: OrderId,
        /// New lines, each as STORE/ITEM=QTY or //GROUP/ITEM=QTY (see reserve --help)
        #[arg(required = true, value_parser = sourced_line)]
        lines: Vec<SourcedLineBody>,
        /// ID of the order's new hold, generated if omitted. Reuse it to retry safely
        #[arg(long)]
        hold: Option<HoldId>,
        /// Let several stores share a group's line that no single store can supply
        #[arg(long)]
        allow_split: bool,
        /// Apply the change only if the order still has this hold, which means that it has not been moved
        #[arg(long, value_name = "HOLD")]
        if_hold: Option<HoldId>,
    },
    /// Extend the time in which an order can be paid
    Extend {
        /// Order ID
        order: OrderId,
        /// New time until the order expires, such as 10m. A bare number is in seconds. An order is never shortened
        #[arg(value_name = "DURATION", value_parser = duration::ttl_seconds)]
        ttl: u64,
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
        /// The order's hold when the buyer agreed to pay. If the lines were replaced since, the payment sells nothing and is due
        /// for a refund
        #[arg(long)]
        hold: Option<HoldId>,
    },
    /// Record that units of a paid, deferred order were shipped or picked up
    ///
    /// Example: holdfast order fulfil ORDER S1/MUG=1 --id parcel-1
    #[command(visible_alias = "fulfill")]
    Fulfil {
        /// Order ID
        order: OrderId,
        /// Lines that left, each as STORE/ITEM=QTY (see reserve --help). Defaults to all open units
        #[arg(value_parser = line)]
        lines: Vec<LineBody>,
        /// Fulfillment ID, generated if omitted. Reuse it to retry safely
        #[arg(long)]
        id: Option<FulfillmentId>,
        /// Take the units even if they are blocked
        #[arg(long)]
        force: bool,
        /// Apply the change only if the order still has this hold, which means that it has not been moved
        #[arg(long, value_name = "HOLD")]
        if_hold: Option<HoldId>,
        #[command(flatten)]
        occurred: Occurred,
    },
    /// Cancel an unpaid order, or open units of a paid, deferred order
    ///
    /// After payment, a refund becomes due for the cancelled units.
    ///
    /// Example: holdfast order cancel ORDER S1/MUG=1 --amount-minor 950 --currency EUR --reason 'short pick'
    Cancel(CancelArgs),
    /// Record that a payment, or the refund for cancelled units, has been refunded
    Refund {
        /// Order ID
        order: OrderId,
        /// Payment ID assigned by the payment provider, for a payment that is due for a refund as a whole
        #[arg(required_unless_present = "refund_id", conflicts_with = "refund_id")]
        payment: Option<PaymentId>,
        /// ID of the refund for cancelled units
        #[arg(long)]
        refund_id: Option<RefundId>,
    },
    /// Take back units that have left with an order
    ///
    /// Example: holdfast order return ORDER S1/MUG=1 --to S2 --blocked --reason damaged
    Return(ReturnArgs),
    /// List the open orders that compete for an oversold row, oldest first
    AtRisk {
        #[command(flatten)]
        row: RowArgs,
        /// Maximum number of orders to list
        #[arg(long, default_value_t = 100)]
        limit: usize,
    },
}

/// Arguments of `holdfast order place`.
#[derive(Debug, Args)]
pub struct PlaceArgs {
    /// Lines to order, each as STORE/ITEM=QTY or //GROUP/ITEM=QTY (see reserve --help)
    #[arg(required_unless_present = "from_hold", value_parser = sourced_line)]
    lines: Vec<SourcedLineBody>,
    /// Order everything that this open hold reserves, without releasing its stock
    #[arg(long, value_name = "HOLD", conflicts_with_all = ["lines", "allow_split"])]
    from_hold: Option<HoldId>,
    /// Keep the units on hand and reserved after payment, until they are fulfilled
    #[arg(long)]
    deferred: bool,
    /// Let several stores share a group's line that no single store can supply
    #[arg(long)]
    allow_split: bool,
    /// Time until the order expires if it is not paid, such as 15m. A bare number is in seconds. Without it, the order never
    /// expires, or keeps the deadline of --from-hold
    #[arg(long, value_name = "DURATION", value_parser = duration::ttl_seconds)]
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
}

/// Arguments of `holdfast order list`.
#[derive(Debug, Args)]
pub struct ListArgs {
    /// List only orders with a line of this row
    #[arg(value_name = "STORE/ITEM", value_parser = row_name::parse, conflicts_with_all = ["store", "item"])]
    row: Option<RowId>,
    /// List only orders with this status. refund-due selects orders that are owed a refund
    #[arg(long, value_enum)]
    status: Option<Status>,
    /// List only orders with a line in this store
    #[arg(long)]
    store: Option<StoreId>,
    /// List only orders with a line of this item
    #[arg(long)]
    item: Option<ItemId>,
    /// List only orders with this external reference
    #[arg(long)]
    reference: Option<Reference>,
    /// Maximum number of orders to list
    #[arg(long, default_value_t = 100)]
    limit: usize,
}

/// Arguments of `holdfast order cancel`.
#[derive(Debug, Args)]
pub struct CancelArgs {
    /// Order ID
    order: OrderId,
    /// Lines to cancel after payment, each as STORE/ITEM=QTY (see reserve --help). Defaults to all open units
    #[arg(value_parser = line)]
    lines: Vec<LineBody>,
    /// Reason to record in the ledger
    #[arg(long)]
    reason: Option<Reason>,
    /// ID of the refund, generated if omitted. Reuse it to retry safely
    #[arg(long)]
    refund_id: Option<RefundId>,
    /// Amount to refund, in the currency's minor unit. Cancelling a whole order defaults to the payment's amount
    #[arg(long, requires = "currency")]
    amount_minor: Option<u64>,
    /// Currency code, such as EUR
    #[arg(long, requires = "amount_minor")]
    currency: Option<Currency>,
    /// Apply the change only if the order still has this hold, which means that it has not been moved
    #[arg(long, value_name = "HOLD")]
    if_hold: Option<HoldId>,
}

/// Arguments of `holdfast order return`.
#[derive(Debug, Args)]
pub struct ReturnArgs {
    /// Order ID
    order: OrderId,
    /// Returned lines, each as STORE/ITEM=QTY with the store that the units left from (see reserve --help)
    #[arg(required = true, value_parser = line)]
    lines: Vec<LineBody>,
    /// Store that receives the units. Defaults to the store that they left from
    #[arg(long, value_name = "STORE")]
    to: Option<StoreId>,
    /// Put the units in a new block instead of on sale
    #[arg(long)]
    blocked: bool,
    /// Reason to record in the ledger, and on the block
    #[arg(long)]
    reason: Option<Reason>,
    /// Return ID, generated if omitted. Reuse it to retry safely
    #[arg(long)]
    id: Option<ReturnId>,
    #[command(flatten)]
    occurred: Occurred,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
enum Status {
    /// Awaiting payment.
    Placed,
    /// Paid.
    Paid,
    /// Deferred, and every unit has left or was cancelled.
    Fulfilled,
    /// Cancelled before any unit left.
    Cancelled,
    /// Not paid in time.
    Expired,
    /// A payment or cancelled units must be refunded.
    RefundDue,
    /// Paid and deferred, with open units.
    AwaitingFulfillment,
    /// Awaiting payment or fulfillment.
    Open,
}

impl OrderCommand {
    pub async fn run(self, client: &Client, out: &Output) -> CliResult {
        let order = match self {
            Self::List(args) => return args.run(client, out).await,
            Self::AtRisk { row, limit } => return at_risk(client, out, &row, limit).await,
            Self::Place(args) => args.send(client).await?,
            Self::Get { order } => client.get_order(order).await?,
            Self::Lines { order, lines, hold, allow_split, if_hold } => {
                let hold = hold.unwrap_or_else(|| HoldId::from_uuid(Uuid::now_v7()));
                let mut body = NewOrderLines::new(lines);
                (body.hold_id, body.allow_split, body.if_hold_id) = (Some(hold), allow_split, if_hold);
                let replaced = client.move_order_lines(order, body).await;
                replaced.map_err(|error| error.about(&format!("retry with --hold {hold}")))?
            }
            Self::Extend { order, ttl } => client.extend_order(order, ttl).await?,
            Self::Pay { order, payment, failed, amount_minor, currency, reacquire, hold } => {
                let mut body =
                    ReportPayment::new(payment, if failed { "FAILED" } else { "SUCCEEDED" }.to_owned());
                (body.amount_minor, body.currency) = (amount_minor, currency);
                (body.reacquire, body.hold_id) = (reacquire.then_some(true), hold);
                client.report_payment(order, &body).await?
            }
            Self::Fulfil { order, lines, id, force, if_hold, occurred } => {
                let mut body = NewFulfillment::new(id.unwrap_or_else(|| generated_id("F")));
                (body.lines, body.occurred_at) = (unless_empty(lines), occurred.at);
                (body.force, body.if_hold_id) = (force, if_hold);
                let fulfilled = client.fulfil_order(order, &body).await;
                fulfilled.map_err(|error| error.about(&format!("retry with --id {}", body.fulfillment_id)))?
            }
            Self::Cancel(args) => args.send(client).await?,
            Self::Refund { order, payment, refund_id } => {
                let mut body = ReportRefund::new();
                (body.payment_id, body.refund_id) = (payment, refund_id);
                client.report_refund(order, &body).await?
            }
            Self::Return(args) => args.send(client).await?,
        };
        print(out, &order)
    }
}

impl PlaceArgs {
    async fn send(self, client: &Client) -> Result<Order, Error> {
        let id = self.id.unwrap_or_else(|| OrderId::from_uuid(Uuid::now_v7()));
        let mut body = self.from_hold.map_or_else(|| NewOrder::of_lines(self.lines), NewOrder::of_cart);
        (body.order_id, body.ttl_seconds, body.allow_split) = (Some(id), self.ttl, self.allow_split);
        (body.owner, body.reference) = (self.owner, self.reference);
        let placed = client.check_out(if self.deferred { body.deferred() } else { body }).await;
        placed.map_err(|error| error.about(&format!("retry with --id {id}")))
    }
}

impl ListArgs {
    async fn run(self, client: &Client, out: &Output) -> CliResult {
        let mut query = OrderQuery::default();
        (query.status, query.reference) = (self.status.and_then(paging::api_name), self.reference);
        (query.store_id, query.item_id) = row_name::filter(self.row, self.store, self.item);
        let found = paging::collect(paging::one_more(self.limit), async |after, size| {
            (query.after, query.limit) = (after, Some(size));
            client.find_orders(&query).await.map(|page| (page.orders, page.next))
        });
        paging::print(out, &found.await?, self.limit, list)
    }
}

impl CancelArgs {
    async fn send(self, client: &Client) -> Result<Order, Error> {
        let mut body = CancelOrder::new();
        (body.lines, body.reason, body.refund_id) = (unless_empty(self.lines), self.reason, self.refund_id);
        (body.amount_minor, body.currency, body.if_hold_id) =
            (self.amount_minor, self.currency, self.if_hold);
        client.cancel_order_lines(self.order, body).await
    }
}

impl ReturnArgs {
    async fn send(self, client: &Client) -> Result<Order, Error> {
        let mut body = NewReturn::new(self.id.unwrap_or_else(|| generated_id("RET")), self.lines);
        (body.to_store_id, body.blocked, body.reason) = (self.to, self.blocked, self.reason);
        body.occurred_at = self.occurred.at;
        let returned = client.return_order(self.order, &body).await;
        returned.map_err(|error| error.about(&format!("retry with --id {}", body.return_id)))
    }
}

fn generated_id<T: std::str::FromStr<Err: std::fmt::Debug>>(prefix: &str) -> T {
    format!("{prefix}-{}", Uuid::now_v7()).parse().expect("a UUID is short and printable")
}

async fn at_risk(client: &Client, out: &Output, row: &RowArgs, limit: usize) -> CliResult {
    let mut found = client.orders_at_risk(&row.store, &row.item, None).await?;
    while found.next.is_some() && found.orders.len() < limit {
        let page = client.orders_at_risk(&row.store, &row.item, found.next).await?;
        found.orders.extend(page.orders);
        found.next = page.next;
    }
    let has_more = found.next.is_some() || found.orders.len() > limit;
    found.orders.truncate(limit);
    let value = serde_json::json!({"shortBy": found.short_by, "orders": found.orders, "truncated": has_more});
    out.print(&value, |_| list(&found.orders))?;
    let more = if has_more { "; raise --limit to see more orders" } else { "" };
    out.line(&format!("short by {}{more}", found.short_by))
}
