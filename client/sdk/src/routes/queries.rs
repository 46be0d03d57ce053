//! Filtered lists of holds, orders, transfers, rows and ledger records. Each call returns one page, whose `next` is the `after` of
//! the following query.

use holdfast_api::routes::{HoldRoute, MovementRoute, OrderRoute, ReportRoute, StockRoute, TransferRoute};
use holdfast_api::time::Timestamp;
use holdfast_api::{HoldList, MovementPage, OrderPage, OrdersAtRisk, Report, RowPage, TransferPage};
use holdfast_model::{Actor, Description, ItemId, Owner, Reference, StoreId};

use crate::transport::url::{Url, path};
use crate::{Client, Error};

/// Selects holds. A hold must meet every condition that is set.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct HoldQuery {
    /// A store in which the hold has a line.
    pub store_id: Option<StoreId>,
    /// An item of which the hold has a line.
    pub item_id: Option<ItemId>,
    /// `HELD` (the default), `CONFIRMED`, `RELEASED`, `EXPIRED` or `WRITTEN_OFF`.
    pub status: Option<String>,
    /// `RESERVATION`, `COMMITTED` or `BLOCK`.
    pub kind: Option<String>,
    /// The owner with which the hold was created.
    pub owner: Option<Owner>,
    /// The `next` of the previous page.
    pub after: Option<String>,
    /// The page size. Without it, the node's default applies.
    pub limit: Option<usize>,
}

/// The direction of a search of orders or transfers, by their creation.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[non_exhaustive]
pub enum ListOrder {
    /// The oldest comes first.
    Oldest,
    /// The newest comes first.
    Newest,
}

impl ListOrder {
    const fn name(self) -> &'static str {
        match self {
            Self::Oldest => "oldest",
            Self::Newest => "newest",
        }
    }
}

/// Selects orders. An order must meet every condition that is set.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct OrderQuery {
    /// `PLACED`, `COMMITTED`, `PAID`, `FULFILLED`, `CANCELLED`, `EXPIRED`, `REFUND_DUE`, `AWAITING_FULFILLMENT`, `READY_TO_PICK`,
    /// `READY`, `REROUTABLE`, `REFUND_HELD` or `OPEN`.
    pub status: Option<String>,
    /// A store in which the order has a line.
    pub store_id: Option<StoreId>,
    /// An item of which the order has a line.
    pub item_id: Option<ItemId>,
    /// The external reference with which the order was placed.
    pub reference: Option<Reference>,
    /// The owner with which the order was placed.
    pub owner: Option<Owner>,
    /// A time before which the order was placed.
    pub created_before: Option<Timestamp>,
    /// A time before which a store had picked all of its open units of the order.
    pub ready_before: Option<Timestamp>,
    /// Selects only unpaid orders of which goods were handed over and not all returned.
    pub payment_due: bool,
    /// Words that must all occur somewhere in the reference and the owner, whatever their case and accents.
    pub contains: Option<String>,
    /// Which come first. This, `contains`, `since` and `until` each make the list a search, which includes archived records. Its pages
    /// can be short or empty and still have a `next`.
    pub order: Option<ListOrder>,
    /// The earliest time of creation.
    pub since: Option<Timestamp>,
    /// A time before which it was created.
    pub until: Option<Timestamp>,
    /// The `next` of the previous page.
    pub after: Option<u64>,
    /// The page size. Without it, the node's default applies.
    pub limit: Option<usize>,
}

/// Selects transfers and expected deliveries. Each must meet every condition that is set.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct TransferQuery {
    /// The source or the destination.
    pub store_id: Option<StoreId>,
    /// The source.
    pub from_store_id: Option<StoreId>,
    /// The destination.
    pub to_store_id: Option<StoreId>,
    /// `SUPPLIER` for deliveries, or `STORE` for transfers between stores.
    pub source: Option<String>,
    /// The item that is sent.
    pub item_id: Option<ItemId>,
    /// `SHIPPED`, `RECEIVED` or `CANCELLED`, or `REQUESTED` for the open requests, which no other list has.
    pub status: Option<String>,
    /// The external reference with which the transfer was created. With it, a page can be short or empty and still have a `next`.
    pub reference: Option<Reference>,
    /// The goods are expected before this time, in RFC 3339.
    pub expected_before: Option<String>,
    /// Whether each transfer shows its reference.
    pub with_reference: bool,
    /// Words that must all occur somewhere in the reference and the supplier, whatever their case and accents.
    pub contains: Option<String>,
    /// Which come first. This, `contains`, `since` and `until` each make the list a search, which includes archived records. Its pages
    /// can be short or empty and still have a `next`.
    pub order: Option<ListOrder>,
    /// The earliest time of creation.
    pub since: Option<Timestamp>,
    /// A time before which it was created.
    pub until: Option<Timestamp>,
    /// The `next` of the previous page.
    pub after: Option<u64>,
    /// The page size. Without it, the node's default applies.
    pub limit: Option<usize>,
}

/// Selects rows of one store. A row must meet every condition that is set.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct RowQuery {
    /// The text with which the item ID starts.
    pub prefix: Option<String>,
    /// Selects only rows whose sellable quantity is at or below their low-stock level.
    pub low_stock: bool,
    /// Like `low_stock`, with a level of 0 for a row that has none.
    pub low_or_sold_out: bool,
    /// Selects only oversold rows.
    pub oversold: bool,
    /// Words that must all occur somewhere in the item's id, name and barcodes, whatever their case and accents.
    pub contains: Option<String>,
    /// The `next` of the previous page.
    pub after: Option<u64>,
    /// The page size. Without it, the node's default applies.
    pub limit: Option<usize>,
}

/// Selects ledger records. A record must meet every condition that is set.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct MovementQuery {
    /// The store of the movement's row.
    pub store_id: Option<StoreId>,
    /// The item of the movement's row.
    pub item_id: Option<ItemId>,
    /// The record's external reference.
    pub reference: Option<Reference>,
    /// That reference, whatever its case, separators and leading zeros.
    pub document_number: Option<Reference>,
    /// The API key or token subject that sent the record's command.
    pub actor: Option<Actor>,
    /// The person whom that caller named.
    pub staff: Option<Description>,
    /// The import or the stocktake that booked the movement.
    pub run_id: Option<holdfast_model::RunId>,
    /// With `store_id`, whether the events of the store's orders are selected too.
    pub order_events: bool,
    /// The sequence number to start after, such as the `next` of the previous page.
    pub after: Option<u64>,
    /// The page size. Without it, the node's default applies.
    pub limit: Option<usize>,
}

impl OrderQuery {
    fn url(&self) -> Url {
        Url(path(OrderRoute::List, &[]))
            .with("status", self.status.as_ref())
            .with("storeId", self.store_id.as_ref())
            .with("itemId", self.item_id.as_ref())
            .with("reference", self.reference.as_ref())
            .with("owner", self.owner.as_ref())
            .with("createdBefore", self.created_before)
            .with("readyBefore", self.ready_before)
            .with("paymentDue", self.payment_due.then_some(true))
            .with("contains", self.contains.as_ref())
            .with("order", self.order.map(ListOrder::name))
            .with("since", self.since)
            .with("until", self.until)
            .with("after", self.after)
            .with("limit", self.limit)
    }
}

impl MovementQuery {
    fn url(&self) -> Url {
        Url(path(MovementRoute::List, &[]))
            .with("storeId", self.store_id.as_ref())
            .with("itemId", self.item_id.as_ref())
            .with("reference", self.reference.as_ref())
            .with("documentNumber", self.document_number.as_ref())
            .with("actor", self.actor.as_ref())
            .with("staff", self.staff.as_ref())
            .with("runId", self.run_id)
            .with("orderEvents", self.order_events.then_some(true))
            .with("after", self.after)
            .with("limit", self.limit)
    }
}

impl TransferQuery {
    fn url(&self) -> Url {
        Url(path(TransferRoute::List, &[]))
            .with("storeId", self.store_id.as_ref())
            .with("fromStoreId", self.from_store_id.as_ref())
            .with("toStoreId", self.to_store_id.as_ref())
            .with("source", self.source.as_ref())
            .with("expectedBefore", self.expected_before.as_ref())
            .with("withReference", self.with_reference.then_some(true))
            .with("contains", self.contains.as_ref())
            .with("order", self.order.map(ListOrder::name))
            .with("since", self.since)
            .with("until", self.until)
            .with("itemId", self.item_id.as_ref())
            .with("status", self.status.as_ref())
            .with("reference", self.reference.as_ref())
            .with("after", self.after)
            .with("limit", self.limit)
    }
}

/// Filtered lists.
///
/// # Errors
/// Every method returns an [`Error`] on failure.
impl Client {
    /// Returns a page of holds, including committed holds and blocks.
    pub async fn find_holds(&self, query: &HoldQuery) -> Result<HoldList, Error> {
        let url = Url(path(HoldRoute::List, &[]))
            .with("storeId", query.store_id.as_ref())
            .with("itemId", query.item_id.as_ref())
            .with("status", query.status.as_ref())
            .with("kind", query.kind.as_ref())
            .with("owner", query.owner.as_ref())
            .with("after", query.after.as_ref())
            .with("limit", query.limit);
        self.get(&url.0).await
    }

    /// Returns a page of orders, in the order they were placed.
    pub async fn find_orders(&self, query: &OrderQuery) -> Result<OrderPage, Error> {
        self.get(&query.url().0).await
    }

    /// Returns a page of transfers and expected deliveries, in creation order.
    pub async fn find_transfers(&self, query: &TransferQuery) -> Result<TransferPage, Error> {
        self.get(&query.url().0).await
    }

    /// Returns a page of ledger records, oldest first. A page can be short or empty and still have a `next`.
    pub async fn find_movements(&self, query: &MovementQuery) -> Result<MovementPage, Error> {
        self.get(&query.url().0).await
    }

    /// Reports promises, counts and losses by store and day. `from` and `to` are days in UTC, such as `2026-11-24`, and default to the
    /// last four weeks. Repeat the call until the report is `complete`.
    pub async fn report(
        &self,
        store: Option<&StoreId>,
        from: Option<&str>,
        to: Option<&str>,
    ) -> Result<Report, Error> {
        self.report_in(None, store, from, to).await
    }

    /// Like [`Self::report`], with days in an IANA `time_zone` such as `Europe/London`, or in UTC without one. A node refuses a zone
    /// that it does not know as `malformed`, and a node from before time zones refuses every one.
    pub async fn report_in(
        &self,
        time_zone: Option<&str>,
        store: Option<&StoreId>,
        from: Option<&str>,
        to: Option<&str>,
    ) -> Result<Report, Error> {
        let url = Url(path(ReportRoute::Get, &[])).with("storeId", store).with("from", from).with("to", to);
        self.get(&url.with("timeZone", time_zone).0).await
    }

    /// Returns a page of a store's rows, in creation order.
    pub async fn find_rows(&self, store: &StoreId, query: &RowQuery) -> Result<RowPage, Error> {
        let url = Url(path(StockRoute::ListByStore, &[store]))
            .with("prefix", query.prefix.as_ref())
            .with("contains", query.contains.as_ref())
            .with("lowStock", query.low_stock.then_some(true))
            .with("lowOrSoldOut", query.low_or_sold_out.then_some(true))
            .with("oversold", query.oversold.then_some(true))
            .with("after", query.after)
            .with("limit", query.limit);
        self.get(&url.0).await
    }

    /// Returns by how much a row is oversold, and a page of the open orders that compete for its stock, oldest first.
    pub async fn orders_at_risk(
        &self,
        store: &StoreId,
        item: &ItemId,
        after: Option<u64>,
    ) -> Result<OrdersAtRisk, Error> {
        self.get(&Url(path(StockRoute::OrdersAtRisk, &[store, item])).with("after", after).0).await
    }
}
