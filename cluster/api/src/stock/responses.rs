//! Response bodies for stock rows.

use holdfast_model::{Inventory, ItemName, RowView, SignalBasis, StoreId, StoreRecord, TradingState};

use crate::stores::StoreEntry;

use crate::transfers::IncomingTransfer;
use crate::wire::macros::open_responses;

open_responses! {
    /// A store that has rows or a record.
    StockedStore {
        /// The store.
        store_id: StoreId,
        /// Its number of rows.
        rows: u64,
        /// The name that people know it by.
        name?: Option<ItemName>,
        /// The state that it is in now. Absent if it has no record, in which case it is open.
        trading_state?: Option<TradingState>,
        /// The start of its current or next pause, in RFC 3339.
        paused_from?: Option<String>,
        /// The end of that pause, in RFC 3339.
        paused_until?: Option<String>,
        /// The number of rows that its list has with `lowOrSoldOut=true`. Only a list with `withLowOrSoldOut=true` has it.
        low_or_sold_out?: Option<u64>,
    }

    /// One page of stores.
    StockedStorePage {
        /// The stores, ordered by id.
        stores: Vec<StockedStore>,
        /// The value of `after` for the next page, or null on the last page.
        next: Option<StoreId>,
    }
}

impl StockedStorePage {
    /// Creates a page from each store and its number of rows.
    #[must_use]
    pub fn new(stores: Vec<(StoreId, u64)>, has_more: bool) -> Self {
        let next = stores.last().filter(|_| has_more).map(|(last, _)| last.clone());
        Self {
            stores: stores.into_iter().map(|(store, rows)| StockedStore::new(store, rows, None)).collect(),
            next,
        }
    }

    /// Adds the stores' records.
    #[must_use]
    pub fn with_records(self, inventory: &Inventory) -> Self {
        let with_record = |it: StockedStore| {
            StockedStore::new(it.store_id.clone(), it.rows, inventory.store_record(&it.store_id))
        };
        Self { stores: self.stores.into_iter().map(with_record).collect(), ..self }
    }
}

impl StockedStore {
    fn new(store: StoreId, rows: u64, record: Option<&StoreRecord>) -> Self {
        let StoreEntry { store_id, name, paused_from, paused_until, .. } = StoreEntry::new(store, record);
        Self {
            store_id,
            rows,
            name,
            trading_state: record.map(|record| record.state),
            paused_from,
            paused_until,
            low_or_sold_out: None,
        }
    }
}

open_responses! {
    /// The stock of one item in one store.
    Row {
        /// The store that keeps this stock.
        store_id: String,
        /// The item that this row counts.
        item_id: String,
        /// The units on hand minus the units reserved.
        available: i64,
        /// The units reserved by open holds.
        reserved: u64,
        /// The units physically present according to the records. Negative when goods are owed.
        on_hand: i64,
        /// The units that a new hold could reserve now. It is 0 for a retired row, and while the item's sale is stopped.
        sellable: i64,
        /// The row's version, which increases with every change.
        version: u64,
        /// The sequence number of the row's last movement.
        last_seq: u64,
        /// The units that holds can never reserve.
        safety_stock: u64,
        /// The units that may be sold beyond the stock on hand.
        backorder_limit: u64,
        /// Whether more is reserved or sold than the stock, the backorder limit and `preordered` cover.
        oversold: bool,
        /// Whether the row is retired. A retired row accepts no new holds.
        retired: bool,
        /// The quantity on hand when the row was created.
        opening: u64,
        /// The total received from deliveries and returns.
        received: u64,
        /// The sum of all adjustments.
        adjusted: i64,
        /// The sum of all corrections made by stock counts.
        counted: i64,
        /// The total received from other stores.
        transferred_in: u64,
        /// The total shipped to other stores.
        transferred_out: u64,
        /// The total units sold since the row was created.
        sold: u64,
        /// The part of `reserved` that paid orders have yet to fulfil.
        #[serde(default)]
        committed: u64,
        /// The part of `reserved` that is blocked.
        #[serde(default)]
        blocked: u64,
        /// The quantity in transit to the row, from other stores and from suppliers.
        #[serde(default)]
        incoming: u64,
        /// The sellable quantity at or below which the row is low on stock, if one is set.
        low_stock_at?: Option<u64>,
        /// In `GET /snapshot` only: the transfers that make up `incoming`.
        incoming_transfers?: Vec<IncomingTransfer>,
        /// The promised units that rest on dated deliveries. Absent if there are none.
        preordered?: Option<u64>,
        /// `SHELF` if signals and the low-stock list leave out the backorder limit. Absent otherwise.
        signal_basis?: Option<String>,
        /// The part of `safetyStock` that planning has added to what was set directly. Absent if it is 0.
        planned_buffer?: Option<u64>,
        /// The units, including the safety stock, that sourcing treats as doubtful when it ranks stores. Absent if it is 0.
        ranking_buffer?: Option<u64>,
        /// `PAUSED` or `CLOSED` if the store takes no new carts or orders, whatever `sellable` says. Absent if it is open. Only reads of
        /// a row and lists of rows have it.
        trading_state?: Option<TradingState>,
    }
}

open_responses! {
    /// A page of stock rows.
    RowPage {
        /// The rows, in creation order.
        rows: Vec<Row>,
        /// The `after` value for the next page, or null on the last page.
        next: Option<u64>,
        /// In the list of one store's rows, `PAUSED` or `CLOSED` if that store takes no new carts or orders. Otherwise absent.
        trading_state?: Option<TradingState>,
    }
}

impl Row {
    /// Creates the body of a row whose store is in `state`.
    #[must_use]
    pub fn new(row: &RowView, state: TradingState) -> Self {
        Self { trading_state: unless_open(state), ..row.into() }
    }
}

impl RowPage {
    /// Creates a page of rows that may belong to several stores.
    #[must_use]
    pub const fn new(rows: Vec<Row>, next: Option<u64>) -> Self {
        Self { rows, next, trading_state: None }
    }

    /// Creates a page of the rows of one store, which is in `state`.
    #[must_use]
    pub fn of_store(rows: &[RowView], state: TradingState, next: Option<u64>) -> Self {
        let rows = rows.iter().map(|row| Row::new(row, state)).collect();
        Self { rows, next, trading_state: unless_open(state) }
    }
}

fn unless_open(state: TradingState) -> Option<TradingState> {
    (state != TradingState::Open).then_some(state)
}

impl From<&RowView> for Row {
    fn from(row: &RowView) -> Self {
        Self {
            store_id: row.row.store.to_string(),
            item_id: row.row.item.to_string(),
            available: row.available,
            reserved: row.reserved,
            on_hand: row.on_hand(),
            sellable: row.sellable(),
            version: row.version,
            last_seq: row.last_seq.0,
            safety_stock: row.policy.safety_stock,
            backorder_limit: row.policy.backorder_limit,
            oversold: row.oversold(),
            retired: row.retired,
            opening: row.opening,
            received: row.received,
            adjusted: row.adjusted,
            counted: row.counted,
            transferred_in: row.transferred_in,
            transferred_out: row.transferred_out,
            sold: row.sold,
            committed: row.detail.committed,
            blocked: row.detail.blocked,
            incoming: row.detail.incoming,
            low_stock_at: row.detail.low_stock_at,
            incoming_transfers: Vec::new(),
            trading_state: None,
            preordered: Some(row.detail.preordered).filter(|&qty| qty > 0),
            signal_basis: unless_default(row.detail.signal_basis),
            planned_buffer: Some(row.detail.planned_buffer).filter(|&qty| qty > 0),
            ranking_buffer: Some(row.detail.ranking_buffer).filter(|&qty| qty > 0),
        }
    }
}

/// The `signalBasis` of a response, which is absent for the default.
pub(crate) fn unless_default(basis: SignalBasis) -> Option<String> {
    (basis != SignalBasis::default()).then(|| basis.name().to_owned())
}
