//! `holdfast order`: takes orders from checkout to fulfillment, cancellation and return.

mod list;
mod money;
pub mod output;

use std::collections::BTreeMap;

use clap::{Args, Subcommand};
use holdfast_engines::output::Output;
use holdfast_engines::output::failure::CliResult;
use holdfast_sdk::api::{
    CancelOrder, CommitOrder, ExtendOrder, LineBody, NewFulfillment, NewOrder, NewOrderLines, NewReturn,
    Order, OrderPicks, PickLine, SourcedLineBody,
};
use holdfast_sdk::model::{
    Currency, EditId, FulfillmentId, GroupId, HoldId, Metadata, OrderId, Owner, PaymentId, Reason, Reference,
    RefundId, ReturnId, StoreId,
};
use holdfast_sdk::{Client, Error};
use uuid::Uuid;

use self::list::{ListArgs, at_risk};
use self::money::{
    ChargebackArgs, NamedRefundArgs, PayArgs, RefundArgs, ReleaseRefundArgs, RequestRefundArgs,
};
use self::output::print;
use crate::duration;
use crate::retail::args::checkout::{GoodsChecks, Lifetime, Reacquire, Shortage};
use crate::retail::args::line_args::{line, pick_line, sourced_line, unless_empty};
use crate::retail::args::lot::LotArgs;
use crate::retail::args::occurred::Occurred;
use crate::retail::args::reporting::ReportedBy;
use crate::retail::args::row_args::RowArgs;
use crate::retail::args::sourcing::Sourcing;

/// Subcommands of `holdfast order`.
#[derive(Debug, Subcommand)]
pub enum OrderCommand {
    /// Place an order, reserving all its lines or none
    ///
    /// After payment, its units stay on hand and reserved until they are fulfilled.
    ///
    /// Example: holdfast order place //north/MUG=2 S1/TEE=1
    Place(PlaceArgs),
    /// Show an order
    Get {
        /// Order ID
        order: OrderId,
    },
    /// List orders, oldest first
    ///
    /// Example: holdfast order list --store S1 --status ready-to-pick
    ///
    /// Example: holdfast order list --store S1 --ready-for 3d
    ///
    /// Example: holdfast order list --status refund-held
    List(ListArgs),
    /// Replace the lines of a placed order, or move a paid order's open units to other stores, atomically
    ///
    /// After payment, list all open units: each item's total must stay the same. To change the totals, use order edit.
    Lines(LinesArgs),
    /// Substitute, add or remove open units of an order, atomically and with an optional refund
    ///
    /// List all units that are open after the edit. Holdfast has no prices, so money is given back only with --amount-minor.
    ///
    /// After a cancellation, a fulfillment or another edit, --if-version is required, so that no units come back by mistake.
    ///
    /// Example: holdfast order edit ORDER S1/MUG-BLUE=1 S1/TEE=2 --amount-minor 150 --currency EUR --reason substitution
    Edit(EditArgs),
    /// Extend the time in which an order can be paid
    Extend {
        /// Order ID
        order: OrderId,
        /// New time until the order expires, such as 10m. A bare number is in seconds. An order is never shortened
        #[arg(value_name = "DURATION", value_parser = duration::ttl_seconds)]
        ttl: u64,
        #[command(flatten)]
        guard: IfVersion,
    },
    /// Record the outcome of a payment for an order
    ///
    /// Without a flag for another outcome, the money has arrived. The reports of one payment can be recorded in any order.
    ///
    /// Example: holdfast order pay ORDER PAY-1 --authorized --amount-minor 1900 --currency EUR
    Pay(PayArgs),
    /// Commit a deferred order without a payment, as for cash on delivery
    ///
    /// The order no longer expires, and can be picked, fulfilled and paid in any order.
    Commit {
        /// Order ID
        order: OrderId,
        /// What to do if reserved goods are gone. Defaults to refuse
        #[arg(long, value_enum, ignore_case = true, value_name = "ACTION")]
        if_short: Option<Shortage>,
        #[command(flatten)]
        reacquire: Reacquire,
        /// Apply the change only if the order still has this hold, which means that it has not been moved
        #[arg(long, value_name = "HOLD")]
        if_hold: Option<HoldId>,
        #[command(flatten)]
        guard: IfVersion,
    },
    /// Record which open units of a paid or committed order are set aside
    ///
    /// The order is ready in a store once all of its open units there are picked. No balance changes.
    ///
    /// Example: holdfast order pick ORDER S1/MUG=2 S1/TEE=0
    Pick {
        /// Order ID
        order: OrderId,
        /// Picked totals, each as STORE/ITEM=QTY (see reserve --help), where 0 puts the units back. Defaults to all open units
        #[arg(value_parser = pick_line)]
        lines: Vec<PickLine>,
        /// Apply the change only if the order still has this hold, which means that it has not been moved
        #[arg(long, value_name = "HOLD")]
        if_hold: Option<HoldId>,
        #[command(flatten)]
        guard: IfVersion,
    },
    /// Record that units of a paid or committed order were shipped or picked up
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
        #[command(flatten)]
        by: ReportedBy,
        /// Apply the change only if the order still has this hold, which means that it has not been moved
        #[arg(long, value_name = "HOLD")]
        if_hold: Option<HoldId>,
        #[command(flatten)]
        guard: IfVersion,
        #[command(flatten)]
        occurred: Occurred,
    },
    /// Cancel an unpaid order, or open units of a paid or committed order
    ///
    /// After payment, a refund becomes due for the cancelled units, unless --no-refund is given.
    ///
    /// Example: holdfast order cancel ORDER S1/MUG=1 --amount-minor 950 --currency EUR --reason 'short pick'
    Cancel(CancelArgs),
    /// Make a refund due, in any state of the order, as for a return or a complaint
    ///
    /// No goods move. Once the money has been paid back, the order service or order refund records that. For money that was paid back
    /// already, use --paid.
    ///
    /// Example: holdfast order request-refund ORDER --amount-minor 950 --currency EUR --reason returned
    RequestRefund(RequestRefundArgs),
    /// Record that a refund, or a payment that was due for one, has been paid back or has failed
    ///
    /// For a payment that is due and not captured, void its authorization and record that here.
    ///
    /// Example: holdfast order refund ORDER --refund-id R1 --failed --refund-key KEY
    Refund(RefundArgs),
    /// Make a held or dismissed refund due
    ///
    /// A refund is held if its goods have left the store, or if it needs an amount.
    ///
    /// Example: holdfast order release-refund ORDER --refund-id R1 --amount-minor 950 --currency EUR
    ReleaseRefund(ReleaseRefundArgs),
    /// Withdraw a refund that is held or due, because it is not owed
    ///
    /// This does not stop a refund that has already been sent to the payment provider.
    DismissRefund(NamedRefundArgs),
    /// Record that the buyer's bank has taken a payment back
    ///
    /// The refunds that are still due from that payment are withdrawn. No goods move.
    Chargeback(ChargebackArgs),
    /// Record that the dispute over a charged-back payment was won
    ///
    /// The refunds that the chargeback withdrew become due again.
    ReverseChargeback(ChargebackArgs),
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

/// The condition that every change of an order takes.
#[derive(Debug, Args)]
pub struct IfVersion {
    /// Apply the change only if the order still has this version, which order get shows
    #[arg(long, value_name = "VERSION")]
    pub if_version: Option<u64>,
}

/// Arguments of `holdfast order place`.
#[derive(Debug, Args)]
pub struct PlaceArgs {
    /// Lines to order, each as STORE/ITEM=QTY or //GROUP/ITEM=QTY (see reserve --help)
    #[arg(required_unless_present = "from_hold", value_parser = sourced_line)]
    lines: Vec<SourcedLineBody>,
    /// Order everything that this open hold reserves, without releasing its stock
    #[arg(long, value_name = "HOLD", conflicts_with_all = ["lines", "allow_split", "accept_until", "live_only", "force"])]
    from_hold: Option<HoldId>,
    /// Keep the units on hand and reserved after payment, until they are fulfilled. This is the default
    #[arg(long)]
    deferred: bool,
    /// Sell the units at payment, as at a till. A count that still finds them in the store puts them on sale again
    #[arg(long, conflicts_with_all = ["deferred", "reroute_group"])]
    immediate: bool,
    /// Let the order service move a line within this group if its row becomes oversold. Every line must name the group
    #[arg(long, value_name = "GROUP")]
    reroute_group: Option<GroupId>,
    #[command(flatten)]
    sourcing: Sourcing,
    #[command(flatten)]
    checks: GoodsChecks,
    #[command(flatten)]
    lifetime: Lifetime,
    /// Id of the customer. It cannot be erased, so never give a name, an e-mail address or a phone number
    #[arg(long)]
    owner: Option<Owner>,
    /// External reference, such as a customer number
    #[arg(long)]
    reference: Option<Reference>,
    /// Label that the order keeps. The key ends at the first equals sign. May be repeated
    #[arg(long, value_name = "KEY=VALUE", value_parser = label)]
    metadata: Vec<(String, String)>,
    /// Order ID, generated if omitted. Reuse it to retry safely. A second checkout of a cart without it returns the same order
    #[arg(long)]
    id: Option<OrderId>,
}

/// Arguments of `holdfast order lines`.
#[derive(Debug, Args)]
pub struct LinesArgs {
    /// Order ID
    order: OrderId,
    /// New lines, each as STORE/ITEM=QTY or //GROUP/ITEM=QTY (see reserve --help)
    #[arg(required = true, value_parser = sourced_line)]
    lines: Vec<SourcedLineBody>,
    /// ID of the order's new hold, generated if omitted. Reuse it to retry safely
    #[arg(long)]
    hold: Option<HoldId>,
    #[command(flatten)]
    sourcing: Sourcing,
    /// Apply the change only if the order still has this hold, which means that it has not been moved
    #[arg(long, value_name = "HOLD")]
    if_hold: Option<HoldId>,
    #[command(flatten)]
    guard: IfVersion,
}

/// Arguments of `holdfast order edit`.
#[derive(Debug, Args)]
pub struct EditArgs {
    /// Order ID
    order: OrderId,
    /// Open units after the edit, each as STORE/ITEM=QTY or //GROUP/ITEM=QTY (see reserve --help)
    #[arg(required = true, value_parser = sourced_line)]
    lines: Vec<SourcedLineBody>,
    /// Edit ID, generated if omitted. Reuse it to retry safely
    #[arg(long)]
    id: Option<EditId>,
    /// Amount to refund, in the currency's minor unit
    #[arg(long, requires = "currency")]
    amount_minor: Option<u64>,
    /// Currency code, such as EUR
    #[arg(long, requires = "amount_minor")]
    currency: Option<Currency>,
    /// Reason to record in the ledger
    #[arg(long)]
    reason: Option<Reason>,
    #[command(flatten)]
    sourcing: Sourcing,
    /// Apply the change only if the order still has this hold, which means that it has not been moved
    #[arg(long, value_name = "HOLD")]
    if_hold: Option<HoldId>,
    #[command(flatten)]
    guard: IfVersion,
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
    /// Free the stock and owe nothing, as after a chargeback
    #[arg(long, conflicts_with_all = ["amount_minor", "currency"])]
    no_refund: bool,
    /// Hold a refund whose lines need a price until a person releases it with an amount
    #[arg(long, conflicts_with_all = ["amount_minor", "currency", "no_refund"])]
    hold_refund: bool,
    /// A payment that the bank has taken back, so that only the others are refunded. Repeat for several
    #[arg(long, value_name = "PAYMENT")]
    charged_back: Vec<PaymentId>,
    /// Amount to refund, in the currency's minor unit. Cancelling a whole order defaults to the payment's amount
    #[arg(long, requires = "currency")]
    amount_minor: Option<u64>,
    /// Currency code, such as EUR
    #[arg(long, requires = "amount_minor")]
    currency: Option<Currency>,
    /// Apply the change only if the order still has this hold, which means that it has not been moved
    #[arg(long, value_name = "HOLD")]
    if_hold: Option<HoldId>,
    #[command(flatten)]
    guard: IfVersion,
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
    lot: LotArgs,
    #[command(flatten)]
    by: ReportedBy,
    #[command(flatten)]
    guard: IfVersion,
    #[command(flatten)]
    occurred: Occurred,
}

impl OrderCommand {
    pub async fn run(self, client: &Client, out: &Output) -> CliResult {
        let order = match self {
            Self::List(args) => return args.run(client, out).await,
            Self::AtRisk { row, limit } => return at_risk(client, out, &row, limit).await,
            Self::Place(args) => args.send(client).await?,
            Self::Get { order } => return print(out, &client.get_order(order).await?),
            Self::ReleaseRefund(args) => return print(out, &args.send(client).await?),
            Self::DismissRefund(args) => return print(out, &args.dismiss(client).await?),
            Self::ReverseChargeback(args) => return print(out, &args.reverse(client).await?),
            Self::Lines(args) => args.send(client).await?,
            Self::Edit(args) => args.send(client).await?,
            Self::Extend { order, ttl, guard } => {
                let mut body = ExtendOrder::new(ttl);
                body.if_version = guard.if_version;
                client.extend_order_with(order, &body).await?
            }
            Self::Pay(args) => args.send(client).await?,
            Self::Commit { order, if_short, reacquire, if_hold, guard } => {
                let mut body = CommitOrder::new();
                body.if_short = if_short.map(Into::into);
                body.reacquire = reacquire.into_field();
                body.if_hold_id = if_hold;
                body.if_version = guard.if_version;
                client.commit_order(order, &body).await?
            }
            Self::Pick { order, lines, if_hold, guard } => {
                let mut body = OrderPicks::new();
                (body.lines, body.if_hold_id) = (unless_empty(lines), if_hold);
                body.if_version = guard.if_version;
                client.pick_order(order, &body).await?
            }
            Self::Fulfil { order, lines, id, force, by, if_hold, guard, occurred } => {
                let mut body = NewFulfillment::new(id.unwrap_or_else(|| generated_id("F")));
                (body.lines, body.occurred_at) = (unless_empty(lines), occurred.at);
                (body.force, body.if_hold_id) = (force, if_hold);
                body.if_version = guard.if_version;
                body.reporter = by.reporter;
                let fulfilled = client.fulfil_order(order, &body).await;
                fulfilled.map_err(|error| error.about(&format!("retry with --id {}", body.fulfillment_id)))?
            }
            Self::Cancel(args) => args.send(client).await?,
            Self::RequestRefund(args) => args.send(client).await?,
            Self::Refund(args) => args.send(client).await?,
            Self::Chargeback(args) => args.send(client).await?,
            Self::Return(args) => args.send(client).await?,
        };
        print(out, &order)
    }
}

impl PlaceArgs {
    async fn send(self, client: &Client) -> Result<Order, Error> {
        // The node derives the id of a cart's order, which makes a second checkout a retry.
        let id = self.id.or_else(|| self.from_hold.is_none().then(|| OrderId::from_uuid(Uuid::now_v7())));
        let lines = self.sourcing.lines(self.lines)?;
        let mut body = self.from_hold.map_or_else(|| NewOrder::of_lines(lines), NewOrder::of_cart);
        (body.order_id, body.metadata) = (id, metadata(self.metadata)?);
        (body.ttl_seconds, body.expires) = self.lifetime.into_fields();
        (body.allow_split, body.accept_until) = (self.sourcing.allow_split, self.sourcing.accept_until);
        body.live_only = self.sourcing.live_only;
        (body.owner, body.reference, body.reroute_group_id) =
            (self.owner, self.reference, self.reroute_group);
        (body.if_short, body.expected_lines) = self.checks.into_fields();
        let placed = client.check_out(if self.immediate { body.immediate() } else { body }).await;
        let retry =
            id.map_or_else(|| "repeat the command to retry".to_owned(), |id| format!("retry with --id {id}"));
        placed.map_err(|error| error.about(&retry))
    }
}

fn label(text: &str) -> Result<(String, String), String> {
    let (key, value) = text.split_once('=').ok_or("expected KEY=VALUE")?;
    Ok((key.to_owned(), value.to_owned()))
}

fn metadata(labels: Vec<(String, String)>) -> Result<Option<Metadata>, Error> {
    let mut map = BTreeMap::new();
    for (key, value) in labels {
        if map.contains_key(&key) {
            return Err(Error::Invalid(format!("--metadata has the key {key:?} twice")));
        }
        map.insert(key, value);
    }
    let metadata = Metadata::try_from(map).map_err(|error| Error::Invalid(error.to_string()))?;
    Ok(Some(metadata).filter(|metadata| !metadata.is_empty()))
}

fn new_lines(lines: Vec<SourcedLineBody>, sourcing: Sourcing) -> Result<NewOrderLines, Error> {
    let mut body = NewOrderLines::new(sourcing.lines(lines)?);
    (body.allow_split, body.accept_until) = (sourcing.allow_split, sourcing.accept_until);
    body.live_only = sourcing.live_only;
    Ok(body)
}

impl LinesArgs {
    async fn send(self, client: &Client) -> Result<Order, Error> {
        let hold = self.hold.unwrap_or_else(|| HoldId::from_uuid(Uuid::now_v7()));
        let mut body = new_lines(self.lines, self.sourcing)?;
        (body.hold_id, body.if_hold_id) = (Some(hold), self.if_hold);
        body.if_version = self.guard.if_version;
        let replaced = client.move_order_lines(self.order, body).await;
        replaced.map_err(|error| error.about(&format!("retry with --hold {hold}")))
    }
}

impl EditArgs {
    async fn send(self, client: &Client) -> Result<Order, Error> {
        let id = self.id.unwrap_or_else(|| generated_id("E"));
        let mut body = new_lines(self.lines, self.sourcing)?;
        (body.edit_id, body.if_hold_id, body.reason) = (Some(id.clone()), self.if_hold, self.reason);
        (body.amount_minor, body.currency) = (self.amount_minor, self.currency);
        body.if_version = self.guard.if_version;
        let edited = client.move_order_lines(self.order, body).await;
        edited.map_err(|error| error.about(&format!("retry with --id {id}")))
    }
}

impl CancelArgs {
    async fn send(self, client: &Client) -> Result<Order, Error> {
        let mut body = CancelOrder::new();
        (body.lines, body.reason, body.refund_id) = (unless_empty(self.lines), self.reason, self.refund_id);
        (body.amount_minor, body.currency, body.if_hold_id) =
            (self.amount_minor, self.currency, self.if_hold);
        body.refund = self.no_refund.then_some(false);
        body.hold_refund = self.hold_refund.then_some(true);
        body.charged_back = Some(self.charged_back).filter(|payments| !payments.is_empty());
        body.if_version = self.guard.if_version;
        client.cancel_order_lines(self.order, body).await
    }
}

impl ReturnArgs {
    async fn send(self, client: &Client) -> Result<Order, Error> {
        let mut body = NewReturn::new(self.id.unwrap_or_else(|| generated_id("RET")), self.lines);
        (body.to_store_id, body.blocked, body.reason) = (self.to, self.blocked, self.reason);
        body.occurred_at = self.occurred.at;
        body.if_version = self.guard.if_version;
        body.reporter = self.by.reporter;
        (body.lot, body.expires_on) = self.lot.members();
        let returned = client.return_order(self.order, &body).await;
        returned.map_err(|error| error.about(&format!("retry with --id {}", body.return_id)))
    }
}

pub fn generated_id<T: std::str::FromStr<Err: std::fmt::Debug>>(prefix: &str) -> T {
    format!("{prefix}-{}", Uuid::now_v7()).parse().expect("a UUID is short and printable")
}
