//! Response bodies about lots. The node derives their figures from the ledger.

use holdfast_model::{self as model, Actor, HoldId, Inventory, ItemId, Lot, LotCause, LotCode, StoreId};

use super::Date;
use crate::Money;
use crate::time::rfc3339;
use crate::wire::macros::{closed_responses, open_responses};

closed_responses! {
    /// One lot in one store.
    StoreLot {
        /// The store.
        store_id: StoreId,
        /// The item.
        item_id: ItemId,
        /// The lot's code, or null if only its date is known.
        lot: Option<LotCode>,
        /// The last day on which it may be sold, or null if that is unknown.
        expires_on: Option<Date>,
        /// The units that are left if those that were sold without a lot left in the order of their expiry.
        likely_qty: u64,
        /// The most units that can be left, whichever were sold.
        max_qty: u64,
        /// The units that are in blocks for this lot. Absent if there are none.
        blocked_qty?: u64,
        /// `RECALLED`, `EXPIRED`, or `SHORT_DATED` within the item's `minShelfLifeDays`. Absent while the lot may be sold.
        status?: Option<String>,
        /// The cost of `likelyQty`, for the roles that see costs.
        likely_value?: Option<Money>,
        /// The cost of `maxQty`, for the roles that see costs.
        max_value?: Option<Money>,
    }

    /// Lots, by store and then by their dates.
    LotPage {
        /// The lots of which units may be left.
        lots: Vec<StoreLot>,
        /// In the chain's list, the value of `after` for the next page. A page has whole stores.
        next?: Option<StoreId>,
        /// The current day in the chain's time zone.
        today: Date,
    }

    /// A row whose dates are worth checking.
    DateListRow {
        /// The item.
        item_id: ItemId,
        /// The units on record.
        on_hand: i64,
        /// All lots of which units may be left, by their dates.
        lots: Vec<StoreLot>,
    }

    /// A block that the leader has created for a lot. Staff write off what they find of the lot, and release the rest.
    LotTask {
        /// The block.
        hold_id: HoldId,
        /// The item.
        item_id: ItemId,
        /// The lot's code, or null if only its date is known.
        lot: Option<LotCode>,
        /// The lot's date, or null if that is unknown.
        expires_on: Option<Date>,
        /// The units that are still blocked.
        qty: u64,
        /// `RECALLED` or `EXPIRED`.
        cause: String,
        /// The reason of the recall.
        reason?: Option<String>,
    }

    /// A store's work on lots for today.
    DateList {
        /// The store.
        store_id: StoreId,
        /// The current day in the chain's time zone.
        today: Date,
        /// The rows that are most likely to have goods which expire within a week, the most urgent first.
        rows: Vec<DateListRow>,
        /// The open blocks of recalled lots, and then those of expired ones.
        tasks: Vec<LotTask>,
        /// The store's items that have had an expiry date in any store.
        dated_item_ids: Vec<ItemId>,
    }

    /// A lot's time in one store.
    LotStay {
        /// The store.
        store_id: StoreId,
        /// The lot's date, or null if that is unknown.
        expires_on: Option<Date>,
        /// True if the units were received with this lot's date and no code, so that they may be of it.
        by_date?: bool,
        /// When the first units arrived or were counted, in RFC 3339.
        from: String,
        /// A time by which the last unit had left. Absent while any may be left.
        until?: Option<String>,
        /// The reference of the first arrival, such as its delivery note.
        reference?: Option<String>,
        /// The units that were received, returned or first counted with the lot.
        received_qty: u64,
        /// The most units that can have come from other stores.
        transferred_in_qty: u64,
        /// The most units that can have gone to other stores.
        transferred_out_qty: u64,
        /// The units that were sold with the lot named. Others may have been sold without it.
        sold_qty: u64,
        /// The units that were written off or sent back with the lot named.
        written_off_qty: u64,
        /// As in a list of lots.
        likely_qty: u64,
        /// As in a list of lots.
        max_qty: u64,
        /// The units that are in blocks for this lot. During a recall, the store has yet to check its shelf for them.
        blocked_qty: u64,
    }

    /// Where a lot came in and went.
    LotTrace {
        /// The item.
        item_id: ItemId,
        /// The lot's code.
        lot: LotCode,
        /// Present while the lot is recalled.
        stop_sale?: Option<StoppedLot>,
        /// The stores that have had it or may have had it, ordered by id.
        stores: Vec<LotStay>,
        /// The time of the oldest ledger record, if older ones are trimmed. Stays that ended before it may be missing.
        ledger_starts_at?: Option<String>,
    }
}

open_responses! {
    /// A lot that must not be sold in any store.
    StoppedLot {
        /// The item.
        item_id: ItemId,
        /// The lot's code.
        lot: LotCode,
        /// The reason that staff see.
        reason: String,
        /// When the sale was stopped, in RFC 3339.
        since: String,
        /// Who stopped it.
        by?: Option<Actor>,
    }

    /// An item's recalled lots.
    StoppedLots {
        /// The lots, in the order in which they were stopped.
        lots: Vec<StoppedLot>,
    }

    /// The lot and the expiry date from a GS1 label.
    LabelLot {
        /// The lot's code.
        lot?: Option<LotCode>,
        /// The last day on which it may be sold.
        expires_on?: Option<Date>,
        /// `RECALLED`, `EXPIRED`, or `SHORT_DATED` within the item's `minShelfLifeDays`. Absent if the lot may be sold.
        status?: Option<String>,
    }
}

impl StoppedLot {
    /// Converts a stop-sale, which is listed under `item`.
    #[must_use]
    pub fn of(item: &ItemId, stop: &model::StoppedLot) -> Option<Self> {
        let reason = stop.reason.as_ref().map_or_default(ToString::to_string);
        Some(Self {
            item_id: item.clone(),
            lot: stop.code.clone()?,
            reason,
            since: rfc3339(stop.since),
            by: stop.by.clone(),
        })
    }
}

impl StoppedLots {
    /// Reads the recalled lots of `item` or of all items, each under its item's id after any merges.
    #[must_use]
    pub fn read(inventory: &Inventory, item: Option<&ItemId>) -> Self {
        let listed = |stop: &model::StoppedLot| {
            let own = inventory.final_id(stop.item.as_ref()?);
            StoppedLot::of(own, stop).filter(|_| item.is_none_or(|item| inventory.final_id(item) == own))
        };
        Self { lots: inventory.stopped_lots().iter().filter_map(listed).collect() }
    }
}

impl LabelLot {
    /// Describes `lot` on the chain's day `today`, for an item with this minimum shelf life.
    #[must_use]
    pub fn new(lot: &Lot, is_recalled: bool, today: i64, min_shelf_life_days: u32) -> Self {
        let status = match () {
            () if is_recalled => Some(lot_cause_name(LotCause::Recalled)),
            () if lot.has_expired(today, 0) => Some(lot_cause_name(LotCause::Expired)),
            () => lot.has_expired(today, min_shelf_life_days).then_some("SHORT_DATED"),
        };
        Self {
            lot: lot.code.clone(),
            expires_on: lot.expires_on.map(Date),
            status: status.map(str::to_owned),
        }
    }
}

/// The name of a cause in JSON.
#[must_use]
pub const fn lot_cause_name(cause: LotCause) -> &'static str {
    match cause {
        LotCause::Expired => "EXPIRED",
        LotCause::Recalled => "RECALLED",
    }
}
