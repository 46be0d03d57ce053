//! Bodies for the steps between checkout and fulfillment: committing without a payment, picking, and the record of edits.

use holdfast_model::{
    self as model, Command, CommandOptions, HoldId, IfShort, ItemId, Line, OrderAction, OrderId, Quantity,
    RowKey, StoreId,
};

use super::responses::{OrderUnits, units_of};
use crate::wire::lines::or_generated;
use crate::wire::macros::{open_requests, open_responses};
use crate::wire::parameters::{at_version, only_if};

open_requests! {
    /// Commits a deferred order without a payment, as for cash on delivery or an invoice.
    CommitOrder {
        ;
        /// If given, the request is refused unless this is still the order's `holdId`, which every move changes.
        if_hold_id?: Option<HoldId>,
        /// If given, the request is refused unless this is still the order's `version`.
        if_version?: Option<u64>,
        /// What to do if the goods of a line are gone: `REFUSE` (the default) refuses with 409, and `ACCEPT` commits.
        if_short?: Option<IfShort>,
        /// Whether an expired order reserves its stock again, if the stock is still there. It does by default.
        reacquire?: Option<bool>,
    }

    /// Moves the unpicked units of an order with a `rerouteGroupId` off oversold rows. If none may or can move, the order stays as it is.
    RerouteOrder {
        ;
        /// The id of the replacement hold, which makes retries idempotent. Without it, one is generated.
        hold_id?: Option<HoldId>,
        /// If given, the request is refused unless this is still the order's `version`.
        if_version?: Option<u64>,
    }

    /// Says how many open units of a committed or paid order are set aside. No balance changes.
    OrderPicks {
        ;
        /// The rows whose picks change. The others keep theirs. Without it, all open units are picked.
        #[cfg_attr(feature = "openapi", schemars(length(min = 1)))]
        lines?: Option<Vec<PickLine>>,
        /// If given, the request is refused unless this is still the order's `holdId`, which every move changes.
        if_hold_id?: Option<HoldId>,
        /// If given, the request is refused unless this is still the order's `version`.
        if_version?: Option<u64>,
    }

    /// The picked units of one row.
    PickLine {
        /// The store that has picked them.
        store_id: StoreId,
        /// The item. For a kit, name each component.
        item_id: ItemId,
        /// How many open units are now set aside in total. 0 puts them all back.
        #[cfg_attr(feature = "openapi", schemars(range(min = 0, max = crate::openapi::MAX_TOTAL)))]
        qty: u64,
        ;
        /// If given, the request is refused unless this many units of the row are picked so far.
        if_picked?: Option<u64>,
    }
}

open_responses! {
    /// A change to the open units of an order.
    OrderEdit {
        /// The caller's id for the edit.
        edit_id: String,
        /// The open units that the order gained.
        added: Vec<OrderUnits>,
        /// The open units that it lost.
        removed: Vec<OrderUnits>,
        /// The lines whose real weight the edit has stated, each with that weight. Absent if there are none, and on records from before release 0.6.
        weighed?: Vec<OrderUnits>,
        /// The refund that the edit made due. If it spans several payments, this is the first.
        refund_id?: Option<String>,
        /// The sequence number of the order event that recorded it.
        seq: u64,
    }

    /// Committed units that were cancelled without a refund.
    OrderCancellation {
        /// The `refundId` of the request, by which a retry is recognised.
        refund_id: String,
        /// The cancelled units.
        lines: Vec<OrderUnits>,
        /// The sequence number of the order event that recorded it.
        seq: u64,
    }

    /// A store that has picked all of its open units of an order.
    ReadyStore {
        /// The store.
        store_id: String,
        /// Since when, in RFC 3339.
        ready_at: String,
    }
}

impl CommitOrder {
    /// Converts the body into its command.
    #[must_use]
    pub fn into_command(self, order: OrderId) -> Command {
        let mut options = only_if(CommandOptions::default(), self.if_hold_id, None);
        options.tagged.if_short = self.if_short;
        options.tagged.no_reacquire = self.reacquire == Some(false);
        Command::Order { order, action: OrderAction::Commit }
            .with_options(at_version(options, self.if_version))
    }
}

impl RerouteOrder {
    /// Converts the body into its command.
    #[must_use]
    pub fn into_command(self, order: OrderId) -> Command {
        Command::Order { order, action: OrderAction::Reroute { hold: or_generated(self.hold_id) } }
            .with_tagged(|tagged| tagged.if_version = self.if_version)
    }
}

impl OrderPicks {
    /// Converts the body into its command.
    ///
    /// # Errors
    /// If a quantity is too large.
    pub fn into_command(self, order: OrderId) -> Result<Command, String> {
        let (names_rows, mut picked, mut cleared) = (self.lines.is_some(), Vec::new(), Vec::new());
        let mut options = only_if(CommandOptions::default(), self.if_hold_id, None);
        for PickLine { store_id: store, item_id: item, qty, if_picked } in self.lines.into_iter().flatten() {
            options
                .if_picked
                .extend(if_picked.map(|qty| (RowKey { store: store.clone(), item: item.clone() }, qty)));
            if qty == 0 {
                cleared.push(RowKey { store, item });
            } else {
                picked.push(Line {
                    store,
                    item,
                    qty: Quantity::new(qty).map_err(|error| error.to_string())?,
                });
            }
        }
        let action = OrderAction::Pick { lines: names_rows.then_some(picked), cleared };
        Ok(Command::Order { order, action }.with_options(at_version(options, self.if_version)))
    }
}

impl From<&model::Edit> for OrderEdit {
    fn from(edit: &model::Edit) -> Self {
        Self {
            edit_id: edit.id.to_string(),
            added: units_of(&edit.added),
            removed: units_of(&edit.removed),
            weighed: Vec::new(),
            refund_id: edit.refund.as_ref().map(ToString::to_string),
            seq: edit.seq.0,
        }
    }
}

impl From<&model::Cancellation> for OrderCancellation {
    fn from(part: &model::Cancellation) -> Self {
        Self { refund_id: part.id.to_string(), lines: units_of(&part.lines), seq: part.seq.0 }
    }
}
