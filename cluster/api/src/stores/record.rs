//! Bodies for a store's record, the directory of stores, and the orders that a closed store still has.

use holdfast_model::{
    self as model, Action, Command, ItemId, ItemName, OrderView, StayReason, StoreId, StoreRecord,
    TradingState,
};

use crate::wire::macros::{open_requests, open_responses};
use crate::wire::parameters::present;
use crate::wire::time::{self, rfc3339};

open_requests! {
    /// Creates or changes a store's record. A member that is absent stays as it is, and null removes it.
    StoreChange {
        ;
        /// The name that people know the store by.
        #[serde(default, skip_serializing_if = "Option::is_none", deserialize_with = "present")]
        name: Option<Option<ItemName>>,
        /// The new state, which also removes the times of an earlier pause. With times, `PAUSED` applies only between them.
        trading_state?: Option<TradingState>,
        /// When a pause begins, in RFC 3339. A closed store has no pause.
        #[serde(default, skip_serializing_if = "Option::is_none", deserialize_with = "present")]
        #[cfg_attr(feature = "openapi", schemars(schema_with = "crate::openapi::optional_utc"))]
        paused_from: Option<Option<String>>,
        /// When the pause ends and the store opens by itself, in RFC 3339.
        #[serde(default, skip_serializing_if = "Option::is_none", deserialize_with = "present")]
        #[cfg_attr(feature = "openapi", schemars(schema_with = "crate::openapi::optional_utc"))]
        paused_until: Option<Option<String>>,
        /// If set, the request is refused with `version_conflict` unless the record has this `version`, or with 0 does not exist.
        if_version?: Option<u64>,
    }
}

open_responses! {
    /// A store and its record.
    StoreEntry {
        /// The store.
        store_id: StoreId,
        /// The name that people know it by, if it has one.
        name?: Option<ItemName>,
        /// The state that it is in now.
        trading_state: TradingState,
        /// The start of its current or next pause, in RFC 3339.
        paused_from?: Option<String>,
        /// The end of that pause, in RFC 3339.
        paused_until?: Option<String>,
    }

    /// One page of the chain's stores.
    StoreDirectory {
        /// The stores that have rows or a record, ordered by id.
        stores: Vec<StoreEntry>,
        /// The value of `after` for the next page, or null on the last page.
        next: Option<StoreId>,
    }

    /// An open order that has units in a store.
    StoreOrder {
        /// The order.
        order_id: String,
        /// Its status.
        status: String,
        /// Its reference.
        reference?: Option<String>,
        /// Why its units are still there, if the store is closed.
        reason?: Option<StayReason>,
        /// Its open units in the store.
        lines: Vec<OpenUnits>,
    }

    /// The open units of one item.
    OpenUnits {
        /// The item.
        item_id: ItemId,
        /// The units.
        qty: u64,
    }

    /// One page of a store's open orders.
    StoreOrderPage {
        /// The orders, oldest first.
        orders: Vec<StoreOrder>,
        /// The value of `after` for the next page, or null on the last page.
        next: Option<u64>,
    }
}

impl StoreChange {
    /// Converts the body into its command.
    ///
    /// # Errors
    /// If a time is invalid, the pause ends before it begins, or a closed store is given one.
    pub fn into_command(self, store: StoreId) -> Result<Command, String> {
        let parse = |name, text: Option<Option<String>>| {
            text.map(|text| time::parse_member(name, text.as_deref())).transpose()
        };
        let mut change = model::StoreChange::default();
        (change.name, change.state) = (self.name, self.trading_state);
        change.paused_from = parse("pausedFrom", self.paused_from)?;
        change.paused_until = parse("pausedUntil", self.paused_until)?;
        let (from, until) = (change.paused_from.flatten(), change.paused_until.flatten());
        if from.zip(until).is_some_and(|(from, until)| until <= from) {
            return Err("pausedUntil must be after pausedFrom".to_owned());
        }
        if change.state == Some(TradingState::Closed) && from.or(until).is_some() {
            return Err(
                "a CLOSED store has no pausedFrom or pausedUntil; use PAUSED for a closure that ends"
                    .to_owned(),
            );
        }
        Ok(Command::from(Action::PutStore { store, change }).if_record_version(self.if_version))
    }
}

impl StoreEntry {
    /// The entry of a store, which is open unless its `record` says otherwise.
    #[must_use]
    pub fn new(store_id: StoreId, record: Option<&StoreRecord>) -> Self {
        let record = record.cloned().unwrap_or_default();
        Self {
            store_id,
            name: record.name,
            trading_state: record.state,
            paused_from: record.paused_from.map(rfc3339),
            paused_until: record.paused_until.map(rfc3339),
        }
    }
}

impl StoreDirectory {
    /// Creates a page.
    #[must_use]
    pub fn new(stores: Vec<StoreEntry>, has_more: bool) -> Self {
        Self { next: stores.last().filter(|_| has_more).map(|last| last.store_id.clone()), stores }
    }
}

impl StoreOrder {
    /// The part of `order` that is open in `store`.
    #[must_use]
    pub fn new(order: &OrderView, store: &StoreId, reason: Option<StayReason>) -> Self {
        let open = order.hold.lines.iter().filter(|line| line.row.store == *store && line.reserved > 0);
        Self {
            order_id: order.order.to_string(),
            status: crate::order_status_name(order.status).to_owned(),
            reference: order.reference.as_ref().map(ToString::to_string),
            reason,
            lines: open
                .map(|line| OpenUnits { item_id: line.row.item.clone(), qty: line.reserved })
                .collect(),
        }
    }
}

impl StoreOrderPage {
    /// Creates a page.
    #[must_use]
    pub const fn new(orders: Vec<StoreOrder>, next: Option<u64>) -> Self {
        Self { orders, next }
    }
}
