//! `holdfast order list` and `holdfast order at-risk`.

use std::time::{Duration, SystemTime, UNIX_EPOCH};

use clap::{Args, ValueEnum};
use holdfast_engines::cluster::known_items::Units;
use holdfast_engines::output::Output;
use holdfast_engines::output::failure::CliResult;
use holdfast_engines::output::row_name::{self, RowId};
use holdfast_sdk::api::Order;
use holdfast_sdk::api::time::Timestamp;
use holdfast_sdk::model::{ItemId, Owner, Reference, StoreId, UtcMillis};
use holdfast_sdk::{Client, Error, OrderQuery};

use crate::duration;
use crate::retail::args::paging;
use crate::retail::args::row_args::RowArgs;
use crate::retail::args::search::Creation;
use crate::retail::orders::output::list;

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
    /// List only orders of this owner
    #[arg(long)]
    owner: Option<Owner>,
    /// List only orders that were placed more than this long ago, such as 2h
    #[arg(long, value_name = "DURATION", value_parser = duration::period)]
    older_than: Option<Duration>,
    /// List only orders that a store has had ready for more than this long, such as 3d
    #[arg(long, value_name = "DURATION", value_parser = duration::period)]
    ready_for: Option<Duration>,
    /// List only unpaid orders of which goods were handed over
    #[arg(long)]
    payment_due: bool,
    /// List only orders with each of these words somewhere in their reference or owner, including archived ones
    #[arg(long, value_name = "TEXT")]
    contains: Option<String>,
    #[command(flatten)]
    creation: Creation,
    /// Maximum number of orders to list
    #[arg(long, default_value_t = 100)]
    limit: usize,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
enum Status {
    /// Awaiting payment.
    Placed,
    /// Committed without a payment, or by an authorization.
    Committed,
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
    /// A refund waits for a person to release or dismiss it.
    RefundHeld,
    /// Paid or committed, with open units.
    AwaitingFulfillment,
    /// A store has the goods and has yet to pick them.
    ReadyToPick,
    /// A store has picked all of its open units.
    Ready,
    /// A row is oversold, and rerouting would move the order now.
    Reroutable,
    /// Awaiting payment or fulfillment.
    Open,
}

impl ListArgs {
    pub async fn run(self, client: &Client, out: &Output) -> CliResult {
        let mut query = OrderQuery::default();
        query.contains = self.contains;
        query.order = self.creation.order();
        [query.since, query.until] = self.creation.range(client).await?;
        (query.status, query.reference) = (self.status.and_then(paging::api_name), self.reference);
        (query.store_id, query.item_id) = row_name::filter(self.row, self.store, self.item);
        query.owner = self.owner;
        query.payment_due = self.payment_due;
        (query.created_before, query.ready_before) = (self.older_than.map(ago), self.ready_for.map(ago));
        let found = paging::collect(paging::one_more(self.limit), async |after, size| {
            (query.after, query.limit) = (after, Some(size));
            client.find_orders(&query).await.map(|page| (page.orders, page.next))
        });
        let found = found.await?;
        let units = units_of(client, out, &found).await?;
        paging::print(out, &found, self.limit, |orders| list(orders, &units))
    }
}

async fn units_of(client: &Client, out: &Output, orders: &[Order]) -> Result<Units, Error> {
    let items = orders.iter().flat_map(|order| &order.lines).map(|line| line.item_id.as_str()).collect();
    Units::for_table(client, out, items).await
}

/// The time `age` before now, or the start of 1970 if that is later.
fn ago(age: Duration) -> Timestamp {
    let now = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default();
    UtcMillis(i64::try_from(now.saturating_sub(age).as_millis()).unwrap_or(i64::MAX)).into()
}

/// Lists the open orders that compete for an oversold row.
pub async fn at_risk(client: &Client, out: &Output, row: &RowArgs, limit: usize) -> CliResult {
    let mut found = client.orders_at_risk(&row.store, &row.item, None).await?;
    while found.next.is_some() && found.orders.len() < limit {
        let page = client.orders_at_risk(&row.store, &row.item, found.next).await?;
        found.orders.extend(page.orders);
        found.next = page.next;
    }
    let has_more = found.next.is_some() || found.orders.len() > limit;
    found.orders.truncate(limit);
    let value = serde_json::json!({"shortBy": found.short_by, "orders": found.orders, "truncated": has_more});
    let units = units_of(client, out, &found.orders).await?;
    out.print(&value, |_| list(&found.orders, &units))?;
    let more = if has_more { "; raise --limit to see more orders" } else { "" };
    out.line(&format!("short by {}{more}", found.short_by))
}
