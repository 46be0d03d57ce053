//! The lines of `GET /feed?copy=`, which loads one store's data onto a device and keeps it current.

use std::str::FromStr;

use crate::wire::macros::open_responses;
use crate::{CatalogItem, Cursor, Hold, Movement, Order, Row, Stocktake, Transfer};

/// A kind of data that a device keeps a copy of. Resume tokens record the variants by position, so append new ones.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[non_exhaustive]
pub enum CopyPart {
    /// The store's rows.
    Rows,
    /// The catalog entries of the store's rows.
    Items,
    /// The whole catalog, instead of `Items`.
    Catalog,
    /// The orders that the store has to fulfil.
    Orders,
    /// The open transfers and deliveries to the store.
    Transfers,
    /// The store's open blocks.
    Blocks,
    /// The store's stocktakes.
    Stocktakes,
    /// The store's newest movements, for display. Some can be left out.
    Activity,
    /// Every movement of the store, instead of `Activity`. Rows are then sent only in the first load.
    Movements,
}

impl CopyPart {
    const ALL: [Self; 9] = [
        Self::Rows,
        Self::Items,
        Self::Catalog,
        Self::Orders,
        Self::Transfers,
        Self::Blocks,
        Self::Stocktakes,
        Self::Activity,
        Self::Movements,
    ];

    /// The part's name in the `copy` parameter.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::Rows => "rows",
            Self::Items => "items",
            Self::Catalog => "catalog",
            Self::Orders => "orders",
            Self::Transfers => "transfers",
            Self::Blocks => "blocks",
            Self::Stocktakes => "stocktakes",
            Self::Activity => "activity",
            Self::Movements => "movements",
        }
    }
}

impl FromStr for CopyPart {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let unknown =
            || format!("copy must list some of {}, got {text:?}", Self::ALL.map(Self::name).join(", "));
        Self::ALL.into_iter().find(|part| part.name() == text).ok_or_else(unknown)
    }
}

open_responses! {
    /// One batch of changes to a store's copy. Each record replaces the one with its id. Empty lists and false flags are absent.
    StoreChanges {
        /// The feed position that the copy has reached. Its records can be newer.
        cursor: Cursor,
        /// The token with which any node continues after this line.
        resume: String,
        /// The node's clock, in RFC 3339.
        now: String,
        /// Whether the first load is incomplete.
        loading?: bool,
        /// While loading, the number of the store's rows.
        total_rows?: Option<u64>,
        /// Whether the stream has caught up, so that the copy has every change up to `cursor`.
        current?: bool,
        /// The catalog's digest, when the copy first has all of its changes, and after each further one.
        catalog_digest?: Option<String>,
        /// With `catalogDigest`, all scale-label rules.
        scale_labels?: Vec<holdfast_model::ScaleLabel>,
        /// New and changed rows.
        rows?: Vec<StoreRow>,
        /// The items whose rows were removed.
        removed_rows?: Vec<String>,
        /// New and changed catalog entries.
        items?: Vec<CatalogItem>,
        /// The items whose catalog entries were deleted.
        removed_items?: Vec<String>,
        /// New and changed orders that the store has to fulfil.
        orders?: Vec<Order>,
        /// The ids of orders that the store does not have to fulfil any more.
        removed_orders?: Vec<String>,
        /// New and changed transfers and deliveries to the store.
        transfers?: Vec<Transfer>,
        /// The ids of transfers that have nothing in transit to the store.
        removed_transfers?: Vec<String>,
        /// New and changed blocks.
        blocks?: Vec<Hold>,
        /// The ids of holds that block nothing in the store.
        removed_blocks?: Vec<String>,
        /// All of the store's stocktakes, if one of them or a tally has changed.
        stocktakes?: Option<Vec<Stocktake>>,
        /// Whether a transfer that the store has to send was requested, shipped or cancelled. Read its requests again then, and
        /// whenever a stream first becomes current.
        requests_changed?: bool,
        /// Whether the store was paused, closed or opened. Read its record again in the same way.
        store_changed?: bool,
        /// The store's movements, oldest first.
        movements?: Vec<Movement>,
    }

    /// A row in a store's copy. It has no lifetime totals, and balances of 0 and false flags are absent.
    StoreRow {
        /// The item that this row counts.
        item_id: String,
        /// The row's version, which increases with every change.
        version: u64,
        /// The sequence number of the row's last movement.
        last_seq: u64,
        /// The units physically present according to the records.
        on_hand?: i64,
        /// The units on hand minus the units reserved.
        available?: i64,
        /// The units that a new hold could reserve now.
        sellable?: i64,
        /// The units reserved by open holds.
        reserved?: u64,
        /// The part of `reserved` that paid orders have yet to fulfil.
        committed?: u64,
        /// The part of `reserved` that is blocked.
        blocked?: u64,
        /// The quantity in transit to the row.
        incoming?: u64,
        /// The units that holds can never reserve.
        safety_stock?: u64,
        /// The units that may be sold beyond the stock on hand.
        backorder_limit?: u64,
        /// Whether more is promised than the row can supply.
        oversold?: bool,
        /// Whether the row is retired.
        retired?: bool,
        /// The sellable quantity at or below which the row is low on stock, if one is set.
        low_stock_at?: Option<u64>,
        /// The promised units that rest on dated deliveries.
        preordered?: Option<u64>,
        /// `SHELF` if signals and the low-stock list leave out the backorder limit.
        signal_basis?: Option<String>,
        /// The part of `safetyStock` that planning has added.
        planned_buffer?: Option<u64>,
    }
}

impl StoreChanges {
    /// Creates a line without changes.
    #[must_use]
    pub const fn new(cursor: Cursor, resume: String, now: String) -> Self {
        Self {
            cursor,
            resume,
            now,
            loading: false,
            total_rows: None,
            current: false,
            catalog_digest: None,
            scale_labels: Vec::new(),
            rows: Vec::new(),
            removed_rows: Vec::new(),
            items: Vec::new(),
            removed_items: Vec::new(),
            orders: Vec::new(),
            removed_orders: Vec::new(),
            transfers: Vec::new(),
            removed_transfers: Vec::new(),
            blocks: Vec::new(),
            removed_blocks: Vec::new(),
            stocktakes: None,
            requests_changed: false,
            store_changed: false,
            movements: Vec::new(),
        }
    }
}

impl From<Row> for StoreRow {
    fn from(row: Row) -> Self {
        Self {
            item_id: row.item_id,
            version: row.version,
            last_seq: row.last_seq,
            on_hand: row.on_hand,
            available: row.available,
            sellable: row.sellable,
            reserved: row.reserved,
            committed: row.committed,
            blocked: row.blocked,
            incoming: row.incoming,
            safety_stock: row.safety_stock,
            backorder_limit: row.backorder_limit,
            oversold: row.oversold,
            retired: row.retired,
            low_stock_at: row.low_stock_at,
            preordered: row.preordered,
            signal_basis: row.signal_basis,
            planned_buffer: row.planned_buffer,
        }
    }
}
