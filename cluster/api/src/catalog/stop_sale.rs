//! Bodies for stop-sales, and for the orders that a recall has to reach.

use holdfast_model::{self as model, Action, Actor, Command, Inventory, ItemId, Reason, RunId, StoreId};

use super::UpcomingItem;
use crate::stores::StoreEntry;
use crate::wire::macros::{open_requests, open_responses};
use crate::wire::time::rfc3339;

open_requests! {
    /// Stops the sale of an item and its kits in every store.
    NewStopSale {
        /// The reason that staff see, such as the number of a recall.
        reason: Reason,
        ;
        /// The import that this request belongs to. Its undo resumes the sale.
        run_id?: Option<RunId>,
        /// If set, the request is refused with `version_conflict` unless the stop-sale has this `version`, or with 0 does not exist.
        if_version?: Option<u64>,
    }
}

open_responses! {
    /// Why and since when an item must not be sold.
    StopSale {
        /// The reason that staff see.
        reason: String,
        /// When the sale was stopped, in RFC 3339.
        since: String,
        /// Who stopped it.
        by?: Option<Actor>,
        /// A number that changes with the stop-sale, for `ifVersion`.
        version?: Option<u64>,
    }

    /// What is off sale whatever its stock.
    OffSale {
        /// The sequence number of the last ledger record that the lists include.
        seq: u64,
        /// The items under a stop-sale, with their aliases and the kits that contain them, ordered by id.
        item_ids: Vec<ItemId>,
        /// The caller's stores that are paused or closed now, ordered by id.
        stores: Vec<StoreEntry>,
        /// The items whose launch has yet to start, with their aliases and kits, ordered by id. Absent if there are none.
        upcoming?: Vec<UpcomingItem>,
        /// The recalled lots. Absent if there are none.
        lots?: Vec<crate::StoppedLot>,
        /// The chain's time zone, in which a lot's last day ends. Absent until it is set, which means UTC.
        time_zone?: Option<String>,
    }

    /// Units of an item that a buyer is waiting for or has got.
    ItemOrder {
        /// The order. Absent for a hold that was confirmed without one.
        order_id?: Option<String>,
        /// The hold of the units.
        hold_id: String,
        /// The order's status now. Absent if the order is no longer retained.
        status?: Option<String>,
        /// The order's reference.
        reference?: Option<String>,
        /// The owner of the hold.
        owner?: Option<String>,
        /// The store that supplies the units.
        store_id: String,
        /// The item as the order names it. For a kit, it is one of the components.
        item_id: String,
        /// The units that are open, or that have left.
        qty: u64,
        /// The part of the units that have left which has come back. Absent if none has.
        returned?: Option<u64>,
        /// When units last left, in RFC 3339. Absent for open ones.
        shipped_at?: Option<String>,
    }

    /// One page of an item's orders.
    ItemOrderPage {
        /// The orders. A page can be short or empty, and still have a `next`.
        orders: Vec<ItemOrder>,
        /// The value of `after` for the next page, or null on the last page.
        next: Option<u64>,
        /// For shipped orders, the time of the oldest ledger record, if older ones are trimmed. Earlier orders are then missing.
        ledger_starts_at?: Option<String>,
    }
}

impl NewStopSale {
    /// Converts the body into its command.
    #[must_use]
    pub fn into_command(self, item: ItemId) -> Command {
        Command::from(Action::SetStopSale { item, reason: Some(self.reason) })
            .with_tagged(|tagged| (tagged.run, tagged.undoable) = (self.run_id, self.run_id.is_some()))
            .if_record_version(self.if_version)
    }
}

impl From<&model::StopSale> for StopSale {
    fn from(stop: &model::StopSale) -> Self {
        let reason = stop.reason.as_ref().map_or_default(ToString::to_string);
        Self { reason, since: rfc3339(stop.since), by: stop.by.clone(), version: Some(stop.version()) }
    }
}

impl OffSale {
    /// Reads the lists for a caller that may see `own` stores, or all.
    #[must_use]
    pub fn read(inventory: &Inventory, own: Option<&[StoreId]>) -> Self {
        let stores = inventory.store_records().filter(|(store, record)| {
            record.state != model::TradingState::Open && own.is_none_or(|own| own.contains(store))
        });
        let upcoming =
            inventory.upcoming_starts(inventory.now().to_utc(inventory.utc_offset_ms().unwrap_or_default()));
        Self {
            upcoming: upcoming
                .into_iter()
                .map(|(item_id, at)| UpcomingItem { item_id, starts_at: at.into() })
                .collect(),
            lots: crate::StoppedLots::read(inventory, None).lots,
            time_zone: inventory.books().time_zone.as_ref().map(ToString::to_string),
            seq: inventory.last_seq().0,
            item_ids: inventory.stopped_items(),
            stores: stores.map(|(store, record)| StoreEntry::new(store.clone(), Some(record))).collect(),
        }
    }
}

impl ItemOrder {
    /// The entry for `qty` units of `row` in a hold, of which nothing else is known.
    #[must_use]
    pub fn new(hold: model::HoldId, order: Option<model::OrderId>, row: &model::RowKey, qty: u64) -> Self {
        Self {
            order_id: order.map(|order| order.to_string()),
            hold_id: hold.to_string(),
            status: None,
            reference: None,
            owner: None,
            store_id: row.store.to_string(),
            item_id: row.item.to_string(),
            qty,
            returned: None,
            shipped_at: None,
        }
    }

    /// The entry for `qty` units of `row` in an order.
    #[must_use]
    pub fn of(order: &model::OrderView, row: &model::RowKey, qty: u64) -> Self {
        Self {
            status: Some(crate::order_status_name(order.status).to_owned()),
            reference: order.reference.as_ref().map(ToString::to_string),
            owner: order.hold.owner.as_ref().map(ToString::to_string),
            ..Self::new(order.hold.hold, Some(order.order), row, qty)
        }
    }
}

impl ItemOrderPage {
    /// Creates a page.
    #[must_use]
    pub const fn new(orders: Vec<ItemOrder>, next: Option<u64>) -> Self {
        Self { orders, next, ledger_starts_at: None }
    }
}
