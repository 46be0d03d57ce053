//! The types that the simulated online shop shares with its test drivers. Shelves, stores and items are identified by index.

use super::ITEMS;

/// A number of units of one shelf.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Units {
    pub shelf: usize,
    pub qty: u64,
}

#[derive(Debug, Clone, Copy)]
pub enum Supply {
    Store(usize),
    Group { group: usize, may_split: bool },
}

/// A line of a cart or an order. No two lines of one request have the same item.
#[derive(Debug, Clone, Copy)]
pub struct Wanted {
    pub item: usize,
    pub from: Supply,
    pub qty: u64,
}

pub const fn shelf_of(store: usize, item: usize) -> usize {
    store * ITEMS + item
}

/// A request to the system under test. `id` becomes the id of the hold, order, payment, fulfillment, refund, return or shipment that it
/// creates. The exception is a checkout, whose order takes the cart's id.
#[derive(Debug, Clone)]
pub struct Operation {
    pub id: u64,
    pub action: Action,
}

#[derive(Debug, Clone)]
pub enum Action {
    SetGroup { group: usize, stores: Vec<usize> },
    SetLevel { shelf: usize, level: Option<u64> },
    Cart { lines: Vec<Wanted>, ttl_seconds: Option<u64> },
    EditCart { cart: u64, lines: Vec<Wanted> },
    DropCart { cart: u64 },
    CheckOut { cart: u64 },
    Order { lines: Vec<Wanted>, is_deferred: bool, ttl_seconds: Option<u64> },
    Extend { order: u64, ttl_seconds: u64 },
    ReplaceLines { order: u64, lines: Vec<Wanted> },
    Pay { order: u64, hold: u64 },
    Fulfil { order: u64, lines: Vec<Units> },
    Cancel { order: u64, lines: Option<Vec<Units>> },
    Refund { order: u64, refund: u64 },
    Return { order: u64, units: Units, to: Option<usize>, is_damaged: bool },
    Block { units: Units },
    Unblock { block: u64, units: Units, write_off: bool },
    Ship { from: Option<usize>, units: Units },
    Arrive { shipment: u64, qty: u64 },
    Close { shipment: u64 },
}

/// The response of the system under test to an operation.
#[derive(Debug)]
pub enum Verdict {
    /// The operation took effect. For a cart or an order, this lists the units that are now reserved for it.
    Applied(Vec<Units>),
    /// The operation had no effect, because it was a retry or its atomic batch was aborted.
    Skipped,
    Refused,
}

/// A stock signal from the feed.
#[derive(Debug, Clone, Copy)]
pub enum Alert {
    OutOfStock(bool),
    LowStock(bool),
}

/// The balances that the system under test reports for one shelf.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Books {
    pub on_hand: i64,
    pub sellable: i64,
    pub committed: u64,
    pub blocked: u64,
    pub incoming: u64,
}
