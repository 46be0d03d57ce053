//! The requests of a deferred replay. Each keeps the shelves and the tally in step with the cluster, and has an id or an idempotency
//! key that is fixed before the first attempt, so that it takes effect once across a leader change.

use std::collections::{BTreeMap, BTreeSet};

use holdfast_sdk::api::{
    AvailabilityQuery, CancelOrder, Count, EndBlock, ErrorCode, LineBody, NewFulfillment, NewOrder,
    NewOrderLines, NewReturn, Order, ReportPayment, ReportRefund, SourcedLineBody, order_status_name,
};
use holdfast_sdk::model::{
    FulfillmentId, HoldId, ItemId, OrderId, OrderStatus, Owner, PaymentId, Quantity, RefundId, ReturnId,
    StoreId,
};
use holdfast_sdk::{Client, Error};
use parking_lot::Mutex;
use uuid::Uuid;

use super::Units;
use super::network::{Network, Purchase};
use super::shelves::Shelves;
use super::tally::{OrderUnits, Tally};
use crate::load::replay::baskets::RowKey;
use crate::load::replay::buyers::{TTL_SECONDS, with_retries};

/// An order that the cluster has accepted.
pub struct PlacedOrder {
    id: OrderId,
    /// The hold that the order was placed with, which its payment names.
    hold: HoldId,
    /// The version in the latest response. Every write that is based on the units below names it.
    version: Option<u64>,
    /// The units that are neither fulfilled nor cancelled.
    pub open: Units,
    pub fulfilled: Units,
}

/// Returned units that are blocked.
pub struct Block {
    id: HoldId,
    units: Units,
}

/// The cluster together with the replay's own record of it.
pub struct Shop {
    cluster: Client,
    /// The order service, or the cluster if the replay uses none.
    orders: Client,
    network: Network,
    shelves: Shelves,
    tally: Mutex<Tally>,
}

impl Shop {
    pub fn new(cluster: Client, orders: Client, network: Network, shelves: Shelves) -> Self {
        Self { cluster, orders, network, shelves, tally: Mutex::default() }
    }

    pub fn close(self) -> (Shelves, Tally) {
        (self.shelves, self.tally.into_inner())
    }

    /// Orders from the purchase's region, or else from all stores. Returns `None` if both lack the stock.
    pub async fn place(&self, purchase: &Purchase) -> Result<Option<PlacedOrder>, Error> {
        let (uuid, lines) = (Uuid::now_v7(), &purchase.basket.lines);
        let (id, hold) = (OrderId::from_uuid(uuid), HoldId::from_uuid(uuid));
        let wanted = item_totals(lines.iter().map(|line| (&line.item_id, line.qty.get())));
        let ordered = wanted.values().sum();
        for (group, stores) in self.network.sources(purchase.region) {
            let line =
                |line: &LineBody| SourcedLineBody::of_group(group.clone(), line.item_id.clone(), line.qty);
            let mut body = NewOrder::of_lines(lines.iter().map(line).collect());
            (body.order_id, body.hold_id, body.allow_split) = (Some(id), Some(hold), true);
            (body.ttl_seconds, body.owner) = (Some(TTL_SECONDS), Owner::new(&purchase.basket.id).ok());
            let response = with_retries(|| self.orders.check_out(body.clone())).await;
            let Some(order) = unless_short(response)? else { continue };
            let open = self.reserved_units(&order)?;
            let used: BTreeSet<&StoreId> = open.keys().map(|(store, _)| store).collect();
            let granted = item_totals(open.iter().map(|((_, item), qty)| (item, *qty)));
            if granted != wanted || !used.iter().all(|store| stores.contains(store)) {
                return Err(Error::Protocol(format!(
                    "{id} does not reserve its lines from the stores of {group}"
                )));
            }
            self.shelves.promise(&open);
            let mut tally = self.tally.lock();
            tally.orders.insert(id, OrderUnits { ordered, ..OrderUnits::default() });
            tally.orders_split += u64::from(used.len() > 1);
            return Ok(Some(PlacedOrder { id, hold, version: order.version, open, fulfilled: Units::new() }));
        }
        let mut tally = self.tally.lock();
        tally.orders_refused += 1;
        tally.units_refused += ordered;
        Ok(None)
    }

    /// Cancels an order before payment.
    pub async fn abandon(&self, order: PlacedOrder) -> Result<(), Error> {
        self.shelves.release(&order.open);
        with_retries(|| self.orders.cancel_order_lines(order.id, CancelOrder::new())).await?;
        self.record(
            order.id,
            |tally| &mut tally.orders_abandoned,
            |units| units.abandoned = total(&order.open),
        );
        Ok(())
    }

    pub async fn pay(&self, order: &mut PlacedOrder) -> Result<(), Error> {
        let payment = PaymentId::new(unique("pay")).expect("the id is valid");
        let mut body = ReportPayment::new(payment, "SUCCEEDED".to_owned());
        body.hold_id = Some(order.hold);
        let paid = with_retries(|| self.orders.report_payment(order.id, &body)).await?;
        if paid.status != order_status_name(OrderStatus::Paid) {
            return Err(Error::Protocol(format!("{} was paid, but its status is {}", order.id, paid.status)));
        }
        order.version = paid.version;
        self.tally.lock().orders_paid += 1;
        Ok(())
    }

    /// Takes open `units` off their shelves and ships them.
    pub async fn fulfil(&self, order: &mut PlacedOrder, units: Units) -> Result<(), Error> {
        let mut body = NewFulfillment::new(FulfillmentId::new(unique("ship")).expect("the id is valid"));
        body.lines = Some(lines_of(&units));
        body.if_version = order.version;
        let _rows = self.shelves.lock(&units).await;
        self.shelves.fulfil(&units);
        order.version = with_retries(|| self.orders.fulfil_order(order.id, &body)).await?.version;
        self.record(order.id, |tally| &mut tally.fulfillments, |sums| sums.fulfilled += total(&units));
        subtract(&mut order.open, &units);
        add(&mut order.fulfilled, units);
        Ok(())
    }

    /// Cancels `units` of a paid order, or all its open units, and settles the refund.
    pub async fn cancel(&self, order: &mut PlacedOrder, units: Option<Units>) -> Result<(), Error> {
        let (mut body, mut refund) = (CancelOrder::new(), ReportRefund::new());
        refund.refund_id = Some(RefundId::new(unique("refund")).expect("the id is valid"));
        (body.refund_id, body.lines) = (refund.refund_id.clone(), units.as_ref().map(lines_of));
        body.if_version = order.version;
        let units = units.unwrap_or_else(|| order.open.clone());
        self.shelves.release(&units);
        with_retries(|| self.orders.cancel_order_lines(order.id, body.clone())).await?;
        order.version = with_retries(|| self.orders.report_refund(order.id, &refund)).await?.version;
        self.record(order.id, |tally| &mut tally.cancellations, |sums| sums.cancelled += total(&units));
        subtract(&mut order.open, &units);
        Ok(())
    }

    /// Moves each open line that another store can supply to that store. The order stays as it is if there is no such line, or if
    /// another buyer takes the stock first.
    pub async fn move_lines(&self, order: &mut PlacedOrder) -> Result<(), Error> {
        let moved = self.alternatives(&order.open).await?;
        if moved == order.open {
            return Ok(());
        }
        let mut body = NewOrderLines::new(lines_of(&moved).into_iter().map(SourcedLineBody::from).collect());
        body.hold_id = Some(HoldId::from_uuid(Uuid::now_v7()));
        body.if_version = order.version;
        self.shelves.release(&order.open);
        let response = with_retries(|| self.orders.move_order_lines(order.id, body.clone())).await;
        if let Some(response) = unless_short(response)? {
            if self.reserved_units(&response)? != moved {
                return Err(Error::Protocol(format!(
                    "{} does not reserve the lines that it was moved to",
                    order.id
                )));
            }
            (order.open, order.version) = (moved, response.version);
            self.tally.lock().moves += 1;
        }
        self.shelves.promise(&order.open);
        Ok(())
    }

    async fn alternatives(&self, open: &Units) -> Result<Units, Error> {
        let items = open.keys().map(|(_, item)| item.clone()).collect();
        let query = AvailabilityQuery::in_stores(items, self.network.stores().to_vec());
        let availability = with_retries(|| self.cluster.availability(&query)).await?;
        let relocate = |(row, &qty): (&RowKey, &u64)| {
            let (store, item) = row;
            let offers = availability
                .items
                .iter()
                .filter(|found| found.item_id == *item)
                .flat_map(|found| &found.stores);
            let others =
                offers.filter(|offer| offer.store_id != *store && offer.sellable >= qty.cast_signed());
            let target =
                others.map(|offer| (offer.store_id.clone(), item.clone())).find(|row| self.shelves.has(row));
            (target.unwrap_or_else(|| row.clone()), qty)
        };
        let mut moved = Units::new();
        add(&mut moved, open.iter().map(relocate));
        Ok(moved)
    }

    /// The stores that have a shelf for `item`, and so can take it back.
    pub fn stores_with(&self, item: &ItemId) -> Vec<StoreId> {
        let stores = self.network.stores().iter();
        stores.filter(|&store| self.shelves.has(&(store.clone(), item.clone()))).cloned().collect()
    }

    /// Returns `qty` units that left the row `from` to the store `to`. The result is their block, if they come back blocked.
    pub async fn take_back(
        &self,
        order: &mut PlacedOrder,
        (from, qty): (RowKey, u64),
        to: StoreId,
        is_blocked: bool,
    ) -> Result<Option<Block>, Error> {
        let units = Units::from([((to.clone(), from.1.clone()), qty)]);
        let to_store_id = (to != from.0).then_some(to);
        let id = ReturnId::new(unique("return")).expect("the id is valid");
        let mut body = NewReturn::new(id, lines_of(&Units::from([(from, qty)])));
        (body.to_store_id, body.blocked) = (to_store_id, is_blocked);
        body.if_version = order.version;
        let _rows = self.shelves.lock(&units).await;
        self.shelves.take_back(&units, is_blocked);
        let response = with_retries(|| self.orders.return_order(order.id, &body)).await?;
        order.version = response.version;
        self.record(order.id, |tally| &mut tally.returns, |sums| sums.returned += qty);
        if !is_blocked {
            return Ok(None);
        }
        let id = response.returns.last().and_then(|part| part.block_id.as_ref()?.parse().ok());
        let id =
            id.ok_or_else(|| Error::Protocol(format!("the blocked return of {} has no block", order.id)))?;
        self.tally.lock().returns_blocked += 1;
        Ok(Some(Block { id, units }))
    }

    pub async fn write_off(&self, block: Block) -> Result<(), Error> {
        let (body, _rows) = (EndBlock::new(), self.shelves.lock(&block.units).await);
        self.shelves.write_off(&block.units);
        with_retries(|| self.cluster.write_off(block.id, &body)).await?;
        self.tally.lock().write_offs += 1;
        Ok(())
    }

    pub async fn release_block(&self, block: Block) -> Result<(), Error> {
        let body = EndBlock::new();
        self.shelves.release(&block.units);
        with_retries(|| self.cluster.release_block(block.id, &body)).await.map(drop)
    }

    /// Reports what is physically on a shelf, including units that are paid for or blocked. A correct cluster corrects nothing.
    pub async fn count(&self, row: &RowKey) -> Result<(), Error> {
        // Without a key, a delayed first attempt could be applied after the row has been unlocked and changed.
        let client = self.cluster.with_key(&unique("count"))?;
        let mut corrections = self.shelves.lock_row(row).await;
        let counted = self.shelves.get(row).present().max(0).unsigned_abs();
        let body = Count::new(counted);
        let after = with_retries(|| client.count(&row.0, &row.1, &body)).await?;
        let mut tally = self.tally.lock();
        tally.counts += 1;
        tally.counts_with_committed += u64::from(after.committed > 0);
        tally.units_corrected += after.counted.abs_diff(*corrections);
        *corrections = after.counted;
        Ok(())
    }

    fn reserved_units(&self, order: &Order) -> Result<Units, Error> {
        let mut units = Units::new();
        for line in order.lines.iter().filter(|line| line.reserved > 0) {
            let row = StoreId::new(&line.store_id).ok().zip(ItemId::new(&line.item_id).ok());
            let row = row.filter(|row| self.shelves.has(row)).ok_or_else(|| {
                let (order, store, item) = (&order.order_id, &line.store_id, &line.item_id);
                Error::Protocol(format!("{order} reserves {store}/{item}, which this replay did not stock"))
            })?;
            units.insert(row, line.reserved);
        }
        Ok(units)
    }

    /// Increments one of the tally's counters, and updates the units of an order.
    fn record(
        &self,
        order: OrderId,
        counter: fn(&mut Tally) -> &mut u64,
        change: impl FnOnce(&mut OrderUnits),
    ) {
        let mut tally = self.tally.lock();
        *counter(&mut tally) += 1;
        change(tally.orders.entry(order).or_default());
    }
}

/// Turns a refusal for lack of stock into `None`.
fn unless_short(response: Result<Order, Error>) -> Result<Option<Order>, Error> {
    match response {
        Err(Error::Refused(problem)) if problem.code == ErrorCode::InsufficientStock => Ok(None),
        other => other.map(Some),
    }
}

fn unique(prefix: &str) -> String {
    format!("{prefix}-{}", Uuid::now_v7())
}

fn lines_of(units: &Units) -> Vec<LineBody> {
    let line = |((store, item), &qty): (&RowKey, &u64)| LineBody {
        store_id: store.clone(),
        item_id: item.clone(),
        qty: Quantity::new(qty).expect("a positive part of the demand is a quantity"),
    };
    units.iter().map(line).collect()
}

fn item_totals<'a>(lines: impl Iterator<Item = (&'a ItemId, u64)>) -> BTreeMap<&'a ItemId, u64> {
    let mut totals = BTreeMap::new();
    for (item, qty) in lines {
        *totals.entry(item).or_default() += qty;
    }
    totals
}

fn total(units: &Units) -> u64 {
    units.values().sum()
}

fn add(units: &mut Units, more: impl IntoIterator<Item = (RowKey, u64)>) {
    for (row, qty) in more {
        *units.entry(row).or_default() += qty;
    }
}

fn subtract(units: &mut Units, part: &Units) {
    units.retain(|row, qty| {
        *qty -= part.get(row).copied().unwrap_or_default();
        *qty > 0
    });
}
